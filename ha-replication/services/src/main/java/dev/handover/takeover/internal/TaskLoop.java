package dev.handover.takeover.internal;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.PriorityQueue;
import org.slf4j.Logger;

/**
 * A thread that runs tasks in the order in which they become due. It starts with its first task. Tasks that arrive
 * after its end are dropped. May be used by any thread.
 */
public final class TaskLoop {
    private static final Logger LOG = Loggers.of(TaskLoop.class);

    /** @param timed whether it belongs to a timer, which a close cancels */
    private record Task(long dueNanos, long number, boolean timed, Runnable work) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return dueNanos == other.dueNanos
                    ? Long.compare(number, other.number)
                    : Long.signum(dueNanos - other.dueNanos);
        }
    }

    private final Environment environment;
    private final ManagedThread thread;

    // Guarded by this.
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long numbers;
    private boolean started;
    private boolean closed;

    public TaskLoop(Environment environment, String name) {
        this.environment = environment;
        thread = environment.newLoop(name, this::turn);
    }

    /** Runs a task on the loop. Returns false if the loop has ended. */
    public boolean execute(Runnable task) {
        return add(0, false, task);
    }

    /** Runs a task after the delay, unless the loop ends before. */
    public void later(Duration delay, Runnable task) {
        if (!add(delay.toNanos(), true, task)) {
            LOG.debug("{} has ended; nothing is done later", thread.name());
        }
    }

    /** Runs a task soon, and again when the interval has passed since it ended, until the loop ends. */
    public void every(Duration interval, Runnable task) {
        long nanos = interval.toNanos();
        add(0, true, new Runnable() {
            @Override
            public void run() {
                try {
                    task.run();
                } finally {
                    add(nanos, true, this);
                }
            }
        });
    }

    private synchronized boolean add(long delayNanos, boolean timed, Runnable work) {
        if (closed) {
            return false;
        }
        if (!started) {
            thread.start();
            started = true;
        }
        tasks.add(new Task(environment.nanoTime() + delayNanos, numbers++, timed, work));
        if (!thread.isCurrent()) {
            thread.wake();
        }
        return true;
    }

    private long turn() {
        Task next;
        synchronized (this) {
            next = tasks.peek();
            if (next == null) {
                return closed ? ManagedThread.END : Environment.FOREVER;
            }
            long left = next.dueNanos - environment.nanoTime();
            if (left > 0) {
                return left;
            }
            tasks.remove();
            Thread.interrupted(); // an interrupt of an earlier task must not reach this one
        }
        try {
            next.work.run();
        } catch (RuntimeException | Error e) {
            LOG.error("{}: a task failed; this is a defect of Handover", thread.name(), e);
        }
        return 0;
    }

    /** Accepts no further tasks. The thread ends after those that were passed to {@link #execute}. */
    public synchronized void shutdown() {
        closed = true;
        tasks.removeIf(Task::timed);
        thread.wake();
    }

    /** Drops all tasks, and interrupts the one that is running. The thread ends after it. */
    public synchronized void shutdownNow() {
        tasks.clear();
        shutdown();
        thread.interrupt();
    }

    /** Waits for the end of the thread after a shutdown, except on the thread itself. Logs if it takes longer. */
    public void awaitEnd(Duration longest) {
        try {
            if (thread.isAlive() && !thread.isCurrent() && !thread.join(longest.toNanos())) {
                LOG.warn("{} has not ended within {}", thread.name(), longest);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
