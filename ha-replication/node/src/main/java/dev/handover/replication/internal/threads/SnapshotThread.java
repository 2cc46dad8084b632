package dev.handover.replication.internal.threads;

import dev.handover.internal.Environment;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A thread for tasks that may take long: one writes snapshots, another one sends and receives them. It calls a function
 * regularly while there may be work.
 */
public final class SnapshotThread extends Worker {
    private final BooleanSupplier look;
    private final long everyNanos;
    private long lastNanos = environment.nanoTime();
    private boolean again = true;
    private volatile long workedNanos = lastNanos;

    /**
     * Creates a thread that calls the function regularly after each task, as long as it returns true.
     *
     * @param look returns whether to call it again
     */
    public SnapshotThread(Environment environment, String name, long everyMillis, BooleanSupplier look) {
        super(environment, name);
        this.look = look;
        everyNanos = TimeUnit.MILLISECONDS.toNanos(everyMillis);
    }

    /** Runs the task on this thread, after all earlier ones. After the end of the thread, the task is dropped. */
    public void run(Runnable task) {
        tryRun(task);
    }

    /** Returns whether this thread runs a task, or has run one after that time. Any thread. */
    public boolean hasWorkedSince(long nanos) {
        return isAtWork() || workedNanos - nanos > 0;
    }

    @Override
    public long afterBatch(boolean any) {
        long now = environment.nanoTime();
        if (any) {
            workedNanos = now;
        }
        again |= any;
        if (!again) {
            return Long.MAX_VALUE;
        }
        if (now - lastNanos >= everyNanos) {
            lastNanos = now;
            again = look.getAsBoolean();
        }
        return everyNanos;
    }
}
