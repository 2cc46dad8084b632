package dev.handover.replication.internal.requests;

import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.calls.OutboxAcknowledgement;
import dev.handover.replication.internal.calls.PayloadHolds;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.comparison.AnswerComparison;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.releases.CheckHost;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.Proposal;
import dev.handover.replication.protocol.internal.Proposed;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands and reads of callers, on this node and on others, from their arrival until their answer. On the event
 * loop.
 */
public final class Requests {
    private final ReplicaContext replica;
    private final Completions completions;
    private final GroupApplier applied;
    private final Commands commands;
    private final PendingAnswers pendingAnswers;
    private final Reads reads;
    private final PayloadHolds holds = new PayloadHolds();
    private final Batching batching = new Batching();
    /** The commands that are being proposed, until the core's answer was executed. */
    private final List<Proposed> batch = new ArrayList<>();

    private @Nullable OutboxAcknowledgement acknowledgement;
    private boolean ended;
    private volatile long droppedLease;

    public Requests(ReplicaContext replica, CheckHost host, Commands.Owner owner, GroupApplier applied) {
        this.replica = replica;
        completions = owner.completions();
        this.applied = applied;
        NodeOptions options = replica.node().options();
        commands = new Commands(replica, owner, options, host, applied.stateMachine());
        pendingAnswers = new PendingAnswers(replica, commands::lostHere);
        reads = new Reads(replica, options, completions, () -> droppedLease);
    }

    public Commands commands() {
        return commands;
    }

    public Reads reads() {
        return reads;
    }

    public Batching batching() {
        return batching;
    }

    /** Accepts a command of a caller on this node. */
    public void arrived(Submission submission) {
        HandoverException reason = replica.endReason();
        if (reason != null) {
            completions.end(submission, null, reason);
        } else {
            batching.arrived(submission.payloadLength());
            commands.arrived(submission);
        }
    }

    /** Has this leader note in the log that messages of the outbox were delivered. It may be refused without notice. */
    public void delivered(long upTo) {
        acknowledgement = new OutboxAcknowledgement(upTo);
    }

    /** Processes a message from another node: its commands, or answers to those of this node. */
    public void received(NodeId from, Message message, boolean leads) {
        if (message instanceof Message.Forward forward) {
            pendingAnswers.forwarded(from, forward, leads && !ended);
            for (Proposal proposal : forward.proposals()) {
                batching.arrived(proposal.payload().length);
            }
        } else if (message instanceof Message.Replies replies && AnswerComparison.isIn(replies)) {
            applied.comparison().received(from, replies);
        } else if (message instanceof Message.Replies replies && !ended) {
            for (Message.Reply reply : replies.replies()) {
                commands.reply(from, reply);
            }
        }
    }

    /**
     * Proposes waiting commands as one event.
     *
     * @param drains whether only those are proposed that other nodes have sent, because the site is being switched
     * @param refuses whether they are refused instead
     * @param maxBytes approximate limit, beyond which commands continue to wait
     * @param core passes the commands to the protocol core
     */
    public void propose(
            long nowNanos,
            boolean leads,
            boolean drains,
            boolean refuses,
            long maxBytes,
            DiskRoom room,
            Consumer<List<Proposed>> core) {
        batch.clear();
        batching.sent();
        // Half is left for this node's callers, so that neither side starves.
        long forwardedBytes = pendingAnswers.drainTo(batch, maxBytes / 2);
        if (!drains) {
            commands.flush(nowNanos, batch, maxBytes - forwardedBytes);
        }
        if (acknowledgement != null && !drains) {
            batch.add(acknowledgement);
            acknowledgement = null;
        }
        if (!batch.isEmpty()) {
            if (room.checkFreeSpace(leads) && !refuses) {
                holds.proposing(batch);
                core.accept(batch);
            } else {
                pendingAnswers.rejected(batch, Effect.Rejection.OVERLOADED, commands::rejected);
            }
        }
    }

    /** Notes that this follower may commit before its leader (R33). */
    public void commitsDirectly() {
        commands.sent().commitsDirectly();
    }

