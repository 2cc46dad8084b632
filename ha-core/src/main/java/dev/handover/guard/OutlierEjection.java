package dev.handover.guard;

import java.time.Duration;

/**
 * Says when an endpoint is ejected for a while, after Envoy's outlier detection (envoyproxy.io, "Outlier detection"):
 * it fails several times in a row, too many of its calls fail, or it is much slower than the others.
 *
 * <p>An endpoint is slow only if it has answered {@code minCalls} calls since its last ejection. It must also have a
 * larger share of slow answers than the others in at least three rounds of calls, which chance would explain in fewer
 * than one in a million cases. This takes five to seven slow answers in a row if requests cost about the same, and
 * about twenty if their cost varies widely.
 *
 * @param consecutiveErrors number of failures in a row; default 5. With 1, a single lost packet ejects an endpoint
 * @param errorRate share of failed calls in a window, above 0 to 1; default 0.5
 * @param minCalls number of calls before a rate or a latency is judged; default 20
 * @param window length of the windows for the rate; default 10 s
 * @param slowerThanOthers average latency as a multiple of the median of the others, if the difference is at least 10
 *     ms and more of the answers are slow than chance explains; default 3
 * @param baseTime length of the first ejection; each further one is twice as long; default 1 s
 * @param maxTime longest ejection; after as much time without one, the next begins with the base time again; default 60
 *     s
 * @param maxShare share of the endpoints that can be ejected at once, rounded down, and never the last one; default
 *     0.5. With 1, a network fault on the caller's side ejects all but one
 */
public record OutlierEjection(
        int consecutiveErrors,
        double errorRate,
        int minCalls,
        Duration window,
        double slowerThanOthers,
        Duration baseTime,
        Duration maxTime,
        double maxShare) {
    /** The defaults. */
    public static final OutlierEjection DEFAULTS = new OutlierEjection(
            5, 0.5, 20, Duration.ofSeconds(10), 3, Duration.ofSeconds(1), Duration.ofSeconds(60), 0.5);

    /** Checks the values. */
    public OutlierEjection {
        if (consecutiveErrors < 1 || minCalls < 1) {
            throw new IllegalArgumentException(
                    "consecutiveErrors " + consecutiveErrors + " and minCalls " + minCalls + " must be 1 or more");
        }
        if (!(errorRate > 0 && errorRate <= 1)) {
            throw new IllegalArgumentException("errorRate " + errorRate + " is no share; use above 0, up to 1");
        }
        if (!(maxShare >= 0 && maxShare <= 1)) {
            throw new IllegalArgumentException("maxShare " + maxShare + " is no share; use 0 to 1");
        }
        if (!(slowerThanOthers > 1)) {
            throw new IllegalArgumentException("slowerThanOthers " + slowerThanOthers + " is not above 1");
        }
        if (window.isNegative() || window.isZero() || baseTime.isNegative() || baseTime.isZero()) {
            throw new IllegalArgumentException("window " + window + " and baseTime " + baseTime + " must be above 0");
        }
        if (maxTime.compareTo(baseTime) < 0) {
            throw new IllegalArgumentException("maxTime " + maxTime + " is below baseTime " + baseTime);
        }
    }
}
