package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.event.HaEvent.TakeOverStep;
import java.util.List;

/**
 * Lets a follower replace a leader that it suspects (R9). The follower proposes itself as the next leader, after giving
 * preferred candidates some time (R23). Not called while this replica leads.
 */
final class FailoverCandidate {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    private final FollowerRole following;
    private long nextProposalNanos;
    /** The last epoch whose leader has ended in order. */
    private long stoppedEpoch;
    /** The beginning of a failover was reported, and its end was not. */
    private boolean suspicionTold;

    FailoverCandidate(ReplicaState state, ConfigurationAgent agent, FollowerRole following) {
        this.state = state;
        this.agent = agent;
        this.following = following;
    }

    /** The leader has ended in order. */
    void leaderStops(ReplicaId leader) {
        stoppedEpoch = state.highestEpoch;
        following.leaderGone();
        suspectLeader(leader + " stops", following.awaitsLeader());
    }

    void suspectLeader(String why) {
        suspectLeader(why, true);
    }

    private void suspectLeader(String why, boolean countsSilence) {
        if (!following.suspects()) {
            following.suspect();
            Configuration configuration = agent.configuration();
            if (configuration != null && configuration.isInSync(state.self)) {
                suspicionTold = true;
                state.effects.add(new Effect.TakeOver(TakeOverStep.SUSPECTED, state.highestEpoch, why, countsSilence));
            }
        }
        consider();
    }

    /** R9: tries to replace the leader if this replica is in sync and suspects it. */
    void consider() {
        VersionedConfiguration known = agent.known();
        if (known == null || !mayPropose()) {
            return;
        }
        Configuration configuration = known.configuration();
        boolean oneself =
                // R11: an old leadership is never resumed, only a new one is won
                configuration.leader().equals(state.self);
        if (!configuration.isInSync(state.self) // R13: only a member may lead
                || !(following.suspects() || oneself && everyoneIsHere(configuration))
                || state.now < nextProposalNanos
                || lacksPartner(configuration)
                || !oneself && mustWaitForOthers(configuration)) {
            return;
        }
        nextProposalNanos = state.now + state.options.casRetryNanos();
        if (configuration.epoch() != state.highestEpoch) {
            agent.read();
            return;
        }
        List<ReplicaId> inSync = configuration.commitsWithoutOne() // R26: the set stays whole
                ? configuration.inSync()
                : state.contact.answering(
                        following.reachableWithout(configuration.leader(), configuration.inSync()),
                        configuration.minInSync());
        for (ReplicaId member : configuration.inSync()) {
            if (!following.leaderIsGone() && !inSync.contains(member)) {
                state.lostNanos.put(member.node(), state.now); // R7: this replica may be the one that is cut off
            }
        }
        following.suspect();
        propose(
                known,
                inSync,
                oneself && configuration.isOperatorsDecision() // R13: the barrier records what may be lost
                        ? configuration.reason()
                        : "take-over from " + configuration.leader());
    }

    private boolean mayPropose() {
        boolean never = state.options.learner(); // R22: a configured learner never leads
        return state.started && isCandidate() && agent.proposal() == null && !never;
    }

    /**
     * R18: returns whether a stop lets this replica take over. Where new instances replace lost members, a stopping
     * member objects to that (D3), so it must be able to lead them itself. A group on disks waits for its leader
     * instead, also if this replica's state is wrong (O4): it would stop as the last copy, and keep that leader out.
     */
    boolean isCandidate() {
        Configuration configuration = agent.configuration();
        boolean isWrong = state.applier.isWrong();
        if (configuration == null) {
            return !state.isStopping();
        } else if (!state.isStopping()) {
            return !isWrong
                    || state.storeLease.isRequired()
                    || configuration.leader().equals(state.self);
        }
        boolean seesNewcomer = state.connected.stream()
                .filter(node -> !state.readiness.isStopping(node))
                .anyMatch(node -> configuration.inSync().stream()
                        .noneMatch(member -> member.node().equals(node)));
        // Without a newcomer, it would only reopen a group that its leader has closed, or that it cannot close again.
        boolean isNeeded = seesNewcomer || stoppedEpoch != state.highestEpoch && configuration.minInSync() == 1;
        return isNeeded && !state.stopping && state.storeLease.isRequired() && !isWrong;
    }

