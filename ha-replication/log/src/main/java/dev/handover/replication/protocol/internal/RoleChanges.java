package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.VersionedConfiguration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this replica leads or follows: adopts the epochs of which it learns (R2), and begins and ends its own
 * leadership (R1, R11, R18).
 */
final class RoleChanges {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private final Transfer transfer;
    private final FailoverCandidate failover;
    private @Nullable LeaderRole leading;

    RoleChanges(
            ReplicaState state,
            ConfigurationAgent agent,
            FollowerRole following,
            Transfer transfer,
            FailoverCandidate failover) {
        this.state = state;
        this.agent = agent;
        this.following = following;
        this.transfer = transfer;
        this.failover = failover;
    }

    /** Returns the current leadership, or null if this replica does not lead. */
    @Nullable
    LeaderRole leading() {
        return leading;
    }

    /** Returns the node of the leader of the adopted epoch, or null if the leader is unknown or suspected. */
    @Nullable
    NodeId knownLeader() {
        if (leading != null) {
            return state.self.node();
        }
        if (!state.started || state.ended || following.suspects()) {
            return null;
        }
        ReplicaId heard = following.leader();
        if (heard != null) {
            return heard.node();
        }
        Configuration configuration = agent.configuration();
        return configuration == null
                        || configuration.epoch() != state.highestEpoch
                        || configuration.leader().node().equals(state.self.node())
                ? null
                : configuration.leader().node();
    }

    /** Returns whether this follower considers that node to be the leader's. */
    boolean isLeader(NodeId peer) {
        ReplicaId heard = following.leaderOrAsker();
        Configuration configuration = agent.configuration();
        return heard != null
                ? heard.node().equals(peer)
                : configuration != null && configuration.leader().node().equals(peer);
    }

    /** R12: disk and configuration agree. The replica follows, even if it led before it was restarted (R11). */
    void follow(VersionedConfiguration first) {
        Configuration configuration = first.configuration();
        if (state.lineage != null) {
            // R32: a restarted member assumes that it has pledged
            state.pledges.restarted(state.self, configuration, state.connected);
        }
        following.resetLeaderTimeout();
        if (state.highestEpoch < configuration.epoch() || state.lineage == null) {
            state.rememberEpoch(configuration.epoch(), configuration.lineage());
        }
        settle();
    }

    /** Handles a configuration that is newer than all before it. */
    void configurationSeen(VersionedConfiguration seen) {
        Configuration configuration = seen.configuration();
        if (!configuration.lineage().equals(state.lineage)) {
            throw new Fault(StartRefusals.replacedHistory(state, configuration));
        }
        checkFeatureLevel(configuration);
        failover.configurationSeen();
        boolean own = agent.isOwn(configuration); // R1, R10: by the nonce
        boolean self = configuration.leader().equals(state.self);
        if (own && !self && configuration.epoch() >= state.highestEpoch) {
            transfer.won(seen); // R18; the new leader may have been heard before the store's answer
        }
        if (configuration.epoch() > state.highestEpoch) {
            if (self
                    && (own || leading == null) // R18: adopted for the first time now
                    && !state.options.learner()) { // R22: a configured learner never leads
                lead(seen);
            } else {
                adopt(configuration.epoch());
                suspectIfRefused(configuration.leader().node());
            }
        }
    }

    /** R20: fails if the group writes at a level that this replica cannot read. */
    void checkFeatureLevel(Configuration configuration) {
        Fault.throwIf(FeatureLevels.refusal(configuration, state.options.featureLevel()));
        following.groupLevel(configuration.featureLevel());
    }

    /** Begins to lead, or continues in the next epoch. */
    void lead(VersionedConfiguration won) {
        LeaderRole leadership = leading;
        if (leadership != null) {
            leadership.changed(won);
            return;
        }
        failover.won(won.configuration());
        state.leases.drop(); // R30: a borrowed lease ends with its epoch
        following.newEpoch();
        leading = new LeaderRole(state, agent, won);
        leading.persisted();
        if (state.stopping && !state.limit.isSet()) { // R29: otherwise it first looks for an heir
            leading.drain();
        }
    }

    /** R2: adopts an epoch. Lower ones are never answered again. */
    void adopt(long epoch) {
        UUID lineage = state.lineage;
        if (epoch <= state.highestEpoch || lineage == null) {
            return;
        }
        stepDown("epoch " + epoch + " has begun");
        state.leases.drop(); // R30: a borrowed lease ends with its epoch
        state.rememberEpoch(epoch, lineage);
        following.newEpoch();
        following.joinAgain();
    }

    /** D4: ends a leadership of the old history, also if this replica leads the new one. */
    void leaveHistory() {
        stepDown("the group has a new history");
    }

    private void stepDown(String why) {
        LeaderRole leadership = leading;
        if (leadership != null) {
            leadership.end();
            leading = null;
            following.newEpoch();
            state.become(Role.LEARNER, why);
        }
    }

    /**
     * Suspects a new leader at once if its host has refused a connection before the change. There is no need to wait
     * for its silence.
     */
    private void suspectIfRefused(NodeId leader) {
        if (state.refused.contains(leader) && !state.connected.contains(leader)) {
            following.leaderGone();
            failover.suspectLeader(leader + " leads by the configuration, but its process is gone");
        }
    }

    /** R29: a standby remains one while a place is free, because another standby may get it. */
    private Role outsideRole(Configuration configuration) {
        boolean full = configuration.inSync().size() >= state.limit.own(configuration.minInSync());
        boolean standsBy = (state.role == Role.STANDBY || full && !state.isStopping())
                && following.isUpToDate()
                && !state.options.learner()
                && !configuration.isRemoved(state.self.node())
                && !configuration.followsOtherSite();
        return standsBy ? Role.STANDBY : Role.LEARNER;
    }

    /** Updates the role of a replica that does not lead, from what is known. */
    void settle() {
        Configuration configuration = agent.configuration();
        if (!state.started || state.ended || leading != null || configuration == null) {
            return;
        }
        Role before = state.role;
        Role next = !configuration.isInSync(state.self)
                ? outsideRole(configuration)
                : proposesItself() ? Role.CANDIDATE : Role.FOLLOWER;
        if (next != before) {
            state.become(next, configuration.reason());
        }
        if (next != Role.CANDIDATE) {
            failover.notCandidate(configuration, before == Role.CANDIDATE);
        }
        ReplicaId heard = following.leader();
        following.join(heard != null ? heard : configuration.leader(), configuration.isInSync(state.self));
        failover.consider();
    }

    /**
     * Returns whether the pending proposal names this replica as leader. That of a transfer (R18), which a former
     * leader may have in progress, names another one.
     */
    private boolean proposesItself() {
        Configuration proposal = agent.proposal();
        return proposal != null && proposal.leader().equals(state.self);
    }

    /**
     * The replica has failed. If it leads, it informs the others, so that they do not wait until they notice its
     * silence.
     */
    void fail(String why) {
        LeaderRole leadership = leading;
        if (leadership != null) {
            leadership.sayGoodbye();
            leadership.end();
            leading = null;
        }
        following.failReads();
        state.become(Role.FAULTED, why);
    }
}
