package dev.handover.replication.internal.requests;

import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LeaseOptions;
import java.util.function.LongSupplier;

/**
 * The clock that determines when a leader's lease ends (R16): the monotonic clock, plus time that it has missed. When a
 * machine was suspended, or a virtual machine was stopped or moved, its monotonic clock continues as if nothing had
 * happened, but its wall clock is soon corrected. The difference between both clocks has then grown.
 */
final class LeaseClock {
    private static final long SMALLEST_JUMP_NANOS = 5_000_000;
    private static final long MILLI = 1_000_000;

    private final long windowNanos;
    private final long toleranceNanos;
    private final LongSupplier nanos;
    private final LongSupplier wallMillis;

    private long windowSince;
    /** Smallest difference between the wall clock and the monotonic clock, in this window and in the previous one. */
    private long least;

    private long leastBefore;

    LeaseClock(LeaseOptions leases, LongSupplier nanos, LongSupplier wallMillis) {
        windowNanos = leases.periodNanos();
        toleranceNanos = Math.max(SMALLEST_JUMP_NANOS, (long) (leases.periodNanos() * leases.drift() / 4));
        this.nanos = nanos;
        this.wallMillis = wallMillis;
        windowSince = nanos.getAsLong();
        least = offset(windowSince);
        leastBefore = least;
    }

    static LeaseClock of(LeaseOptions leases, Environment environment) {
        return new LeaseClock(leases, environment::nanoTime, environment::currentTimeMillis);
    }

    private long offset(long now) {
        return wallMillis.getAsLong() * MILLI - now;
    }

    /** Reads the clocks. Call it often. Belongs to the event loop. */
    void sample() {
        long now = nanos.getAsLong();
        long offset = offset(now);
        if (now - windowSince >= windowNanos) {
            windowSince = now;
            leastBefore = least;
            least = offset;
        } else {
            least = Math.min(least, offset);
        }
    }

    /** Returns the difference between the clocks when the present grants were requested. Belongs to the event loop. */
    long leastOffset() {
        return Math.min(least, leastBefore);
    }

    /** Returns whether a present grant may be older than the monotonic clock indicates. Belongs to the event loop. */
    boolean hasJumped() {
        long now = nanos.getAsLong();
        return nowNanos(leastOffset()) - now > toleranceNanos;
    }

    /**
     * Returns the monotonic clock, plus the time that it has missed since the clocks had this difference. Any thread.
     */
    long nowNanos(long leastOffset) {
        long now = nanos.getAsLong();
        long missed = offset(now) - leastOffset;
        return missed > toleranceNanos ? now + missed : now;
    }
}
