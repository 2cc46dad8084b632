package dev.handover.replication.internal.replica;

import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.replication.internal.calls.Admission;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * An orderly stop of one group on this node, in three parts. First, the core transfers the leadership, and from then
 * on leads only to hand over. Then, waiting callers on this node are answered. Then, the core leaves the group. Each
 * part takes at most the drain timeout, and whatever is unfinished then is skipped, so closing always ends. The first
 * part can begin earlier, while callers are still served. Belongs to the event loop.
 */
public final class StopSequence {
    private enum Part {
        NOT_BEGUN,
        HAND_OVER,
        ANSWERS,
        LEAVE
    }

    /** A caller that waits until this replica no longer leads. */
    private record Waiter(CompletableFuture<Void> done, long deadlineNanos) {
        /**
         * Completes on the event thread, because the applier may be blocked, and the leadership is transferred in that
         * case, too.
         */
        void complete(ReplicaContext replica) {
            replica.node().events().execute(() -> done.complete(null));
        }
    }

    private final ReplicaContext replica;
    private final ReplicaStatus core;
    /** Counts the callers that wait for an answer on this node. */
    private final Admission admission;

    private final long drainNanos;
    private final List<Waiter> waiters = new ArrayList<>();
    private boolean prepared;
    private boolean hasFollowed;
    private boolean awaitsAnyHeir;
    private Part part = Part.NOT_BEGUN;
    private long deadlineNanos;

    public StopSequence(ReplicaContext replica, ReplicaStatus core, Admission admission) {
        this.replica = replica;
        this.core = core;
        this.admission = admission;
        drainNanos = replica.node().options().timeouts().drain().toNanos();
    }

    /** Transfers the leadership from now on, even if this replica gets it again. Everything else continues. */
    void prepare(CompletableFuture<Void> done, long nanos) {
        waiters.add(new Waiter(done, replica.environment().nanoTime() + nanos));
        prepare();
    }

    private void prepare() {
        if (!prepared) {
            prepared = true;
            replica.step(new Event.PrepareStop());
        }
    }

    /**
     * O5: begins the stop of a replica with a wrong state. If it leads or is about to, it waits also for a successor
     * that is not there yet, because it may have the last copy, and would stop again after each restart.
     */
    void beginWithWrongState() {
        awaitsAnyHeir = true;
        begin();
    }

    void begin() {
        if (part == Part.NOT_BEGUN) {
            prepare();
            if (core.role().leads() && !core.isHandingOver() && !awaitsAnyHeir) {
                String line = replica.label() + " stops; no other instance is ready to take over";
                replica.node().groupLines().routine(replica.group(), "stops", line);
            }
            enter(Part.HAND_OVER);
            advance();
        }
    }

    private void enter(Part next) {
        part = next;
        deadlineNanos = replica.environment().nanoTime() + drainNanos;
    }

    /** Returns whether this replica has begun to lead during its stop. Call it before each change is published. */
    boolean hasTakenOver() {
        hasFollowed |= prepared && !core.role().leads();
        return hasFollowed && core.role().leads();
    }

    /** Returns whether a stop is in progress, so that the replica needs ticks. */
    public boolean isUnderWay() {
        return prepared;
    }

    /** Begins the next part if the present one has ended. Called after every event. */
    public void advance() {
        if (!prepared || part == Part.LEAVE) {
            return;
        }
        boolean handingOver = core.isHandingOver();
        if (!waiters.isEmpty()) {
            completeWaiters(handingOver);
        }
        boolean awaitsHeir = handingOver || awaitsAnyHeir && (core.role().leads() || core.role() == Role.CANDIDATE);
        if (part == Part.HAND_OVER && (isOver() || !awaitsHeir)) {
            enter(Part.ANSWERS);
        }
        // If a proposal that was stored late gives the leadership back meanwhile, it is transferred again.
        if (part == Part.ANSWERS && (isOver() || !handingOver && admission.count() == 0)) {
            enter(Part.LEAVE);
            repeatReadiness();
            replica.step(new Event.Stop());
        }
    }

    /** Lets the replicas that have joined since the beginning of the stop know that it is an orderly one. */
    private void repeatReadiness() {
        Message readiness = new Message.Readiness(
                Message.ReadinessState.STOPPING, replica.status().appliedIndex());
        for (NodeId peer : replica.node().connected()) {
            replica.send(peer, readiness);
        }
    }

    private void completeWaiters(boolean handingOver) {
        long now = replica.environment().nanoTime();
        for (Waiter waiter : List.copyOf(waiters)) {
            if (!handingOver || now - waiter.deadlineNanos >= 0) {
                waiters.remove(waiter);
                waiter.complete(replica);
            }
        }
    }

    /** Answers the remaining callers, because the replica has ended, in order or not. */
    void end() {
        waiters.forEach(waiter -> waiter.complete(replica));
        waiters.clear();
    }

    private boolean isOver() {
        return replica.environment().nanoTime() - deadlineNanos > 0;
    }
}
