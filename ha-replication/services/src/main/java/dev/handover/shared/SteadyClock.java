package dev.handover.shared;

import dev.handover.logging.Loggers;
import org.slf4j.Logger;

/**
 * The time of a shared state's log, which measures times to live. Each replica counts on from the timestamps of
 * commands with its monotonic clock, and the leader stamps new commands with that time. So it does not jump when a wall
 * clock is set, or when the next leader has a wrong one.
 *
 * <p>The wall clock counts in two situations: until the replica has seen a command of the present, because the time
 * before its start is unknown; and on the leader while nothing has a deadline. Any thread.
 */
final class SteadyClock {
    private static final Logger LOG = Loggers.of(SteadyClock.class);
    private static final long MILLI = 1_000_000;
    /** A leader approaches its wall clock by this fraction of the elapsed time, which is what clocks drift apart. */
    private static final long SLEW = 10_000;
    /** By this fraction of the elapsed time, the leader's time may fall behind that of a follower. */
    private static final long DRIFT = SLEW / 2;

    private static final long SLEWED_MILLIS = 250;
    private static final long REPORTED_MILLIS = 5000;

    /** A time, and the value of the monotonic clock at that time. */
    private record Anchor(long millis, long nanos) {
        long at(long nowNanos) {
            return millis + Math.floorDiv(nowNanos - nanos, MILLI);
        }
    }

    // All guarded by this.
    private boolean anchored;
    private Anchor anchor = new Anchor(0, 0);
    /** The last reading of the wall clock, while this clock is not calibrated. */
    private Anchor wall = anchor;

    private boolean wallIsRead;
    private boolean expectsPresent;
    private boolean calibrated;
    private boolean leads;
    private long slewedNanos;
    private boolean reported;
    private long skippedToMillis = Long.MIN_VALUE;

    /** Returns the time that has certainly been reached; 0 if nothing is known. */
    synchronized long estimate(long nanos) {
        return anchored ? anchor.at(nanos) : 0;
    }

    synchronized boolean isCalibrated() {
        return calibrated;
    }

    /** Returns the time. */
    synchronized long read(long wallMillis, long nanos) {
        if (!calibrated) {
            wall = new Anchor(wallMillis, nanos);
            wallIsRead = true;
            return Math.max(wallMillis, estimate(nanos));
        }
        if (leads) {
            approach(wallMillis, nanos);
        }
        return anchor.at(nanos);
    }

    private void approach(long wallMillis, long nanos) {
        long behind = wallMillis - anchor.at(nanos);
        if (Math.abs(behind) <= SLEWED_MILLIS) {
            slewedNanos = nanos;
            reported = false;
        } else if (nanos - slewedNanos >= 1000 * MILLI) {
            long step = Math.min((nanos - slewedNanos) / SLEW, SLEWED_MILLIS * MILLI);
            anchor = new Anchor(anchor.millis, anchor.nanos - Long.signum(behind) * step);
            slewedNanos = nanos;
            if (Math.abs(behind) > REPORTED_MILLIS && !reported) {
                reported = true;
                LOG.warn(
                        "This leader's clock is {} ms {} the time of a shared state's log. The log keeps its time while"
                                + " an entry has a time to live, so that none ends early or late. Check the time"
                                + " synchronisation of all hosts",
                        Math.abs(behind),
                        behind > 0 ? "ahead of" : "behind");
            }
        }
    }

    /**
     * Notes that a command was applied. Its time has passed, but it may have been delayed, so a later estimate is kept.
     *
     * @param hasDeadlines whether anything had a deadline before it; if not, the leader may have slowed the time
     */
    synchronized void observe(long millis, long nanos, boolean hasDeadlines) {
        long estimate = estimate(nanos);
        boolean lower = !leads && (!hasDeadlines || millis >= estimate - (nanos - anchor.nanos) / DRIFT / MILLI);
        if (!anchored || millis > estimate || lower && millis >= skippedToMillis) {
            anchor(millis, nanos);
        }
        calibrated |= expectsPresent;
    }

    private void anchor(long millis, long nanos) {
        anchor = new Anchor(millis, nanos);
        anchored = true;
    }

    /** Notes that the old commands are applied, so that the next one is of the present. */
    synchronized void expectPresent() {
        expectsPresent = true;
    }

    /** Notes that this replica stamps the commands from now on. */
    synchronized void lead(long nanos) {
        leads = true;
        slewedNanos = nanos;
        if (!calibrated && wallIsRead) {
            anchor(Math.max(wall.at(nanos), estimate(nanos)), nanos);
            calibrated = true;
        }
    }

    synchronized void follow() {
        leads = false;
    }

    /** Sets the time of a leader, which may do so while nothing has a deadline. */
    synchronized void set(long millis, long nanos) {
        if (leads) {
            anchor(millis, nanos);
        }
    }

    /** Moves the time forward, also if earlier commands are still to be applied. */
    synchronized void skipTo(long millis, long nanos) {
        skippedToMillis = millis;
        if (millis > estimate(nanos)) {
            anchor(millis, nanos);
        }
    }
}
