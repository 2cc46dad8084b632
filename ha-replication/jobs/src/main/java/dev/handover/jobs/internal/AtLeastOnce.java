package dev.handover.jobs.internal;

import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;

/**
 * Attempts a run until it is finished, with growing pauses. Of several missed runs, it makes up for the latest.
 *
 * @param window how late a run may begin
 */
record AtLeastOnce(Job job, JobPlan plan, Duration window) implements RunPolicy {
    /** Number of failed attempts, including those that ended with their process, after which a run is given up. */
    static final int MAX_ATTEMPTS = 10;

    private static final Logger LOG = Loggers.of(AtLeastOnce.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(10);

    /** One failover is taken for an accident. After that, the run may be what ends the processes. */
    @Override
    public Progress lost(Progress progress, ScheduleRecord record, Instant now) {
        Duration pause = progress.attempt() <= 1 ? Duration.ZERO : pause(progress.attempt());
        job.record(record.lostRun());
        LOG.warn(
                "{}: the last leader has not ended attempt {} of {} for the run of {}."
                        + " The pause before another one is {}",
                job.name(),
                progress.attempt(),
                MAX_ATTEMPTS,
                progress.position(),
                JobPlan.text(pause));
        return progress.attempted(progress.attempt(), now.plus(pause));
    }

    @Override
    public Progress ended(Progress progress, Tick tick, RunPolicy.Ending ending, Instant now) {
        return switch (ending) {
            case FINISHED -> progress.finished(tick.due()).advanced(plan.isFixedDelay() ? now : null);
            case FAILED -> progress.attempted(tick.attempt(), now.plus(pause(tick.attempt())));
            case CUT_SHORT -> {
                LOG.info("{}: the run of {} goes on with the next leadership", job.name(), tick.due());
                yield progress.attempted(tick.attempt() - 1, tick.due());
            }
        };
    }

    private static Duration pause(int attempt) {
        Duration pause = FIRST_PAUSE.multipliedBy(1L << Math.max(0, Math.min(attempt - 1, MAX_ATTEMPTS)));
        return pause.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : pause;
    }

    @Override
    public Progress settled(Progress progress, boolean isPaused, Instant now) {
        Instant retry = progress.retry();
        if (retry == null) {
            return withoutLateRun(progress, isPaused, now);
        }
        boolean isLate = isLate(progress.position(), now);
        if (!isLate && progress.attempt() < MAX_ATTEMPTS) {
            Instant latest = now.plus(pause(progress.attempt())); // the last leader's clock may have been ahead
            return retry.isAfter(latest) && progress.attempt() > 0
                    ? progress.attempted(progress.attempt(), latest)
                    : progress;
        }
        String reason = "given up after " + progress.attempt() + " attempts"
                + (isLate ? ", because it is more than " + JobPlan.text(window) + " late" : "");
        LOG.error(
                "{}: the run of {} is {}; the next one is that of the schedule",
                job.name(),
                progress.position(),
                reason);
        job.countMissed();
        if (job.history().failures() == 0) { // its attempts were only interrupted
            job.record(progress.position(), RunResult.Outcome.LOST, reason);
        }
        return withoutLateRun(progress.attempted(progress.attempt(), null), isPaused, now);
    }

    private Progress withoutLateRun(Progress progress, boolean isPaused, Instant now) {
        Instant due = plan.isFixedDelay() || !progress.isOf(plan.schedule())
                ? null
                : plan.schedule().latest(progress.position(), now);
        if (due == null || !isLate(due, now)) {
            return progress;
        }
        if (!isPaused) {
            job.miss(due, "it is later than its catch-up of " + JobPlan.text(window) + " allows");
        }
        return progress.advanced(due);
    }

    private boolean isLate(Instant due, Instant now) {
        return Duration.between(due, now).compareTo(window) > 0;
    }
}
