package dev.handover.continuity.internal.risk;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** Amounts and names as the texts of risks have them. */
public final class RiskText {
    private static final int NAMED = 3;
    private static final long MIB = 1 << 20;
    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private RiskText() {}

    /** Returns {@code group a}, {@code groups a and b}, or {@code groups a, b, c and 12 more}. */
    public static String named(String noun, Collection<?> names) {
        return noun + (names.size() == 1 ? " " : "s ") + list(names);
    }

    /** Returns {@code a and b}, or {@code a, b, c and 12 more}. */
    public static String list(Collection<?> names) {
        List<String> all = names.stream().map(Object::toString).toList();
        if (all.size() > NAMED + 2) {
            return String.join(", ", all.subList(0, NAMED)) + " and " + (all.size() - NAMED) + " more";
        }
        return all.size() < 2
                ? String.join("", all)
                : String.join(", ", all.subList(0, all.size() - 1)) + " and " + all.get(all.size() - 1);
    }

    /** Returns a time in hours, or in days if it is two days or more. */
    static String hours(double hours) {
        long whole = Math.max(1, Math.round(hours));
        return whole >= 48 ? Math.round(hours / 24) + " days" : whole == 1 ? "1 hour" : whole + " hours";
    }

    static String bytes(double bytes) {
        return bytes >= 10 * 1024 * MIB ? Math.round(bytes / (1024 * MIB)) + " GiB" : Math.round(bytes / MIB) + " MiB";
    }

    /** Returns a time to the minute, in UTC. */
    static String minute(Instant time) {
        return MINUTE.format(time);
    }
}
