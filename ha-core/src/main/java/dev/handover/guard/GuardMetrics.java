package dev.handover.guard;

import io.github.resilience4j.micrometer.tagged.TaggedBulkheadMetrics;
import io.github.resilience4j.micrometer.tagged.TaggedCircuitBreakerMetrics;
import io.github.resilience4j.micrometer.tagged.TaggedRetryMetrics;
import io.github.resilience4j.micrometer.tagged.TaggedTimeLimiterMetrics;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Provides Resilience4j's own meters for all guards in a registry, including those that are registered later. Needs
 * {@code micrometer-core} and {@code resilience4j-micrometer}, both optional dependencies of ha-core. Closing it
 * removes the meters from every registry that they were bound to.
 *
 * <p>The meters have the tag {@code name}, which is {@code NAME.control} for a guard's reserve:
 *
 * <ul>
 *   <li>{@code resilience4j.circuitbreaker.state}: 1 for the current state
 *   <li>{@code resilience4j.circuitbreaker.calls}, {@code .not.permitted.calls}, {@code .failure.rate} and {@code
 *       .slow.call.rate}: calls and refusals of the breaker
 *   <li>{@code resilience4j.bulkhead.max.allowed.concurrent.calls} and {@code .available.concurrent.calls}: the current
 *       limit and its free permits
 *   <li>{@code resilience4j.timelimiter.calls}: time-outs
 *   <li>{@code resilience4j.retry.calls}: calls with and without retries
 * </ul>
 */
public final class GuardMetrics implements MeterBinder, AutoCloseable {
    private static final String PREFIX = "resilience4j.";

    private final GuardRegistry guards;
    private final List<MeterRegistry> bound = new CopyOnWriteArrayList<>();

    /** Creates the meters of these guards. */
    public GuardMetrics(GuardRegistry guards) {
        this.guards = guards;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bound.add(registry);
        TaggedCircuitBreakerMetrics.ofCircuitBreakerRegistry(guards.circuitBreakers())
                .bindTo(registry);
        TaggedBulkheadMetrics.ofBulkheadRegistry(guards.bulkheads()).bindTo(registry);
        TaggedTimeLimiterMetrics.ofTimeLimiterRegistry(guards.timeLimiters()).bindTo(registry);
        TaggedRetryMetrics.ofRetryRegistry(guards.retries()).bindTo(registry);
    }

    /** Removes the meters. The meters of guards that are registered later remain. Closing twice has no effect. */
    @Override
    public void close() {
        Set<String> names = new HashSet<>();
        guards.circuitBreakers().getAllCircuitBreakers().forEach(breaker -> names.add(breaker.getName()));
        guards.bulkheads().getAllBulkheads().forEach(bulkhead -> names.add(bulkhead.getName()));
        guards.timeLimiters().getAllTimeLimiters().forEach(limiter -> names.add(limiter.getName()));
        guards.retries().getAllRetries().forEach(retry -> names.add(retry.getName()));
        for (MeterRegistry registry : bound) {
            for (Meter meter : registry.getMeters()) {
                Meter.Id id = meter.getId();
                if (id.getName().startsWith(PREFIX) && names.contains(id.getTag("name"))) {
                    registry.remove(id);
                }
            }
        }
        bound.clear();
    }
}
