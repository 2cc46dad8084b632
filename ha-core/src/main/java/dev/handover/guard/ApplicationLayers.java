package dev.handover.guard;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.core.ContextPropagator;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The layers of one guard that the application has configured in Resilience4j; null for the others. They see what they
 * would see behind Resilience4j's annotations, and the guard's own policies do not apply to them.
 */
record ApplicationLayers(
        @Nullable CircuitBreaker breaker,
        @Nullable Bulkhead bulkhead,
        @Nullable TimeLimiter limiter,
        @Nullable Retry retry,
        @Nullable RateLimiter rateLimiter,
        List<ContextPropagator<?>> propagators) {
    /** Returns whether the application has configured any layer. */
    boolean hasAny() {
        return breaker != null || bulkhead != null || limiter != null || retry != null || rateLimiter != null;
    }

    /** Returns the time on the breaker's own clock, with which it measures calls. */
    long stamp() {
        return breaker == null ? 0 : breaker.getCurrentTimestamp();
    }

    /** Returns whether this kind of refusal comes from one of these layers. */
    boolean refused(Throwable failure) {
        if (failure instanceof GuardFullException full) {
            return full.isBeyondRate() ? rateLimiter != null : bulkhead != null;
        }
        return failure instanceof GuardOpenException && breaker != null;
    }
}
