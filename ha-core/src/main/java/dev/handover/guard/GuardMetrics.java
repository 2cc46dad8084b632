package dev.handover.guard;

import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.core.Registry;
import io.github.resilience4j.core.metrics.MetricsPublisher;
import io.github.resilience4j.micrometer.tagged.TaggedBulkheadMetricsPublisher;
import io.github.resilience4j.micrometer.tagged.TaggedCircuitBreakerMetricsPublisher;
import io.github.resilience4j.micrometer.tagged.TaggedRetryMetricsPublisher;
import io.github.resilience4j.micrometer.tagged.TaggedTimeLimiterMetricsPublisher;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.timelimiter.TimeLimiter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Provides the meters of all guards in a registry, including those that are registered later. Needs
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
 *   <li>{@code handover.guard.given.up}: calls that were given up and still run
 *   <li>{@code handover.guard.fallbacks}: calls for which a fallback was called
 * </ul>
 */
public final class GuardMetrics implements MeterBinder, AutoCloseable {
    private static final String GIVEN_UP = "handover.guard.given.up";
    private static final String FALLBACKS = "handover.guard.fallbacks";

    private final GuardRegistry guards;
    private final List<Layer<?>> bound = new CopyOnWriteArrayList<>();

    /** Creates the meters of these guards. */
    public GuardMetrics(GuardRegistry guards) {
        this.guards = guards;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        new Layer<>(
                        registry,
                        "resilience4j.circuitbreaker.state",
                        CircuitBreaker::getName,
                        new TaggedCircuitBreakerMetricsPublisher(registry))
                .bind(guards.circuitBreakers(), guards.circuitBreakers()::getAllCircuitBreakers);
        new Layer<>(
                        registry,
                        "resilience4j.bulkhead.available.concurrent.calls",
                        Bulkhead::getName,
                        new TaggedBulkheadMetricsPublisher(registry))
                .bind(guards.bulkheads(), guards.bulkheads()::getAllBulkheads);
        new Layer<>(
                        registry,
                        "resilience4j.timelimiter.calls",
                        TimeLimiter::getName,
                        new TaggedTimeLimiterMetricsPublisher(registry))
                .bind(guards.timeLimiters(), guards.timeLimiters()::getAllTimeLimiters);
        new Layer<>(registry, "resilience4j.retry.calls", Retry::getName, new TaggedRetryMetricsPublisher(registry))
                .bind(guards.retries(), guards.retries()::getAllRetries);
        bindOwn(registry, GIVEN_UP, name -> Gauge.builder(GIVEN_UP, () -> guards.find(name)
                        .map(guard -> guard.status().givenUp())
                        .orElse(0))
                .tag("name", name)
                .baseUnit("calls")
                .description("calls that were given up and still run")
                .register(registry));
        bindOwn(registry, FALLBACKS, name -> FunctionCounter.builder(FALLBACKS, guards, all -> all.find(name)
                        .map(guard -> guard.status().fallbacks())
                        .orElse(0L))
                .tag("name", name)
                .description("calls for which a fallback was called")
                .register(registry));
    }

    /** A guard may lack a breaker or a bulkhead. The first one registers the meter. */
    private void bindOwn(MeterRegistry registry, String meter, Consumer<String> register) {
        own(registry, meter, register, CircuitBreaker::getName)
                .bind(guards.circuitBreakers(), guards.circuitBreakers()::getAllCircuitBreakers);
        own(registry, meter, register, Bulkhead::getName).bind(guards.bulkheads(), guards.bulkheads()::getAllBulkheads);
    }

    private <E> Layer<E> own(
            MeterRegistry registry, String meter, Consumer<String> register, Function<E, String> nameOf) {
        return new Layer<>(registry, meter, nameOf, new MetricsPublisher<E>() {
            @Override
            public void publishMetrics(E layer) {
                String name = nameOf.apply(layer);
                if (!(layer instanceof Bulkhead && name.endsWith(GuardRegistry.CONTROL))) {
                    register.accept(name);
                }
            }

            @Override
            public void removeMetrics(E layer) {
                registry.find(meter).tag("name", nameOf.apply(layer)).meters().forEach(registry::remove);
            }
        });
    }

    /** Removes the meters. The meters of guards that are registered later remain. Closing twice has no effect. */
    @Override
    public void close() {
        bound.forEach(Layer::removeAll);
        bound.clear();
    }

    /** The meters of one layer of all guards. An instance that the application measures is not counted twice. */
    private final class Layer<E> {
        private final MeterRegistry meters;
        private final String meter;
        private final Function<E, String> name;
        private final MetricsPublisher<E> publisher;
        private final Set<E> published = new HashSet<>();

        Layer(MeterRegistry meters, String meter, Function<E, String> name, MetricsPublisher<E> publisher) {
            this.meters = meters;
            this.meter = meter;
            this.name = name;
            this.publisher = publisher;
        }

        void bind(Registry<E, ?> instances, Supplier<Set<E>> present) {
            bound.add(this);
            instances
                    .getEventPublisher()
                    .onEntryAdded(event -> add(event.getAddedEntry()))
                    .onEntryRemoved(event -> remove(event.getRemovedEntry()))
                    .onEntryReplaced(event -> {
                        remove(event.getOldEntry());
                        add(event.getNewEntry());
                    });
            present.get().forEach(this::add);
        }

        private synchronized void add(E instance) {
            if (meters.find(meter).tag("name", name.apply(instance)).meter() == null && published.add(instance)) {
                publisher.publishMetrics(instance);
            }
        }

        private synchronized void remove(E instance) {
            if (published.remove(instance)) {
                publisher.removeMetrics(instance);
            }
        }

        synchronized void removeAll() {
            List.copyOf(published).forEach(this::remove);
        }
    }
}
