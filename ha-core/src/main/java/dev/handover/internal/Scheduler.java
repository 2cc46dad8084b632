package dev.handover.internal;

import dev.handover.Registration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The timers of an {@link Environment}. Tasks may block; {@link dev.handover.internal.Timers} has the contract. */
public interface Scheduler extends Executor {

    /** Runs the task after the delay. */
    void after(long delay, TimeUnit unit, Runnable task);

    /** Runs the task soon, and again when the delay has passed since it ended, until the registration is closed. */
    Registration every(long delay, TimeUnit unit, Runnable task);

    /**
     * Fails the future with a {@link java.util.concurrent.TimeoutException} unless it completes in time; returns it.
     */
    <T extends @Nullable Object> CompletableFuture<T> orTimeout(
            CompletableFuture<T> future, long timeout, TimeUnit unit);

    /** Completes the future with the value unless it completes in time; returns it. */
    <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeout, TimeUnit unit);
}
