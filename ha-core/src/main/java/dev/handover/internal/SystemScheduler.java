package dev.handover.internal;

import dev.handover.Registration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Timers that wait for real time. */
record SystemScheduler(Timers timers) implements Scheduler {

    @Override
    public void execute(Runnable task) {
        timers.execute(task);
    }

    @Override
    public void after(long delay, TimeUnit unit, Runnable task) {
        timers.after(delay, unit, task);
    }

    @Override
    public Registration every(long delay, TimeUnit unit, Runnable task) {
        return timers.every(delay, unit, task);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> orTimeout(
            CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return timers.orTimeout(future, timeout, unit);
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeout, TimeUnit unit) {
        return timers.completeOnTimeout(future, value, timeout, unit);
    }
}
