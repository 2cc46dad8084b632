package dev.handover.replication.internal.calls;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the commands and reads of this node's callers that are in progress in a group, and their bytes. Any thread.
 */
public final class Admission {
    private static final int COUNT_SHIFT = 40;
    private static final long BYTES_MASK = (1L << COUNT_SHIFT) - 1;

    private final int maxCount;
    private final long maxBytes;
    private final AtomicLong underWay = new AtomicLong(); // count in the upper bits, bytes in the lower

    public Admission(int maxCount, long maxBytes) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
    }

    /** Returns false if a limit is reached. A single command is always admitted when nothing else is in progress. */
    public boolean enter(int bytes) {
        long more = 1L << COUNT_SHIFT | bytes;
        long after = underWay.addAndGet(more);
        long count = after >>> COUNT_SHIFT;
        if (count > maxCount || (after & BYTES_MASK) > maxBytes && count > 1) {
            underWay.addAndGet(-more);
            return false;
        }
        return true;
    }

    public void release(int bytes) {
        underWay.addAndGet(-(1L << COUNT_SHIFT | bytes));
    }

    public long count() {
        return underWay.get() >>> COUNT_SHIFT;
    }

    public int maxCount() {
        return maxCount;
    }
}
