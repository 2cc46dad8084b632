package dev.handover.replication.protocol.internal;

/**
 * Determines the timestamps that a leader gives to its entries (R19). They are those of its wall clock, unless the log
 * is ahead of it because this clock was set back or that of an earlier leader was fast. Log time then advances at half
 * speed until the clock has caught up. It neither goes back nor stops.
 */
final class LogClock {
    private static final long NANOS_PER_MILLI_WHILE_AHEAD = 2_000_000;

    private final ReplicaState state;
    private boolean ahead;
    private long aheadFromMillis;
    private long aheadSinceNanos;

    LogClock(ReplicaState state) {
        this.state = state;
    }

    /** Returns the timestamp for the next entries. */
    long timestamp() {
        long last = state.log.lastTimestamp();
        if (state.wallMillis >= last) {
            ahead = false;
            return state.wallMillis;
        }
        if (!ahead) {
            ahead = true;
            aheadFromMillis = last;
            aheadSinceNanos = state.now;
        }
        return Math.max(last, aheadFromMillis + (state.now - aheadSinceNanos) / NANOS_PER_MILLI_WHILE_AHEAD);
    }
}
