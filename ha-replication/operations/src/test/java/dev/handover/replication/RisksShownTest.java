package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.continuity.Continuity;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;

/** The operations page and the metrics show the risks. */
@Simulated
class RisksShownTest {
    @Test
    void shouldShowTheWorstRiskFirstAndCountThemBySeverity() throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (TestCluster cluster = new TestCluster()) {
            HaNode node = cluster.start("a").node();
            try (HandoverMetrics metrics = new HandoverMetrics(node);
                    OpsModel model = OpsModel.of(node)) {
                metrics.bindTo(registry);
                ToDoubleFunction<String> count = severity -> registry.get("handover.risks")
                        .tag("severity", severity)
                        .gauge()
                        .value();
                Await.until(
                        "one copy, and no archive",
                        () -> count.applyAsDouble("critical") == 1 && count.applyAsDouble("warning") == 1);

                assertThat(count.applyAsDouble("notice")).isZero();
                List<OpsItem> items = model.snapshot().items().stream()
                        .filter(item -> item.kind().equals("risks"))
                        .toList();
                assertThat(items).extracting(OpsItem::level).containsExactly(OpsLevel.BAD, OpsLevel.WARN);
                assertThat(items.get(0).name()).isEqualTo("one copy, group " + TestCluster.GROUP);
                assertThat(items.get(0).detail()).contains("\nremedy: start another node");
            }
        }
    }

    @Test
    void shouldKnowNoRisksWithoutRecords() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            cluster.settings = builder -> builder.recordFailovers(false);
            Continuity continuity = cluster.start("a").node().continuity();

            continuity.profiles().part("note", () -> "text").close();

            assertThat(continuity.knownRisks()).isEmpty();
            assertThatThrownBy(continuity::risks).hasMessageContaining("recordFailovers(false)");
            assertThatThrownBy(continuity.profiles()::all).hasMessageContaining("recordFailovers(false)");
        }
    }
}
