package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A thread that runs the tasks in its mailbox, in order and one at a time, until it is ended. */
public abstract class Worker implements Environment.Holder {
    /*
     * This is an event loop with flat combining. Waking a thread costs more than most tasks do, so a thread that posts
     * a task may run the mailbox itself, as a "helper".
     *
     * The flag "running" is a lock that is only ever tried. Its holder takes a batch from the mailbox, runs it and
     * calls afterBatch. The lock orders all accesses to the subclass's state, which therefore needs no other
     * synchronization, although different threads touch it.
     *
     *   post                  adds a task, and wakes the worker if it sleeps
     *   postQuietly + help    adds a task, and tries the lock. On success, the caller runs up to three batches.
     *                         Otherwise it returns at once, and leaves the task to the holder
     *
     * No task is stranded, because each holder checks the mailbox after it has released the lock. The worker first
     * announces that it sleeps, and then checks. A helper passes on what is left, and wakes the worker if afterBatch
     * has named an earlier deadline than the one for which the worker sleeps. A worker that finds the lock taken sleeps
     * with an exponential backoff.
     *
     * An exception in a helper is passed to the worker, and ends it. At its end, the worker takes the lock for good, so
     * that no helper follows. Its last steps are allocated in advance and retried, because the cause may be an
     * OutOfMemoryError.
     *
     * The loop itself is in ManagedThread: turn() does one iteration and returns the time to sleep. A simulation can
     * therefore run a worker without a thread.
     */

    /** A task that runs a {@link Runnable}. */
    public static final class RunnableTask extends Task {
        private final Runnable task;

        public RunnableTask(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            task.run();
        }
    }

    private static final Logger LOG = Loggers.of(Worker.class);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long EXIT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int LAST_ATTEMPTS = 10;

    /** A helping thread has work of its own, to which it returns after this many batches. */
    private static final int HELPED_BATCHES = 3;
    /** Time after which this thread checks whether a helping thread has finished, which normally takes far less. */
    private static final long HELPED_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Maximal delay with which this thread may wake for work that a helping thread has found to be due. */
    private static final long EARLY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    protected final Environment environment;
    private final Mailbox mailbox;
    private final AtomicBoolean running = new AtomicBoolean();
    private final ManagedThread thread;
    private volatile boolean ending;
    private volatile boolean killed;
    private volatile @Nullable Throwable helperFailure;
    private volatile Consumer<Throwable> whenFailed = e -> {};
    private volatile Runnable whenNoMemory = () -> {};
    /** The error that has ended the thread. */
    private @Nullable Throwable failure;
    // Created in advance, because there may be no memory for them when they are needed.
    private final Runnable report = this::report;
    private final Runnable closeMailbox = this::closeMailbox;
    private final Runnable ended = this::ended;
    /** Time at which the thread wakes by itself. */
    private volatile long asleepUntilNanos;
    /** Whether the thread that holds {@link #running} is a helping one. */
    private boolean helped;

    // Used only by this thread.
    private boolean slept;
    /** Whether this thread holds {@link #running} for good. */
    private boolean keepsRunning;
    /** Length of the last wait for a helping thread, and the number of steps at its beginning. */
    private long helpedNanos = HELPED_NANOS;

    private long helpedSteps = -1;

    public Worker(Environment environment, String name) {
        this(environment, name, false);
    }

    /**
     * Creates a worker. If it is watched, {@link #heldUp} reaches all waiting tasks, including those that the thread
     * has already taken.
     */
    public Worker(Environment environment, String name, boolean watched) {
        this.environment = environment;
        thread = environment.newLoop(name, this::turn);
        mailbox = new Mailbox(thread, watched);
    }

    @Override
    public final Environment environment() {
        return environment;
    }

    public final void start() {
        thread.start();
    }

    /** Posts a task; returns false after the end. Any thread. */
    public final boolean post(Task task) {
        return mailbox.post(task);
    }

    /**
     * Posts a task without waking the thread. The caller must call {@link #help} soon. Returns false after the end. Any
     * thread.
     */
    public final boolean postQuietly(Task task) {
        return mailbox.postQuietly(task);
    }

    /** Returns whether there are waiting tasks. Any thread. */
    public final boolean hasTasks() {
        return mailbox.hasTasks();
    }

    /**
     * Runs the waiting tasks on the calling thread, unless another thread is running them and will find the rest as
     * well. If tasks continue to arrive, they are soon {@linkplain #passOnTasks passed on}. Must not be called by a
     * thread that this one waits for.
     */
    public final void help() {
        help(false);
    }

