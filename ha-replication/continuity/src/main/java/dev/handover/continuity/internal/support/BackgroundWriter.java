package dev.handover.continuity.internal.support;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the writes of a file on a separate thread, one at a time, because a disk that hangs must not stop a measurement.
 * Any thread.
 */
public final class BackgroundWriter {
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Environment environment;
    private final String threadName;

    /** The thread of the latest write. Guarded by this. */
    private @Nullable ManagedThread latest;

    public BackgroundWriter(Environment environment, String threadName) {
        this.environment = environment;
        this.threadName = threadName;
    }

    /** Starts the write unless an earlier one continues, and returns whether it has. */
    public synchronized boolean tryStart(Runnable write) {
        if (latest != null && latest.isAlive()) {
            return false;
        }
        latest = environment.newThread(threadName, write);
        latest.start();
        return true;
    }

    /** Runs the last write. Waits at most two seconds for an earlier write, and two seconds for this one. */
    public void finish(Runnable write) {
        awaitLatest();
        if (tryStart(write)) {
            awaitLatest();
        }
    }

    private void awaitLatest() {
        ManagedThread thread;
        synchronized (this) {
            thread = latest;
        }
        try {
            if (thread != null) {
                thread.join(CLOSE_NANOS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
