package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import java.util.ArrayList;
import java.util.List;

/**
 * Proposes a leader's changes of the configuration, one at a time (R6): removes members (R7), adds learners (R8),
 * raises the feature level (R20) and {@code minInSync} (R5), and turns leases (R16) and the spare member (R28) on and
 * off.
 */
final class ConfigurationChanges {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final GroupView group;
    private final Quorum quorum;
    private final InSyncPolicy policy;
    private final SnapshotFeed feed;
    private final MemberSelection selection;
    /** R20: until when a request for {@link FeatureLevels#SHARED_STATE} is valid. */
    private long requestedUntilNanos = Long.MIN_VALUE;
    /** R20: when the followers were last asked whether they support that level. */
    private long askedNanos = Long.MIN_VALUE / 2;

    /** L6: how many answers the store had given when the last partner began to stop; negative while one stays. */
    private long answersAtStop = -1;

    ConfigurationChanges(
            ReplicaState state,
            ConfigurationAgent agent,
            GroupView group,
            Quorum quorum,
            InSyncPolicy policy,
            SnapshotFeed feed,
            MemberSelection selection) {
        this.state = state;
        this.agent = agent;
        this.group = group;
        this.quorum = quorum;
        this.policy = policy;
        this.feed = feed;
        this.selection = selection;
    }

    /**
     * Proposes what has to change, unless a proposal is in progress.
     *
     * @param mayGrow false to allow only removals
     */
    void propose(boolean mayGrow) {
        if (agent.proposal() != null || !state.epochIsDurable()) { // R6: one change at a time
            return;
        }
        policy.dropStopping(shouldWriteThrough());
        List<ReplicaId> remaining = new ArrayList<>(group.configuration.inSync().size());
        List<FollowerProgress> gone = new ArrayList<>();
        List<String> why = new ArrayList<>();
        for (ReplicaId member : group.configuration.inSync()) {
            FollowerProgress follower = group.followers.get(member);
            String reason = follower == null ? null : policy.whyGone(follower);
            // R29: a stopping member stays until a standby has its place
            if (follower == null || reason == null || mayGrow && selection.keeps(follower)) {
                remaining.add(member);
            } else if (isNeededForBarrier(follower)) { // D5: the barrier commits before a stopping member leaves
                remaining.add(member);
            } else {
                gone.add(follower);
                why.add(member + ": " + reason);
            }
        }
        if (gone.isEmpty()) {
            policy.clearIsolationSuspicion();
            if (mayGrow) {
                expand(remaining);
                shrink();
                raiseFeatureLevel();
                agreeOnLeases();
                agreeOnSpare();
                raiseMinInSync();
                recordLease();
            }
        } else if (policy.mayRemove(gone, group.followers.values(), agent)
                && quorum.mayChangeTo(remaining, group.configuration.spare())) {
            gone.forEach(policy::removes);
            policy.clearIsolationSuspicion();
            // R7: commits wait for these members until the removal is stored
            propose(remaining, group.configuration.spare(), "removed " + why);
        }
    }

    /**
     * L6: returns whether this leader should do without its stopping partners, and so write through. The database must
     * have answered since their stops. Otherwise a removal that is stored late would keep the last copy from taking
     * over.
     */
    private boolean shouldWriteThrough() {
        if (!hasOnlyStoppingPartners()) {
            answersAtStop = -1;
        } else if (answersAtStop < 0) {
            answersAtStop = agent.answers();
            agent.read();
        }
        boolean isAlone = group.configuration.inSync().size() == 1; // it removes no member, and only admits none
        return answersAtStop >= 0 && (isAlone || agent.answers() > answersAtStop) && !state.tableIsAway;
    }

    private boolean hasOnlyStoppingPartners() {
        if (state.durability != Durability.WRITE_THROUGH || group.configuration.minInSync() > 1) {
            return false;
        }
        boolean anyStops = false;
        for (FollowerProgress follower : group.followers.values()) {
            boolean stops = state.readiness.isStopping(follower.id);
            if (!stops && group.configuration.isInSync(follower.id)) {
                return false;
            }
            anyStops |= stops;
        }
        return anyStops && !selection.fillsPlace();
    }

    /**
     * D5: returns whether a member that is being stopped should first acknowledge the barrier. Without it, too few may
     * be left to commit that, and a leader that has never served cannot close the group.
     */
    private boolean isNeededForBarrier(FollowerProgress member) {
        Configuration present = group.configuration;
        return state.storeLease.isRequired()
                && !quorum.isServing()
                && present.minInSync() > 1
                && present.inSync().size() >= present.minInSync()
                && member.goodbye
                && state.reachable(member.id)
                && state.now - member.leavesSinceNanos < state.options.drainTimeoutNanos() / 2;
    }

