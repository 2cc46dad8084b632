package dev.handover.metrics;

import dev.handover.Reference;
import java.io.IOException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the meters of nodes in docs/reference/metrics.md, and docs/reference/alerts.md. */
class MetricsReferenceTest {
    private static final String METRICS =
            """
            # Metrics

            This page is generated from the catalogue `HandoverMeter`, and from the meters that the other binders \
            register.

            It lists the Micrometer meters of [nodes](#nodes), [guards](#guards), [endpoints](#endpoints) and \
            [Spring Boot](#spring-boot). See [how to bind them](../operations/monitor.md#metrics-and-alerts), and the \
            [alerts](alerts.md) that use them.

            ## Nodes

            `HandoverMetrics` registers these for a node and all its groups, and `PartitionMetrics` adds \
            `handover.partitions.*`. The second name is the one in Prometheus, which adds `_count`, `_sum` and `_max` \
            to a timer. The Javadoc of `HandoverMetrics` says which maps and locks get a series.

            """;

    private static final String ALERTS =
            """
            # Alerts

            This page is generated from `PrometheusFiles`, like the [rules](../prometheus/handover-rules.yml) that you \
            load into Prometheus.

            An alert fires when its condition has held for the time in the column *for*. The rules have the exact \
            expressions, which use the [metrics](metrics.md).

            """;

    @Test
    void shouldListTheMetersOfTheCatalogue() throws IOException {
        String rows = Arrays.stream(HandoverMeter.values())
                .sorted(Comparator.comparing(HandoverMeter::id))
                .map(meter -> Reference.meterRow(
                        "`" + meter.id() + "`<br>`" + PrometheusFiles.name(meter) + "`",
                        PrometheusFiles.type(meter),
                        meter.unit(),
                        meter.tags(),
                        meter.help()))
                .collect(Collectors.joining());
        Reference.checkPage(getClass(), "metrics.md", METRICS + Reference.meterHead() + rows);
    }

    @Test
    void shouldListTheAlertsOfTheRules() throws IOException {
        String rows = PrometheusFiles.alerts().stream()
                .sorted(Comparator.comparing(PrometheusFiles.Alert::name))
                .map(alert -> Reference.row(
                        "`" + alert.name() + "`",
                        alert.severity(),
                        Reference.markdown(alert.condition()),
                        alert.lasting(),
                        Reference.markdown(alert.remedy())))
                .collect(Collectors.joining());
        String head = Reference.head("alert", "severity", "condition", "for", "what to do");
        Reference.checkPage(getClass(), "alerts.md", ALERTS + head + rows);
    }
}
