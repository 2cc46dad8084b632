package dev.handover.replication.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The turns of the transport's thread, whose part the test's thread plays. */
class TurnTest {
    /** Less than the time after which a worker wakes by itself. */
    private static final Duration SOON = Duration.ofSeconds(5);

    private final Queue<Runnable> turns = new ConcurrentLinkedQueue<>();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private volatile boolean hasThread = true;
    private volatile boolean isBroken;
    private final NodeLoop loop =
            new NodeLoop(Environment.SYSTEM, "test-loop", ProtocolOptions.defaults(), 0, group -> null, this::send);
    private final Applier applier = new Applier("test-applier", loop, () -> note("write"));

    @BeforeEach
    void start() {
        loop.start();
        applier.start();
        Await.until("both sleep", () -> isParked(loop) && isParked(applier));
    }

    private static boolean isParked(Worker worker) {
        return worker.sleeps()
                && Thread.getAllStackTraces().keySet().stream()
                        .filter(thread ->
                                thread.getName().equals(worker.thread().name()))
                        .allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING);
    }

    @AfterEach
    void end() {
        for (Worker worker : List.of(loop, applier)) {
            worker.end();
            assertThat(worker.join(Await.LIMIT.toMillis())).isTrue();
        }
    }

    @Test
    void shouldStepOnceForAllSocketsAndWriteBeforeItWakesCallers() {
        for (String socket : List.of("first", "second")) {
            post(() -> stepAndAnswer(socket));
            loop.received();
        }
        assertThat(done).as("while sockets are read").isEmpty();

        turns.remove().run();

        assertThat(done).containsExactly("step first", "step second", "write", "wake first", "write", "wake second");
        assertThat(turns).isEmpty();
    }

    @Test
    void shouldTakeATurnForAnswersThatAnotherHelperHasLeft() {
        post(() -> stepAndAnswer("sync"));
        loop.help();
        assertThat(done).containsExactly("step sync");

        turns.remove().run();

        assertThat(done).containsExactly("step sync", "write", "wake sync");
    }

    @Test
    void shouldWakeTheApplierIfTheTransportHasNoThread() {
        hasThread = false;
        post(() -> stepAndAnswer("sync"));
        loop.help();

        Await.until("the caller is woken", SOON, () -> done.size() == 2);
        assertThat(done).containsExactly("step sync", "wake sync on test-applier");
    }

    @Test
    void shouldReturnToItsSocketsWhileTasksKeepArriving() {
        CompletableFuture<Void> onOwnThread = new CompletableFuture<>();
        post(new Runnable() {
            @Override
            public void run() {
                if (loop.isCurrentThread()) {
                    onOwnThread.complete(null);
                } else {
                    post(this);
                }
            }
        });
        loop.stepSoon();

        for (int taken = 1; !turns.isEmpty(); taken++) {
            assertThat(taken).isLessThanOrEqualTo(3);
            turns.remove().run();
        }

        Await.until("its own thread takes over", SOON, onOwnThread::isDone);
    }

    @Test
    void shouldTakeTheTurnOnTheDeliveringThreadIfTheTransportHasNoOther() {
        hasThread = false;
        post(() -> stepAndAnswer("first"));

        loop.received();

        assertThat(done).containsExactly("step first", "write", "wake first");
    }

    @Test
    void shouldPassWhatAnotherHelperLeavesToATurn() {
        post(new Runnable() {
            @Override
            public void run() {
                note("step");
                if (done.size() < 4) {
                    post(this);
                }
            }
        });
        loop.help();
        assertThat(done).hasSize(3);

        turns.remove().run();

        assertThat(done).hasSize(4);
    }

    @Test
    void shouldAskForTurnsAgainAfterTheTransportHasThrown() {
        isBroken = true;
        assertThatThrownBy(loop::received).hasMessage("broken");
        isBroken = false;

        loop.received();

        assertThat(turns).hasSize(1);
    }

    @Test
    void shouldStepNoMoreAfterAnErrorInALaterBatch() {
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        loop.whenFailed(failure::complete);
        post(() -> post(() -> {
            post(() -> note(loop.isCurrentThread() ? "answer callers" : "step"));
            throw new AssertionError("halfway");
        }));

        loop.received();
        while (!turns.isEmpty()) {
            turns.remove().run();
        }

        Await.until("the loop has ended", SOON, () -> failure.isDone() && !done.isEmpty());
        assertThat(done).containsExactly("answer callers");
    }

    private boolean send(Runnable turn) {
        if (isBroken) {
            throw new IllegalStateException("broken");
        }
        return hasThread && turns.add(turn);
    }

    private void post(Runnable task) {
        loop.postQuietly(new Worker.RunnableTask(task));
    }

    private void stepAndAnswer(String name) {
        note("step " + name);
        applier.wakeCallers(List.of(() -> note("wake " + name)));
    }

    private void note(String what) {
        done.add(applier.isCurrentThread() ? what + " on test-applier" : what);
    }
}
