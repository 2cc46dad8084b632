package dev.handover.replication.protocol.internal;

import java.time.Duration;

/**
 * Settings of the protocol core, in nanoseconds and bytes. Begin with {@link #defaults()} and change single values with
 * the {@code with…} methods.
 *
 * @param heartbeatNanos longest interval between two messages of a leader; default 50 ms
 * @param failureTimeoutNanos silence for this time counts as a failure; default 500 ms. A leader removes a silent
 *     member after four fifths of it, so that writes continue within it. Too small: pauses cause failovers
 *     (take-overs). Too big: it takes this long to notice that a host has vanished without closing its connections
 * @param casRetryNanos wait before an unanswered or failed operation of the configuration store is tried again;
 *     default 100 ms
 * @param drainTimeoutNanos how long an orderly stop waits for the other replicas; default 2 s
 * @param minInSync initial value for a new group; default 1
 * @param featureLevel highest entry format that is read, and that is written once all replicas can read it (R20);
 *     default {@link FeatureLevels#LONG_LEASE}
 * @param learner whether this replica only follows: it is never in sync, never counted for a commit, and never
 *     leads (R22); default false
 * @param maxAppendBytes maximum size of the entries in one message; default 1 MiB. A larger entry is sent alone
 * @param maxInFlightBytes maximum size of what was sent to one follower and is not acknowledged; default 8 MiB
 * @param maxUncommittedBytes maximum size of what is appended and not committed; more is refused; default 64 MiB
 * @param maxUnappliedBytes maximum size of what was passed to the state machine and is not applied; default 16 MiB
 * @param tailBytes size of the entries that all groups of a node together keep in memory for followers and the
 *     state machine; default 8 MiB, as much as may be in transit to one follower. More lengthens the pauses of the
 *     garbage collector, which moves all of it. A follower that is further behind gets entries from the disk
 * @param joinLagEntries a learner that lacks at most this number of entries can be counted for commits (R8);
 *     default 4096
 * @param snapshotMarginEntries number of entries before the newest snapshot that stay in the log for followers that
 *     are behind; default 65,536. Everything after the previous snapshot stays in any case. Too small: a follower that
 *     was away for a moment is sent a whole snapshot. Too big: the log takes more space on the disk
 * @param leases leases for reads (R16); default off
 */
public record ProtocolOptions(
        long heartbeatNanos,
        long failureTimeoutNanos,
        long casRetryNanos,
        long drainTimeoutNanos,
        int minInSync,
        int featureLevel,
        boolean learner,
        int maxAppendBytes,
        long maxInFlightBytes,
        long maxUncommittedBytes,
        long maxUnappliedBytes,
        long tailBytes,
        long joinLagEntries,
        long snapshotMarginEntries,
        LeaseOptions leases) {
    /** Checks that the values are consistent. */
    public ProtocolOptions {
        positive("heartbeat", heartbeatNanos);
        positive("casRetry", casRetryNanos);
        positive("drainTimeout", drainTimeoutNanos);
        positive("minInSync", minInSync);
        positive("featureLevel", featureLevel);
        if (featureLevel > FeatureLevels.HIGHEST) {
            throw new IllegalArgumentException("featureLevel " + featureLevel + " is above " + FeatureLevels.HIGHEST
                    + ", the highest that this release supports");
        }
        positive("maxAppendBytes", maxAppendBytes);
        positive("maxInFlightBytes", maxInFlightBytes);
        positive("maxUncommittedBytes", maxUncommittedBytes);
        positive("maxUnappliedBytes", maxUnappliedBytes);
        positive("tailBytes", tailBytes);
        positive("joinLagEntries", joinLagEntries);
        if (snapshotMarginEntries < 0) {
            throw new IllegalArgumentException("snapshotMarginEntries " + snapshotMarginEntries + " is below 0");
        }
        if (leases.periodNanos() > 0
                && leases.periodNanos() < 2 * Math.min(heartbeatNanos, LeaseOptions.RENEWAL_NANOS)) {
            throw new IllegalArgumentException("a lease of " + Duration.ofNanos(leases.periodNanos())
                    + " is below two heartbeats of " + Duration.ofNanos(heartbeatNanos)
                    + ": it would end before it is renewed; make it longer, or lower the heartbeat");
        }
        if (failureTimeoutNanos < 3 * heartbeatNanos) {
            throw new IllegalArgumentException("failureTimeout " + Duration.ofNanos(failureTimeoutNanos)
                    + " is below three heartbeats of " + Duration.ofNanos(heartbeatNanos)
                    + ": one lost heartbeat would cause a take-over; raise it, or lower the heartbeat");
        }
    }

    /**
     * Returns how long a member may be silent or make no progress before it is removed (R7). The rest of
     * {@code failureTimeout} is for noticing this and for the compare-and-set.
     */
    long maxStallNanos() {
        return failureTimeoutNanos / 5 * 4;
    }

    /** Returns after how long without a message a replica has missed a heartbeat. */
    long quietNanos() {
        return Math.max(2 * heartbeatNanos, failureTimeoutNanos / 5);
    }

    private static void positive(String name, long value) {
        if (value < 1) {
            throw new IllegalArgumentException(name + " " + value + " is below 1");
        }
    }

    /** Returns the default settings. */
    public static ProtocolOptions defaults() {
        return new ProtocolOptions(
                50_000_000L,
                500_000_000L,
                100_000_000L,
                2_000_000_000L,
                1,
                FeatureLevels.LONG_LEASE,
                false,
                1 << 20,
                8L << 20,
                64L << 20,
                16L << 20,
                8L << 20,
                4096,
                65_536,
                LeaseOptions.OFF);
    }

    /** Returns a copy with another minimum size of the in-sync set, below which a new group refuses writes. */
    public ProtocolOptions withMinInSync(int value) {
        return copy(value, learner, leases);
    }

    /** Returns a copy for a replica that only follows (R22), or for one that does not. */
    public ProtocolOptions withLearner(boolean value) {
        return copy(minInSync, value, leases);
    }

    /** Returns a copy with these leases for reads. */
    public ProtocolOptions withLeases(LeaseOptions value) {
        return copy(minInSync, learner, value);
    }

    private ProtocolOptions copy(int fewest, boolean follows, LeaseOptions reads) {
        return new ProtocolOptions(
                heartbeatNanos,
                failureTimeoutNanos,
                casRetryNanos,
                drainTimeoutNanos,
                fewest,
                featureLevel,
                follows,
                maxAppendBytes,
                maxInFlightBytes,
                maxUncommittedBytes,
                maxUnappliedBytes,
                tailBytes,
                joinLagEntries,
                snapshotMarginEntries,
                reads);
    }
}
