package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the default analysis, and its conditions for the whole service. {@link SignalAnalysis} does the rest.
 *
 * @param minRequests null if the old version's traffic decides what is expected
 */
record DefaultAnalysis(@Nullable Long minRequests, Duration slack) implements SwitchAnalysis {
    static final DefaultAnalysis DEFAULTS =
            new DefaultAnalysis(null, ThresholdAnalysis.defaults().slack());

    @Override
    public Finding judge(TrafficSample before, TrafficSample since, Duration baked) {
        ThresholdAnalysis limits =
                ThresholdAnalysis.defaults().withSlack(slack).withMinRequests(minRequests == null ? 0 : minRequests);
        if (since.requests() < Math.max(1, limits.minRequests())) {
            return limits.judgeRequests(before, since);
        }
        String result = before.requests() == 0
                ? "not compared: the old version had no requests"
                : "not found worse; before: " + before;
        return new Finding(Verdict.PASS, result + "; since: " + since);
    }
}
