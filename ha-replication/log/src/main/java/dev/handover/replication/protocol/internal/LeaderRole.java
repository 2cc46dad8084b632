package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.VersionedConfiguration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One uninterrupted leadership, across all epochs that its changes of the in-sync set create. Decides whether commands
 * are accepted, and drives commits and changes of the configuration. {@link LeaderAppends} appends the commands, {@link
 * LeaderReads} answers reads, and {@link FollowerContacts} notes what the other replicas report.
 */
final class LeaderRole {

    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final GroupView group;
    private final Map<ReplicaId, FollowerProgress> followers;
    private final ReadConfirmation rounds;
    private final LeaderReads reads;
    private final SnapshotFeed feed;
    private final InSyncPolicy policy;
    private final MemberSelection selection;
    private final LogShipping shipping;
    private final Quorum quorum;
    private final ConfigurationChanges configurationChanges;
    private final TransferTargets transferTargets;
    private final CatchUpThrottle catchUpThrottle;
    private final Quiescence quiescence;
    private final JobTenure tenure;
    private final LeaderAppends appends;
    private final Heartbeats heartbeats;
    private final FollowerContacts contacts;
    /** R26: gets what this log lacks; null after the barrier was appended. */
    private @Nullable TailRecovery recovery;

    private boolean epochWasDurable;
    private long epochSinceNanos;
    private long drainDeadlineNanos = Long.MAX_VALUE;

    /**
     * Begins to lead. The whole local log counts, and the barrier is appended after it (R9). With a spare member, the
     * log is completed from that of another member first (R26).
     */
    LeaderRole(ReplicaState state, ConfigurationAgent agent, VersionedConfiguration won) {
        this.state = state;
        this.agent = agent;
        Configuration configuration = won.configuration();
        group = new GroupView(state, configuration);
        followers = group.followers;
        rounds = new ReadConfirmation(state);
        feed = new SnapshotFeed(state, followers);
        policy = new InSyncPolicy(state);
        selection = new MemberSelection(state, group, policy, feed);
        shipping = new LogShipping(state, followers, feed, policy, rounds, selection);
        quorum = new Quorum(state, agent, group, rounds);
        reads = new LeaderReads(state, agent, group, quorum, shipping, rounds);
        configurationChanges = new ConfigurationChanges(state, agent, group, quorum, policy, feed, selection);
        transferTargets = new TransferTargets(state, group, policy, shipping, selection);
        catchUpThrottle = new CatchUpThrottle(state, policy, selection);
        quiescence = new Quiescence(state, agent);
        tenure = new JobTenure(state, group, quorum, policy);
        appends = new LeaderAppends(state, group, quorum, shipping, catchUpThrottle);
        heartbeats = new Heartbeats(state, group, shipping);
        contacts = new FollowerContacts(state, group, policy, selection, shipping, quorum, tenure, quiescence, reads);
        epochSinceNanos = state.now;
        state.rememberEpoch(
                configuration.epoch(), configuration.lineage()); // R2: before the barrier, and before anything is sent
        group.followConfiguration();
        selection.applyLimit();
        state.become(Role.RECONCILING, configuration.reason());
        if (configuration.commitsWithoutOne()) { // R26: another member may have committed entries that this log lacks
            for (FollowerProgress follower : followers.values()) { // the old leader is still a member
                follower.refused = state.refused.contains(follower.id.node());
            }
            recovery = new TailRecovery(state, agent, configuration);
        } else {
            appends.appendBarrier();
        }
    }

    /** R26: a member helps no earlier leader any more, and shows the end of its log. */
    void promised(ReplicaId from, Message.Promise promise) {
        // R26: only a member's promise in this epoch counts
        if (promise.epoch() != group.configuration.epoch() || !group.configuration.isInSync(from)) {
            return;
        }
        contacts.noteContact(from);
        quorum.promised(state.now + promise.grantedNanos());
        TailRecovery running = recovery;
        if (running != null && running.completedBy(from, promise)) {
            recovery = null;
            appends.appendBarrier();
            epochWasDurable = false;
            persisted();
        }
    }

    /** Returns whether this leader still has to complete its log from that of another member (R26). */
    boolean isRecovering() {
        return recovery != null;
    }

    /** R27: returns whether a smaller in-sync set may be proposed now. If not, the caller asks again soon. */
    boolean mayShrinkTo(List<ReplicaId> inSync) {
        return quorum.mayChangeTo(inSync, group.configuration.spare());
    }

