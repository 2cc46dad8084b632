package dev.handover.metrics;

import dev.handover.logging.internal.Libraries;
import dev.handover.replication.HaNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

/**
 * The meters of a node in Prometheus' text format, for applications without their own registry. Needs
 * {@code io.micrometer:micrometer-registry-prometheus}, an optional dependency. Any thread.
 */
public final class PrometheusMetrics implements AutoCloseable {
    // The casts keep the JVM from loading the class before the check. Micrometer 1.12 has it in another package.
    private final MeterRegistry registry = (MeterRegistry) Libraries.<Object>require(
            "micrometer-registry-prometheus 1.13",
            "io.micrometer",
            () -> new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
    private final HandoverMetrics metrics;

    /** Creates the metrics of a node and all groups that it joins. They can be closed before or after the node. */
    public PrometheusMetrics(HaNode node) {
        metrics = new HandoverMetrics(node);
        metrics.bindTo(registry);
    }

    /** Returns the registry, for further meters. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Returns the current values of all meters in the text format, version 0.0.4. */
    public String scrape() {
        return ((PrometheusMeterRegistry) registry).scrape();
    }

    /** Removes all meters. Closing twice has no effect. */
    @Override
    public void close() {
        metrics.close();
        registry.close();
    }
}
