package dev.handover.guard.internal;

import dev.handover.logging.internal.Libraries;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.functions.Either;
import io.github.resilience4j.retry.RetryRegistry;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What adapters and the switches of breakers need from a registry of guards beyond its public methods. */
public final class RegistryInternals {
    /** The application's registry of circuit breakers, or else that of the guards. */
    final CircuitBreakerRegistry breakers;

    /** The group of each breaker, also of those that have left the registry. */
    final Map<CircuitBreaker, String> groups = Collections.synchronizedMap(new WeakHashMap<>());

    /** The switches that the registry obeys, by name. */
    volatile Map<String, BreakerSwitch> switches = Map.of();

    private final Predicate<String> hasRetry;

    public RegistryInternals(CircuitBreakerRegistry breakers, Predicate<String> hasRetry) {
        this.breakers = breakers;
        this.hasRetry = hasRetry;
    }

    /** Returns whether the application has configured a retry for a guard of this name, which need not exist yet. */
    public boolean hasRetry(String name) {
        return hasRetry.test(name);
    }

    /** Refuses Resilience4j 1, whose methods have other types. Each of its artifacts can have another version. */
    public static void checkVersion() {
        Supplier<?> use = () -> List.of(
                Either.class,
                CircuitBreakerRegistry.ofDefaults().getAllCircuitBreakers(),
                BulkheadRegistry.ofDefaults().getAllBulkheads(),
                RetryRegistry.ofDefaults().getAllRetries());
        Libraries.require("Resilience4j 2.2", "io.github.resilience4j", use);
    }
}
