package dev.handover.replication.protocol.internal;

/**
 * Limits what is sent and not yet answered, so that it delays other messages by about a tenth of a second (R35). As
 * with TCP, the limit doubles with each round trip in which it was too small, and halves with each that took too long.
 * Not thread-safe.
 */
public final class SendWindow {
    /** A round trip may take this much longer than the quickest one. */
    public static final long DELAY_NANOS = 100_000_000;

    /** Nothing counts for more, so the least window has room for one large message and for small ones beside it. */
    static final long MAX_COST = 384 << 10;

    static final long MIN_LIMIT = 512 << 10;

    /** Larger messages leave this much room, so that small ones need not wait for an answer first. */
    private static final long RESERVE = 32 << 10;

    /** A limit that was not reached for this time says nothing about the present speed. */
    private static final long STALE_NANOS = 1_000_000_000;

    /** Senders that share a link would otherwise take each other's queues for its round trip, again and again. */
    private static final long MAX_RAISED_NANOS = 2 * DELAY_NANOS;

    private long limit = MIN_LIMIT;
    private long used;
    private boolean wasFull;
    private long fullNanos;
    private long quickestNanos = Long.MAX_VALUE;

    /** Returns how much of the window this number of bytes takes. */
    public static long cost(long bytes) {
        return Math.min(bytes, MAX_COST);
    }

    /** Returns whether this may be sent now. Ask only about what is ready to be sent. */
    public boolean hasRoomFor(long bytes, long now) {
        if (limit > MIN_LIMIT && now - fullNanos > STALE_NANOS) {
            limit = Math.min(limit, MIN_LIMIT + used);
        }
        if (used + cost(bytes) + Math.min(bytes, RESERVE) <= limit) {
            return true;
        }
        wasFull = true;
        fullNanos = now;
        return false;
    }

    public void sent(long bytes) {
        used += cost(bytes);
    }

    public void answered(long bytes, long sentNanos, long now) {
        abandoned(bytes);
        quickestNanos = Math.min(quickestNanos, Math.max(0, now - sentNanos));
        if (now - sentNanos - quickestNanos > DELAY_NANOS) {
            if (limit == MIN_LIMIT) { // sending less is impossible, so the disk or the database has become slower
                quickestNanos = Math.max(quickestNanos, Math.min(now - sentNanos, MAX_RAISED_NANOS));
            }
            limit = Math.max(MIN_LIMIT, limit - cost(bytes) / 2);
        } else if (wasFull && fullNanos - sentNanos >= 0) {
            limit += cost(bytes);
        }
    }

    /** Frees the room of something that has failed, and so says nothing about the speed. */
    public void abandoned(long bytes) {
        used -= cost(bytes);
    }

    /** Forgets what was measured, because the receiver or the connection is another one. */
    public void restart() {
        limit = MIN_LIMIT;
        quickestNanos = Long.MAX_VALUE;
    }
}
