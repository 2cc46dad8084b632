package dev.handover.shared;

/**
 * This instance's part of a rate limit that refills faster than permits are reported. Between two reports, each
 * instance would otherwise give the whole limit. The parts add up to 1: each begins as an equal one of all instances,
 * and then follows what its instance has had of all permits. Not thread-safe.
 */
final class LimitPart {
    /** At least this much of the limit is divided equally in each round, so that a small part can grow. */
    private static final double LEAST_EQUAL = 0.02;
    /** The costs of a new sender are complete only after this many reports. */
    private static final int SETTLING_REPORTS = 2;
    /** A sender has left if this many rounds lack one. */
    private static final int LEAVING_ROUNDS = 3;

    private double fraction;
    /** How much of the limit all instances have lately left unused. */
    private double unused;
    /** The costs of all instances since the last report of this one. */
    private long seenNanos;
    /** The instances that have reported since then, with this one. */
    private int seen = 1;

    /** The last rounds in a row that have lacked a sender. A round ends with a report of this instance. */
    private int shortRounds;
    /** How much of the limit the others have used in the round before. */
    private double othersBefore;
    /** The instances for which the part leaves room. */
    private int senders = 1;

    private int settling = SETTLING_REPORTS;
    private long reportedNanos;
    private long debtNanos;
    private long updatedNanos;

    LimitPart(int instances) {
        fraction = 1.0 / instances;
    }

    /** Returns a value above 0 and at most 1. */
    double fraction() {
        return fraction;
    }

    /** Returns how much of a short burst is left to the others. Unused permits pay for a larger share. */
    long withheld(long burstNanos) {
        return (long) (burstNanos * Math.max(0, 1 - fraction - 2 * unused));
    }

    /** Returns the cost of this instance's permits that its part has not refilled yet. */
    long debt(long now) {
        debtNanos = debtNanos == 0 ? 0 : Math.max(0, debtNanos - (long) ((now - updatedNanos) * fraction));
        updatedNanos = now;
        return debtNanos;
    }

    void given(long costNanos, long now) {
        debtNanos = debt(now) + costNanos;
    }

    /** Keeps the next report of this instance from counting as that of a further one. */
    void sending() {
        seen--;
    }

    /** Notes the cost in a report of any instance. A further sender gets its first part at once. */
    void seen(long costNanos, int instances) {
        seenNanos += costNanos;
        if (++seen > senders && senders < instances) {
            double first = 1.0 / instances;
            int silent = instances - senders++;
            fraction -= Math.max(0, Math.min(fraction - first, Math.min(first, fraction / (silent + 1))));
            settling = SETTLING_REPORTS;
        }
    }

    /** Notes that a report of this instance was applied. */
    void reported(long costNanos, long now) {
        double elapsed = Math.max(1, now - reportedNanos);
        // Reports overtake each other, so a round can lack some and have others twice.
        double others = Math.max(0, seenNanos - costNanos) / elapsed * (senders - 1) / Math.max(1, seen - 1);
        if (settling > 0) {
            settling--;
        } else if (seen > 1 || senders == 1) {
            double used = costNanos / elapsed + Math.max(others, othersBefore);
            unused = Math.max(0, 1 - used);
            double equal = Math.max(LEAST_EQUAL, unused / 4);
            fraction = (costNanos / elapsed + equal / senders) / (used + equal);
        }
        shortRounds = seen < senders ? shortRounds + 1 : 0;
        if (shortRounds == LEAVING_ROUNDS) {
            senders = Math.max(1, seen);
            shortRounds = 0;
        }
        othersBefore = others;
        seen = 1;
        seenNanos = 0;
        reportedNanos = now;
    }
}
