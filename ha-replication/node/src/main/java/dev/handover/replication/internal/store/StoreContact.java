package dev.handover.replication.internal.store;

import java.util.concurrent.TimeUnit;

/**
 * Notices outages of the store and pauses of this process, as gaps between the answers to polls. Other nodes may have
 * had the same outage, and need time to return before their silence counts (D13). Not thread-safe.
 */
public final class StoreContact {
    /** Polls are about two seconds apart. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(4);
    /** ZooKeeper's clients return up to three seconds apart, and later if one of the servers stays silent. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private boolean hasAnswered;
    private long answeredNanos;
    private long othersBackNanos;
    /** Whether the decision that is due has had its time. */
    private boolean isGranted;

    /**
     * Notes an answer of the store.
     *
     * @param isDue whether a decision waits only for {@link #isSteady}. Just one gap can postpone it, or a store that
     *     keeps stalling would do so for ever
     */
    public void answered(long nanos, boolean isDue) {
        boolean isGap = hasAnswered && nanos - answeredNanos > GAP_NANOS;
        if (!hasAnswered) {
            othersBackNanos = nanos;
        } else if (isGap && !(isDue && isGranted)) {
            othersBackNanos = nanos + RETURN_NANOS;
        }
        hasAnswered = true;
        answeredNanos = nanos;
        isGranted = isDue && (isGranted || isGap);
    }

    /** Returns whether the store answers, and the other nodes have had time to return after the last gap. */
    public boolean isSteady(long nanos) {
        return hasAnswered && nanos - answeredNanos <= GAP_NANOS && nanos - othersBackNanos >= 0;
    }
}
