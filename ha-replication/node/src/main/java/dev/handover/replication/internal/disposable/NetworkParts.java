package dev.handover.replication.internal.disposable;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * Compares the parts of a split network through the database (D11). A node that is cut off from a leader announces
 * which nodes it reaches. These are hints: they decide who leads, and never what is committed. Any thread.
 */
final class NetworkParts {
    private static final Logger LOG = Loggers.of(NetworkParts.class);

    /** Has the hashes of the connected nodes, separated by commas. */
    private static final String ATTRIBUTE = "handover.reaches";

    /** Number of hashes that fit into an attribute. */
    private static final int MAX_NODES = 36;

    /** A node of the live colour outweighs any number of others, because only that colour has callers. */
    private static final long LIVE_WEIGHT = 1L << 32;

    private final NodeRuntime node;
    private final Executor worker;
    private volatile String announced = "";
    private volatile boolean announcing;

    NetworkParts(NodeRuntime node, Executor worker) {
        this.node = node;
        this.worker = worker;
    }

    /** Announces the connected nodes while this one is cut off from a leader. One thread at a time. */
    void report(boolean isCutOff) {
        String reached = isCutOff
                ? node.connected().stream()
                        .map(NetworkParts::hash)
                        .sorted()
                        .limit(MAX_NODES)
                        .collect(Collectors.joining(","))
                : "";
        if (!announcing && !reached.equals(announced)) {
            announcing = true;
            try {
                worker.execute(() -> announce(reached));
            } catch (RejectedExecutionException e) {
                LOG.debug("[{}] does not announce its connections, because it is being closed", node.self(), e);
            }
        }
    }

    private void announce(String reached) {
        try {
            node.membership().hint(ATTRIBUTE, reached);
            announced = reached;
        } finally {
            announcing = false;
        }
    }

    /** Returns the nodes of a part of the group that outweighs the one of this replica; empty if there is none. */
    static List<NodeId> largerThanThatOf(Replica replica) {
        List<Member> all = replica.node().members().stream()
                .filter(member -> member.logs().containsKey(replica.group()))
                .toList();
        Set<NodeId> own = new HashSet<>(replica.node().connected());
        own.retainAll(all.stream().map(Member::node).toList());
        own.add(replica.self().node());
        Set<NodeId> live = replica.ranks().liveColour();
        for (Member reporter : all) {
            String reached = reporter.attributes().get(ATTRIBUTE);
            if (reached == null || own.contains(reporter.node())) {
                continue;
            }
            List<String> hashes = List.of(reached.split(",", -1));
            List<NodeId> part = all.stream()
                    .map(Member::node)
                    .filter(other ->
                            other.equals(reporter.node()) || !own.contains(other) && hashes.contains(hash(other)))
                    .toList();
            if (weight(part, live) > weight(List.copyOf(own), live)) { // D11: in a tie, the leader stays
                return part;
            }
        }
        return List.of();
    }

    private static long weight(List<NodeId> part, Set<NodeId> live) {
        return part.size() + LIVE_WEIGHT * part.stream().filter(live::contains).count();
    }

    /** Returns at most six characters. */
    private static String hash(NodeId node) {
        return Integer.toString(node.value().hashCode() & Integer.MAX_VALUE, Character.MAX_RADIX);
    }
}
