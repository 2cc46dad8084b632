package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import java.util.concurrent.TimeUnit;

/**
 * Keeps large background work from taking disk, network and processors away from commits. The worker rests twice as
 * long as the work took, so that it gets a third of the capacity, whatever that is. Not thread-safe. Resting blocks the
 * caller, for at most 200 ms.
 */
final class BackgroundIoThrottle {
    private static final int REST_PER_WORK = 2;
    private static final long LONGEST_REST_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Environment environment;
    private long workedNanos;
    private long sinceNanos;

    BackgroundIoThrottle(Environment environment) {
        this.environment = environment;
    }

    /** Starts the clock for a piece of work. */
    void begin() {
        sinceNanos = environment.nanoTime();
    }

    /** Stops the clock. */
    void end() {
        workedNanos += environment.nanoTime() - sinceNanos;
    }

    /** Rests for all the work since the last rest, and starts the clock again. Call this in the middle of work. */
    void rest() {
        end();
        long rest = restFor(workedNanos);
        workedNanos = 0;
        if (rest > 0) {
            environment.park(rest);
        }
        begin();
    }

    static long restFor(long workedNanos) {
        return Math.min(REST_PER_WORK * workedNanos, LONGEST_REST_NANOS);
    }
}
