package dev.handover.replication.internal.threads;

import dev.handover.io.SystemExit;
import dev.handover.logging.Loggers;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Threads that complete callers' futures while the applier is blocked. They are created when there are tasks, and end
 * when there are none. If a callback blocks one of them, the next thread takes the other tasks. Any thread.
 */
public final class SpareThreads {
    private static final Logger LOG = Loggers.of(SpareThreads.class);
    /** Maximal number of threads. If callbacks block all of them, further tasks wait. */
    static final int MOST = 32;

    private final String name;
    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Set<Thread> threads = new HashSet<>();
    private int started;
    private int begun;
    private int begunBefore;

    public SpareThreads(String name) {
        this.name = name;
    }

    public synchronized void run(Runnable task) {
        tasks.add(task);
        if (threads.isEmpty()) {
            startThread();
        }
    }

    /** Starts more threads if tasks wait and none was begun since the last call. Called regularly. */
    public synchronized void look() {
        if (!tasks.isEmpty() && begun == begunBefore) {
            int more = Math.min(Math.max(1, threads.size()), MOST - threads.size());
            for (int i = 0; i < more; i++) {
                startThread();
            }
        }
        begunBefore = begun;
    }

    private void startThread() {
        Thread thread = new Thread(this::work, name + "-" + ++started);
        thread.setDaemon(true);
        try {
            thread.start(); // the thread waits for this lock before it takes a task
            threads.add(thread);
        } catch (OutOfMemoryError e) {
            // No more threads can be created: the tasks wait for an existing one, or for the next call.
            Loggers.failure(LOG, Level.ERROR, "Thread {} cannot be started, callbacks wait", thread.getName(), e);
        }
    }

    private void work() {
        Runnable task = next();
        while (task != null) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                String name = Thread.currentThread().getName();
                Loggers.failure(LOG, Level.ERROR, "A callback on thread {} failed", name, e);
            }
            Thread.interrupted(); // a callback may have left it set
            task = next();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = tasks.poll();
        if (task == null) {
            threads.remove(Thread.currentThread());
            notifyAll();
        } else {
            begun++;
        }
        return task;
    }

    public synchronized boolean isCurrentThread() {
        return threads.contains(Thread.currentThread());
    }

    /** Waits until all tasks are done, and interrupts callbacks that do not return in time. */
    public void finish(long millis) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean interrupted = false;
        List<Thread> blocked;
        synchronized (this) {
            int own = threads.contains(Thread.currentThread()) ? 1 : 0;
            while (threads.size() > own) {
                threads.removeIf(SystemExit::isCalledBy); // a thread that has called System.exit cannot end
                long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (left <= 0) {
                    break;
                }
                try {
                    look();
                    wait(Math.min(left, 50));
                } catch (InterruptedException e) {
                    interrupted = true; // closing continues; the flag is restored at the end
                }
            }
            blocked = threads.stream()
                    .filter(thread -> thread != Thread.currentThread())
                    .toList();
        }
        for (Thread thread : blocked) {
            LOG.warn(
                    "A callback on thread {} has not returned within {} ms; it is interrupted",
                    thread.getName(),
                    millis);
            thread.interrupt();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
