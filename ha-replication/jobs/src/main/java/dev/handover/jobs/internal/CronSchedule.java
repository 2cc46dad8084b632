package dev.handover.jobs.internal;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calculates when the runs of a job are due. A job at fixed hours is due once on each of its days. If the start of
 * daylight-saving time skips its hour, the job is due right after the change. If the end of daylight-saving time
 * repeats its hour, the job is due the first time. A job with more than three times of day follows the clock.
 */
public final class CronSchedule implements Schedule {
    private static final int MAX_FIXED_TIMES = 3;

    private final String text;
    private final Function<ZonedDateTime, @Nullable ZonedDateTime> cron;
    private final ZoneId zone;
    private final boolean followsClock;
    private final boolean isFrequent;
    /** A job that waits asks the same question at each check, and a search is slow. */
    private volatile @Nullable Found last;

    private record Found(Instant after, @Nullable Instant next) {}

    /**
     * @param expression six fields, beginning with the seconds
     * @param cron returns the next match of the expression; null if there is none
     */
    public CronSchedule(String expression, Function<ZonedDateTime, @Nullable ZonedDateTime> cron, ZoneId zone) {
        this.cron = cron;
        this.zone = zone;
        text = expression + " " + zone;
        followsClock = hasManyTimesOfDay(cron);
        Instant first = next(Instant.EPOCH); // the same on all instances
        Instant second = first == null ? null : next(first);
        Instant third = second == null ? null : next(second);
        isFrequent =
                first != null && third != null && third.isBefore(first.plus(SHORTEST_RECORDED_PERIOD.multipliedBy(2)));
    }

    /** Counts the minutes that have a match on the first such day, however the expression is written. */
    private static boolean hasManyTimesOfDay(Function<ZonedDateTime, @Nullable ZonedDateTime> cron) {
        ZonedDateTime first = cron.apply(Instant.EPOCH.minusSeconds(1).atZone(ZoneOffset.UTC));
        ZonedDateTime later = first;
        for (int i = 0; i < MAX_FIXED_TIMES && later != null; i++) {
            later = cron.apply(later.withSecond(59));
        }
        return first != null && later != null && later.toLocalDate().equals(first.toLocalDate());
    }

    @Override
    public boolean isFrequent() {
        return isFrequent;
    }

    @Override
    public @Nullable Instant latest(Instant after, Instant until) {
        Instant next = next(after);
        if (next == null || next.isAfter(until)) {
            return null;
        }
        Instant latest = next;
        for (long back = 1;
                until.minusSeconds(back).isAfter(next);
                back *= 2) { // searches backwards, so that few of many missed runs are examined
            Instant near = next(until.minusSeconds(back));
            if (near != null && !near.isAfter(until)) {
                latest = near;
                break;
            }
        }
        for (next = latest; next != null && !next.isAfter(until); next = next(next)) {
            latest = next;
        }
        return latest;
    }

    @Override
    public @Nullable Instant next(Instant after) {
        Found found = last;
        if (found == null || !found.after.equals(after)) {
            found = new Found(after, search(after));
            last = found;
        }
        return found.next;
    }

    private @Nullable Instant search(Instant after) {
        if (followsClock) {
            ZonedDateTime next = cron.apply(after.atZone(zone));
            return next == null ? null : next.toInstant();
        }
        ZonedDateTime from = start(after).atZone(ZoneOffset.UTC); // local time, without any change of the clocks
        for (ZonedDateTime local = cron.apply(from); local != null; local = cron.apply(local)) {
            Instant next = local.toLocalDateTime().atZone(zone).toInstant();
            if (next.isAfter(after)) {
                return next;
            }
        }
        return null;
    }

    /**
     * Returns the local time after which to search. Right after the start of daylight-saving time, this is before the
     * skipped hour, because the runs of that hour are still due.
     */
    private LocalDateTime start(Instant after) {
        ZoneOffsetTransition change = zone.getRules().previousTransition(after.plusNanos(1));
        return change != null
                        && change.isGap()
                        && after.isBefore(change.getInstant().plus(change.getDuration()))
                ? change.getDateTimeBefore().minusNanos(1)
                : LocalDateTime.ofInstant(after, zone);
    }

    /** Returns the tick of the day that begins then; null if it has none, or several. */
    @Nullable
    Instant onlyTickOn(ZonedDateTime day) {
        Instant before = day.toInstant().minusNanos(1);
        Instant last = latest(before, day.plusDays(1).toInstant().minusNanos(1));
        return last != null && last.equals(next(before)) ? last : null;
    }

    public ZonedDateTime local(Instant time) {
        return time.atZone(zone);
    }

    /** Returns the expression and the time zone. */
    @Override
    public String toString() {
        return text;
    }
}
