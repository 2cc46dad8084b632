package dev.handover.testkit.internal;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the threads of simulated processes one at a time, in an order that only the seed decides. Time passes only
 * between two steps, and jumps to the next one.
 *
 * <p>The thread that creates the simulator is the test's thread. Nothing happens while it runs; whenever it waits
 * through an {@link Environment} of this simulator, the others run. Most steps are turns that end without a wait, and
 * one thread of the system runs them one after another. A turn that waits keeps that thread, because Java 17 cannot put
 * a stack aside, and another one continues.
 */
public final class Simulator implements AutoCloseable {

    /** The time of all wall clocks at the beginning. */
    public static final Instant BEGINNING = Instant.parse("2027-01-04T08:00:00Z");

    /** A wait of the test's thread without a limit fails after this time. */
    private static final Duration LONGEST_WAIT = Duration.ofHours(1);

    /** A thread of a killed process that catches this number of errors is left waiting for ever. */
    private static final int MAX_REFUSED_WAITS = 100;

    private static final long MIN_LATENCY_NANOS = 2_000;
    private static final int LATENCY_NANOS = 1 << 16;
    private static final long LONGEST_NANOS = Long.MAX_VALUE / 4;
    private static final Runnable NOTHING = () -> {};

    private final long seed;
    private final SplittableRandom seeds;
    private final SplittableRandom latencies;
    private final RunQueue queue = new RunQueue();
    private final Deque<Carrier> idle = new ArrayDeque<>();
    private final List<SimulatedProcess> processes = new ArrayList<>();
    private final SimulatedProcess world;
    private final SimulatedThread test;
    private final Thread creator = Thread.currentThread();
    private final Baton testBaton = new Baton(creator);
    private final Watchdog watchdog;
    private SimulatedThread current;
    private long nowNanos;
    private long steps;
    private long digest;
    private long longestLatencyNanos;
    private @Nullable AssertionError failure;
    private volatile @Nullable IllegalStateException intruder;
    private volatile boolean closed;

    /** Creates a world without processes, in which the calling thread runs. */
    public Simulator(long seed) {
        this.seed = seed;
        seeds = new SplittableRandom(seed);
        latencies = seeds.split();
        world = newProcess("world");
        test = new SimulatedThread(newProcess("test"), "test", () -> ManagedThread.END);
        test.adopt(testBaton);
        current = test;
        watchdog = new Watchdog(seed, this::steps, () -> current, test);
    }

    /** Returns the process for everything that belongs to no node. Its clocks are exact. */
    public SimulatedProcess world() {
        return world;
    }

    /** Creates a process whose clocks are exact. */
    public SimulatedProcess newProcess(String name) {
        return newProcess(name, 1);
    }

    /** Creates a process whose monotonic clock advances by {@code rate} seconds in a second. */
    public SimulatedProcess newProcess(String name, double rate) {
        SimulatedProcess process = new SimulatedProcess(this, name, rate, newRandom());
        processes.removeIf(earlier -> !earlier.isAlive() && earlier.threads() == 0);
        processes.add(process);
        return process;
    }

    /** Returns a new series of random numbers that depends on the seed. */
    public SplittableRandom newRandom() {
        return seeds.split();
    }

    /** Lets one step in 64 begin late, by up to this time, as on a busy machine. */
    public void busy(Duration longestLatency) {
        longestLatencyNanos = longestLatency.toNanos();
    }

    /** Returns the time since the beginning. */
    public long nowNanos() {
        return nowNanos;
    }

    /** Returns the number of steps so far. */
    public long steps() {
        return steps;
    }

    /** Returns a hash of the time and thread of all steps so far. Two runs with the same one did the same. */
    public long digest() {
        return digest;
    }

    /** Returns the process of the thread that runs. */
    public SimulatedProcess currentProcess() {
        return current.process;
    }

    /** Returns the name of the thread that runs. */
    public String currentThreadName() {
        return current.name();
    }

