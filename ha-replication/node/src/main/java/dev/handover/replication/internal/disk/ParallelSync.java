package dev.handover.replication.internal.disk;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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
    private static final Duration IDLE = Duration.ofSeconds(5);

    private final Environment environment;
    private final ExecutorService helpers;

    ParallelSync(Environment environment, String name) {
        this.environment = environment;
        helpers = environment.newPool(name, AT_ONCE - 1, IDLE);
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
                Loggers.failure(LOG, Level.WARN, "Only {} threads sync logs", helper, e);
                break;
            }
        }
        int ended = 0;
        while (round.doNext()) {
            for (T item = round.done.poll(); item != null; item = round.done.poll()) {
                then.accept(item);
                ended++;
            }
        }
        for (; ended < items.size(); ended++) {
            then.accept(round.awaitDone());
        }
    }

    /** Ends the threads when they have finished their present work. */
    void end() {
        helpers.shutdown();
    }

    private final class Round<T> implements Runnable {
        private final List<T> items;
        private final Consumer<T> work;
        private final AtomicInteger next = new AtomicInteger();
        private final Queue<T> done = new ConcurrentLinkedQueue<>();
        private volatile @Nullable Thread waiter;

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
                Thread waiting = waiter;
                if (waiting != null) {
                    environment.unpark(waiting);
                }
            }
            return true;
        }

        /** Waits for the next item whose work is done. An interrupt stays pending. */
        T awaitDone() {
            boolean interrupted = false;
            waiter = Thread.currentThread(); // before the check, so that a later item wakes it
            T item = done.poll();
            while (item == null) {
                environment.park(Environment.FOREVER);
                interrupted |= Thread.interrupted();
                item = done.poll();
            }
            waiter = null;
            if (interrupted) {
                Thread.currentThread().interrupt();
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
