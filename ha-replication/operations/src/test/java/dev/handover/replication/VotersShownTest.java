package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Voters are lost one after the other, and the metrics, the operations page and the health check say so. */
@Timeout(120)
@Simulated
class VotersShownTest {
    private static final GroupId GROUP = GroupId.of("orders");

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }

    private static OpsItem voters(OpsModel ops) {
        return ops.snapshot().items().stream()
                .filter(item -> item.kind().equals("configuration store"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldShowWhichVotersAreMissingAndWhatThatMeans() throws Exception {
        Path directory = SimulatedTests.directory();
        try (VotingNodes nodes = new VotingNodes(directory)) {
            List<HaNode> started = nodes.startVoters(builder -> {});
            for (HaNode node : started) {
                node.join(GROUP, command -> command.payload())
                        .awaitInSync(VotingNodes.LIMIT)
                        .get(30, TimeUnit.SECONDS);
            }
            shouldShow(nodes, started.get(0));
        }
    }

    /** The node leads, and loses one voter after the other. */
    private void shouldShow(VotingNodes nodes, HaNode a) throws Exception {
        ReplicatedLog log = a.log(GROUP).orElseThrow();
        try (HandoverMetrics metrics = new HandoverMetrics(a);
                OpsModel ops = OpsModel.of(a)) {
            metrics.bindTo(registry);
            Await.until("all vote", () -> gauge("handover.voters.missing") == 0);
            assertThat(gauge("handover.voters")).isEqualTo(3);
            assertThat(voters(ops).level()).isEqualTo(OpsLevel.OK);
            assertThat(voters(ops).detail()).isEqualTo("voters: a, b, c");

            nodes.crash("b");
            Await.until("one is missing", () -> gauge("handover.voters.missing") == 1);
            Await.until("the page shows it", () -> voters(ops).level() == OpsLevel.WARN);
            assertThat(voters(ops).state()).isEqualTo("1 of 3 is missing");
            assertThat(voters(ops).detail()).contains("voter b: not connected. If another voter fails, failovers wait");
            assertThat(ops.snapshot().toJson()).contains("{\"kind\":\"configuration store\",\"name\":\"voters\"");
            Await.until(
                    "a goes on with c",
                    () -> log.status().configuration().inSync().size() == 2);

            nodes.crash("c");
            Await.until("most are missing", () -> voters(ops).level() == OpsLevel.BAD);
            assertThat(voters(ops).detail()).contains("Most voters are missing");
            log.submit(new byte[1]);
            Await.until("it is stalled", () -> log.status().stalled() != null);
            assertThat(log.status().stalled())
                    .startsWith("this leader can commit nothing until the voters answer, or node c")
                    .contains("voter b: not connected; voter c: not connected. Most voters are missing");
            Await.until("the store is away", () -> gauge("handover.store.reachable") == 0);
            assertThat(ops.health().leader("orders").get(5, TimeUnit.SECONDS))
                    .matches(answer -> !answer.ok() && answer.detail().contains("Most voters are missing"));

            nodes.start("b", builder -> {});
            Await.until("most answer again", () -> voters(ops).level() == OpsLevel.WARN);
            Await.until("it commits again", () -> log.status().stalled() == null);
        }
    }

    @Test
    void shouldNotHaveTheMeterWithAnotherStore() throws Exception {
        try (TestCluster cluster = new TestCluster();
                HandoverMetrics metrics = new HandoverMetrics(cluster.start("a").node())) {
            metrics.bindTo(registry);
            assertThat(registry.find("handover.voters.missing").meter()).isNull();
            assertThat(registry.find("handover.store.reachable").meter()).isNotNull();
        }
    }
}
