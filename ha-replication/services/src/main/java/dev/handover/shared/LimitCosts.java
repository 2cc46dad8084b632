package dev.handover.shared;

import java.util.concurrent.TimeUnit;

/** Converts permits of a rate limit into time. All replicas calculate the same. */
final class LimitCosts {
    /** Permits of this time can be taken at once after a pause; at least one. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How much an instance pays back at most, so that one that was cut off for long does not stop all others. */
    private static final int MOST_BURSTS = 20;

    private LimitCosts() {}

    /** Returns the time whose permits can be taken at once. */
    static long burst(long permits, long perNanos) {
        return Math.max(BURST_NANOS, perNanos / permits);
    }

    /** Returns for how long the permits of a limit are used up at most. */
    static long longestDebt(long permits, long perNanos) {
        return MOST_BURSTS * burst(permits, perNanos);
    }

    /** Returns a report that shortens the debt of a limit to one second, whatever its numbers were before. */
    static Request.Used remission(String name) {
        return new Request.Used(name, 1, BURST_NANOS, 0);
    }

    /** Returns until when permits are used up after an instance has reported some. */
    static long charge(long usedUp, long nanos, Request.Used used) {
        double cost = (double) used.count() * used.perNanos() / used.permits();
        double most = (double) MOST_BURSTS * burst(used.permits(), used.perNanos());
        return nanos + (long) Math.min(Math.max(usedUp - nanos, 0) + cost, most);
    }
}
