package dev.handover.replication.internal.replica;

import dev.handover.NodeId;
import dev.handover.coordination.Member;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.ReplicaContext;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a {@link HostedStateMachine} knows of its replica. */
public record MachineHost(ReplicaContext replica, @Nullable ReplicatedLog ownLog, boolean continuesLog)
        implements HostedStateMachine.Host {
    @Override
    public <T> @Nullable T log(Class<T> type) {
        return ownLog == null ? null : type.cast(ownLog);
    }

    @Override
    public Duration commandTimeout() {
        return replica.node().options().commandTimeout();
    }

    @Override
    public List<NodeId> nodes() {
        return replica.node().members().stream()
                .filter(member -> member.logs().containsKey(replica.group()))
                .map(Member::node)
                .toList();
    }
}