    /** The leader's change of the in-sync set is confirmed. Begins the next epoch of the same leadership. */
    void changed(VersionedConfiguration won) {
        Configuration configuration = won.configuration();
        group.configuration = configuration;
        state.rememberEpoch(configuration.epoch(), configuration.lineage());
        epochWasDurable = false;
        epochSinceNanos = state.now;
        for (FollowerProgress follower : followers.values()) {
            follower.wake(state.now, state.now); // R21: a new epoch ends the rest
            follower.newEpoch(); // R4: acknowledgements of earlier epochs do not count
            follower.counted = false;
        }
        catchUpThrottle.changed();
        group.followConfiguration();
        state.reason = configuration.reason();
        persisted();
    }

    Configuration configuration() {
        return group.configuration;
    }

    // ---- transfer (R18)

    /** Returns whether the leader serves and no other change is in progress. */
    boolean mayTransfer() {
        return quorum.isServing() && agent.proposal() == null && state.epochIsDurable();
    }

    /**
     * Returns whether R8 allows admissions and no other change is in progress. This may be the case while too few
     * replicas are in sync to serve.
     */
    boolean mayAdmit() {
        return quorum.isReconciled() && agent.proposal() == null && state.epochIsDurable();
    }

    /** Returns the replicas to which the leadership could be transferred. */
    TransferTargets transferTargets() {
        return transferTargets;
    }

    /** Returns the selection of the members, if their number is limited (R29). */
    MemberSelection selection() {
        return selection;
    }

    /** Returns whether the leader accepts no more commands, because it is about to end. */
    boolean isDraining() {
        return drainDeadlineNanos != Long.MAX_VALUE;
    }

    /** Returns whether the leader answers requests and is not being stopped. */
    boolean isServing() {
        return quorum.isServing() && drainDeadlineNanos == Long.MAX_VALUE;
    }

    /** Returns an index beyond which no replica has committed anything; 0 before the barrier is committed. */
    long servedIndex() {
        return quorum.isServing() ? quorum.highestCommit() : 0;
    }

    boolean awaitsStore() {
        return quorum.awaitsStore();
    }

    long storeLeaseEndNanos() {
        return quorum.storeLeaseEndNanos();
    }

    /** R25: continues what had to wait for an answer of the store. */
    void configurationConfirmed() {
        quorum.advance();
        quorum.recheckReads();
    }

    /** D1. After a pause, the job's time may end before the next tick of a resting leader (R32). */
    void storeLeaseRenewed() {
        configurationConfirmed();
        tenure.renewLimit();
    }

    /** L1: the database has these entries. */
    void writtenThrough(Event.WrittenThrough batch) {
        quorum.writtenThrough(batch);
    }

    boolean writesTwoBatches() {
        return quorum.writesTwoBatches();
    }

    // ---- commands

    LeaderAppends appends() {
        return appends;
    }

    /** Returns whether new commands should wait for a replica that catches up (R24), or for the barrier (R26). */
    boolean asksToWait() {
        return drainDeadlineNanos == Long.MAX_VALUE
                && (recovery != null
                        ? state.now - epochSinceNanos < state.options.failureTimeoutNanos()
                        : catchUpThrottle.asksToWait());
    }

    /** O1: records pass all limits, because their commands are accepted, and the callers wait for them. */
    void propose(List<? extends Proposed> commands, List<? extends Proposed> records) {
        Effect.Rejection rejection = commands.isEmpty() ? null : whyRejected();
        if (rejection == null && recovery == null) {
            appends.append(records, commands);
        } else if (rejection != null) {
            state.effects.add(new Effect.Rejected(commands, rejection));
            propose(List.of(), records);
        }
    }

    private Effect.@Nullable Rejection whyRejected() {
        if (drainDeadlineNanos != Long.MAX_VALUE || recovery != null) {
            return Effect.Rejection.NOT_LEADER;
        } else if (group.configuration.inSync().size() < group.configuration.minInSync()) {
            return Effect.Rejection.TOO_FEW_IN_SYNC;
        }
        return quorum.uncommittedBytes() > state.options.maxUncommittedBytes() ? Effect.Rejection.OVERLOADED : null;
    }

    // ---- replication

    /** Returns the feed of snapshots for replicas that need entries which the log no longer contains. */
    SnapshotFeed feed() {
        return feed;
    }

    void fetched(Event.Fetched event) {
        shipping.fetched(event);
    }

