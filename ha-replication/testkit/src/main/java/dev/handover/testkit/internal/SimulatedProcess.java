package dev.handover.testkit.internal;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.internal.Scheduler;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.testkit.internal.files.SimulatedDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A process in a {@link Simulator}, with clocks and threads of its own. It can be paused and killed. */
public final class SimulatedProcess implements Environment {

    /** A thread that reads the clock this often in one step waits for the time to pass, which it then does. */
    private static final int MAX_READINGS = 200_000;

    private static final long BEGINNING_MILLIS = Simulator.BEGINNING.toEpochMilli();

    private final Simulator simulator;
    private final Map<String, String> variables = new HashMap<>();
    private final String name;
    private final double rate;
    private final SplittableRandom random;

    /** The monotonic clock begins as on a machine that has just started, or on one that has run for years. */
    private final long originNanos;

    private final Clock clock =
            ((InstantSource) () -> Instant.ofEpochMilli(currentTimeMillis())).withZone(ZoneOffset.UTC);
    private final Scheduler timers = new SimulatedScheduler(this, "handover-timer");
    private final Set<SimulatedThread> threads = new LinkedHashSet<>();
    private final List<SimulatedThread> deferred = new ArrayList<>();
    private final List<Runnable> whenKilled = new ArrayList<>();
    private final Map<Object, List<SimulatedThread>> monitors = new IdentityHashMap<>();
    private final Map<Class<?>, Object> shared = new HashMap<>();
    private long wallAheadMillis;
    private long readInStep;
    private int readings;
    private boolean failsForAssertions;
    private boolean paused;
    private Predicate<String> isEarly = name -> false;
    private boolean killed;

    SimulatedProcess(Simulator simulator, String name, double rate, SplittableRandom random) {
        this.simulator = simulator;
        this.name = name;
        this.rate = rate;
        this.random = random;
        originNanos = 1 + random.nextLong(1L << (random.nextBoolean() ? 32 : 60));
    }

    /** Returns the simulator. */
    public Simulator simulator() {
        return simulator;
    }

    /** Lets an assertion fail the test if it is in a callback, whose failures a node would only log. */
    public void failForAssertionsInCallbacks() {
        failsForAssertions = true;
    }

    // ---- faults

    /** Stops all threads, as SIGSTOP does. The clocks continue. */
    public void pause() {
        paused = !killed;
        isEarly = name -> false;
    }

    /** Lets the threads continue. */
    public void resume() {
        paused = false;
        scheduleDeferred();
    }

    /** Lets some threads continue before the others, as an operating system may. {@link #resume} must follow. */
    public void resumeFirst(Predicate<String> threadNames) {
        isEarly = threadNames;
        scheduleDeferred();
    }

    private void scheduleDeferred() {
        deferred.stream().filter(SimulatedThread::isAlive).forEach(thread -> simulator.schedule(thread, 0));
        deferred.clear();
    }

    /** Returns whether the process is paused. */
    public boolean isPaused() {
        return paused;
    }

    /** Ends the process, as SIGKILL does. Threads that are in a turn end with a {@link ProcessKilledError}. */
    public void kill() {
        if (killed) {
            return;
        }
        killed = true;
        resume();
        whenKilled.forEach(Runnable::run);
        whenKilled.clear();
        for (SimulatedThread thread : List.copyOf(threads)) {
            thread.end();
            thread.signal();
        }
    }

    /** Adds an action that releases something when the process is killed, as an operating system does. */
    public void whenKilled(Runnable action) {
        whenKilled.add(action);
    }

