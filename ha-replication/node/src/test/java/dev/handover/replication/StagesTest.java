package dev.handover.replication;

import static dev.handover.replication.InSimulation.threadNames;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.threads.StageThreads;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The application's stages run on threads of their own, where they may block. */
@Simulated
@Timeout(120)
class StagesTest {
    private final TestCluster cluster = new TestCluster();
    private final Latch go = new Latch();
    private HaNode node;
    private ReplicatedLog log;

    @BeforeEach
    void start() throws Exception {
        cluster.settings = builder -> builder.commandTimeout(Duration.ofSeconds(5));
        TestCluster.Running a = cluster.startInSync("a").get(0);
        node = a.node();
        log = a.log();
        log.submit(bytes("opens a session")).join();
    }

    @AfterEach
    void close() {
        go.open();
        cluster.close();
    }

    private Applier applier() {
        return node.internals().runtime().applier();
    }

    private boolean isStageThread() {
        return applier().deliveries().threads().isCurrentThread();
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(applier().environment().nanoTime());
    }

    /** No answer arrives before the calls have returned, so their stages are attached in time. */
    private <T> T beforeAnswers(Supplier<T> calls) {
        Latch held = new Latch();
        Latch attached = new Latch();
        applier().run(() -> {
            held.open();
            attached.pass();
        });
        held.pass();
        try {
            return calls.get();
        } finally {
            attached.open();
        }
    }

    private static List<String> stageThreads() {
        return threadNames().stream().filter(name -> name.contains("-stage-")).toList();
    }

    @Test
    void shouldRunTheStagesOfEveryFutureWhereTheyMayWait() {
        Session session = log.openSession().join();
        Codec<String> text = Codec.text(value -> value, value -> value);
        Map<String, Supplier<CompletableFuture<?>>> calls = new LinkedHashMap<>();
        calls.put("submit", () -> log.submit(bytes("x")));
        calls.put("session", () -> session.submit(bytes("x")));
        calls.put("session's read", () -> session.read(() -> 1));
        calls.put("typed", () -> TypedLog.of(log, text, text).submit("x"));
        calls.put("query", () -> log.query(bytes("")));
        calls.put("local read", () -> log.read(Consistency.LOCAL, () -> 1));
        calls.put(
                "failing read",
                () -> log.read(Consistency.LOCAL, () -> List.of().get(0)));
        calls.put("bounded read", () -> log.read(Duration.ofSeconds(9), () -> 1));
        calls.put("time-out", () -> log.read(new LogPosition(session.position().lineage(), 999), () -> 1));
        calls.put("snapshot", log::snapshot);
        calls.put("awaitInSync", () -> log.awaitInSync(LONG));
        calls.put("awaitLeader", () -> log.awaitLeader(LONG));
        calls.put("handOver", log::handOver);
        calls.put("transferTo", () -> log.transferTo(NodeId.of("z")));
        calls.put("admitMember", () -> log.admitMember(NodeId.of("z")));
        calls.put("confirmedAsync", () -> log.leadership().confirmedAsync());
        calls.put("alive", node::alive);
        calls.put("drain", () -> node.drain(Duration.ofSeconds(1)));
        calls.forEach((name, call) -> assertThat(beforeAnswers(() -> call.get().handle((result, failure) -> {
                    log.submit(bytes("waits")).join();
                    return isStageThread();
                })))
                .as(name)
                .succeedsWithin(LONG)
                .isEqualTo(true));
    }

    @Test
    void shouldDelayOtherFuturesByAMillisecondForEachStageThatBlocks() {
        long began = millis();
        CompletableFuture<Long> last = beforeAnswers(() -> {
            for (int i = 0; i < 50; i++) {
                log.read(Consistency.LOCAL, () -> 1).thenRun(go::pass);
            }
            return log.read(Consistency.LOCAL, () -> 1).thenApply(any -> millis());
        });
        assertThat(last.join() - began).isLessThan(75);
    }

