package dev.handover.guard;

import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.core.functions.Either;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Finds out whether the application has changed the default settings of a registry. Resilience4j's settings have no
 * {@code equals}, and its Spring Boot starter creates every registry, whether it is configured or not.
 */
final class ChangedDefaults {
    private static final Logger LOG = Loggers.of(ChangedDefaults.class);

    private ChangedDefaults() {}

    static boolean ofBreaker(CircuitBreakerConfig defaults) {
        return differ(
                defaults,
                CircuitBreakerConfig.ofDefaults(),
                config -> List.of(
                        config.getFailureRateThreshold(),
                        config.getSlowCallRateThreshold(),
                        config.getSlowCallDurationThreshold(),
                        config.getSlidingWindowSize(),
                        config.getSlidingWindowType(),
                        config.getMinimumNumberOfCalls(),
                        config.getPermittedNumberOfCallsInHalfOpenState(),
                        config.getMaxWaitDurationInHalfOpenState(),
                        config.isAutomaticTransitionFromOpenToHalfOpenEnabled(),
                        config.getWaitIntervalFunctionInOpenState().apply(1),
                        config.getWaitIntervalFunctionInOpenState().apply(2),
                        config.getRecordExceptionPredicate(),
                        config.getIgnoreExceptionPredicate(),
                        config.getRecordResultPredicate()));
    }

    static boolean ofBulkhead(BulkheadConfig defaults) {
        return differ(
                defaults,
                BulkheadConfig.ofDefaults(),
                config -> List.of(config.getMaxConcurrentCalls(), config.getMaxWaitDuration()));
    }

    static boolean ofTimeLimiter(TimeLimiterConfig defaults) {
        return differ(
                defaults,
                TimeLimiterConfig.ofDefaults(),
                config -> List.of(config.getTimeoutDuration(), config.shouldCancelRunningFuture()));
    }

    static boolean ofRetry(RetryConfig defaults) {
        Throwable any = new Throwable("a sample, with which a guard compares retry settings");
        return differ(
                defaults,
                RetryConfig.ofDefaults(),
                config -> List.of(
                        config.getMaxAttempts(),
                        config.getResultPredicate() == null,
                        config.getExceptionPredicate().test(any),
                        config.getIntervalBiFunction().apply(1, Either.left(any)),
                        config.getIntervalBiFunction().apply(2, Either.left(any))));
    }

    private static <C> boolean differ(C defaults, C original, Function<C, List<Object>> settings) {
        try {
            return !settings.apply(defaults).equals(settings.apply(original));
        } catch (RuntimeException e) {
            LOG.debug("a function in the default settings refuses a sample, so it is the application's own", e);
            return true;
        }
    }
}