    /** Returns the root of a disk, as this process sees it until it is killed. */
    public Path mount(SimulatedDisk disk) {
        FileSystem files = disk.mount(this);
        whenKilled(() -> {
            try {
                files.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return files.getPath("/");
    }

    /** Returns false after {@link #kill}. */
    public boolean isAlive() {
        return !killed;
    }

    /** Moves the wall clock forward, or back with a negative time. */
    public void shiftWallClock(Duration time) {
        wallAheadMillis += time.toMillis();
    }

    public void setVariable(String variable, String value) {
        variables.put(variable, value);
    }

    @Override
    public @Nullable String variable(String variable) {
        return variables.get(variable);
    }

    /** Returns the number of threads and pending timers. */
    public int threads() {
        return threads.size();
    }

    /** Returns the names of the threads and pending timers, in the order of their start. */
    public List<String> threadNames() {
        return threads.stream().map(SimulatedThread::name).toList();
    }

    // ---- for threads

    void started(SimulatedThread thread) {
        threads.add(thread);
    }

    void ended(SimulatedThread thread) {
        threads.remove(thread);
    }

    /** Keeps a thread that is due until the process continues. Returns false if it is not paused. */
    boolean defers(SimulatedThread thread) {
        boolean waits = paused && !isEarly.test(thread.name());
        if (waits) {
            deferred.add(thread);
        }
        return waits;
    }

    /** Converts a duration of this process to one of the simulator. */
    long simulatorNanos(long nanos) {
        return rate == 1 || nanos == FOREVER ? nanos : (long) Math.ceil((double) nanos / rate);
    }

    /** Converts a duration of the simulator to one of this process. */
    public long ownNanos(long nanos) {
        return rate == 1 ? nanos : (long) ((double) nanos * rate);
    }

    // ---- the environment

    @Override
    public long nanoTime() {
        return originNanos + ownNanos(readClock());
    }

    @Override
    public long currentTimeMillis() {
        return BEGINNING_MILLIS + wallAheadMillis + readClock() / 1_000_000;
    }

    private long readClock() {
        if (readInStep != simulator.steps()) {
            readInStep = simulator.steps();
            readings = 0;
        } else if (++readings > MAX_READINGS) {
            simulator.sleep(Duration.ofMillis(10));
        }
        return simulator.nowNanos();
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public UUID randomUuid() {
        long version = (random.nextLong() & ~0xF000L) | 0x4000L;
        return new UUID(version, (random.nextLong() >>> 2) | Long.MIN_VALUE);
    }

    @Override
    public Scheduler timers() {
        return timers;
    }

    @Override
    public SimulatedThread newThread(String threadName, Runnable task) {
        return newLoop(threadName, () -> {
            task.run();
            return ManagedThread.END;
        });
    }

    @Override
    public SimulatedThread newLoop(String threadName, ManagedThread.Turn turn) {
        return new SimulatedThread(this, threadName, turn);
    }

    @Override
    public ExecutorService newPool(String threadName, int maxThreads, Duration idle) {
        return new SimulatedPool(this, threadName, maxThreads);
    }

    @Override
    public <T> T shared(Class<T> type, Function<Environment, T> factory) {
        Object value = shared.get(type);
        if (value == null) {
            value = factory.apply(this);
            shared.put(type, value);
        }
        return type.cast(value);
    }

    @Override
    public void callbackFailed(Throwable failure) {
        if (failure instanceof AssertionError && failsForAssertions && !killed) {
            simulator.fail("a job, sender or listener on " + name + " has failed: " + failure, failure);
        }
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        simulator.caller().await(() -> false, simulatorNanos(nanos), null);
    }

    @Override
    public void park(long nanos) {
        simulator.caller().park(simulatorNanos(nanos));
    }

    @Override
    public void unpark(Thread thread) {
        SimulatedThread occupant = simulator.occupantOf(thread);
        if (occupant != null) {
            occupant.wake();
        }
    }

    @Override
    public void interrupt(Thread thread) {
        SimulatedThread occupant = simulator.occupantOf(thread);
        if (occupant != null) {
            occupant.interrupt();
        }
    }

    @Override
    public void waitOn(Object monitor, long nanos) throws InterruptedException {
        if (!Thread.holdsLock(monitor)) {
            throw new IllegalMonitorStateException("the caller does not hold the monitor of " + monitor);
        }
        SimulatedThread caller = simulator.caller();
        List<SimulatedThread> waiting = monitors.computeIfAbsent(monitor, any -> new ArrayList<>());
        waiting.add(caller);
        try {
            caller.await(() -> !waiting.contains(caller), simulatorNanos(nanos), monitor);
        } finally {
            if (waiting.remove(caller) && waiting.isEmpty()) {
                monitors.remove(monitor);
            }
        }
    }

    @Override
    public void wakeAll(Object monitor) {
        if (!Thread.holdsLock(monitor)) {
            throw new IllegalMonitorStateException("the caller does not hold the monitor of " + monitor);
        }
        List<SimulatedThread> waiting = monitors.remove(monitor);
        if (waiting != null) {
            waiting.forEach(SimulatedThread::signal);
            waiting.clear();
        }
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> newFuture() {
        return new SimulatedFuture<>(this);
    }

    @Override
    public long beforeGet(CompletableFuture<?> future, long nanos) throws InterruptedException {
        if (!future.isDone() && nanos > 0) {
            SimulatedThread caller = simulator.caller();
            future.whenComplete((value, failure) -> caller.signal());
            caller.await(future::isDone, simulatorNanos(nanos), null);
        }
        return 0;
    }

    @Override
    public void beforeJoin(CompletableFuture<?> future) {
        boolean interrupted = false;
        while (!future.isDone()) {
            try {
                beforeGet(future, FOREVER);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public <T extends @Nullable Object> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return waitsByItself(future) ? future.get(timeout, unit) : Environment.super.get(future, timeout, unit);
    }

    @Override
    public <T extends @Nullable Object> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
        return waitsByItself(future) ? future.get() : Environment.super.get(future);
    }

    @Override
    public <T extends @Nullable Object> T join(CompletableFuture<T> future) {
        return waitsByItself(future) ? future.join() : Environment.super.join(future);
    }

    /** A future of a node first checks that the caller may wait, and then waits through its environment. */
    private static boolean waitsByItself(CompletableFuture<?> future) {
        return future instanceof Answer;
    }

    @Override
    public String toString() {
        return name;
    }
}
