package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An auditor asks what the application has survived. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class ProofsCommandTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private HaNode node(TestZooKeeper zooKeeper, String name) {
        return TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .start();
    }

    private static ReplicatedLog join(HaNode node) throws Exception {
        ReplicatedLog log = node.join(GroupId.of("g"), command -> new byte[0]);
        log.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        return log;
    }

    @Test
    void shouldShowAHandOverThatTheNodesHaveRecorded() throws Exception {
        try (TestZooKeeper zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"))) {
            String[] store = {"--zookeeper", zooKeeper.connectString()};
            assertThat(Ran.command("", "proofs", store).out())
                    .contains("planned hand-over: unproven", "leader process killed: unproven");
            try (HaNode a = node(zooKeeper, "a");
                    HaNode b = node(zooKeeper, "b")) {
                ReplicatedLog log = join(a);
                join(b);
                log.transferTo(NodeId.of("b")).get(60, TimeUnit.SECONDS);
                Await.until(
                        "the transfer is recorded",
                        () -> !Continuity.of(a).export().isEmpty());
                assertThat(Continuity.of(a).proofs().get(0).failure()).isEqualTo(Failure.HAND_OVER);
            }

            Ran shown = Ran.command("", "proofs", store);
            assertThat(shown.code()).isZero();
            assertThat(shown.out())
                    .containsPattern("planned hand-over: measured, [0-9]+ ms, 0 lost, in group g at 20")
                    .containsPattern("checkpoint: [1-9]:[0-9a-f]{64}");
            Ran json = Ran.command("", "proofs", store, "--json");
            assertThat(json.json()).containsKeys("proofs", "checkpoint");
            assertThat(json.out()).contains("\"failure\":\"hand-over\",\"state\":\"measured\"", "\"lostEntries\":0");
        }
    }
}
