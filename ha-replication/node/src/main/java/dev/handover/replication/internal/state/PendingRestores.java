package dev.handover.replication.internal.state;

import dev.handover.replication.internal.calls.Applier;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The restores of one group that wait for the applier or run on it. A newer snapshot must not be completed meanwhile,
 * because its installation deletes the snapshots and the log that they read. Any thread.
 */
public final class PendingRestores {

    private final Applier applier;
    private final AtomicInteger pending = new AtomicInteger();

    PendingRestores(Applier applier) {
        this.applier = applier;
    }

    /** Runs the restore on the applier. */
    public void add(Runnable restore) {
        pending.incrementAndGet();
        applier.run(() -> {
            try {
                restore.run();
            } finally {
                pending.decrementAndGet();
            }
        });
    }

    /** Runs the task when the restores so far have ended: on the applier, or at once if there are none. */
    public void afterAll(Runnable task) {
        if (pending.get() == 0) {
            task.run();
        } else {
            applier.run(task);
        }
    }
}
