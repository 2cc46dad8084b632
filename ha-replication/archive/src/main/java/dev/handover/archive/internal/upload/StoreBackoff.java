package dev.handover.archive.internal.upload;

import dev.handover.archive.internal.maintenance.BlockedReporter;
import dev.handover.io.internal.IoErrors;
import java.util.concurrent.TimeUnit;

/**
 * Why a group cannot be archived at the moment, and how long to wait before the next attempt. Texts may be read by any
 * thread.
 */
final class StoreBackoff {
    private static final long MIN_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BlockedReporter blocked;
    private final long maxWaitNanos;

    private volatile String failure = "";
    private volatile String silence = "";
    /** The last entry that was archived at the time of the failure. */
    private long failedAt;

    private long waitNanos = MIN_WAIT_NANOS;

    StoreBackoff(BlockedReporter blocked, long maxWaitNanos) {
        this.maxWaitNanos = maxWaitNanos;
        this.blocked = blocked;
    }

    /** Why the last attempt failed; empty if it did not. */
    String failure() {
        return failure;
    }

    /** What the store has not answered for some time; empty if it answers. */
    void silence(String value) {
        silence = value;
    }

    /** The failure, or else the silence; empty if there is neither. */
    @Override
    public String toString() {
        return failure.isEmpty() ? silence : failure;
    }

    /** Notes a failed attempt. Returns after how many nanoseconds to try again. */
    long failed(Exception e, long archivedTo) {
        failure = IoErrors.reason(e);
        failedAt = archivedTo;
        blocked.failed(e, archivedTo);
        long wait = waitNanos;
        waitNanos = Math.min(2 * waitNanos, maxWaitNanos);
        return wait;
    }

    /**
     * Notes that the store has answered. A store that is full or read-only answers, too: a failed upload is over only
     * when there is nothing to upload, or more is archived than before.
     */
    void answered(boolean hasNothingToUpload, long archivedTo) {
        waitNanos = MIN_WAIT_NANOS;
        if (!failure.isEmpty() && (hasNothingToUpload || archivedTo > failedAt)) {
            failure = "";
            blocked.succeeded(archivedTo);
        }
    }
}
