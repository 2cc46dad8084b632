package dev.handover.replication.internal.calls;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.CommandCallback;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.NodeLoop;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects a node with a caller's event loop. Tasks that arrive together cause only one wake-up, in both directions.
 * Any thread.
 */
public final class EventLoopPort implements Answer.Source {
    private static final Logger LOG = Loggers.of(EventLoopPort.class);
    /** Array elements per answer: callback, result, failure. */
    private static final int PLACES = 3;

    private static final int FIRST_ANSWERS = 32;
    private static final int TIMEOUT_SECONDS = 5;
    /**
     * Number of commands after which a turn's commands are sent, so that the node can begin while the turn continues.
     */
    public static final int PORTION = 512;

    private final Environment environment;
    private final NodeLoop loop;
    private final Applier applier;
    private final Executor eventLoop;
    /** The thread on which answers were last given; null before the first. */
    private volatile @Nullable Thread thread;

    /** Commands in the present turn since the last portion was sent. On the event loop. */
    private int submitted;

    private final Runnable turnEnded = this::turnEnded;
    private final AtomicBoolean turnEnds = new AtomicBoolean();

    private final Runnable tell = this::deliverAnswers;
    // Guarded by this.
    private @Nullable Object[] answers = new Object[PLACES * FIRST_ANSWERS];
    private @Nullable Object @Nullable [] spare;
    private int filled;

    public EventLoopPort(NodeLoop loop, Applier applier, Executor eventLoop) {
        environment = loop.environment();
        this.loop = loop;
        this.applier = applier;
        this.eventLoop = eventLoop;
    }

    /** Runs the task on the event loop, or on the calling thread if the event loop refuses it, so no answer is lost. */
    public static void run(Executor eventLoop, Runnable task) {
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException e) { // the event loop was shut down
            task.run();
        } catch (Throwable e) {
            LOG.warn(
                    "An event loop refuses tasks; its callbacks run on thread {}",
                    Thread.currentThread().getName(),
                    e);
            task.run();
        }
    }

    /** Calls the callback, and logs its exceptions. */
    public static void call(CommandCallback callback, byte @Nullable [] result, @Nullable Throwable failure) {
        try {
            callback.ended(result, failure);
        } catch (Throwable e) {
            LOG.error("The callback of a command failed", e);
        }
    }

    public static <T> void complete(CompletableFuture<T> answer, @Nullable T result, @Nullable Throwable failure) {
        if (failure == null) {
            answer.complete(result);
        } else {
            answer.completeExceptionally(failure);
        }
    }

    /**
     * Has the node's event loop process quietly posted commands when the caller's event loop has ended its present
     * turn.
     */
    public void stepAfterTurn() {
        if (++submitted == PORTION) {
            submitted = 0;
            loop.stepSoon();
        }
        if (!turnEnds.compareAndSet(false, true)) {
            return; // the scheduled task will process this command, too
        }
        run(eventLoop, turnEnded);
    }

    private void turnEnded() {
        submitted = 0;
        turnEnds.set(false);
        loop.stepSoon();
    }

    /** Calls the callback on the event loop, together with all others that end in the applier's present batch. */
    public void ended(CommandCallback callback, byte @Nullable [] result, @Nullable Throwable failure) {
        synchronized (this) {
            if (filled == answers.length) {
                answers = Arrays.copyOf(answers, 2 * filled);
            }
            answers[filled] = callback;
            answers[filled + 1] = result;
            answers[filled + 2] = failure;
            filled += PLACES;
            if (filled > PLACES) {
                return; // the first answer has scheduled the task for all
            }
        }
        if (applier.isCurrentThread()) {
            applier.afterAnswers(this);
        } else {
            handBack();
        }
    }

    @Override
    public Environment environment() {
        return environment;
    }

    /** Returns whether a thread identifies the event loop between its tasks. A simulation lends threads to any task. */
    private boolean keepsItsThread() {
        return environment == Environment.SYSTEM;
    }

    @Override
    public void checkMayWait() {
        applier.checkMayWait();
        if (thread == null && keepsItsThread()) {
            findThread();
        }
        if (Thread.currentThread() == thread) {
            throw new IllegalStateException("thread " + Thread.currentThread().getName()
                    + " is the event loop on which this future completes, so it must not wait for it."
                    + " What was submitted goes on. Chain the next step with thenCompose");
        }
    }

    /**
     * Determines the thread of the event loop. If the event loop does not respond in time, the calling thread is
     * assumed to be its thread.
     */
    private void findThread() {
        Thread asking = Thread.currentThread();
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        run(eventLoop, () -> {
            if (Thread.currentThread() != asking) { // otherwise, the executor runs tasks on the calling thread
                thread = Thread.currentThread();
            }
            found.complete(true);
        });
        try {
            environment.get(found, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            thread = asking;
        } catch (InterruptedException e) {
            asking.interrupt(); // ends the wait that follows
        }
    }

    void handBack() {
        run(eventLoop, tell);
    }

    private void deliverAnswers() {
        thread = Thread.currentThread();
        @Nullable Object[] now;
        int end;
        synchronized (this) {
            now = answers;
            end = filled;
            answers = spare == null ? new Object[PLACES * FIRST_ANSWERS] : spare;
            spare = null;
            filled = 0;
        }
        for (int i = 0; i < end; i += PLACES) {
            CommandCallback callback = (CommandCallback) now[i];
            if (callback != null) { // never null
                call(callback, (byte[]) now[i + 1], (Throwable) now[i + 2]);
            }
        }
        if (!keepsItsThread()) {
            thread = null;
        }
        Arrays.fill(now, 0, end, null);
        synchronized (this) {
            spare = now;
        }
    }
}
