package dev.handover.shared;

import java.util.concurrent.TimeUnit;

/** Converts permits of a rate limit into time. All replicas calculate the same. */
final class LimitCosts {
    /** Permits of this time can be taken at once after a pause; at least one. */
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How much an instance pays back at most, so that one that was cut off for long does not stop all others. */
    private static final int MAX_BURSTS = 20;

    /** No limit is used up for longer. */
    static final long LONGEST_DEBT_NANOS = TimeUnit.DAYS.toNanos(30);

    /** By how much instances may disagree about the time at which a permit is free. */
    static final long MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How long a caller is asked to wait if the instance cannot know when it will give a permit. */
    static final long UNKNOWN_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private LimitCosts() {}

    /** Returns the time in which one permit is refilled, rounded up. */
    static long interval(long permits, long perNanos) {
        return (perNanos - 1) / permits + 1;
    }

    /** Returns for how long the permits of a limit with this burst are used up at most. */
    static long longestDebt(long burstNanos) {
        return Math.min(MAX_BURSTS * Math.max(BURST_NANOS, burstNanos), LONGEST_DEBT_NANOS);
    }

    /** Returns the time whose permits can be taken at once. */
    static long burst(long permits, long perNanos) {
        return Math.max(BURST_NANOS, perNanos / permits);
    }

    /** Returns for how long the permits of a limit are used up at most. */
    static long longestDebt(long permits, long perNanos) {
        return MAX_BURSTS * burst(permits, perNanos);
    }

    /** Returns a report that shortens the debt of a limit to one second, whatever its numbers were before. */
    static Request.Used remission(String name) {
        return new Request.Used(name, 1, BURST_NANOS, 0);
    }

    /** Returns until when permits are used up after an instance has reported some. */
    static long charge(long usedUp, long nanos, Request.Used used) {
        double cost = (double) used.count() * used.perNanos() / used.permits();
        double most = (double) MAX_BURSTS * burst(used.permits(), used.perNanos());
        return nanos + (long) Math.min(Math.max(usedUp - nanos, 0) + cost, most);
    }
}