    private void propose(VersionedConfiguration known, List<ReplicaId> inSync, String reason) {
        Configuration configuration = known.configuration();
        state.become(Role.CANDIDATE, "takes over from " + configuration.leader());
        state.effects.add(
                new Effect.TakeOver(TakeOverStep.PROPOSED, configuration.epoch() + 1, "in-sync set " + inSync));
        agent.propose(known.version(), state.successor(configuration, state.self, inSync, reason));
    }

    /** R31: replaces a leader that cannot use the store. */
    void replaceLeaderWithoutStore() {
        Configuration configuration = agent.configuration();
        if (configuration != null
                && state.withoutStore.contains(configuration.leader().node())) {
            replaceHeardLeader("the store");
        }
    }

    /** L7: has the node find out whether it can commit to the table, which the leader cannot. */
    void leaderCannotStore(ReplicaId from) {
        Configuration configuration = agent.configuration();
        if (configuration != null && configuration.leader().equals(from) && configuration.isInSync(state.self)) {
            state.effects.add(new Effect.LeaderCannotStore(configuration.epoch()));
        }
    }

    /**
     * R31, L7: replaces a leader that is heard, but has lost a part of the database. It stays in the set, because only
     * the new leader's messages can show it that it was replaced.
     */
    void replaceHeardLeader(String lost) {
        VersionedConfiguration known = agent.known();
        if (known == null || !mayPropose() || following.suspects()) {
            return;
        }
        Configuration configuration = known.configuration();
        ReplicaId leader = configuration.leader();
        if (configuration.epoch() == state.highestEpoch
                && configuration.isInSync(state.self)
                && !lacksPartner(configuration)
                && !(state.isStopping() && reachesMemberWithStore(configuration))) {
            state.effects.add(
                    new Effect.TakeOver(TakeOverStep.SUSPECTED, state.highestEpoch, leader + " has lost " + lost));
            propose(known, configuration.inSync(), "take-over from " + leader + ", which has lost " + lost);
        }
    }

    private boolean reachesMemberWithStore(Configuration configuration) {
        return configuration.inSync().stream()
                .anyMatch(member -> !member.equals(state.self)
                        && !member.equals(configuration.leader())
                        && !state.withoutStore.contains(member.node())
                        && state.contact.reaches(member));
    }

    /**
     * R26: returns whether this replica would need the promise of another member, and reaches none. It would depose the
     * leader, and could then not lead.
     */
    private boolean lacksPartner(Configuration configuration) {
        if (!configuration.commitsWithoutOne()) {
            return false;
        }
        for (ReplicaId member : configuration.inSync()) {
            if (!member.equals(state.self) && !member.equals(configuration.leader()) && state.contact.reaches(member)) {
                return false;
            }
        }
        return true;
    }

    /** R23: returns whether another replica should rather lead and must be given more time. */
    private boolean mustWaitForOthers(Configuration configuration) {
        long wait = state.preference.candidateWait(configuration, following.leaderIsGone(), following.lacksCommitted());
        return wait > 0 && following.suspectedForNanos() < wait;
    }

    private boolean everyoneIsHere(Configuration configuration) {
        return following
                        .reachableWithout(configuration.leader(), configuration.inSync())
                        .size()
                == configuration.inSync().size();
    }

    /** R9: allows a new proposal at once, because the reason for waiting concerned an older configuration. */
    void configurationSeen() {
        nextProposalNanos = state.now;
    }

    /** This replica leads. */
    void won(Configuration configuration) {
        suspicionTold = false;
        state.effects.add(new Effect.TakeOver(TakeOverStep.WON, configuration.epoch(), configuration.reason()));
    }

    /** This replica is not, or no longer, a candidate. Reports the end of a failover if its beginning was reported. */
    void notCandidate(Configuration configuration, boolean wasCandidate) {
        boolean letGo = suspicionTold && !following.suspects();
        if (wasCandidate || letGo) {
            suspicionTold = false;
            state.effects.add(new Effect.TakeOver(
                    TakeOverStep.LOST,
                    state.highestEpoch,
                    "epoch " + configuration.epoch() + " is led by " + configuration.leader()));
        }
    }
}
