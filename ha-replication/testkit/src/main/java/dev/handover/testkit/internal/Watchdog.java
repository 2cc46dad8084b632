package dev.handover.testkit.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports a thread that stops the whole simulation, because it waits for real time or for a real lock. */
final class Watchdog implements Runnable {

    private static final Logger LOG = Loggers.of(Watchdog.class);
    private static final String REMEDY = " Only one thread runs at a time. In a simulation, wait with"
            + " InMemoryCluster.sleep or await, or for a future of a node; not with Thread.sleep, latches, queues or"
            + " CompletableFuture.allOf, and not while holding a lock that another thread needs";

    /** Seconds after which threads that wait are reported. */
    private static final int TIMEOUT_SECONDS = 10;

    /** The same for a thread that computes, and lets no step pass. */
    private static final int BUSY_TIMEOUT_SECONDS = 60;

    private final long seed;
    private final LongSupplier steps;
    private final Supplier<SimulatedThread> running;
    private final SimulatedThread test;
    private final Registration checks;

    // Used by the timer. The values that it reads from the simulator may be a moment old.
    private long seenSteps = -1;
    private int stuckSeconds;
    private int waitingSeconds;

    private volatile @Nullable AssertionError finding;
    private volatile boolean givenUp;

    Watchdog(long seed, LongSupplier steps, Supplier<SimulatedThread> running, SimulatedThread test) {
        this.seed = seed;
        this.steps = steps;
        this.running = running;
        this.test = test;
        checks = Environment.SYSTEM.timers().every(1, TimeUnit.SECONDS, this::check);
    }

    private void check() {
        SimulatedThread thread = running.get();
        Baton baton = thread.baton;
        stuckSeconds = steps.getAsLong() == seenSteps ? stuckSeconds + 1 : 0;
        seenSteps = steps.getAsLong();
        // A thread that sleeps in a loop lets a few steps pass, but is found waiting at nearly every look.
        boolean waits = baton != null && (baton.isAbandoned() || baton.owner().getState() == Thread.State.BLOCKED);
        waitingSeconds = waits ? waitingSeconds + 1 : 0;
        if (thread != test) {
            if (finding == null && (waitingSeconds >= TIMEOUT_SECONDS || stuckSeconds >= BUSY_TIMEOUT_SECONDS)) {
                finding = report(thread);
            }
        } else if (waitingSeconds == TIMEOUT_SECONDS) { // it cannot be made to fail
            AssertionError report = report(thread);
            LOG.warn("{}", report.getMessage(), report);
        }
    }

    /** Fails the test if the simulation is stuck. Called regularly by the test's thread while it waits. */
    @Override
    public void run() {
        AssertionError found = finding;
        if (found != null) {
            givenUp = true;
            throw found;
        }
    }

    private AssertionError report(SimulatedThread thread) {
        AssertionError report = new AssertionError("the simulation with seed " + seed
                + " stands still, because thread '" + thread + "' waits outside of it, at this stack." + REMEDY);
        report.setStackTrace(thread.stackTrace());
        return report;
    }

    boolean hasGivenUp() {
        return givenUp;
    }

    void close() {
        checks.close();
    }
}
