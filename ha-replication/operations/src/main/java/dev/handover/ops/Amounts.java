package dev.handover.ops;

import java.time.Duration;
import java.util.Locale;

/** Writes sizes, times and counts for the operations page, and rates how full something is. */
final class Amounts {
    /** The threshold of the alerts. */
    private static final double NEARLY_FULL = 0.8;

    private static final double FULL = 0.95;

    private Amounts() {}

    static OpsLevel level(long bytes, long capacity) {
        double share = (double) bytes / capacity;
        return share > FULL ? OpsLevel.BAD : share > NEARLY_FULL ? OpsLevel.WARN : OpsLevel.OK;
    }

    static String full(long bytes, long capacity) {
        return (long) (100.0 * bytes / capacity) + " % full";
    }

    static String bytes(long bytes) {
        if (bytes < 1 << 10) {
            return bytes + " B";
        }
        int power = Math.min(3, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
        return String.format(Locale.ROOT, "%.1f %ciB", (double) bytes / (1L << 10 * power), "KMG".charAt(power - 1));
    }

    /** Returns the time in its largest unit of which there are two. A negative time, from a wrong clock, is 0 s. */
    static String time(Duration time) {
        if (time.toDays() >= 2) {
            return time.toDays() + " d";
        } else if (time.toHours() >= 2) {
            return time.toHours() + " h";
        }
        return time.toMinutes() >= 2 ? time.toMinutes() + " min" : Math.max(0, time.toSeconds()) + " s";
    }

    static String count(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    static String count(long count, String one, String many) {
        return count(count) + " " + (count == 1 ? one : many);
    }
}
