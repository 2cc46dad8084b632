package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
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
    static final int MAX = 32;

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Environment environment;
    private final String name;
    // Guarded by this.
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<ManagedThread> threads = new ArrayList<>();
    private int started;
    private int begun;
    private int begunBefore;

    public SpareThreads(Environment environment, String name) {
        this.environment = environment;
        this.name = name;
    }

    public synchronized void run(Runnable task) {
        tasks.add(task);
        if (threads.isEmpty()) {
            startThread();
        }
    }

    /** Starts more threads if tasks wait and none was begun since the last call. Called regularly. */
    public synchronized void growIfStarved() {
        if (!tasks.isEmpty() && begun == begunBefore) {
            int more = Math.min(Math.max(1, threads.size()), MAX - threads.size());
            for (int i = 0; i < more; i++) {
                startThread();
            }
        }
        begunBefore = begun;
    }

    private void startThread() {
        ManagedThread thread = environment.newThread(name + "-" + ++started, this::work);
        try {
            thread.start(); // the thread waits for this lock before it takes a task
            threads.add(thread);
        } catch (OutOfMemoryError e) {
            // No more threads can be created: the tasks wait for an existing one, or for the next call.
            Loggers.failure(LOG, Level.ERROR, "Thread {} cannot be started, callbacks wait", thread.name(), e);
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
            threads.removeIf(ManagedThread::isCurrent);
            environment.wakeAll(this);
        } else {
            begun++;
        }
        return task;
    }

    public synchronized boolean isCurrentThread() {
        for (int i = 0; i < threads.size(); i++) {
            if (threads.get(i).isCurrent()) {
                return true;
            }
        }
        return false;
    }

    /** Waits until all tasks are done, and interrupts callbacks that do not return in time. */
    public void finish(long millis) {
        long deadline = environment.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean interrupted = false;
        List<ManagedThread> blocked;
        synchronized (this) {
            int own = isCurrentThread() ? 1 : 0;
            while (threads.size() > own) {
                threads.removeIf(ManagedThread::isInSystemExit); // a thread that has called System.exit cannot end
                long left = deadline - environment.nanoTime();
                if (left <= 0) {
                    break;
                }
                try {
                    growIfStarved();
                    environment.waitOn(this, Math.min(left, CHECK_NANOS));
                } catch (InterruptedException e) {
                    interrupted = true; // closing continues; the flag is restored at the end
                }
            }
            blocked = threads.stream().filter(thread -> !thread.isCurrent()).toList();
        }
        for (ManagedThread thread : blocked) {
            LOG.warn("A callback on thread {} has not returned within {} ms; it is interrupted", thread.name(), millis);
            thread.interrupt();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
