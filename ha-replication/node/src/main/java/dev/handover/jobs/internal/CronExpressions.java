package dev.handover.jobs.internal;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Parses the cron expressions of jobs in plain Java, which have Spring's six fields. */
public final class CronExpressions {
    private static final CronParser PARSER =
            new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.SPRING53));

    /** Ends the search for a time that summer time always skips. */
    private static final int MOST_CHANGES = 100;

    private CronExpressions() {}

    /** @throws IllegalArgumentException if the expression is malformed, or never matches */
    public static CronSchedule parse(String expression, ZoneId zone) {
        String text = expression.strip().replaceAll("\\s+", " ");
        try {
            List<ExecutionTime> times = alternatives(asSpringReadsIt(text)).stream()
                    .map(one -> ExecutionTime.forCron(PARSER.parse(one)))
                    .toList();
            CronSchedule schedule = new CronSchedule(
                    text,
                    after -> times.stream()
                            .map(one -> next(one, after))
                            .filter(Objects::nonNull)
                            .min(Comparator.naturalOrder())
                            .orElse(null),
                    zone);
            if (schedule.next(Instant.EPOCH) == null) {
                throw new IllegalArgumentException("no date matches it");
            }
            return schedule;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "cron expression '" + expression + "' cannot be used (" + e.getMessage()
                            + "); write second, minute, hour, day, month and weekday, such as '0 0 2 * * *'",
                    e);
        }
    }

    /** The library counts steps of weekdays from Sunday, and finds no day for two question marks. */
    private static String asSpringReadsIt(String expression) {
        if (expression.matches("(?i).*(2[89]|3[01])W.*")) { // the library fails in months that end before that weekday
            throw new IllegalArgumentException("W needs a day up to 27; LW is the last weekday");
        }
        int weekdays = expression.lastIndexOf(' ') + 1;
        return expression.substring(0, weekdays)
                + expression.substring(weekdays).replace("*/", "1/").replace('?', '*');
    }

    /** Returns an expression for each listed day, because the library ignores L, W and # in a list such as 15,L. */
    private static List<String> alternatives(String expression) {
        String[] fields = expression.split(" ", -1);
        if (fields.length != 6) {
            return List.of(expression);
        }
        List<String> all = new ArrayList<>();
        for (String day : fields[3].split(",", -1)) {
            for (String weekday : fields[5].split(",", -1)) {
                all.add(String.join(" ", fields[0], fields[1], fields[2], day, fields[4], weekday));
            }
        }
        return all;
    }

    /** Asks the library only about fixed offsets, and steps over the changes of the clocks itself. */
    private static @Nullable ZonedDateTime next(ExecutionTime times, ZonedDateTime after) {
        ZoneRules rules = after.getZone().getRules();
        Instant first = after.toInstant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        for (int changes = 0; changes < MOST_CHANGES; changes++) {
            ZonedDateTime next = times.nextExecution(first.minusSeconds(1).atZone(rules.getOffset(first)))
                    .orElse(null);
            ZoneOffsetTransition change = rules.nextTransition(first);
            if (next == null || change == null || next.toInstant().isBefore(change.getInstant())) {
                return next;
            }
            first = change.getInstant();
        }
        return null;
    }
}
