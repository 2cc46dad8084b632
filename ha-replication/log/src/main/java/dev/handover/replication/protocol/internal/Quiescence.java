package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.VersionedConfiguration;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a group rest that has nothing to do (R21). Its leader sends no heartbeats to a follower that rests, and the
 * follower expects none. Instead, the two nodes vouch for all groups that rest with each other in one message
 * ({@link Beats}). Only failure detection depends on this. Any message of the leader ends the rest.
 */
final class Quiescence {
    private final ReplicaState state;
    private final ConfigurationAgent agent;
    /** Nodes whose followers rest under this leader, as last returned by {@link #with}. */
    private List<NodeId> with = List.of();

    Quiescence(ReplicaState state, ConfigurationAgent agent) {
        this.state = state;
        this.agent = agent;
    }

    /**
     * R32: returns whether the rest outlasts the silence of a node, because a pledge covers it. Otherwise, one garbage
     * collection would wake hundreds of elections, whose heartbeats would cause the next silence. A node that is heard,
     * and does not vouch for the group, always ends the rest.
     */
    boolean outlasts(long heardNanos, long pledgeNanos) {
        long silentNanos = state.now - heardNanos;
        return silentNanos > state.options.heartbeatNanos() && silentNanos < pledgeNanos / 5;
    }

    // ---- the leader

    /** Returns whether this replica has nothing in progress that depends on time. */
    boolean isSettled() {
        return state.restAfterNanos < Long.MAX_VALUE
                && agent.isIdle()
                && state.epochIsDurable()
                && state.commitIndex == state.log.lastIndex()
                && state.log.durableIndex() == state.log.lastIndex();
    }

    /**
     * Asks a follower that holds everything, and knows it, to rest. This is sent in addition to a heartbeat, which the
     * follower may need if it does not rest.
     */
    void ask(FollowerProgress follower, long epoch) {
        long last = state.log.lastIndex();
        // R34: a slow node answers after the next heartbeat. Unless that asks again, the group never rests.
        long idleNanos = state.graceNanos(follower.id.node()) > 0 ? 0 : state.restAfterNanos;
        if (follower.match == last
                && follower.next == last + 1
                && !follower.probing
                && follower.fetchId == 0
                && follower.snapshotIndex == 0
                && state.now - follower.busyNanos >= idleNanos) {
            follower.busyNanos = state.now; // the next question follows after the same time at the earliest
            follower.restAsked = true;
            state.send(follower.id.node(), new Message.Rest(epoch, last));
        }
    }

    /** The follower rests, unless something was sent to it in the meantime. */
    void answered(FollowerProgress follower, Message.Resting answer) {
        if (follower.restAsked && isSettled() && answer.lastIndex() == state.log.lastIndex()) {
            follower.resting = true;
        }
        follower.restAsked = false;
    }

    /** The follower's node has not vouched for it since that time. This is reported until the rest ends. */
    void unvouched(FollowerProgress follower, long heardNanos) {
        if (!outlasts(heardNanos, follower.pledgeNanos)) {
            follower.wake(heardNanos, state.now);
        } else if (state.now - heardNanos > state.options.maxStallNanos()) {
            follower.silentUntilNanos = state.now + state.options.failureTimeoutNanos() / 2;
        }
    }

    /** Returns the nodes whose followers rest, in order. The same list object is returned as long as it is equal. */
    List<NodeId> with(Collection<FollowerProgress> followers) {
        boolean any = false;
        for (FollowerProgress follower : followers) {
            any |= follower.resting;
        }
        if (!any) {
            return List.of();
        }
        List<NodeId> now = followers.stream()
                .filter(follower -> follower.resting)
                .map(follower -> follower.id.node())
                .toList();
        if (!now.equals(with)) {
            with = now;
        }
        return with;
    }

    // ---- the follower

    /**
     * Returns whether a follower of this leader can rest: it durably holds all that the leader has, and knows that it
     * is committed.
     *
     * @param leader the leader that it has heard in the adopted epoch
     */
    boolean mayFollow(Message.Rest question, ReplicaId from, @Nullable ReplicaId leader, long matched) {
        VersionedConfiguration known = agent.known();
        return from.equals(leader)
                && known != null
                && known.configuration().epoch() == state.highestEpoch
                && question.epoch() == state.highestEpoch
                && isSettled()
                && question.lastIndex() == state.log.lastIndex()
                && matched >= question.lastIndex();
    }
}
