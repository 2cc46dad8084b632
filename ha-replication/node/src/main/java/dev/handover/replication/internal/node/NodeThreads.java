package dev.handover.replication.internal.node;

import dev.handover.event.EventBus;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.calls.CallbackWatchdog;
import dev.handover.replication.internal.disk.DiskWriter;
import dev.handover.replication.internal.replica.FailoverWarmUp;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.SnapshotThread;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.storage.internal.Journals;
import dev.handover.replication.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;

/** The threads that serve all groups of one node. */
final class NodeThreads {
    private static final long STOP_MILLIS = 2_000;

    /** Two, so that one slow command does not delay the answers for all other nodes and groups. */
    private static final int CHECK_THREADS = 2;

    private static final Duration CHECK_IDLE = Duration.ofSeconds(10);

    private final NodeLoop loop;
    private final DiskWriter disk;
    private final Applier applier;
    private final CallbackWatchdog callbackWatch;
    private final SnapshotThread snapshots;
    private final SnapshotThread transfers;
    private final FailoverWarmUp rehearsing;
    private final ExecutorService checks;

    /**
     * Creates the threads; {@link #start} starts them.
     *
     * @param transport runs a task on the transport's thread
     */
    NodeThreads(
            Environment environment,
            String name,
            NodeOptions options,
            EventBus events,
            Journals journals,
            JoinedReplicas replicas,
            Transport transport) {
        loop = new NodeLoop(
                environment,
                name + "-loop",
                options.protocol(),
                options.timeouts().failureCeiling().toNanos(),
                replicas::driver,
                transport::execute);
        disk = new DiskWriter(name + "-disk", loop, journals, options.backlogBytes(), options.hasStoreLease());
        applier = new Applier(name + "-apply", loop, transport::flush);
        callbackWatch = new CallbackWatchdog(applier, events, options.timeouts().command());
        snapshots = new SnapshotThread(environment, name + "-snapshot", 500, () -> {
            applier.run(replicas::beginDueSnapshots);
            return true;
        });
        transfers = new SnapshotThread(environment, name + "-transfer", 10, replicas::advanceTransfers);
        checks = environment.newPool(name + "-check", CHECK_THREADS, CHECK_IDLE);
        rehearsing = new FailoverWarmUp(environment, name + "-rehearsal", options.protocol());
    }

    /**
     * Sets the actions for the case that one of the threads ends with an error. Call it before the start.
     *
     * @param withoutMemory runs if there is no memory for the action or for the log line; must not allocate
     */
    void whenFailed(BiConsumer<Worker, Throwable> action, Runnable withoutMemory) {
        for (Worker worker : workers()) {
            worker.whenFailed(e -> action.accept(worker, e));
            worker.whenNoMemory(withoutMemory);
        }
    }

    private List<Worker> workers() {
        return List.of(loop, disk, snapshots, transfers, applier);
    }

    /** Returns the thread that runs the protocol cores. */
    NodeLoop loop() {
        return loop;
    }

    /** Returns the thread that writes the logs. */
    DiskWriter disk() {
        return disk;
    }

    /** Returns the thread that calls the state machines and completes futures. */
    Applier applier() {
        return applier;
    }

    /** Returns the thread that writes snapshots. */
    SnapshotThread snapshots() {
        return snapshots;
    }

    /** Returns the thread that sends and receives snapshots. */
    SnapshotThread transfers() {
        return transfers;
    }

    /** Returns the threads that decode the commands of other builds. They run only while there are some. */
    Executor checks() {
        return checks;
    }

    void start() {
        workers().forEach(Worker::start);
        callbackWatch.start();
    }

    /** Runs the code of a failover once, so that the first real one is fast. */
    void rehearse() {
        rehearsing.startOnce();
    }

    /** Ends the threads one after another, each after all tasks that were posted to it. */
    void end() {
        checks.shutdownNow();
        rehearsing.end(STOP_MILLIS);
        for (Worker worker : workers()) {
            worker.end();
            worker.join(STOP_MILLIS);
        }
        callbackWatch.end();
    }

    /** Ends all threads without running their remaining tasks. For tests. */
    void kill() {
        checks.shutdownNow();
        callbackWatch.end();
        rehearsing.end(STOP_MILLIS);
        workers().forEach(Worker::kill);
    }

    /** Waits for the end of the threads after {@link #kill}. */
    void join() {
        workers().forEach(worker -> worker.join(STOP_MILLIS));
    }
}
