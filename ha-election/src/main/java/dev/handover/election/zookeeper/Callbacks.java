package dev.handover.election.zookeeper;

import dev.handover.logging.internal.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Runs the application's code, which means listeners and the stages that it has attached to futures. ZooKeeper's event
 * thread and the store's timer therefore never wait for it, and its interrupts do not end them. There are several
 * threads, so that one callback that blocks does not delay the others. They end when there is nothing to do.
 */
final class Callbacks implements Executor, AutoCloseable {
    private static final Logger LOG = Loggers.of(Callbacks.class);
    private static final int THREADS = 16;
    private static final long IDLE_SECONDS = 5;
    private static final long CLOSE_MILLIS = 2000;

    private final ThreadPoolExecutor pool;

    Callbacks() {
        pool = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> new OwnThread(this, task),
                (task, closed) -> task.run()); // only after close, for calls that still need an answer
        pool.allowCoreThreadTimeOut(true);
    }

    /** Runs the task on one of the threads. The pool clears the interrupt that an earlier task may have left behind. */
    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Returns a future that completes as this one does, on a thread for the application's code. */
    <T> CompletableFuture<T> handOver(CompletableFuture<T> future) {
        CompletableFuture<T> theirs = new CompletableFuture<>();
        future.whenComplete((value, failure) -> execute(() -> {
            if (failure == null) {
                theirs.complete(value);
            } else {
                theirs.completeExceptionally(failure);
            }
        }));
        return theirs;
    }

    boolean isOwnThread() {
        return Thread.currentThread() instanceof OwnThread thread && thread.owner == this;
    }

    /** Waits for up to two seconds for the callbacks in progress, then interrupts them. */
    @Override
    public void close() {
        pool.shutdown();
        if (isOwnThread()) {
            return;
        }
        try {
            if (!pool.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn(
                        "A callback of the application has not returned within {} ms at close; it is interrupted",
                        CLOSE_MILLIS);
                pool.shutdownNow().forEach(Runnable::run);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class OwnThread extends Thread {
        private final Callbacks owner;

        OwnThread(Callbacks owner, Runnable task) {
            super(task, "handover-zookeeper-callback");
            this.owner = owner;
            setDaemon(true);
        }
    }
}