    void acknowledged(ReplicaId from, Message.Ack ack) {
        FollowerProgress follower = contacts.noteContact(from);
        if (follower == null || ack.epoch() != group.configuration.epoch()) { // R4: exact epoch, exact identity
            return;
        }
        if (ack.durableIndex() > state.log.lastIndex()) {
            throw new InvariantViolation(from + " acknowledges " + ack.durableIndex() + " in epoch " + ack.epoch()
                    + ", but the log ends at " + state.log.lastIndex());
        }
        follower.probing = false;
        rounds.answered(follower, ack.round());
        follower.acknowledged(ack.durableIndex(), state.log.lastIndex(), state.now);
        quorum.advance();
        quorum.confirmReads();
        changeConfiguration();
        catchUpThrottle.follow(group.configuration, followers.values());
        shipping.acknowledged(follower);
    }

    void mismatch(ReplicaId from, Message.Mismatch mismatch) {
        FollowerProgress follower = contacts.noteContact(from);
        if (follower == null || mismatch.epoch() != group.configuration.epoch()) {
            return;
        }
        rounds.answered(follower, mismatch.round());
        quorum.confirmReads();
        shipping.mismatch(follower, mismatch);
    }

    /**
     * R20: returns whether a replica of this level could read everything that is written, also if the pending proposal
     * succeeds.
     */
    boolean couldRead(int featureLevel) {
        Configuration proposal = agent.proposal();
        return featureLevel >= (proposal == null ? group.configuration : proposal).featureLevel();
    }

    void supports(ReplicaId from, Message.Supports supports) {
        FollowerProgress follower = contacts.noteContact(from);
        if (follower != null && supports.epoch() == group.configuration.epoch()) {
            follower.featureLevel = Math.max(follower.featureLevel, supports.featureLevel());
            if (supports.featureLevel() >= FeatureLevels.SHARED_STATE) {
                configurationChanges.levelRequested();
            }
            changeConfiguration();
        }
    }

    /** R20: a caller on this node needs {@link FeatureLevels#SHARED_STATE}. */
    void requestLevel() {
        configurationChanges.levelRequested();
        changeConfiguration();
    }

    void persisted() {
        if (state.epochIsDurable() && !epochWasDurable) {
            epochWasDurable = true;
            tenure.requestFromAll();
            for (FollowerProgress follower : followers.values()) {
                // R7: the time that the leader's own disk took is not the followers' fault
                follower.discountOwnPause(state.now - epochSinceNanos, state.now);
                if (follower.probing || follower.next > state.log.lastIndex()) {
                    shipping.ask(follower);
                }
            }
            shipping.replicateToAll();
        }
        quorum.advance();
        quorum.recheckReads();
        changeConfiguration();
    }

    // ---- reads and leases

    LeaderReads reads() {
        return reads;
    }

    /** R32: returns until when no other replica can begin the job. */
    long jobUntilNanos() {
        return isServing() ? tenure.untilNanos() : Long.MIN_VALUE;
    }

    /** Commits may have waited for a lease that was returned (R30), or for a pledge that has ended (R32). */
    void leaseReturned() {
        quorum.advance();
    }

    // ---- members

    FollowerContacts contacts() {
        return contacts;
    }

    void connected(NodeId node) {
        for (FollowerProgress follower : followers.values()) {
            if (follower.id.node().equals(node)) {
                follower.wake(state.now, state.now); // R21: a new or lost connection ends the rest
                follower.refused = false;
                follower.featureLevel = FeatureLevels.FIRST; // R20: the node may run another release now
                follower.wantsSpare = false;
                shipping.connected(follower);
            }
        }
        if (recovery != null) {
            recovery.connected(node);
        }
    }

    void refused(NodeId node) {
        for (FollowerProgress follower : followers.values()) {
            if (follower.id.node().equals(node)) {
                follower.refused = true;
            }
        }
        changeConfiguration();
    }

    void goodbye(ReplicaId from) {
        FollowerProgress follower = followers.get(from);
        if (follower != null) {
            follower.leaves(state.now, state.options);
            selection.applyLimit();
        }
        changeConfiguration();
    }

    /** D11: sets whether this leader is to be the only member. */
    void giveWay(boolean wanted) {
        policy.giveWay(wanted);
        changeConfiguration();
    }

    private void changeConfiguration() {
        if (recovery == null) { // R26: the log is completed before the in-sync set changes
            configurationChanges.propose(drainDeadlineNanos == Long.MAX_VALUE);
        }
    }

    // ---- time

