package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.coordination.MemberAttributes;
import dev.handover.internal.Environment;
import dev.handover.ops.internal.overview.Row;
import dev.handover.ops.internal.overview.RowRecord;
import dev.handover.ops.internal.verdict.Words;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The hosts of the latest disposable nodes. Runs and incidents name a node long after its profile was deleted. Any
 * thread.
 */
final class HostRecord {
    private static final String NAME = "instance-hosts";
    private static final int KEPT = 200;

    private final HaNode node;
    private final Refresh noting;
    private volatile Map<NodeId, String> hosts = Map.of();
    private volatile boolean isNoted;

    HostRecord(HaNode node, Environment environment) {
        this.node = node;
        noting = new Refresh(environment, Duration.ofSeconds(2), this::store);
    }

    private boolean isDisposable() {
        return node.members().stream()
                .anyMatch(member -> member.node().equals(node.id())
                        && "true".equals(member.attributes().get(MemberAttributes.DISPOSABLE)));
    }

    private RowRecord record() {
        return new RowRecord(node.records(), NAME, KEPT);
    }

    /** Tries to store the host of this node, until that has succeeded. */
    void noteOwn() {
        if (!isNoted && isDisposable()) {
            noting.demand();
        }
    }

    /** Also stores the hosts of the others, which may have no operations page. */
    private CompletableFuture<?> store() {
        List<Profile> profiles = node.continuity().profiles().known();
        if (profiles.stream().noneMatch(profile -> profile.node().equals(node.id()))) {
            return CompletableFuture.completedFuture(true);
        }
        return record().add(profiles.stream()
                        .map(profile -> row(profile.node(), profile.host()))
                        .toList())
                .thenRun(() -> isNoted = true);
    }

    /** Returns a row of the table {@code hosts}. */
    static Row row(NodeId node, String host) {
        return new Row("hosts").with("node", node).with("host", host);
    }

    CompletableFuture<?> read() {
        return !isDisposable()
                ? CompletableFuture.completedFuture(true)
                : record().read().thenAccept(rows -> {
                    Map<NodeId, String> found = new TreeMap<>();
                    rows.forEach(row -> Words.node(row.text("node")).ifPresent(id -> found.put(id, row.text("host"))));
                    hosts = found;
                });
    }

    Map<NodeId, String> hosts() {
        return hosts;
    }
}
