package dev.handover.continuity;

import java.time.Duration;
import java.time.Instant;

/**
 * The measured availability of a group for callers of this node. Restarts of the node do not end the measurement, but
 * the time in between is not measured. Shares are from 0 to 1. The group may have been more or less available to
 * callers of other nodes. Later releases may add components.
 *
 * <p>A minute, hour or day counts when half of it was measured, or as soon as it has an interruption. The share is
 * calculated from the measured time, but from at least half of the minute, hour or day.
 *
 * <p>A node keeps the measurement in the file {@code _availability} of its data directory. It writes the file every ten
 * minutes, after an interruption, and when it is closed. To start from zero, delete the file while the node is stopped.
 *
 * @param measured time in which this node has read through the leader once a second. Nothing is known about other times
 * @param interrupted part of the measured time in which no read was answered
 * @param minutes number of minutes that count
 * @param goodMinutes number of these minutes in which no caller had to wait longer than the shortest target
 * @param worstMinute share of the worst minute in which reads were answered
 * @param worstHour the same for the worst hour; {@link Double#NaN} (unknown) while none counts
 * @param worstDay the same for the worst day, in UTC; {@link Double#NaN} (unknown) while none counts
 * @param since when the measurement began
 */
public record Availability(
        Duration measured,
        Duration interrupted,
        long minutes,
        long goodMinutes,
        double worstMinute,
        double worstHour,
        double worstDay,
        Instant since) {
    /** Returns the share of good minutes. */
    public double good() {
        return minutes == 0 ? Double.NaN : (double) goodMinutes / minutes;
    }
}