    /** R28: returns the number of spare members that an in-sync set of this size should have. */
    private int spareFor(int members) {
        Configuration present = group.configuration;
        if (!state.spare.isWanted(present.lineage())) {
            return 0;
        } else if (present.spare() > 0) {
            return present.spare();
        }
        boolean may = members > 2 && !state.featureLevelHeld;
        for (FollowerProgress follower : group.followers.values()) {
            may &= follower.wantsSpare; // R28: each replica must have the setting
        }
        return may ? 1 : 0;
    }

    private void agreeOnSpare() {
        List<ReplicaId> inSync = group.configuration.inSync();
        int wanted = spareFor(inSync.size());
        if (wanted != group.configuration.spare()
                && quorum.isServing()
                && agent.proposal() == null
                && quorum.mayChangeTo(inSync, wanted)) {
            propose(
                    inSync,
                    wanted,
                    wanted == 0 ? "commits wait for all replicas" : "commits do not wait for the slowest replica");
        }
    }

    /** E2: lets any replica continue an election that this leader has got from one without a lease. */
    private void recordLease() {
        Configuration present = group.configuration;
        if (state.isElection
                && !ElectionIds.isLeased(present)
                && present.spare() == 0
                && quorum.isServing()
                && agent.proposal() == null) {
            propose(present.inSync(), 0, "the leader has a store lease");
        }
    }

    /**
     * R20: notes a request for {@link FeatureLevels#SHARED_STATE}, and asks the followers that have not reported that
     * level. The request expires, so that a refused call does not close the way back later.
     */
    void levelRequested() {
        if (state.options.featureLevel() < FeatureLevels.SHARED_STATE
                || group.configuration.featureLevel() >= FeatureLevels.SHARED_STATE) {
            return;
        }
        requestedUntilNanos = state.now + state.options.failureTimeoutNanos();
        askFollowers(FeatureLevels.SHARED_STATE);
    }

    private void askFollowers(int level) {
        // R2: no message before its epoch is durable
        if (state.epochIsDurable() && state.now - askedNanos >= state.options.heartbeatNanos()) {
            askedNanos = state.now;
            for (FollowerProgress follower : group.followers.values()) {
                if (follower.featureLevel < level && state.reachable(follower.id)) {
                    state.send(
                            follower.id.node(),
                            new Message.Supports(group.configuration.epoch(), state.options.featureLevel()));
                }
            }
        }
    }

    /** L5: returns whether only the feature level keeps this leader from the long store lease, and could rise now. */
    boolean needsLevelForLease() {
        return WriteThroughIds.wantsLongLease(state.self)
                && group.configuration.inSync().size() > 1
                && group.configuration.featureLevel() < FeatureLevels.LONG_LEASE
                && Math.min(state.options.featureLevel(), state.announcedLevel) >= FeatureLevels.LONG_LEASE
                && !state.featureLevelHeld
                && !state.longLeaseHeld;
    }

    /** R20: returns the level that is wanted, and that all replicas can read. */
    private int reachableLevel() {
        if (needsLevelForLease()) {
            askFollowers(FeatureLevels.LONG_LEASE);
            if (FeatureLevels.common(FeatureLevels.LONG_LEASE, group.followers.values()) == FeatureLevels.LONG_LEASE) {
                return FeatureLevels.combine(group.configuration.featureLevel(), FeatureLevels.LONG_LEASE);
            }
        }
        if (state.now < requestedUntilNanos
                && state.announcedLevel >= FeatureLevels.SHARED_STATE
                && !state.otherSiteIsOlder
                && FeatureLevels.common(FeatureLevels.SHARED_STATE, group.followers.values())
                        == FeatureLevels.SHARED_STATE) {
            return FeatureLevels.combine(group.configuration.featureLevel(), FeatureLevels.SHARED_STATE);
        }
        return FeatureLevels.common(
                Math.min(state.options.featureLevel(), FeatureLevels.NEWEST), group.followers.values());
    }

    /** R20: raises the feature level as soon as all replicas can read the new format. */
    private void raiseFeatureLevel() {
        int common = reachableLevel();
        VersionedConfiguration known = agent.known();
        if (quorum.isServing()
                && !state.featureLevelHeld
                && common > group.configuration.featureLevel()
                && agent.proposal() == null
                && known != null
                && known.configuration().epoch() == group.configuration.epoch()) {
            agent.propose(known.version(), state.raised(group.configuration, common));
        }
    }

    private void expand(List<ReplicaId> members) {
        if (!quorum.isReconciled()) { // R8: only after the members have acknowledged the leader's barrier
            return;
        }
        if (!selection.select()) { // R29: only selected standbys are admitted
            return;
        }
        int spare = spareFor(members.size() + 1);
        if (group.configuration.commitsWithoutOne()
                || group.configuration.commitQuorum(members.size() + 1, spare) <= members.size()) {
            expandUncounted(members, spare);
            return;
        }
        group.followers.values().forEach(this::count);
        // R8: everything that is committed, also by earlier leaders. The commit index is read only now, because
        // counting fewer learners may just have advanced it.
        long mustHold = Math.max(quorum.highestCommit(), quorum.barrierIndex());
        List<ReplicaId> ready = new ArrayList<>();
        for (FollowerProgress learner : group.followers.values()) {
            // R8: a new member holds the barrier and all that is committed
            if (learner.counted && learner.match >= mustHold && state.reachable(learner.id)) {
                ready.add(learner.id);
            }
        }
        if (!ready.isEmpty()) {
            List<ReplicaId> inSync = new ArrayList<>(members);
            inSync.addAll(ready);
            propose(inSync, spareFor(inSync.size()), "added " + ready);
        }
    }

