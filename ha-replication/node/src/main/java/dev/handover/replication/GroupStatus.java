package dev.handover.replication;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.replication.protocol.FollowerStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replica as it sees itself, at one moment.
 *
 * @param self identifies this replica
 * @param role present role
 * @param epoch highest epoch that it has adopted. It also grows with changes of the in-sync set, so use
 *     {@code termEpoch} for fencing
 * @param leader node to which commands are sent; null if unknown
 * @param configuration newest known configuration of the group; null before the first
 * @param lastIndex end of its log
 * @param commitIndex everything up to here is known to be committed
 * @param appliedIndex everything up to here is applied by its state machine
 * @param redundancy number of copies according to the configuration; null before the first
 * @param followers state of the other replicas as of the last heartbeat, while this one leads; otherwise empty
 * @param snapshots state of its snapshots
 * @param fault why it has stopped itself; null if it has not
 * @param clockDifferenceMillis how far this node's clock is ahead of the leader's time in the log; negative if it is
 *     behind, 0 if the difference is at most a second
 * @param stalled why this leader can commit nothing at present, and what has to come back; null if it can, or if this
 *     replica does not lead
 * @param termEpoch the epoch in which this leader's term began, which is its fencing token; 0 if this replica does not
 *     lead
 * @param leaderless why this replica has not reached a serving leader for several seconds, and the remedy. No leader
 *     task runs then, unless this node is cut off. Null if there is a leader, during a failover, and on a site that
 *     follows
 */
public record GroupStatus(
        ReplicaId self,
        Role role,
        long epoch,
        @Nullable NodeId leader,
        @Nullable Configuration configuration,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        @Nullable Redundancy redundancy,
        List<FollowerStatus> followers,
        SnapshotStatus snapshots,
        @Nullable String fault,
        long clockDifferenceMillis,
        @Nullable String stalled,
        long termEpoch,
        @Nullable String leaderless) {}
