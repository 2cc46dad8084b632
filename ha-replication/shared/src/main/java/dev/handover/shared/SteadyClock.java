package dev.handover.shared;

import dev.handover.logging.internal.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The time of a shared state's log, which measures times to live. Each replica counts on from the timestamps of
 * commands with its monotonic clock, and the leader stamps new commands with that time. So it does not jump when a wall
 * clock is set, or when the next leader has a wrong one.
 *
 * <p>A command can be applied long after it was stamped, so the estimate may lag, and a new leader would make that
 * permanent. The clock therefore tracks the greatest possible lag. A command of this instance, or agreeing commands of
 * others, remove the doubt. If the instance leads before that, or cannot write, its wall clock chooses within the lag.
 *
 * <p>The wall clock also counts until the replica has applied a command after catching up, because the time before its
 * start is unknown, and on the leader while nothing has a deadline. Until the time was measured, {@link OtherClocks}
 * checks the wall clock. Any thread.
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

    /** A shorter lag is taken for the usual time of a command. */
    static final long IGNORED_LAG_MILLIS = 250;

    private static final long UNKNOWN_LAG_MILLIS = Long.MAX_VALUE / 4;
    /** Delayed commands arrive in bursts. Two that are this far apart and show the same time were not delayed. */
    private static final long WITNESS_NANOS = 1000 * MILLI;

    /** A time, and the value of the monotonic clock at that time. */
    private record Anchor(long millis, long nanos) {
        long at(long nowNanos) {
            return millis + Math.floorDiv(nowNanos - nanos, MILLI);
        }
    }

    // All guarded by this.
    private final OtherClocks others = new OtherClocks();
    private boolean anchored;
    private Anchor anchor = new Anchor(0, 0);
    /** By how much the estimate may be behind the time of the log. */
    private long lagMillis = UNKNOWN_LAG_MILLIS;
    /** The last reading of the wall clock, while the estimate may lag. */
    private @Nullable Anchor wall;
    /** The first of the recent commands that show the same time, while the estimate is in doubt. */
    private @Nullable Anchor witness;

    /** The last command, if it was far behind the estimate. It was delayed, or a restarted leader has lost time. */
    private @Nullable Anchor behind;
    /** Whether the estimate may still lag after an attempt to check it. */
    private boolean checkFailed;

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

    synchronized boolean isInDoubt() {
        return lagMillis > 0 || behind != null;
    }

    /** Returns the time for reads. */
    synchronized long read(long wallMillis, long nanos) {
        if (!calibrated || checkFailed) {
            return withinLag(wallMillis, nanos);
        }
        if (leads) {
            approach(wallMillis, nanos);
        }
        return anchor.at(nanos);
    }

    /** Returns the time for commands. A new leader stamps some before {@link #lead} is called. */
    synchronized long stamp(long wallMillis, long nanos) {
        if (lagMillis == 0) {
            return read(wallMillis, nanos);
        }
        wall = new Anchor(wallMillis, nanos);
        if (leads) { // it had not read the wall clock when it began
            lead(nanos);
        }
        return withinLag(wallMillis, nanos);
    }

    private long withinLag(long wallMillis, long nanos) {
        long estimate = estimate(nanos);
        return Math.max(estimate, Math.min(others.check(wallMillis, nanos, estimate), estimate + lagMillis));
    }

    /** Notes the time that the leader had at most this long ago. */
    synchronized void leaderHad(long millis, long nanos, long ageNanos) {
        if (lagMillis > 0) {
            others.leaderHad(millis, nanos, ageNanos);
        }
    }

    /** Notes the time that the configuration store had at most this long ago. */
    synchronized void storeHad(long millis, long nanos, long ageNanos) {
        if (lagMillis > 0) {
            others.storeHad(millis, nanos, ageNanos);
        }
    }

    private void approach(long wallMillis, long nanos) {
        long difference = wallMillis - anchor.at(nanos);
        if (Math.abs(difference) <= SLEWED_MILLIS) {
            slewedNanos = nanos;
            reported = false;
        } else if (nanos - slewedNanos >= 1000 * MILLI) {
            long step = Math.min((nanos - slewedNanos) / SLEW, SLEWED_MILLIS * MILLI);
            anchor = new Anchor(anchor.millis, anchor.nanos - Long.signum(difference) * step);
            slewedNanos = nanos;
            if (Math.abs(difference) > REPORTED_MILLIS && !reported) {
                reported = true;
                LOG.warn(
                        "This leader's clock is {} ms {} the time of a shared state's log. The log keeps its time while"
                                + " an entry has a time to live, so that none ends early or late. Check the time"
                                + " synchronisation of all hosts",
                        Math.abs(difference),
                        difference > 0 ? "ahead of" : "behind");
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
            lag(millis > estimate ? lagMillis - (millis - estimate) : Math.max(lagMillis, estimate - millis));
        }
        boolean isBehind = !leads && millis >= skippedToMillis && millis < estimate(nanos) - IGNORED_LAG_MILLIS;
        behind = isBehind ? new Anchor(millis, nanos) : null;
        calibrated |= expectsPresent;
        if (calibrated && isInDoubt()) {
            compareWithWitness(millis, nanos);
        } else {
            witness = null;
        }
    }

    private void compareWithWitness(long millis, long nanos) {
        if (witness == null || Math.abs(millis - witness.at(nanos)) > IGNORED_LAG_MILLIS) {
            witness = new Anchor(millis, nanos);
        } else if (nanos - witness.nanos >= WITNESS_NANOS) {
            if (behind != null) {
                anchor(millis, nanos);
                behind = null;
            }
            lag(0);
        }
    }

    /** Notes that a command was applied which was stamped at most this long ago. */
    synchronized void limitLag(long nanos) {
        long ageMillis = nanos / MILLI;
        if (behind != null && behind.millis + ageMillis < anchor.at(behind.nanos) - IGNORED_LAG_MILLIS) {
            anchor = behind;
            lag(ageMillis);
        } else if (calibrated) {
            lag(Math.min(lagMillis, ageMillis));
        }
        behind = null;
    }

    /** Notes that a command that was to check the estimate has been answered, has failed, or takes too long. */
    synchronized void checkEnded() {
        checkFailed = lagMillis > 0;
    }

    private void lag(long millis) {
        lagMillis = millis > IGNORED_LAG_MILLIS ? millis : 0;
        if (lagMillis == 0) {
            wall = null;
            others.forget();
            checkFailed = false;
        }
    }

    private void anchor(long millis, long nanos) {
        anchor = new Anchor(millis, nanos);
        anchored = true;
    }

    /** Notes that the old commands are applied, so that the next one is probably of the present. */
    synchronized void expectPresent() {
        expectsPresent = true;
    }

    /** Notes that this replica stamps the commands from now on. */
    synchronized void lead(long nanos) {
        leads = true;
        behind = null;
        slewedNanos = nanos;
        if (wall != null) {
            anchor(withinLag(wall.at(nanos), nanos), nanos);
            calibrated = true;
            lag(0);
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
