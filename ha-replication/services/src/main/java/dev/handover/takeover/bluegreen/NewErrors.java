package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Series.Point;
import java.util.Map;

/**
 * The failures of the whole bake. With little traffic, the latest slices have too few to prove anything, so the bake
 * goes on until they have stopped or have recurred often enough.
 *
 * <p>One outage fails many requests together. A roll-back therefore needs several <em>incidents</em>: runs of failing
 * slices that a good slice separates, or that begin a {@linkplain Slice#WINDOW window} apart.
 *
 * @param good the work since the last failing slice
 * @param goodSlices the number of slices of that work
 */
record NewErrors(Point total, int incidents, double good, int goodSlices) {
    /** A version that fails every tenth request has this many successes in a row in 3 of 100,000 cases. */
    private static final int RECOVERY = 100;
    /** Factor over the expected failures that raises a doubt, however few they are. */
    private static final int SUSPICIOUS = 3;

    /** @param margin the increase of the share of failures that does not matter */
    static NewErrors of(Series failures, double margin) {
        int incidents = 0;
        int began = 0;
        double good = 0;
        int goodSlices = 0;
        for (Map.Entry<Integer, Point> slice : failures.points().entrySet()) {
            if (!slice.getValue().exceeds(margin)) {
                good += slice.getValue().trials();
                goodSlices++;
                continue;
            } else if (incidents == 0 || goodSlices > 0 || slice.getKey() - began >= Slice.WINDOW) {
                incidents++;
                began = slice.getKey();
            }
            good = 0;
            goodSlices = 0;
        }
        return new NewErrors(failures.sum(), incidents, good, goodSlices);
    }

    /** Returns whether the version must not be committed yet. Half of the evidence for a roll-back suffices. */
    boolean isInDoubt(double margin, long oldTrials, double minLogLikelihood) {
        return total.exceeds(margin)
                && (good < RECOVERY || goodSlices < Slice.WINDOW)
                && (total.bad() > SUSPICIOUS * total.expected()
                        || total.logLikelihoodRatio((double) oldTrials) > minLogLikelihood / 2);
    }

    /** Returns whether the failures recur, and have not stopped in the first half of the work. */
    boolean continues() {
        return incidents >= Series.MIN_SLICES && 2 * good < total.trials();
    }

    /** Returns whether they are too many for chance, even if each incident counts as one failure. */
    boolean isProven(long oldTrials, double minLogLikelihood) {
        return incidents >= Slice.WINDOW / 2
                && new Point(incidents, total.trials(), total.expected()).logLikelihoodRatio((double) oldTrials)
                        > minLogLikelihood;
    }
}
