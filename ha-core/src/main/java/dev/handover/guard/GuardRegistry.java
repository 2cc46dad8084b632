package dev.handover.guard;

import dev.handover.guard.internal.RegistryInternals;
import io.github.resilience4j.bulkhead.BulkheadRegistry;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.ContextPropagator;
import io.github.resilience4j.ratelimiter.RateLimiterRegistry;
import io.github.resilience4j.retry.RetryRegistry;
import io.github.resilience4j.timelimiter.TimeLimiterConfig;
import io.github.resilience4j.timelimiter.TimeLimiterRegistry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds guards by name. It also has Resilience4j's registries, with the parts of each guard under its name ({@code
 * NAME.control} for the reserve). May be used by any number of threads.
 */
public final class GuardRegistry {
    /** Ending of the name of a guard's reserve, after the guard's name. */
    static final String CONTROL = ".control";

    private final CircuitBreakerRegistry circuitBreakers = CircuitBreakerRegistry.ofDefaults();
    private final BulkheadRegistry bulkheads = BulkheadRegistry.ofDefaults();
    private final TimeLimiterRegistry timeLimiters = TimeLimiterRegistry.of(TimeLimiterConfig.ofDefaults());
    private final RetryRegistry retries = RetryRegistry.ofDefaults();
    private final Map<String, Guard> guards = new TreeMap<>();

    /** Groups of endpoints. They are built on guards, which do not know their type. */
    private final List<AutoCloseable> groups = new CopyOnWriteArrayList<>();

    final ApplicationRegistries application;
    private final RegistryInternals internals;

    private GuardRegistry(
            @Nullable CircuitBreakerRegistry circuitBreakers,
            @Nullable BulkheadRegistry bulkheads,
            @Nullable TimeLimiterRegistry timeLimiters,
            @Nullable RetryRegistry retries,
            @Nullable RateLimiterRegistry rateLimiters,
            List<ContextPropagator<?>> propagators) {
        application = new ApplicationRegistries(
                circuitBreakers != null ? circuitBreakers : this.circuitBreakers,
                bulkheads != null ? bulkheads : BulkheadRegistry.ofDefaults(),
                timeLimiters != null ? timeLimiters : this.timeLimiters,
                retries != null ? retries : this.retries,
                rateLimiters != null ? rateLimiters : RateLimiterRegistry.ofDefaults(),
                propagators);
        internals = new RegistryInternals(application.circuitBreakers, application::hasRetry);
    }

    /** Returns an empty registry. */
    public static GuardRegistry create() {
        return sharing(null, null, null, null);
    }

    /**
     * Returns an empty registry for an application that uses Resilience4j itself. For each layer that its builder does
     * not set, a guard uses the application's instance with the same name, or creates it from the configuration with
     * that name, or from defaults that the application has changed. Such a bulkhead may block
     * the caller for its {@code maxWaitDuration}.
     *
     * <p>A circuit breaker that a guard creates is added to the application's registry, in place of any with its name.
     * Pass null for a registry that the application does not have.
     */
    public static GuardRegistry sharing(
            @Nullable CircuitBreakerRegistry circuitBreakers,
            @Nullable BulkheadRegistry bulkheads,
            @Nullable TimeLimiterRegistry timeLimiters,
            @Nullable RetryRegistry retries) {
        return sharing(circuitBreakers, bulkheads, timeLimiters, retries, null, List.of());
    }

    /**
     * Returns a registry whose guards also use the application's rate limiters.
     *
     * @param propagators carry the caller's thread-local values to later attempts, besides the MDC and the values of
     *     Micrometer's context propagation
     */
    public static GuardRegistry sharing(
            @Nullable CircuitBreakerRegistry circuitBreakers,
            @Nullable BulkheadRegistry bulkheads,
            @Nullable TimeLimiterRegistry timeLimiters,
            @Nullable RetryRegistry retries,
            @Nullable RateLimiterRegistry rateLimiters,
            List<ContextPropagator<?>> propagators) {
        return new GuardRegistry(circuitBreakers, bulkheads, timeLimiters, retries, rateLimiters, propagators);
    }

    synchronized Guard register(String name, Supplier<Guard> build) {
        if (guards.containsKey(name) || bulkheads.find(name).isPresent()) {
            throw new IllegalArgumentException("there is a guard '" + name
                    + "' in this registry; use that one, remove it first, or take another name or registry");
        }
        Guard guard = build.get();
        guards.put(name, guard);
        return guard;
    }

    /**
     * Returns what adapters and the switches of breakers need of this registry. Not for applications.
     *
     * @hidden
     */
    public RegistryInternals internals() {
        return internals;
    }

    /** Returns the guard of this name; empty if there is none. */
    public synchronized Optional<Guard> find(String name) {
        return Optional.ofNullable(guards.get(name));
    }

    /** Returns all guards, sorted by name. */
    public synchronized Collection<Guard> guards() {
        return List.copyOf(guards.values());
    }

    List<AutoCloseable> groups() {
        return List.copyOf(groups);
    }

    void register(AutoCloseable group) {
        groups.add(group);
    }

    void unregister(AutoCloseable group) {
        groups.remove(group);
    }

    /** Removes a guard and its metrics. The guard itself still works. Has no effect if there is none of this name. */
    public synchronized void remove(String name) {
        guards.remove(name);
        circuitBreakers.remove(name);
        application.remove(name);
        bulkheads.remove(name);
        bulkheads.remove(name + CONTROL);
        timeLimiters.remove(name);
        retries.remove(name);
    }

    /** Returns Resilience4j's registry of the circuit breakers, for its events. */
    public CircuitBreakerRegistry circuitBreakers() {
        return circuitBreakers;
    }

    /** Returns Resilience4j's registry of the bulkheads and their reserves. */
    public BulkheadRegistry bulkheads() {
        return bulkheads;
    }

    /** Returns Resilience4j's registry of the time limiters. */
    public TimeLimiterRegistry timeLimiters() {
        return timeLimiters;
    }

    /** Returns Resilience4j's registry of the retries. */
    public RetryRegistry retries() {
        return retries;
    }
}
