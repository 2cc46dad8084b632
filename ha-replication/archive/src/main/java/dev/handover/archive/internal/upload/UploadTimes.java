package dev.handover.archive.internal.upload;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * How long the nodes of a group wait for each other and for the store.
 *
 * @param lookNanos interval at which a node that does not upload looks for progress
 * @param gapStepNanos amount by which each wait of a {@link GapDelay} is longer than the one before
 * @param gapNanos longest sum of these waits
 * @param retryNanos longest wait after a failure of the store
 */
record UploadTimes(long lookNanos, long gapStepNanos, long gapNanos, long retryNanos) {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    /** For nodes whose disks have the entries, too. Few requests and no gap matter more than a lag. */
    static final UploadTimes WITH_DISKS =
            new UploadTimes(StandbyMonitor.CHECK_NANOS, SECOND, GapDelay.LONGEST_NANOS, 15 * SECOND);

    /** For disposable nodes, which lose what is not archived if they all fail. */
    static UploadTimes prompt(Duration interval) {
        long look = Math.min(2 * Math.max(SECOND, interval.toNanos()), StandbyMonitor.CHECK_NANOS);
        return new UploadTimes(look, SECOND / 10, SECOND / 2, SECOND);
    }
}
