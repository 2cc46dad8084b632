package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.OverloadedException;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.typed.Codec;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.memory.InMemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Everything that shared states keep counts against one budget of each process. */
@Timeout(120)
@Simulated
@Tag(Tier.SLOW)
class QuotaTest {
    private static final long MIB = 1 << 20;
    private static final String LONG = "x".repeat(50_000);

    private final Environment environment = TestEnvironment.current();
    private final HeapBudget small = new HeapBudget(environment, 4 * MIB);
    private final List<InMemoryCluster<StateMachine>> clusters = new ArrayList<>();

    /** Starts a group with one node for each budget, and returns the state on the first one. */
    private SharedState start(HeapBudget... budgets) {
        Iterator<HeapBudget> next = List.of(budgets).iterator();
        InMemoryCluster<StateMachine> cluster =
                SimulatedClusters.start(budgets.length, () -> SharedState.stateMachine(next.next()));
        clusters.add(cluster);
        SharedState state = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
        awaitRoom(state, 0, 4 * MIB);
        return state;
    }

    @AfterEach
    void stop() {
        clusters.forEach(InMemoryCluster::close);
    }

    /** Waits until the announced room for entries is within these bounds. */
    private void awaitRoom(SharedState state, long least, long most) {
        SharedMachine machine = (SharedMachine) clusters.stream()
                .filter(cluster -> ((OwnCopy) cluster.log("node-1")).direct(ReplicatedLog.class) == state.log())
                .findFirst()
                .orElseThrow()
                .stateMachine("node-1");
        Await.value("the room", () -> machine.content().limit(), room -> room >= least && room <= most);
    }

