package dev.handover.testkit.internal;

import dev.handover.internal.Environment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A future that lets the simulation run while a thread waits for it, or for one of its stages. */
final class SimulatedFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    private final Environment environment;

    SimulatedFuture(Environment environment) {
        this.environment = environment;
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new SimulatedFuture<>(environment);
    }

    @Override
    public Executor defaultExecutor() {
        return environment.timers();
    }

    @Override
    public T join() {
        environment.beforeJoin(this);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        environment.beforeGet(this, Environment.FOREVER);
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        return super.get(environment.beforeGet(this, unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
    }
}
