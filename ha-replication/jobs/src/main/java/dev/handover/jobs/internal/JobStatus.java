package dev.handover.jobs.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What operators see of a job, on any instance.
 *
 * @param schedule in words
 * @param leader null if there is none, or this instance does not know it
 * @param leads whether this instance does
 * @param runningSince when the run in progress began; null if there is none, or its leader has not recorded that
 * @param hangsOn the instance on which a run has not returned after the end of its leadership; null if there is none
 * @param overdue for how long a run has been due without beginning; zero if the job is paused or removed
 * @param requested a run that an operator has asked for, and that has not begun
 * @param removed whether a release, or the application, has removed the job from all instances
 * @param consecutiveFailures the runs that have failed, timed out, or were lost or missed since the last success
 * @param runs the last ones, the newest first
 * @param missed number of times that this instance has given runs up
 * @param failed number of runs that have thrown or timed out on this instance
 */
public record JobStatus(
        String id,
        String leadership,
        String name,
        String schedule,
        @Nullable String leader,
        boolean leads,
        boolean running,
        @Nullable Instant runningSince,
        @Nullable String hangsOn,
        @Nullable Instant nextDue,
        Duration overdue,
        @Nullable JobAction paused,
        @Nullable JobAction requested,
        boolean removed,
        int consecutiveFailures,
        List<RunResult> runs,
        LastRun last,
        long missed,
        long failed) {
    /** Returns the instance that has the present run, or else the leader; null if it is unknown. */
    public @Nullable String instance() {
        return hangsOn != null ? hangsOn : leader;
    }

    static String id(String leadership, String name) {
        return leadership.equals(name) ? name : leadership + "/" + name;
    }
}
