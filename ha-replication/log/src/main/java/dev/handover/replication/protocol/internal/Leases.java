package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read leases, which let a replica answer linearizable reads without a message (R16). Without one, a leader must ask
 * its followers for each read whether it still leads. Instead, it asks them regularly for a <i>grant</i>: a promise to
 * commit nothing as a leader for some time. While as many members of the in-sync set as a commit needs have given a
 * valid grant, no other leader can have committed anything. This follows C. Gray and D. Cheriton, "Leases", 1989.
 *
 * <p>A grant is counted from the time at which the leader sent its request, on the leader's clock, less the allowance
 * for drift. The object exists as long as the replica, so that terms never repeat.
 *
 * <p>A leader may lend a part of its lease to followers, for which its commits then wait (R30), after I. Moraru, D.
 * Andersen and M. Kaminsky, "Paxos Quorum Leases", 2014.
 *
 * <p>Read {@code renew} and {@code current} first. {@code Grants} is the followers' side of the leader's lease.
 * {@code LentLeases} and {@link BorrowedLease} are the two sides of a loan. Two other leases are independent of these:
 * {@code StoreLease} lets new instances replace a whole group, and {@link JobTenure} keeps the runs of a job apart.
 */
final class Leases {
    /** R21: after this many failure time-outs without a call, leases no longer keep the group from resting. */
    private static final int DEMAND_TIMEOUTS = 10;

    private final ReplicaState state;
    private final BorrowedLease borrowed = new BorrowedLease();
    /** Grows when a lease is dropped, so that the node can reject the reads that relied on it. */
    private long term = 1;
    /** A read may rely on this term. */
    private boolean isTermInUse;

    private boolean clockTrusted = true;

    private long lastAskedNanos = Long.MIN_VALUE / 2;
    private long demandedNanos = Long.MIN_VALUE / 2;

    Leases(ReplicaState state) {
        this.state = state;
    }

    /** Sets whether the monotonic clock is known to have counted all time since the present grants were requested. */
    void trustClock(boolean value) {
        clockTrusted = value;
    }

    /** Returns whether another replica may rely on the lease. Unlike this node's reads, it cannot check it later. */
    boolean isClockTrusted() {
        return clockTrusted;
    }

    /** Notes a read or write that a lease has made faster, or could have. */
    void demanded() {
        demandedNanos = state.now;
    }

    boolean areInDemand() {
        return state.options.leases().periodNanos() > 0
                && state.now - demandedNanos < DEMAND_TIMEOUTS * state.options.failureTimeoutNanos();
    }

    private long period(Configuration configuration) {
        return state.options.leases().periodNanos() == 0 ? 0 : configuration.leaseNanos();
    }

    /** Requests grants from all replicas when they are due. Learners are included, because they may soon be counted. */
    void renew(Configuration configuration, Collection<FollowerProgress> followers) {
        long period = period(configuration);
        if (period == 0 || state.now - lastAskedNanos < Math.min(state.options.heartbeatNanos(), period / 4)) {
            return;
        }
        lastAskedNanos = state.now;
        for (FollowerProgress follower : followers) {
            if (state.reachable(follower.id)) {
                state.send(follower.id.node(), new Message.LeaseRequest(configuration.epoch(), state.now, period));
            }
        }
    }

    /**
     * Returns the current lease, or null if there is none.
     *
     * @param requestedNanos time of the last request that enough members have granted; {@link Long#MIN_VALUE} if there
     *     is none
     */
    @Nullable
    Lease current(Configuration configuration, long requestedNanos) {
        long usable = state.options.leases().usable(period(configuration));
        long grantedNanos = Math.min(state.now, requestedNanos);
        if (usable == 0 || grantedNanos == Long.MIN_VALUE || state.now >= grantedNanos + usable) {
            return null;
        }
        isTermInUse = true;
        return new Lease(term, grantedNanos + usable);
    }

    // ---- leases of followers (R30)

    /**
     * Lends a lease that ends no later than the leader's own.
     *
     * @param requestedNanos time of the last request that enough members have granted firmly
     */
    void lend(Configuration configuration, long requestedNanos, FollowerProgress to, long requestId) {
        Lease own = current(configuration, requestedNanos);
        if (own != null && clockTrusted) {
            // R30: a loan never outlasts the leader's lease or the failure timeout
            long lentNanos = Math.min(own.untilNanos() - state.now, state.options.failureTimeoutNanos());
            state.lent.lend(to.id, configuration.epoch(), state.now + lentNanos);
            if (to.match >= state.commitIndex) { // R30: otherwise commits wait for it, and it gets the next one
                long usable = state.options.leases().usable(lentNanos);
                state.send(to.id.node(), new Message.LeaseLent(requestId, usable));
            }
        }
    }

    /** Asks the leader for a lease, after this follower has granted it one. */
    void ask(NodeId leader, Message.LeaseRequest granted) {
        long requestId = state.ids.get().getLeastSignificantBits(); // a lease for an earlier process matches none
        borrowed.asked(requestId, state.now);
        state.send(leader, new Message.LeaseWanted(granted.epoch(), granted.sentNanos(), requestId));
    }

    /** Takes a lease of the leader, for no longer than this node watches its clocks. */
    void borrow(Message.LeaseLent lease) {
        long longest = state.options.leases().periodNanos();
        borrowed.lent(lease.requestId(), Math.min(lease.durationNanos(), longest));
    }

    /**
     * Answers reads by this follower's lease, and returns whether it has. It does not while one of its entries may be
     * committed without its knowledge, because the leader answers that question sooner than it commits.
     */
    boolean answerAsFollower(List<Long> readIds) {
        // R30: an uncommitted entry may be committed on the leader already
        Lease lease = state.commitIndex >= state.log.lastIndex() ? borrowed() : null;
        if (lease == null) {
            return false;
        }
        for (long readId : readIds) {
            state.effects.add(new Effect.ReadLeased(readId, state.commitIndex, lease));
        }
        return true;
    }

    /** Returns this follower's lease, or null if it has none. */
    @Nullable
    Lease borrowed() {
        if (state.now >= borrowed.untilNanos()) {
            return null;
        }
        isTermInUse = true;
        return new Lease(term, borrowed.untilNanos());
    }

    /**
     * Ends the current term, so that no read relies on it any more. Must be called before any action that could let a
     * replica commit that has granted nothing, or was released from its grant.
     */
    void drop() {
        borrowed.giveUp();
        if (isTermInUse) {
            state.effects.add(new Effect.LeaseDropped(term));
            isTermInUse = false;
            term++;
        }
    }
}
