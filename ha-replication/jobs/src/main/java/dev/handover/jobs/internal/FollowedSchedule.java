package dev.handover.jobs.internal;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A schedule on an instance that does not lead. It counts the ticks that pass, reports those that find no leader, and
 * reads the leader's record for the operators. {@link ScheduledRuns} calls it under its lock.
 */
final class FollowedSchedule {
    private static final Logger LOG = Loggers.of(FollowedSchedule.class);
    /** A job that has no leader for longer is not in a failover or a switch. */
    private static final Duration LONGEST_VACANCY = Duration.ofMinutes(2);

    private final Job job;
    private final Schedule schedule;
    private final JobPlan plan;
    private final JobControls controls;
    private final @Nullable RecordView view;
    private final Runnable skipped;
    private final Environment environment;
    /** The ticks up to this time have been counted. */
    private Instant passed;
    /** The first tick that has found no leader; null while there is one. */
    private @Nullable Instant unled;

    /** The last tick that must not run twice; null if there was none. */
    private @Nullable Instant witnessed;

    private boolean hasWarned;
    /** Since when only a colour that is not live has the job; null while that is not so. */
    private @Nullable Instant idleSince;
    /** The last time at which that had lasted; null if a leader has had the job since. */
    private @Nullable Instant idleUntil;

    /** @param view null if there is no store */
    FollowedSchedule(
            Job job, JobPlan plan, JobControls controls, @Nullable RecordView view, Duration uptime, Runnable skipped) {
        this.job = job;
        this.plan = plan;
        this.controls = controls;
        this.view = view;
        schedule = plan.schedule();
        this.skipped = skipped;
        environment = job.leadership().environment();
        Instant start = environment.now().minus(uptime);
        passed = schedule instanceof Interval interval ? interval.origin(start) : start;
    }

    /** Forgets what was seen, because this instance leads. */
    void reset() {
        passed = environment.now();
        unled = null;
        hasWarned = false;
        idleSince = null;
        idleUntil = null;
        if (view != null) {
            view.forget();
        }
    }

    void check() {
        Instant now = environment.now();
        Instant tick = schedule.latest(passed, now);
        if (tick != null) {
            passed = tick;
            witnessed = schedule instanceof CronSchedule && plan.catchUp() == null && !plan.isFrequent() ? tick : null;
        }
        noteIdleness(now);
        if (isUnled() && !controls.isPaused() && !job.leadership().isHeldBack()) {
            awaitLeader(tick, now);
        } else {
            unled = null;
            hasWarned = false;
            if (tick != null) {
                skipped.run();
            }
        }
        if (view != null && !job.leadership().isSuspended()) {
            view.update(controls.news(), ofLeader() != null);
            if (witnessed != null) {
                view.witness(witnessed);
            }
        }
    }

    private void noteIdleness(Instant now) {
        boolean isUnled = isUnled();
        idleSince = isUnled && job.leadership().isHeldBack() ? Objects.requireNonNullElse(idleSince, now) : null;
        if (idleSince != null && now.isAfter(idleSince.plus(LONGEST_VACANCY))) {
            idleUntil = now.minus(LONGEST_VACANCY);
        } else if (!isUnled) {
            idleUntil = null;
        }
    }

    /** Returns up to when only a colour that is not live had the job; null if a leader has had it since. */
    @Nullable
    Instant idleUntil() {
        return idleUntil;
    }

    /** Returns whether there is no leader, or one that lacks the job. */
    private boolean isUnled() {
        String leader = job.leadership().leader();
        return job.leadership().isVacant()
                || (leader != null && !job.leadership().leads() && controls.isLackedBy(leader));
    }

    private void awaitLeader(@Nullable Instant tick, Instant now) {
        unled = unled == null ? tick : unled;
        if (unled != null && !hasWarned && !now.isBefore(unled.plus(LONGEST_VACANCY))) {
            hasWarned = true;
            LOG.warn(
                    "{}: the run of {} waits for a leader with this job ({}). The warnings of the election"
                            + " name the remedy",
                    job.id(),
                    unled,
                    job.leadership().source().current());
        }
    }

    /** Returns null for an outdated record, which remains while the other site leads. */
    private RecordView.@Nullable Seen ofLeader() {
        RecordView.Seen seen = view == null ? null : view.seen();
        JobLeadership.Predecessor leader = job.leadership().predecessor();
        return seen != null && (leader == null || seen.record().isOf(leader.name())) ? seen : null;
    }

    ScheduleRecord.@Nullable Leader runsElsewhere() {
        RecordView.Seen seen = ofLeader();
        return seen != null && seen.record().showsRun() && !job.leadership().isVacant()
                ? seen.record().leader()
                : null;
    }

    /** A run that has become due since the reading is presumed to have begun, unless a long one holds it up. */
    private @Nullable Instant recordedDue() {
        RecordView.Seen seen = ofLeader();
        if (seen != null && seen.record().leader().hasLongRun() && seen.record().next() != null) {
            return seen.record().next();
        } else if (seen == null || plan.isFrequent()) {
            return null;
        } else if (!seen.record().progress().isOf(schedule)) {
            return seen.record().next();
        }
        Instant due = seen.record().next() != null
                ? seen.record().next()
                : schedule.next(seen.record().progress().position());
        Instant now = environment.now();
        return due != null
                        && due.isAfter(seen.time())
                        && due.isBefore(now)
                        && !job.leadership().isVacant()
                ? schedule.next(Objects.requireNonNullElse(schedule.latest(due, now), due))
                : due;
    }

    @Nullable
    Duration untilNextCheck() {
        Instant next = schedule.next(passed);
        return next == null ? null : Duration.between(environment.now(), next);
    }

    @Nullable
    Instant nextDue() {
        if (job.leadership().isHeldBack() && isUnled()) {
            return null; // only a colour that is not live has the job
        }
        Instant recordedDue = recordedDue();
        if (recordedDue != null) {
            return job.leadership().isHeldBack() && recordedDue.isBefore(environment.now()) ? null : recordedDue;
        }
        boolean isKnown = schedule instanceof CronSchedule
                || schedule.isFrequent()
                || !job.leadership().ledFor().isZero();
        return unled == null && isKnown ? schedule.next(passed) : unled;
    }
}
