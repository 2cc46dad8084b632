package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects the members of an in-sync set of limited size, as the leader sees it (R29). The other replicas stand by.
 *
 * <p>This only narrows whom R8 admits, and adds a reason for R7. {@link ConfigurationChanges} makes the proposals under
 * the same conditions as always, so a wrong choice cannot cause a wrong result.
 *
 * <p>A member that is being stopped does not count towards the limit. Its place is therefore filled before it leaves.
 *
 * <p>A full set moves to other zones or hosts by one exchange at a time. A standby is admitted beyond the limit, and a
 * member is then removed as surplus. Each exchange lowers the number of pairs in one zone, or keeps that and lowers the
 * number of pairs on one host. So exchanges end.
 */
final class MemberSelection {
    /** An in-sync set shrinks after it has been too large for this number of failure timeouts. */
    private static final int SURPLUS_TIMEOUTS = 2;

    private final ReplicaState state;
    private final GroupView group;
    private final InSyncPolicy policy;
    private final SnapshotFeed feed;
    private final MemberExchange exchange;
    private final long leadsSinceNanos;
    private long nextChoiceNanos;

    private int limit;
    /** Some learner may be marked as {@link FollowerProgress#selected}. */
    private boolean anySelected;
    /** The last time at which the set was not too large. */
    private long fittedNanos;

    private boolean transfers;
    /** The node that the transfer in progress names; null if it names none. */
    private @Nullable NodeId transferTarget;

    /** R22: the node that an operator is removing; null if there is none. */
    private @Nullable NodeId unwanted;

    MemberSelection(ReplicaState state, GroupView group, InSyncPolicy policy, SnapshotFeed feed) {
        this.state = state;
        this.group = group;
        this.policy = policy;
        this.feed = feed;
        exchange = state.limit.exchange;
        exchange.choose(null, state.now, state.options.failureTimeoutNanos());
        leadsSinceNanos = state.now;
        nextChoiceNanos = state.now;
        fittedNanos = state.now;
        limit = state.limit.own(group.configuration.minInSync());
    }

    // ---- the limit

    /** Takes the present limit and size into account. Called with each tick, and when a replica joins or leaves. */
    void applyLimit() {
        limit = commonLimit();
        policy.waivePenalties(
                isLimited() && staying() < group.configuration.inSync().size());
        if (!isLimited() || staying() <= limit) {
            fittedNanos = state.now;
        }
        if (state.limit.isSet() && (state.now - nextChoiceNanos >= 0 || exchange.incoming() != null)) {
            nextChoiceNanos = state.now + state.options.heartbeatNanos();
            exchange.choose(standbyToExchange(), state.now, state.options.failureTimeoutNanos());
        }
    }

    /** Returns the highest limit of all replicas. One that has no limit would not be ready outside the set. */
    private int commonLimit() {
        int common = state.limit.own(group.configuration.minInSync());
        if (state.limit.isSet()) {
            for (FollowerProgress follower : group.followers.values()) {
                if (!follower.learner) {
                    common = Math.max(common, state.limit.of(follower.id.node()).replicas());
                }
            }
        }
        return common;
    }

    boolean isLimited() {
        return limit != ReplicaLimit.NONE;
    }

    /** Returns the number of members that are not being stopped. */
    private int staying() {
        List<ReplicaId> inSync = group.configuration.inSync();
        int staying = 0;
        for (int i = 0; i < inSync.size(); i++) {
            staying += stays(inSync.get(i)) ? 1 : 0;
        }
        return staying;
    }

    private boolean stays(ReplicaId id) {
        if (id.equals(state.self)) {
            return !state.isStopping();
        }
        FollowerProgress follower = group.followers.get(id);
        return follower != null && !isLeaving(follower);
    }

    private boolean isLeaving(FollowerProgress follower) {
        return follower.goodbye
                || follower.id.node().equals(unwanted)
                || follower.saidGoodbye(state.now, state.options)
                || state.readiness.isStopping(follower.id);
    }

    /** Returns whether the set needs no further member. */
    boolean isFull() {
        return isLimited() && staying() >= limit;
    }

    /** Returns whether the set will stay as it is until another event arrives (R21). */
    boolean isSettled() {
        if (!state.limit.isSet()) {
            return true;
        }
        return limit == commonLimit()
                && (staying() == limit ? spreading().isEmpty() : staying() < limit && !hasCandidate());
    }

    /** Returns whether a learner could get a free place, also after a wait (R7) that only a tick ends. */
    private boolean hasCandidate() {
        for (FollowerProgress follower : group.followers.values()) {
            if (!group.configuration.isInSync(follower.id)
                    && !isLeaving(follower)
                    && policy.whyGone(follower) == null) {
                return true;
            }
        }
        return false;
    }

    // ---- standbys

    /** Returns whether this replica is outside the set only because of the limit, or is still catching up. */
    boolean standsBy(FollowerProgress follower) {
        return isLimited() && !follower.learner && !follower.selected && !group.configuration.isInSync(follower.id);
    }

