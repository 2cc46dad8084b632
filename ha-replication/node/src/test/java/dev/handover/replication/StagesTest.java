package dev.handover.replication;

import static dev.handover.replication.InSimulation.threadNames;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.OverloadedException;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.threads.Delivery;
import dev.handover.replication.internal.threads.StageThreads;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedLog;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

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
        assertThat(Delivery.then(session.submit(bytes("x")), answer -> answer.thenApply(any -> 1))
                        .join())
                .isOne();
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
    void shouldAddThreadsAndLogTheCauseWhenAllStagesWaitForOtherFutures() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger("dev.handover");
        logger.addAppender(lines);
        try {
            List<CompletableFuture<Void>> all = beforeAnswers(() -> IntStream.range(0, 300)
                    .mapToObj(i -> log.read(Consistency.LOCAL, () -> 1).thenRun(i < 299 ? go::pass : go::open))
                    .toList());
            Await.until("all end", Duration.ofSeconds(3), () -> all.stream().allMatch(CompletableFuture::isDone));
            all.forEach(CompletableFuture::join);
        } finally {
            logger.detachAppender(lines);
        }
        assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("have blocked all 256 threads"));
    }

    @Test
    void shouldRefuseCallsWhileStagesBlockFarTooManyThreads() {
        beforeAnswers(() -> IntStream.range(0, 4 * StageThreads.MAX)
                .mapToObj(i -> log.read(Consistency.LOCAL, () -> 1).thenRun(go::pass))
                .toList());
        Await.until(
                "refused", Duration.ofSeconds(9), () -> log.submit(bytes("x")).isCompletedExceptionally());
        assertThatThrownBy(log.submit(bytes("x"))::join)
                .hasCauseInstanceOf(OverloadedException.class)
                .hasMessageContaining("stages block");
        go.open();
        Await.until("accepted", () -> !log.submit(bytes("x")).isCompletedExceptionally());
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void shouldEndOtherCallsInTimeBesideAStreamOfSlowStages(int callsInTenMillis) {
        AtomicLong longestMillis = new AtomicLong();
        List<CompletableFuture<?>> others = new ArrayList<>();
        for (int turn = 0; turn < 2400 / callsInTenMillis + 100; turn++) {
            long began = millis();
            others.add(beforeAnswers(() -> {
                for (int i = 0; i < callsInTenMillis; i++) {
                    log.read(Consistency.LOCAL, () -> 1).thenRun(() -> park(3000));
                }
                return log.read(Consistency.LOCAL, () -> 1)
                        .handle((any, refusal) -> longestMillis.accumulateAndGet(millis() - began, Math::max));
            }));
            park(10);
        }
        others.forEach(CompletableFuture::join);
        assertThat(longestMillis).hasValueLessThan(callsInTenMillis == 3 ? 2500 : 5000);
    }

    @Test
    void shouldNotHoldAFutureBehindAllStagesOfAnotherThread() {
        Latch submitted = new Latch();
        CompletableFuture<Long> other = beforeAnswers(() -> {
            applier().deliveries().threads().execute(() -> {
                for (int i = 0; i < 3000; i++) {
                    log.read(Consistency.LOCAL, () -> 1).thenRun(go::pass);
                }
                submitted.open();
            });
            submitted.pass();
            long began = millis();
            return log.submit(bytes("x")).thenApply(any -> millis() - began);
        });
        assertThat(other.join()).isLessThan(1500);
    }

    private void park(long millis) {
        applier().environment().park(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void shouldWakeAWaitingThreadWhenAnotherOneHasCompletedItsFuture() {
        CompletableFuture<Integer> direct = new CompletableFuture<>();
        CompletableFuture<Integer> copy = applier().deliveries().deliver(direct);
        applier().deliveries().threads().execute(() -> {
            applier().environment().park(TimeUnit.MILLISECONDS.toNanos(50)); // until the test's thread waits
            direct.thenRun(copy::join); // runs before the copy is notified
            direct.complete(1);
        });
        long began = millis();
        assertThat(copy).succeedsWithin(LONG).isEqualTo(1);
        assertThat(millis() - began).isLessThan(100);
    }

    @Test
    void shouldCompleteTheFuturesThatAWrapperOfTheLogKeeps() {
        List<CompletableFuture<?>> kept = new ArrayList<>();
        AtomicInteger released = new AtomicInteger();
        ReplicatedLog wrapper = (ReplicatedLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicatedLog.class}, (proxy, method, arguments) -> {
                    if (method.isDefault()) {
                        return InvocationHandler.invokeDefault(proxy, method, arguments);
                    }
                    CompletableFuture<byte[]> future = log.submit((byte[]) arguments[0]);
                    if (kept.size() % 2 == 0) {
                        future.whenComplete((result, failure) -> released.incrementAndGet());
                    }
                    kept.add(future);
                    return future;
                });
        Codec<String> text = Codec.text(value -> value, value -> value);
        for (int i = 0; i < 2; i++) {
            TypedLog.of(wrapper, text, text).submit("x").handle((any, e) -> 1).join();
        }
        for (int i = 0; i < 2; i++) {
            wrapper.submit(ByteBuffer.allocate(1), (result, failure) -> {});
        }
        Await.until("all complete", () -> released.get() == 2 && kept.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void shouldCompleteTheFuturesOfASessionInOrderAndSoonBehindManySlowStages() {
        Session session = log.openSession().join();
        List<CompletableFuture<?>> all = new ArrayList<>();
        AtomicInteger early = new AtomicInteger();
        beforeAnswers(() -> {
            for (int i = 0; i < 1000; i++) {
                List<CompletableFuture<?>> earlier = List.copyOf(all);
                all.add(session.submit(bytes("x")));
                all.get(i).thenRun(() -> {
                    early.addAndGet(earlier.stream().allMatch(CompletableFuture::isDone) ? 0 : 1);
                    applier().environment().park(TimeUnit.MILLISECONDS.toNanos(80));
                });
            }
            return all;
        });
        assertThat(session.submit(bytes("y"))).succeedsWithin(Duration.ofSeconds(3));
        assertThat(early).hasValue(0);
    }

    @Test
    void shouldCountFuturesThatWaitForStagesAsPending() throws Exception {
        cluster.close();
        try (TestCluster small = new TestCluster()) {
            small.settings = builder -> builder.maxPendingCommands(5);
            TestCluster.Running a = small.startInSync("a").get(0);
            node = a.node();
            Session session = a.log().openSession().join();
            session.submit(bytes("opens it")).join();
            beforeAnswers(() -> session.submit(bytes("x")).thenRun(go::pass));
            for (int i = 0; i < 5; i++) {
                applier().environment().park(TimeUnit.MILLISECONDS.toNanos(10));
                assertThat(session.submit(bytes("x"))).isNotDone();
            }
            applier().environment().park(TimeUnit.MILLISECONDS.toNanos(10));
            List<CompletableFuture<?>> refused =
                    List.of(session.submit(bytes("x")), a.log().query(bytes("")));
            go.open();
            refused.forEach(future -> assertThatThrownBy(future::join).hasCauseInstanceOf(OverloadedException.class));
            applier().environment().park(TimeUnit.MILLISECONDS.toNanos(10));
            assertThat(session.submit(bytes("x"))).succeedsWithin(LONG);
        }
    }

    @Test
    void shouldNotWaitForAThreadThatHasLongBeenBlocked() {
        beforeAnswers(() -> log.read(Consistency.LOCAL, () -> 1).thenRun(go::pass));
        applier().environment().park(TimeUnit.MILLISECONDS.toNanos(10));
        long began = millis();
        for (int i = 0; i < 50; i++) {
            beforeAnswers(() -> log.read(Consistency.LOCAL, () -> 1).thenRun(() -> {}))
                    .join();
        }
        assertThat(millis() - began).isLessThan(25);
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
