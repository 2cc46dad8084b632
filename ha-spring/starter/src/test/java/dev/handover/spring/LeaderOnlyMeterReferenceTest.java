package dev.handover.spring;

import dev.handover.Reference;
import dev.handover.internal.Environment;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.JobEngine;
import dev.handover.jobs.internal.JobLeadership;
import dev.handover.metrics.internal.JobMeters;
import dev.handover.spring.internal.methods.LeaderOnlyMeters;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.StaticListableBeanFactory;

/** Generates the starter's part of docs/reference/metrics.md, from the meters that it registers. */
class LeaderOnlyMeterReferenceTest {
    private static final String TEXT =
            """
            ## Spring Boot

            The starter adds these meters, and the timers of its \
            [observations](../guides/spring.md#observations-and-traces). Those of jobs also exist in plain Java.

            """;

    @Test
    void shouldListTheMetersOfLeaderOnlyMethods() throws IOException {
        MeterRegistry registry = new SimpleMeterRegistry();
        LeaderOnlyMeters meters = new LeaderOnlyMeters(
                new StaticListableBeanFactory(Map.of("registry", registry)).getBeanProvider(MeterRegistry.class));
        meters.count("orders", "Billing.run", true);
        meters.measure(
                new Job("Billing.run", JobLeadership.of("orders", new Throne(), Environment.SYSTEM, null), true, null),
                new JobEngine(Environment.SYSTEM).board());
        new JobMeters(registry).addRemoved("billing");
        String rows = registry.getMeters().stream()
                .map(Meter::getId)
                .map(id -> Reference.meterRow(
                        "`" + id.getName() + "`",
                        id.getType(),
                        Objects.toString(id.getBaseUnit(), ""),
                        id.getTags().stream().map(Tag::getKey).toList(),
                        Objects.requireNonNull(id.getDescription())))
                .sorted()
                .collect(Collectors.joining());
        Reference.checkPage(getClass(), "metrics.md", TEXT + Reference.meterHead() + rows);
    }
}
