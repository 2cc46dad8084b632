package dev.handover.internal;

import dev.handover.Registration;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs tasks after a delay, and fails or completes futures at a time limit. These timers replace the timers of
 * {@link CompletableFuture}, which depend on the JDK's common pool: an application that blocks this pool, for example
 * with parallel streams around a slow service, would stop them.
 *
 * <p>One thread waits for the times. It runs no tasks, but passes them to other threads, where they may block. Threads
 * are daemons. They start when they are needed and end after a second without work. May be used by any thread.
 */
public final class Timers implements Executor {
    private static final Logger LOG = Loggers.of(Timers.class);
    /** Maximum number of tasks that may run or block at the same time. Further tasks wait. */
    static final int MAX_THREADS = 256;

    private static final long IDLE_MILLIS = 1000;
    private static final long AGAIN_MILLIS = 100;

    /** Timers for everything that does not need threads of its own. */
    public static final Timers SHARED = new Timers("handover-timer");

    private final String name;
    private final ScheduledThreadPoolExecutor clock;
    private final ThreadPoolExecutor threads;
    private final AtomicBoolean complained = new AtomicBoolean();

    /** A queue that takes a task only if a thread is waiting for one. Otherwise the pool starts another thread. */
    private static final class HandOff extends LinkedTransferQueue<Runnable> {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean offer(Runnable task) {
            return tryTransfer(task);
        }
    }

    /** Creates timers whose tasks cannot delay those of others. {@code name} is the beginning of the threads' names. */
    public Timers(String name) {
        this.name = name;
        clock = new ScheduledThreadPoolExecutor(1, factory(name + "-clock"));
        clock.setRemoveOnCancelPolicy(true);
        clock.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        clock.allowCoreThreadTimeOut(true);
        threads = new ThreadPoolExecutor(
                0,
                MAX_THREADS,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new HandOff(),
                factory(name),
                (task, pool) -> await(task));
    }

    /**
     * Creates threads that inherit nothing from the thread that happens to need them first: neither its thread-local
     * variables, nor its class loader, nor its thread group, whose owner may wait for all threads in it.
     */
    private static ThreadFactory factory(String name) {
        return task -> {
            ThreadGroup top = Thread.currentThread().getThreadGroup();
            while (top != null && top.getParent() != null) {
                top = top.getParent();
            }
            Thread thread = new Thread(top, task, name, 0, false);
            thread.setContextClassLoader(Timers.class.getClassLoader());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Runs the task soon, on a thread where it may block. */
    @Override
    public void execute(Runnable task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (Throwable e) {
                LOG.error("a task of {} failed", name, e);
            }
        });
    }

    /** Runs the task after the delay, on a thread where it may block. */
    public void after(long delay, TimeUnit unit, Runnable task) {
        if (delay <= 0) {
            execute(task);
        } else {
            schedule(delay, unit, task);
        }
    }

    /**
     * Runs the task soon, and again when the delay has passed since it ended, until the registration is closed. It may
     * block without delaying others.
     */
    public Registration every(long delay, TimeUnit unit, Runnable task) {
        Repeated repeated = new Repeated(delay, unit, task);
        execute(repeated);
        return repeated;
    }

    private final class Repeated implements Runnable, Registration {
        private final long delay;
        private final TimeUnit unit;
        /** Null once closed, so that the pending timer does not keep the task's owner in memory. */
        private volatile @Nullable Runnable task;

        Repeated(long delay, TimeUnit unit, Runnable task) {
            this.delay = delay;
            this.unit = unit;
            this.task = task;
        }

        @Override
        public void run() {
            Runnable present = task;
            if (present == null) {
                return;
            }
            try {
                present.run();
            } finally {
                after(delay, unit, this);
            }
        }

        @Override
        public void close() {
            task = null;
        }
    }

    /**
     * Fails the future with a {@link TimeoutException} if it is not completed in time, like {@link
     * CompletableFuture#orTimeout}.
     *
     * @return the same future
     */
    public <T extends @Nullable Object> CompletableFuture<T> orTimeout(
            CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return onTimeout(future, timeout, unit, () -> future.completeExceptionally(new TimeoutException()));
    }

    /**
     * Completes the future with the value if it is not completed in time, like {@link
     * CompletableFuture#completeOnTimeout}.
     *
     * @return the same future
     */
    public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeout, TimeUnit unit) {
        return onTimeout(future, timeout, unit, () -> future.complete(value));
    }

    private <T extends @Nullable Object> CompletableFuture<T> onTimeout(
            CompletableFuture<T> future, long timeout, TimeUnit unit, Runnable end) {
        if (!future.isDone()) {
            Future<?> timer = schedule(timeout, unit, end);
            future.whenComplete((value, failure) -> timer.cancel(false));
        }
        return future;
    }

    /** Returns the number of tasks whose time has not come. */
    int pending() {
        return clock.getQueue().size();
    }

    private Future<?> schedule(long delay, TimeUnit unit, Runnable task) {
        return clock.schedule(() -> passOn(task), delay, unit);
    }

    /** Passes a task on from the clock's thread. */
    private void passOn(Runnable task) {
        try {
            execute(task);
        } catch (OutOfMemoryError e) { // the system allows no further thread now
            clock.schedule(() -> passOn(task), AGAIN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Queues a task because all threads are busy. */
    private void await(Runnable task) {
        if (complained.compareAndSet(false, true)) {
            LOG.warn(
                    "All {} threads named '{}' are busy, so time limits and callbacks are late. Callbacks that block"
                            + " cause this: a thread dump shows where. Run them on an executor of your own"
                            + " (thenApplyAsync). This is logged once",
                    MAX_THREADS,
                    name);
        }
        threads.getQueue().add(task);
        if (threads.getPoolSize() == 0 && threads.getQueue().remove(task)) {
            threads.execute(task); // all threads have ended meanwhile
        }
    }
}
