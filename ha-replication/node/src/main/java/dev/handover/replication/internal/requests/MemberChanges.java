package dev.handover.replication.internal.requests;

import dev.handover.HandoverException;
import dev.handover.MembershipRefusedException;
import dev.handover.NodeId;
import dev.handover.OutcomeUnknownException;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Membership changes that callers on this node have requested (R22), until they are answered. The core completes every
 * one. Belongs to the event loop, except {@link #ask}.
 */
public final class MemberChanges {
    private final ReplicaContext replica;
    private final NodeOptions options;
    private final Completions completions;
    private final Map<Long, CompletableFuture<GroupStatus>> asked = new TreeMap<>();
    private long lastId;

    public MemberChanges(ReplicaContext replica, NodeOptions options, Completions completions) {
        this.replica = replica;
        this.completions = completions;
        this.options = options;
    }

    /** Requests a change. Any thread. */
    public CompletableFuture<GroupStatus> ask(NodeId member, boolean remove) {
        CompletableFuture<GroupStatus> future = new Answer<>(replica.node().applier());
        HandoverException reason = replica.endReason();
        if (reason != null) {
            future.completeExceptionally(reason);
        } else if (!replica.node().loop().tryRun(() -> askNow(member, remove, future))) {
            future.completeExceptionally(replica.closed());
        }
        return future;
    }

    private void askNow(NodeId member, boolean remove, CompletableFuture<GroupStatus> future) {
        HandoverException reason = replica.endReason();
        if (reason != null) {
            completions.fail(future, reason);
            replica.touch();
            return;
        }
        asked.put(++lastId, future);
        replica.step(new Event.ChangeMembers(
                lastId, member, remove, options.timeouts().drain().toNanos()));
    }

    public void happened(Effect.MembersChanged changed) {
        CompletableFuture<GroupStatus> future = asked.remove(changed.id());
        if (future == null) {
            return; // failed before, because this replica has ended
        }
        String what = replica.label() + " " + changed.node() + ": " + changed.detail();
        switch (changed.outcome()) {
            case DONE -> completions.complete(future, replica.status());
            case REFUSED -> completions.fail(future, new MembershipRefusedException(what));
            case UNKNOWN -> completions.fail(future, new OutcomeUnknownException(what));
        }
    }

    public void end(HandoverException reason) {
        asked.values().forEach(future -> completions.fail(future, reason));
        asked.clear();
    }
}
