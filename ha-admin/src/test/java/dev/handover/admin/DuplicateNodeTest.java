package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaFaultedException;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two processes with one id, on real sockets and a real ZooKeeper. The store in memory does not compare them. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class DuplicateNodeTest {
    private static final GroupId GROUP = GroupId.of("g");

    @TempDir
    Path directory;

    private TestZooKeeper zooKeeper;
    private AdminCluster cluster;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"));
        cluster = new AdminCluster(directory, GROUP.value())
                .withStore(List.of("--zookeeper", zooKeeper.connectString()))
                .withFailureTimeout(Duration.ofSeconds(10)) // no failover on a busy machine
                .with(node -> node.commandTimeout(Duration.ofSeconds(30)));
        cluster.start("a");
        cluster.count(1);
        cluster.start("b");
        cluster.count(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
        zooKeeper.close();
    }

    @Test
    void shouldStopASecondProcessWithTheIdOfARunningOneAndShowIt() throws Exception {
        HaNode b = cluster.node("b");
        ReplicatedLog logOfA = cluster.node("a").log(GROUP).orElseThrow();
        ReplicatedLog logOfB = b.log(GROUP).orElseThrow();
        UUID logOfFirst = logOfB.status().self().logId();
        long epoch = logOfA.status().epoch();
        try (HaNode copy = TestNodes.node("b", zooKeeper.connectString(), directory.resolve("copy"))
                .start()) {
            ReplicatedLog log = copy.join(GROUP, AdminCluster.counter());
            assertThatThrownBy(() -> log.awaitInSync(Await.LIMIT).get(60, TimeUnit.SECONDS))
                    .hasRootCauseInstanceOf(ReplicaFaultedException.class)
                    .hasMessageContainingAll(
                            "node id 'b' is in use",
                            "at 127.0.0.1:" + b.address().getPort(),
                            "give this process another id");
            assertThatThrownBy(() -> copy.join(GroupId.of("other"), AdminCluster.counter()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("node id 'b' is in use");
            assertThat(log.status().role()).isEqualTo(Role.FAULTED);
            Ran status = cluster.admin("status", "--group", "g");
            assertThat(status.out()).contains("two processes run as node b", "Give one of them another id");
            assertThat(status.code()).isEqualTo(Admin.PROBLEMS);
        }
        assertThat(b.duplicateNodes()).containsOnlyKeys(NodeId.of("b"));
        cluster.count(3);
        assertThat(logOfB.status().self().logId()).isEqualTo(logOfFirst);
        assertThat(logOfA.status().epoch())
                .as("the first one was not disturbed")
                .isEqualTo(epoch);
        assertThat(cluster.admin("status", "--group", "g").out())
                .containsPattern(
                        "b/" + logOfFirst + " at 127.0.0.1:" + b.address().getPort() + ".*FOLLOWER");
    }
}
