package dev.handover.replication;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.internal.Environment;
import dev.handover.testkit.internal.SimulatedProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;

/** What a {@link Simulated} test uses instead of the clocks, futures and executors of the JDK. */
public final class InSimulation {

    private static final Duration MOMENT = Duration.ofNanos(100_000);

    private InSimulation() {}

    public static long nanoTime() {
        return TestEnvironment.current().nanoTime();
    }

    public static Instant now() {
        return TestEnvironment.current().now();
    }

    /** Returns the time since a value of {@link #nanoTime}. */
    public static Duration since(long nanos) {
        return Duration.ofNanos(nanoTime() - nanos);
    }

    /** Lets this time pass. An interrupt stays pending. */
    public static void sleep(Duration time) {
        process().simulator().sleep(time);
    }

    /**
     * Lets the other threads take a few steps after every sixteenth round of a loop. Without it, a loop that submits
     * commands would end before the first one has left its node, and a fault in the middle would hit none of them.
     */
    public static void letOthersRun(int round) {
        if (round % 16 == 15) {
            sleep(MOMENT);
        }
    }

    /** Creates a future whose {@code get} and {@code join} let the simulation run. */
    public static <T> CompletableFuture<T> newFuture() {
        return TestEnvironment.current().newFuture();
    }

    /** Waits for the results of all futures. */
    public static void awaitAll(Collection<? extends CompletableFuture<?>> futures) throws Exception {
        for (CompletableFuture<?> future : futures) {
            Await.get(future);
        }
    }

    /** Waits for the end of all threads, and fails with what one of them has thrown. */
    public static void joinAll(Collection<TestThread<Void>> threads) throws Exception {
        awaitAll(threads.stream().map(TestThread::result).toList());
    }

    /** Waits for the next element of the queue, and removes it. */
    public static <T> T next(Queue<T> queue) {
        Await.until("the next element", () -> !queue.isEmpty());
        return queue.remove();
    }

    /** Creates an executor with one thread of this name. */
    public static ExecutorService newExecutor(String name) {
        return TestEnvironment.current().newPool(name, 1, Await.LIMIT);
    }

    /** Parks the calling thread until it is interrupted, and keeps the interrupt. */
    public static void parkUntilInterrupted() {
        while (!Thread.currentThread().isInterrupted()) {
            TestEnvironment.current().park(Environment.FOREVER);
        }
    }

    /** Returns the name of the simulated thread that calls. */
    public static String threadName() {
        return process().simulator().currentThreadName();
    }

    /** Returns the names of the simulated threads that have not ended. */
    public static List<String> threadNames() {
        return process().threadNames();
    }

    private static SimulatedProcess process() {
        if (TestEnvironment.current() instanceof SimulatedProcess process) {
            return process;
        }
        throw new IllegalStateException("no simulation runs; annotate the test's class with @Simulated");
    }
}
