package dev.handover.replication.internal.disposable;

import dev.handover.internal.Environment;
import java.util.concurrent.TimeUnit;

/**
 * Limits how long a stopping node waits for the last uploads of all its groups; see {@link GroupClosing}. The time is
 * extended while uploads advance. Not thread-safe.
 */
final class ClosingDeadline {
    /** Time without progress. Platforms give a process 30 s to end. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Environment environment;
    private final long begunNanos;
    private long advancedNanos;

    ClosingDeadline(Environment environment) {
        this.environment = environment;
        begunNanos = environment.nanoTime();
        advancedNanos = begunNanos;
    }

    /** Takes the last time at which an upload has advanced. Returns whether that extends the deadline. */
    boolean advanced(long nanos) {
        boolean isLater = nanos - advancedNanos > 0 && nanos - begunNanos < LONGEST_NANOS;
        if (isLater) {
            advancedNanos = nanos;
        }
        return isLater;
    }

    /** Returns the time since the beginning or the last progress. */
    long idleNanos() {
        return environment.nanoTime() - advancedNanos;
    }

    /** Returns the time since the beginning. */
    long ageNanos() {
        return environment.nanoTime() - begunNanos;
    }

    boolean isOver() {
        return idleNanos() >= IDLE_NANOS;
    }

    /** Returns the time that is left. Each further group gets a little after the deadline. */
    long leftNanos() {
        return Math.max(MIN_NANOS, IDLE_NANOS - idleNanos());
    }
}
