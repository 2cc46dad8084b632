package dev.handover.replication.internal.replica;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.SharedStateLevel;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.protocol.internal.Event;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link HostedStateMachine} knows of its replica. */
public record MachineHost(Replica replica, @Nullable ReplicatedLog ownLog, boolean continuesLog)
        implements HostedStateMachine.Host {
    @Override
    public <T> @Nullable T log(Class<T> type) {
        return ownLog == null ? null : type.cast(ownLog);
    }

    @Override
    public SharedStateLevel sharedStateLevel() {
        return replica.levelRequests();
    }

    @Override
    public void awaitedOn(NodeId node) {
        replica.driver().awaitedOn(node);
    }

    @Override
    public Duration commandTimeout() {
        return replica.node().options().timeouts().command();
    }

    @Override
    public boolean isOwnThread() {
        return replica.node().isOwnThread();
    }

    @Override
    public boolean mayHaveCopy(NodeId node) {
        OtherSite other = replica.node().options().topology().otherSite();
        return replica.runsOn(node) || other != null && other.nodes().containsKey(node);
    }

    @Override
    public boolean isDisposable() {
        return replica.node().options().isDisposable();
    }

    @Override
    public boolean isSiteCurrent() {
        var site = replica.site();
        return site != null && site.status().isCurrent();
    }

    @Override
    public boolean awaitsRestart() {
        return replica.extensions().awaitsRestart();
    }

    @Override
    public Duration restartDelay() {
        return replica.extensions().restartDelay();
    }

    @Override
    public List<NodeId> nodes() {
        return replica.node().members().stream()
                .filter(member -> member.logs().containsKey(replica.group()))
                .map(Member::node)
                .toList();
    }

    @Override
    public void stop(String reason) {
        replica.post(new Event.ApplicationFailed(reason));
    }
}
