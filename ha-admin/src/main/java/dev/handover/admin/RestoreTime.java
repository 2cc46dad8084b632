package dev.handover.admin;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the time of {@code --at}: ISO 8601, or as pages, logs and {@code git log --date=iso} print it. */
final class RestoreTime {
    private static final Pattern TIME =
            Pattern.compile("([0-9]{4}-[0-9]{2}-[0-9]{2})(?:T|,? +)([0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:[.,][0-9]{1,9})?)?)"
                    + " *(Z|(?:UTC|GMT)? ?[-+][0-9]{1,2}(?::?[0-9]{2})?|UTC|GMT)?");

    private RestoreTime() {}

    /** @throws IllegalArgumentException if it is no time, has no zone, or is in the future */
    static Instant parse(String text, Instant now) {
        Instant time = parse(text);
        if (time.isAfter(now)) {
            throw new IllegalArgumentException(
                    "--at '" + text + "' is in the future; leave it out to restore the newest state");
        }
        return time;
    }

    private static Instant parse(String text) {
        Matcher parts = TIME.matcher(text.strip().toUpperCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new IllegalArgumentException(noTime(text));
        } else if (parts.group(3) == null) {
            throw new IllegalArgumentException("--at '" + text + "' has no time zone; write it as '" + text.strip()
                    + " UTC', or with an offset as in 2026-12-01T10:15+01:00");
        }
        try {
            String zone = parts.group(3).replace(" ", "").replaceFirst("(?<=[-+])(?=[0-9]:)", "0");
            return LocalDateTime.parse(parts.group(1) + "T" + parts.group(2).replace(',', '.'))
                    .atZone(ZoneId.of(zone))
                    .toInstant();
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(noTime(text), e);
        }
    }

    private static String noTime(String text) {
        return "--at '" + text + "' is neither an index nor a time; write it as 2026-12-01T10:15Z,"
                + " '2026-12-01 10:15:00 UTC' or '2026-12-01 11:15:00 +0100'";
    }
}
