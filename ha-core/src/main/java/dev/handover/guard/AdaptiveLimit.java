package dev.handover.guard;

import java.time.Duration;

/**
 * A limit of concurrent calls that adapts to their latency, with the gradient of Netflix's concurrency-limits ({@code
 * Gradient2Limit}, github.com/Netflix/concurrency-limits, after TCP Vegas: Brakmo, O'Malley, Peterson 1994).
 *
 * <p>After each window, the limit is multiplied by the gradient {@code tolerance × long-term latency ÷ latency of the
 * window}, which is bounded to 0.5 and 1, and 4 are added. So the limit grows while the latency is stable, and shrinks
 * when calls begin to wait for each other. A fifth of the difference is applied at a time. The long-term latency is an
 * average over some hundred windows, and falls faster when it is more than twice the present latency. A window with
 * less than half of the limit in use changes nothing. Calls that were given up count with the time that they took.
 * Calls that failed by themselves do not count, because a fast refusal is not a low latency. The limit does not
 * change while calls that have exceeded the time limit hold half of it.
 *
 * <p>If a window has used the whole limit, and its latency is within half the tolerance of that under little load, the
 * limit doubles instead, as in TCP's slow start.
 *
 * <p>All calls are refused while 25 calls still block a thread after the time limit. That number is {@code initial} if
 * this is higher, and at most the present limit.
 *
 * @param initial limit at the start; default 25, as in Resilience4j
 * @param min lowest limit; default 25. Too small: calls are refused when a healthy service becomes slower
 * @param max highest limit; default 200
 * @param window time between two changes of the limit; default 100 ms, and at least ten calls. Too short: noise changes
 *     the limit
 * @param tolerance latency that does not indicate a queue, as a multiple of the long-term latency; default 1.5
 */
public record AdaptiveLimit(int initial, int min, int max, Duration window, double tolerance) {
    /** The defaults: 25 at first, 25 to 200, 100 ms, 1.5. */
    public static final AdaptiveLimit DEFAULTS = new AdaptiveLimit(25, 25, 200, Duration.ofMillis(100), 1.5);

    /** Checks the values. */
    public AdaptiveLimit {
        if (min < 1) {
            throw new IllegalArgumentException("min " + min + " is below 1; use 1 or more");
        }
        if (max < min) {
            throw new IllegalArgumentException("max " + max + " is below min " + min + "; raise it, or lower min");
        }
        if (initial < min || initial > max) {
            throw new IllegalArgumentException(
                    "initial " + initial + " is not within min " + min + " and max " + max + "; use a limit that is");
        }
        if (window.isNegative() || window.isZero()) {
            throw new IllegalArgumentException("window " + window + " is no time; use some ten milliseconds or more");
        }
        if (!(tolerance >= 1)) {
            throw new IllegalArgumentException("tolerance " + tolerance + " is below 1; use 1.5 or more");
        }
    }

    /** Returns the defaults with other bounds. */
    public static AdaptiveLimit between(int min, int max) {
        return new AdaptiveLimit(
                Math.max(min, Math.min(max, DEFAULTS.initial)), min, max, DEFAULTS.window, DEFAULTS.tolerance);
    }
}
