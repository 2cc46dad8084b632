package dev.handover.replication.internal.comparison;

import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.Standing;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a replica next sends a report. It is <em>settled</em> while everything that it has
 * applied is compared, so that its group may rest. The applier notes the progress, and the event loop ticks.
 */
final class ExchangeTimer {
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(240);

    private final ReplicaContext replica;

    /** Time between two reports. It ends before an idle group rests. */
    private final long intervalNanos;

    private volatile boolean isHurried;

    /** The applied index and the standing for which nothing remains to be done. */
    private volatile long settledIndex;

    private volatile @Nullable Standing settledStanding;

    // On the event loop.
    private boolean wasSettled = true;
    private long exchangedNanos;

    ExchangeTimer(ReplicaContext replica) {
        this.replica = replica;
        intervalNanos = Math.min(
                MAX_INTERVAL_NANOS,
                replica.node().options().timeouts().failure().toNanos() / 2);
    }

    /** Sets whether the next exchange follows after the shortest pause. */
    void setHurried(boolean value) {
        isHurried = value;
    }

    void settle(long index, Standing standing) {
        settledIndex = index;
        settledStanding = standing;
    }

    /** Has the event loop tick again. */
    void unsettle() {
        settledStanding = null;
        replica.node().loop().tryRun(replica::touch);
    }

    @SuppressWarnings("ReferenceEquality") // each change makes a new standing
    boolean isSettled(long appliedIndex) {
        return !replica.guarantees().hasState()
                || settledIndex == appliedIndex && replica.standing() == settledStanding;
    }

    /** Returns whether an exchange is to begin now. On the event loop. */
    boolean tick(long nowNanos, long appliedIndex, boolean hasPassed) {
        boolean isSettled = isSettled(appliedIndex);
        boolean isDue =
                !wasSettled && !isSettled && nowNanos - exchangedNanos >= (isHurried ? MIN_PAUSE_NANOS : intervalNanos);
        if (wasSettled || isDue) { // after a settled time, it waits first, so that a failover has the processors
            exchangedNanos = nowNanos;
            isHurried = wasSettled && !hasPassed;
        }
        wasSettled = isSettled;
        return isDue;
    }
}
