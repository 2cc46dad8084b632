package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.OverloadedException;
import dev.handover.Registration;
import dev.handover.TestEnvironment;
import dev.handover.replication.Command;
import dev.handover.replication.Consistency;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.replication.typed.Codec;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Caches on whole nodes. {@link EvictionTest} has the order of eviction. */
@Timeout(120)
@Simulated
class CacheTest {
    private static final long MIB = 1 << 20;
    private static final Codec<String> TEXT = Codec.text(text -> text, text -> text);
    private static final String LONG = "x".repeat(50_000);
    private static final long THREE_LONG = 160_000;

    private final List<InMemoryCluster<StateMachine>> clusters = new ArrayList<>();

    private static HeapBudget budget(long mebibytes) {
        return new HeapBudget(TestEnvironment.current(), mebibytes * MIB);
    }

    /** Starts a group with one node for each of the first budgets. The others are for restarts. */
    private InMemoryCluster<StateMachine> start(int nodes, HeapBudget... budgets) {
        Iterator<HeapBudget> next = List.of(budgets).iterator();
        InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(
                nodes, () -> SharedState.stateMachine(next.hasNext() ? next.next() : budget(64)));
        clusters.add(cluster);
        cluster.nodes().forEach(node -> on(cluster, node).calls().opened());
        return cluster;
    }

