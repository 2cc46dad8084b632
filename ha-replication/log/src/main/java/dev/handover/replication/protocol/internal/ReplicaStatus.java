package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.replication.protocol.FollowerStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The present state of a {@link ReplicaProtocol}, which cannot be changed through this class. It is a view and no copy,
 * because the event loop reads it after every step. Only the thread that steps the core may use it.
 */
public final class ReplicaStatus {
    /** The leader of a job needs a tick after this many heartbeat intervals, also while it {@link #rests} (R32). */
    public static final int RENEWAL_BEATS = 4;

    /** A lease that is used without the core ends after this time, before a long pause could matter (R25, D1). */
    private static final long UNWATCHED_NANOS = 1_000_000_000;

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private final RoleChanges roles;
    private final Transfer transfer;
    private final MembershipChanges membership;
    private final Quiescence quiescence;

    ReplicaStatus(
            ReplicaState state,
            ConfigurationAgent agent,
            FollowerRole following,
            RoleChanges roles,
            Transfer transfer,
            MembershipChanges membership,
            Quiescence quiescence) {
        this.state = state;
        this.agent = agent;
        this.following = following;
        this.roles = roles;
        this.transfer = transfer;
        this.membership = membership;
        this.quiescence = quiescence;
    }

    /** Returns the size of the commands that this leader has appended and not committed; 0 if it does not lead. */
    public long uncommittedBytes() {
        LeaderRole leading = roles.leading();
        return leading == null ? 0 : leading.uncommittedBytes();
    }

    /**
     * Returns the last entry that may be acknowledged, if this replica leads and has served, also after its stop; 0
     * otherwise (D5). It is beyond the commit index if a follower may have committed more (R33).
     */
    public long servedIndex() {
        LeaderRole leading = roles.leading();
        // D8: the group closes only after all loans have ended
        return leading != null && state.lent.remainingNanos(state.now) == 0 ? leading.servedIndex() : 0;
    }

    /**
     * Returns this replica's lease, or null if it has none (R16, R30). While the lease {@linkplain Lease#holds holds},
     * this log contains everything that is committed. Call this when all effects have been executed.
     */
    public @Nullable Lease lease() {
        LeaderRole leading = roles.leading();
        Lease lease = state.ended
                ? null
                : leading == null ? state.leases.borrowed() : leading.reads().lease();
        return lease == null
                ? null
                : new Lease(lease.term(), Math.min(lease.untilNanos(), state.now + UNWATCHED_NANOS));
    }

    /**
     * Returns until when no other replica can begin this leader's job (R32), on the clock of the ticks; {@link
     * Long#MIN_VALUE} if only a read can show that.
     */
    public long jobUntilNanos() {
        LeaderRole leading = roles.leading();
        return leading == null || state.ended ? Long.MIN_VALUE : leading.jobUntilNanos();
    }

    /** Returns whether this replica has ceased to lead, and the next leader waits for {@link Event.JobEnded} (R32). */
    public boolean awaitsEndOfJob() {
        return state.pledges.hasRequested() && roles.leading() == null && !state.ended;
    }

    /** Returns the value of the last {@link Event.HoldFeatureLevel}. */
    public boolean holdsFeatureLevel() {
        return state.featureLevelHeld;
    }

    /** Returns whether no tick is needed until another event arrives (R21). */
    public boolean rests() {
        if (!state.started || state.ended || state.isStopping() || transfer.isUnderWay() || membership.isUnderWay()) {
            return false;
        }
        LeaderRole leading = roles.leading();
        return leading != null
                ? leading.rests()
                : following.restsUnder() != null && quiescence.isSettled() && !awaitsEndOfJob();
    }

    /**
     * Returns the nodes of followers that rest under this leader, in order; empty if this replica does not lead. The
     * same list object is returned as long as it is equal.
     */
    public List<NodeId> restsWith() {
        LeaderRole leading = roles.leading();
        return leading == null || state.ended ? List.of() : leading.contacts().restsWith();
    }

    /** Returns the node of the leader under which this follower rests, or null if it does not rest. */
    public @Nullable NodeId restsUnder() {
        ReplicaId leader = roles.leading() != null || state.ended ? null : following.restsUnder();
        return leader == null ? null : leader.node();
    }

    /** Returns the current role. */
    public Role role() {
        return state.role;
    }

    /** Returns the highest adopted epoch. */
    public long epoch() {
        return state.highestEpoch;
    }

    /** Returns the lineage of the replica's log, or null while it has none. */
    public @Nullable UUID lineage() {
        return state.lineage;
    }

    /** Returns the newest known configuration, or null before the first. */
    public @Nullable Configuration configuration() {
        return agent.configuration();
    }

    /**
     * Returns whether this replica is the only one in sync. If it were stopped, what it alone holds would be out of
     * reach (R13).
     */
    public boolean isLastCopy() {
        Configuration configuration = configuration();
        return configuration != null && configuration.inSync().equals(List.of(state.self));
    }

