package dev.handover.replication.internal.disk;

import dev.handover.logging.Loggers;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Syncs the logs of several groups in parallel, so that the device completes their flushes together instead of one
 * after the other. The threads exist while several groups write. A single log is synced on the calling thread.
 */
final class ParallelSync {
    /**
     * Number of parallel syncs, including the calling thread's. The more syncs wait at the same time, the more of them
     * the device completes with one flush.
     */
    static final int AT_ONCE = 16;

    private static final Logger LOG = Loggers.of(ParallelSync.class);
    private static final long IDLE_SECONDS = 5;

    private final ThreadPoolExecutor helpers;

    ParallelSync(String name) {
        AtomicInteger number = new AtomicInteger();
        helpers = new ThreadPoolExecutor(
                AT_ONCE - 1, AT_ONCE - 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        helpers.allowCoreThreadTimeOut(true);
    }

    /**
     * Processes all items, several in parallel, and returns when all are done.
     *
     * @param work called on any thread; must not throw
     * @param then called on the calling thread for each item, soon after its work is done
     */
    <T> void each(List<T> all, Consumer<T> work, Consumer<T> then) {
        List<T> items = List.copyOf(all);
        Round<T> round = new Round<>(items, work);
        for (int helper = 1; helper < Math.min(AT_ONCE, items.size()); helper++) {
            try {
                helpers.execute(round);
            } catch (OutOfMemoryError e) { // no more threads can be created: less parallelism
                Loggers.failure(LOG, Level.WARN, "Only {} threads sync logs", helpers.getPoolSize() + 1, e);
                break;
            }
        }
        int ended = 0;
        while (round.doNext()) {
            while (round.ended.tryAcquire()) {
                then.accept(round.takeEnded());
                ended++;
            }
        }
        for (; ended < items.size(); ended++) {
            round.ended.acquireUninterruptibly();
            then.accept(round.takeEnded());
        }
    }

    /** Ends the threads when they have finished their present work. */
    void end() {
        helpers.shutdown();
    }

    private static final class Round<T> implements Runnable {
        private final List<T> items;
        private final Consumer<T> work;
        private final AtomicInteger next = new AtomicInteger();
        private final Queue<T> done = new ConcurrentLinkedQueue<>();
        private final Semaphore ended = new Semaphore(0);

        Round(List<T> items, Consumer<T> work) {
            this.items = items;
            this.work = work;
        }

        /** Processes the next item; returns false if none is left. */
        boolean doNext() {
            int mine = next.getAndIncrement();
            if (mine >= items.size()) {
                return false;
            }
            T item = items.get(mine);
            try {
                work.accept(item);
            } finally {
                done.add(item);
                ended.release();
            }
            return true;
        }

        T takeEnded() {
            T item = done.poll();
            if (item == null) {
                throw new IllegalStateException("ended was counted and nothing has ended");
            }
            return item;
        }

        @Override
        public void run() {
            while (doNext()) {
                // items are processed one after another
            }
        }
    }
}
