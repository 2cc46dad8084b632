package dev.handover.replication.internal.replica;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.site.ReplicaSiteHost;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.transport.Envelope;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Connects the link to the other site with the other parts of its replica. */
record SiteFeedback(Replica replica, ReplicaStatus core, CoreSteps steps) implements ReplicaSiteHost.Owner {
    @Override
    public void fromOtherSite(Message message) {
        ReplicaId leader = Objects.requireNonNull(core.configuration()).leader();
        replica.driver().received(new Envelope(replica.group(), leader, message));
    }

    @Override
    public void release(NodeId from, Message.Forward forward) {
        replica.calls().requests().received(from, forward, core.role().leads());
    }

    @Override
    public long appliedIndex() {
        return steps.appliedIndex();
    }

    @Override
    public CompletableFuture<?> confirm() {
        replica.touch();
        long deadlineNanos = replica.nowNanos()
                + replica.node().options().timeouts().command().toNanos();
        return replica.calls().reads().ask(false, deadlineNanos).future;
    }

    @Override
    public List<LogEntry> readCommitted(long fromIndex, int maxBytes) throws IOException {
        return CommittedEntries.read(replica, fromIndex, replica.board().commitIndex(), maxBytes);
    }

    @Override
    public @Nullable HostedStateMachine hosted() {
        return replica.hosted();
    }
}
