package dev.handover.jobs.internal;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Says when the runs of a job are due. Its text identifies it in the record of the runs. */
public sealed interface Schedule permits CronSchedule, Interval {
    /** Runs with a shorter period are not recorded one by one. */
    Duration SHORTEST_RECORDED_PERIOD = Duration.ofSeconds(5);

    /** Returns when the first run after this time is due; null if none is. */
    @Nullable
    Instant next(Instant after);

    /** Returns when the latest run was due, after {@code after} and no later than {@code until}; null if none was. */
    @Nullable
    Instant latest(Instant after, Instant until);

    /** Returns whether the period is shorter than {@link #SHORTEST_RECORDED_PERIOD}. */
    boolean isFrequent();
}
