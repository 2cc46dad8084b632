package dev.handover.takeover.bluegreen;

import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;

/**
 * An analysis of all requests together, for uniform traffic.
 *
 * <p>It rejects the new version when its requests prove that it is worse than the old one by more
 * than a margin, and not by chance. Of 100 switches between equal versions, 99 are committed. A version that fails 5 %
 * more requests or takes 1.5 times as long is rolled back after a few hundred requests.
 *
 * <p>The new version is worse if its error rate is higher by more than {@code errorMargin}; if more than half of its
 * requests are slower than the old median by more than {@code medianFactor} and {@code slack}; if more than one in
 * twenty is slower than the old 95th percentile by more than {@code tailFactor} and {@code slack}; or, immediately, if
 * it has more open circuit breakers. Latencies are measured to within a fifth.
 *
 * <p>Latencies are compared only if the old version had {@code minRequests} successes. With fewer than {@code
 * minRequests}, the result is undecided.
 *
 * @param minRequests requests to the new version before it can pass; default 50. With 0, a service without traffic
 *     passes. Too big: a service with little traffic is never committed
 * @param errorMargin difference of the error rates; default 0.01, which is one request in a hundred
 * @param medianFactor factor for the median; default 1.3
 * @param tailFactor factor for the 95th percentile; default 3. Cold caches show here first
 * @param slack difference that does not matter; default 0.5 ms. Use less for a service whose requests take microseconds
 */
public record ThresholdAnalysis(
        long minRequests, double errorMargin, double medianFactor, double tailFactor, Duration slack)
        implements SwitchAnalysis {
    /** Largest allowance for a short sample of the old version. */
    private static final double MAX_DOUBT = 0.05;

    /** Checks the numbers. */
    public ThresholdAnalysis {
        if (minRequests < 0 || errorMargin < 0 || medianFactor < 1 || tailFactor < 1 || slack.isNegative()) {
            throw new IllegalArgumentException("minRequests " + minRequests + ", errorMargin " + errorMargin
                    + " and slack " + slack + " must not be below 0, medianFactor " + medianFactor + " and tailFactor "
                    + tailFactor + " not below 1");
        }
    }

    /** Returns the analysis with its defaults. */
    public static ThresholdAnalysis defaults() {
        return new ThresholdAnalysis(50, 0.01, 1.3, 3, Duration.ofNanos(500_000));
    }

    /** Returns a copy with another minimum number of requests. */
    public ThresholdAnalysis withMinRequests(long number) {
        return new ThresholdAnalysis(number, errorMargin, medianFactor, tailFactor, slack);
    }

    /** Returns a copy with another slack. */
    public ThresholdAnalysis withSlack(Duration value) {
        return new ThresholdAnalysis(minRequests, errorMargin, medianFactor, tailFactor, value);
    }

    @Override
    public Finding judge(TrafficSample before, TrafficSample since, Duration baked) {
        if (since.openBreakers() > before.openBreakers()) {
            return new Finding(
                    Verdict.FAIL,
                    since.openBreakers() + " breakers are open, " + before.openBreakers() + " were before; before: "
                            + before + "; since: " + since);
        }
        return judgeRequests(before, since);
    }

    Finding judgeRequests(TrafficSample before, TrafficSample since) {
        String figures = "; before: " + before + "; since: " + since;
        if (since.requests() < minRequests) {
            return new Finding(
                    Verdict.UNDECIDED,
                    "only " + since.requests() + " of " + minRequests + " requests that a verdict needs" + figures);
        }
        if (since.requests() == 0) {
            return new Finding(Verdict.PASS, "not compared: the new version had no requests" + figures);
        }
        if (SequentialTest.isAbove(allowedErrors(before), since.errors(), since.requests())) {
            return new Finding(Verdict.FAIL, "more errors than before" + figures);
        }
        if (before.timed() >= Math.max(1, minRequests)) {
            if (slower(before, since, 0.5, medianFactor)) {
                return new Finding(Verdict.FAIL, "slower than before in the median" + figures);
            }
            if (slower(before, since, 0.95, tailFactor)) {
                return new Finding(Verdict.FAIL, "slower than before in the 95th percentile" + figures);
            }
            return new Finding(Verdict.PASS, "as good as before" + figures);
        }
        return new Finding(
                Verdict.PASS,
                "no proof of more errors; the old version had too few requests to compare latencies" + figures);
    }

    private double allowedErrors(TrafficSample before) {
        double doubt = SequentialTest.upperBound(before.errors(), before.requests()) - before.errorRate();
        return before.errorRate() + Math.min(doubt, MAX_DOUBT) + errorMargin;
    }

    /**
     * Returns whether the new requests exceed the limit for a quantile of the old ones: more than {@code 1 - part} of
     * them are slower than the old quantile by more than the factor and the slack.
     */
    private boolean slower(TrafficSample before, TrafficSample since, double part, double factor) {
        long old = before.timed();
        double certain = SequentialTest.upperBound(Math.round(part * old), old);
        Duration limit = Duration.ofNanos((long) (before.latency(certain).toNanos() * factor))
                .plus(slack);
        return SequentialTest.isAbove(1 - part, since.slowerThan(limit), since.timed());
    }
}