    /** Returns the learners that could be admitted at once. */
    List<FollowerProgress> standbys() {
        if (!isLimited()) {
            return List.of();
        }
        List<FollowerProgress> standbys = new ArrayList<>();
        for (FollowerProgress follower : group.followers.values()) {
            if (isUpToDate(follower)) {
                standbys.add(follower);
            }
        }
        return standbys;
    }

    /** Returns whether this is a learner that could be admitted at once, or after its first answer in this epoch. */
    boolean isUpToDate(FollowerProgress follower) {
        if (!isLimited()
                || group.configuration.isInSync(follower.id)
                || isLeaving(follower)
                || feed.needs(follower)
                || policy.whyGone(follower) != null) {
            return false;
        }
        return follower.match > 0
                ? policy.keepsUp(follower)
                : state.reachable(follower.id)
                        && !policy.mustWait(follower)
                        && follower.lastRoundNanos < policy.timeoutNanos(follower);
    }

    // ---- admission (R8)

    /** Notes whether a transfer is in progress. If its target stands by, it is admitted beyond the limit (R18). */
    void transfers(boolean underWay, @Nullable NodeId target) {
        transfers = underWay;
        transferTarget = underWay ? target : null;
    }

    /** Returns whether R8 may admit this learner, according to the last {@link #select}. */
    boolean admits(FollowerProgress learner) {
        return !isLimited() || learner.selected;
    }

    /** Selects the learners that should be admitted now. Returns false if there is nothing to do for any learner. */
    boolean select() {
        int places = isLimited() ? places() : 0;
        NodeId incoming = transfers || staying() != limit ? null : exchange.incoming();
        if (places == 0 && transferTarget == null && incoming == null && !anySelected) {
            return !isLimited();
        }
        List<FollowerProgress> candidates = new ArrayList<>(standbys());
        candidates.removeIf(candidate -> !answers(candidate));
        List<FollowerProgress> selected = new ArrayList<>();
        List<ReplicaId> members = stayingMembers();
        for (FollowerProgress candidate : candidates) {
            // Commits may wait for one that was selected before, so it keeps its place.
            if (candidate.id.node().equals(transferTarget)
                    || candidate.id.node().equals(incoming)
                    || candidate.counted && selected.size() < places) {
                selected.add(candidate);
                members.add(candidate.id);
            }
        }
        candidates.removeAll(selected);
        while (selected.size() < places && !candidates.isEmpty() && !awaitsJoins(state.options.quietNanos())) {
            FollowerProgress best = Collections.min(candidates, bestFirst(members));
            candidates.remove(best);
            selected.add(best);
            members.add(best.id);
        }
        for (FollowerProgress follower : group.followers.values()) {
            follower.selected = selected.contains(follower);
        }
        anySelected = !selected.isEmpty();
        return true;
    }

    private int places() {
        boolean needsHeir = transfers && transferTarget == null; // with a limit of 1, no member could take over
        return Math.max(0, Math.max(limit, needsHeir ? 2 : 1) - staying());
    }

    private boolean answers(FollowerProgress follower) {
        return follower.resting
                || state.now - follower.lastHeardNanos
                        <= state.options.quietNanos() + state.graceNanos(follower.id.node()) / 4;
    }

    private List<ReplicaId> stayingMembers() {
        List<ReplicaId> members = new ArrayList<>(group.configuration.inSync());
        members.removeIf(member -> !stays(member));
        return members;
    }

    /**
     * Returns whether this leadership is younger than that, and a connected node of the group has not answered it yet.
     * Standbys join a new leader only when they have learned of it.
     */
    private boolean awaitsJoins(long nanos) {
        if (state.now - leadsSinceNanos >= nanos) {
            return false;
        }
        for (NodeId node : state.connected) {
            ReplicaId id = state.heard.get(node);
            FollowerProgress follower = id == null ? null : group.followers.get(id);
            boolean ofGroup = id != null || state.limit.isAnnounced(node);
            boolean stops = id != null && state.readiness.isStopping(id);
            if (ofGroup && !stops && (follower == null || follower.lastRoundNanos == Long.MAX_VALUE)) {
                return true;
            }
        }
        return false;
    }

    /** Orders replicas by how well they complement these members. */
    private Comparator<FollowerProgress> bestFirst(List<ReplicaId> members) {
        return Comparator.comparing((FollowerProgress one) -> one.lacksRoom())
                .thenComparing(one -> !state.readiness.isReady(one.id))
                .thenComparing(byPlace(members))
                .thenComparingInt(one -> -state.preference.rank(one.id.node()))
                .thenComparingLong(one -> spread(one.id));
    }

    private Comparator<FollowerProgress> byPlace(List<ReplicaId> members) {
        return Comparator.comparingInt((FollowerProgress one) -> sharing(one.id, members, ReplicaLimit.Announced::zone))
                .thenComparingInt(one -> sharing(one.id, members, ReplicaLimit.Announced::machine))
                .thenComparingInt(one -> sharing(one.id, members, ReplicaLimit.Announced::host));
    }