    private static SharedState on(InMemoryCluster<StateMachine> cluster, String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    private static long cacheBytes(SharedState state) {
        return state.status().maps().stream()
                .filter(map -> map.name().startsWith("handover.cache/"))
                .mapToLong(SharedStatus.MapStatus::bytes)
                .sum();
    }

    private static void fill(SharedMap<String, String> map, int entries) {
        IntStream.range(0, entries).forEach(i -> map.put("k" + i, LONG));
    }

    @AfterEach
    void stop() {
        clusters.forEach(InMemoryCluster::close);
    }

    @Test
    void shouldKeepItsSizeWithEveryKindOfWrite() {
        var cluster = start(3);
        SharedState state = on(cluster, "node-2");
        SharedMap<String, String> map = state.map("c");
        SharedMap<String, String> cache = state.cache("c", TEXT, THREE_LONG);
        Map<String, String> seen = new ConcurrentHashMap<>();
        Registration listener = on(cluster, "node-3")
                .cache("c", TEXT, THREE_LONG)
                .onChange(change -> seen.compute(change.key(), (key, before) -> change.after()));
        map.put("a", "of the map");

        cache.putAll(Map.of("a", LONG, "b", LONG, "c", LONG, "d", LONG));
        assertThat(cache.view()).containsOnlyKeys("b", "c", "d");
        cache.putIfAbsent("e", LONG);
        assertThat(cache.view()).containsOnlyKeys("c", "d", "e");
        cache.compute("f", none -> LONG);
        assertThat(cache.view()).containsOnlyKeys("d", "e", "f");
        cache.compute("g", none -> LONG, Duration.ofHours(1));
        assertThat(cache.view()).containsOnlyKeys("e", "f", "g");
        assertThat(state.transaction()
                        .ifAbsent(cache, "a")
                        .put(cache, "h", LONG)
                        .put(map, "h", LONG)
                        .commit())
                .isTrue();
        assertThat(cache.view()).containsOnlyKeys("f", "g", "h");
        Await.until("the listener has all evictions", () -> seen.equals(cache.view()));
        listener.close();

        cache.clear();
        assertThat(cache.view()).isEmpty();
        assertThat(map.view()).containsOnlyKeys("a", "h");
    }

    @Test
    void shouldFindNothingWhileTheOthersAreAway() throws Exception {
        var cluster = start(3);
        SharedMap<String, String> cache = on(cluster, "node-2").cache("c", TEXT, MIB);
        cache.put("tea", "3.20");
        cache.put("brief", "1", Duration.ofSeconds(2));
        assertThat(cache.get("brief")).isEqualTo("1");

        cluster.sleep(Duration.ofSeconds(3));
        assertThat(cache.get("brief")).isNull();
        assertThat(cache.containsKey("tea")).isTrue();

        cluster.isolate("node-2");
        on(cluster, "node-3").cache("c", TEXT, MIB).remove("tea");

        assertThat(cache.get("tea")).isNull();
        assertThat(cache.async().get("tea").join()).isNull();
    }

    @Test
    void shouldNotReturnWhatItHadBeforeARestartUntilItIsInSync() {
        var cluster = start(1);
        on(cluster, "node-1").cache("c", TEXT, MIB).put("tea", "3.20");
        SharedMachine restarted = new SharedMachine(TestEnvironment.current(), machine -> {});
        Request old = new Request.Set("handover.cache/c", "tea", Request.Condition.NONE, 0, 0, new byte[] {'1'});
        restarted.apply(new Command(1, 1, 1, old.toBytes()));
        SharedState state = on(cluster, "node-1");
        SharedMap<String, String> cache = new SharedMap<>(
                state.calls(),
                restarted,
                new Updates(state.calls(), restarted, state.locks()),
                MapCodec.of("handover.cache/c", TEXT));

        assertThat(restarted.content().map("handover.cache/c").size()).isOne();
        assertThat(cache.get("tea")).isNull();
        restarted.ready();
        assertThat(cache.containsKey("tea")).isTrue();
    }

    @Test
    void shouldLeaveAllRoomToMapsAndCounters() {
        SharedState state = on(start(1, budget(4)), "node-1");
        SharedMap<String, String> cache = state.cache("c", TEXT, 100 * MIB);
        fill(cache, 100);
        assertThat(cacheBytes(state)).isBetween(4 * MIB - MIB / 8, 4 * MIB);
        assertThat(state.status().bytes())
                .as("what the alerts compare with the room")
                .isLessThan(1000);

        IntStream.range(0, 20).forEach(i -> state.counter(i + LONG).add(1));
        Await.until("the cache has shrunk", () -> cacheBytes(state) < 2 * MIB + MIB / 4);

        fill(state.map("m"), 42);
        assertThatThrownBy(() -> fill(state.map("m"), 50)).isInstanceOf(OverloadedException.class);
        cache.put("more", LONG);
        assertThat(cache.view()).isEmpty();
    }

    @Test
    void shouldShrinkWhenAnInstanceWithLessRoomJoins() {
        var cluster = start(2, budget(64), budget(64), budget(1));
        SharedState state = on(cluster, "node-1");
        cluster.stop("node-2");
        SharedMap<String, String> cache = state.cache("c", TEXT, 100 * MIB);
        cache.putAll(IntStream.range(0, 9000).boxed().collect(Collectors.toMap(i -> "k" + i, i -> "v")));

        cluster.restart("node-2");

        Await.until("the cache fits", () -> cacheBytes(state) <= MIB);
        assertThat(cache.size()).isBetween(4000, 5000);
        SharedMap<String, String> copy = on(cluster, "node-2").cache("c", TEXT, 100 * MIB);
        Await.until(
                "both have evicted the same", () -> copy.view(Consistency.LOCAL).equals(cache.view()));
    }

    /** The small process does not lead, and its application does not use these states. */
    @Test
    void shouldShareTheBudgetOfAProcessWithOtherStates() {
        HeapBudget small = budget(4);
        SharedState first = on(start(2, budget(64), small), "node-1");
        SharedState second = on(start(2, budget(64), small), "node-1");
        fill(first.cache("c", TEXT, 100 * MIB), 100);

        fill(second.cache("c", TEXT, 100 * MIB), 100);
        Await.until("each has half", () -> cacheBytes(first) <= 2 * MIB && cacheBytes(second) <= 2 * MIB);
        assertThat(Math.min(cacheBytes(first), cacheBytes(second))).isGreaterThan(2 * MIB - MIB / 8);

        fill(second.map("m"), 63);
        Await.until("both give way", () -> cacheBytes(first) + cacheBytes(second) <= MIB + MIB / 8);

        clusters.remove(1).close();
        Await.until("the first has all again", () -> {
            fill(first.cache("c", TEXT, 100 * MIB), 90);
            return cacheBytes(first) > 4 * MIB - MIB / 8;
        });
    }

    /** Earlier releases would keep what the others evict. A removal is the same for both, and must not fail. */
    @Test
    void shouldStoreNothingBelowItsFeatureLevel() {
        var cluster = SimulatedClusters.start(2, SharedState::stateMachine, node -> node.maxFeatureLevel(3));
        clusters.add(cluster);
        SharedMap<String, String> cache = on(cluster, "node-2").cache("c", TEXT, MIB);

        assertThatThrownBy(() -> cache.put("tea", "3.20")).hasMessageContainingAll("a cache", "feature level");
        assertThatThrownBy(() -> cache.compute("tea", none -> "3.20")).hasMessageContaining("feature level");
        assertThat(cache.remove("tea")).isFalse();
        assertThat(cache.view()).isEmpty();
    }

    @Test
    void shouldRefuseASizeOfZeroAndAMapWithTheNameOfACache() {
        SharedState state = on(start(1), "node-1");
        assertThatThrownBy(() -> state.cache("c", TEXT, 0)).hasMessageContaining("cache 'c': a size of 0 bytes");
        assertThatThrownBy(() -> state.map("handover.cache/c")).hasMessageContaining("call cache(\"c\"");
        assertThatThrownBy(() -> state.map("handover.cache/c", TEXT, TEXT)).hasMessageContaining("call cache(\"c\"");
    }
}
