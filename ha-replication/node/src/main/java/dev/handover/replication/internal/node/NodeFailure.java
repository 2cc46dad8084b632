package dev.handover.replication.internal.node;

import dev.handover.NodeId;
import dev.handover.ReplicaFaultedException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.threads.FatalErrorReport;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Worker;
import org.slf4j.Logger;

/** Stops all replicas of a node that cannot continue, even if there is no memory. Any thread. */
final class NodeFailure {
    private static final Logger LOG = Loggers.of("dev.handover.replication.internal.node.NodeRuntime");

    private final NodeId self;
    private final JoinedReplicas replicas;
    private final NodeLoop loop;
    private final Applier applier;
    private final FatalErrorReport lastWords;

    /** Begins to watch the threads, which must not have started. */
    NodeFailure(NodeId self, JoinedReplicas replicas, NodeThreads threads) {
        this.self = self;
        this.replicas = replicas;
        loop = threads.loop();
        applier = threads.applier();
        lastWords = new FatalErrorReport(self);
        threads.whenFailed(this::threadFailed, this::stopWithoutMemory);
    }

    /**
     * Stops all replicas, because no group can continue without this thread. It is called again if there was not enough
     * memory.
     */
    private void threadFailed(Worker worker, Throwable e) {
        String reason = lastWords.reason(worker.thread(), e);
        refuseAll(reason);
        for (Replica replica : replicas.all()) {
            if (worker == applier) {
                // Immediately, because entries may have been left out, and later ones must not be applied.
                replica.appliedState().stop(new ReplicaFaultedException(replica.label() + " " + reason));
            }
            if (worker == loop) {
                replica.shutdown().nodeFailed(reason);
            } else {
                loop.run(() -> replica.shutdown().nodeFailed(reason));
            }
        }
    }

    /** Refuses all requests, and reports the reason on the standard error output. Needs no memory. */
    private void stopWithoutMemory() {
        refuseAll(FatalErrorReport.NO_MEMORY);
        lastWords.say();
    }

    /** Refuses all requests. Needs no memory. The replicas are stopped properly as soon as there is some. */
    private void refuseAll(String reason) {
        loop.silence();
        replicas.refuseAll(reason);
    }

    /** Stops all replicas, because a node without transport would lead groups that no other node can use. */
    void transportLost(String why) {
        try {
            String reason = "the transport has ended: " + why + ". It has stopped itself; restart the process";
            refuseAll(reason);
            stopReplicas(reason);
            LOG.error("[{}] {}", self, reason); // the events of the replicas are lost if the heap is full
        } catch (OutOfMemoryError | LinkageError | InternalError e) {
            stopWithoutMemory();
            throw e; // the transport calls again after an OutOfMemoryError
        }
    }

    /** Stops all replicas with a fault. */
    void stopReplicas(String reason) {
        for (Replica replica : replicas.all()) {
            loop.run(() -> replica.shutdown().nodeFailed(reason));
        }
    }
}
