package dev.handover.election;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Repeats a task at an interval that can change. Used only on the election's thread. */
final class Beat implements Runnable {
    private final ElectionThread loop;
    private final LongSupplier intervalMillis;
    private final Runnable task;
    private @Nullable ScheduledFuture<?> next;

    Beat(ElectionThread loop, LongSupplier intervalMillis, Runnable task) {
        this.loop = loop;
        this.intervalMillis = intervalMillis;
        this.task = task;
    }

    @Override
    public void run() {
        task.run();
        schedule();
    }

    /** Brings the next run forward if it is more than the present interval away. */
    void adjust() {
        if (next != null && next.getDelay(TimeUnit.MILLISECONDS) > intervalMillis.getAsLong()) {
            next.cancel(false);
            schedule();
        }
    }

    private void schedule() {
        next = loop.later(TimeUnit.MILLISECONDS.toNanos(intervalMillis.getAsLong()), this);
    }
}
