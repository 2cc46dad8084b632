package dev.handover.spring.internal.methods;

import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.metrics.internal.JobMeters;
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
 * calls that were skipped. Scheduled methods also have the figures of their {@link Job}.
 */
public final class LeaderOnlyMeters implements LeaderOnlyInterceptor.Counts, DisposableBean {
    public static final String NAME = "handover.leader.only";

    private final ObjectProvider<MeterRegistry> registries;
    private volatile @Nullable MeterRegistry used;
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    private @Nullable JobMeters ofJobs; // guarded by this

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

    @Override
    public void measure(Job job, JobBoard board) {
        MeterRegistry registry = registries.getIfUnique();
        if (registry != null) {
            ofJobs(registry).add(job.leadership().name(), job.name(), () -> board.job(job));
        }
    }

    private synchronized JobMeters ofJobs(MeterRegistry registry) {
        used = registry;
        if (ofJobs == null) {
            ofJobs = new JobMeters(registry);
        }
        return ofJobs;
    }

    /**
     * Removes the meters from the registry, using the known reference because a closing context may no longer provide
     * its beans.
     */
    @Override
    public void destroy() {
        MeterRegistry registry = used;
        if (registry != null) {
            ofJobs(registry).close();
            counters.values().stream().map(Meter::getId).forEach(registry::remove);
        }
    }
}
