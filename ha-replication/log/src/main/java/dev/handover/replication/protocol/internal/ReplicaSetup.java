package dev.handover.replication.protocol.internal;

import org.jspecify.annotations.Nullable;

/**
 * What a replica's node provides, and which copies count. The {@link ProtocolOptions} have the times and sizes.
 *
 * @param restAfterNanos after how long without work the group may rest (R21). Use {@link Long#MAX_VALUE} unless the
 *     node is vouched for with {@link Beats}, and sends {@link Event.Unvouched}
 * @param watchesApplier whether a replica with a slow state machine avoids leading (R7, R18, R23). It needs {@link
 *     Event.Applied} for everything, also for the snapshot that was restored at the start
 * @param durability what outlives the replica's process
 * @param spare whether commits do without the slowest member (R28)
 * @param replicas limit for the size of the in-sync set (R29), or {@link ReplicaLimit#NONE}
 * @param moves shared by the groups of a node, which take turns in moving to preferred leaders (R23)
 * @param isElection whether the group has no state, and the replica needs a store lease (E1 to E3)
 * @param detector shared by the groups of a node (R34); null for one of its own, with a fixed failure timeout
 */
public record ReplicaSetup(
        long restAfterNanos,
        boolean watchesApplier,
        Durability durability,
        SpareSetting.Wish spare,
        int replicas,
        PreferredMoves moves,
        boolean isElection,
        @Nullable FailureDetector detector) {
    /** Returns the setup of a durable replica that never rests, and whose commits wait for all replicas. */
    public static ReplicaSetup plain() {
        return plain(SpareSetting.Wish.NEVER);
    }

    static ReplicaSetup plain(SpareSetting.Wish spare) {
        return new ReplicaSetup(
                Long.MAX_VALUE, false, Durability.DISK, spare, ReplicaLimit.NONE, new PreferredMoves(), false, null);
    }

    void applyTo(ReplicaState state) {
        state.restAfterNanos = restAfterNanos;
        state.preferredMoves = moves;
        if (detector != null) {
            state.detector = detector;
        }
        state.spare.set(spare);
        state.limit.set(replicas);
        if (watchesApplier) {
            state.applier.watch();
        }
        state.durability = durability;
        state.isElection = isElection;
        if (durability != Durability.DISK) {
            state.storeLease.require();
        }
    }
}
