package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.Difference.Strength;
import dev.handover.takeover.bluegreen.Signals.Baseline;
import java.time.Duration;

/**
 * Finds a listener that has only failed in the new version. It is rejected sooner than a route, whatever the other
 * signals do, because no client repeats a message that it skips.
 */
final class FailingListener {
    /** Outlasts a short outage of what the listener needs. */
    private static final Duration SOONEST = Duration.ofSeconds(4);

    private static final int FEWEST = 5;
    /** With this share of failures in the old version, the fewest in a row happen in 3 of 10,000 switches. */
    private static final double USUAL_ERRORS = 0.2;

    private FailingListener() {}

    /** @param reported the time that the outcomes of the new version cover */
    static Difference judge(String signal, Signals old, Signals fresh, Duration reported) {
        Outcomes since = fresh.since(signal);
        Baseline before = old.before(signal);
        if (!Signals.isListener(signal)
                || since.served() > 0
                || since.failed() == 0
                || Math.max(before.latest().errorRate(), before.minute().errorRate()) > USUAL_ERRORS) {
            return Difference.NONE;
        }
        long slices = fresh.slices(signal).stream().map(Slice::index).distinct().count();
        boolean skips = since.failed() >= FEWEST && slices > 1 && reported.compareTo(SOONEST) >= 0;
        // A message that is retried for ever counts once, and keeps all later ones waiting.
        boolean isBlocked = reported.compareTo(Variation.LONG) >= 0
                && (before.variation().isDueWithin(reported) || before.minute().served() >= Series.RELIABLE_COUNT);
        return Difference.of(
                skips || isBlocked ? Strength.CERTAIN : Strength.NONE,
                "more errors in " + signal + ", which has handled no message",
                before.latest(),
                since);
    }
}
