package dev.handover.internal;

import dev.handover.Registration;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The clocks, timers, threads and random numbers of one process. A node and everything that builds on it uses no
 * others, so that the same code runs in a simulation, where one thread runs at a time and a seed decides the order.
 *
 * <p>Two rules follow for the callers. A thread waits only through the methods of this interface. It holds no lock
 * that another thread may need while it waits, except for the monitor that {@link #waitOn} releases.
 *
 * <p>May be used by any thread.
 */
public interface Environment {

    /** The environment of this JVM. */
    Environment SYSTEM = new SystemEnvironment();

    /** The duration of a wait without a time limit. */
    long FOREVER = Long.MAX_VALUE;

    /** Something that belongs to a process, and knows its environment. */
    interface Holder {

        /** Returns the environment of the process. */
        Environment environment();
    }

    /** Returns the environment of the process that has this path: a simulated one for a simulated disk. */
    static Environment of(Path path) {
        return ofHolder(path.getFileSystem());
    }

    /** Returns the environment of a {@link Holder}, and {@link #SYSTEM} for any other object. */
    static Environment ofHolder(@Nullable Object object) {
        return object instanceof Holder holder ? holder.environment() : SYSTEM;
    }

    // ---- clocks

    /** Returns the monotonic time, like {@link System#nanoTime}, but always above zero. */
    long nanoTime();

    /** Returns the wall clock's time, like {@link System#currentTimeMillis}. */
    long currentTimeMillis();

    /** Returns the wall clock, in UTC. */
    Clock clock();

    /** Returns the wall clock's time. */
    default Instant now() {
        return clock().instant();
    }

    // ---- random numbers

    /** Returns random numbers for the calling thread, which must not pass them on. They are not fit for secrets. */
    RandomGenerator random();

    /** Returns a UUID like {@link UUID#randomUUID}. */
    UUID randomUuid();

    /** Returns an environment variable of the process; null if it is not set. */
    @Nullable
    String variable(String name);

    // ---- timers and threads

    /** Returns the timers for everything that needs no threads of its own. */
    Scheduler timers();

    /** Creates a daemon thread that runs the task once. */
    ManagedThread newThread(String name, Runnable task);

    /**
     * Creates a daemon thread that runs turns until one returns {@link ManagedThread#END}. Use it for every thread
     * that wakes regularly, because a simulation needs no thread of the system for it while it sleeps.
     */
    ManagedThread newLoop(String name, ManagedThread.Turn turn);

    /**
     * Creates a pool of at most this number of daemon threads, which start when they are needed and end when they were
     * idle for this time. Further tasks wait in a queue without a bound. Do not wait for the futures of {@code submit}.
     */
    ExecutorService newPool(String name, int threads, Duration idle);

    /**
     * Runs the task when the process ends in order, like a {@linkplain Runtime#addShutdownHook shutdown hook}. A
     * simulated process has no such end, and never runs it.
     *
     * @return removes the task, unless it has begun
     * @throws IllegalStateException if the process is ending already
     */
    default Registration onShutdown(String name, Runnable task) {
        return () -> {};
    }

    /** Returns the process's one object of this type, which the first call creates. It replaces a static field. */
    <T> T shared(Class<T> type, Function<Environment, T> factory);

    /**
     * Takes what a callback of the application has thrown, besides the caller's own handling of it. A simulation fails
     * its test for an {@link AssertionError}; the system does nothing.
     */
    default void callbackFailed(Throwable failure) {}

    // ---- waiting

    /** Waits for this time, like {@link Thread#sleep}. */
    void sleep(long nanos) throws InterruptedException;

    /**
     * Waits for at most this time, like {@link java.util.concurrent.locks.LockSupport#parkNanos}: until {@link
     * #unpark}, {@link ManagedThread#wake} or an interrupt, and possibly for less.
     */
    void park(long nanos);

    /** Ends the present or next {@link #park} of the thread. */
    void unpark(Thread thread);

    /** Interrupts a thread of this process, like {@link Thread#interrupt}. */
    default void interrupt(Thread thread) {
        thread.interrupt();
    }

    /** Releases the monitor and waits for {@link #wakeAll} or for at most this time, like {@link Object#wait}. */
    void waitOn(Object monitor, long nanos) throws InterruptedException;

    /** Ends all calls of {@link #waitOn} with this monitor, which the caller holds, like {@link Object#notifyAll}. */
    void wakeAll(Object monitor);

    /** Creates a future for an application, which may wait for it and its stages with their own methods. */
    <T extends @Nullable Object> CompletableFuture<T> newFuture();

    /**
     * Prepares a wait for the future with its own methods. A simulation waits here, and the system does nothing.
     *
     * @return the nanoseconds for which the future's own method is to wait
     */
    long beforeGet(CompletableFuture<?> future, long nanos) throws InterruptedException;

    /** Prepares {@link CompletableFuture#join} like {@link #beforeGet}. An interrupt stays pending. */
    void beforeJoin(CompletableFuture<?> future);

    /** Waits for any future, like {@link CompletableFuture#get(long, TimeUnit)}. */
    default <T extends @Nullable Object> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(beforeGet(future, unit.toNanos(timeout)), TimeUnit.NANOSECONDS);
    }

    /** Waits for any future, like {@link CompletableFuture#get()}. */
    default <T extends @Nullable Object> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
        beforeGet(future, FOREVER);
        return future.get();
    }

    /** Waits for any future, like {@link CompletableFuture#join}. */
    default <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        beforeJoin(future);
        return future.join();
    }
}
