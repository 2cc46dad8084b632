package dev.handover.replication.internal.threads;

import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * A queue from many threads to one, which takes all waiting tasks at once. Posting is one compare-and-set and taking is
 * one swap (a Treiber stack that is reversed when it is taken, so that tasks of one thread keep their order). The
 * consumer is woken only if it sleeps, and another thread may run the tasks in its place. The queue is unbounded, so
 * tasks that callers or peers cause must be counted before they are posted.
 */
final class Mailbox {
    private static final class Mark extends Task {
        @Override
        public void run() {
            throw new IllegalStateException("not a task");
        }
    }

    private static final Logger LOG = Loggers.of(Mailbox.class);
    private static final Task CLOSED = new Mark();
    private static final int MAX_VISITED = 1 << 20;

    /**
     * Whether {@link #heldUp} includes the tasks that the consumer has taken. This costs one or two memory barriers per
     * task, which is too much for the event loop.
     */
    private final boolean watched;

    private final AtomicReference<@Nullable Task> head = new AtomicReference<>();
    /**
     * Whether the consumer sleeps or is about to, and no other thread runs tasks in its place. A thread that posts a
     * task must then wake it.
     */
    private final AtomicBoolean asleep = new AtomicBoolean();

    private final ManagedThread consumer;

    /** The task that is being run, and the next one. Written by the consumer. */
    private final AtomicReference<@Nullable Task> current = new AtomicReference<>();

    private final AtomicReference<@Nullable Task> rest = new AtomicReference<>();
    /** Number of completed tasks and parts of tasks. Written by the consumer. */
    private final ProgressCounter steps = new ProgressCounter();

    Mailbox(ManagedThread consumer, boolean watched) {
        this.consumer = consumer;
        this.watched = watched;
    }

    /** Posts a task and wakes the consumer; returns false if the mailbox is closed. */
    boolean post(Task task) {
        if (!postQuietly(task)) {
            return false;
        }
        wake();
        return true;
    }

    /**
     * Posts a task without waking the consumer. The caller makes sure that it is run soon. Returns false if the mailbox
     * is closed.
     */
    boolean postQuietly(Task task) {
        while (true) {
            Task top = head.get();
            if (top == CLOSED) {
                return false;
            }
            task.next = top;
            if (head.compareAndSet(top, task)) {
                return true;
            }
        }
    }

    /** Wakes the consumer if it sleeps. */
    void wake() {
        if (asleep.get() && asleep.compareAndSet(true, false)) {
            consumer.wake();
        }
    }

    /** Returns whether the consumer must be woken to run waiting tasks. */
    boolean consumerSleeps() {
        return asleep.get();
    }

    /** Returns whether there are waiting tasks. */
    boolean hasTasks() {
        Task top = head.get();
        return top != null && top != CLOSED;
    }

    /**
     * Lets the calling thread run tasks in place of the consumer, which then need not be woken. Returns false if the
     * consumer does not sleep. Otherwise, it ends with {@link #sleeps} and a look for waiting tasks.
     */
    boolean standIn() {
        return asleep.compareAndSet(true, false);
    }

    /** Runs all waiting tasks, oldest first; returns false if there were none. */
    boolean runAll() {
        return run(head.getAndSet(null));
    }

    /** Runs all waiting tasks if each is {@linkplain Task#isLight light}; returns false if it has run none. */
    boolean runIfLight() {
        Task newest = head.get();
        for (Task task = newest; task != null; task = task.next) {
            if (!task.isLight()) {
                return false;
            }
        }
        return head.compareAndSet(newest, null) && run(newest);
    }

    /** Runs the waiting tasks, and accepts no more. */
    void close() {
        run(head.getAndSet(CLOSED));
    }

    /** Discards the waiting tasks, and accepts no more. */
    void discard() {
        head.set(CLOSED);
    }

    /** Runs the remaining tasks after one has failed with an error, and accepts no more. */
    void closeAfterFailure() {
        Task left = rest.getPlain();
        while (left != null) {
            Task next = left.next;
            runGuarded(left);
            left = next;
        }
        for (Task task = inOrder(head.getAndSet(CLOSED)); task != null; ) {
            Task next = task.next;
            runGuarded(task);
            task = next;
        }
    }

    private static void runGuarded(Task task) {
        try {
            task.run();
        } catch (Throwable e) {
            String name = Thread.currentThread().getName();
            Loggers.failure(LOG, Level.ERROR, "Defect: a task of thread {} failed", name, e);
        }
    }

    /** Notes progress. Called by the consumer. */
    void step() {
        steps.increment();
        Thread.interrupted(); // a callback may have left it set; it must not affect the next callback or the library
    }

    /** Returns how often {@link #step} was called. Any thread. */
    long steps() {
        return steps.get();
    }

    /**
     * Calls {@link Task#heldUp} for the running task and for those after it. Any thread. Tasks that the consumer takes
     * meanwhile may be left out.
     */
    void heldUp(boolean forGood) {
        Task opening = current.getAcquire();
        if (opening != null) {
            opening.heldUp(forGood);
        }
        heldUp(rest.getAcquire(), forGood);
        heldUp(head.get(), forGood);
    }

    private static void heldUp(@Nullable Task first, boolean forGood) {
        int left = MAX_VISITED; // tasks that are posted again meanwhile could form a cycle
        for (Task task = first; task != null && task != CLOSED && left > 0; task = task.next) {
            task.heldUp(forGood);
            left--;
        }
    }

    /**
     * Notes that the consumer is about to sleep, so that a thread that posts a task from now on wakes it. The consumer
     * checks only afterwards whether it has a reason to sleep, and calls {@link #woke} in either case.
     */
    void sleeps() {
        asleep.set(true);
    }

    /** Ends {@link #sleeps}. */
    void woke() {
        asleep.set(false);
        Thread.interrupted(); // a state machine or listener may have set it on this thread
    }

    private static @Nullable Task inOrder(@Nullable Task newest) {
        Task oldest = null;
        Task task = newest == CLOSED ? null : newest;
        while (task != null) {
            Task older = task.next;
            task.next = oldest;
            oldest = task;
            task = older;
        }
        return oldest;
    }

    private boolean run(@Nullable Task newest) {
        Task oldest = inOrder(newest);
        boolean any = oldest != null;
        while (oldest != null) {
            Task next = oldest.next;
            oldest.next = null;
            if (watched) {
                rest.setRelease(next);
                current.setRelease(oldest);
            }
            try {
                oldest.run();
            } catch (RuntimeException e) {
                LOG.error(
                        "Defect: a task of thread {} failed",
                        Thread.currentThread().getName(),
                        e);
            } catch (Throwable e) { // ends the consumer
                rest.setRelease(next);
                throw e;
            }
            step();
            oldest = next;
        }
        if (watched && any) {
            current.setRelease(null);
        }
        return any;
    }
}
