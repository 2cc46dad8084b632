package dev.handover.internal;

import dev.handover.Registration;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The clocks, threads and random numbers of the JVM. */
final class SystemEnvironment implements Environment {

    /** A JVM may count from any time, and the protocol core takes 0 for "long ago". The usual systems need no shift. */
    private static final long SHIFT_NANOS = Math.max(0, 1 - System.nanoTime());

    private final Scheduler timers = new SystemScheduler(Timers.SHARED);
    private final Map<Class<?>, Object> shared = new HashMap<>();

    @Override
    public long nanoTime() {
        return System.nanoTime() + SHIFT_NANOS;
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public Clock clock() {
        return Clock.systemUTC();
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public UUID randomUuid() {
        return UUID.randomUUID();
    }

    @Override
    public @Nullable String variable(String name) {
        return System.getenv(name);
    }

    @Override
    public Scheduler timers() {
        return timers;
    }

    @Override
    public ManagedThread newThread(String name, Runnable task) {
        return new SystemThread(name, task);
    }

    @Override
    public ManagedThread newLoop(String name, ManagedThread.Turn turn) {
        return new SystemThread(name, () -> SystemThread.runTurns(turn));
    }

    @Override
    public ExecutorService newPool(String name, int threads, Duration idle) {
        AtomicInteger number = new AtomicInteger();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, idle.toNanos(), TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, threads == 1 ? name : name + "-" + number.incrementAndGet());
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public Registration onShutdown(String name, Runnable task) {
        Thread hook = new Thread(task, name);
        Runtime.getRuntime().addShutdownHook(hook);
        return () -> {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException e) {
                // The process is ending, and has started the hook.
            }
        };
    }

    @Override
    public <T> T shared(Class<T> type, Function<Environment, T> factory) {
        synchronized (shared) {
            Object value = shared.get(type);
            if (value == null) { // not computeIfAbsent, because the factory may ask for another object
                value = factory.apply(this);
                shared.put(type, value);
            }
            return type.cast(value);
        }
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(nanos);
    }

    @Override
    public void park(long nanos) {
        LockSupport.parkNanos(this, nanos);
    }

    @Override
    public void unpark(Thread thread) {
        LockSupport.unpark(thread);
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public void waitOn(Object monitor, long nanos) throws InterruptedException {
        TimeUnit.NANOSECONDS.timedWait(monitor, nanos);
    }

    @Override
    public void wakeAll(Object monitor) {
        monitor.notifyAll();
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
        return new CompletableFuture<>();
    }

    @Override
    public long beforeGet(CompletableFuture<?> future, long nanos) {
        return nanos;
    }

    @Override
    public void beforeJoin(CompletableFuture<?> future) {
        // the future's own method waits
    }
}
