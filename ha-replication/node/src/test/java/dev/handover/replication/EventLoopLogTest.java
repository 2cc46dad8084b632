package dev.handover.replication;

import static dev.handover.replication.InSimulation.newExecutor;
import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.InSimulation.threadName;
import static dev.handover.replication.TestCluster.bytes;
import static dev.handover.replication.TestCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.calls.EventLoopPort;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Simulated
@Timeout(60)
class EventLoopLogTest {
    private static final int BURST = 200;

    private final TestCluster cluster = new TestCluster();
    private final ExecutorService thread = newExecutor("event-loop");
    private final AtomicInteger tasks = new AtomicInteger();
    private final Executor eventLoop = task -> {
        tasks.incrementAndGet();
        thread.execute(task);
    };
    private final BooleanSupplier there = () -> threadName().equals("event-loop");

    @AfterEach
    void close() {
        cluster.close();
        thread.shutdownNow();
    }

    /** The wake-ups of both directions are what this is for. */
    @Test
    void shouldWakeTheEventLoopOnceForWhatEndsTogether() throws Exception {
        Latch go = new Latch();
        cluster.machines = () -> new TestCluster.WaitingJournal(go);
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        EventLoopLog own = log.onEventLoop(eventLoop);
        CompletableFuture<byte[]> first = own.submit(bytes("first"));
        long before = log.status().commitIndex();
        AtomicInteger answered = new AtomicInteger();
        List<Boolean> onIt = new ArrayList<>(); // of the event loop
        CompletableFuture<Integer> turn = InSimulation.<Integer>newFuture()
                .completeAsync(
                        () -> {
                            int tasksBefore = tasks.get();
                            for (int i = 0; i < BURST; i++) {
                                own.submit(ByteBuffer.wrap(bytes("n" + i)), (result, failure) -> {
                                    onIt.add(there.getAsBoolean() && failure == null);
                                    answered.incrementAndGet();
                                });
                            }
                            return tasks.get() - tasksBefore;
                        },
                        thread);
        assertThat(turn.get(20, TimeUnit.SECONDS))
                .as("tasks for a turn's commands")
                .isEqualTo(1);
        Await.until(() -> log.status().toString(), () -> log.status().commitIndex() >= before + BURST);
        int tasksBefore = tasks.get();
        go.open();
        first.get(20, TimeUnit.SECONDS);
        Await.until(answered::toString, () -> answered.get() == BURST);
        assertThat(tasks.get() - tasksBefore).as("tasks for all answers").isLessThan(BURST / 4);
        assertThat(onIt).hasSize(BURST).containsOnly(true);
    }

    @Test
    void shouldSetOutInPortionsInALongTurn() throws Exception {
        AtomicInteger steps = new AtomicInteger();
        NodeLoop loop =
                new NodeLoop(TestEnvironment.current(), "loop", ProtocolOptions.defaults(), 0, group -> null, task -> {
                    steps.incrementAndGet();
                    return true;
                });
        loop.start();
        try {
            Await.until("the loop's thread", loop::sleeps);
            List<Runnable> afterwards = new ArrayList<>();
            EventLoopPort port = new EventLoopPort(loop, new Applier("applier", loop, () -> {}), afterwards::add);
            for (int i = 1; i <= EventLoopPort.PORTION; i++) {
                assertThat(steps.get()).isZero();
                loop.postQuietly(new Worker.RunnableTask(() -> {}));
                port.stepAfterTurn();
            }
            assertThat(steps.get()).isOne();
            assertThat(afterwards).hasSize(1);
        } finally {
            loop.end();
            loop.join(10_000);
        }
    }

    @Test
    void shouldAnswerOnTheEventLoopOfAnyNode() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        for (Running node : nodes) {
            EventLoopLog own = node.log().onEventLoop(eventLoop);
            CompletableFuture<Boolean> written = newFuture();
            CompletableFuture<Boolean> read = newFuture();
            thread.execute(() -> own.submit(bytes("one")).whenComplete((result, failure) -> {
                written.complete(there.getAsBoolean() && failure == null);
                own.read(Consistency.LINEARIZABLE, () -> node.journal().commands.size())
                        .whenComplete((size, none) -> read.complete(there.getAsBoolean() && size > 0));
            }));
            assertThat(written.get(20, TimeUnit.SECONDS)).isTrue();
            assertThat(read.get(20, TimeUnit.SECONDS)).isTrue();
            assertThat(own.read(Consistency.LOCAL, () -> "now").get(20, TimeUnit.SECONDS))
                    .isEqualTo("now");
        }
    }

    @Test
    void shouldTellOfFailures() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        EventLoopLog own = nodes.get(1).log().onEventLoop(eventLoop);
        own.submit(bytes("one")).get(20, TimeUnit.SECONDS);
        nodes.get(1).log().close();
        for (CompletableFuture<?> late :
                List.of(own.submit(bytes("late")), own.read(Consistency.LINEARIZABLE, () -> "late"))) {
            assertThat(late)
                    .failsWithin(20, TimeUnit.SECONDS)
                    .withThrowableThat()
                    .withMessageContaining("closed");
        }
    }

    /** Nobody's answer is lost because his server stops. */
    @Test
    void shouldAnswerWhenTheEventLoopIsOver() throws Exception {
        ReplicatedLog log = cluster.startInSync("a").get(0).log();
        for (EventLoopLog own : List.of(log.onEventLoop(eventLoop), new HandingBackLog(log, eventLoop))) {
            thread.shutdown();
            assertThat(text(own.submit(bytes("one")).get(20, TimeUnit.SECONDS))).isNotEmpty();
            CompletableFuture<byte[]> called = newFuture();
            own.submit(ByteBuffer.wrap(bytes("two")), (result, failure) -> called.complete(result));
            assertThat(text(called.get(20, TimeUnit.SECONDS))).isNotEmpty();
            assertThat(own.read(Consistency.LINEARIZABLE, () -> "now").get(20, TimeUnit.SECONDS))
                    .isEqualTo("now");
        }
    }
}
