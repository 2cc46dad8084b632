package dev.handover.shared;

import dev.handover.internal.Environment;
import dev.handover.shared.Request.Key;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A fair, re-entrant lock for each key, which takes memory only while it is used. Callers park instead of waiting on a
 * monitor, which would pin the carrier of a virtual thread.
 */
final class KeyQueues {
    /** The calls for one key. Changed only within an atomic operation of the map. */
    private static final class Queue {
        final ArrayDeque<Thread> threads = new ArrayDeque<>(2);
        /** The first of the threads. */
        volatile @Nullable Thread owner;
    }

    private final Environment environment;
    private final Map<Key, Queue> queues = new ConcurrentHashMap<>();

    KeyQueues(Environment environment) {
        this.environment = environment;
    }

    /**
     * Waits until earlier calls for the key have left, and returns false if that takes longer than this time. The
     * caller must {@link #leave} in every case.
     */
    boolean enter(Key key, long nanos) throws InterruptedException {
        Thread self = Thread.currentThread();
        Queue queue = queues.compute(key, (same, present) -> {
            Queue joined = present == null ? new Queue() : present;
            if (present == null || joined.owner == self) {
                joined.threads.addFirst(self);
                joined.owner = self;
            } else {
                joined.threads.addLast(self);
            }
            return joined;
        });
        long begun = environment.nanoTime();
        while (!Thread.interrupted()) {
            if (queue.owner == self) {
                return true;
            }
            long left = nanos - (environment.nanoTime() - begun);
            if (left <= 0) {
                return false;
            }
            environment.park(left);
        }
        throw new InterruptedException();
    }

    /** Ends this thread's last {@link #enter} for the key. */
    void leave(Key key) {
        Thread self = Thread.currentThread();
        queues.computeIfPresent(key, (same, queue) -> {
            queue.threads.removeFirstOccurrence(self);
            Thread next = queue.threads.peek();
            if (next != null && next != queue.owner) {
                queue.owner = next;
                environment.unpark(next);
            }
            return next == null ? null : queue;
        });
    }

    /** Returns the number of keys for which calls are in progress. */
    int size() {
        return queues.size();
    }
}
