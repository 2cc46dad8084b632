package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import dev.handover.ReplicaId;

/**
 * Determines until when a leader's job may run without a further message, so that a garbage collection or a short cut
 * does not interrupt it (R32).
 *
 * <p>Only a member of the in-sync set can become the next leader. So this leader keeps asking each member for a promise
 * not to serve for some time; see {@link Pledges}. The job may run until shortly before the first of these ends, and
 * never beyond the store lease, after which new instances may replace all members.
 */
final class JobTenure {
    private final ReplicaState state;
    private final GroupView group;
    private final Quorum quorum;
    private final InSyncPolicy policy;
    private final long begunNanos;
    private long nextRequestNanos;
    /** The limit that also applies without other members: a new history may begin after it (D4). */
    private long limitNanos = Long.MIN_VALUE;

    JobTenure(ReplicaState state, GroupView group, Quorum quorum, InSyncPolicy policy) {
        this.state = state;
        this.group = group;
        this.quorum = quorum;
        this.policy = policy;
        begunNanos = state.now;
        nextRequestNanos = state.now;
    }

    /** Leaves a fifth of a pledge for the drift of clocks, and for the job to end. */
    private static long usable(long lengthNanos) {
        return lengthNanos / 5 * 4;
    }

    /** R21: returns whether the rare ticks of a resting leader renew the pledges often enough. */
    boolean mayRest() {
        long patience = state.pledges.patienceNanos();
        return patience == 0 || patience / 10 >= ReplicaStatus.RENEWAL_BEATS * state.options.heartbeatNanos();
    }

    /** @param rests whether ticks are rare, so that none may be left out */
    void tick(boolean rests) {
        if (state.pledges.patienceNanos() == 0) {
            return;
        }
        renewLimit();
        if (state.now >= nextRequestNanos - (rests ? state.options.heartbeatNanos() : 0)) {
            requestFromAll();
        }
    }

    void renewLimit() {
        long patience = state.pledges.patienceNanos();
        if (patience > 0 && quorum.isServing() && quorum.confirms(0, null)) { // R25, D1: the store allows reads
            limitNanos = state.now + usable(patience);
        }
    }

    /** Includes learners, which may soon be members. */
    void requestFromAll() {
        long usualNanos = ReplicaStatus.RENEWAL_BEATS * state.options.heartbeatNanos();
        nextRequestNanos = state.now + Math.min(usualNanos, state.pledges.patienceNanos() / 10);
        group.followers.values().forEach(this::requestFrom);
    }

    /** Call it before entries are sent, so that the pledge arrives before their acknowledgement. */
    void requestFrom(FollowerProgress follower) {
        if (state.pledges.patienceNanos() > 0
                && state.epochIsDurable() // R2: no message before its epoch is durable
                && state.reachable(follower.id)
                && !policy.isDeaf()) { // R7: a leader that hears nothing falls silent
            state.pledges.request(follower.id.node(), state.highestEpoch);
        }
    }

    void pledged(FollowerProgress follower, long requestedNanos, long lengthNanos) {
        // The pledges of an earlier leadership may have been released.
        if (requestedNanos >= Math.max(begunNanos, follower.pledgeRequestedNanos) && requestedNanos <= state.now) {
            follower.pledgeRequestedNanos = requestedNanos;
            follower.pledgeNanos = lengthNanos;
        }
    }

    /**
     * Stops relying on the pledges that a node has given so far. Without a connection, it drops them as soon as its
     * dial is refused, and a proxy can do that while this process runs.
     */
    void disconnected(NodeId node) {
        for (FollowerProgress follower : group.followers.values()) {
            if (follower.id.node().equals(node) && state.pledges.patienceNanos() > 0) {
                follower.pledgeNanos = 0;
                follower.pledgeRequestedNanos = state.now + 1; // also the requests of this tick
            }
        }
    }

    /** Returns {@link Long#MIN_VALUE} if a member has given no pledge, for example one without a patience. */
    long untilNanos() {
        long until = Math.min(limitNanos, quorum.storeLeaseEndNanos());
        for (ReplicaId member : quorum.members()) { // R6: also those of a proposal
            FollowerProgress follower = group.followers.get(member);
            if (follower == null || follower.pledgeNanos == 0) {
                return Long.MIN_VALUE;
            }
            until = Math.min(until, follower.pledgeRequestedNanos + usable(follower.pledgeNanos));
        }
        return until;
    }
}
