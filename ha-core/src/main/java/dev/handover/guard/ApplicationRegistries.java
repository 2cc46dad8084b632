package dev.handover.guard;

import dev.handover.logging.internal.Loggers;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.ContextPropagator;
import io.github.resilience4j.core.Registry;
import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The application's own registries of Resilience4j, whose instances guards use. */
final class ApplicationRegistries {
    private static final Logger LOG = Loggers.of(ApplicationRegistries.class);

    final CircuitBreakerRegistry circuitBreakers;
    final BulkheadRegistry bulkheads;
    final TimeLimiterRegistry timeLimiters;
    final RetryRegistry retries;
    final RateLimiterRegistry rateLimiters;
    final List<ContextPropagator<?>> propagators;

    /** Names of the circuit breakers that guards have added. */
    private final Set<String> added = ConcurrentHashMap.newKeySet();

    ApplicationRegistries(
            CircuitBreakerRegistry circuitBreakers,
            BulkheadRegistry bulkheads,
            TimeLimiterRegistry timeLimiters,
            RetryRegistry retries,
            RateLimiterRegistry rateLimiters,
            List<ContextPropagator<?>> propagators) {
        this.circuitBreakers = circuitBreakers;
        this.bulkheads = bulkheads;
        this.timeLimiters = timeLimiters;
        this.retries = retries;
        this.rateLimiters = rateLimiters;
        this.propagators = List.copyOf(propagators);
    }

    @Nullable
    CircuitBreaker breaker(String name, boolean isSet) {
        return instance(
                circuitBreakers,
                circuitBreakers::circuitBreaker,
                ChangedDefaults::ofBreaker,
                name,
                "circuit breaker",
                isSet);
    }

    @Nullable
    Bulkhead bulkhead(String name, boolean isSet) {
        return instance(bulkheads, bulkheads::bulkhead, ChangedDefaults::ofBulkhead, name, "bulkhead", isSet);
    }

    @Nullable
    TimeLimiter timeLimiter(String name, boolean isSet) {
        return instance(
                timeLimiters, timeLimiters::timeLimiter, ChangedDefaults::ofTimeLimiter, name, "time limiter", isSet);
    }

    @Nullable
    Retry retry(String name, boolean isSet) {
        return instance(retries, retries::retry, ChangedDefaults::ofRetry, name, "retry", isSet);
    }

    /** Returns whether a guard of this name would get a retry. Creates nothing. */
    boolean hasRetry(String name) {
        return retries.find(name).isPresent()
                || (!name.equals("default") && retries.getConfiguration(name).isPresent())
                || ChangedDefaults.ofRetry(retries.getDefaultConfig());
    }

    /** Defaults alone add no rate limiter, because they would throttle every guard of the application. */
    @Nullable
    RateLimiter rateLimiter(String name, boolean isSet) {
        return instance(rateLimiters, rateLimiters::rateLimiter, defaults -> false, name, "rate limiter", isSet);
    }

    /**
     * Returns the application's instance of a layer, and creates it as the first call through Resilience4j's annotation
     * would. Returns null if the application has not configured the layer, or the guard sets it itself.
     */
    private static <E, C> @Nullable E instance(
            Registry<E, C> registry,
            BiFunction<String, C, E> create,
            Predicate<C> isChanged,
            String name,
            String layer,
            boolean isSet) {
        E found = registry.find(name)
                .or(() -> registry.getConfiguration(name)
                        .filter(config -> !name.equals("default"))
                        .or(() -> Optional.of(registry.getDefaultConfig())
                                .filter(config -> !isSet && isChanged.test(config)))
                        .map(config -> create.apply(name, config)))
                .orElse(null);
        if (found != null && isSet) {
            LOG.warn(
                    "guard '{}' sets its {} itself, so it does not use the settings of the application's"
                            + " Resilience4j instance with this name; keep them in one place, or use two names",
                    name,
                    layer);
            return null;
        }
        if (found != null) {
            LOG.info(
                    "guard '{}' uses the application's {}{}",
                    name,
                    layer,
                    found instanceof Retry ? ", which repeats a failed call only if it is idempotent" : "");
        }
        return found;
    }

    /** Creates the only circuit breaker of this name, so that the application's meters and health show its state. */
    CircuitBreaker add(String name, CircuitBreakerConfig config) {
        circuitBreakers.remove(name);
        added.add(name);
        return circuitBreakers.circuitBreaker(name, config);
    }

    /** Removes a circuit breaker if a guard has added it. */
    void remove(String name) {
        if (added.remove(name)) {
            circuitBreakers.remove(name);
        }
    }
}
