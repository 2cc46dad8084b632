package dev.handover.replication.protocol.internal;

import dev.handover.ReplicaId;
import java.util.Map;

/**
 * Serves replicas that need entries which the leader's log no longer contains. Each gets the newest snapshot, and the
 * log after that snapshot is kept until the replica has it. This is like InstallSnapshot of Raft (D. Ongaro,
 * "Consensus: Bridging Theory and Practice", section 5), but the snapshot's bytes do not pass through the core.
 */
final class SnapshotFeed {
    private final ReplicaState state;
    private final Map<ReplicaId, FollowerProgress> followers;

    SnapshotFeed(ReplicaState state, Map<ReplicaId, FollowerProgress> followers) {
        this.state = state;
        this.followers = followers;
    }

    /** Returns whether only a snapshot contains what the follower needs next. */
    boolean needs(FollowerProgress follower) {
        return follower.next < state.log.firstIndex();
    }

    /**
     * Returns the index before the entries of the next message to the follower. If the follower needs a snapshot, this
     * is the first index whose epoch is still known.
     */
    long prevIndex(FollowerProgress follower) {
        return Math.max(follower.next, state.log.firstIndex()) - 1;
    }

    /** Requests a snapshot for the follower if it needs one, and returns whether it does. */
    boolean instead(FollowerProgress follower) {
        if (!needs(follower)) {
            follower.snapshotIndex = 0;
            return false;
        }
        if (follower.snapshotIndex == 0
                && state.now >= follower.snapshotNotBeforeNanos
                && state.epochIsDurable() // R2: no message before its epoch is durable
                && state.reachable(follower.id)) {
            follower.snapshotIndex = state.snapshots.newestIndex();
            state.effects.add(new Effect.SendSnapshot(follower.id, follower.snapshotIndex));
        }
        return true;
    }

    /**
     * The snapshot was sent, or sending was abandoned. If the follower still needs one, another is sent after a moment.
     */
    void ended(ReplicaId to) {
        FollowerProgress follower = followers.get(to);
        if (follower != null) {
            follower.snapshotIndex = 0;
            follower.snapshotNotBeforeNanos = state.now + state.options.heartbeatNanos();
        }
    }

    /** Returns the first index that must stay in the log for followers to which a snapshot is being sent. */
    long keepFrom() {
        long from = Long.MAX_VALUE;
        for (FollowerProgress follower : followers.values()) {
            if (follower.snapshotIndex > 0) {
                from = Math.min(from, follower.snapshotIndex + 1);
            }
        }
        return from;
    }
}
