package dev.handover.jobs.internal;

import java.time.Instant;

/**
 * The policy of a job without a catch-up: a run that has failed or was lost is not repeated. Cron times that pass
 * during a run or a pause are skipped.
 */
record AtMostOnce(Job job, JobPlan plan) implements RunPolicy {
    @Override
    public Progress lost(Progress progress, ScheduleRecord record, Instant now) {
        job.record(record.lostRun());
        job.giveUp("the last leader has not recorded the end of its run of "
                + record.progress().position() + ", which is not repeated. With a catch-up (@CatchUp), it would be");
        return progress;
    }

    @Override
    public Progress ended(Progress progress, Tick tick, RunPolicy.Ending ending, Instant now) {
        Progress next = ending == RunPolicy.Ending.FINISHED ? progress.finished(tick.due()) : progress;
        boolean skipsTicksOfTheRun = plan.schedule() instanceof CronSchedule && job.isExclusive();
        return plan.isFixedDelay() || skipsTicksOfTheRun ? next.advanced(now) : next;
    }

    @Override
    public Progress settled(Progress progress, boolean isPaused, Instant now) {
        Instant retry = progress.retry();
        if (isPaused && retry != null && progress.attempt() == 0 && !retry.isAfter(now)) {
            return progress.attempted(0, null); // a tick of the former schedule
        }
        return isPaused && retry == null && plan.schedule() instanceof CronSchedule cron
                ? progress.advanced(cron.latest(progress.position(), now))
                : progress;
    }
}
