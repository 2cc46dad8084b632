package dev.handover.replication.internal.site;

import java.util.concurrent.TimeUnit;

/**
 * Fits the answers for one node of the other site to the link. Large answers fill a fast link. On a slow one, they
 * would keep the reports behind them waiting, and arrive after their question was given up. Any thread.
 */
final class AnswerSize {
    static final int MIN_BYTES = 32 << 10;
    static final int FIRST_BYTES = 256 << 10;
    static final int MAX_BYTES = 4 << 20;

    /** Time from an answer until the next question. It is half of the time for which a report counts as current. */
    private static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    private int limit = FIRST_BYTES;
    private long sentBytes;
    private long sentNanos;

    synchronized void sent(long bytes, long nowNanos) {
        sentBytes = bytes;
        sentNanos = nowNanos;
    }

    /** Returns the size of the answer to a question that has arrived now. */
    synchronized int next(long nowNanos) {
        long tookNanos = Math.max(1, nowNanos - sentNanos);
        long fits = sentBytes * TARGET_NANOS / tookNanos;
        if (tookNanos <= TARGET_NANOS) {
            limit = (int) Math.max(limit, Math.min(fits, Math.min(2L * limit, MAX_BYTES)));
        } else if (sentBytes >= MIN_BYTES) { // the size of a smaller one was not the reason
            limit = (int) Math.max(MIN_BYTES, Math.min(limit, fits));
        }
        sentBytes = 0;
        return limit;
    }
}
