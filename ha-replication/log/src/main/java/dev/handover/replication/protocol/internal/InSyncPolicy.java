package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replicas should be in the in-sync set, as the leader sees it (R7, R8): which ones have gone, keep up,
 * or have to wait, and whether the leader itself has the problem. {@link ConfigurationChanges} makes the proposals.
 *
 * <p>A member that is silent or stuck is removed early enough that callers who wait for a commit get their answer
 * within {@code failureTimeout}, see {@link ProtocolOptions#maxStallNanos}. The failure detector adds time for a
 * node that has lately been slow (R34).
 *
 * <p>Hysteresis prevents frequent changes. A learner is admitted when it has reached, within {@code failureTimeout},
 * what was the end of the log when it began. A replica that is removed repeatedly waits longer each time.
 */
final class InSyncPolicy {
    /** Highest penalty level. The levels from 0 on mean waits of 2, 4, 8 and 16 failure timeouts. */
    private static final int LONGEST_WAIT = 3;

    /** A penalty is forgotten this number of failure timeouts after its end. */
    private static final int MEMORY = 32;

    private record Penalty(int level, long untilNanos) {}

    private final ReplicaState state;
    private final Map<ReplicaId, Penalty> penalties = new TreeMap<>();
    /**
     * Time at which the store was asked, to check whether this leader receives answers; negative if no check is needed.
     */
    private long askedNanos = -1;

    private long answersBefore;

    /** Fewer than half of three or more members respond, so this leader may be the isolated one. */
    private boolean inMinority;
    /**
     * Commits or reads wait, and most of three or more members respond. A member that has missed a heartbeat is then
     * removed without further waiting.
     */
    private boolean hurries;

    /** R29: a member is being stopped, so a standby may take its place without a waiting time. */
    private boolean waivesPenalties;

    /** This leader may be losing its links: it has none, or fewer than half respond if former members are counted. */
    private boolean losesLinks;

    /** D11: this leader is to be the only member. */
    private boolean givesWay;

    /** L6: replicas that have announced a stop count as stopped. */
    private boolean dropsStopping;

    InSyncPolicy(ReplicaState state) {
        this.state = state;
    }

    // ---- other replicas

    /** R7: returns why a member should be removed, or null if it should not. */
    @Nullable
    String whyGone(FollowerProgress follower) {
        String proof = proofThatGone(follower);
        if (proof != null) {
            return proof;
        } else if (givesWay) {
            return "in the smaller part of a split network";
        } else if (follower.resting) { // R21: its node vouches for it
            return null;
        } else if (state.now - follower.oldestTimerNanos() <= state.options.quietNanos()) {
            return null; // the usual case, with each acknowledgement, does not ask the failure detector
        } else if (hurries && isQuiet(follower)) {
            return "silent";
        } else if (!isHeard(follower)) {
            boolean longEnough = state.now - follower.lastHeardNanos > maxStallNanos(follower);
            return longEnough ? "silent" : null;
        } else if (follower.match < state.log.lastIndex()
                && state.now - follower.movedNanos > maxStallNanos(follower)) {
            return "stuck";
        }
        return state.now - follower.caughtUpNanos > 4 * timeoutNanos(follower) ? "slow" : null;
    }

    /**
     * Returns why commits wait for a member, and will do so until it is removed or returns; null if it takes part.
     * Being slow is no reason.
     */
    @Nullable
    String whyAwaited(FollowerProgress follower) {
        boolean silent = !isHeard(follower);
        boolean stuck = !follower.resting
                && state.now - follower.movedNanos > state.maxStallNanos(follower.id.node())
                && follower.match < state.log.lastIndex();
        if (!silent && !stuck) {
            return null;
        }
        String proof = proofThatGone(follower);
        return proof != null ? proof : silent ? "silent" : "stuck";
    }

    /**
     * Returns how long a silent or stuck member is tolerated. A leader that reaches fewer than half of the members
     * waits one {@code failureTimeout} longer, because the others take over within that time. After a removal,
     * they need another one, because they may learn of its epoch only when they try. Recent delays
     * extend both.
     */
    private long maxStallNanos(FollowerProgress follower) {
        NodeId node = follower.id.node();
        int timeouts = losesLinks ? 2 : inMinority ? 1 : 0;
        long cutOffNanos = state.options.maxStallNanos() + timeouts * timeoutNanos(follower);
        return Math.max(state.maxStallNanos(node), timeouts == 0 ? 0 : cutOffNanos);
    }

    /** R34: returns the failure timeout that applies to this replica now. */
    long timeoutNanos(FollowerProgress follower) {
        return state.options.failureTimeoutNanos() + state.graceNanos(follower.id.node());
    }

    /**
     * Evaluates the in-sync set as a whole, before its members are judged one by one.
     *
     * @param awaited whether commits or reads wait
     */
    void evaluateSet(Configuration configuration, Map<ReplicaId, FollowerProgress> followers, boolean awaited) {
        int members = 1;
        int responding = 1;
        int quiet = 0;
        long quietSinceNanos = Long.MIN_VALUE;
        for (ReplicaId member : configuration.inSync()) {
            FollowerProgress follower = followers.get(member);
            if (follower == null || proofThatGone(follower) != null) {
                continue;
            }
            members++;
            responding += responds(follower) ? 1 : 0;
            if (isQuiet(follower)) {
                quiet++;
                quietSinceNanos = Math.max(quietSinceNanos, follower.lastHeardNanos);
            }
        }
        inMinority = members > 2 && 2 * responding < members;
        losesLinks = state.preference.isCutOff()
                || !state.lostNanos.isEmpty() && isOutnumbered(configuration, followers, members - responding);
        hurries = awaited
                && quiet > 0
                && members - quiet < configuration.commitQuorum() // otherwise nothing waits for them
                && members > 2
                && members - quiet >= configuration.minInSync()
                && 2 * countAnsweredAfter(quietSinceNanos, configuration, followers) > members;
    }

    /** R7: returns whether more present and former members are silent than replicas respond, this one included. */
    private boolean isOutnumbered(
            Configuration configuration, Map<ReplicaId, FollowerProgress> followers, int silentMembers) {
        Set<NodeId> responding = new TreeSet<>();
        for (FollowerProgress follower : followers.values()) {
            if (responds(follower)) {
                responding.add(follower.id.node());
            }
        }
        long forgetBefore = state.now - MEMORY * state.options.failureTimeoutNanos();
        // A disposable node may have vanished with its host, and D11 resolves a cut that lasts.
        state.lostNanos
                .entrySet()
                .removeIf(lost -> state.refused.contains(lost.getKey())
                        || configuration.isRemoved(lost.getKey())
                        || lost.getValue() < forgetBefore
                                && (state.storeLease.isRequired() || responding.contains(lost.getKey())));
        Set<NodeId> absent = new TreeSet<>(state.lostNanos.keySet());
        absent.removeAll(responding);
        configuration.inSync().forEach(member -> absent.remove(member.node()));
        return !absent.isEmpty() && absent.size() + silentMembers > responding.size() + 1;
    }

    /** Notes that the removal of a member is being proposed. */
    void removes(FollowerProgress member) {
        penalise(member);
        if (proofThatGone(member) == null) {
            state.lostNanos.put(member.id.node(), state.now);
        } else {
            state.lostNanos.remove(member.id.node());
        }
    }

    /** D11: sets whether all other members are removed, and none is admitted. */
    void giveWay(boolean value) {
        givesWay = value;
    }

    /** L6: sets whether replicas that have announced a stop are removed, and not admitted. */
    void dropStopping(boolean value) {
        dropsStopping = value;
    }

    /** Returns whether the replica answers and acknowledges what it is sent. */
    private boolean responds(FollowerProgress follower) {
        long quiet = state.options.quietNanos() + state.graceNanos(follower.id.node()) / 4;
        return follower.resting
                || state.now - follower.lastHeardNanos <= quiet
                        && (follower.match >= state.log.lastIndex() || state.now - follower.movedNanos <= quiet);
    }

    /** Returns whether the replica has missed a heartbeat, and neither recent delays nor a long message explain it. */
    private boolean isQuiet(FollowerProgress follower) {
        return !follower.resting
                && state.now - follower.lastHeardNanos > state.quietNanos(follower.id.node())
                && follower.inFlightBytes <= state.options.maxAppendBytes();
    }

    /**
     * Returns how many members, this one included, have answered a heartbeat that the quiet ones have not. They were
     * not isolated together with the quiet ones.
     */
    private int countAnsweredAfter(
            long quietSinceNanos, Configuration configuration, Map<ReplicaId, FollowerProgress> followers) {
        int heard = 1;
        for (ReplicaId member : configuration.inSync()) {
            FollowerProgress follower = followers.get(member);
            boolean later = follower != null
                    && (follower.resting
                            || follower.lastHeardNanos - quietSinceNanos > state.options.heartbeatNanos() * 3 / 2);
            heard += later ? 1 : 0;
        }
        return heard;
    }

    /**
     * Returns proof that a replica has gone, or null if there is none. Proof is always something that was received, so
     * it also shows that this leader can receive. Silence proves nothing.
     */
    private @Nullable String proofThatGone(FollowerProgress follower) {
        ReplicaId present = state.heard.get(follower.id.node());
        if (present != null && !present.equals(follower.id)) {
            return "replaced";
        } else if (follower.refused && !state.connected.contains(follower.id.node())) {
            return "refuses connections";
        }
        boolean stops = follower.goodbye || dropsStopping && state.readiness.isStopping(follower.id);
        return stops ? "stopped" : follower.learner ? "is a learner by its own setting" : null;
    }

    /** Makes a replica wait before it can return, because it was removed or commits waited for it in vain. */
    void penalise(FollowerProgress follower) {
        long timeout = state.options.failureTimeoutNanos();
        penalties.values().removeIf(penalty -> state.now - penalty.untilNanos > MEMORY * timeout);
        Penalty before = penalties.get(follower.id);
        int level = before == null || proofThatGone(follower) != null ? 0 : Math.min(before.level + 1, LONGEST_WAIT);
        if (state.pledges.patienceNanos() > 0) {
            level = 0; // R32: no commands wait for it, and only a member can continue the job
        }
        penalties.put(follower.id, new Penalty(level, state.now + (2L << level) * timeout));
    }

    /** R8: returns whether commits should begin to wait for this learner. */
    boolean keepsUp(FollowerProgress learner) {
        return learner.match > 0
                && state.reachable(learner.id)
                && !mustWait(learner)
                && !hasOldPledge(learner)
                && learner.lastRoundNanos < timeoutNanos(learner)
                && state.log.lastIndex() - learner.match <= state.options.joinLagEntries();
    }

    /** R32: returns whether a learner still answers old messages. As a member, it would shorten the job's time. */
    private boolean hasOldPledge(FollowerProgress learner) {
        return learner.pledgeNanos > 0
                && state.now - learner.pledgeRequestedNanos
                        > Math.max(learner.pledgeNanos / 4, state.options.failureTimeoutNanos());
    }

    /** R24: returns whether this learner could become in sync and makes progress. */
    boolean comesNearer(FollowerProgress learner) {
        return learner.match > 0
                && state.reachable(learner.id)
                && proofThatGone(learner) == null
                && !mustWait(learner)
                && isHeard(learner)
                && state.now - learner.movedNanos <= state.options.failureTimeoutNanos();
    }

    void waivePenalties(boolean value) {
        waivesPenalties = value;
    }

    boolean mustWait(FollowerProgress learner) {
        Penalty penalty = penalties.get(learner.id);
        if (state.readiness.isStopping()) { // R18: it may be the one that takes over
            return false;
        }
        if (waivesPenalties) { // R29: the replacement of a stopping member does not wait
            return false;
        }
        return penalty != null && state.now < penalty.untilNanos;
    }

    // ---- this leader

    /**
     * R7: returns whether a leader may remove these replicas. A leader that hears no replica at all may itself be
     * isolated. Its proposal could reach the store although the answer cannot reach the leader, and the last copy of
     * the group would then be one that no other replica reaches. Therefore such a leader first asks the store and waits
     * for the answer.
     *
     * @param gone the replicas that it would remove
     * @param all members and learners
     */
    boolean mayRemove(Collection<FollowerProgress> gone, Collection<FollowerProgress> all, ConfigurationAgent store) {
        if (gone.stream().anyMatch(one -> proofThatGone(one) != null)
                || all.stream().anyMatch(this::isHeard)) {
            return true;
        }
        if (askedNanos < 0) {
            askedNanos = state.now;
            answersBefore = store.answers();
            store.read();
        }
        return store.answers() > answersBefore;
    }

    boolean isHeard(FollowerProgress follower) {
        return follower.resting || state.now - follower.lastHeardNanos <= state.maxStallNanos(follower.id.node());
    }

    /** A replica was heard, or all are judged again from the beginning. No check of the store is needed. */
    void clearIsolationSuspicion() {
        askedNanos = -1;
    }

    /**
     * Returns whether this leader hears neither a follower nor the store. It then falls silent, so that replicas which
     * still receive its messages do not continue to believe that it leads.
     */
    boolean isDeaf() {
        return askedNanos >= 0
                && state.now - askedNanos
                        > state.options.failureTimeoutNanos() + state.detector.ownGraceNanos(state.now);
    }
}