    /** Lets this time pass for the calling thread. An interrupt stays pending. */
    public void sleep(Duration time) {
        long endNanos = nowNanos + TimeUnit.NANOSECONDS.convert(time);
        boolean interrupted = false;
        while (endNanos - nowNanos > 0) {
            try {
                caller().await(() -> false, endNanos - nowNanos, null);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes the present or next wait of the test's thread fail. Only the first failure counts. */
    public void fail(String what, @Nullable Throwable cause) {
        if (failure == null) {
            failure = new AssertionError(describe(what), cause);
            test.signal();
        }
    }

    /** Adds seed and time to a message. */
    public String describe(String what) {
        return what + " (simulation with seed " + seed + ", after " + Duration.ofNanos(nowNanos / 1000 * 1000) + ")";
    }

    // ---- for threads and processes

    boolean isRunning(SimulatedThread thread) {
        return current == thread && isCallerRunning();
    }

    private boolean isCallerRunning() {
        Thread caller = Thread.currentThread();
        Baton baton = current.baton;
        if (baton != null && baton.owner() == caller) {
            return true;
        }
        // A test framework may run the parts of one test on different threads, while the earlier one waits or has
        // ended.
        boolean follows =
                current == test && !(caller instanceof Carrier) && (caller == creator || testBaton.isAbandoned());
        if (follows) {
            testBaton.owner(caller);
        }
        return follows;
    }

    /** Refuses a thread that the simulation has not started, because it would run beside the others. */
    void checkCaller() {
        if (!(Thread.currentThread() instanceof Carrier) && !isCallerRunning()) {
            IllegalStateException refusal = new IllegalStateException("thread "
                    + Thread.currentThread().getName()
                    + " does not belong to the simulation, and must not use its nodes;"
                    + " start threads with InMemoryCluster.runOnEachNode");
            intruder = refusal; // its executor may swallow the exception
            throw refusal;
        }
    }

    /** Returns the simulated thread of the caller. */
    SimulatedThread caller() {
        checkCaller();
        return current;
    }

    /** Returns the simulated thread whose turn this thread of the system has; null if it has none. */
    @Nullable
    SimulatedThread occupantOf(Thread thread) {
        return thread instanceof Carrier carrier ? carrier.occupant : test;
    }

    /** Lets the thread run after this time and a short latency, unless it is to run earlier. */
    void schedule(SimulatedThread thread, long nanos) {
        checkCaller();
        if (nanos < LONGEST_NANOS) {
            long bits = latencies.nextLong();
            long latency = MIN_LATENCY_NANOS + (bits & (LATENCY_NANOS - 1));
            if (longestLatencyNanos > 0 && bits >>> 58 == 0) {
                latency += latencies.nextLong(longestLatencyNanos);
            }
            queue.notLaterThan(thread, nowNanos + Math.max(0, nanos) + latency);
        }
    }

    void unschedule(SimulatedThread thread) {
        queue.remove(thread);
    }

    /** Lets other threads run until this one is scheduled, for at most this time. */
    void block(SimulatedThread thread, long nanos, @Nullable Object monitor) {
        if (thread == test) {
            blockTest(nanos, monitor);
            return;
        }
        if (thread.process.isAlive()) {
            schedule(thread, nanos);
            yieldFrom(thread, monitor, NOTHING);
        } else if (++thread.refusedWaits > MAX_REFUSED_WAITS) {
            thread.process.ended(thread);
            yieldFrom(thread, monitor, NOTHING);
        }
        if (!thread.process.isAlive()) {
            throw new ProcessKilledError(thread.process.toString());
        }
    }

    private void blockTest(long nanos, @Nullable Object monitor) {
        if (closed) {
            throw new IllegalStateException(describe("the simulation is closed, so this wait could never end"));
        }
        throwFailure();
        boolean endless = nanos >= LONGEST_NANOS;
        long began = nowNanos;
        watchdog.run();
        schedule(test, endless ? LONGEST_WAIT.toNanos() : nanos);
        yieldFrom(test, monitor, watchdog);
        throwFailure();
        if (endless && nowNanos - began >= LONGEST_WAIT.toNanos()) {
            throw new AssertionError(describe("the test has waited for " + LONGEST_WAIT
                    + " in vain; if it waits for a future of a node that was killed or is paused, ask another node"));
        }
    }

    private void throwFailure() {
        IllegalStateException refusal = intruder;
        if (refusal != null) {
            intruder = null;
            throw new AssertionError(describe(String.valueOf(refusal.getMessage())), refusal);
        }
        AssertionError first = failure;
        if (first != null) {
            failure = null;
            throw new AssertionError(first.getMessage(), first.getCause());
        }
    }

    private void yieldFrom(SimulatedThread thread, @Nullable Object monitor, Runnable meanwhile) {
        Baton own = Objects.requireNonNull(thread.baton);
        SimulatedThread next = advance();
        if (next == thread) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        own.releases(monitor);
        if (next.baton != null) {
            next.baton.give();
        } else if (idle.isEmpty()) {
            new Carrier(this::carry).start();
        } else {
            idle.pop().baton.give();
        }
        if (own.await(meanwhile) | interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs turns until a thread with a stack of its own is next, and then waits until it is needed again. */
    private void carry(Carrier carrier) {
        while (!closed) {
            current.runTurn(carrier);
            Baton other = advance().baton;
            if (other != null) {
                idle.push(carrier);
                other.give();
                carrier.baton.await(NOTHING);
            }
        }
    }

    /** Chooses the next thread, and moves the time to its turn. The test's thread is always in the queue. */
    private SimulatedThread advance() {
        while (true) {
            SimulatedThread next = Objects.requireNonNull(queue.poll());
            nowNanos = Math.max(nowNanos, next.dueNanos);
            if (!next.process.defers(next)) {
                steps++;
                digest = (digest + nowNanos) * 31 + next.name().hashCode();
                current = next;
                return next;
            }
        }
    }

    /** Kills all processes and ends their threads. Fails if a thread has failed since the last wait of the test. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        watchdog.close();
        if (watchdog.hasGivenUp()) {
            return; // another thread still has the baton
        }
        AssertionError unseen = failure;
        failure = null;
        List<SimulatedProcess> all = List.copyOf(processes);
        all.stream().filter(process -> process != test.process).forEach(SimulatedProcess::kill);
        while (all.stream().anyMatch(process -> process.threads() > 0)) {
            sleep(Duration.ofMillis(1));
        }
        closed = true;
        idle.forEach(carrier -> carrier.baton.give());
        failure = unseen;
        throwFailure();
    }

    @Override
    public String toString() {
        return "Simulator[seed " + seed + "]";
    }
}
