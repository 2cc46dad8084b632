package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static dev.handover.election.zookeeper.Samples.A;
import static dev.handover.election.zookeeper.Samples.B;
import static dev.handover.election.zookeeper.Samples.GROUP;
import static dev.handover.election.zookeeper.Samples.configuration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Tier;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
class NodeStoreTest {
    private static final ReplicaId C = new ReplicaId(NodeId.of("c"), UUID.randomUUID());

    @TempDir
    static Path directory;

    private static EmbeddedZooKeeper server;
    private static int clusters;

    private ZooKeeperConfigurationStore store;

    @BeforeAll
    static void startServer() throws Exception {
        server = EmbeddedZooKeeper.builder().dataDirectory(directory).start();
        server.awaitServing(Duration.ofSeconds(20));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void connect() {
        store = ZooKeeperConfigurationStore.builder(server.connectString())
                .cluster("test/nodes-" + clusters++)
                .build();
    }

    @AfterEach
    void disconnect() {
        store.close();
    }

    @Test
    void shouldServeTheOtherNodesWhenOneIsClosed() throws Exception {
        ConfigurationStore a = store.forNode(NodeId.of("a"), "shop");
        ConfigurationStore b = store.forNode(NodeId.of("b"), "shop");
        AtomicReference<List<Member>> seen = new AtomicReference<>(List.of());
        b.membership().watch(seen::set);
        Await.get(a.membership().announce(Samples.member("a", 7101)));
        Await.get(b.membership().announce(Samples.member("b", 7102)));
        Await.until("both are there", () -> seen.get().size() == 2);

        a.close();
        a.close();
        Await.until("a has left", () -> seen.get().equals(List.of(Samples.member("b", 7102))));
        assertThat(Await.get(b.compareAndSet(GROUP, NOT_EXISTING, configuration(1, B))))
                .isInstanceOf(CasOutcome.Applied.class);
        assertThat(Await.get(a.compareAndSet(GROUP, 0, configuration(2, A)))).isInstanceOf(CasOutcome.InDoubt.class);
        assertThatThrownBy(() -> Await.get(a.read(GROUP))).hasMessageContaining("closed");

        b.close();
        assertThatThrownBy(() -> Await.get(store.read(GROUP))).hasMessageContaining("closed");
        assertThatThrownBy(() -> store.forNode(NodeId.of("c"), "shop"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("node c")
                .hasMessageContaining("give this node a new one");
    }

    @Test
    void shouldRefuseASecondNodeOfTheSameName() {
        ConfigurationStore a = store.forNode(NodeId.of("a"), "shop");
        ConfigurationStore b = store.forNode(NodeId.of("b"), "shop");
        assertThatThrownBy(() -> store.forNode(NodeId.of("a"), "shop"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("a node a uses this configuration store already");
        a.close();
        store.forNode(NodeId.of("a"), "shop").close();
        b.close();
    }

    @Test
    void shouldRefuseTheGroupOfAnotherCluster() throws Exception {
        ConfigurationStore shop = store.forNode(A.node(), "shop");
        ConfigurationStore bank = store.forNode(C.node(), "bank");
        assertThat(Await.get(shop.recordBoot(GROUP, A, 1))).isZero();
        assertRefused(bank, "shop");
        Await.get(shop.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        assertRefused(bank, "shop");
        assertThat(Await.get(shop.recordBoot(GROUP, A, 2))).as("it goes on").isEqualTo(1);
    }

    @Test
    void shouldLetAnInSyncReplicaGiveItsGroupAnotherCluster() throws Exception {
        Await.get(store.recordBoot(GROUP, A, 1)); // as earlier releases do
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        ConfigurationStore bank = store.forNode(C.node(), "bank");
        assertThat(Await.get(bank.recordBoot(GROUP, C, 1)))
                .as("nobody knows whose it is")
                .isZero();

        assertThat(Await.get(store.forNode(A.node(), "shop").recordBoot(GROUP, A, 2)))
                .isEqualTo(1);
        assertRefused(bank, "shop");
        assertThat(Await.get(store.forNode(B.node(), "renamed").recordBoot(GROUP, B, 1)))
                .isZero();
        assertRefused(bank, "renamed");
        Configuration stored = Await.get(store.read(GROUP)).orElseThrow().configuration();
        assertThat(stored.epoch()).isEqualTo(1);
    }

    private static void assertRefused(ConfigurationStore bank, String owner) {
        assertThatThrownBy(() -> Await.get(bank.recordBoot(GROUP, C, 5)))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining("group orders")
                .hasMessageContaining("belongs to cluster '" + owner + "'")
                .hasMessageContaining("node c to cluster 'bank'")
                .hasMessageContaining("cluster(\"bank\")");
    }
}