    /** Refuses the commands that have waited here for so long that their callers are about to give up. */
    public void refuseOverdue(long nowNanos) {
        long timeoutNanos = replica.node().options().timeouts().command().toNanos();
        pendingAnswers.refuseForwardedBefore(nowNanos - timeoutNanos / 5 * 4);
    }

    /** Called after the core's answer to the proposal was executed. */
    public void proposed() {
        batch.clear();
    }

    /** Executes an effect that concerns commands or reads; returns false for all others. */
    public boolean execute(Effect effect) {
        if (effect instanceof Effect.Apply apply) {
            List<LogEntry> entries = apply.entries();
            replica.extensions().committed(entries);
            @Nullable Origin @Nullable [] waiting = pendingAnswers.waitingFor(entries);
            waiting = waiting != null ? waiting : commands.sent().waitingFor(entries);
            GroupApplier.Task task = new GroupApplier.Task(applied, entries, waiting, 0);
            if (!LightApply.post(replica.node(), task)) {
                replica.node().applier().run(task);
            }
        } else if (effect instanceof Effect.Accepted accepted) {
            pendingAnswers.accepted(accepted.proposals(), accepted.firstIndex(), accepted.epoch());
            int count = accepted.proposals().size();
            holds.accepted(count, accepted.firstIndex(), accepted.epoch());
            batching.appended(count, accepted.firstIndex() + count - 1, replica.nowNanos());
        } else if (effect instanceof Effect.Rejected rejected) {
            holds.rejected();
            pendingAnswers.rejected(rejected.proposals(), rejected.reason(), commands::rejected);
        } else if (effect instanceof Effect.ReadReady ready) {
            reads.ready(ready.readId(), ready.index(), applied, replica.node().applier());
        } else if (effect instanceof Effect.ReadLeased leased) {
            reads.leased(leased, applied, replica.node().applier());
        } else if (effect instanceof Effect.LeaseDropped dropped) {
            droppedLease = dropped.term();
        } else if (effect instanceof Effect.HistoryChanged) {
            commands.historyChanged();
        } else if (effect instanceof Effect.ReadFailed failed) {
            reads.failed(failed.readId(), failed.reason());
        } else {
            return false;
        }
        return true;
    }

    /**
     * Called when entries are about to be sent to another node. The result must be run when their memory is no longer
     * needed for that; null if nothing has to be run.
     */
    public @Nullable Runnable sending(List<LogEntry> entries) {
        return holds.sending(entries);
    }

    /** Notes that the applier has answered these callers, on the node where their command was applied. */
    public void answered(GroupApplier.Answers answers) {
        for (Submission given : answers.given()) { // no lambdas, because a new leader does this for the first time
            commands.answered(given);
        }
        for (GroupApplier.Ended other : answers.others()) {
            endedHere(other);
        }
    }

    private void endedHere(GroupApplier.Ended end) {
        if (end.status() == Message.Status.APPLIED) {
            commands.opened(end.submission(), end.index());
        } else {
            commands.expired(end.submission());
        }
    }

    /** Releases the memory of entries up to this one, see {@link ReplicaStatus#settledIndex()}. */
    public void settled(long index) {
        holds.settled(index);
    }

    public void leaderIs(@Nullable NodeId leader) {
        commands.leaderIs(leader);
        reads.situationChanged();
    }

    /** Sends waiting requests immediately, because another node can now be reached. */
    public void situationChanged() {
        commands.situationChanged();
        reads.situationChanged();
    }

    public void tick(long nowNanos) {
        commands.tick(nowNanos);
        reads.tick(nowNanos);
    }

    /** Returns whether no caller on this node waits. */
    public boolean isEmpty() {
        return commands.isEmpty() && reads.isEmpty();
    }

    /** Passes on the answers that need not wait any longer. */
    public void flush() {
        pendingAnswers.flush();
    }

    /** Called when this replica no longer leads, so that its uncommitted entries may be lost. */
    public void lost() {
        pendingAnswers.lost();
        holds.lost();
    }

    public void end(HandoverException reason) {
        ended = true;
        holds.lost();
        pendingAnswers.lost();
        commands.end(reason);
        reads.end(reason);
    }
}
