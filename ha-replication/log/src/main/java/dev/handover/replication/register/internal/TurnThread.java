package dev.handover.replication.register.internal;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A thread that takes all tasks which wait, runs them, and then ends the turn, so that they share what follows. */
public abstract class TurnThread {
    /** Messages beyond this number are dropped, as a broken connection would do: whoever waits for them asks again. */
    private static final int MAX_WAITING = 1 << 16;

    private static final long AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

    protected final Environment environment;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final List<Runnable> taken = new ArrayList<>();
    private final ManagedThread thread;
    /** Time of the next turn if no task comes before. */
    private long dueNanos;

    private volatile boolean closed;

    protected TurnThread(Environment environment, String name) {
        this.environment = environment;
        thread = environment.newLoop(name, this::turn);
    }

    /** Starts the thread. */
    public final void start() {
        dueNanos = environment.nanoTime() + timeoutNanos();
        thread.start();
    }

    /** Runs a task soon. After the end it is dropped. */
    public final void run(Runnable task) {
        if (!closed) {
            tasks.add(task);
            thread.wake();
        }
    }

    /** Handles a message soon, unless too many are waiting. */
    public final void receive(Runnable message) {
        if (tasks.size() < MAX_WAITING) {
            run(message);
        }
    }

    /** Returns the environment of the process. */
    public final Environment environment() {
        return environment;
    }

    /** Returns whether the caller runs on this thread. */
    public final boolean isCurrent() {
        return thread.isCurrent();
    }

    /** Returns whether {@link #close} was called. */
    public final boolean isClosed() {
        return closed;
    }

    private long turn() {
        Thread.interrupted(); // only a closed thread ends, and an interrupt would close the voter's file
        if (!tasks.isEmpty() || environment.nanoTime() - dueNanos >= 0) {
            try {
                runAll();
                endTurn();
                dueNanos = environment.nanoTime() + timeoutNanos();
            } catch (RuntimeException | Error e) {
                dueNanos = environment.nanoTime() + AFTER_FAILURE_NANOS;
                failed(e);
            }
        }
        if (closed) {
            runAll(); // each caller that waits must get an answer
            ended();
            return ManagedThread.END;
        }
        // A wait inside the turn may have used up the wake-up of a task, or that of close.
        return tasks.isEmpty() && !closed ? Math.max(0, dueNanos - environment.nanoTime()) : 0;
    }

    private void runAll() {
        tasks.drainTo(taken);
        for (Runnable task : taken) {
            try {
                task.run();
            } catch (RuntimeException | Error e) { // the other tasks still run
                failed(e);
            }
        }
        taken.clear();
    }

    /** Returns how long to wait for a task before the next turn. */
    protected abstract long timeoutNanos();

    /** Called when all tasks have run, or none has come for {@link #timeoutNanos}. */
    protected abstract void endTurn();

    /** A task or the end of a turn has thrown this. */
    protected abstract void failed(Throwable e);

    /** The last call on the thread. */
    protected abstract void ended();

    /** Ends the thread after the present turn, and waits for that. On the thread itself it does not wait. */
    public final void close(long timeoutMillis) {
        closed = true;
        thread.wake();
        if (!thread.isCurrent()) {
            try {
                thread.join(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