    /** R8: adds learners without making commits wait for them, which is possible with a spare member. */
    private void expandUncounted(List<ReplicaId> members, int spare) {
        List<ReplicaId> ready = new ArrayList<>();
        for (FollowerProgress learner : group.followers.values()) {
            stopCounting(learner);
            if (!group.configuration.isInSync(learner.id)
                    && selection.admits(learner)
                    && policy.whyGone(learner) == null
                    && !feed.needs(learner)
                    && policy.keepsUp(learner)
                    && learner.match >= quorum.barrierIndex()) {
                ready.add(learner.id);
            }
        }
        if (ready.isEmpty()) {
            return;
        }
        List<ReplicaId> inSync = new ArrayList<>(members);
        inSync.addAll(ready);
        if (quorum.mayChangeTo(inSync, spare)) { // R27: the new quorum holds all that is committed
            propose(inSync, spare, "added " + ready);
        }
    }

    /** R29: removes the members beyond the limit. They stand by, and may return without a waiting time. */
    private void shrink() {
        List<ReplicaId> surplus = selection.surplus();
        if (surplus.isEmpty() || !quorum.isServing() || agent.proposal() != null) {
            return;
        }
        List<ReplicaId> inSync = new ArrayList<>(group.configuration.inSync());
        inSync.removeAll(surplus);
        // R27: the new quorum holds all that is committed
        if (quorum.mayChangeTo(inSync, group.configuration.spare())) {
            propose(inSync, group.configuration.spare(), "standing by " + surplus);
        }
    }

    /** R8: decides whether commits wait for this learner. */
    private void count(FollowerProgress learner) {
        if (!selection.admits(learner)) { // R29: only selected standbys are admitted
            stopCounting(learner);
        } else if (group.configuration.isInSync(learner.id)
                || policy.whyGone(learner) != null
                || policy.mustWait(learner)) {
            stopCounting(learner);
        } else if (!learner.counted) {
            learner.counted = !feed.needs(learner) && policy.keepsUp(learner); // R8: a snapshot may take long
            learner.countedSinceNanos = state.now;
        } else if (state.now - learner.countedSinceNanos > policy.timeoutNanos(learner)) {
            policy.penalise(learner);
            stopCounting(learner);
        }
    }

    private void stopCounting(FollowerProgress learner) {
        if (learner.counted) {
            learner.counted = false;
            quorum.advance();
        }
    }

    private void propose(List<ReplicaId> inSync, int spare, String why) {
        VersionedConfiguration known = agent.known();
        if (known != null
                // With another epoch, another replica leads already.
                && known.configuration().epoch() == group.configuration.epoch()) {
            agent.propose(
                    known.version(),
                    state.successor(group.configuration, state.self, inSync, why)
                            .withSpare(spare));
        }
    }

    /**
     * R5: raises {@code minInSync} to the leader's setting, unless commits would need more members. Earlier commits may
     * lack those. It is never lowered, so that a node without the setting cannot weaken the group.
     */
    private void raiseMinInSync() {
        Configuration present = group.configuration;
        int wanted = state.options.minInSync();
        VersionedConfiguration known = agent.known();
        if (wanted <= present.minInSync()
                || !quorum.isServing()
                || agent.proposal() != null
                || known == null
                || known.configuration().epoch() != present.epoch()) {
            return;
        }
        Configuration next = state.successor(present, state.self, present.inSync(), "minInSync " + wanted)
                .withMinInSync(wanted);
        if (next.commitQuorum() == present.commitQuorum()) {
            agent.propose(known.version(), next);
        }
    }

    /**
     * Proposes the lease period of the leader's options for the whole group. It is part of the configuration because a
     * replica that restarts no longer knows what it has granted.
     */
    private void agreeOnLeases() {
        long wanted = state.options.leases().periodNanos();
        VersionedConfiguration known = agent.known();
        if (quorum.isServing()
                && agent.proposal() == null
                && wanted != group.configuration.leaseNanos()
                && known != null
                && known.configuration().epoch() == group.configuration.epoch()) {
            agent.propose(
                    known.version(),
                    state.successor(
                                    group.configuration,
                                    state.self,
                                    group.configuration.inSync(),
                                    wanted == 0 ? "no leases" : "leases of " + wanted / 1_000_000 + " ms")
                            .withLeaseNanos(wanted));
        }
    }
}