    /** Does the same as {@link #help()} if all waiting tasks are {@linkplain Task#isLight light}, or else wakes. */
    public final void helpIfLight() {
        help(true);
    }

    private void help(boolean onlyLight) {
        if (!mailbox.hasTasks()) {
            return;
        }
        if (mustEnd()) {
            mailbox.wake();
            return;
        }
        if (!running.compareAndSet(false, true)) {
            return;
        }
        boolean stoodIn = mailbox.standIn();
        long sleepNanos = 0;
        helped = true;
        try {
            boolean any;
            int batches = 0;
            do {
                any = onlyLight ? mailbox.runIfLight() : mailbox.runAll();
                sleepNanos = afterBatch(any);
            } while (any && ++batches < HELPED_BATCHES && mailbox.hasTasks() && !killed);
        } catch (RuntimeException | Error e) {
            helperFailure = e; // ends this worker's thread, as if the error had occurred there
        } finally {
            helped = false;
            running.set(false);
        }
        if (stoodIn) {
            mailbox.sleeps();
            passOnTasks();
        } else {
            wakeForTasks(); // the thread may have waited for this one, and be asleep by now
        }
        boolean due =
                sleepNanos < IDLE_NANOS && environment.nanoTime() + sleepNanos + EARLY_NANOS - asleepUntilNanos < 0;
        if (due || mustEnd()) {
            mailbox.wake();
        }
        afterHelp();
    }

    private boolean mustEnd() {
        return ending || killed || helperFailure != null;
    }

    /** Sets the action that runs on this thread if an error ends it. Call it before the start. */
    public final void whenFailed(Consumer<Throwable> action) {
        whenFailed = action;
    }

    /**
     * Sets the action that runs on this thread each time one of its last steps fails for lack of memory. The action
     * must not allocate. Call it before the start.
     */
    public final void whenNoMemory(Runnable action) {
        whenNoMemory = action;
    }

    /** Notes that a part of a task is done. On this thread. */
    public final void step() {
        mailbox.step();
    }

    /** Returns a number that changes whenever a task or a part of one is done. Any thread. */
    public final long steps() {
        return mailbox.steps();
    }

    /** Returns whether tasks are being run, by this thread or a helping one. Any thread. */
    public final boolean isAtWork() {
        return running.get();
    }

    /** Lets the waiting tasks handle what cannot wait; see {@link Task#heldUp}. */
    public final void heldUp(boolean forGood) {
        mailbox.heldUp(forGood);
    }

    public final ManagedThread thread() {
        return thread;
    }

    /**
     * Returns whether the thread sleeps and no other thread runs tasks in its place. A caller that has posted a task
     * quietly must then make sure that it is run. Any thread.
     */
    public final boolean sleeps() {
        return mailbox.consumerSleeps();
    }

    /** Wakes the thread if it sleeps and there are waiting tasks. Any thread. */
    public final void wakeForTasks() {
        if (mailbox.hasTasks()) {
            mailbox.wake();
        }
    }

    /** Runs the task on this thread, after all earlier ones; returns false after the end. */
    public final boolean tryRun(Runnable task) {
        return mailbox.post(new RunnableTask(task));
    }

    public final boolean isCurrentThread() {
        return thread.isCurrent();
    }

    /** Ends the thread after all waiting tasks. */
    public final void end() {
        ending = true;
        wake();
    }

    /** Ends the thread without running the waiting tasks, as a crash of the process would. */
    public final void kill() {
        killed = true;
        wake();
    }

    public final boolean killed() {
        return killed;
    }

    private void wake() {
        tryRun(() -> {});
    }

    /**
     * Returns whether application code on this thread has called {@link System#exit}, and therefore waits for the
     * shutdown hooks.
     */
    public final boolean isInSystemExit() {
        return thread.isInSystemExit();
    }

