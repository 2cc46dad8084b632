package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** The thread of an {@link OpsModel}. It takes a sample once a second, and reports changes together. Any thread. */
final class Sampler implements AutoCloseable {
    private static final Logger LOG = Loggers.of(Sampler.class);
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long COALESCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Environment environment;
    private final NodeId self;
    private final Runnable sample;
    private final Runnable report;
    private final ManagedThread thread;

    // Used only by the thread:
    private long sampleNanos;
    private boolean failing;

    // Guarded by this:
    private boolean hasChanged;
    private long reportNanos;
    private boolean closed;

    /** @param report runs 50 ms after the first change that it has not reported */
    Sampler(Environment environment, NodeId self, Runnable sample, Runnable report) {
        this.environment = environment;
        this.self = self;
        this.sample = sample;
        this.report = report;
        sampleNanos = environment.nanoTime();
        thread = environment.newLoop(self + "-ops", this::turn);
    }

    void start() {
        thread.start();
    }

    synchronized void changed() {
        if (!hasChanged) {
            hasChanged = true;
            reportNanos = environment.nanoTime() + COALESCE_NANOS;
            thread.wake();
        }
    }

    private long turn() {
        if (isSampleDue()) {
            run(sample);
            sampleNanos = environment.nanoTime() + SAMPLE_NANOS;
        }
        if (takeDueChange()) {
            run(report);
        }
        return nextTurn();
    }

    private synchronized boolean isSampleDue() {
        return !closed && environment.nanoTime() - sampleNanos >= 0;
    }

    private synchronized boolean takeDueChange() {
        boolean isDue = hasChanged && !closed && environment.nanoTime() - reportNanos >= 0;
        hasChanged &= !isDue;
        return isDue;
    }

    private synchronized long nextTurn() {
        long now = environment.nanoTime();
        long wait = hasChanged ? Math.min(sampleNanos - now, reportNanos - now) : sampleNanos - now;
        return closed ? ManagedThread.END : Math.max(0, wait);
    }

    private void run(Runnable task) {
        try {
            task.run();
            failing = false;
        } catch (RuntimeException | Error e) { // the next sample may succeed
            if (!failing) {
                LOG.warn("{}: the operations page cannot be updated, and tries again each second", self, e);
            }
            failing = true;
        }
    }

    /** Ends the thread, and interrupts a listener that is running. */
    @Override
    public synchronized void close() {
        closed = true;
        thread.interrupt();
        thread.wake();
    }
}
