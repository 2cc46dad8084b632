package dev.handover.guard;

import java.time.Duration;

/** Calculates the limit of {@link AdaptiveLimit}. Not thread-safe. */
final class Gradient {
    private static final int QUEUE = 4;
    private static final double SMOOTHING = 0.2;
    private static final double LONG_TERM = 1.0 / 600;
    private static final int WARM_UP = 10;

    /** Part of the time limit from which a stable latency may only be that of time-outs. */
    private static final double LATE = 0.9;

    private final AdaptiveLimit rule;
    private double limit;
    private double longTermNanos;
    private int windows;
    private final double lateNanos;

    /** Latency of the first window, and then of those with little load. Unlike the long-term one, it has no queues. */
    private double unloadedNanos;

    private boolean doubled;

    Gradient(AdaptiveLimit rule, Duration timeLimit) {
        lateNanos = LATE * timeLimit.toNanos();
        this.rule = rule;
        limit = rule.initial();
    }

    int limit() {
        return (int) limit;
    }

    /**
     * Ends a window and returns the new limit. The arguments are the mean latency of its calls, and the highest number
     * of calls that were in progress at once.
     */
    int window(double meanNanos, int maxInFlight) {
        windows++;
        if (windows == 1 || maxInFlight < limit / 2) {
            unloadedNanos += (meanNanos - unloadedNanos) * (windows == 1 ? 1 : SMOOTHING);
        }
        unloadedNanos = Math.min(unloadedNanos, meanNanos * rule.tolerance()); // the first calls may have been cold
        double unqueuedNanos = unloadedNanos * (1 + rule.tolerance()) / 2;
        // The queue after a doubling that went too far must not become the normal latency.
        double sample = doubled && windows <= WARM_UP ? Math.min(meanNanos, unqueuedNanos) : meanNanos;
        longTermNanos += (sample - longTermNanos) * (windows <= WARM_UP ? 1.0 / windows : LONG_TERM);
        if (longTermNanos > 2 * meanNanos) {
            longTermNanos *= 0.95;
        }
        if (maxInFlight >= limit()
                && meanNanos <= Math.min(unqueuedNanos, rule.tolerance() * longTermNanos)
                && meanNanos < lateNanos) {
            doubled = true;
            limit = Math.min(rule.max(), 2 * limit);
        } else if (maxInFlight >= limit / 2) {
            double gradient = Math.max(0.5, Math.min(1, rule.tolerance() * longTermNanos / meanNanos));
            double next = limit * gradient + QUEUE;
            limit = Math.max(rule.min(), Math.min(rule.max(), limit * (1 - SMOOTHING) + next * SMOOTHING));
        }
        return limit();
    }
}
