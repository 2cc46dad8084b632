package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.CONDEMNED;
import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static dev.handover.election.zookeeper.Samples.A;
import static dev.handover.election.zookeeper.Samples.B;
import static dev.handover.election.zookeeper.Samples.GROUP;
import static dev.handover.election.zookeeper.Samples.configuration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.election.zookeeper.internal.Content;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class BootArchiveTest {
    private static final String REPLICAS = "/handover/groups/orders/replicas";

    @TempDir
    Path directory;

    private EmbeddedZooKeeper server;
    private ZooKeeperConfigurationStore stays;
    private ZooKeeper raw;

    @BeforeEach
    void start() throws Exception {
        server = EmbeddedZooKeeper.builder().dataDirectory(directory).start();
        server.awaitServing(Duration.ofSeconds(20));
        stays = ZooKeeperConfigurationStore.connect(server.connectString());
        raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        Await.get(stays.membership().announce(Samples.member("a", 7101)));
        Await.get(stays.recordBoot(GROUP, A, 1));
        Await.get(stays.recordBoot(GROUP, B, 1));
        Await.get(stays.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A))); // A and B are in sync
    }

    @AfterEach
    void stop() throws Exception {
        raw.close();
        stays.close();
        server.close();
    }

    @Test
    void shouldNotKeepAZnodeForEachReplicaThatWasReplaced() throws Exception {
        List<ReplicaId> pods = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            pods.add(start("pod-" + i, 3));
        }
        ReplicaId last = pods.get(9);
        Await.until(
                "only those in sync and the last one have a znode",
                () -> raw.getChildren(REPLICAS, false).size() == 3);
        assertThat(raw.getChildren(REPLICAS, false)).containsExactlyInAnyOrder("a", "b", "pod-9");
        assertThat(Await.get(stays.startedNodes(GROUP)))
                .as("with those that were moved")
                .hasSize(12)
                .contains(A.node(), B.node(), NodeId.of("pod-0"), NodeId.of("pod-9"));
        assertThat(Await.get(stays.startedNodes(GroupId.of("other")))).isEmpty();
        assertThat(Await.get(stays.bootCounters(GROUP)))
                .as("with those that were moved")
                .hasSize(12)
                .containsEntry(A, 1L)
                .containsEntry(pods.get(0), 3L)
                .containsEntry(last, 3L);
        assertThat(Await.get(stays.bootCounters(GroupId.of("other")))).isEmpty();

        assertThat(boot(pods.get(4), 4)).as("it comes back as it was").isEqualTo(3);
        assertThat(boot(pods.get(5), 3)).as("its volume was rolled back").isEqualTo(3);
        assertThat(boot(pods.get(5), 4)).as("and stays refused").isEqualTo(CONDEMNED);
        start("pod-10", 1);
        Await.until(
                "the others' records are moved again",
                () -> raw.getChildren(REPLICAS, false).size() == 4);
        assertThat(boot(pods.get(5), 9)).as("still").isEqualTo(CONDEMNED);
        assertThat(boot(pods.get(4), 4)).as("rolled back since it came back").isEqualTo(4);
        assertThat(boot(last, 4)).isEqualTo(3);
    }

    @Test
    void shouldKeepTheRecordsOfRunningAndInSyncReplicas() throws Exception {
        ReplicaId wiped = new ReplicaId(A.node(), UUID.randomUUID());
        Await.get(stays.recordBoot(GROUP, wiped, 1));
        try (ZooKeeperConfigurationStore learner = ZooKeeperConfigurationStore.connect(server.connectString())) {
            Await.get(learner.membership().announce(Samples.member("learner", 7102)));
            Await.get(learner.recordBoot(GROUP, new ReplicaId(NodeId.of("learner"), UUID.randomUUID()), 1));
            start("pod-0", 1);
            start("pod-1", 1);
            Await.until("one is moved", () -> !raw.getChildren(REPLICAS, false).contains("pod-0"));
            assertThat(raw.getChildren(REPLICAS, false)).containsExactlyInAnyOrder("a", "b", "learner", "pod-1");
            assertThat(raw.getChildren(REPLICAS + "/a", false))
                    .as("the log that is in sync")
                    .containsExactly(A.logId().toString());
        }
    }

    @Test
    void shouldMoveThemAlthoughTheConfigurationChangesAllTheTime() throws Exception {
        for (int i = 0; i < 3; i++) {
            ReplicaId pod = new ReplicaId(NodeId.of("pod-" + i), UUID.randomUUID());
            try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(server.connectString())) {
                CompletableFuture<Long> boot = store.recordBoot(GROUP, pod, 1);
                for (int change = 0; change < 10; change++) {
                    int version = 10 * i + change;
                    Await.get(stays.compareAndSet(GROUP, version, configuration(version + 2, A)));
                }
                Await.get(boot);
                Await.get(store.tidying());
            }
        }
        assertThat(raw.getChildren(REPLICAS, false)).containsExactlyInAnyOrder("a", "b", "pod-2");
    }

    @Test
    void shouldRecognizeAnAttemptWhoseRecordWasMovedMeanwhile() throws Exception {
        ReplicaId pod = new ReplicaId(NodeId.of("pod"), UUID.randomUUID());
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(server.connectString())) {
            assertThat(Await.get(store.recordBoot(GROUP, pod, 1))).isZero();
            start("other", 1);
            Await.until("it is moved", () -> !raw.getChildren(REPLICAS, false).contains("pod"));
            assertThat(Await.get(store.recordBoot(GROUP, pod, 1))).isZero();
        }
    }

    @Test
    void shouldDropTheOldestOfVeryMany() throws Exception {
        BootArchive archive = BootArchive.decode(new byte[0]);
        for (int i = 0; i <= BootArchive.MAX; i++) {
            archive.add("node-" + i + "/" + new UUID(0, i), new BootRecord(i + 1, i, new UUID(1, 1)));
        }
        BootArchive read = BootArchive.decode(archive.encode());
        assertThat(read.find(new ReplicaId(NodeId.of("node-0"), new UUID(0, 0))))
                .isNull();
        assertThat(read.find(new ReplicaId(NodeId.of("node-1"), new UUID(0, 1))))
                .isEqualTo(new BootRecord(2, 1, new UUID(1, 1)));
        assertThat(archive.encode().length).isLessThan(Content.MAX_BYTES / 2);
    }

    /** As a process does that ends afterwards. */
    private ReplicaId start(String node, long bootCounter) throws Exception {
        ReplicaId replica = new ReplicaId(NodeId.of(node), UUID.randomUUID());
        boot(replica, bootCounter);
        return replica;
    }

    private long boot(ReplicaId replica, long bootCounter) throws Exception {
        try (ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.connect(server.connectString())) {
            long before = Await.get(store.recordBoot(GROUP, replica, bootCounter));
            Await.get(store.tidying());
            return before;
        }
    }
}
