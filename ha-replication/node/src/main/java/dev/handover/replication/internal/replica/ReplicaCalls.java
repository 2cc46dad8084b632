package dev.handover.replication.internal.replica;

import dev.handover.HandoverException;
import dev.handover.replication.internal.calls.Admission;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.calls.PayloadPool;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.releases.CommandChecks;
import dev.handover.replication.internal.requests.Commands;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.requests.DiskRoom;
import dev.handover.replication.internal.requests.MemberChanges;
import dev.handover.replication.internal.requests.Reads;
import dev.handover.replication.internal.requests.ReplySender;
import dev.handover.replication.internal.requests.Requests;
import dev.handover.replication.internal.requests.Transfers;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import org.jspecify.annotations.Nullable;

/**
 * What callers have asked of one replica: commands, reads, transfers and changes of members, and the room for them. On
 * the event loop, except where noted. Any thread may get the parts.
 */
public final class ReplicaCalls implements Commands.Owner {
    private final Replica replica;
    private final ReplicaStatus core;
    private final Admission admission;
    private final Completions completions = new Completions();
    private final PayloadPool payloads = new PayloadPool();
    private final Requests requests;
    private final ReplySender replies;
    private final DiskRoom room;
    private final Transfers leadershipTransfers;
    private final MemberChanges memberChanges;

    /**
     * Last tag of a command between nodes. It begins at a random number, so that an answer to an earlier process of
     * this node does not match a present command.
     */
    private long lastTag;

    ReplicaCalls(ReplicaHost node, Replica replica, ReplicaStatus core, CoreSteps steps, GroupApplier applied) {
        this.replica = replica;
        this.core = core;
        lastTag = node.environment().randomUuid().getMostSignificantBits() >>> 3;
        admission = new Admission(
                node.options().commands().maxPending(),
                node.options().commands().maxPendingBytes());
        replies = new ReplySender(replica, node.maxMessageBytes());
        room = new DiskRoom(replica, steps::step);
        requests = new Requests(replica, node, this, applied);
        leadershipTransfers = new Transfers(replica, node.options(), completions);
        memberChanges = new MemberChanges(replica, node.options(), completions);
    }

    @Override
    public String label() {
        return replica.label();
    }

    @Override
    public Admission admission() {
        return admission;
    }

    @Override
    public Completions completions() {
        return completions;
    }

    public PayloadPool payloads() {
        return payloads;
    }

    public Commands commands() {
        return requests.commands();
    }

    public CommandChecks checks() {
        return requests.commands().checks();
    }

    public Reads reads() {
        return requests.reads();
    }

    public MemberChanges memberChanges() {
        return memberChanges;
    }

    public Transfers leadershipTransfers() {
        return leadershipTransfers;
    }

    Requests requests() {
        return requests;
    }

    ReplySender replies() {
        return replies;
    }

    DiskRoom room() {
        return room;
    }

    long nextTag() {
        return ++lastTag;
    }

    @Override
    public void arrived(Submission submission) {
        requests.arrived(submission);
        replica.touch();
    }

    /** Has the log note that messages of the outbox were delivered, if this replica leads. Any thread. */
    public void delivered(long upTo) {
        replica.node().loop().run(() -> {
            requests.delivered(upTo);
            replica.touch();
        });
    }

    /** Returns why this leader accepts no commands, if its disk is nearly full; empty otherwise. */
    @Override
    public String lacksRoom() {
        return core.role().leads() ? room.problem() : "";
    }

    @Override
    public @Nullable HandoverException siteRefusal() {
        ReplicaSite site = replica.site();
        return site == null ? null : site.refusal();
    }

    @Override
    public @Nullable HandoverException siteRefusal(Message.Reply reply) {
        ReplicaSite site = replica.site();
        return site == null ? null : site.refusal(reply);
    }

    /** Returns whether no command, read or transfer waits. */
    boolean isEmpty() {
        return requests.isEmpty() && leadershipTransfers.isEmpty();
    }

    void tick(long nowNanos) {
        requests.tick(nowNanos);
        leadershipTransfers.tick();
    }

    /** Sends and gives the answers that have gathered. */
    void flush() {
        requests.flush();
        completions.flush(replica.node().applier());
    }

    /** Fails everything that waits. */
    void end(HandoverException reason) {
        requests.end(reason);
        leadershipTransfers.end(reason);
        memberChanges.end(reason);
    }
}
