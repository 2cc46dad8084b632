package dev.handover.replication.internal.comparison;

import dev.handover.NodeId;
import dev.handover.replication.internal.comparison.ComparisonMessage.Ruling;
import dev.handover.replication.internal.context.ReplicaContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the rulings so far allow this replica to do: serve (O5), complete a snapshot (O6), and archive it. On the
 * applier thread, except where noted.
 */
public final class Clearance {
    private final ReplicaContext replica;
    private final Outcomes outcomes;
    private volatile boolean hasPassed;
    private volatile long confirmedIndex;
    private volatile List<NodeId> keepers = List.of();
    private long snapshotIndex;
    private @Nullable Runnable waitingSnapshot;

    Clearance(ReplicaContext replica, Outcomes outcomes, boolean ofApplication) {
        this.replica = replica;
        this.outcomes = outcomes;
        hasPassed = !ofApplication;
    }

    /** Adopts a ruling, and returns whether it is the first one that lets the replica serve. */
    boolean adopt(Ruling ruling) {
        confirmedIndex = ruling.confirmedIndex();
        keepers = ruling.keepers();
        boolean isFirst = ruling.passes() && !hasPassed;
        hasPassed = hasPassed || isFirst;
        return isFirst;
    }

    void leaderChanged() {
        confirmedIndex = 0;
    }

    /** Returns whether what the replica has replayed at its start was compared, so that it may serve. Any thread. */
    public boolean hasPassed() {
        return hasPassed;
    }

    /** Returns up to which entry the present leader has confirmed the outcomes that were reported. Any thread. */
    public long confirmedIndex() {
        return confirmedIndex;
    }

    /** Returns the replicas of the established release; empty if only one release runs. Any thread. */
    public List<NodeId> keepers() {
        return keepers;
    }

    /** Returns whether a replica runs whose state counts before this one's. Any thread. */
    public boolean isOnTrial() {
        NodeId leader = replica.standing().leader();
        List<NodeId> trusted = hasPassed || leader == null ? keepers : List.of(leader);
        return !trusted.contains(replica.self().node())
                && trusted.stream().anyMatch(replica.node().connected()::contains);
    }

    void holdSnapshot(long index, Runnable completion) {
        snapshotIndex = index;
        waitingSnapshot = completion;
    }

    /**
     * Returns whether no snapshot waits any longer.
     *
     * @param isAbandoned whether a waiting snapshot will be discarded, and so need not be checked
     */
    public boolean releaseSnapshot(boolean isAbandoned) {
        Runnable snapshot = waitingSnapshot;
        if (snapshot != null && (isAbandoned || isChecked(snapshotIndex))) {
            waitingSnapshot = null;
            snapshot.run();
        }
        return waitingSnapshot == null;
    }

    /** Commands without a record are checked only by the leader's ruling. */
    private boolean isChecked(long index) {
        return outcomes.checkedIndex() >= index
                && (!isOnTrial() || hasPassed && confirmedIndex >= Math.min(index, outcomes.neverRecordedIndex()));
    }
}
