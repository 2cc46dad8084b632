package dev.handover.jobs.internal;

import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.Move.Calls;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries out the runs of one schedule while this instance leads. Before each attempt, the leader <i>claims</i> it: it
 * writes the attempt into the schedule's record by compare-and-set. So two leaders cannot both begin it, and a
 * successor knows what was begun. The claim is given back if the method does not begin. A {@link RunPolicy} decides
 * what is repeated. Any thread.
 *
 * <pre>
 * Following ──▶ Reading ──▶ Waiting ──▶ Claiming
 *     ▲                        ▲───────────┘ the run begins, or its claim is given back
 *     └── from each state, when the leadership ends or another instance has written
 * </pre>
 *
 * <p>Runs are counted beside the state, because they can overlap each other and outlast their term.
 */
final class ScheduledRuns implements DueRuns {
    private static final Logger LOG = Loggers.of(ScheduledRuns.class);
    /** Longest time between two checks, because a wall clock can jump. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final Duration NOTABLE_DELAY = Duration.ofSeconds(10);

    private sealed interface State {
        /** Returns the epoch for which the record was or is being read; -1 if there is none. */
        default long epoch() {
            return -1;
        }

        default @Nullable ScheduleTerm term() {
            return null;
        }
    }

    /** Another instance leads, or none does. */
    private record Following() implements State {}

    /** This instance leads, and awaits the record and the operators' pauses. */
    private record Reading(long epoch, long sinceNanos) implements State {}

    /** The next run is not due, or cannot begin yet. */
    private record Waiting(long epoch, ScheduleTerm term) implements State {}

    /** The next run begins when the store has its claim. */
    private record Claiming(long epoch, ScheduleTerm term, ScheduleTerm.Claim claim) implements State {}

    /** This instance no longer has the schedule. */
    private record Closed() implements State {}

    private final Job job;
    private final JobPlan plan;
    private final JobRunner runner;
    private final JobControls controls;
    private final JobLeadership leadership;
    private final Environment environment;
    private final @Nullable RecordStore records;
    private final List<RecordName> names;
    private final @Nullable RecordView view;
    private final FollowedSchedule followed;
    private final JobTimer timer;
    /** Whether the schedule that this one replaces on this instance has ended its last run. */
    private final BooleanSupplier isFree;
    /** Where this instance has last found the record as the leader. */
    private volatile RecordName name;

    // Guarded by this:
    private State state = new Following();
    /** Belongs to the present term, or to the last one, whose writes may still be under way. */
    private @Nullable ScheduleStore store;

    private @Nullable ScheduleTerm former;
    private volatile int running;
    /** The run whose work goes on without the scheduler's thread. */
    private volatile @Nullable Tick detachedRun;
    /** Whether a run is due that the last check could not carry out. */
    private boolean isHeldUp;

    private boolean storeFails;

    ScheduledRuns(Job job, JobPlan plan, JobRunner runner, JobControls controls, BooleanSupplier isFree) {
        this.job = job;
        this.plan = plan;
        this.runner = runner;
        this.controls = controls;
        this.isFree = isFree;
        records = runner.records();
        leadership = job.leadership();
        environment = leadership.environment();
        names = RecordName.all(leadership.name(), plan);
        name = names.get(0);
        view = records == null ? null : new RecordView(records, names, environment, job::inherit);
        followed = new FollowedSchedule(job, plan, controls, view, uptime(), runner.skipped());
        boolean recordsWaits = plan.schedule() instanceof CronSchedule && !plan.isFrequent();
        timer = new JobTimer(
                this::check, recordsWaits ? this::observe : null, this::nanosToNextCheck, runner.alarms(), environment);
    }

    // ---- questions

    Job job() {
        return job;
    }

    JobPlan plan() {
        return plan;
    }

    RecordName name() {
        return name;
    }

    private Duration uptime() {
        return Duration.ofNanos(environment.nanoTime() - runner.startNanos());
    }

    private boolean overlaps() {
        return !job.isExclusive() && !plan.isFixedDelay() && plan.catchUp() == null;
    }

    private boolean isOccupied() {
        return running > 0 && !overlaps();
    }

    private boolean isAtWork() {
        Tick last = detachedRun;
        return running > 0 || (last != null && last.isAtWork());
    }

    private boolean leads() {
        return leadership.leads() && !leadership.isSuspended();
    }

    private synchronized boolean isDue() {
        return state instanceof Claiming
                || (state instanceof Waiting waiting
                        && !isOccupied()
                        && waiting.term.isDue()
                        && leadership.permitsRun(job)
                        && (plan.catchUp() == null || !job.isBusy()));
    }

    /** A frequent interval runs without its record if the store is slow. */
    private boolean hasRead(Reading reading) {
        boolean hasWaited = environment.nanoTime() - reading.sinceNanos >= ScheduleStore.USUAL_WAIT.toNanos();
        return controls.areKnown() && (store == null || store.reading() != null || (!plan.needsRecord() && hasWaited));
    }

    private synchronized boolean isStoreFailing() {
        return storeFails;
    }

    private synchronized CompletableFuture<?> written() {
        return store == null ? CompletableFuture.completedFuture(null) : store.written();
    }

    /** Returns for how long a check has waited for a thread. */
    Duration lateness() {
        return timer.lateness();
    }

    /** Returns for how long a due run has waited for a thread. */
    synchronized Duration starvedFor() {
        Instant due = !lateness().isZero() && isDue() && !job.isBusy() ? nextDue() : null;
        return due == null
                ? Duration.ZERO
                : Collections.min(List.of(lateness(), Duration.between(due, environment.now())));
    }

    /** Returns the other instance that has a run in progress; null if none is known to. */
    synchronized ScheduleRecord.@Nullable Leader runsElsewhere() {
        return state instanceof Following ? followed.runsElsewhere() : null;
    }

    /** Returns whether it is closed, and has nothing left to run or to store. */
    synchronized boolean hasEnded() {
        return state instanceof Closed && !isAtWork() && written().isDone();
    }

    private synchronized long nanosToNextCheck() {
        // A leader that a blue-green switch has held back begins without a change of its group.
        long longest = written().isDone() && !leadership.isVacant() ? IDLE_NANOS : RETRY_NANOS;
        ScheduleTerm term = leads() ? state.term() : null;
        if (isOccupied()) {
            return longest;
        }
        if (leads() && (term == null || state instanceof Claiming)) {
            return RETRY_NANOS;
        }
        if (term != null && term.isDue()) {
            return isHeldUp ? RETRY_NANOS : 0;
        }
        Duration next = term != null ? term.untilNext() : followed.untilNextCheck();
        return next == null || (term != null && controls.isPaused() && next.compareTo(Duration.ZERO) <= 0)
                ? longest
                : Math.min(longest, TimeUnit.NANOSECONDS.convert(next));
    }

    @Override
    public synchronized @Nullable Instant nextDue() {
        Duration blocked = job.blockedFor();
        if (controls.isPaused()) {
            return null;
        } else if (blocked != null) {
            return plan.schedule().next(environment.now().minus(blocked));
        } else if (state instanceof Claiming claiming) {
            return environment.now().minusNanos(environment.nanoTime() - claiming.claim.madeNanos());
        }
        return state instanceof Waiting waiting ? waiting.term.nextDue() : followed.nextDue();
    }

    // ---- changes of the state

    @Override
    public void wake() {
        timer.wake();
    }

    /** Reads the leader's record now. */
    synchronized CompletableFuture<?> refresh() {
        return view == null || state.term() != null
                ? CompletableFuture.completedFuture(null)
                : view.read(controls.news());
    }

    /** Follows the leadership, the store and the time. It begins no run, and therefore does not block. */
    void observe() {
        Leadership.Leading leading = leadership.leading();
        synchronized (this) {
            observe(leading);
            if (state instanceof Waiting waiting && leads()) {
                waiting.term.save(isAtWork()); // a successor must find the run that waits for a thread
            }
        }
    }

    private synchronized void observe(Leadership.@Nullable Leading leading) {
        if (leading == null && (!leadership.isVacant() || leadership.isHeldBack())) {
            release();
        } else if (leading == null || leadership.isSuspended()) {
            giveBack(); // the term itself may go on after a moment of doubt
        }
        if (store != null) {
            warnOf(store.problem());
            store.retry();
        }
        if (state.term() == null && detachedRun != null && !isAtWork() && former != null) {
            detachedRun = null;
            former.end(false);
        }
        if (state instanceof Closed) {
            return;
        }
        if (leading != null && !leadership.isSuspended()) {
            lead(leading.epoch());
        } else {
            followed.check();
        }
    }

    private void warnOf(@Nullable String problem) {
        if (problem != null && !storeFails && leads() && plan.needsRecord()) {
            LOG.warn("{} may be delayed, because its record cannot be used: {}", job.name(), problem);
        }
        storeFails = problem != null;
    }

    private void lead(long epoch) {
        if (epoch != state.epoch() || (store != null && store.isOvertaken())) {
            boolean isStored = release().isDone() || !plan.needsRecord();
            // The record of a run that lingers belongs to its instance until that has stored the result.
            if (!isStored || isOccupied() || !isFree.getAsBoolean() || leadership.lingersElsewhere(job)) {
                return;
            }
            state = new Reading(epoch, environment.nanoTime());
            store = records == null ? null : new ScheduleStore(records, names, environment, this::wake);
            if (store != null) {
                store.retry();
            }
        }
        if (state instanceof Reading reading && hasRead(reading)) {
            state = new Waiting(epoch, newTerm());
            name = store == null ? name : store.name();
            controls.lead();
        }
        if (state instanceof Claiming claiming
                && ((controls.isPaused() && !claiming.claim.isRequested()) || !leadership.permitsRun(job))) {
            giveBack();
        } else if (state instanceof Claiming claiming && claiming.term.hasExpired(claiming.claim)) {
            claiming.term.giveUp(claiming.claim.tick().due(), "the configuration store has not recorded it in time");
            state = new Waiting(epoch, claiming.term);
        }
        if (state instanceof Waiting waiting) {
            followed.reset();
            if (!isOccupied()) {
                waiting.term.settle();
            }
            if (!isDue()) {
                waiting.term.save(isAtWork());
            }
        }
    }

    private ScheduleTerm newTerm() {
        TickGaps gaps = new TickGaps(leadership, controls, uptime(), followed.idleUntil());
        return new ScheduleTerm(job, plan, controls, store, gaps, former);
    }

    /** Carries out the run that is due, if this instance leads, and returns when the method has returned. */
    private void check() {
        Leadership.Leading leading = leadership.leading();
        controls.hasThread(leadership.self(), leading != null);
        synchronized (this) {
            observe(leading);
            isHeldUp = state instanceof Claiming || (state instanceof Waiting waiting && waiting.term.isDue());
            if (leading == null || !leads() || !isDue()) {
                return;
            }
        }
        ElectionRuns.Run counted = leadership.begin(Calls.TICKS, job, false, () -> {});
        if (counted == null) {
            return;
        }
        try {
            // A former leader must not claim a run. Without a claim, the job's own confirmation is enough.
            Claiming made = plan.isFrequent() || leading.isValid() ? claim() : null;
            if (made != null && awaitStored(made.claim) && begin(made)) {
                carryOut(made, leading);
            }
        } finally {
            counted.closeAfter(stored());
        }
    }

    /** Lets the next leader read what a check has written. */
    private CompletableFuture<?> stored() {
        CompletableFuture<?> written = written();
        return written.isDone() ? written : leadership.within(ScheduleStore.USUAL_WAIT, List.of(written));
    }

    private synchronized @Nullable Claiming claim() {
        if (state instanceof Waiting waiting && isDue()) {
            state = new Claiming(waiting.epoch, waiting.term, waiting.term.claim());
        }
        return state instanceof Claiming claiming ? claiming : null;
    }

    /** Waits only for a moment, because other jobs may need the thread. A later check continues. */
    private boolean awaitStored(ScheduleTerm.Claim claim) {
        Duration left = ScheduleStore.USUAL_WAIT.minusNanos(environment.nanoTime() - claim.madeNanos());
        if (!claim.stored().isDone() && !left.isNegative() && !isStoreFailing()) {
            environment.join(leadership.within(left, List.of(claim.stored())));
        }
        return claim.stored().getNow(false);
    }

    /** Returns false if the claim has been given back or taken meanwhile. */
    private synchronized boolean begin(Claiming made) {
        if (!made.equals(state)) {
            return false;
        }
        state = new Waiting(made.epoch, made.term);
        running++;
        return true;
    }

    private void carryOut(Claiming made, Leadership.Leading leading) {
        Tick tick = made.claim.tick();
        if (overlaps()) {
            wake(); // another thread takes the next run
        }
        if (made.claim.isRequested()) {
            LOG.info("{}: runs now, as an operator has asked", job.name());

        } else if (plan.catchUp() != null
                && (tick.attempt() > 1 || made.term.now().isAfter(tick.due().plus(NOTABLE_DELAY)))) {
            LOG.info("{}: makes up for the run of {}, attempt {}", job.name(), tick.due(), tick.attempt());
        }
        CompletableFuture<Claiming> lasts = new CompletableFuture<>();
        lasts.thenAccept(same -> environment.timers().execute(() -> showLongRun(same)));
        environment.timers().completeOnTimeout(lasts, made, nanosUntilLong(made), TimeUnit.NANOSECONDS);
        RunPolicy.Ending ending = RunPolicy.Ending.FAILED;
        try {
            runner.work().accept(tick);
            ending = ending(tick, leading, false);
        } catch (RuntimeException | Error e) {
            if (!tick.isAnswered()) {
                job.failedToBegin(e);
            }
            if (plan.catchUp() == null) {
                throw e; // to the scheduler's error handler
            }
            ending = ending(tick, leading, true);
            if (ending == RunPolicy.Ending.FAILED && tick.refusal() == null) {
                LOG.warn(
                        "{}: attempt {} of {} for the run of {} has failed",
                        job.name(),
                        tick.attempt(),
                        AtLeastOnce.MAX_ATTEMPTS,
                        tick.due(),
                        e);
            }
        } finally {
            if (tick.outcome() != null) { // otherwise it may go on without this thread
                lasts.cancel(false);
            }
            end(made, ending);
        }
    }

    private synchronized long nanosUntilLong(Claiming made) {
        Duration untilNext = Objects.requireNonNullElse(made.term.untilNext(), Duration.ZERO);
        return Math.max(ScheduleTerm.LONG_RUN.toNanos(), TimeUnit.NANOSECONDS.convert(untilNext));
    }

    private synchronized void showLongRun(Claiming made) {
        if (made.claim.tick().isAtWork() && made.term == state.term()) {
            made.term.show(made.claim.tick());
            made.term.save(true);
        }
    }

    /** With a catch-up, a run is finished only if its leadership has lasted, as it does in a stop's grace period. */
    private RunPolicy.Ending ending(Tick tick, Leadership.Leading leading, boolean hasThrown) {
        RunResult.Outcome outcome = tick.outcome();
        if (outcome == RunResult.Outcome.INTERRUPTED || outcome == RunResult.Outcome.LOST) {
            return RunPolicy.Ending.CUT_SHORT;
        } else if (hasThrown || outcome == RunResult.Outcome.TIMED_OUT) {
            return RunPolicy.Ending.FAILED;
        }
        boolean hasLasted = plan.catchUp() == null
                || (leading.equals(leadership.source().current())
                        && leadership.source().isLeader());
        return hasLasted ? RunPolicy.Ending.FINISHED : RunPolicy.Ending.CUT_SHORT;
    }

    private synchronized void end(Claiming made, RunPolicy.Ending ending) {
        Tick tick = made.claim.tick();
        tick.returned();
        running--;
        boolean isSkipped = tick.refusal() == Job.Refusal.BUSY && plan.catchUp() == null && !made.claim.isRequested();
        if (tick.refusal() == null || isSkipped) {
            made.term.ended(made.claim, isSkipped ? RunPolicy.Ending.CUT_SHORT : ending);
            isHeldUp = ending == RunPolicy.Ending.CUT_SHORT;
        } else {
            made.term.giveBack(made.claim);
        }
        if (detachedRun == null || !detachedRun.isAtWork()) {
            detachedRun = tick.refusal() == null && tick.outcome() == null ? tick : null;
        }
        if (made.term == state.term()) {
            made.term.save(isAtWork() || state instanceof Claiming);
        } else {
            made.term.end(isAtWork());
        }
        if (made.claim.isRequested()) {
            written().thenRun(controls::announce);
        }
    }

    private void giveBack() {
        if (state instanceof Claiming made) {
            state = new Waiting(made.epoch, made.term);
            made.term.giveBack(made.claim);
            made.term.save(isAtWork());
        }
    }

    @Override
    public synchronized CompletableFuture<?> release() {
        giveBack();
        ScheduleTerm ending = state.term() != null || detachedRun == null ? state.term() : former;
        if (ending != null) {
            former = ending;
            ending.end(isAtWork());
        }
        state = state instanceof Closed ? state : new Following();
        return written();
    }

    /** Begins no further run. One that has begun goes on. */
    synchronized void close(boolean isCancelled) {
        timer.close();
        if (view != null) {
            view.unwatch();
        }
        ScheduleTerm term = state.term();
        if (term != null && isCancelled) {
            term.cancel();
        }
        release();
        state = new Closed();
    }
}
