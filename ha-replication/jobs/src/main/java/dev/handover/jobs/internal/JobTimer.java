package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a schedule on the threads of a scheduler. At most one check waits there. A job that waits for a leader or
 * for the store therefore holds no thread. Any thread.
 */
public final class JobTimer implements Registration {
    /** The application's scheduler. */
    public interface Alarms {
        /** Runs the task once after this time, on another thread, unless the registration is closed first. */
        Registration after(long nanos, Runnable task);
    }

    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Runnable check;
    private final @Nullable Runnable whenLate;
    private final LongSupplier nanosToNextCheck;
    private final Environment environment;
    private final Alarms alarms;
    // Guarded by this:
    private Registration alarm = () -> {};
    private CompletableFuture<Boolean> late = new CompletableFuture<>();
    private long generation;
    private long wakeUps;
    private boolean isImminent;
    private boolean closed;
    /** When the check that waits should begin; 0 if none waits. */
    private long dueNanos;

    /** @param whenLate called on the environment's timer if a check gets no thread; it must not block */
    JobTimer(
            Runnable check,
            @Nullable Runnable whenLate,
            LongSupplier nanosToNextCheck,
            Alarms alarms,
            Environment environment) {
        this.check = check;
        this.whenLate = whenLate;
        this.nanosToNextCheck = nanosToNextCheck;
        this.alarms = alarms;
        this.environment = environment;
    }

    /** Returns for how long a check has waited for a thread of the scheduler. */
    synchronized Duration lateness() {
        return Duration.ofNanos(dueNanos == 0 || closed ? 0 : Math.max(0, environment.nanoTime() - dueNanos));
    }

    synchronized void wake() {
        wakeUps++;
        set(0);
    }

    private synchronized void set(long nanos) {
        if (!closed && !isImminent && lateness().isZero()) { // a check that waits keeps its place in the queue
            alarm.close();
            long own = ++generation;
            isImminent = nanos <= 0;
            dueNanos = environment.nanoTime() + Math.max(0, nanos);
            alarm = alarms.after(Math.max(0, nanos), () -> check(own));
        }
        if (whenLate != null && !closed) {
            late.cancel(false);
            late = new CompletableFuture<>();
            late.thenRunAsync(whenLate, environment.timers());
            long delay = Math.max(0, dueNanos - environment.nanoTime()) + LATE_NANOS;
            environment.timers().completeOnTimeout(late, true, delay, TimeUnit.NANOSECONDS);
        }
    }

    private void check(long own) {
        long seen;
        synchronized (this) {
            if (closed || own != generation) {
                return;
            }
            alarm = () -> {};
            late.cancel(false);
            isImminent = false;
            dueNanos = 0;
            seen = wakeUps;
        }
        try {
            check.run();
        } finally {
            long nanos = nanosToNextCheck.getAsLong();
            synchronized (this) {
                // If another check has run meanwhile, only a further one knows which of the two times holds.
                set(seen == wakeUps && own == generation ? nanos : 0);
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        late.cancel(false);
        alarm.close();
    }
}
