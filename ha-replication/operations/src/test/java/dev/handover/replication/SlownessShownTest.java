package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.metrics.PrometheusMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import dev.handover.replication.TestCluster.Running;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The disk of a node becomes slow and recovers, and its metrics and operations page say so. */
@Timeout(120)
@Simulated
class SlownessShownTest {
    private static OpsItem speed(OpsModel ops) {
        return ops.snapshot().items().stream()
                .filter(item -> item.kind().equals("speed"))
                .findFirst()
                .orElseThrow();
    }

    private static double slowness(PrometheusMetrics metrics) {
        return metrics.registry().get("handover.slowness").gauge().value();
    }

    @Test
    void shouldShowTheScoreWithItsReason() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            cluster.settings =
                    builder -> builder.failureTimeout(Duration.ofSeconds(5)).commandTimeout(Duration.ofSeconds(20));
            Running a = cluster.startInSync("a").get(0);
            try (PrometheusMetrics metrics = new PrometheusMetrics(a.node());
                    OpsModel ops = OpsModel.of(a.node())) {
                assertThat(metrics.scrape())
                        .contains("handover_slowness{node=\"a\"} 1.0", "handover_slow{node=\"a\"} 0.0");
                assertThat(speed(ops))
                        .extracting(OpsItem::level, OpsItem::state, OpsItem::detail)
                        .containsExactly(OpsLevel.OK, "not slow", "");

                Running b = cluster.startInSync("b").get(0);
                cluster.logs.slowForce(GROUP, a.node().id(), Duration.ofMillis(60));
                Await.until("the page names the disk", () -> {
                    b.log().submit(new byte[10]).get();
                    return speed(ops).detail().startsWith("the disk is slow: a sync takes ");
                });
                assertThat(speed(ops))
                        .extracting(OpsItem::level, OpsItem::state)
                        .containsExactly(OpsLevel.WARN, "slow");
                assertThat(speed(ops).figures().get("times slower than others")).isGreaterThan(1);
                assertThat(slowness(metrics)).isGreaterThan(1);
                assertThat(metrics.scrape()).contains("handover_slow{node=\"a\"} 1.0");

                cluster.logs.slowForce(GROUP, a.node().id(), Duration.ZERO);
                Await.until("it recovers", () -> {
                    b.log().submit(new byte[10]).get();
                    return speed(ops).detail().startsWith("well for ");
                });
                Await.until("it is no longer slow", () -> {
                    a.node().internals().runtime().slowness().skip(Duration.ofMinutes(1));
                    return speed(ops).level() == OpsLevel.OK;
                });
                assertThat(metrics.scrape()).contains("handover_slow{node=\"a\"} 0.0");
            }
        }
    }
}
