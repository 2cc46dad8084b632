package dev.handover.spring.internal.methods;

import dev.handover.jobs.internal.Tick;
import dev.handover.spring.ScheduledRun;
import org.jspecify.annotations.Nullable;

/**
 * A call of a {@code @LeaderOnly} method by the scheduler. It reaches the interceptor beside the arguments.
 *
 * @param tick null for a task that runs only once, which waits like a call of the application
 * @param run null without {@code @CatchUp}
 */
public record ScheduledCall(
        JobMethod method, LeadershipSources.Named leadership, @Nullable Tick tick, @Nullable ScheduledRun run) {
    private static final ThreadLocal<@Nullable ScheduledCall> CURRENT = new ThreadLocal<>();

    /** Returns the call that this thread makes; null if there is none, or if its method has begun. */
    public static @Nullable ScheduledCall current() {
        return CURRENT.get();
    }

    static void setCurrent(@Nullable ScheduledCall call) {
        if (call == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(call);
        }
    }

    /** Makes the call with a task that calls the bean's proxy. */
    public void make(Runnable task) {
        setCurrent(this);
        method.offer(this);
        try {
            task.run();
        } catch (RuntimeException e) {
            method.withdraw(this);
            throw e;
        } finally {
            setCurrent(null);
        }
    }
}
