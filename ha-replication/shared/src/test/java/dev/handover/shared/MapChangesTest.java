package dev.handover.shared;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.typed.Codec;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which changes functions make, and which ones listeners get. */
@Timeout(120)
@Simulated
class MapChangesTest {
    private final Environment environment = TestEnvironment.current();
    private final InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(1, SharedState::stateMachine);
    private final SharedState shared = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));

    private final Path directory = SimulatedTests.directory();

    /** Equal by its id, as entities often are. */
    private record Customer(String id, String town) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Customer that && id.equals(that.id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldServeALearner() throws Exception {
        try (InMemoryConfigurationStore store = new InMemoryConfigurationStore(environment);
                InMemoryNetwork network = new InMemoryNetwork(environment);
                HaNode member = node("member", store, network).start();
                HaNode learner = node("learner", store, network).learner(true).start()) {
            SharedMap<String, String> prices = SharedState.join(member).map("prices");
            prices.put("tea", "3.20");

            SharedMap<String, String> copy = SharedState.join(learner).map("prices");

            assertThat(copy.view(Consistency.LOCAL)).containsEntry("tea", "3.20");
            copy.put("milk", "1.10");
            assertThat(prices.get("milk")).isEqualTo("1.10");
        }
    }

    private HaNode.Builder node(String name, InMemoryConfigurationStore store, InMemoryNetwork network) {
        return HaNode.builder(NodeId.of(name))
                .configurationStore(store.connect())
                .transport(network.transport())
                .storage(StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0))
                .dataDirectory(directory.resolve(name));
    }

    @Test
    void shouldKeepNumbersAsTextAndPrintEntriesByKey() {
        SharedMap<String, Long> stock = shared.map("stock", Codec.text(String::valueOf, Long::valueOf));
        for (String article : List.of("tea", "rice", "coffee", "milk", "salt")) {
            stock.put(article, 7L);
        }

        stock.compute("tea", left -> left - 1);

        assertThat(shared.map("stock").get("tea")).isEqualTo("6");
        assertThat(stock.view()).hasToString("{coffee=7, milk=7, rice=7, salt=7, tea=6}");
    }

    @Test
    void shouldStoreAValueThatTheFunctionHasModified() {
        SharedMap<String, List<String>> carts = shared.map("carts", new Codec<>() {
            @Override
            public byte[] encode(List<String> value) {
                return String.join(",", value).getBytes(UTF_8);
            }

            @Override
            public List<String> decode(byte[] bytes) {
                return new ArrayList<>(List.of(new String(bytes, UTF_8).split(",")));
            }
        });
        carts.put("cart", List.of("tea"));
        carts.compute("cart", cart -> {
            cart.add("milk");
            return cart;
        });
        assertThat(carts.get("cart")).containsExactly("tea", "milk");
    }

    @Test
    void shouldStoreAValueThatEqualsThePresentOneAndDiffers() {
        SharedMap<String, Customer> customers = shared.map("customers", new Codec<>() {
            @Override
            public byte[] encode(Customer value) {
                return (value.id + value.town).getBytes(UTF_8);
            }

            @Override
            public Customer decode(byte[] bytes) {
                String text = new String(bytes, UTF_8);
                return new Customer(text.substring(0, 1), text.substring(1));
            }
        });
        customers.put("c", new Customer("7", "Oslo"));
        customers.compute("c", customer -> new Customer("7", "Rome"));
        assertThat(customers.get("c").town).isEqualTo("Rome");
        assertThat(customers.replace("c", new Customer("7", "Rome"), new Customer("7", "Bern")))
                .isTrue();
        assertThat(customers.get("c").town).isEqualTo("Bern");
    }

    /** The local copy can lack even a change that this instance has just made. */
    @Test
    void shouldCallTheFunctionAgainIfItHasThrownForAnOldValue() {
        SharedMap<String, String> stock = shared.map("stock");
        assertThat(stock.compute("tea", left -> {
                    if (left == null) {
                        shared.map("stock").put("tea", "1"); // makes the argument an old value
                        throw new IllegalStateException("sold out");
                    }
                    return "0";
                }))
                .isEqualTo("0");
        assertThatThrownBy(() -> stock.compute("tea", left -> {
                    throw new IllegalStateException("sold out");
                }))
                .hasMessage("sold out");
        assertThat(stock.get("tea")).isEqualTo("0");
    }

    @Test
    void shouldReplaceValuesThatHaveNoEquals() {
        SharedMap<String, byte[]> arrays =
                shared.map("arrays", Codec.text(bytes -> new String(bytes, UTF_8), text -> text.getBytes(UTF_8)));
        arrays.put("k", new byte[] {1});
        assertThat(arrays.replace("k", new byte[] {2}, new byte[] {3})).isFalse();
        assertThat(arrays.replace("k", arrays.get("k"), new byte[] {3})).isTrue();

        SharedMap<String, StringBuilder> texts =
                shared.map("texts", Codec.text(String::valueOf, text -> new StringBuilder(text.strip())));
        shared.map("texts").put("k", " an older format ");
        assertThat(texts.replace("k", new StringBuilder("other"), new StringBuilder()))
                .isFalse();
        assertThat(texts.replace("k", texts.get("k"), new StringBuilder("new"))).isTrue();
        assertThat(texts.get("k")).hasToString("new");
    }

    @Test
    void shouldRefuseAReplaceThatCanNeverSucceed() {
        AtomicInteger nonce = new AtomicInteger();
        SharedMap<String, StringBuilder> sealed = shared.map("sealed", new Codec<>() {
            @Override
            public byte[] encode(StringBuilder value) {
                return new byte[] {(byte) nonce.incrementAndGet()};
            }

            @Override
            public StringBuilder decode(byte[] bytes) {
                return new StringBuilder();
            }
        });
        sealed.put("k", new StringBuilder());
        assertThatThrownBy(() -> sealed.replace("k", sealed.get("k"), new StringBuilder()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("java.lang.StringBuilder has no equals");
    }

    @Test
    void shouldGiveAListenerTheRepairOfAValueThatCouldNotBeDecoded() throws Exception {
        BlockingQueue<String> refused = new LinkedBlockingQueue<>();
        SharedMap<String, Long> numbers = shared.map("m", Codec.text(String::valueOf, text -> {
            if (text.contains(".")) {
                refused.add(text);
            }
            return Long.valueOf(text);
        }));
        BlockingQueue<SharedMap.Change<String, Long>> changes = new LinkedBlockingQueue<>();
        numbers.onChange(changes::add);
        for (String key : List.of("repaired", "removed")) {
            numbers.put(key, 1L);
            assertThat(next(changes)).isEqualTo(new SharedMap.Change<>(key, null, 1L));
        }
        for (String key : List.of("repaired", "repaired", "removed", "never good", "good later")) {
            shared.map("m").put(key, "2.5");
            assertThat(next(refused)).isEqualTo("2.5");
        }
        assertThat(numbers.view().keySet()).as("needs no values").hasSize(4).contains("never good");
        assertThat(List.copyOf(numbers.view().keySet())).hasSize(4);

        numbers.remove("never good");
        numbers.put("repaired", 3L);
        assertThat(next(changes)).isEqualTo(new SharedMap.Change<>("repaired", 1L, 3L));
        numbers.remove("removed");
        assertThat(next(changes)).isEqualTo(new SharedMap.Change<>("removed", 1L, null));
        numbers.put("good later", 4L);
        assertThat(next(changes)).isEqualTo(new SharedMap.Change<>("good later", null, 4L));
    }

    @Test
    void shouldWakeOnlyTheListenersOfAMapThatChanges() {
        SharedMachine machine = new SharedMachine();
        List<String> woken = new ArrayList<>();
        for (String map : List.of("m", "other")) {
            machine.mapListeners().add(map, new MapListeners.Listener() {
                @Override
                public void changed() {
                    woken.add(map);
                }

                @Override
                public void ended() {}
            });
        }
        put(machine, 1, "k");
        machine.apply(new Command(2, 1, 1, new Request.Add("m", 1).toBytes()));
        assertThat(woken).containsExactly("m");
    }

    @Test
    void shouldEndTheThreadOfAListenerWithItsNode() throws Exception {
        SimulatedProcess process = (SimulatedProcess) Environment.ofHolder(cluster.log("node-1"));
        Queue<String> keys = new LinkedBlockingQueue<>();
        shared.map("m").onChange(change -> keys.add(change.key()));
        shared.map("m").put("k", "v");
        assertThat(next(keys)).isEqualTo("k");
        assertThat(process.threadNames()).contains("handover-m-changes");
        cluster.node("node-1").close();
        Await.until("the thread has ended", () -> !process.threadNames().contains("handover-m-changes"));
    }

    private static void put(SharedMachine machine, long index, String key) {
        Request request = new Request.Set("m", key, Request.Condition.NONE, 0, 0, "v".getBytes(UTF_8));
        machine.apply(new Command(index, 1, 1, request.toBytes()));
    }

    @Test
    void shouldReportOnlyWhatHasChangedWhenASnapshotIsInstalled() throws Exception {
        SharedMachine machine = new SharedMachine();
        BlockingQueue<String> keys = new LinkedBlockingQueue<>();
        put(machine, 1, "old");
        Registration listener =
                SharedState.of(cluster.log("node-1"), machine).map("m").onChange(change -> keys.add(change.key()));
        try (listener) {
            assertThat(next(keys)).isEqualTo("old");
            SharedMachine ahead = new SharedMachine();
            put(ahead, 1, "old");
            put(ahead, 2, "new");
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            ((StateSnapshot.Handle) ahead.snapshot()).write(snapshot);
            machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
            assertThat(next(keys)).isEqualTo("new");
            put(machine, 3, "last");
            assertThat(next(keys)).isEqualTo("last");
        }
    }

    /** Otherwise the thread would spin between changes. */
    @Test
    void shouldClearAnInterruptThatAListenerLeavesBehind() throws Exception {
        SharedMap<String, String> map = shared.map("m");
        BlockingQueue<Boolean> interrupted = new LinkedBlockingQueue<>();
        Registration listener = map.onChange(change -> {
            interrupted.add(Thread.currentThread().isInterrupted());
            Thread.currentThread().interrupt();
        });
        try (listener) {
            for (String key : List.of("a", "b")) {
                map.put(key, "v");
                assertThat(next(interrupted)).isFalse();
            }
        }
    }

    private static <T> T next(Queue<T> queue) {
        return Await.value("the next element", queue::poll, Objects::nonNull);
    }
}
