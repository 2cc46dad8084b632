package dev.handover.jobs.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cron times for which a new leader cannot know whether the job has run. The record shows no run for them,
 * but that can mean that no instance was running, or that a run left no trace there. A job that runs at most once must
 * not risk a second run, and reports them as missed.
 *
 * @param uptime for how long this instance has had the schedule
 * @param idleUntil up to when only a colour that is not live had the job; null if a leader has had it since
 */
record TickGaps(JobLeadership leadership, JobControls controls, Duration uptime, @Nullable Instant idleUntil) {
    private static final String DOWN = "no instance with the job is known to have been running";

    /** The ticks up to a time. */
    record Gap(Instant until, String reason) {}

    /**
     * Returns the gaps of a schedule.
     *
     * @param record null if there is none
     * @param aheadMillis how far this instance's clock is ahead of the store's
     */
    List<Gap> of(CronSchedule cron, @Nullable ScheduleRecord record, long aheadMillis) {
        List<Gap> gaps = new ArrayList<>();
        Instant now = leadership.environment().now();
        Instant joined = now.minus(Collections.max(List.of(uptime, leadership.age())));
        JobLeadership.Predecessor predecessor = leadership.predecessor();
        if (idleUntil != null) {
            gaps.add(new Gap(idleUntil, DOWN));
        }
        if (predecessor == null) {
            gaps.add(new Gap(joined, DOWN));
            return gaps;
        }
        if (record != null) {
            // A record that is silent about an earlier tick may be from a backup. Its writer's clock may be late.
            Instant unseen = joined.plusMillis(Math.min(0, record.leader().aheadMillis() - aheadMillis));
            if (record.waiting() == null || cron.latest(record.waiting(), unseen) != null) {
                gaps.add(new Gap(unseen, DOWN));
            }
        }
        String leader = predecessor.name();
        Instant until = predecessor.until();
        boolean isRecorded = record != null
                && (record.isOf(leader)
                        || (until != null && !record.progress().position().isBefore(until)));
        if (!isRecorded && !controls.keepsRecords(leader)) {
            gaps.add(new Gap(
                    now.minus(leadership.ledFor()),
                    "the last leader (" + leader
                            + ") has kept no record of this job here, and may have done its work"));
        }
        Instant restored = controls.storeRestored();
        if (restored != null && until != null) {
            gaps.add(new Gap(
                    Collections.min(List.of(restored, until)),
                    "the store has lost changes, and the last leader (" + leader + ") may have done its work"));
        }
        return gaps;
    }
}
