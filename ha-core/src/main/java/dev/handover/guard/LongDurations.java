package dev.handover.guard;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.core.IntervalBiFunction;
import io.github.resilience4j.retry.RetryConfig;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Handles durations that mean "for ever", such as {@code ChronoUnit.FOREVER.getDuration()}. In milliseconds or
 * nanoseconds, they would overflow a long.
 */
final class LongDurations {
    /** Longer ones mean "for ever". */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private LongDurations() {}

    static boolean isForEver(Duration duration) {
        return duration.compareTo(LONGEST) > 0;
    }

    /** Returns the duration, or a hundred years if it is longer. */
    static Duration bounded(Duration duration) {
        return isForEver(duration) ? LONGEST : duration;
    }

    static long boundedMillis(long millis) {
        return Math.min(millis, LONGEST.toMillis());
    }

    /** Resilience4j's settings of a circuit breaker, which accept such durations. */
    static final class BreakerBuilder extends CircuitBreakerConfig.Builder {
        @Override
        public CircuitBreakerConfig.Builder waitDurationInOpenState(Duration wait) {
            return super.waitDurationInOpenState(bounded(wait));
        }

        @Override
        public CircuitBreakerConfig.Builder slowCallDurationThreshold(Duration threshold) {
            return super.slowCallDurationThreshold(bounded(threshold));
        }

        @Override
        public CircuitBreakerConfig.Builder maxWaitDurationInHalfOpenState(Duration wait) {
            return super.maxWaitDurationInHalfOpenState(isForEver(wait) ? Duration.ZERO : wait); // 0: no limit
        }
    }

    /** Resilience4j's settings of retries, which accept such durations. */
    static final class RetryBuilder extends RetryConfig.Builder<Object> {
        private boolean hasPredicate;

        @Override
        public RetryConfig.Builder<Object> retryOnException(Predicate<Throwable> predicate) {
            hasPredicate = true;
            return super.retryOnException(predicate);
        }

        /** Returns whether the settings select the exceptions to retry, by a predicate or a list. */
        boolean namesExceptions() {
            return hasPredicate || !build().getExceptionPredicate().test(new Throwable());
        }

        @Override
        public RetryConfig.Builder<Object> waitDuration(Duration wait) {
            intervalFunction(null); // Resilience4j 2.2 refuses a wait beside the guard's default
            return super.waitDuration(bounded(wait));
        }

        @Override
        public RetryConfig.Builder<Object> intervalBiFunction(IntervalBiFunction<Object> waits) {
            intervalFunction(null);
            return super.intervalBiFunction(waits);
        }
    }
}
