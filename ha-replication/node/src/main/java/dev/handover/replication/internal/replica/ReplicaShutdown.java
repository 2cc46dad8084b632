package dev.handover.replication.internal.replica;

import dev.handover.HandoverException;
import dev.handover.ReplicaFaultedException;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.status.StatusListeners;
import dev.handover.replication.internal.threads.FatalErrorReport;
import dev.handover.replication.protocol.internal.Effect.Faulted.Cause;
import dev.handover.replication.protocol.internal.Event;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Ends a replica: in order, because of a fault, or immediately. {@link StopSequence} executes the steps of an orderly
 * end. On the event loop, except where noted.
 */
public final class ReplicaShutdown {
    /** The replica that ends. */
    public interface Owner extends ReplicaContext {
        /** Ends all parts. Completes when the last commit of this replica is recorded in the configuration store. */
        CompletableFuture<Void> endParts(HandoverException reason);

        /** Sends the remaining messages and answers. */
        void flush();
    }

    private static final Logger LOG = Loggers.of("dev.handover.replication.internal.replica.Replica");

    /**
     * Maximal time that an end waits until the last commit of the last in-sync copy is recorded in the configuration
     * store.
     */
    private static final long LAST_NOTE_MILLIS = 500;

    private final Owner replica;
    private final StatusListeners news;
    private final StopSequence stopping;
    private final CompletableFuture<String> stopped = new CompletableFuture<>();
    private final ReplicaFaultedException threadLost;
    private final LeaderWork leaderWork;
    private boolean partsEnded;
    private @Nullable String dismissal;

    private volatile @Nullable Cause faultCause;

    /** Whether the replica has ended. A field, because the event loop reads it for each event. */
    public boolean ended;

    /** Why requests are refused; null while they are accepted. Any thread. A field, because each request reads it. */
    public volatile @Nullable HandoverException reason;

    public ReplicaShutdown(Owner replica, StatusListeners news, StopSequence stopping, LeaderWork leaderWork) {
        this.replica = replica;
        this.leaderWork = leaderWork;
        this.news = news;
        this.stopping = stopping;
        threadLost =
                new ReplicaFaultedException(replica.label() + " has stopped itself: " + FatalErrorReport.NO_MEMORY);
        threadLost.setStackTrace(new StackTraceElement[0]); // the stack of the constructor would be misleading
    }

    /**
     * Refuses all requests from now on, because a thread of the node has ended. Needs no memory; {@link #nodeFailed}
     * ends the replica when there is some. Any thread.
     */
    public void refuseAll() {
        leaderWork.lease().end();
        if (reason == null) {
            reason = threadLost;
        }
    }

    /** Returns the leader tasks and listeners, which end with the replica. Any thread. */
    public LeaderWork leaderWork() {
        return leaderWork;
    }

    /** Completes with the reason when the replica has ended and its log may be closed. Any thread. */
    public CompletableFuture<String> stopped() {
        return stopped;
    }

    /**
     * Transfers the leadership, also any later one. Everything else continues until {@link #stop}.
     *
     * @param done completes when the leadership was transferred, no other node can take it, or the time is over
     */
    public void prepareStop(CompletableFuture<Void> done, long drainNanos) {
        if (ended) {
            done.complete(null);
        } else {
            stopping.prepare(done, drainNanos);
            replica.touch();
        }
    }

    /** Stops in order. {@link #stopped} completes at the end. */
    public void stop() {
        if (ended) {
            stopped.complete("had ended before");
        } else {
            reason = replica.closed(); // new requests are refused; accepted ones are answered
            stopping.begin();
            replica.touch();
        }
    }

    /** Stops with a fault, but hands over and leaves first, because the others may be too few for a failover. */
    void dismiss(String why) {
        if (!ended) {
            dismissal = why;
            replica.step(Event.Obstacle.WRONG_STATE); // O2: no further record can be expected
            reason = new ReplicaFaultedException(replica.label() + " has stopped itself: " + why);
            stopping.beginWithWrongState();
            replica.touch();
        }
    }

    /** Ends the replica after the core has left the group. */
    void left(String detail) {
        if (dismissal == null) {
            end(replica.closed(), detail);
        } else {
            faulted(dismissal, Cause.APPLICATION);
        }
    }

    /** Stops immediately, regardless of what is in progress. */
    public void stopNow(String why) {
        end(replica.closed(), why);
        replica.flush();
    }

    /**
     * Stops the replica, because this node cannot run any: one of its threads has ended with an error, or another
     * process has its id.
     */
    public void nodeFailed(String why) {
        faulted(replica.label() + " " + why, Cause.REPLICA);
        replica.flush();
    }

    /** Stops the replica, because its own code has thrown an exception. */
    public void defect(Throwable e) {
        LOG.error("{} defect in the replica's own code", replica.label(), e);
        faulted(
                replica.label() + " defect in the replica's own code: " + e
                        + ". It has stopped itself; restart the process, and report this with the log's lines before it",
                Cause.REPLICA);
    }

    /** Returns the cause of the first fault; null without one. Any thread. */
    public @Nullable Cause faultCause() {
        return faultCause;
    }

    /** Stops the replica with a fault, which is reported once. */
    void faulted(String why, Cause cause) {
        if (faultCause == null) {
            faultCause = cause;
        }
        news.fault(why);
        if (!partsEnded) {
            end(new ReplicaFaultedException(replica.label() + " has stopped itself: " + why), why);
        }
    }

    /** Ends all parts, and then completes {@link #stopped}. */
    void end(HandoverException why, String detail) {
        if (partsEnded) {
            stopped.complete(detail);
            return;
        }
        ended = true;
        leaderWork.lease().end();
        reason = why;
        CompletableFuture<Void> noted = replica.endParts(why); // called again if there was not enough memory
        partsEnded = true;
        stopping.end();
        replica.touch();
        replica.environment()
                .timers()
                .completeOnTimeout(noted, null, LAST_NOTE_MILLIS, TimeUnit.MILLISECONDS)
                .thenRun(() -> stopped.complete(detail)); // the store may be closed after that
    }
}
