package dev.handover.replication;

import dev.handover.replication.storage.SlowDisk;
import org.jspecify.annotations.NullMarked;

/** Gives benchmarks access to the builder's setting for the storage of logs, which is not public. */
@NullMarked
public final class SlowLogs {
    private SlowLogs() {}

    /** Makes the node keep its logs and snapshots on this disk. The voter's file and journals are not on it. */
    public static void keepOn(SlowDisk disk, HaNode.Builder builder) {
        builder.logStores(disk::open);
    }
}
