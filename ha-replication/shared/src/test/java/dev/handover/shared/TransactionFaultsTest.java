package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.internal.Environment;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.typed.Codec;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions during failovers, and on instances whose copy is behind. */
@Timeout(120)
@Simulated
class TransactionFaultsTest {
    private static final Codec<Long> NUMBER = Codec.text(String::valueOf, Long::valueOf);

    private final Environment environment = TestEnvironment.current();

    private static SharedState on(InMemoryCluster<StateMachine> cluster, String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    /** The loop of the manual. */
    private static void move(SharedState shared, String from, String to) {
        SharedMap<String, Long> stock = shared.map("stock", NUMBER);
        SharedTransaction move;
        do {
            move = shared.transaction();
            long source = move.get(stock, from);
            long target = move.get(stock, to);
            assertThat(source + target).isEqualTo(100);
            move.put(stock, from, source - 1).put(stock, to, target + 1).add(shared.counter(to), 1);
        } while (!move.commit());
    }

    @Test
    void shouldKeepASumThroughFailovers() throws Exception {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(3, SharedState::stateMachine)) {
            cluster.transfer("node-1");
            on(cluster, "node-1").map("stock", NUMBER).putAll(Map.of("a", 50L, "b", 50L));
            AtomicInteger moves = new AtomicInteger();
            AtomicBoolean done = new AtomicBoolean();
            List<TestThread<Void>> movers = List.of("node-2", "node-3").stream()
                    .map(node -> TestThread.run(() -> {
                        for (; !done.get(); moves.incrementAndGet()) {
                            boolean forth = node.equals("node-2");
                            move(on(cluster, node), forth ? "a" : "b", forth ? "b" : "a");
                        }
                    }))
                    .toList();
            for (int i = 0; i < 3; i++) {
                int before = moves.get();
                Await.until("the moves continue", () -> moves.get() > before + 5);
                cluster.kill("node-1");
                Await.until("the moves continue after the failover", () -> moves.get() > before + 15);
                cluster.restart("node-1");
                cluster.awaitInSync();
                cluster.transfer("node-1");
            }
            done.set(true);
            for (TestThread<Void> mover : movers) {
                mover.get();
            }

            SharedState shared = on(cluster, "node-1");
            long toA = shared.counter("a").get();
            long toB = shared.counter("b").get();
            assertThat(toA + toB).isEqualTo(moves.get());
            assertThat(shared.map("stock", NUMBER).view()).isEqualTo(Map.of("a", 50 + toA - toB, "b", 50 + toB - toA));
        }
    }

    @Test
    void shouldNotAnswerFromTheCopyOfAnInstanceThatIsCutOff() {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(3, SharedState::stateMachine)) {
            cluster.transfer("node-1");
            SharedState shared = on(cluster, "node-3");
            SharedMap<String, String> map = shared.map("m");
            map.putAll(Map.of("k", "old"));
            assertThat(map.get("k")).isEqualTo("old");
            cluster.isolate("node-3");
            on(cluster, "node-1").map("m").put("k", "new");

            assertThat(map.get("k", Consistency.LOCAL)).isEqualTo("old");
            for (Runnable call : List.<Runnable>of(
                    shared.transaction().ifEquals(map, "k", "new").remove(map, "k")::commit,
                    shared.transaction().ifEquals(map, "k", "old")::commit,
                    () -> shared.transaction().get(map, "k"),
                    () -> map.containsKey("k"),
                    map::size)) {
                assertThatThrownBy(call::run).isInstanceOf(HandoverException.class);
            }
        }
    }

    private HaNode.Builder node(String name) {
        return HaNode.builder(NodeId.of(name))
                .storage(StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0))
                .dataDirectory(SimulatedTests.directory());
    }

    private HaNode.Builder node(String name, InMemoryConfigurationStore store, InMemoryNetwork network) {
        return node(name)
                .configurationStore(store.connect())
                .transport(network.transport())
                .replicas(2);
    }

    @Test
    void shouldServeAStandbyAndALearner() {
        try (InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
                InMemoryNetwork network = new InMemoryNetwork(environment);
                HaNode first = node("first", store, network).start();
                HaNode second = node("second", store, network).start();
                HaNode standby = node("standby", store, network).start();
                HaNode learner = node("learner", store, network).learner(true).start()) {
            SharedMap<String, Long> original = SharedState.join(first).map("m", NUMBER);
            SharedState.join(second);
            List<SharedState> others = List.of(SharedState.join(standby), SharedState.join(learner));
            assertThat(others.get(0).log().status().role()).isEqualTo(Role.STANDBY);

            for (SharedState shared : others) {
                SharedMap<String, Long> map = shared.map("m", NUMBER);
                for (long i = 0; i < 10; i++) {
                    original.put("k", i);
                    assertThat(shared.transaction()
                                    .ifEquals(map, "k", i)
                                    .put(map, "copy", i)
                                    .commit())
                            .isTrue();
                    assertThat(map.get("copy", Consistency.LOCAL)).isEqualTo(i);
                    original.put("k", -1L);
                    assertThat(shared.transaction()
                                    .ifEquals(map, "k", i)
                                    .remove(map, "copy")
                                    .commit())
                            .isFalse();
                    assertThat(map.asMap().put("k", 7L)).isEqualTo(-1L);
                }
            }
        }
    }

    @Test
    void shouldOnlyReadOnAFollowingSite() {
        try (InMemoryNetwork network = new InMemoryNetwork(environment);
                HaNode second = node("b")
                        .voters("b=memory:2")
                        .otherSite("a=memory:1")
                        .secondSite(true)
                        .transport(network.transportAt(2))
                        .start();
                HaNode home = node("a")
                        .voters("a=memory:1")
                        .otherSite("b=memory:2")
                        .transport(network.transportAt(1))
                        .start()) {
            StateMachine machine = SharedState.stateMachine();
            SharedState following = SharedState.of(second.join(GroupId.of("shared"), machine), machine);
            SharedState.join(home).map("m").putAll(Map.of("a", "1", "b", "2"));
            SharedMap<String, String> map = following.map("m");

            SharedTransaction reading = following.transaction().ifEquals(map, "a", "1");
            assertThat(reading.get(map, "b")).isEqualTo("2");
            assertThat(reading.commit()).isTrue();
            assertThatThrownBy(following.transaction().remove(map, "a")::commit)
                    .isInstanceOf(NotLeaderException.class)
                    .hasMessageContaining("other site");
        }
    }
}