    private static void assertFills(IntConsumer add) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 1000; i++) {
                        add.accept(i);
                    }
                })
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("Remove entries or counters");
    }

    @Test
    void shouldRefuseNewCountersUntilSomeAreRemoved() {
        SharedState state = start(small);
        assertFills(i -> state.counter(i + LONG).add(1));
        assertThat(state.status().bytes()).isBetween(3 * MIB, 5 * MIB);
        assertThat(state.counter(0 + LONG).add(1)).as("one that exists").isEqualTo(2);
        awaitRoom(state, -MIB, MIB / 8);
        assertFills(i -> state.map("m").put("k" + i, LONG));

        int counters = state.status().totalCounters();
        for (int i = 1; i < counters; i++) {
            assertThat(state.counter(i + LONG).remove()).isOne();
        }
        assertThat(state.status().totalCounters()).isOne();
        awaitRoom(state, 3 * MIB, 4 * MIB);
        assertThat(state.counter("new").add(1)).isOne();
    }

    @Test
    void shouldCountLocksAndTheNamesOfMaps() {
        SharedState state = start(small);
        for (int i = 0; i < 20; i++) {
            state.map(i + LONG).put("k", "v");
        }
        awaitRoom(state, MIB, 5 * MIB / 2);
        assertFills(i -> state.tryLock(i + LONG, Duration.ZERO));
        assertThat(state.status().totalLocks()).isBetween(15, 25);
    }

    @Test
    void shouldKeepLocksCountersAndLimitsWorkingBesideFullMaps() {
        SharedState state = start(small);
        assertFills(i -> state.map("m").put("k" + i, LONG));
        assertThat(state.tryLock(LONG, Duration.ZERO)).isNotNull();
        assertThat(state.counter(LONG).add(1)).isOne();
        assertThat(state.limit("l", 1, Duration.ofHours(1)).tryAcquire()).isTrue();
    }

    @Test
    void shouldKeepTheRoomOfANodeThroughARestartButNotForEver() throws Exception {
        SharedState state = start(new HeapBudget(environment, 100 * MIB), small);

        clusters.get(0).stop("node-2");
        clusters.get(0).sleep(Duration.ofMinutes(9));
        awaitRoom(state, 0, 4 * MIB);

        clusters.get(0).sleep(Duration.ofMinutes(1));
        awaitRoom(state, 99 * MIB, 100 * MIB);
    }

    @Test
    void shouldNotBeLimitedByANodeThatWasRemoved() throws Exception {
        SharedState state = start(new HeapBudget(environment, 100 * MIB), small);

        state.log().removeMember(NodeId.of("node-2")).get();

        awaitRoom(state, 99 * MIB, 100 * MIB);
    }

    @Test
    void shouldAnnounceItselfAgainIfItWasTakenForGone() throws Exception {
        SharedState state = start(new HeapBudget(environment, 100 * MIB), small);

        state.calls().submit(Request.Room.withdrawal("node-2"));
        clusters.get(0).sleep(Duration.ofSeconds(1));

        awaitRoom(state, 0, 4 * MIB);
    }

    /** The small process does not lead, and its application does not use these states. */
    @Test
    void shouldDivideTheBudgetOfEveryProcessWithACopyBetweenItsStates() {
        HeapBudget large = new HeapBudget(environment, 100 * MIB);
        SharedState first = start(large, small);
        SharedState second = start(large, small);
        for (int i = 0; i < 60; i++) {
            first.map("m").put("k" + i, LONG);
        }
        awaitRoom(second, MIB, 5 * MIB / 4);
        assertFills(i -> second.map("m").put("k" + i, LONG));
        assertThat(first.status().bytes() + second.status().bytes()).isBetween(3 * MIB, 4 * MIB + MIB / 8);

        clusters.remove(0).close();
        awaitRoom(second, 4 * MIB - MIB / 8, 4 * MIB);
    }

    private static HaNode site(InMemoryNetwork network, int own, int other) {
        return HaNode.builder(NodeId.of("n" + own))
                .storage(StorageOptions.defaults().withSegmentBytes(1 << 20).withReserveBytes(0))
                .dataDirectory(SimulatedTests.directory())
                .voters("n" + own + "=memory:" + own)
                .otherSite("n" + other + "=memory:" + other)
                .secondSite(own > other)
                .transport(network.transportAt(own))
                .start();
    }

    private static SharedMachine join(HaNode node, String group, HeapBudget budget) {
        SharedMachine machine = SharedState.stateMachine(budget);
        node.join(GroupId.of(group), machine);
        return machine;
    }

    @Test
    void shouldKeepMapsAndCachesWithinTheBudgetOfAFollowingSite() {
        try (InMemoryNetwork network = new InMemoryNetwork(environment);
                HaNode second = site(network, 2, 1);
                HaNode home = site(network, 1, 2)) {
            HeapBudget large = new HeapBudget(environment, 100 * MIB);
            List<SharedMachine> machines = List.of(join(home, "one", large), join(home, "two", large));
            SharedState one = SharedState.join(home, "one");
            SharedState two = SharedState.join(home, "two");
            join(second, "one", small);
            join(second, "two", small);
            machines.forEach(
                    machine -> Await.value("the room", () -> machine.content().limit(), room -> room == 4 * MIB));

            Codec<String> text = Codec.text(value -> value, value -> value);
            for (int i = 0; i < 200; i++) {
                (i % 2 == 0 ? one : two).cache("c", text, 50 * MIB).put("k" + i, LONG);
            }
            Await.value(
                    "the size of the caches",
                    () -> machines.stream()
                            .mapToLong(machine -> machine.content().caches().bytes())
                            .sum(),
                    bytes -> bytes <= 4 * MIB);

            assertFills(i -> one.map("m").put("k" + i, LONG));
            assertThat(machines.get(0).content().bytes()).isBetween(3 * MIB, 4 * MIB);
            Await.value("the room of the other", () -> machines.get(1).content().limit(), room -> room < MIB / 4);
        }
    }

    /** Stores entries of 50 kB on a node with 16 MiB, and lets a node with that budget join. */
    private SharedState joinAfter(String map, int entries, HeapBudget budget) {
        Iterator<HeapBudget> next = List.of(
                        new HeapBudget(environment, 16 * MIB), new HeapBudget(environment, 16 * MIB), budget)
                .iterator();
        InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(2, () -> SharedState.stateMachine(next.next()));
        clusters.add(cluster);
        SharedState state = SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
        cluster.stop("node-2");
        for (int i = 0; i < entries; i++) {
            state.map(map).put("k" + i, LONG);
        }
        cluster.restart("node-2");
        return state;
    }

    @ParameterizedTest
    @CsvSource({"m,90,25", "m,76,21", "handover.sessions,45,25", "m,200,73"})
    void shouldRefuseANewcomerThatIsTooSmallForThePresentState(String map, int entries, int heap) {
        SharedState state = joinAfter(map, entries, small);
        InMemoryCluster<StateMachine> cluster = clusters.get(0);

        cluster.await("the refusal", () -> {
            state.map("m").put("new " + environment.nanoTime(), "");
            return cluster.log("node-2").status().fault() != null;
        });

        assertThat(cluster.log("node-2").status().fault()).contains("heap of 16 MiB is too small", "-Xmx" + heap + "m");
        assertThat(state.status().room()).isGreaterThan(15 * MIB);
        cluster.kill("node-2");
    }

    @ParameterizedTest
    @CsvSource({"60,4", "330,16"})
    void shouldAdmitANewcomerThatHasEnoughRoomOrAsMuchAsTheOthers(int entries, int mebibytes) {
        joinAfter("m", entries, new HeapBudget(environment, mebibytes * MIB));
        InMemoryCluster<StateMachine> cluster = clusters.get(0);

        assertThat(SharedState.of(cluster.log("node-2"), cluster.stateMachine("node-2"))
                        .map("m")
                        .get("k0"))
                .isEqualTo(LONG);
    }

    @ParameterizedTest
    @CsvSource({"90,false", "90,true", "200,true"})
    void shouldRefuseAFollowingSiteThatIsTooSmallForThePresentState(int entries, boolean hasSnapshot) throws Exception {
        try (InMemoryNetwork network = new InMemoryNetwork(environment);
                HaNode second = site(network, 2, 1);
                HaNode home = site(network, 1, 2)) {
            join(home, "one", new HeapBudget(environment, 100 * MIB));
            SharedState state = SharedState.join(home, "one");
            for (int i = 0; i < entries; i++) {
                state.map("m").put("k" + i, LONG);
                if (hasSnapshot && i >= entries - 3) {
                    Await.get(state.log().snapshot());
                }
            }
            join(second, "one", small);

            Await.until("the refusal", () -> {
                state.map("m").put("new " + environment.nanoTime(), "");
                return String.valueOf(
                                second.status(GroupId.of("one")).orElseThrow().fault())
                        .contains("too small");
            });
            assertThat(state.status().room()).isGreaterThan(99 * MIB);
        }
    }
}
