package dev.handover.replication.protocol;

import dev.handover.Configuration;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A leader's leases (R16), after C. Gray and D. Cheriton, "Leases", 1989. While as many members of the in-sync
 * set as a commit needs have given a valid grant, no other leader can have committed anything.
 *
 * <p>A grant is counted from the time at which the leader sent its request, on the leader's clock, less the allowance
 * for drift. The object exists as long as the replica, so that terms never repeat.
 */
final class Leases {
    private final ReplicaState state;
    private long term = 1;
    /** A read may rely on this term. */
    private boolean used;

    private boolean clockTrusted = true;

    private long lastAskedNanos = Long.MIN_VALUE / 2;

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
        used = true;
        return new Lease(term, grantedNanos + usable);
    }

    /**
     * Ends the current term, so that no read relies on it any more. Must be called before any action that could let a
     * replica commit that has granted nothing, or was released from its grant.
     */
    void drop() {
        if (used) {
            state.effects.add(new Effect.LeaseDropped(term));
            used = false;
            term++;
        }
    }
}
