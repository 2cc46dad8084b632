package dev.handover.takeover.bluegreen;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.takeover.bluegreen.InstanceReport.Task;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the application's hooks one at a time, each for a limited time. Everything except the hooks runs on the
 * instance's loop.
 */
final class HookThread {
    private static final Logger LOG = Loggers.of(HookThread.class);
    private static final Duration CLOSE = Duration.ofSeconds(2);
    /** Time for an interrupted hook to return, so that the next one can begin. */
    private static final Duration HOOK_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration IDLE = Duration.ofMinutes(1);

    private final String label;
    private final LongSupplier nanoTime;
    private final Consumer<Runnable> loop;
    private final ExecutorService executor;
    /** The hook that runs on the thread, until it returns. */
    private @Nullable Run running;
    /** The next hook, which waits for the running one. */
    private @Nullable Run next;

    /**
     * Creates the thread.
     *
     * @param nodeId part of the thread's name
     */
    HookThread(Environment environment, String nodeId, String label, LongSupplier nanoTime, Consumer<Runnable> loop) {
        this.label = label;
        this.nanoTime = nanoTime;
        this.loop = loop;
        executor = environment.newPool("handover-" + nodeId + "-blue-green-hooks", 1, IDLE);
    }

    private final class Run {
        final String what;
        final Duration time;
        final Callable<Task> hook;
        final Consumer<Task> result;

        long deadlineNanos;
        /** Whether its result was reported. The hook itself may still be running. */
        boolean over;

        private boolean interrupted;
        private @Nullable Thread thread;

        Run(String what, Duration time, Callable<Task> hook, Consumer<Task> result) {
            this.what = what;
            this.time = time;
            this.hook = hook;
            this.result = result;
        }

        void allow(Duration longest) {
            deadlineNanos = nanoTime.getAsLong() + longest.toNanos();
        }

        boolean isLate() {
            return !over && nanoTime.getAsLong() - deadlineNanos >= 0;
        }

        void completeOnce(Task ended) {
            if (!over) {
                over = true;
                result.accept(ended);
            }
        }

        /** Interrupts the hook, even if it has not begun. The next hook begins only when this one has returned. */
        synchronized void interrupt() {
            interrupted = true;
            if (thread != null) {
                thread.interrupt();
            }
        }

        private synchronized boolean begin() {
            thread = Thread.currentThread();
            return !interrupted;
        }

        private synchronized void end() {
            thread = null;
        }

        /** Calls the hook, on the hooks' thread. */
        Task call() {
            try {
                return begin() ? hook.call() : Task.failed("the " + what + " was interrupted before it began");
            } catch (Exception | LinkageError | AssertionError | StackOverflowError e) {
                LOG.warn("{} the {} of the application failed", label, what, e);
                return Task.failed("the " + what + " threw " + e);
            } finally {
                end();
            }
        }
    }

    boolean isBusy() {
        return running != null;
    }

    /**
     * Runs a hook and reports the result, at the latest when its time is over. If an interrupted hook has not returned
     * yet, the new hook waits for it.
     */
    void run(String what, Duration time, Callable<Task> hook, Consumer<Task> result) {
        Run run = new Run(what, time, hook, result);
        if (running == null) {
            start(run);
        } else {
            run.allow(time.compareTo(HOOK_TIMEOUT) < 0 ? time : HOOK_TIMEOUT);
            next = run;
        }
    }

    private void start(Run run) {
        running = run;
        run.allow(run.time);
        executor.execute(() -> {
            Task ended = run.call();
            loop.accept(() -> returned(run, ended));
        });
    }

    private void returned(Run run, Task ended) {
        running = null;
        run.completeOnce(ended);
        Run waiting = next;
        if (waiting != null) {
            next = null;
            start(waiting);
        }
    }

    /** Interrupts a hook whose time is over. */
    void tick() {
        Run run = running;
        if (run == null) {
            return;
        }
        if (run.isLate()) {
            run.interrupt();
            run.completeOnce(Task.failed("the " + run.what + " did not end within " + run.time));
        }
        Run waiting = next;
        if (waiting != null && waiting.isLate()) {
            next = null;
            waiting.completeOnce(Task.failed("the " + run.what + " begun earlier has not returned"));
        }
    }

    /** Interrupts the running hook, and removes the waiting one. */
    void cancel(String why) {
        Run run = running;
        Run waiting = next;
        next = null;
        if (run != null && !run.over) {
            run.interrupt();
            run.completeOnce(Task.failed("the " + run.what + " was interrupted: " + why));
        }
        if (waiting != null) {
            waiting.completeOnce(Task.failed("the " + waiting.what + " did not begin: " + why));
        }
    }

    /** Ends the thread. Must not be called on the loop. */
    void close() {
        executor.shutdownNow();
        try {
            if (!executor.awaitTermination(CLOSE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "{} a hook of the application ignores its interruption, and still runs after the close", label);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
