package dev.handover.replication.protocol.internal;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a replica finds on its disk at the start, verified and durable.
 *
 * @param lineage lineage of the log; null if it never had one
 * @param highestEpoch highest epoch ever adopted; 0 if none
 * @param bootCounter number of this start, already durable; from 1
 * @param firstIndex first index that the log still holds, at most {@code snapshot.index() + 1};
 *     {@code lastIndex + 1} if it holds none
 * @param lastIndex end of the log, at least {@code snapshot.index()}. If the log holds no entry, this is
 *     {@code firstIndex - 1}, which is 0 for a new log
 * @param epochs where each epoch begins in the log, ascending. If {@code firstIndex} is above 1, the first element
 *     is {@code (firstIndex - 1, its epoch)}, although that entry itself is gone. Empty for a new log
 * @param lastTimestamp timestamp of the entry at {@code lastIndex}, also if that entry itself is gone; 0 if there
 *     never was one
 * @param snapshot newest valid snapshot, from which the state machine is restored; the log contains everything after it
 */
public record RecoveredReplica(
        @Nullable UUID lineage,
        long highestEpoch,
        long bootCounter,
        long firstIndex,
        long lastIndex,
        List<EpochStart> epochs,
        long lastTimestamp,
        SnapshotPosition snapshot) {
    /** The first entry of an epoch in the log. */
    public record EpochStart(long index, long epoch) {}

    /** Checks that log and snapshot connect. */
    public RecoveredReplica {
        if (firstIndex < 1
                || firstIndex > snapshot.index() + 1
                || lastIndex < firstIndex - 1
                || lastIndex < snapshot.index()) {
            throw new IllegalArgumentException("a log from " + firstIndex + " to " + lastIndex
                    + " does not connect with a snapshot at " + snapshot.index());
        }
    }

    /** Creates the state of a log that begins at index 1 and has no snapshot. */
    public RecoveredReplica(
            @Nullable UUID lineage,
            long highestEpoch,
            long bootCounter,
            long lastIndex,
            List<EpochStart> epochs,
            long lastTimestamp) {
        this(lineage, highestEpoch, bootCounter, 1, lastIndex, epochs, lastTimestamp, SnapshotPosition.NONE);
    }

    /** Returns the state of a new, empty directory at its first start. */
    public static RecoveredReplica empty() {
        return new RecoveredReplica(null, 0, 1, 0, List.of(), 0);
    }
}
