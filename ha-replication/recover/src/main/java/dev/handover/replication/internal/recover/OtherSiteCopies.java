package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.admin.AdminRefusedException;
import dev.handover.replication.admin.internal.AdminClient;
import dev.handover.replication.protocol.internal.Message.AdminVerb;
import dev.handover.replication.site.internal.Turns;
import dev.handover.replication.transport.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Asks the nodes of the second site what they have of each group. Blocks. */
final class OtherSiteCopies implements Closeable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The best replica of the other site. */
    record Found(NodeId node, boolean leads, long epoch, long lastIndex) {}

    private final AdminClient client;
    private final SortedSet<NodeId> answering;

    OtherSiteCopies(Transport transport, String cluster, SortedMap<NodeId, InetSocketAddress> nodes)
            throws IOException {
        client = new AdminClient(transport, cluster, nodes, TIMEOUT, null);
        answering = new TreeSet<>(nodes.keySet());
    }

    /** Returns null if no node with the group answers. A node that is silent once is not asked again. */
    @Nullable
    Found best(GroupId group) {
        List<Found> all = new ArrayList<>();
        for (NodeId node : List.copyOf(answering)) {
            try {
                Map<String, String> status = client.ask(node, group, AdminVerb.STATUS, "");
                long epoch = Long.parseLong(status.getOrDefault("epoch", "0"));
                // Not the field "site": it lags behind a take-over, and is "blocked" on a leading site, too.
                boolean leads = "LEADER".equals(status.get("role")) && !Turns.isFollowing(epoch);
                all.add(new Found(node, leads, epoch, Long.parseLong(status.getOrDefault("lastIndex", "0"))));
            } catch (AdminRefusedException e) {
                continue; // it has not joined this group
            } catch (IOException e) {
                answering.remove(node); // the plan warns if none answers
            }
        }
        return all.stream()
                .max(Comparator.comparing(Found::leads).thenComparingLong(Found::lastIndex))
                .orElse(null);
    }

    @Override
    public void close() {
        client.close();
    }
}
