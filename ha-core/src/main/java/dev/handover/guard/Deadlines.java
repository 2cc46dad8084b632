package dev.handover.guard;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Expires entries that take longer than a delay. The delay is the same for all entries, so a queue has them in order of
 * time. Adding an entry costs one append, and there is at most one active timer, whatever the number of entries. An
 * entry that has ended leaves the queue when all entries before it have ended or expired.
 */
final class Deadlines {
    /** An entry that ends by itself, or expires. */
    abstract static class Timed {
        private long at;

        abstract boolean isEnded();

        /** Called at most once, when the time is over. The entry may end by itself at the same moment. */
        abstract void expire();
    }

    private final Time time;
    private final long delayNanos;
    private final ConcurrentLinkedQueue<Timed> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean armed = new AtomicBoolean();

    Deadlines(Time time, long delayNanos) {
        this.time = time;
        this.delayNanos = delayNanos;
    }

    /** Ends a guarded call in the way in which its caller has ended a future around it: cancelled, or by a deadline. */
    static void passOn(CompletableFuture<?> call, CompletableFuture<?> outer) {
        if (outer.isCancelled()) {
            call.cancel(true);
        } else if (!call.isDone()) {
            call.completeExceptionally(new TimeoutException("the caller no longer waits"));
        }
    }

    void enter(Timed timed) {
        enter(timed, time.nanos());
    }

    /** Adds an entry, for a caller that has just read the clock. */
    void enter(Timed timed, long now) {
        timed.at = now + delayNanos;
        dropEnded();
        queue.add(timed);
        if (!armed.get() && armed.compareAndSet(false, true)) {
            time.after(delayNanos, this::sweep);
        }
    }

    /** Returns the number of entries in the queue, including those that have ended. */
    int size() {
        return queue.size();
    }

    private void dropEnded() {
        Timed head = queue.peek();
        while (head != null && head.isEnded()) {
            queue.remove(head); // not poll(): another thread may have removed this entry already
            head = queue.peek();
        }
    }

    private void sweep() {
        do {
            Timed head = queue.peek();
            while (head != null) {
                if (!head.isEnded()) {
                    long left = head.at - time.nanos();
                    if (left > 0) {
                        time.after(left, this::sweep);
                        return;
                    }
                    if (queue.remove(head)) {
                        time.after(0, head::expire); // on a thread of its own, because callbacks may block or fail
                    }
                } else {
                    queue.remove(head);
                }
                head = queue.peek();
            }
            armed.set(false);
        } while (!queue.isEmpty() && armed.compareAndSet(false, true));
    }
}
