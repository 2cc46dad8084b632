package dev.handover.replication.internal.replica;

import dev.handover.Role;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.requests.Requests;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.transfer.SnapshotExchange;

/**
 * Tracks when this replica begins and ceases to lead and to serve, and notifies the state machine. On the event loop.
 */
final class LeaderTerm {
    private final NodeContext node;
    private final Requests requests;
    private final GroupApplier applied;
    private final SnapshotExchange snapshots;
    /** The first epoch of this leadership; 0 without one. */
    private long leadsSinceEpoch;

    private boolean serves;

    LeaderTerm(NodeContext node, Requests requests, GroupApplier applied, SnapshotExchange snapshots) {
        this.node = node;
        this.requests = requests;
        this.applied = applied;
        this.snapshots = snapshots;
    }

    /** Returns whether this replica serves as leader, which requires that its first entry is committed. */
    boolean serves() {
        return serves;
    }

    /** @param onlyHandsOver whether the leadership is hidden from the application, and so from its state machine */
    void changed(Role role, long epoch, boolean onlyHandsOver) {
        if (!role.leads() || (role == Role.RECONCILING && serves)) {
            if (leadsSinceEpoch != 0) {
                requests.lost();
                snapshots.stopSending();
            }
            if (serves) {
                node.applier().run(new GroupApplier.Task(applied, null, null, 0));
            }
            serves = false;
            leadsSinceEpoch = 0;
        }
        if (role.leads() && leadsSinceEpoch == 0) {
            leadsSinceEpoch = epoch;
        }
        if (role == Role.LEADER && !serves) {
            serves = true;
            if (!onlyHandsOver || applied.stateMachine().unwrap() instanceof HostedStateMachine) {
                node.applier().run(new GroupApplier.Task(applied, null, null, leadsSinceEpoch));
            }
        }
    }
}
