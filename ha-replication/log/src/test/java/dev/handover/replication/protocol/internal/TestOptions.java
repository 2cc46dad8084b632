package dev.handover.replication.protocol.internal;

import java.time.Duration;

/** Copies of options with a setting that a node never changes. */
public final class TestOptions {
    private TestOptions() {}

    public static ProtocolOptions withDetection(ProtocolOptions base, Duration heartbeat, Duration failureTimeout) {
        return copy(
                base, heartbeat.toNanos(), failureTimeout.toNanos(), base.featureLevel(), base.snapshotMarginEntries());
    }

    public static ProtocolOptions withFeatureLevel(ProtocolOptions base, int level) {
        return copy(base, base.heartbeatNanos(), base.failureTimeoutNanos(), level, base.snapshotMarginEntries());
    }

    public static ProtocolOptions withSnapshotMarginEntries(ProtocolOptions base, long margin) {
        return copy(base, base.heartbeatNanos(), base.failureTimeoutNanos(), base.featureLevel(), margin);
    }

    private static ProtocolOptions copy(ProtocolOptions base, long heartbeat, long failure, int level, long margin) {
        return new ProtocolOptions(
                heartbeat,
                failure,
                base.casRetryNanos(),
                base.drainTimeoutNanos(),
                base.minInSync(),
                level,
                base.learner(),
                base.maxAppendBytes(),
                base.maxInFlightBytes(),
                base.maxUncommittedBytes(),
                base.maxUnappliedBytes(),
                base.tailBytes(),
                base.joinLagEntries(),
                margin,
                base.leases());
    }
}
