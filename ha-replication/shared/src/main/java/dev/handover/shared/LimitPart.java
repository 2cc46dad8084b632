package dev.handover.shared;

/**
 * This instance's part of a rate limit that refills faster than permits are reported. Between two reports, each instance
 * would otherwise give the whole limit. The part is what this instance has lately had of all permits, and at least an
 * equal one. It only slows the refill, so each instance can still give the burst. Not thread-safe.
 */
final class LimitPart {
    /** The recent costs of this instance and of all. Each report halves what came before it. */
    private double own;

    private double all;
    /** The costs of all instances since the last report of this one. */
    private long seenNanos;

    private boolean hasReported;
    private long debtNanos;
    private long updatedNanos;

    /** Returns a value above 0 and at most 1, while this many instances send reports. */
    double fraction(int senders) {
        return Math.max(1.0 / senders, all == 0 ? 0 : Math.min(1, own / all));
    }

    /** Returns the cost of this instance's permits that its part has not refilled yet. */
    long debt(long now, int senders) {
        debtNanos = debtNanos == 0 ? 0 : Math.max(0, debtNanos - (long) ((now - updatedNanos) * fraction(senders)));
        updatedNanos = now;
        return debtNanos;
    }

    void given(long costNanos, long now, int senders) {
        debtNanos = debt(now, senders) + costNanos;
    }

    /** Notes the cost in a report of any instance. */
    void seen(long costNanos) {
        seenNanos += costNanos;
    }

    /** Notes that a report of this instance was applied. The first one covers too short a time to measure. */
    void reported(long costNanos) {
        if (hasReported) {
            own = own / 2 + costNanos;
            all = all / 2 + seenNanos;
        }
        hasReported = true;
        seenNanos = 0;
    }
}