    @Test
    void shouldCompleteABatchWithoutAThreadForEachFutureAndEndIdleThreads() {
        List<CompletableFuture<?>> all = beforeAnswers(() -> IntStream.range(0, 200)
                .<CompletableFuture<?>>mapToObj(i -> log.submit(bytes("x")).thenApply(TestCluster::text))
                .toList());
        all.forEach(CompletableFuture::join);
        assertThat(stageThreads()).hasSizeBetween(1, 2);
        Await.until("they end", () -> stageThreads().isEmpty());
    }

    @Test
    void shouldNeedNoThreadForABlockingCaller() throws Exception {
        Await.until("no thread is left", () -> stageThreads().isEmpty());
        Session session = log.openSession().join();
        log.submit(bytes("x")).join();
        session.submit(bytes("x")).get();
        session.submit(bytes("x")).get(5, TimeUnit.SECONDS);
        assertThat(log.leadership().confirmed(LONG)).isNotNull();
        assertThat(stageThreads()).isEmpty();
    }

    @Test
    void shouldRunTheSlowStagesOfASessionInOrderAndOvertakeOneThatBlocks() {
        Session session = log.openSession().join();
        List<Integer> order = new CopyOnWriteArrayList<>();
        List<CompletableFuture<?>> all = beforeAnswers(() -> IntStream.range(0, 40)
                .<CompletableFuture<?>>mapToObj(i -> session.submit(bytes("x")).thenRun(() -> {
                    applier().environment().park(TimeUnit.MILLISECONDS.toNanos(40 - i));
                    order.add(i);
                }))
                .toList());
        all.forEach(CompletableFuture::join);
        assertThat(order).hasSize(40).isSorted();

        long began = millis();
        CompletableFuture<Long> next = beforeAnswers(() -> {
            session.submit(bytes("x")).thenRun(go::pass);
            return session.submit(bytes("y")).thenApply(any -> millis());
        });
        assertThat(next.join() - began).isBetween(100L, 230L);
    }

    @Test
    void shouldLetAStageWaitForItsOwnSessionWithoutDelay() {
        Session session = log.openSession().join();
        session.submit(bytes("opens it")).join();
        long began = millis();
        beforeAnswers(() -> session.submit(bytes("x"))
                        .thenApply(any -> text(session.submit(bytes("y")).join())))
                .join();
        assertThat(millis() - began).isLessThan(100);
    }

    @Test
    void shouldBoundTheThreadsAndStillAnswerBlockingCallers() {
        AtomicInteger blocked = new AtomicInteger();
        List<CompletableFuture<?>> all = new ArrayList<>();
        beforeAnswers(() -> all.addAll(IntStream.range(0, StageThreads.MAX + 10)
                .mapToObj(i -> log.read(Consistency.LOCAL, () -> 1).thenRun(() -> {
                    blocked.incrementAndGet();
                    go.pass();
                }))
                .toList()));
        Await.until("all threads block", () -> blocked.get() == StageThreads.MAX);
        assertThat(log.submit(bytes("x"))).succeedsWithin(LONG);
        assertThat(stageThreads()).hasSize(StageThreads.MAX);
        go.open();
        all.forEach(CompletableFuture::join);
    }

    @Test
    void shouldRefuseTheWaitThatWouldLeaveNoThreadForTheAwaitedStages() {
        List<CompletableFuture<String>> all = beforeAnswers(() -> IntStream.range(0, StageThreads.MAX + 10)
                .mapToObj(i -> log.read(Consistency.LOCAL, () -> 1)
                        .thenApply(any -> log.submit(bytes("x"))
                                .thenApply(TestCluster::text)
                                .join())
                        .exceptionally(Throwable::getMessage))
                .toList());
        assertThat(all.stream().map(CompletableFuture::join))
                .filteredOn(result -> result.contains("stages block all 256 threads"))
                .hasSizeBetween(1, 11);
    }

    @Test
    void shouldCloseTheNodeInAStageWithoutWaitingForThatStage() {
        long began = millis();
        CompletableFuture<Boolean> interrupted =
                beforeAnswers(() -> log.submit(bytes("x")).thenApply(any -> {
                    node.close();
                    return Thread.interrupted();
                }));
        assertThat(interrupted.join()).isFalse();
        assertThat(millis() - began).isLessThan(1000);
        assertThat(node.alive()).isCompletedExceptionally();
    }
}
