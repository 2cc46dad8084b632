package dev.handover.jobs.internal;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One schedule during one term of a leader: where it continues, which run is next, and what is stored about that. Cron
 * schedules use this instance's wall clock. Intervals use the monotonic clock, set to the time of the store, so that no
 * wrong or changed clock of an instance affects them. {@link ScheduledRuns} calls it under its lock.
 */
final class ScheduleTerm {
    private static final Logger LOG = Loggers.of(ScheduleTerm.class);

    /** A schedule waits at most this long, or for two ticks, after a clock was ahead. */
    private static final Duration LONGEST_SKEW = Duration.ofMinutes(10);

    private static final Duration LONGEST_SKEW_IF_FREQUENT = Duration.ofMinutes(1);
    /** Up to this period, an interval does not wait for the store. At worst, a successor's first run is early. */
    private static final Duration LONGEST_UNCLAIMED = Duration.ofMinutes(1);

    /** From this time on, a run that holds up the next one is worth a write, and an announcement to other instances. */
    static final Duration LONG_RUN = Duration.ofSeconds(5);

    private static final String OVERTAKEN = "the next one was due before it had a leader and a thread";

    /**
     * A run that this leader is about to begin.
     *
     * @param before the progress without it
     * @param stored completes with true when it may begin
     */
    record Claim(Tick tick, Progress before, boolean isRequested, long madeNanos, CompletableFuture<Boolean> stored) {}

    private final Job job;
    private final JobPlan plan;
    private final Schedule schedule;
    private final RunPolicy policy;
    private final JobControls controls;
    private final Environment environment;
    private final @Nullable ScheduleStore store;
    private final @Nullable RecordWriter writer;
    private final Instant clockOrigin;
    private Progress progress;
    private Instant notBefore = Instant.MIN;
    private @Nullable Instant cancelled;
    private @Nullable Tick longRun;

    /**
     * Continues the schedule.
     *
     * @param store null if there is none; otherwise it has been read, if the plan needs a record
     * @param former this instance's last term, which may know more than a restored store
     */
    ScheduleTerm(
            Job job,
            JobPlan plan,
            JobControls controls,
            @Nullable ScheduleStore store,
            TickGaps gaps,
            @Nullable ScheduleTerm former) {
        this.job = job;
        this.plan = plan;
        this.controls = controls;
        this.store = store;
        schedule = plan.schedule();
        Duration window = plan.catchUp();
        policy = window == null ? new AtMostOnce(job, plan) : new AtLeastOnce(job, plan, window);
        environment = job.leadership().environment();
        ScheduleStore.Reading reading = store == null ? null : store.reading();
        clockOrigin = reading == null ? environment.now().minusNanos(environment.nanoTime()) : reading.clockOrigin();
        ScheduleRecord record = reading == null ? null : reading.record();
        progress = Progress.before(schedule);
        if (record != null) {
            job.inherit(record.history());
            progress = progress.finished(record.progress().finished())
                    .serving(record.progress().request());
        }
        writer = store == null
                ? null
                : new RecordWriter(store, controls, environment, job.history().failures());
        if (record != null && (window != null || record.state() == ScheduleRecord.State.OPEN)) {
            progress = record.state() == ScheduleRecord.State.RUNNING
                    ? policy.lost(record.progress(), record, now())
                    : record.progress();
        } else {
            continueOwn(former, record);
        }
        if (progress.retry() != null) {
            return; // an unfinished run comes first, whatever the settings are now
        }
        Instant start = now().minus(gaps.uptime());
        if (reading != null && record != null && plan.needsRecord()) {
            continueRecord(record, start, reading.clockError());
            findDueRun(record, start, gaps);
        } else if (schedule instanceof Interval interval) {
            beginInterval(interval, start);
        } else {
            advance(cronOrigin(start, gaps));
            giveUpGaps(schedule, null, gaps);
        }
    }

    private void continueOwn(@Nullable ScheduleTerm former, @Nullable ScheduleRecord record) {
        if (former != null) {
            Duration shift =
                    schedule instanceof Interval ? Duration.between(former.clockOrigin, clockOrigin) : Duration.ZERO;
            advance(former.progress.position().plus(shift));
        }
        if (record != null
                && record.state() == ScheduleRecord.State.RUNNING
                && (record.progress().position().isAfter(progress.position())
                        || !record.isOf(job.leadership().self()))) {
            progress = policy.lost(progress, record, now());
        }
    }

