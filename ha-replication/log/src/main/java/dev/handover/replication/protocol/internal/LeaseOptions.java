package dev.handover.replication.protocol.internal;

import java.time.Duration;

/**
 * Settings of leases for reads (R16). The settings of the current leader apply: it writes the period into the group's
 * configuration, and every replica grants what the leader requests, whatever its own settings are.
 *
 * @param periodNanos how long a grant is valid; 0, the default, switches leases off. A failover (take-over) may
 *     take longer by this time, unless the old leader has said goodbye
 * @param drift by which fraction another replica's clock may run faster than this one's, at most; default 0.1. The
 *     leader uses a grant for {@code period × (1 − drift)}. Too small: a read may be stale when clocks differ by more.
 *     Too big: leases end between two heartbeats
 * @param followers whether this replica asks for a lease of its own as follower, and lends such leases as leader (R30)
 */
public record LeaseOptions(long periodNanos, double drift, boolean followers) {
    /** No leases. */
    public static final LeaseOptions OFF = new LeaseOptions(0, 0.1, false);

    /** The longest possible grant. */
    static final long LONGEST_NANOS = 60_000_000_000L;

    /** A lease of twice this time is long enough, whatever the heartbeat is: it is renewed four times in its period. */
    static final long RENEWAL_NANOS = 50_000_000;

    /** Checks the values. */
    public LeaseOptions {
        if (periodNanos < 0 || periodNanos > LONGEST_NANOS) {
            throw new IllegalArgumentException("a lease of " + Duration.ofNanos(periodNanos)
                    + " is not between 0 and " + Duration.ofNanos(LONGEST_NANOS)
                    + ": a take-over may have to wait for so long");
        }
        if (!(drift >= 0 && drift < 1)) {
            throw new IllegalArgumentException(
                    "a drift allowance of " + drift + " is not in 0 to 1; 0.1 allows clocks that differ by a tenth");
        }
    }

    /** Returns for how long a leader relies on a grant with this period. */
    long usable(long periodInForce) {
        return (long) (periodInForce * (1 - drift));
    }
}