    /** Waits for the end of the thread; returns false if it does not end in time, or cannot end. */
    public boolean join(long millis) {
        if (isCurrentThread()) {
            return false;
        }
        boolean interrupted = false;
        long deadline = environment.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (thread.isAlive() && !isInSystemExit()) {
            long left = deadline - environment.nanoTime();
            if (left <= 0) {
                LOG.warn("Thread {} has not ended within {} ms", thread.name(), millis);
                break;
            }
            try {
                thread.join(Math.min(left, EXIT_CHECK_NANOS));
            } catch (InterruptedException e) {
                interrupted = true; // closing continues; the flag is restored at the end
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }

    private long turn() {
        try {
            long sleepNanos = work();
            if (sleepNanos != ManagedThread.END) {
                return sleepNanos;
            }
            finish();
        } catch (Throwable e) { // may be a checked exception that was thrown unchecked
            killed = true;
            failure = e;
            excludeHelpers();
            retryOnOutOfMemory(report);
            retryOnOutOfMemory(closeMailbox);
        }
        retryOnOutOfMemory(ended);
        return ManagedThread.END;
    }

    private void report() {
        Throwable e = Objects.requireNonNull(failure, "failure");
        whenFailed.accept(e);
        LOG.error("Thread {} has ended, and with it all groups of this node stop", thread.name(), e);
    }

    private void closeMailbox() {
        if (answersAfterFailure()) {
            mailbox.closeAfterFailure();
        } else {
            mailbox.discard();
        }
    }

    /**
     * Runs one of the last steps of this thread. If there is not enough memory for it, it is repeated until there is,
     * or until the node is closed. Any step may need memory, if only for a string literal that is used for the first
     * time, so {@link #whenNoMemory} does what cannot wait.
     */
    private void retryOnOutOfMemory(Runnable step) {
        for (int attempt = 1; ; attempt++) {
            try {
                step.run();
                return;
            } catch (OutOfMemoryError e) {
                whenNoMemory.run();
                if (ending && attempt >= LAST_ATTEMPTS) {
                    return;
                }
            } catch (LinkageError | InternalError e) { // code could not be linked, probably for lack of memory
                whenNoMemory.run();
                if (attempt >= LAST_ATTEMPTS) {
                    return;
                }
            }
            environment.park(AGAIN_NANOS);
        }
    }

    /** Runs the waiting tasks once. Returns the time for which the thread may sleep, or {@link ManagedThread#END}. */
    private long work() {
        if (slept) {
            slept = false;
            mailbox.woke();
        }
        if (killed) {
            return ManagedThread.END;
        }
        if (!running.compareAndSet(false, true)) {
            long nanos = nextHelpedNanos();
            fallAsleep(nanos);
            return running.get() ? nanos : 0;
        }
        boolean any;
        long sleepNanos;
        try {
            rethrow(helperFailure);
            any = mailbox.runAll();
            sleepNanos = Math.max(0, Math.min(afterBatch(any), IDLE_NANOS));
        } finally {
            running.set(false);
        }
        if (any) {
            return 0;
        } else if (ending) {
            return ManagedThread.END;
        }
        fallAsleep(sleepNanos);
        return mailbox.hasTasks() ? 0 : sleepNanos;
    }

    private void fallAsleep(long nanos) {
        asleepUntilNanos = environment.nanoTime() + nanos;
        slept = true;
        mailbox.sleeps();
    }

    /**
     * Returns how long to wait for a helping thread. The time doubles while that thread is blocked in one task, because
     * it wakes this one at its end if there is something to do.
     */
    private long nextHelpedNanos() {
        long steps = mailbox.steps();
        helpedNanos = steps == helpedSteps ? Math.min(2 * helpedNanos, IDLE_NANOS) : HELPED_NANOS;
        helpedSteps = steps;
        return helpedNanos;
    }

    private void finish() {
        excludeHelpers();
        if (killed) {
            mailbox.discard();
        } else {
            mailbox.close();
            afterBatch(true);
        }
    }

    /** Takes over the execution of tasks for good, so that no other thread can help. */
    private void excludeHelpers() {
        while (!keepsRunning && !running.compareAndSet(false, true)) {
            environment.park(Math.min(nextHelpedNanos(), AGAIN_NANOS));
        }
        keepsRunning = true;
    }

    private static void rethrow(@Nullable Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure instanceof RuntimeException exception) {
            throw exception;
        }
    }

    /**
     * Called after all waiting tasks were run. Does what is due, and returns the time in nanoseconds until there is
     * something else to do.
     */
    public abstract long afterBatch(boolean any);

    /**
     * Returns whether the waiting tasks are still run after an error has ended the thread. This is safe for tasks that
     * find everything stopped and only answer callers.
     */
    public boolean answersAfterFailure() {
        return false;
    }

    /** Returns whether a helping thread runs the present task, so that {@link #afterHelp} will follow. */
    protected final boolean isHelped() {
        return helped;
    }

    /** Makes sure that the tasks are run which a helping thread has left. */
    protected void passOnTasks() {
        wakeForTasks();
    }

    /** Called on a thread that has helped, when it no longer keeps others from running tasks. */
    protected void afterHelp() {}

    /** Called as the last action on the thread. */
    public void ended() {}
}
