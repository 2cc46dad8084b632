package dev.handover.testkit.internal.memory;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.internal.context.AnswerObserver;
import dev.handover.replication.internal.node.NodeRuntime;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** For tests in other packages: access to internals of a node, and waiting for conditions. */
public final class TestNodes {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final InMemoryLogStores logs;

    /** Creates a place for logs in memory. */
    public TestNodes() {
        this(Environment.SYSTEM);
    }

    /** Creates a place for logs in memory, whose ids, times and waits are those of this environment. */
    public TestNodes(Environment environment) {
        logs = new InMemoryLogStores(environment);
    }

    /** Keeps the node's logs in memory. As on a disk, they survive {@link #crash}. */
    public HaNode.Builder inMemory(HaNode.Builder builder) {
        return logs(builder, logs);
    }

    /** Sets where the node keeps its logs. */
    public static HaNode.Builder logs(HaNode.Builder builder, NodeRuntime.LogStores stores) {
        builder.internals().logStores = stores;
        return builder;
    }

    /** Sets how long each sync of a log in memory takes. */
    public void slowSyncs(GroupId group, NodeId node, Duration time) {
        logs.slowForce(group, node, time);
    }

    /** Waits until the condition is true. After the limit, it fails with a message that contains the text. */
    public static void await(
            Environment environment, Duration limit, Supplier<String> what, Callable<Boolean> condition)
            throws Exception {
        long deadline = environment.nanoTime() + limit.toNanos();
        while (!condition.call()) {
            if (environment.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + limit + ": " + what.get());
            }
            environment.sleep(POLL_NANOS);
        }
    }

    /** Sets the wall clock of a node, in milliseconds since 1970. */
    public static HaNode.Builder clock(HaNode.Builder builder, LongSupplier millis) {
        builder.internals().wallClock = millis;
        return builder;
    }

    /** Shows the observer each command that the node applies. */
    public static HaNode.Builder observe(HaNode.Builder builder, AnswerObserver observer) {
        builder.internals().answerObserver = observer;
        return builder;
    }

    /** Sets what ends the node's process in a drill. */
    public static HaNode.Builder exit(HaNode.Builder builder, Runnable exit) {
        builder.internals().exit = exit;
        return builder;
    }

    /** Has all groups of the node read their clocks, and returns when they have. */
    public static void tick(HaNode node) throws Exception {
        AtomicBoolean ticked = new AtomicBoolean();
        boolean taken = node.internals().runtime().loop().tryRun(() -> {
            node.internals().runtime().replicas().forEach(replica -> replica.driver()
                    .tick());
            ticked.set(true);
        });
        if (taken) {
            await(
                    node.internals().runtime().environment(),
                    LIMIT,
                    () -> "node " + node.id() + " looks at its clock",
                    ticked::get);
        }
    }

    /** Returns the index of the first entry in the node's log of the group. */
    public static long firstIndex(HaNode node, GroupId group) {
        return Objects.requireNonNull(node.internals().runtime().replica(group))
                .store()
                .firstIndex();
    }

    /** Ends the node as a crash of the process would. */
    public static void crash(HaNode node) {
        node.internals().crash();
    }
}
