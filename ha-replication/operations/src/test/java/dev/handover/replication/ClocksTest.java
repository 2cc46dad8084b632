package dev.handover.replication;

import static dev.handover.replication.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.internal.Environment;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsModel;
import dev.handover.testkit.internal.memory.TestNodes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One node's clock is wrong: it is named, also by itself, until it is right again. */
@Timeout(120)
@Simulated
class ClocksTest {
    private static final List<NodeId> NODES = List.of(NodeId.of("a"), NodeId.of("b"));

    private final Environment environment = TestEnvironment.current();
    private final TestCluster cluster = new TestCluster();
    private final AtomicLong aheadMillis = new AtomicLong(Duration.ofHours(3).toMillis());

    @AfterEach
    void close() {
        cluster.close();
    }

    private HaNode start(String name) throws Exception {
        TestCluster.Running running = cluster.start(name);
        running.log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
        return running.node();
    }

    @Test
    void shouldNameTheNodeWhoseClockIsWrongUntilItIsRight() throws Exception {
        HaNode a = start("a");
        cluster.settings =
                builder -> TestNodes.clock(builder, () -> environment.currentTimeMillis() + aheadMillis.get());
        HaNode b = start("b");
        Await.until("b knows", () -> !Continuity.of(b).clocks().wrong().isEmpty());

        ClockCheck ahead = Continuity.of(b).clocks();
        assertThat(ahead.wrong()).containsOnlyKeys(b.id());
        assertThat(ahead.wrong().get(b.id())).isBetween(Duration.ofMinutes(179), Duration.ofMinutes(181));
        assertThat(ahead.problem()).startsWith("the clock of node b is 3 h ahead of those of a and the configuration");
        assertThat(read(a)).as("for tools").isEqualTo(ahead);
        assertIsShown(b);
        assertThat(Continuity.of(b)
                        .drills()
                        .plan(DrillKind.HAND_OVER, TestCluster.GROUP)
                        .get(20, TimeUnit.SECONDS)
                        .refusals())
                .anyMatch(refusal -> refusal.contains("the clock of node b is 3 h ahead"));

        aheadMillis.set(-Duration.ofMinutes(10).toMillis());
        Await.until("the clock was set back too far", () -> Continuity.of(b).clocks().wrong().values().stream()
                .anyMatch(Duration::isNegative));
        assertThat(Continuity.of(b).clocks().problem()).contains("node b is 10 min behind");

        aheadMillis.set(0);
        Await.until("the clock is right", () -> Continuity.of(b).clocks().problem() == null);
        assertThat(read(a).wrong()).as("nobody is blamed").isEmpty();
    }

    private static ClockCheck read(HaNode node) throws Exception {
        return ClockCheck.read(node.records(), NODES).get(20, TimeUnit.SECONDS);
    }

    private static void assertIsShown(HaNode node) throws Exception {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (HandoverMetrics metrics = new HandoverMetrics(node);
                OpsModel model = OpsModel.of(node)) {
            metrics.bindTo(registry);
            assertThat(registry.get("handover.clock.error").gauge().value()).isBetween(10_790.0, 10_810.0);
            assertThat(registry.get("handover.clock.spread").gauge().value()).isBetween(10_790.0, 10_810.0);
            Await.until("the page shows it", () -> model.snapshot().items().stream()
                    .map(OpsItem::detail)
                    .anyMatch(detail -> detail.startsWith("the clock of node b is 3 h ahead")));
        }
    }
}
