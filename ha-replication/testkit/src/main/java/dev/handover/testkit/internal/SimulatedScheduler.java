package dev.handover.testkit.internal;

import dev.handover.Registration;
import dev.handover.internal.ManagedThread;
import dev.handover.internal.Scheduler;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The timers of a simulated process. Each task is a thread. */
final class SimulatedScheduler implements Scheduler {

    private static final Logger LOG = Loggers.of(SimulatedScheduler.class);

    private final SimulatedProcess process;
    private final String name;

    SimulatedScheduler(SimulatedProcess process, String name) {
        this.process = process;
        this.name = name;
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    public void after(long delay, TimeUnit unit, Runnable task) {
        schedule(unit.toNanos(delay), task);
    }

    private SimulatedThread schedule(long nanos, Runnable task) {
        SimulatedThread thread = process.newThread(name, () -> runLogged(task));
        thread.startAfter(process.simulatorNanos(nanos));
        return thread;
    }

    private void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) { // an error fails the simulation
            LOG.error("a task of {} failed", name, e);
        }
    }

    @Override
    public Registration every(long delay, TimeUnit unit, Runnable task) {
        boolean[] closed = {false};
        SimulatedThread thread = process.newLoop(name, () -> {
            runLogged(task);
            return closed[0] ? ManagedThread.END : unit.toNanos(delay);
        });
        thread.start();
        return () -> {
            closed[0] = true;
            thread.end();
        };
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> orTimeout(
            CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return onTimeout(future, unit.toNanos(timeout), () -> future.completeExceptionally(new TimeoutException()));
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeout, TimeUnit unit) {
        return onTimeout(future, unit.toNanos(timeout), () -> future.complete(value));
    }

    private <T extends @Nullable Object> CompletableFuture<T> onTimeout(
            CompletableFuture<T> future, long nanos, Runnable end) {
        if (!future.isDone()) {
            SimulatedThread timer = schedule(nanos, end);
            future.whenComplete((value, failure) -> timer.end());
        }
        return future;
    }
}