    Heartbeats heartbeats() {
        return heartbeats;
    }

    void tick(boolean paused) {
        if (paused) {
            policy.clearIsolationSuspicion();
        }
        if (recovery != null) {
            recovery.tick();
            return;
        }
        policy.evaluateSet(
                group.configuration, followers, state.commitIndex < state.log.lastIndex() || rounds.unconfirmed());
        selection.applyLimit();
        tenure.tick(rests());
        shipping.tick();
        state.readiness.reportToMembers(quorum.members());
        reads.tick();
        for (FollowerProgress follower : followers.values()) {
            if (paused) {
                follower.restartTimers(state.now); // R7: a pause of the leader is not the followers' fault
            }
            if (!follower.resting && state.now - follower.lastHeardNanos > state.options.quietNanos()) {
                state.detector.missed(follower.id.node(), follower.lastHeardNanos);
            }
            if (!follower.resting && heartbeats.isDue(follower)) {
                shipping.heartbeat(follower);
                if (mayRest() && (group.configuration.isInSync(follower.id) || selection.standsBy(follower))) {
                    quiescence.ask(follower, group.configuration.epoch());
                }
            }
        }
        if (!state.epochIsDurable()) {
            return;
        }
        if (!quorum.isReconciled()
                || quorum.hasIntent()
                || state.options.leases().followers()) {
            quorum.advance(); // grants, leases, or the wait for another in-sync set, may have ended
        }
        if (quorum.isServing() && !rests()) {
            state.leases.renew(group.configuration, followers.values());
        }
        quorum.recheckReads();
        changeConfiguration();
        catchUpThrottle.follow(group.configuration, followers.values());
    }

    // ---- quiescence (R21)

    /** Returns whether the leader has nothing to do that depends on time. */
    private boolean mayRest() {
        boolean another = state.preference.isUneven()
                && state.preference.better(transferTargets.withRoomOrStandingBy())
                        != null; // R23: a transfer becomes due
        return isServing()
                && !state.leases.areInDemand() // R16: leases lapse during the rest
                && tenure.mayRest()
                && !configurationChanges.needsLevelForLease()
                && !state.cannotStore
                && !quorum.awaitsStore() // a tick reports the stall
                && !another
                && !state.disk.lacksRoom()
                && state.applier.isIdle()
                && rounds.isEmpty()
                && !quorum.hasIntent()
                && quiescence.isSettled()
                && selection.isSettled();
    }

    /** Returns whether no ticks are needed until another event arrives. */
    boolean rests() {
        for (FollowerProgress follower : followers.values()) {
            if (!follower.resting) {
                return false;
            }
        }
        return mayRest();
    }

    // ---- end

    void drain() {
        if (drainDeadlineNanos == Long.MAX_VALUE) {
            drainDeadlineNanos = state.now + state.options.drainTimeoutNanos();
            reads.drain();
            state.become(Role.DRAINING, "stop asked for");
            if (state.storeLease.isRequired()) {
                state.lent.recallAll();
            }
        }
    }

    /** Returns how the draining ended, or null while it continues. */
    @Nullable
    String drained() {
        if (drainDeadlineNanos == Long.MAX_VALUE) {
            return null;
        }
        if (state.storeLease.isRequired() && !state.lent.haveEnded(state.now)) {
            return null; // D8: the next replica would lead at once, and knows nothing of these leases
        }
        if (recovery != null) {
            return "stopped before it had appended anything as leader";
        }
        boolean committed = state.commitIndex == state.log.lastIndex();
        boolean applied = state.apply.appliedIndex() >= state.commitIndex; // more only after E3
        if (committed && (applied || state.applier.isWrong()) && !appends.lacksRecord()) {
            return "everything up to " + state.commitIndex + " is committed on " + group.configuration.inSync();
        }
        return state.now >= drainDeadlineNanos
                ? "stopped with entries " + (state.commitIndex + 1) + " to " + state.log.lastIndex() + " uncommitted"
                : null;
    }

    void sayGoodbye() {
        state.leases.drop(); // R16: before the others learn that they need not wait
        for (FollowerProgress follower : followers.values()) {
            if (state.reachable(follower.id)) {
                state.send(follower.id.node(), new Message.Goodbye(group.configuration.epoch()));
            }
        }
    }

    void end() {
        state.leases.drop();
        rounds.fail(Effect.Rejection.NOT_LEADER);
    }

    long uncommittedBytes() {
        return quorum.uncommittedBytes();
    }
}
