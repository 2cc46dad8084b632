package dev.handover.replication.storage.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Determines how many released segments a log will reuse: as many as it has begun since the last release, or in the
 * last 20 seconds, whichever is more. The time matters because a log that is kept for an archive releases segments in
 * several parts, with pauses of ten seconds. Not thread-safe.
 */
final class SegmentDemand {
    static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(20);

    /** Times at which the latest segments were begun. */
    private final Deque<Long> recent = new ArrayDeque<>();

    private int sinceRelease;

    void begun(long nowNanos) {
        sinceRelease++;
        recent.add(nowNanos);
        forget(nowNanos);
    }

    /** Returns how many released segments to keep, including these. */
    int released(int count, long nowNanos) {
        forget(nowNanos);
        int kept = Math.max(sinceRelease, recent.size()) + 1;
        if (count > 0) {
            sinceRelease = 0;
        }
        return kept;
    }

    private void forget(long nowNanos) {
        while (!recent.isEmpty() && nowNanos - recent.element() > RECENT_NANOS) {
            recent.remove();
        }
    }
}
