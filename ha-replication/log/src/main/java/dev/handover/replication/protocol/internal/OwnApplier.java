package dev.handover.replication.protocol.internal;

import org.jspecify.annotations.Nullable;

/**
 * What a replica knows about its own state machine: whether it has much to apply before it could answer requests, and
 * whether it makes no progress (R7, R18, R23). Only the progress of applying counts. A state machine that is slow on
 * every replica is no reason to change the leader.
 *
 * <p>Nothing is judged before {@link #watch} is called. A state machine whose shell does not report what was applied is
 * considered up to date.
 */
final class OwnApplier {
    /** Number of failure timeouts for which a leader's state machine may make no progress. */
    private static final int TIMEOUT = 2;

    /** This wait is doubled at most this number of times. */
    private static final int MAX_DOUBLINGS = 6;

    /** The doublings are forgotten after this number of waits without another transfer for this reason. */
    private static final int MEMORY = 16;

    private final ReplicaState state;
    private final boolean hasSnapshot;
    private final long snapshotIndex;
    private boolean watched;

    /**
     * Everything up to this index is applied, as far as was reported. The content of a snapshot counts when it is
     * restored.
     */
    private long appliedIndex;

    /** The entry that the state machine is applying, or has just applied. */
    private long workIndex;

    /** The state machine was restored from the snapshot that was found at the start. */
    private boolean restored;

    /**
     * The state machine started from a snapshot or with much to apply, or was given another snapshot, and has not come
     * near the end of the log since.
     */
    private boolean catchingUp;

    Event.Obstacle obstacle = Event.Obstacle.NONE;

    private boolean behind;
    private long targetIndex;
    private long targetSinceNanos;
    private boolean timed;

    private long seenIndex;
    private long seenNanos;

    private int doublings;
    private long gaveUpNanos;

    OwnApplier(ReplicaState state, RecoveredReplica recovered) {
        this.state = state;
        snapshotIndex = recovered.snapshot().index();
        hasSnapshot = snapshotIndex > 0;
        targetIndex = recovered.lastIndex();
    }

    /**
     * From now on, the shell reports everything that is applied, including the snapshot that was found at the start.
     */
    void watch() {
        watched = true;
        restored = !hasSnapshot;
        catchingUp = hasSnapshot || targetIndex - snapshotIndex > state.options.joinLagEntries();
        behind = catchingUp;
    }

    /** Another snapshot replaces the state. */
    void installs() {
        catchingUp = watched;
        behind = watched;
    }

    void applied(long index) {
        restored |= index >= snapshotIndex;
        appliedIndex = Math.max(appliedIndex, index);
    }

    /** The state machine has begun to apply this entry. Earlier entries may not have been reported as applied yet. */
    void worksOn(long index) {
        workIndex = index;
    }

    /** Time has passed. After a pause of this process, earlier measurements do not count. */
    void tick(boolean paused) {
        long work = Math.max(appliedIndex, workIndex);
        if (paused || !timed || work != seenIndex || !hasWork()) {
            seenIndex = work;
            seenNanos = state.now;
        }
        if (paused || !timed) {
            timed = true;
            targetSinceNanos = state.now;
        }
        // the criterion of R8 for learners
        boolean late = state.now - targetSinceNanos > state.options.failureTimeoutNanos();
        if (restored && appliedIndex >= Math.min(targetIndex, state.log.lastIndex())) {
            behind = late && appliedIndex < state.commitIndex;
            catchingUp &= behind;
            targetIndex = state.commitIndex;
            targetSinceNanos = state.now;
        } else if (late) {
            behind = true;
        }
    }

    private boolean hasWork() {
        return !restored || appliedIndex < state.apply.handedIndex();
    }

    /** Returns whether nothing has to be applied. */
    boolean isIdle() {
        return !watched || !behind && !hasWork();
    }

    /** Returns whether there is so much to apply that requests would wait for long. */
    boolean isBehind() {
        return obstacle == Event.Obstacle.NONE ? watched && behind : isWrong();
    }

    /** O4: returns whether the state is known to be wrong, so that nothing is applied to it any more. */
    boolean isWrong() {
        return obstacle == Event.Obstacle.WRONG_STATE;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    // ---- a leader

    /** Returns why a replica whose state machine is up to date should lead instead, or null if there is no reason. */
    @Nullable
    String whyGiveUp() {
        if (!watched) {
            return null;
        } else if (catchingUp && behind) {
            return "the own state machine has much to apply still";
        }
        return hasWork() && state.now - seenNanos > timeoutNanos() ? "the own state machine stands still" : null;
    }

    private long timeoutNanos() {
        return (TIMEOUT * state.options.failureTimeoutNanos() << doublings) + state.detector.ownGraceNanos(state.now);
    }

    /**
     * The leadership was offered to another replica for that reason. If it returns soon, the next wait is twice as
     * long.
     */
    void gaveUp() {
        if (state.now - gaveUpNanos > MEMORY * timeoutNanos()) {
            doublings = 0;
        }
        doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        gaveUpNanos = state.now;
    }
}
