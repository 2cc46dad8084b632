package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.node.Replica;
import dev.handover.replication.internal.threads.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** For tests in other packages: access to internals of a node, and waiting for conditions. */
public final class TestNodes {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final InMemoryLogStores logs = new InMemoryLogStores();

    /** Keeps the node's logs in memory. As on a disk, they survive {@link #crash}. */
    public HaNode.Builder inMemory(HaNode.Builder builder) {
        return builder.logStores(logs);
    }

    /** Sets how long each sync of a log in memory takes. */
    public void slowSyncs(GroupId group, NodeId node, Duration time) {
        logs.slowForce(group, node, time);
    }

    /** Waits until the condition is true. After the limit, it fails with a message that contains the text. */
    public static void await(Duration limit, Supplier<String> what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + limit + ": " + what.get());
            }
            Thread.sleep(2);
        }
    }

    /** Sets the wall clock of a node, in milliseconds since 1970. */
    public static HaNode.Builder clock(HaNode.Builder builder, LongSupplier millis) {
        return builder.wallClock(millis);
    }

    /** Has all groups of the node read their clocks, and returns when they have. */
    public static void tick(HaNode node) throws Exception {
        AtomicBoolean ticked = new AtomicBoolean();
        boolean taken = node.runtime().loop().tryRun(() -> {
            node.runtime().replicas().forEach(Replica::tick);
            ticked.set(true);
        });
        if (taken) {
            await(LIMIT, () -> "node " + node.id() + " looks at its clock", ticked::get);
        }
    }

    /** Returns the index of the first entry in the node's log of the group. */
    public static long firstIndex(HaNode node, GroupId group) {
        return Objects.requireNonNull(node.runtime().replica(group)).store().firstIndex();
    }

    /** Ends the node as a crash of the process would. */
    public static void crash(HaNode node) {
        node.crash();
    }

    /**
     * Pauses the threads that run the protocol, write to the disk and run the state machines, as SIGSTOP does. Returns
     * when all of them are paused.
     *
     * @return lets the threads continue
     */
    public static Runnable pause(HaNode node) throws Exception {
        NodeRuntime runtime = node.runtime();
        List<Worker> workers = List.of(runtime.loop(), runtime.disk(), runtime.applier());
        Set<Worker> held = ConcurrentHashMap.newKeySet();
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        CountDownLatch goOn = new CountDownLatch(1);
        for (Worker worker : workers) {
            worker.tryRun(() -> {
                held.add(worker);
                threads.add(Thread.currentThread()); // may be the thread of another worker that helps this one
                awaitUninterruptibly(goOn);
            });
        }
        try {
            await(LIMIT, () -> "the threads of node " + node.id() + " stand still", () -> workers.stream()
                    .allMatch(worker -> held.contains(worker) || threads.contains(worker.thread())));
        } catch (Throwable e) {
            goOn.countDown();
            throw e;
        }
        return goOn::countDown;
    }

    /**
     * Waits even if the thread is interrupted. The interrupt takes effect when the thread continues, as in a paused
     * process.
     */
    private static void awaitUninterruptibly(CountDownLatch latch) {
        boolean interrupted = false;
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