    private void beginInterval(Interval interval, Instant start) {
        Instant origin = interval.origin(start);
        advance(origin);
        if ((store == null || !plan.needsRecord()) && job.leadership().predecessor() != null) {
            Instant elected = now().minus(job.leadership().ledFor());
            // The last run is unknown. Waiting for a long period after each deployment would starve the job.
            advance(interval.isFrequent() ? elected : interval.latest(origin, elected));
        }
    }

    /** Returns the time from which a new schedule applies. */
    private Instant cronOrigin(Instant start, TickGaps gaps) {
        JobLeadership.Predecessor predecessor = job.leadership().predecessor();
        return Stream.of(start, gaps.idleUntil(), predecessor == null ? null : predecessor.until())
                .filter(Objects::nonNull)
                .reduce(start, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }

    /** Advances past the runs that have begun, or may have. */
    private void continueRecord(ScheduleRecord record, Instant start, Duration clockError) {
        Instant position = record.progress().position();
        if (record.state() == ScheduleRecord.State.UNRECORDED) { // up to the time that its leader's clock shows
            long aheadMillis = record.leader().aheadMillis() + 2 * RecordWriter.CLOCK_TOLERANCE_MILLIS;
            position = Collections.max(
                    List.of(position, storeTime().plus(clockError).plusMillis(aheadMillis)));
        }
        JobLeadership.Predecessor predecessor = job.leadership().predecessor();
        if (schedule instanceof Interval interval) {
            Instant latest = Collections.max(List.of(interval.origin(start), now()));
            position = Collections.min(List.of(position, latest)); // the store's clock may have been set back
            notBefore = start.plus(interval.warmUp());
        } else if (plan.catchUp() == null
                && predecessor != null
                && !record.isOf(predecessor.name())
                && !controls.keepsRecords(predecessor.name())) {
            advance(predecessor.until());
        }
        advance(position);
    }

    /** Each later tick of the recorded schedule is due, unless the job was cancelled or its application was down. */
    private void findDueRun(ScheduleRecord record, Instant start, TickGaps gaps) {
        boolean isChanged = !record.progress().isOf(schedule);
        Schedule recorded =
                isChanged ? CronExpressions.ofRecord(record.progress().schedule()) : schedule;
        Duration window = plan.catchUp();
        Instant due = null;
        if (recorded != null && record.cancelled() != null) {
            skipCancelled(recorded, record.cancelled(), start);
        }
        if (recorded instanceof CronSchedule cron && !controls.isPaused()) {
            giveUpGaps(cron, record, gaps);
            due = cron.latest(progress.position(), now());
            if (window == null && due != null) {
                giveUpUntil(cron, due.minusNanos(1), OVERTAKEN);
            }
        }
        if (isChanged && recorded != null && due != null && !recorded.isFrequent()) {
            progress = progress.rescheduled(recorded).at(due).attempted(0, due);
        } else if (isChanged) {
            reschedule(recorded, schedule instanceof CronSchedule ? cronOrigin(start, gaps) : progress.position());
            giveUpGaps(schedule, record, gaps);
        }
    }

    /** Lets the present schedule apply after that time. If a daily run is moved across it, the day keeps one run. */
    private void reschedule(@Nullable Schedule recorded, Instant since) {
        Progress changed = progress.rescheduled(schedule).advanced(since);
        if (schedule instanceof CronSchedule cron && recorded instanceof CronSchedule former) {
            ZonedDateTime day = cron.local(now()).truncatedTo(ChronoUnit.DAYS);
            Instant old = former.onlyTickOn(day);
            Instant moved = cron.onlyTickOn(day);
            if (old != null && moved != null && progress.position().isBefore(old)) {
                if (old.isAfter(since) && !moved.isAfter(since)) {
                    LOG.info("{}: today's run keeps its time of {}, because the new one is over", job.name(), old);
                    changed = progress.at(old).attempted(0, old);
                }
            } else if (old != null
                    && moved != null
                    && moved.isAfter(since)
                    && job.history().hasRunSince(day.toInstant())) {
                LOG.info("{}: has run today, so its new time applies from tomorrow", job.name());
                changed = changed.advanced(moved);
            }
        }
        progress = changed;
    }

    /** Without a store, nothing is known of other leaders, and the application has been warned. */
    private void giveUpGaps(Schedule times, @Nullable ScheduleRecord record, TickGaps gaps) {
        if (times instanceof CronSchedule cron && store != null && plan.catchUp() == null && !controls.isPaused()) {
            gaps.of(cron, record, aheadMillis()).forEach(gap -> giveUpUntil(cron, gap.until(), gap.reason()));
        }
    }

    /** Skips the ticks that would count as missed. A catch-up still applies, because stops also cancel jobs. */
    private void skipCancelled(Schedule times, Instant since, Instant start) {
        Duration window = plan.catchUp();
        boolean canMiss = times instanceof CronSchedule || (window != null && !plan.isFixedDelay());
        if (canMiss && times.latest(progress.position(), since) == null) {
            Instant oldest = window == null ? start : now().minusNanos(TimeUnit.NANOSECONDS.convert(window));
            advance(times.latest(progress.position(), Collections.min(List.of(start, oldest))));
        }
    }

    /** Gives up the ticks up to this time, with one report. */
    private void giveUpUntil(Schedule times, Instant until, String reason) {
        Instant last = times.latest(progress.position(), until);
        if (last != null) {
            Instant first = times.next(progress.position());
            giveUp(last, last.equals(first) ? reason : reason + " (also the runs from " + first + " on)");
            advance(last);
        }
    }

    /** Gives up a tick. Those of frequent jobs are missed in every restart, which is not worth a warning. */
    void giveUp(Instant due, String reason) {
        if (plan.isFrequent()) {
            job.countMissed();
        } else {
            job.miss(due, plan.catchUp() != null ? reason : reason + ". A catch-up (@CatchUp) would make up for it");
        }
    }

    private void advance(@Nullable Instant time) {
        progress = progress.advanced(time);
    }

    // ---- questions

    private Instant storeTime() {
        return clockOrigin.plusNanos(environment.nanoTime());
    }

    private long aheadMillis() {
        return plan.needsRecord()
                ? Duration.between(storeTime(), environment.now()).toMillis()
                : 0;
    }

    /** Returns the time by which runs are due. */
    Instant now() {
        return schedule instanceof Interval ? storeTime() : environment.now();
    }

    /** Returns the time until the next attempt is due, which is negative for a late one; null if there is none. */
    @Nullable
    Duration untilNext() {
        Instant next = next();
        return next == null ? null : Duration.between(now(), next);
    }

    /** Returns when the next attempt is due by this instance's wall clock; null if none is. */
    @Nullable
    Instant nextDue() {
        Instant next = next();
        return next != null && schedule instanceof Interval
                ? next.plus(Duration.between(now(), environment.now()))
                : next;
    }

    private @Nullable Instant next() {
        Instant next = progress.retry() != null ? progress.retry() : schedule.next(progress.position());
        return next != null && next.isBefore(notBefore) ? notBefore : next;
    }

    boolean isDue() {
        return isRequested() || isDueByTime();
    }

    private boolean isDueByTime() {
        Duration left = controls.isPaused() ? null : untilNext();
        return left != null && left.compareTo(Duration.ZERO) <= 0;
    }

    private boolean isRequested() {
        String request = controls.request();
        return !request.isEmpty() && !request.equals(progress.request()) && !job.isBusy();
    }

    /** Returns whether a claim has waited too long for the store. */
    boolean hasExpired(Claim claim) {
        if (plan.catchUp() != null) {
            return environment.nanoTime() - claim.madeNanos > ScheduleStore.USUAL_WAIT.toNanos()
                    && Duration.between(claim.tick.due(), now()).compareTo(plan.catchUp()) > 0;
        }
        return schedule instanceof CronSchedule && !claim.isRequested && claim.before.retry() == null && isDueByTime();
    }

    private boolean isFarAhead(Instant now) {
        if (!progress.position().isAfter(now.plus(schedule.isFrequent() ? LONGEST_SKEW_IF_FREQUENT : LONGEST_SKEW))) {
            return false;
        }
        Instant next = schedule.next(now);
        Instant second = next == null ? null : schedule.next(next);
        return second != null && progress.position().isAfter(second);
    }

    // ---- changes

    /** Lets time pass: gives up what may no longer begin, and recovers from a wrong clock. */
    void settle() {
        Instant now = now();
        if ((schedule instanceof CronSchedule || plan.catchUp() != null) && isFarAhead(now)) {
            LOG.warn(
                    "{} has run up to {}, and it is only {}. A clock is or was wrong; synchronize the clocks. The"
                            + " schedule continues from now, so ticks can repeat",
                    job.name(),
                    progress.position(),
                    now);
            Duration window = Objects.requireNonNullElse(plan.catchUp(), Duration.ZERO);
            progress = progress.finished(null).at(now.minusNanos(TimeUnit.NANOSECONDS.convert(window)));
        }
        progress = policy.settled(progress, controls.isPaused(), now);
        if (progress.retry() == null && !progress.isOf(schedule)) { // the last run of the former schedule has ended
            reschedule(CronExpressions.ofRecord(progress.schedule()), now);
        }
        controls.served(progress.request());
    }

    /** Stores that the run which {@link #isDue} is about to begin. It also serves the request of an operator. */
    Claim claim() {
        Instant now = now();
        if (schedule instanceof CronSchedule
                && plan.catchUp() == null
                && !plan.isFrequent()
                && progress.retry() == null) {
            Instant latest = schedule.latest(progress.position(), now);
            giveUpUntil(schedule, latest == null ? now : latest.minusNanos(1), OVERTAKEN);
        }
        Progress before = progress;
        boolean isRequested = isRequested();
        Instant due = before.retry() != null ? before.position() : advanceToRun(now);
        progress = progress.attempted(before.retry() != null ? before.attempt() + 1 : 1, null);
        progress = isRequested ? progress.serving(controls.request()) : progress;
        save(true);
        CompletableFuture<Boolean> stored = store != null && (isRequested || awaitsStore())
                ? store.written()
                : CompletableFuture.completedFuture(true);
        Tick tick = new Tick(plan, due, progress.attempt(), progress.finished());
        String request = progress.request();
        tick.whenAdmitted(() -> controls.served(request));
        return new Claim(tick, before, isRequested, environment.nanoTime(), stored);
    }

    /** Returns when the new run was due. */
    private Instant advanceToRun(Instant now) {
        Instant tick = plan.isFixedDelay() ? null : schedule.latest(progress.position(), now);
        Instant due = tick != null ? tick : now;
        if (tick != null || plan.isFixedDelay() || plan.catchUp() != null) { // otherwise a request moves nothing
            advance(due);
        }
        return plan.catchUp() != null ? progress.position() : due;
    }

    private boolean awaitsStore() {
        return schedule instanceof Interval interval && plan.catchUp() == null
                ? interval.period().compareTo(LONGEST_UNCLAIMED) > 0
                : !plan.isFrequent() || (writer != null && !writer.hasStored());
    }

    /** Makes a run due again that has not begun, unless a later one has. */
    void giveBack(Claim claim) {
        if (!progress.position().isAfter(claim.tick.due())
                || progress.position().equals(claim.before.position())) {
            progress = claim.before;
        }
    }

    void ended(Claim claim, RunPolicy.Ending ending) {
        progress = policy.ended(progress, claim.tick, ending, now());
    }

    /** Stores the progress and the history, as far as that is needed. */
    void save(boolean isRunning) {
        write(plan.isFrequent() ? ScheduleRecord.State.UNRECORDED : state(isRunning), false);
    }

    /** Lets the record show this run as a long one until it ends. */
    void show(Tick run) {
        longRun = run;
    }

    /** Notes that no run is wanted from now on, unless another instance has the job. */
    void cancel() {
        cancelled = environment.now();
    }

    /** Stores the exact position, after which this term begins no run. */
    void end(boolean isRunning) {
        write(
                state(isRunning && !plan.isFrequent()),
                isRunning && !job.leadership().leads());
    }

    private ScheduleRecord.State state(boolean isRunning) {
        if (isRunning) {
            return ScheduleRecord.State.RUNNING;
        }
        return progress.retry() != null ? ScheduleRecord.State.OPEN : ScheduleRecord.State.IDLE;
    }

    private void write(ScheduleRecord.State state, boolean lingers) {
        if (store == null || writer == null) {
            return;
        }
        boolean rests = controls.isPaused()
                || (job.leadership().isHeldBack() && job.leadership().isVacant());
        Instant next = plan.isFrequent() || rests ? null : nextDue();
        Instant waiting =
                next != null && schedule instanceof CronSchedule ? schedule.latest(progress.position(), now()) : null;
        Instant since = job.runningSince();
        boolean hasLongRun = longRun != null && longRun.isAtWork();
        if (state == ScheduleRecord.State.RUNNING) {
            since = Objects.requireNonNullElse(since, environment.now()); // the claim precedes the run
        } else if (since != null) { // also a call of the application
            hasLongRun |= since.plus(LONG_RUN).isBefore(environment.now());
        }
        if (hasLongRun && since != null && !rests && (job.isExclusive() || plan.isFixedDelay())) {
            next = schedule.next(since); // the first tick that it holds up
        }
        ScheduleRecord.Leader leader = new ScheduleRecord.Leader(
                job.leadership().self(), job.version(), aheadMillis(), lingers, hasLongRun, since);
        writer.offer(new ScheduleRecord(
                store.name().own(), leader, state, progress, next, waiting, cancelled, job.history()));
    }
}
