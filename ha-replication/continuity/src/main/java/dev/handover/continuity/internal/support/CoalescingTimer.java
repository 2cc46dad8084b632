package dev.handover.continuity.internal.support;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a task after a delay, once for all requests until then. It has no thread of its own. Any thread may call it.
 */
public final class CoalescingTimer implements AutoCloseable {
    /** The delay for which no run is planned. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final Logger LOG = Loggers.of(CoalescingTimer.class);

    private final Environment environment;
    /** Null after the close, so that a planned run does not keep its owner in memory. */
    private volatile @Nullable Runnable task;

    private volatile @Nullable CompletableFuture<?> earliest;
    // Guarded by this:
    private @Nullable Run planned;
    private boolean closed;

    public CoalescingTimer(Environment environment, Runnable task) {
        this.environment = environment;
        this.task = task;
    }

    /** Postpones all runs until the future is complete. If it fails, the run that waits is dropped. */
    public void notBefore(CompletableFuture<?> future) {
        earliest = future;
    }

    /** Plans a run, unless an earlier one is already planned. {@link #NEVER} plans none. */
    public void schedule(long delayNanos) {
        if (delayNanos == NEVER) {
            return;
        }
        Run run;
        synchronized (this) {
            long dueNanos = environment.nanoTime() + delayNanos;
            if (closed || planned != null && planned.dueNanos - dueNanos <= 0) {
                return;
            }
            run = new Run(dueNanos);
            planned = run;
        }
        environment.timers().after(delayNanos, TimeUnit.NANOSECONDS, run);
    }

    /** Returns false for a run that an earlier one has replaced. A task that plans itself would multiply otherwise. */
    private synchronized boolean begin(Run run) {
        if (closed || planned != run) {
            return false;
        }
        planned = null;
        return true;
    }

    /** A class instead of a lambda, because linking a lambda would delay a failover. */
    private final class Run implements Runnable {
        final long dueNanos;

        Run(long dueNanos) {
            this.dueNanos = dueNanos;
        }

        @Override
        public void run() {
            CompletableFuture<?> awaited = earliest;
            if (awaited != null && !awaited.isDone()) {
                awaited.thenRunAsync(this, environment.timers());
                return;
            }
            try {
                Runnable due = task;
                if (begin(this) && due != null) {
                    due.run();
                }
            } catch (RuntimeException e) {
                LOG.warn("cannot record what has happened", e);
            }
        }
    }

    /** Cancels a planned run. A run that has begun continues. */
    @Override
    public synchronized void close() {
        closed = true;
        task = null;
    }
}
