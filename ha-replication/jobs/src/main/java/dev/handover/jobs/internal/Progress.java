package dev.handover.jobs.internal;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * How far a schedule has come. Times of an {@link Interval} are by the store's clock.
 *
 * @param schedule the text of the schedule by which the position was due
 * @param position the next run is the first one after this time
 * @param attempt number of attempts at the run of the position
 * @param retry when that run may be attempted again; null if it needs no further attempt
 * @param finished when the last finished run was due; null if that is not known
 * @param request the last request of an operator that a run has served; empty if there was none
 */
record Progress(
        String schedule,
        Instant position,
        int attempt,
        @Nullable Instant retry,
        @Nullable Instant finished,
        String request) {
    static Progress before(Schedule schedule) {
        return new Progress(schedule.toString(), Instant.MIN, 0, null, null, "");
    }

    boolean isOf(Schedule times) {
        return schedule.equals(times.toString());
    }

    Progress at(Instant time) {
        return new Progress(schedule, time, attempt, retry, finished, request);
    }

    /** Notes that no run up to this time is to begin. */
    Progress advanced(@Nullable Instant time) {
        return time != null && time.isAfter(position) ? at(time) : this;
    }

    Progress attempted(int attempts, @Nullable Instant next) {
        return new Progress(schedule, position, attempts, next, finished, request);
    }

    Progress finished(@Nullable Instant due) {
        return new Progress(schedule, position, attempt, null, due, request);
    }

    Progress serving(String newRequest) {
        return new Progress(schedule, position, attempt, retry, finished, newRequest);
    }

    Progress rescheduled(Schedule changed) {
        return new Progress(changed.toString(), position, 0, null, finished, request);
    }
}
