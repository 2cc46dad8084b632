package dev.handover.continuity;

import dev.handover.internal.Environment;
import dev.handover.logging.Loggers;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Runs a task after a delay, once for all requests until then. It has no thread of its own. Any thread may call it.
 */
final class Soon implements Runnable, AutoCloseable {
    private static final Logger LOG = Loggers.of(Soon.class);

    private final Environment environment;
    private final Runnable task;
    // Guarded by this: when the task is due, if it is planned.
    private long dueNanos;

    private boolean planned;
    private boolean closed;

    Soon(Environment environment, Runnable task) {
        this.environment = environment;
        this.task = task;
    }

    /** Plans a run, unless an earlier one is already planned. {@link GroupHistory#NEVER} plans none. */
    void in(long delayNanos) {
        if (delayNanos == GroupHistory.NEVER) {
            return;
        }
        synchronized (this) {
            long at = environment.nanoTime() + delayNanos;
            if (closed || planned && dueNanos - at <= 0) {
                return;
            }
            planned = true;
            dueNanos = at;
        }
        environment.timers().after(delayNanos, TimeUnit.NANOSECONDS, this);
    }

    /** Called by the timer. */
    @Override
    public void run() {
        synchronized (this) {
            planned = false;
            if (closed) {
                return;
            }
        }
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.warn("cannot record what has happened", e);
        }
    }

    /** Cancels a planned run. A run that has begun continues. */
    @Override
    public synchronized void close() {
        closed = true;
    }
}
