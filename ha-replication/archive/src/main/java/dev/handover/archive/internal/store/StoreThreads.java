package dev.handover.archive.internal.store;

import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The threads that call a store. A task never waits for another one, which may hang. The thread that was used last is
 * used again, so there are only as many threads as concurrent tasks. Idle threads end. Any thread.
 */
final class StoreThreads {
    private static final Duration IDLE = Duration.ofSeconds(10);

    private final Environment environment;
    private final String name;
    // Pools of one thread each. Guarded by this.
    private final List<ExecutorService> all = new ArrayList<>();
    private final Deque<ExecutorService> free = new ArrayDeque<>();

    /**
     * Creates an object without threads.
     *
     * @param name prefix of the threads' names
     */
    StoreThreads(Environment environment, String name) {
        this.environment = environment;
        this.name = name;
    }

    /** Starts a task at once. Must not be called after {@link #shutdown}. */
    synchronized void execute(Runnable task) {
        ExecutorService thread = free.isEmpty() ? add() : free.pop();
        thread.execute(() -> {
            try {
                task.run();
            } finally {
                release(thread);
            }
        });
    }

    private ExecutorService add() {
        ExecutorService thread = environment.newPool(name + "-" + (all.size() + 1), 1, IDLE);
        all.add(thread);
        return thread;
    }

    private synchronized void release(ExecutorService thread) {
        free.push(thread);
    }

    /** Lets each thread end after its task. */
    synchronized void shutdown() {
        all.forEach(ExecutorService::shutdown);
    }

    /** Waits for the end of all threads, and returns false if that takes longer than this time. */
    boolean awaitEnd(long nanos) throws InterruptedException {
        List<ExecutorService> threads;
        synchronized (this) {
            threads = List.copyOf(all);
        }
        long until = environment.nanoTime() + nanos;
        for (ExecutorService thread : threads) {
            if (!thread.awaitTermination(until - environment.nanoTime(), TimeUnit.NANOSECONDS)) {
                return false;
            }
        }
        return true;
    }
}