    /**
     * Returns whether this replica, which is being stopped, transfers the leadership or may still do so. This is the
     * case while it leads and another replica could lead now or soon, and while the new leader does not serve yet. It
     * is never the case for a replica that did not lead, or for a leader that is alone.
     */
    public boolean isHandingOver() {
        LeaderRole leading = roles.leading();
        boolean mayYet =
                leading != null ? leading.transferTargets().mayCome() : transfer.isUnderWay() && !following.suspects();
        return !state.ended && mayYet;
    }

    /**
     * Returns whether new commands should wait a moment before they are proposed, so that another replica can catch up
     * (R24), or this one can complete its log (R26). That takes at most one failure timeout. They also wait during
     * the last steps of a transfer (O2).
     */
    public boolean asksToWait() {
        LeaderRole leading = roles.leading();
        return leading != null && (leading.asksToWait() || transfer.holdsCommands());
    }

    /** Returns whether this leader has appended commands whose outcomes its log does not record yet (O2). */
    public boolean lacksRecord() {
        LeaderRole leading = roles.leading();
        return leading != null && leading.appends().lacksRecord();
    }

    /** L1: returns whether this replica leads, and a batch for the database need not wait for the previous one. */
    public boolean writesTwoBatches() {
        LeaderRole leading = roles.leading();
        return leading != null && leading.writesTwoBatches();
    }

    /** Returns whether no further entries are passed to the state machine before it has applied some. */
    public boolean isApplierFull() {
        return state.apply.isFull();
    }

    /** Returns the state of the other replicas, as this leader sees them; empty if this replica does not lead. */
    public List<FollowerStatus> followers() {
        LeaderRole leading = roles.leading();
        return leading == null ? List.of() : leading.contacts().followerStatus();
    }

    /**
     * Returns the nodes without which this leader commits nothing at present, each with the reason. Its own node is
     * included if its disk makes no progress. The map is empty if commits continue, and if this replica does not lead.
     *
     * <p>After the failure of a node it is usual for the node to be in the map for a moment. The node remains there
     * while the configuration store does not confirm its removal.
     */
    public Map<NodeId, String> awaited() {
        LeaderRole leading = roles.leading();
        return leading == null || state.ended ? Map.of() : leading.contacts().awaited(leading.isRecovering());
    }

    /**
     * Returns whether this leader, after a long pause, commits nothing before the configuration store has answered
     * (R25), or has no store lease (D1).
     */
    public boolean awaitsStore() {
        LeaderRole leading = roles.leading();
        return leading != null && !state.ended && leading.awaitsStore();
    }

    /** D1: returns when this leader's store lease ends; {@link Long#MAX_VALUE} if it needs none, or does not lead. */
    public long storeLeaseEndNanos() {
        LeaderRole leading = roles.leading();
        return leading == null ? Long.MAX_VALUE : leading.storeLeaseEndNanos();
    }

    /** Returns when this replica, as a follower, has last heard the leader, as precisely as the ticks allow. */
    public long leaderHeardNanos() {
        return following.lastHeardNanos();
    }

    /** Returns the index up to which everything is known to be committed. */
    public long commitIndex() {
        return state.commitIndex;
    }

    /**
     * Returns how much of what is committed each member is known to hold durably, this leader included. Empty if this
     * replica does not lead, or each member holds all of it.
     */
    public Map<ReplicaId, Long> heldByMembers() {
        LeaderRole leading = roles.leading();
        if (leading == null || !leading.configuration().commitsWithoutOne()) {
            return Map.of();
        }
        Map<ReplicaId, Long> held = new TreeMap<>();
        held.put(state.self, state.commitIndex);
        for (FollowerStatus follower : leading.contacts().followerStatus()) {
            if (follower.inSync()) {
                held.put(follower.id(), Math.min(follower.durableIndex(), state.commitIndex));
            }
        }
        return held;
    }

    /** Returns the epoch of the entry at {@link #commitIndex}. */
    public long commitEpoch() {
        return state.log.epochAt(state.commitIndex);
    }

    /**
     * Returns by how much the log's time is ahead of this leader's wall clock, in milliseconds (R19); 0 if this replica
     * does not lead.
     */
    public long timeAheadMillis() {
        LeaderRole leading = roles.leading();
        return leading == null ? 0 : Math.max(0, state.log.lastTimestamp() - state.wallMillis);
    }

    /** Returns the index of the last entry. */
    public long lastIndex() {
        return state.log.lastIndex();
    }

    /** Returns the index of the first entry that the log still holds. */
    public long firstIndex() {
        return state.log.firstIndex();
    }

    /** Returns the epoch of an entry from the one before {@link #firstIndex} to the last; negative for any other. */
    public long epochAt(long index) {
        return state.log.epochAt(index);
    }

    /** Returns the timestamp of the last entry; 0 if there never was one. */
    public long lastTimestamp() {
        return state.log.lastTimestamp();
    }

    /** Returns the index up to which everything is on disk. */
    public long durableIndex() {
        return state.log.durableIndex();
    }

    /**
     * Returns the index up to which the core no longer refers to the entries that it was given. They are on disk and
     * applied, and no effect from now on contains them. Messages in transit to other replicas may still contain them.
     */
    public long settledIndex() {
        return Math.min(state.log.forgottenIndex(), state.apply.appliedIndex());
    }
}
