package dev.handover.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Tier;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperAccess;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications that share a ZooKeeper, and nodes that share a connection to it. */
@Timeout(60)
class SharedZooKeeperTest {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @TempDir
    Path directory;

    private EmbeddedZooKeeper zooKeeper;

    @BeforeEach
    void startZooKeeper() throws Exception {
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(LIMIT);
    }

    @AfterEach
    void stopZooKeeper() {
        zooKeeper.close();
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldTellAnApplicationThatTheGroupBelongsToAnotherOne() throws Exception {
        try (HaNode shop = node("a", "shop", connect("handover"));
                HaNode bank = node("b", "bank", connect("handover"));
                HaNode apart = node("c", "bank", connect("bank"))) {
            assertThat(answer(join(shop))).isEqualTo("a");
            ReplicatedLog refused = bank.join(GROUP, command -> new byte[0]);
            assertThatThrownBy(() -> refused.submit(new byte[1]).get(20, SECONDS))
                    .cause()
                    .isInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("belongs to cluster 'shop'")
                    .hasMessageContaining("cluster(\"bank\")");
            assertThat(answer(join(apart))).isEqualTo("c");
            assertThat(answer(shop.log(GROUP).orElseThrow())).isEqualTo("a");
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldGoOnWhenAnotherNodeOfTheSameStoreIsClosed() throws Exception {
        ConfigurationStore shared = connect("handover");
        HaNode a = node("a", "shop", shared);
        try (HaNode b = node("b", "shop", shared)) {
            join(a);
            ReplicatedLog log = join(b);
            assertThatThrownBy(() -> node("b", "shop", shared))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("uses this configuration store already");
            a.close();
            log.awaitLeader(LIMIT).get(20, SECONDS);
            assertThat(answer(log)).isEqualTo("b");
        }
        assertThatThrownBy(() -> node("c", "shop", shared))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is closed");
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldKeepWhatItStoresForItsUserAndSayWhichNodeIsRefused() throws Exception {
        Path password = Files.writeString(directory.resolve("password"), "secret");
        Options options = Options.parse(List.of(
                "--id",
                "a",
                "--group",
                GROUP.value(),
                "--data",
                directory.resolve("a").toString(),
                "--resp",
                "127.0.0.1:0",
                "--peer",
                "127.0.0.1:0",
                "--zookeeper",
                zooKeeper.connectString(),
                "--zookeeper-username",
                "kv",
                "--zookeeper-password",
                password.toString(),
                "--segment-size",
                "1m",
                "--disk-reserve",
                "0k"));
        try (KvServer server = new KvServer(options)) {
            server.start();
            server.awaitServing(); // its user owns what is stored
            ConfigurationStore wrongPassword = ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                    .cluster("handover")
                    .access(ZooKeeperAccess.digest("kv", "wrong"))
                    .build();
            try (HaNode other = node("b", "default", wrongPassword)) {
                other.join(GROUP, command -> new byte[0]);
                Await.until(
                        "the refusal is noticed",
                        () -> !other.storeStatus().refused().isEmpty());
                assertThat(other.storeStatus().refused().get(GROUP)).contains("NOAUTH", "credentials");
            }
        }
    }

    private static ReplicatedLog join(HaNode node) throws Exception {
        byte[] name = node.id().value().getBytes(UTF_8);
        ReplicatedLog log = node.join(GROUP, command -> name);
        log.awaitInSync(LIMIT).get(20, SECONDS);
        return log;
    }

    private static String answer(ReplicatedLog log) throws Exception {
        return new String(log.submit(new byte[1]).get(20, SECONDS), UTF_8);
    }

    private ConfigurationStore connect(String cluster) {
        return ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                .cluster(cluster)
                .build();
    }

    private HaNode node(String id, String cluster, ConfigurationStore store) {
        return HaNode.builder(NodeId.of(id))
                .cluster(cluster)
                .configurationStore(store)
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(directory.resolve(id))
                .start();
    }
}
