package dev.handover.jobs.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A schedule with a fixed delay or a fixed rate.
 *
 * @param initialDelay time from the first start of the cluster to the first run
 * @param isRate whether the period counts from the time at which a run was due, instead of from its end
 */
public record Interval(Duration period, Duration initialDelay, boolean isRate) implements Schedule {
    private static final Duration LONGEST_WARM_UP = Duration.ofMinutes(5);

    /** Applications write the greatest number for "never", which would overflow. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    public Interval {
        if (period.isNegative() || period.isZero()) {
            throw new IllegalArgumentException("the period of a job is " + period + "; make it longer than 0");
        }
        period = Collections.min(List.of(period, LONGEST));
        initialDelay = Collections.min(List.of(initialDelay, LONGEST));
    }

    @Override
    public Instant next(Instant after) {
        return after.plus(period);
    }

    @Override
    public @Nullable Instant latest(Instant after, Instant until) {
        long periods = TimeUnit.NANOSECONDS.convert(Duration.between(after, until)) / period.toNanos();
        return periods < 1 ? null : after.plusNanos(periods * period.toNanos());
    }

    @Override
    public boolean isFrequent() {
        return period.compareTo(SHORTEST_RECORDED_PERIOD) < 0;
    }

    /** Returns whether the period stands for "only once after each start". */
    public boolean neverRepeats() {
        return period.equals(LONGEST);
    }

    /** Returns the time whose next run is the first one after this start. */
    Instant origin(Instant start) {
        return start.plus(initialDelay).minus(period);
    }

    /**
     * Returns how long a later instance begins no run after its start. The whole initial delay would never pass if
     * instances are replaced more often. An initial delay of one period only means "not at the start".
     */
    Duration warmUp() {
        return initialDelay.equals(period) ? Duration.ZERO : Collections.min(List.of(initialDelay, LONGEST_WARM_UP));
    }

    /** Leaves the period out, so that a changed one counts from the last run. */
    @Override
    public String toString() {
        return "interval";
    }
}
