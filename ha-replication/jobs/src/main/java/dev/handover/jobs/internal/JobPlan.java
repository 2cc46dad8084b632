package dev.handover.jobs.internal;

import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One schedule of a job, as Spring's annotations and {@link dev.handover.jobs.Jobs} describe it.
 *
 * @param key tells the schedules of one leadership apart, and is the same on all instances
 * @param method class and method, which several beans can share
 * @param catchUp how late a run may begin that is carried out at least once; null for at most once
 */
public record JobPlan(String key, String method, Schedule schedule, @Nullable Duration catchUp) {
    /** Returns whether the runs are not recorded one by one. */
    boolean isFrequent() {
        return catchUp == null && schedule.isFrequent();
    }

    /** Returns whether a successor needs a record. After a short interval, it just waits for one period. */
    public boolean needsRecord() {
        return schedule instanceof CronSchedule || !isFrequent();
    }

    boolean isFixedDelay() {
        return schedule instanceof Interval interval && !interval.isRate();
    }

    /** Returns the plan in words, for operators. */
    String describe() {
        String times = schedule instanceof Interval interval
                ? (interval.isRate() ? "fixed rate " : "fixed delay ") + text(interval.period())
                : "cron " + schedule;
        return catchUp == null ? times : times + ", catch-up " + text(catchUp);
    }

    static String text(Duration time) {
        return time.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
    }
}