    /** Returns how many other members are in the same zone, or on the same host, as this replica. */
    private int sharing(ReplicaId id, List<ReplicaId> members, Function<ReplicaLimit.Announced, String> place) {
        String own = place.apply(state.limit.of(id.node()));
        int same = 0;
        for (ReplicaId member : members) {
            same += !member.equals(id) && own.equals(place.apply(state.limit.of(member.node()))) ? 1 : 0;
        }
        return same;
    }

    /** Breaks ties in another order for each group, so that the groups of a node do not all select the same one. */
    private long spread(ReplicaId id) {
        long mixed = (group.configuration.lineage().hashCode() * 31L
                        + id.node().value().hashCode())
                * 0x9E3779B97F4A7C15L;
        return (mixed ^ mixed >>> 32) * 0x9E3779B97F4A7C15L;
    }

    // ---- exchanges

    /** Returns the best of the standbys that would spread the set better, and could be admitted at once. */
    private @Nullable NodeId standbyToExchange() {
        List<FollowerProgress> candidates = spreading();
        candidates.removeIf(candidate -> !isUpToDate(candidate) || !answers(candidate));
        return candidates.isEmpty()
                ? null
                : Collections.min(candidates, bestFirst(stayingMembers())).id.node();
    }

    /** Returns the learners that would spread a full set over more zones or hosts, also if they must wait. */
    private List<FollowerProgress> spreading() {
        List<FollowerProgress> found = new ArrayList<>();
        List<ReplicaId> members = group.configuration.inSync();
        if (members.size() != limit || staying() != limit || transfers || group.followers.size() < limit) {
            return found;
        }
        for (ReplicaId member : members) {
            if (!state.limit.isAnnounced(member.node())) {
                return found;
            }
        }
        for (FollowerProgress follower : group.followers.values()) {
            if (!members.contains(follower.id) && isSound(follower) && spreads(follower, members)) {
                found.add(follower);
            }
        }
        return found;
    }

    private boolean isSound(FollowerProgress learner) {
        return !learner.learner
                && !learner.lacksRoom()
                && !isLeaving(learner)
                && state.reachable(learner.id)
                && state.readiness.isReady(learner.id)
                && state.limit.isAnnounced(learner.id.node())
                && !state.limit.isShunned(learner.id.node());
    }

    /** Returns whether the member that {@link #surplus} would remove shares its place with more than this learner. */
    private boolean spreads(FollowerProgress learner, List<ReplicaId> members) {
        List<ReplicaId> larger = new ArrayList<>(members);
        larger.add(learner.id);
        List<FollowerProgress> others = new ArrayList<>();
        for (ReplicaId member : larger) {
            FollowerProgress follower = group.followers.get(member);
            if (follower != null) {
                others.add(follower);
            }
        }
        return byPlace(larger).compare(learner, Collections.max(others, bestFirst(larger))) < 0;
    }

    // ---- removal (R7)

    /** R22: notes the node that an operator is removing, or null. Its place is filled first. */
    void removes(@Nullable NodeId node) {
        unwanted = node;
    }

    /** Returns whether a standby is about to get a free place. */
    boolean fillsPlace() {
        return isLimited() && staying() < limit && !standbys().isEmpty();
    }

    /** Returns the members beyond the limit, if the others are sure to be enough; otherwise none. */
    List<ReplicaId> surplus() {
        if (!isLimited()
                || transfers
                || state.now - fittedNanos < SURPLUS_TIMEOUTS * state.options.failureTimeoutNanos()) {
            return List.of();
        }
        List<ReplicaId> members = stayingMembers();
        List<FollowerProgress> others = new ArrayList<>();
        for (FollowerProgress follower : group.followers.values()) {
            if (members.contains(follower.id)) {
                if (follower.match == 0 || !answers(follower)) {
                    return List.of(); // R7 may be about to remove this one
                }
                others.add(follower);
            }
        }
        List<ReplicaId> surplus = new ArrayList<>();
        while (members.size() > limit) {
            FollowerProgress worst = Collections.max(others, bestFirst(members));
            others.remove(worst);
            members.remove(worst.id);
            surplus.add(worst.id);
        }
        return surplus;
    }

    /**
     * Returns whether a member that has sent {@code Goodbye} stays until a standby has its place. It acknowledges
     * entries for one drain timeout, so it is kept for half of that.
     */
    boolean keeps(FollowerProgress member) {
        return isLimited()
                && member.goodbye
                && state.now - member.leavesSinceNanos < state.options.drainTimeoutNanos() / 2
                && state.reachable(member.id)
                && answers(member)
                && staying() < limit
                && (!standbys().isEmpty() || awaitsJoins(state.options.failureTimeoutNanos()));
    }

    // ---- a leader that is being stopped (R18)

    /** Returns whether a replica that stays could take over, now or when it has joined and caught up. */
    boolean expectsHeir() {
        if (!state.limit.isSet()) {
            return false;
        }
        for (FollowerProgress follower : group.followers.values()) {
            boolean alive = follower.resting || state.now - follower.lastHeardNanos < state.options.drainTimeoutNanos();
            if (alive && state.reachable(follower.id) && !follower.learner && !isLeaving(follower)) {
                return true;
            }
        }
        return awaitsJoins(state.options.failureTimeoutNanos());
    }
}
