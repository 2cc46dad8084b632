package dev.handover.spring.internal.methods;

import dev.handover.spring.LeaderOnly;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Counts the calls of {@link LeaderOnly} methods. There are up to two series for each such method: calls that ran, and
 * calls that were skipped.
 */
public final class LeaderOnlyMeters implements LeaderOnlyInterceptor.Counts, DisposableBean {
    public static final String NAME = "handover.leader.only";

    private final ObjectProvider<MeterRegistry> registries;
    private volatile @Nullable MeterRegistry used;
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    public LeaderOnlyMeters(ObjectProvider<MeterRegistry> registries) {
        this.registries = registries;
    }

    @Override
    public void count(String name, String method, boolean ran) {
        MeterRegistry registry = registries.getIfUnique();
        if (registry != null) {
            used = registry;
            counters.computeIfAbsent(name + " " + method + " " + ran, key -> Counter.builder(NAME)
                            .baseUnit("calls")
                            .description("calls of @LeaderOnly methods; the outcome is 'ran' or 'skipped'")
                            .tag("leadership", name)
                            .tag("method", method)
                            .tag("outcome", ran ? "ran" : "skipped")
                            .register(registry))
                    .increment();
        }
    }

    /**
     * Removes the meters from the registry, using the known reference because a closing context may no longer provide
     * its beans.
     */
    @Override
    public void destroy() {
        MeterRegistry registry = used;
        if (registry != null) {
            counters.values().stream().map(Meter::getId).forEach(registry::remove);
        }
    }
}
