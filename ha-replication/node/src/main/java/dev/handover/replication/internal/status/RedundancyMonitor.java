package dev.handover.replication.internal.status;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Determines the redundancy of a group. Missing are the nodes that {@link Departures} has not forgotten, and this node
 * itself until it is in sync, unless it is a learner. Other disposable nodes reduce the level without being named,
 * because none of them can be brought back. The event loop writes, any thread reads.
 */
public final class RedundancyMonitor {
    private final NodeId self;
    /** No node is missing while this many are in sync. */
    private final int replicas;

    /** Whether this node has still to enter the in-sync set. */
    private boolean joining;

    private volatile boolean onlyNode;
    private volatile @Nullable Redundancy now;
    private volatile List<NodeId> lost = List.of();

    RedundancyMonitor(NodeId self, boolean learner, int replicas) {
        this.self = self;
        this.replicas = replicas;
        joining = !learner;
    }

    /**
     * Notes that no other node has ever started with the group, so that one copy counts as full redundancy. Any thread.
     */
    public void isOnlyNode() {
        onlyNode = true;
    }

    @Nullable
    Redundancy now() {
        return now;
    }

    /** Returns the disposable nodes that reduce the level. */
    List<NodeId> lost() {
        return lost;
    }

    /** Processes the present configuration. Returns the redundancy if it has changed, and null otherwise. */
    @Nullable
    Redundancy follow(Configuration configuration, Departures departures, long nowNanos) {
        if (configuration.followsOtherSite()) { // no replica of this site counts for a commit
            now = null;
            return null;
        }
        List<NodeId> inSync =
                configuration.inSync().stream().map(ReplicaId::node).toList();
        boolean full = inSync.size() >= replicas;
        departures.follow(configuration, nowNanos);
        if (full) {
            departures.forgetAll();
        }
        joining &= !full && !inSync.contains(self) && !departures.isStopping(self);
        if (!inSync.equals(List.of(self))) {
            onlyNode = false;
        }
        Redundancy next = of(configuration, departures, full);
        if (next.equals(now)) {
            return null;
        }
        now = next;
        return next;
    }

    private Redundancy of(Configuration configuration, Departures departures, boolean full) {
        Set<NodeId> expected = new TreeSet<>(departures.nodes());
        if (joining) {
            expected.add(self);
        }
        expected.removeAll(configuration.removed()); // R22: removed nodes are not missing
        Redundancy found = Redundancy.of(configuration, expected);
        boolean oneIsEnough = full
                || onlyNode
                || departures.areDisposable() && found.missing().isEmpty();
        lost = found.missing().stream()
                .filter(node -> departures.areDisposable() && !node.equals(self))
                .toList();
        return new Redundancy(
                oneIsEnough && found.level() == Redundancy.Level.LAST_COPY ? Redundancy.Level.FULL : found.level(),
                found.inSync(),
                found.minInSync(),
                found.missing().stream().filter(node -> !lost.contains(node)).toList());
    }
}
