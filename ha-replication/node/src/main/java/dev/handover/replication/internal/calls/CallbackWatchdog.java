package dev.handover.replication.internal.calls;

import dev.handover.event.EventBus;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Checks ten times a second whether application code blocks one of a node's threads. If so, it logs the thread's stack,
 * once each time, and has other callers answered meanwhile. One thread does this for all nodes of the process, as long
 * as there are any.
 */
public final class CallbackWatchdog {
    /** Time after which a state machine or callback is logged. */
    static final Duration LONG = Duration.ofSeconds(1);

    private static final Logger LOG = Loggers.of(CallbackWatchdog.class);
    private static final long EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Consumer<CallbackWatchdog> CHECK = CallbackWatchdog::checkCallbacksGuarded;

    /** The watchdogs of one process, and their thread. */
    private static final class All {
        private final Environment environment;
        private final List<CallbackWatchdog> watchdogs = new CopyOnWriteArrayList<>();
        private @Nullable ManagedThread thread; // guarded by this

        All(Environment environment) {
            this.environment = environment;
        }

        synchronized void add(CallbackWatchdog watchdog) {
            watchdogs.add(watchdog);
            if (thread == null) {
                thread = environment.newLoop("handover-callback-watch", this::turn);
                thread.start();
            }
        }

        synchronized void remove(CallbackWatchdog watchdog) {
            watchdogs.remove(watchdog);
            if (thread != null) {
                thread.wake();
            }
        }

        private long turn() {
            try {
                watchdogs.forEach(CHECK);
            } catch (OutOfMemoryError e) {
                // There may be enough memory at the next check.
            }
            synchronized (this) {
                if (watchdogs.isEmpty()) {
                    thread = null;
                    return ManagedThread.END;
                }
            }
            return EVERY_NANOS;
        }
    }

    private final Environment environment;
    private final All all;
    private final Applier applier;
    private final EventBus events;
    private final long timeoutNanos;

    // Used only by the watching thread.
    private long steps;
    private long lookedNanos;
    private long heldUpNanos;
    private boolean logged;

    public CallbackWatchdog(Applier applier, EventBus events, Duration commandTimeout) {
        environment = applier.environment();
        all = environment.shared(All.class, All::new);
        lookedNanos = environment.nanoTime();
        this.applier = applier;
        this.events = events;
        Duration quarter = commandTimeout.dividedBy(4); // so that timeouts are kept while the applier is blocked
        timeoutNanos = (quarter.compareTo(LONG) < 0 ? quarter : LONG).toNanos();
    }

    public void start() {
        all.add(this);
    }

    /** Stops watching. Calling it twice has no effect. */
    public void end() {
        all.remove(this);
    }

    private void checkCallbacksGuarded() {
        try {
            checkCallbacks(environment.nanoTime());
        } catch (RuntimeException | Error e) {
            String name = applier.thread().name();
            Loggers.failure(LOG, Level.ERROR, "Defect: callbacks of thread {} are not watched", name, e);
        }
    }

    private void checkCallbacks(long nowNanos) {
        events.checkListeners();
        applier.detectBlockedCallback();
        // A pause of the whole process counts for at most two intervals, because the applier could not continue,
        // either.
        heldUpNanos += Math.min(nowNanos - lookedNanos, 2 * EVERY_NANOS);
        lookedNanos = nowNanos;
        long now = applier.steps();
        if (now != steps || !applier.isAtWork() || !applier.thread().isAlive()) {
            if (logged) {
                LOG.info("Thread {} goes on after {} ms", applier.thread().name(), heldUpNanos / 1_000_000);
            }
            steps = now;
            heldUpNanos = 0;
            logged = false;
            return;
        }
        if (heldUpNanos >= timeoutNanos) {
            applier.offloadResults();
        }
        if (heldUpNanos >= LONG.toNanos() && !logged && !applier.mayTakeLong()) {
            logged = true;
            Throwable stack =
                    new Throwable("the stack of thread " + applier.thread().name());
            stack.setStackTrace(applier.thread().stackTrace());
            LOG.warn(
                    "Thread {} has been in the same state machine or callback for {} ms. All groups of this node wait for it: nothing is applied, read or answered here. Move long work and waiting to an executor of your own",
                    applier.thread().name(),
                    heldUpNanos / 1_000_000,
                    stack);
        }
    }
}
