package dev.handover.replication.internal.status;

import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Compares this node's clock with the timestamps that the leader gives to entries, when they arrive. The smallest
 * difference within a second is taken as that of the clocks, because delays on the way only add to it. A difference of
 * more than a second is logged when it begins and when it ends. Any thread.
 */
public final class ClockSkewDetector {
    private static final Logger LOG = Loggers.of("dev.handover.replication");
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long TOLERATED_MILLIS = 1000;
    /** Number of consecutive windows with a difference after which it is reported. */
    private static final int WINDOWS = 3;

    private final String label;
    private long windowSinceNanos;
    private long least = Long.MAX_VALUE;
    private int windows;
    private boolean said;
    private volatile long differenceMillis;

    ClockSkewDetector(String label, long nowNanos) {
        windowSinceNanos = nowNanos;
        this.label = label;
    }

    /**
     * Returns by how many milliseconds this clock is ahead of the log's time; negative if it is behind, and 0 while the
     * difference is at most a second.
     */
    public long differenceMillis() {
        return differenceMillis;
    }

    /** On an in-sync follower: notes that an entry with this timestamp has arrived from the leader. */
    public synchronized void arrived(long timestampMillis, long nowMillis, long nowNanos, Object leader) {
        least = Math.min(least, nowMillis - timestampMillis);
        if (nowNanos - windowSinceNanos < WINDOW_NANOS) {
            return;
        }
        long difference = least;
        least = Long.MAX_VALUE;
        windowSinceNanos = nowNanos;
        windows = Math.abs(difference) > TOLERATED_MILLIS ? Math.min(windows + 1, WINDOWS) : 0;
        if (windows == 0) {
            agree();
        } else if (windows == WINDOWS) {
            differ(
                    difference,
                    "the time that leader {} gives to entries is {} ms {} this node's clock: one of the two clocks is wrong, or an earlier leader's was. The time of a log never goes back, and catches up at half speed. 'ha-admin status' names the clock that is wrong",
                    leader,
                    Math.abs(difference),
                    difference > 0 ? "behind" : "ahead of");
        }
    }

    /** On the leader: notes by how much the log's time is ahead of this clock. */
    synchronized void leads(long aheadMillis) {
        windows = 0;
        if (aheadMillis <= TOLERATED_MILLIS) {
            agree();
        } else {
            differ(
                    -aheadMillis,
                    "the log's time is {} ms ahead of this leader's clock, which was set back, or an earlier leader's was wrong: timestamps of commands advance at half speed until it has caught up. Check the time synchronisation of all hosts",
                    aheadMillis);
        }
    }

    private void differ(long difference, String what, Object... values) {
        differenceMillis = difference;
        if (!said) {
            said = true;
            LOG.warn(label + " " + what, values);
        }
    }

    private void agree() {
        differenceMillis = 0;
        if (said) {
            said = false;
            LOG.info("{} this node's clock and the log's time agree again", label);
        }
    }
}
