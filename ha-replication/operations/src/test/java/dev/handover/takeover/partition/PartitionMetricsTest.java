package dev.handover.takeover.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.BalanceStep;
import dev.handover.metrics.PartitionMetrics;
import dev.handover.replication.Simulated;
import dev.handover.takeover.partition.TestInstances.One;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Simulated
class PartitionMetricsTest {
    private final TestInstances instances = new TestInstances();

    @AfterEach
    void close() {
        instances.close();
    }

    @Test
    void shouldTellByEventsAndMetersHowTheyAreSpread() throws Exception {
        One a = instances.start("a");
        List<HaEvent.PartitionBalance> told = new CopyOnWriteArrayList<>();
        a.node().events().subscribe(event -> {
            if (event instanceof HaEvent.PartitionBalance balance) {
                told.add(balance);
            }
        });
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (PartitionMetrics metrics = new PartitionMetrics(a.partitions())) {
            metrics.bindTo(registry);
            instances.awaitSettled();
            assertThat(gauge(registry, "led")).isEqualTo(12);
            assertThat(gauge(registry, "settled")).isEqualTo(1);
            assertThat(gauge(registry, "imbalance")).isZero();
            instances.start("b");
            instances.awaitLoad(Map.of("a", 6, "b", 6));
            instances.awaitSettled();
            Await.until(instances.withLoad("six are told"), () -> count(told, BalanceStep.MOVED) >= 6);
            Await.until(
                    instances.withLoad("settled again"),
                    () -> told.get(told.size() - 1).step() == BalanceStep.SETTLED && gauge(registry, "settled") == 1);
            assertThat(told)
                    .anyMatch(event -> event.step() == BalanceStep.SPREADING
                            && event.partitions().equals("p"));
            assertThat(gauge(registry, "led")).isEqualTo(6);
            assertThat(gauge(registry, "left")).isZero();
            assertThat(gauge(registry, "imbalance")).isZero();
            assertThat(moves(registry, "moved")).isEqualTo(count(told, BalanceStep.MOVED));
            assertThat(moves(registry, "refused")).isEqualTo(count(told, BalanceStep.NOT_MOVED));
            instances.kill("b");
            Await.until(instances.withLoad("it is awaited"), () -> gauge(registry, "awaited") == 1);
            assertThat(gauge(registry, "settled")).isZero();
            a.partitions().drain(TestInstances.LIMIT);
            Await.until(instances.withLoad("it drains"), () -> gauge(registry, "draining") == 1);
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    private static long count(List<HaEvent.PartitionBalance> told, BalanceStep step) {
        return told.stream().filter(event -> event.step() == step).count();
    }

    private static double gauge(SimpleMeterRegistry registry, String name) {
        return registry.get("handover.partitions." + name)
                .tags("partitions", "p", "node", "a")
                .gauge()
                .value();
    }

    private static double moves(SimpleMeterRegistry registry, String result) {
        return registry.get("handover.partitions.moves")
                .tags("result", result)
                .functionCounter()
                .count();
    }
}
