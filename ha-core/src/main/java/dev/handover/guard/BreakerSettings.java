package dev.handover.guard;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The usual settings of a guard's circuit breaker, with Resilience4j's names but without its types. For all others see
 * {@link GuardBuilder#circuitBreaker(java.util.function.Consumer)}.
 *
 * @param failureRateThreshold percentage of failed calls in the window at which the breaker opens; above 0, up to 100;
 *     default 50
 * @param slowCallRateThreshold the same for slow calls; default 80
 * @param slowCallDurationThreshold duration of a slow call; null, the default, for a time limit that you have set, or
 *     else 60 s
 * @param slidingWindowSize number of calls in the window; default 50. Too small: a few random failures open the
 *     breaker; too big: it opens late
 * @param minimumNumberOfCalls number of calls before the breaker can open, at most the window; default 10
 * @param permittedNumberOfCallsInHalfOpenState number of probes after it was open; default 3
 * @param waitDurationInOpenState how long it is open; null, the default, for 1 s, then twice as long each time up to 30
 *     s
 */
public record BreakerSettings(
        float failureRateThreshold,
        float slowCallRateThreshold,
        @Nullable Duration slowCallDurationThreshold,
        int slidingWindowSize,
        int minimumNumberOfCalls,
        int permittedNumberOfCallsInHalfOpenState,
        @Nullable Duration waitDurationInOpenState) {
    /** The defaults. */
    public static final BreakerSettings DEFAULTS = new BreakerSettings(50, 80, null, 50, 10, 3, null);

    /** Checks the values. */
    public BreakerSettings {
        percent("failureRateThreshold", failureRateThreshold);
        percent("slowCallRateThreshold", slowCallRateThreshold);
        positive("slowCallDurationThreshold", slowCallDurationThreshold);
        positive("waitDurationInOpenState", waitDurationInOpenState);
        atLeastOne("slidingWindowSize", slidingWindowSize);
        atLeastOne("minimumNumberOfCalls", minimumNumberOfCalls);
        atLeastOne("permittedNumberOfCallsInHalfOpenState", permittedNumberOfCallsInHalfOpenState);
        if (minimumNumberOfCalls > slidingWindowSize) {
            throw new IllegalArgumentException("minimumNumberOfCalls " + minimumNumberOfCalls
                    + " is above slidingWindowSize " + slidingWindowSize + ", which never holds so many");
        }
    }

    private static void atLeastOne(String name, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " " + value + " is below 1; use 1 or more");
        }
    }

    private static void percent(String name, float value) {
        if (!(value > 0 && value <= 100)) {
            throw new IllegalArgumentException(name + " " + value + " is no percentage; use above 0, up to 100");
        }
    }

    static void positive(String name, @Nullable Duration value) {
        if (value != null && value.compareTo(Duration.ofMillis(1)) < 0) {
            throw new IllegalArgumentException(name + " " + value + " is below a millisecond; use 1 ms or more");
        }
    }

    /**
     * Copies these settings to those of Resilience4j. Without a threshold for slow calls, the guard's own default
     * remains.
     */
    void applyTo(CircuitBreakerConfig.Builder settings) {
        settings.slidingWindowSize(slidingWindowSize)
                .minimumNumberOfCalls(minimumNumberOfCalls)
                .failureRateThreshold(failureRateThreshold)
                .slowCallRateThreshold(slowCallRateThreshold)
                .permittedNumberOfCallsInHalfOpenState(permittedNumberOfCallsInHalfOpenState);
        if (slowCallDurationThreshold != null) {
            settings.slowCallDurationThreshold(LongDurations.bounded(slowCallDurationThreshold));
        }
        if (waitDurationInOpenState != null) {
            settings.waitDurationInOpenState(LongDurations.bounded(waitDurationInOpenState));
        }
    }
}
