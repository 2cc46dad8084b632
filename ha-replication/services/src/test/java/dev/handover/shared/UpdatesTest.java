package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.HandoverException;
import dev.handover.OverloadedException;
import dev.handover.Tier;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls of {@code compute} end within their time-out, and every instance gets its turn. */
@Timeout(120)
class UpdatesTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private InMemoryCluster<StateMachine> cluster;

    private void start(int nodes, int timeoutSeconds) {
        cluster = InMemoryCluster.start(
                nodes,
                SharedState::stateMachine,
                builder -> builder.commandTimeout(Duration.ofSeconds(timeoutSeconds)));
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        cluster.close();
    }

    private SharedState on(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    @Test
    void shouldEndAWaitForTheTurnAtAnInterruptAndLetOtherKeysPass() throws Exception {
        start(1, 20);
        SharedState state = on("node-1");
        CompletableFuture<String> value = new CompletableFuture<>();
        Future<String> slow = threads.submit(() -> state.map("m").compute("k", old -> value.join()));
        Await.until("the first call runs", () -> value.getNumberOfDependents() == 1);
        for (int i = 0; i < 100; i++) {
            assertThat(state.map("m").compute("k" + i, old -> null)).isNull();
        }

        CompletableFuture<Thread> caller = new CompletableFuture<>();
        Future<String> waiting = threads.submit(() -> {
            caller.complete(Thread.currentThread());
            return state.map("m").compute("k", old -> "second");
        });
        Await.until("the second call waits", () -> caller.get().getState() == Thread.State.TIMED_WAITING);
        caller.get().interrupt();
        assertThatThrownBy(waiting::get)
                .hasCauseInstanceOf(OverloadedException.class)
                .hasMessageContaining("'k' was not changed: this thread was interrupted");

        value.complete("first");
        assertThat(slow.get()).isEqualTo("first");
        assertThat(state.updates().keysInUse()).isZero();
    }

    /** One after the other, they would take a minute. */
    @Test
    @Tag(Tier.SYSTEM)
    void shouldFailAllCallsTogetherWhenTheGroupDoesNotAnswer() throws Exception {
        start(3, 2);
        SharedMap<String, String> map = on("node-3").map("m");
        map.put("k", "");
        cluster.isolate("node-3");
        List<Future<String>> calls = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            calls.add(threads.submit(() -> map.compute("k", old -> old + "x")));
        }
        threads.shutdown();
        assertThat(threads.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
        calls.forEach(call -> assertThatThrownBy(call::get).hasCauseInstanceOf(HandoverException.class));
    }

    @Test
    @Tag(Tier.SYSTEM)
    void shouldEndACallThatLosesEveryConflict() {
        start(1, 2);
        SharedMap<String, String> map = on("node-1").map("m");
        assertThatThrownBy(() -> map.compute("k", old -> {
                    map.put("k", "faster");
                    return "slower";
                }))
                .isInstanceOf(HandoverException.class);
        assertThat(map.get("k")).isEqualTo("faster");
    }

    @Test
    void shouldGiveASlowFollowerItsTurnBesideABusyLeader() throws Exception {
        start(2, 20);
        AtomicBoolean done = new AtomicBoolean();
        AtomicInteger calls = new AtomicInteger();
        SharedMap<String, String> leader = on("node-1").map("m");
        Future<?> busy = threads.submit(() -> {
            for (; !done.get(); calls.incrementAndGet()) {
                leader.compute("k", UpdatesTest::next);
            }
        });
        Await.until("the leader is busy", () -> calls.get() > 0);
        AtomicInteger runs = new AtomicInteger();
        for (int i = 0; i < 10; i++) {
            on("node-2").map("m").compute("k", old -> {
                runs.incrementAndGet();
                assertThat(on("node-2").status().locks()).isEmpty();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)); // far slower than the leader's calls
                return next(old);
            });
        }
        done.set(true);
        busy.get();
        assertThat(runs).hasValueLessThanOrEqualTo(10 * 5);
        assertThat(leader.get("k")).isEqualTo(String.valueOf(calls.get() + 10));
    }

    private static String next(String number) {
        return String.valueOf(number == null ? 1 : Long.parseLong(number) + 1);
    }
}
