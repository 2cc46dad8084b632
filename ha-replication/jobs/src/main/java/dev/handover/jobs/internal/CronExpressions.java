package dev.handover.jobs.internal;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.handover.logging.internal.Libraries;
import dev.handover.logging.internal.Loggers;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Parses the cron expressions of jobs in plain Java, which have Spring's six fields. */
public final class CronExpressions {
    private static final Logger LOG = Loggers.of(CronExpressions.class);

    /** Ends the search for a time that summer time always skips. */
    private static final int MAX_CHANGES = 100;
    /** The library refuses greater steps than these, by field. */
    private static final List<Integer> LONGEST_STEPS = List.of(59, 59, 23, 31, 12, 7);

    private static final Pattern STEP = Pattern.compile("(\\*|\\w+)(?:-\\w+)?/(\\d+)");
    private static final Pattern LATE_WEEKDAY = Pattern.compile("(?i)(?<= )(2[89]|3[01])W");
    /** Dates and weekdays repeat after this time. */
    private static final int CYCLE_YEARS = 28;

    /** The matches of an expression, at a fixed offset. */
    private interface Times {
        @Nullable
        ZonedDateTime after(ZonedDateTime time);
    }

    private CronExpressions() {}

    /** @throws IllegalArgumentException if the expression is malformed, or never matches */
    public static CronSchedule parse(String expression, ZoneId zone) {
        Libraries.require("cron-utils 9.2", "com.cronutils", () -> parser());
        String text = expression.strip().replaceAll("\\s+", " ");
        try {
            List<Times> times = alternatives(asSpringReadsIt(text)).stream()
                    .map(CronExpressions::times)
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

    private static CronParser parser() {
        return new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.SPRING53));
    }

    /** Returns the schedule that has this text in a record; null for an interval, or if it cannot be read. */
    static @Nullable CronSchedule ofRecord(String text) {
        int gap = text.lastIndexOf(' ');
        try {
            return gap < 0 ? null : parse(text.substring(0, gap), ZoneId.of(text.substring(gap + 1)));
        } catch (IllegalArgumentException | IllegalStateException | DateTimeException e) {
            LOG.warn("A run that was due by the former schedule '{}' cannot be found: {}", text, e.getMessage());
            return null;
        }
    }

    /** The library counts steps of weekdays from Sunday, and finds no day for two question marks. */
    private static String asSpringReadsIt(String expression) {
        String[] fields = expression.split(" ", -1);
        if (fields.length != LONGEST_STEPS.size()) {
            return expression;
        }
        fields[5] = fields[5].replace("*/", "1/").replace('?', '*');
        for (int i = 0; i < fields.length; i++) {
            int longest = LONGEST_STEPS.get(i);
            String least = i < 3 ? "0" : "1";
            fields[i] = STEP.matcher(fields[i])
                    .replaceAll(step -> Integer.parseInt(step.group(2)) > longest
                            ? step.group(1).replace("*", least)
                            : step.group());
        }
        return String.join(" ", fields);
    }

    /** Finds the weekdays near the end of a month itself, because the library fails in months that end before them. */
    private static Times times(String expression) {
        Matcher late = LATE_WEEKDAY.matcher(expression);
        if (!late.find() || !expression.split(" ", -1)[3].equals(late.group())) {
            ExecutionTime times = ExecutionTime.forCron(parser().parse(expression));
            return after -> times.nextExecution(after).orElse(null);
        }
        int day = Integer.parseInt(late.group(1));
        boolean countsWeeks = expression.split(" ", -1)[5].contains("#");
        Times anyDay = times(late.replaceFirst("*"));
        return after -> {
            ZonedDateTime next = anyDay.after(after);
            while (next != null && !isNearestWeekday(next.toLocalDate(), day, countsWeeks)) {
                int days = Math.max(1, day - 1 - next.getDayOfMonth());
                next = next.getYear() > after.getYear() + CYCLE_YEARS
                        ? null
                        : anyDay.after(
                                next.truncatedTo(ChronoUnit.DAYS).plusDays(days).minusSeconds(1));
            }
            return next;
        };
    }

    /**
     * As in Spring, a month has none if it ends with that day on a Sunday, or lacks it. But where the weekday has
     * #, Spring takes a Friday at the end of a month for the eve of the missing day.
     */
    private static boolean isNearestWeekday(LocalDate date, int day, boolean countsWeeks) {
        if (day > date.lengthOfMonth()) {
            return countsWeeks && date.getDayOfMonth() == day - 1 && date.getDayOfWeek() == DayOfWeek.FRIDAY;
        }
        return date.getDayOfMonth()
                == switch (date.withDayOfMonth(day).getDayOfWeek()) {
                    case SATURDAY -> day - 1;
                    case SUNDAY -> day + 1;
                    default -> day;
                };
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
    private static @Nullable ZonedDateTime next(Times times, ZonedDateTime after) {
        ZoneRules rules = after.getZone().getRules();
        Instant first = after.toInstant().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        for (int changes = 0; changes < MAX_CHANGES; changes++) {
            ZonedDateTime next = times.after(first.minusSeconds(1).atZone(rules.getOffset(first)));
            ZoneOffsetTransition change = rules.nextTransition(first);
            if (next == null || change == null || next.toInstant().isBefore(change.getInstant())) {
                return next;
            }
            first = change.getInstant();
        }
        return null;
    }
}
