package dev.handover.election.zookeeper;

import static dev.handover.coordination.ConfigurationStore.NOT_EXISTING;
import static dev.handover.election.zookeeper.Samples.A;
import static dev.handover.election.zookeeper.Samples.B;
import static dev.handover.election.zookeeper.Samples.GROUP;
import static dev.handover.election.zookeeper.Samples.configuration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.ConfigurationStoreContract;
import dev.handover.coordination.Reachability;
import dev.handover.election.zookeeper.internal.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag(Tier.SYSTEM)
class ZooKeeperConfigurationStoreTest extends ConfigurationStoreContract {
    /**
     * ZooKeeper names the threads of a client after the thread that creates it. This name tells the stores' threads
     * from those that Curator clients of other tests have left in this JVM.
     */
    private static final String THREAD = "store-test";

    @TempDir
    static Path directory;

    private static EmbeddedZooKeeper server;
    private static int clusters;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private String formerThreadName;
    private String cluster;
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
    void begin() {
        formerThreadName = Thread.currentThread().getName();
        Thread.currentThread().setName(THREAD);
        cluster = "test/cluster-" + clusters++;
        store = open();
    }

    @AfterEach
    void disconnect() throws Exception {
        Thread.currentThread().setName(formerThreadName);
        store.close();
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    @Override
    protected Client connect() throws Exception {
        TcpProxy proxy = new TcpProxy(server.clientPort());
        ZooKeeperConfigurationStore client = ZooKeeperConfigurationStore.builder(proxy.connectString())
                .cluster(cluster)
                .operationTimeout(Duration.ofSeconds(2))
                .build();
        opened.add(client);
        opened.add(proxy);
        NodeId node = NodeId.of("node-" + opened.size());
        return new Client() {
            @Override
            public ConfigurationStore store() {
                return client;
            }

            @Override
            public NodeId node() {
                return node;
            }

            @Override
            public void cut() throws IOException {
                proxy.refuse(true);
                proxy.cut();
            }

            @Override
            public void mend() {
                proxy.refuse(false);
            }
        };
    }

    private ZooKeeperConfigurationStore open() {
        return ZooKeeperConfigurationStore.builder(server.connectString())
                .cluster(cluster)
                .build();
    }

    @Test
    void shouldLeaveWhoHasChangedSomethingTheTimeToTellItHimself() throws Exception {
        List<Long> seen = new CopyOnWriteArrayList<>();
        AtomicLong seenAt = new AtomicLong();
        store.watch(GROUP, stored -> {
            seenAt.set(System.nanoTime());
            seen.add(stored.configuration().epoch());
        });
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        Await.until("the first configuration is seen", () -> seen.contains(1L));
        long changing = System.nanoTime();
        Await.get(store.compareAndSet(GROUP, 0, configuration(2, A)));
        Await.until("the second configuration is seen", () -> seen.contains(2L));
        assertThat(Duration.ofNanos(seenAt.get() - changing)).isGreaterThanOrEqualTo(Duration.ofMillis(30));
    }

    @Test
    void shouldGoOnDeliveringWhenAListenerFails() throws Exception {
        List<Long> seen = new CopyOnWriteArrayList<>();
        store.watch(GROUP, stored -> {
            seen.add(stored.configuration().epoch());
            throw new IllegalStateException("thrown by the test");
        });
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        Await.until("first", () -> seen.contains(1L));
        Await.get(store.compareAndSet(GROUP, 0, configuration(2, A)));
        Await.until("second", () -> seen.contains(2L));
    }

    @Test
    void shouldNamePathContentAndRemedyWhenContentCannotBeRead() throws Exception {
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        String path = "/" + cluster + "/groups/orders/config";
        ZooKeeper raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        try {
            raw.setData(path, "format=2\nnews=yes\n".getBytes(StandardCharsets.UTF_8), -1);
        } finally {
            raw.close();
        }
        assertThatThrownBy(() -> Await.get(store.read(GROUP)))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining(path)
                .hasMessageContaining("news=yes")
                .hasMessageContaining("format is 2")
                .hasMessageContaining("upgrade this node");
        assertThatThrownBy(() -> Await.get(store.compareAndSet(GROUP, 0, configuration(2, A))))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining(path);
    }

    @Test
    void shouldNeitherBlockNorFailWhenZooKeeperIsNotThere() throws Exception {
        int port = FreePort.next();
        List<Reachability> reached = new CopyOnWriteArrayList<>();
        long start = System.nanoTime();
        ZooKeeperConfigurationStore away = ZooKeeperConfigurationStore.builder("127.0.0.1:" + port)
                .operationTimeout(Duration.ofMillis(300))
                .build();
        try (away) {
            away.watchReachability(reached::add);
            CompletableFuture<CasOutcome> cas = away.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A));
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isLessThan(2000);
            assertThat(Await.get(cas)).isInstanceOf(CasOutcome.InDoubt.class);
            assertThatThrownBy(() -> Await.get(away.read(GROUP)))
                    .cause()
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.0.1:" + port)
                    .hasMessageContaining("300 ms");
            Await.until("told", () -> !reached.isEmpty());
            assertThat(reached).allMatch(told -> !told.reachable());
        }
    }

    @Test
    void shouldNotWaitForTheNameOfAServer() throws Exception {
        long start = System.nanoTime();
        try (ZooKeeperConfigurationStore nowhere = ZooKeeperConfigurationStore.builder("no-such-host.invalid:2181")
                .operationTimeout(Duration.ofMillis(200))
                .build()) {
            CompletableFuture<CasOutcome> cas = nowhere.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A));
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start)).isLessThan(2000);
            assertThat(Await.get(cas)).isInstanceOf(CasOutcome.InDoubt.class);
        }
    }

    @Test
    void shouldTellThatItIsReachable() throws Exception {
        List<Reachability> reached = new CopyOnWriteArrayList<>();
        store.watchReachability(reached::add);
        Await.until("reachable", () -> reached.stream().anyMatch(Reachability::reachable));
        assertThat(reached.get(reached.size() - 1).detail()).contains(server.connectString());
    }

    @Test
    void shouldCompleteEverythingAndEndItsThreadsOnClose() throws Exception {
        Await.get(store.read(GROUP));
        assertThat(clientThreads()).contains("handover-zookeeper", THREAD + "-EventThread");
        CompletableFuture<Void> never = store.membership().announce(Samples.member("a", 7101));
        store.close();
        store.close();
        assertThatThrownBy(() -> Await.get(store.read(GROUP)))
                .cause()
                .isInstanceOf(IOException.class)
                .hasMessageContaining("closed");
        assertThat(Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A))))
                .isEqualTo(new CasOutcome.InDoubt("the store is closed"));
        Await.until("the announcement is over", never::isDone);
        Await.value("no client thread is left", this::clientThreads, List::isEmpty);
    }

    private List<String> clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name ->
                        name.matches("handover-zookeeper|(handover-zookeeper|" + THREAD + ")-(Send|Event)Thread.*"))
                .toList();
    }

    @Test
    void shouldBeClosedFromItsOwnListener() throws Exception {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        store.watch(GROUP, stored -> {
            store.close();
            closed.complete(null);
        });
        try (ZooKeeperConfigurationStore writer = open()) {
            Await.get(writer.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
            closed.get(3, TimeUnit.SECONDS);
        }
    }

    @Test
    void shouldNameTheZnodesOfAForgottenGroup() throws Exception {
        Await.get(store.recordBoot(GROUP, A, 1));
        Await.get(store.recordBoot(GROUP, B, 1));
        Await.get(store.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
        String root = "/" + cluster + "/groups/orders";
        assertThat(Await.get(store.forget(GROUP, 0)))
                .contains(root, root + "/config", root + "/replicas/a/" + A.logId(), root + "/replicas/b/" + B.logId());
    }

    @Test
    void shouldKeepEverythingBelowAChrootThatItCreates() throws Exception {
        try (ZooKeeperConfigurationStore chrooted = ZooKeeperConfigurationStore.connect(
                " " + server.connectString() + " , " + server.connectString() + "/shared/" + cluster)) {
            Await.get(chrooted.membership().announce(Samples.member("a", 7101)));
            assertThat(Await.get(chrooted.recordBoot(GROUP, A, 1))).isZero();
            Await.get(chrooted.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)));
            Await.get(chrooted.records().compareAndSet("live", NOT_EXISTING, new byte[] {1}));
            assertThat(Await.get(chrooted.groups())).containsExactly(GROUP);
        }
        try (ZooKeeperConfigurationStore whole = ZooKeeperConfigurationStore.builder(server.connectString())
                .cluster("shared/" + cluster + "/handover")
                .build()) {
            assertThat(Await.get(whole.read(GROUP))).isPresent();
            assertThat(Await.get(whole.records().read("live"))).isPresent();
        }
    }

    @Test
    void shouldWorkBelowAChrootWhoseParentItMayNotTouch() throws Exception {
        String root = "/closed-" + cluster.replace('/', '-');
        ZooKeeper raw = new ZooKeeper(server.connectString(), 10_000, event -> {});
        try {
            raw.create(root, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            raw.create(root + "/shop", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            raw.setACL(root, ZooDefs.Ids.READ_ACL_UNSAFE, -1);
        } finally {
            raw.close();
        }
        try (ZooKeeperConfigurationStore allowed =
                ZooKeeperConfigurationStore.connect(server.connectString() + root + "/shop")) {
            Await.get(allowed.membership().announce(Samples.member("a", 7101)));
            assertThat(Await.get(allowed.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A))))
                    .isInstanceOf(CasOutcome.Applied.class);
        }
        try (ZooKeeperConfigurationStore forbidden =
                ZooKeeperConfigurationStore.connect(server.connectString() + root + "/other")) {
            for (CompletableFuture<?> refused : List.of(
                    forbidden.compareAndSet(GROUP, NOT_EXISTING, configuration(1, A)),
                    forbidden.recordBoot(GROUP, A, 1))) {
                assertThatThrownBy(() -> Await.get(refused))
                        .cause()
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("NOAUTH at " + root + "/other;");
            }
        }
    }

    @Test
    void shouldRefuseBadOptionsAndLeaveNoThread() {
        store.close();
        for (String bad : List.of("", "zk1:", ":2181", "zk1:0", "zk1:65536", "zk1:2181/a,zk2:2181/a", "a:-1")) {
            assertThatThrownBy(() -> ZooKeeperConfigurationStore.connect(bad))
                    .as(bad)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'" + bad + "'");
        }
        for (String bad : List.of("", "/", "/a", "a/", "a//b", ".", "a b", "zookeeper")) {
            assertThatThrownBy(() -> ZooKeeperConfigurationStore.builder("zk1:2181")
                            .cluster(bad)
                            .build())
                    .as(bad)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("'" + bad + "'");
        }
        assertThatThrownBy(() -> ZooKeeperConfigurationStore.builder("zk1:2181")
                        .operationTimeout(Duration.ZERO)
                        .build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("PT0S");
        Await.value("no client thread is left", this::clientThreads, List::isEmpty);
    }
}
