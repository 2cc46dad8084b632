package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.OutcomeUnknownException;
import dev.handover.OverloadedException;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.internal.Environment;
import dev.handover.replication.Consistency;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.threads.StageThreads;
import dev.handover.replication.typed.Codec;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The futures of maps and transactions. Simulated time passes only while the test waits, which shows who blocks. */
@Timeout(120)
@Simulated
class AsyncMapTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Codec<String> TEXT = Codec.text(text -> text, text -> text);

    private final Environment environment = TestEnvironment.current();
    private InMemoryCluster<StateMachine> cluster;

    private void start(int nodes) {
        start(nodes, builder -> {});
    }

    private void start(int nodes, Consumer<HaNode.Builder> settings) {
        cluster = SimulatedClusters.start(
                nodes, SharedState::stateMachine, builder -> settings.accept(builder.commandTimeout(TIMEOUT)));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private SharedState on(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    private AsyncSharedMap<String, String> map(String node) {
        return on(node).map("m").async();
    }

    private <T> CompletableFuture<T> atOnce(Supplier<CompletableFuture<T>> call) {
        long before = environment.nanoTime();
        CompletableFuture<T> future = call.get();
        assertThat(environment.nanoTime() - before).as("time of the call").isLessThan(100_000);
        return future;
    }

    /** Returns the exception as a stage gets it. */
    private static Throwable failure(CompletableFuture<?> future) {
        return future.handle((value, failure) -> failure).join();
    }

    private static String next(String number) {
        return String.valueOf(number == null ? 1 : Long.parseLong(number) + 1);
    }

    @Test
    void shouldHaveTheOperationsOfTheMapOnAFollower() {
        start(3);
        AsyncSharedMap<String, String> map = map("node-2");
        assertThat(map.get("a").join()).isNull();
        map.put("a", "1").join();
        assertThat(map.get("a", Consistency.LOCAL).join()).isEqualTo("1");
        assertThat(map.putIfAbsent("a", "2").join()).isEqualTo("1");
        assertThat(map.putIfAbsent("b", "2").join()).isNull();
        assertThat(map.replace("a", "0", "3").join()).isFalse();
        assertThat(map.replace("a", "1", "3").join()).isTrue();
        assertThat(map.compute("b", AsyncMapTest::next).join()).isEqualTo("3");
        map.putAll(Map.of("c", "4")).join();
        map.putAll(Map.of()).join();
        assertThat(map.remove("a").join()).isTrue();
        assertThat(map.remove("a").join()).isFalse();
        assertThat(map.containsKey("b").join()).isTrue();
        assertThat(map.size().join()).isEqualTo(2);
        assertThat(map("node-3").view().join()).isEqualTo(Map.of("b", "3", "c", "4"));
        map.clear().join();
        assertThat(map.view(Consistency.LOCAL).join()).isEmpty();
        assertThat(on("node-2").calls().async().isIdle()).isTrue();
    }

    @Test
    void shouldEndTimesToLive() throws Exception {
        start(1);
        AsyncSharedMap<String, String> map = map("node-1");
        map.put("put", "1", MINUTE);
        map.putIfAbsent("absent", "1", MINUTE);
        map.putAll(Map.of("all", "1"), MINUTE);
        map.compute("computed", AsyncMapTest::next, MINUTE);
        map.put("replaced", "0");
        map.replace("replaced", "0", "1", MINUTE);
        cluster.sleep(MINUTE.minusSeconds(1));
        assertThat(map.view().join()).hasSize(5);
        cluster.sleep(Duration.ofSeconds(3));
        assertThat(map.view().join()).isEmpty();
    }

    @Test
    void shouldKeepTheOrderOfCallsForOneKeyDuringAFailover() {
        start(3);
        AsyncSharedMap<String, String> map = map("node-2");
        map.put("k", "").join();
        cluster.kill("node-1");
        List<CompletableFuture<String>> reads = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            map.remove("k");
            map.put("k", "wrong");
            map.put("k", i + "0");
            map.compute("k", AsyncMapTest::next, MINUTE); // the first one waits for its feature level
            reads.add(map.get("k", i % 2 == 0 ? Consistency.LOCAL : Consistency.LINEARIZABLE));
        }
        for (int i = 0; i < 20; i++) {
            assertThat(reads.get(i).join()).isEqualTo(String.valueOf(10 * i + 1));
        }
    }

    @Test
    void shouldNotWaitForEachWriteOrReadOfOneKey() {
        start(3);
        AsyncSharedMap<String, String> map = map("node-2");
        map.put("k", "").join();
        long begun = environment.nanoTime();
        map.put("k", "").join();
        long one = environment.nanoTime() - begun;
        for (int i = 1; i <= 500; i++) {
            map.put("k", String.valueOf(i));
        }
        for (int i = 0; i < 500; i++) {
            map.get("k");
        }
        assertThat(map.compute("k", AsyncMapTest::next).join()).isEqualTo("501");
        assertThat(environment.nanoTime() - begun).isLessThan(50 * one);
    }

    @Test
    void shouldReturnAtOnceBeforeTheInstanceIsInSync() throws Exception {
        start(3);
        on("node-1").cache("c", TEXT, 1 << 20).put("k", "old");
        cluster.stop("node-3");
        cluster.pause("node-1");
        cluster.pause("node-2");
        cluster.restart("node-3");
        SharedState state = on("node-3");
        AsyncSharedMap<String, String> map = map("node-3");

        CompletableFuture<String> refused = atOnce(() -> map.get("k"));
        assertThat(state.cache("c", TEXT, 1 << 20).async().get("k").join()).isNull();
        assertThat(map.get("other", Consistency.LOCAL).join()).isNull();
        cluster.sleep(MINUTE.plusSeconds(1));
        assertThat(refused).isDone();
        assertThat(failure(refused)).isInstanceOf(HandoverException.class);

        for (int i = 1; i <= 3; i++) {
            String value = String.valueOf(i);
            atOnce(() -> map.put("k", value));
        }
        CompletableFuture<String> computed = atOnce(() -> map.compute("k", AsyncMapTest::next));
        CompletableFuture<Boolean> committed = atOnce(state.transaction().put(state.map("m"), "t", "1")::commitAsync);
        cluster.sleep(TIMEOUT.multipliedBy(4));
        cluster.resume("node-1");
        cluster.resume("node-2");
        assertThat(computed.join()).isEqualTo("4");
        assertThat(committed.join()).isTrue();
    }

    @Test
    void shouldFailAsTheBlockingCallDoes() {
        start(1, builder -> builder.maxFeatureLevel(2));
        SharedMap<String, String> map = on("node-1").map("m");
        SharedMap<String, Long> numbers = on("node-1").map("m", Codec.text(String::valueOf, Long::valueOf));
        map.put("k", "text");
        String huge = "x".repeat(2 << 20);
        UnaryOperator<String> failing = old -> {
            throw new ArithmeticException(old);
        };

        assertSame(map::clear, map.async()::clear);
        assertSame(() -> map.put("k", null), () -> map.async().put("k", null));
        assertSame(() -> map.put("k", huge), () -> map.async().put("k", huge));
        assertSame(() -> map.put("k", "v", Duration.ZERO), () -> map.async().put("k", "v", Duration.ZERO));
        assertSame(() -> map.compute("k", failing), () -> map.async().compute("k", failing));
        assertSame(() -> numbers.get("k"), () -> numbers.async().get("k"));
        assertThat(on("node-1").calls().async().isIdle()).isTrue();
        cluster.stop("node-1");
        assertSame(() -> map.get("k"), () -> map.async().get("k"));
    }

    private <T> void assertSame(Runnable blocking, Supplier<CompletableFuture<T>> async) {
        Throwable expected = catchThrowable(blocking::run);
        assertThat(failure(atOnce(async))).hasSameClassAs(expected).hasMessage(expected.getMessage());
    }

    /** A blocking call fails on the node's own threads. */
    @Test
    void shouldRunCodeOfTheApplicationWhereItMayBlock() {
        start(3);
        SharedState state = on("node-2");
        SharedMap<String, String> other = state.map("other");
        SharedMap<String, String> map = state.map("m", Codec.text(text -> text, text -> {
            other.put("codec", text);
            return text;
        }));
        AsyncSharedMap<String, String> async = map.async();

        async.put("k", "1").thenRun(() -> other.put("stage", "1")).join();
        assertThat(async.compute("k", old -> next(other.get("stage"))).join()).isEqualTo("2");
        assertThat(async.putIfAbsent("k", "0").join()).isEqualTo("2");
        assertThat(async.replace("k", "2", "3").join()).isTrue();
        assertThat(async.get("k").thenApply(value -> async.get("k").join()).join())
                .isEqualTo("3");
        assertThat(state.transaction().ifEquals(map, "k", "3").commitAsync().join())
                .isTrue();
        assertThat(state.transaction()
                        .ifEquals(map, "k", "4")
                        .remove(map, "k")
                        .commitAsync()
                        .join())
                .isFalse();
        assertThatThrownBy(
                        () -> cluster.read("node-2", machine -> async.get("k").join()))
                .hasStackTraceContaining("IllegalStateException");
    }

    @Test
    void shouldEndCallsInTimeWhileFunctionsBlockAllThreads() throws Exception {
        start(1);
        AsyncSharedMap<String, String> map = map("node-1");
        map.put("k0", "before").join();
        CompletableFuture<String> blocked = environment.newFuture();
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i <= StageThreads.MAX; i++) {
            calls.add(map.compute("k" + i, old -> blocked.join()));
        }
        on("node-1").map("m").put("group", "goes on");
        cluster.sleep(TIMEOUT.multipliedBy(3).plusMillis(100));
        assertThat(calls).allMatch(CompletableFuture::isDone);
        calls.forEach(call -> assertThat(failure(call)).isInstanceOf(OutcomeUnknownException.class));

        blocked.complete("late");
        Await.until("all calls have ended", on("node-1").calls().async()::isIdle);
        assertThat(map.view().join()).isEqualTo(Map.of("k0", "before", "group", "goes on"));
    }

    @Test
    void shouldBoundCallsInNumberAndTimeWhileTheGroupIsAway() {
        start(3);
        AsyncSharedMap<String, String> map = map("node-3");
        map.put("k", "").join();
        cluster.isolate("node-3");
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int i = 0; i < AsyncCalls.MAX_CALLS; i++) {
            calls.add(map.compute("k", old -> old + "x"));
        }
        assertThat(map.get("other")).isCompletedExceptionally();
        assertThat(failure(map.get("other")))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("too many asynchronous calls");

        Await.until(
                "all calls end", TIMEOUT.plusSeconds(1), on("node-3").calls().async()::isIdle);
        assertThat(failure(calls.get(0))).isInstanceOf(HandoverException.class);
        assertThat(failure(calls.get(1)))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("'k' was not started");
    }

    @Test
    void shouldBoundTheValuesOfWaitingCalls() {
        start(1);
        Codec<Integer> sized = Codec.text(size -> "x".repeat(size), String::length);
        AsyncSharedMap<String, Integer> map = on("node-1").map("m", sized).async();
        CompletableFuture<Integer> blocked = environment.newFuture();
        map.compute("k", old -> blocked.join());
        int half = (int) AsyncCalls.MAX_BYTES / 2;
        assertThat(List.of(map.put("k", half), map.put("k", half))).noneMatch(CompletableFuture::isDone);
        assertThat(map.put("k", 1)).isCompletedExceptionally();
        assertThat(failure(map.get("k"))).hasMessageContaining("was not started");
        blocked.complete(1);
        Await.until("all calls have ended", on("node-1").calls().async()::isIdle);
    }

    @Test
    void shouldLoseNoUpdateOfContendingInstances() {
        start(3);
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i < 90; i++) {
            calls.add(map("node-" + (1 + i % 3)).compute("k", AsyncMapTest::next));
        }
        assertThat(calls.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
        assertThat(map("node-1").get("k").join()).isEqualTo("90");
    }

    @Test
    void shouldGiveASlowFollowerItsTurnBesideABusyLeader() throws Exception {
        start(2);
        AtomicBoolean done = new AtomicBoolean();
        AtomicInteger calls = new AtomicInteger();
        TestThread<Void> busy = TestThread.run(() -> {
            for (; !done.get(); calls.incrementAndGet()) {
                map("node-1").compute("k", AsyncMapTest::next).join();
            }
        });
        Await.until("the leader is busy", () -> calls.get() > 0);
        AtomicInteger runs = new AtomicInteger();
        for (int i = 0; i < 10; i++) {
            map("node-2")
                    .compute("k", old -> {
                        runs.incrementAndGet();
                        environment.park(TimeUnit.MILLISECONDS.toNanos(10)); // far slower than the leader's calls
                        return next(old);
                    })
                    .join();
        }
        done.set(true);
        busy.get();
        assertThat(runs).hasValueLessThanOrEqualTo(10 * 5);
        assertThat(map("node-1").get("k").join()).isEqualTo(String.valueOf(calls.get() + 10));
    }

    @Test
    void shouldEvictFromACacheAndMissWhileTheGroupIsAway() {
        start(3);
        AsyncSharedMap<String, String> cache =
                on("node-3").cache("c", TEXT, 10_000).async();
        for (int i = 0; i < 50; i++) {
            cache.put("k" + i, "x".repeat(1000)).join();
        }
        assertThat(cache.compute("last", old -> "value").join()).isEqualTo("value");
        assertThat(cache.size().join()).isBetween(2, 11);
        assertThat(cache.get("last").join()).isEqualTo("value");
        assertThat(cache.containsKey("last").join()).isTrue();
        cluster.isolate("node-3");
        assertThat(cache.get("last").join()).isNull();
    }

    @Test
    void shouldCommitOneOfCompetingTransactions() {
        start(3);
        on("node-1").map("m").put("stock", "1");
        List<CompletableFuture<Boolean>> commits = new ArrayList<>();
        for (String node : cluster.nodes()) {
            SharedState state = on(node);
            SharedMap<String, String> map = state.map("m");
            SharedTransaction transaction = state.transaction()
                    .ifEquals(map, "stock", "1")
                    .put(map, "stock", "0")
                    .add(state.counter("sold"), 1);
            commits.add(atOnce(transaction::commitAsync));
            assertThat(failure(transaction.commitAsync())).isInstanceOf(IllegalStateException.class);
        }
        assertThat(commits.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(true, false, false);
        assertThat(on("node-2").counter("sold").get()).isEqualTo(1);
    }
}
