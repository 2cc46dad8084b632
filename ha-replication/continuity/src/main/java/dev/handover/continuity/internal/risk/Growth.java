package dev.handover.continuity.internal.risk;

import java.util.Arrays;
import java.util.Optional;

/**
 * How fast something grows, per hour. Pure. The rates are quartiles of the rises from one stretch of time to the next,
 * so that a single step, as after a deployment, changes none of them.
 *
 * @param slow lower quartile; may be zero or less
 * @param usual median; above zero
 * @param fast upper quartile
 */
record Growth(double slow, double usual, double fast) {
    /**
     * Returns the growth if there are enough rises and each is at least a third of the usual one. That excludes steps,
     * waves, and growth that levels off.
     */
    static Optional<Growth> steady(double[] rises, int least) {
        return of(rises, least).filter(growth -> Arrays.stream(rises).allMatch(rise -> rise >= growth.usual / 3));
    }

    /** Returns the growth if there are enough rises, most are above zero, and so is their sum. */
    static Optional<Growth> onTheWhole(double[] rises, int least) {
        double mean = Arrays.stream(rises).average().orElse(0);
        return of(rises, least)
                .filter(growth -> mean > 0)
                .map(growth -> new Growth(Math.min(growth.slow, mean), Math.min(growth.usual, mean), growth.fast));
    }

    /** Returns the growth if there are enough rises, and all but the lowest quarter of them are above zero. */
    static Optional<Growth> mostly(double[] rises, int least) {
        return of(rises, least).filter(growth -> growth.slow > 0);
    }

    private static Optional<Growth> of(double[] rises, int least) {
        if (rises.length < least) {
            return Optional.empty();
        }
        double[] sorted = Arrays.stream(rises).sorted().toArray();
        int last = sorted.length - 1;
        return Optional.of(new Growth(sorted[last / 4], sorted[last / 2], sorted[last - last / 4]))
                .filter(growth -> growth.usual > 0);
    }

    /** Returns in how many hours the room is used up at the usual rate. */
    double hoursFor(double room) {
        return room / usual;
    }

    /** Returns the same in words, with the range that the slow and the fast rate give. */
    String timeFor(double room) {
        String soonest = RiskText.hours(room / fast);
        String latest = slow > 0 ? RiskText.hours(room / slow) : "never";
        return "about " + RiskText.hours(hoursFor(room))
                + (soonest.equals(latest) ? "" : " (between " + soonest + " and " + latest + ")");
    }
}
