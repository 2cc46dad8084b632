package dev.handover.replication;

import static dev.handover.replication.InSimulation.newExecutor;
import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.replication.TestCluster.Journal;
import dev.handover.replication.TestCluster.Running;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Application code that waits for its own node in a callback. */
@Simulated
@Timeout(60)
class CallbacksTest {
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Longer than any test: what ends did not wait for a time-out. */
    private ReplicatedLog log() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofMinutes(2));
        return cluster.startInSync("a").get(0).log();
    }

    /** Returns the result of a function that runs in the callback of a command. */
    static <T> CompletableFuture<T> inCallback(ReplicatedLog log, Function<byte[], T> function) {
        CompletableFuture<byte[]> called = newFuture();
        CompletableFuture<T> future = called.thenApply(function);
        log.submit(ByteBuffer.wrap(bytes("x")), (result, failure) -> called.complete(result));
        return future;
    }

    private static void assertNamesTheMistake(String what, CompletableFuture<?> future) {
        assertThat(future)
                .as(what)
                .failsWithin(LONG)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOf(IllegalStateException.class)
                .withMessageContaining("must not wait")
                .withMessageContaining("thenCompose");
    }

    @Test
    void shouldFailAWaitForTheOwnNodeInACallbackAtOnce() throws Exception {
        ReplicatedLog log = log();
        HaNode node = cluster.running.get("a").node();
        Session session = log.openSession().get(20, TimeUnit.SECONDS);
        Map<String, Function<byte[], Object>> waits = new LinkedHashMap<>();
        waits.put("submit", r -> log.submit(r).join());
        waits.put("get", r -> get(log.submit(r)));
        waits.put("get with a time-out", r -> getWithin(log.submit(r)));
        waits.put("a stage", r -> log.submit(r).thenApply(TestCluster::text).join());
        waits.put(
                "a composed stage", r -> log.submit(r).thenCompose(log::submit).join());
        waits.put("session", r -> session.submit(r).join());
        waits.put(
                "session, composed",
                r -> log.openSession().thenCompose(s -> s.submit(r)).join());
        waits.put("read", r -> log.read(Consistency.LINEARIZABLE, () -> 1).join());
        waits.put("local read", r -> log.read(Consistency.LOCAL, () -> 1).join());
        waits.put("query", r -> log.query(r).join());
        waits.put("bounded query", r -> log.query(r, Duration.ofSeconds(9)).join());
        waits.put("awaitInSync", r -> log.awaitInSync(LONG).join());
        waits.put("snapshot", r -> log.snapshot().join());
        waits.put("handOver", r -> log.handOver().join());
        waits.put("event loop", r -> log.onEventLoop(Runnable::run).submit(r).join());
        waits.put("drain", r -> node.drain(LONG).join());
        waits.put("alive", r -> node.alive().join());
        for (Map.Entry<String, Function<byte[], Object>> wait : waits.entrySet()) {
            assertNamesTheMistake(wait.getKey(), inCallback(log, wait.getValue()));
        }
        assertThat(log.submit(bytes("x"))).succeedsWithin(LONG);
    }

    private static Object get(CompletableFuture<?> future) {
        try {
            return future.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    private static Object getWithin(CompletableFuture<?> future) {
        try {
            return future.get(20, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldFailAWaitInAReadAndInAQuery() throws Exception {
        AtomicReference<ReplicatedLog> own = new AtomicReference<>();
        cluster.machines = () -> new Journal() {
            @Override
            public byte[] query(byte[] query) {
                return own.get().submit(query).join();
            }
        };
        ReplicatedLog log = log();
        own.set(log);
        assertNamesTheMistake(
                "read", log.read(Consistency.LOCAL, () -> log.submit(bytes("r")).join()));
        assertNamesTheMistake("query", log.query(bytes("q")));
        assertThat(log.submit(bytes("x"))).succeedsWithin(LONG);
        assertThat(cluster.running.get("a").journal().commands).contains("r", "q", "x");
    }

    @Test
    void shouldStopOnlyTheReplicaWhoseStateMachineWaits() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        AtomicReference<ReplicatedLog> own = new AtomicReference<>();
        ReplicatedLog waiting = a.node().join(GroupId.of("waiting"), command -> own.get()
                .submit(command.payload())
                .join());
        own.set(waiting);
        CompletableFuture<byte[]> answer = waiting.submit(bytes("x"));
        Await.until("it stops", () -> waiting.status().role() == Role.FAULTED);
        assertThat(waiting.status().fault()).contains("must not wait");
        assertThat(answer).failsWithin(LONG);
        assertThat(a.log().submit(bytes("y"))).succeedsWithin(LONG);
    }

    @Test
    void shouldLetOthersWait() throws Exception {
        ReplicatedLog log = log();
        ExecutorService executor = newExecutor("application");
        try {
            assertThat(log.submit(bytes("x"))
                            .thenApplyAsync(r -> text(log.submit(bytes("y")).join()), executor))
                    .succeedsWithin(LONG)
                    .isEqualTo("2");
            CompletableFuture<String> heard = newFuture();
            log.onStatus(status -> heard.complete(text(log.submit(bytes("z")).join()))); // has a thread of its own
            assertThat(heard).succeedsWithin(LONG);
        } finally {
            executor.shutdownNow();
        }
        assertThat(inCallback(log, r -> log.openSession().join()))
                .as("an answer that is there")
                .succeedsWithin(LONG);
        assertThat(inCallback(log, r -> {
                    CompletableFuture<byte[]> next = log.submit(r);
                    try {
                        return next.get(0, TimeUnit.NANOSECONDS);
                    } catch (TimeoutException e) {
                        return r;
                    } catch (InterruptedException | ExecutionException e) {
                        throw new AssertionError(e);
                    }
                }))
                .as("a look that does not wait")
                .succeedsWithin(LONG);
    }

    @Test
    void shouldSayNoAtOnceWhenALeadershipIsAskedForInACallback() throws Exception {
        ReplicatedLog log = log();
        Await.until("it leads", () -> log.leadership().confirmed(LONG) != null);
        assertThat(inCallback(log, r -> log.leadership().confirmed(LONG) == null))
                .succeedsWithin(Duration.ofSeconds(15))
                .isEqualTo(true);
        assertThat(cluster.store.configuration(GROUP)).isPresent();
    }
}
