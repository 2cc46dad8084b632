package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.Move.Calls;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * One method that runs only on the leader. Every call passes through this class, whether a schedule or the application
 * makes it. It lets calls take turns unless they may overlap, interrupts one at its time limit, and records the results
 * for operators. {@link ScheduledRuns} decides when a call is due. Any thread.
 */
public final class Job {
    private static final Logger LOG = Loggers.of(Job.class);
    private static final Duration LONGEST_WAIT_FOR_RUN = Duration.ofMinutes(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The answer to a call. */
    public sealed interface Admission permits Refusal, Run {}

    /** What a stop, or the end of its leadership, has done to a run. */
    public enum Disturbance {
        NONE,
        /** It has found its leadership invalid, and may have returned early. */
        ASKED_TO_END,
        /** It was interrupted or cancelled. */
        INTERRUPTED;

        public static Disturbance of(boolean isInterrupted, boolean wasAskedToEnd) {
            if (isInterrupted) {
                return INTERRUPTED;
            }
            return wasAskedToEnd ? ASKED_TO_END : NONE;
        }
    }

    /** Why a call does not run. */
    public enum Refusal implements Admission {
        /** Another instance leads, or this one stops. */
        NOT_LEADER,
        /** No leader is elected or confirmed. */
        NO_LEADER,
        /** A tick has found another run in progress. */
        BUSY
    }

    /**
     * What operators see.
     *
     * @param overdue for how long a run has been due without beginning
     * @param missed number of times that this instance has given runs up
     * @param failed number of runs that have thrown or timed out on this instance
     */
    public record Status(
            boolean leads,
            boolean runs,
            LastRun last,
            @Nullable Instant nextDue,
            Duration overdue,
            long missed,
            long failed) {}

    private final String id;
    private final String name;
    private final JobLeadership leadership;
    private final boolean isExclusive;
    private final Environment environment;
    private final List<DueRuns> schedules = new CopyOnWriteArrayList<>();
    private final @Nullable Duration timeLimit;
    private volatile Supplier<String> version = () -> "";
    // Guarded by this:
    /** The calls that have their turn. */
    private final List<Turn> turns = new ArrayList<>();

    private int waiting;
    private RunHistory history = RunHistory.NONE;
    /** Whether the figures are those of a run on this instance. */
    private boolean hasRunLast;

    /** The scheduled runs that have failed here since the last success, or since another instance had the job. */
    private int ownFailures;
    /** The ticks that were given to an executor since one last arrived. */
    private int queuedTicks;

    private long queuedNanos;
    private long failed;
    private long missed;
    private long warnedNanos;

    /**
     * @param isExclusive whether it has one run at a time
     * @param timeLimit after which a run is interrupted; null for none
     */
    public Job(String name, JobLeadership leadership, boolean isExclusive, @Nullable Duration timeLimit) {
        this.timeLimit = timeLimit;
        this.name = name;
        this.leadership = leadership;
        this.isExclusive = isExclusive;
        id = JobStatus.id(leadership.name(), name);
        environment = leadership.environment();
    }

    public String name() {
        return name;
    }

    public JobLeadership leadership() {
        return leadership;
    }

    /** Returns the name by which operators know it. */
    public String id() {
        return id;
    }

    String version() {
        return RecordText.firstLine(version.get());
    }

    boolean isExclusive() {
        return isExclusive;
    }

    // ---- calls

    /**
     * Decides whether a call runs. It waits for a run in progress, unless it is a tick or comes from that run.
     *
     * @param tick null unless the schedule calls
     * @param isNested whether another call in this leadership makes it, which a stop lets finish
     * @param interrupt asks the call to end
     * @throws IllegalStateException if the run in progress does not end in time, or the wait is interrupted
     */
    public Admission admit(@Nullable Tick tick, boolean isNested, Runnable interrupt) {
        Admission admission = decide(tick, isNested, interrupt);
        if (tick != null) {
            tick.answer(admission);
            if (admission instanceof Run && tick.hasReturned() && tick.canBeLost()) {
                changed();
            }
        }
        return admission;
    }

    private Admission decide(@Nullable Tick tick, boolean isNested, Runnable interrupt) {
        boolean isTick = tick != null;
        Turn turn = isTick ? tryTurn() : awaitTurn();
        if (turn == null) {
            return isTick ? Refusal.BUSY : Refusal.NOT_LEADER;
        }
        Calls ofApplication = isExclusive ? Calls.SCHEDULED : Calls.ALL;
        Calls kind = isTick ? Calls.TICKS : ofApplication;
        ElectionRuns.Run counted = leadership.begin(kind, this, isTick || isNested, interrupt);
        Run run = null;
        try {
            Leadership.Leading leading = leadership.leading();
            if (counted != null && leading != null && isConfirmed(leading, isTick, isNested)) {
                if (kind != Calls.ALL) {
                    leadership.watch(counted, leading);
                }
                run = new Run(leading, tick, turn, counted);
                run.interruptAtLimit(interrupt);
                return run;
            }
            boolean isOpen = (leadership.leading() != null && counted != null) || leadership.isVacant();
            return isOpen && !leadership.isSuspended() ? Refusal.NO_LEADER : Refusal.NOT_LEADER;
        } finally {
            if (run == null) {
                leave(turn);
                if (counted != null) {
                    counted.close();
                }
            }
        }
    }

    private boolean isConfirmed(Leadership.Leading leading, boolean isTick, boolean isNested) {
        if (leadership.isSuspended() && (isNested || (!isTick && !isExclusive && leadership.isDraining()))) {
            return leadership.source().isLeader();
        }
        return isTick ? leading.isValid() : leadership.awaitConfirmation(leading);
    }

    private synchronized @Nullable Turn tryTurn() {
        queuedTicks = 0;
        return isBusy() ? null : enter();
    }

    /** Calls that wait go before ticks, which could otherwise keep them out for ever. */
    synchronized boolean isBusy() {
        return isExclusive && (!turns.isEmpty() || waiting > 0);
    }

    /** Returns null if the leadership ends first. */
    private synchronized @Nullable Turn awaitTurn() {
        long begunNanos = environment.nanoTime();
        waiting++;
        try {
            while (isExclusive && isTurnOfAnother()) {
                if (leadership.isSuspended() || leadership.leading() == null) {
                    return null;
                }
                if (environment.nanoTime() - begunNanos > LONGEST_WAIT_FOR_RUN.toNanos()) {
                    throw new IllegalStateException(name + " was not called, because another run has not ended within "
                            + LONGEST_WAIT_FOR_RUN + "; call it later, or set overlap = true in @LeaderOnly");
                }
                environment.waitOn(this, POLL_NANOS);
            }
            return enter();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(name + " was not called: the wait for another run was interrupted", e);
        } finally {
            waiting--;
        }
    }

    private synchronized boolean isTurnOfAnother() {
        return turns.isEmpty() ? leadership.lingersElsewhere(this) : turns.get(0).thread != Thread.currentThread();
    }

    private synchronized Turn enter() {
        Turn turn = new Turn();
        turns.add(turn);
        return turn;
    }

    private synchronized boolean leave(Turn turn) {
        if (waiting > 0) {
            environment.wakeAll(this);
        }
        return turns.remove(turn);
    }

    private final class Turn {
        final long begunNanos = environment.nanoTime();
        final Instant begun = environment.now();
        /** Null when the work goes on without its caller. */
        volatile @Nullable Thread thread = Thread.currentThread();

        /** False while the leadership is being confirmed, which takes long if it fails. Guarded by the job. */
        boolean isAdmitted;
    }

    /** A call that was admitted. */
    public final class Run implements Admission {
        private final Leadership.Leading leading;
        private final Turn turn;
        /** What makes others wait for this run. */
        private final Registration counted;

        private final @Nullable Tick tick;
        private final Instant start = environment.now();
        /** Completes with true at the time limit, and with false at an earlier end. */
        private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();

        private boolean isRecorded; // guarded by the job

        private Run(Leadership.Leading leading, @Nullable Tick tick, Turn turn, Registration counted) {
            this.leading = leading;
            this.tick = tick;
            this.turn = turn;
            this.counted = counted;
            synchronized (Job.this) {
                turn.isAdmitted = true;
                continueHistory();
                history = history.with(new LastRun(
                        start, history.last().success(), history.last().duration()));
            }
            if (timeLimit != null) {
                environment
                        .timers()
                        .completeOnTimeout(
                                timedOut, true, TimeUnit.NANOSECONDS.convert(timeLimit), TimeUnit.NANOSECONDS);
            }
        }

        /** Returns the time since it has got its turn. */
        public long nanos() {
            return environment.nanoTime() - turn.begunNanos;
        }

        public boolean hasTimedOut() {
            return timedOut.getNow(false);
        }

        public void whenTimedOut(Runnable action) {
            timedOut.thenAccept(isOver -> {
                if (isOver) {
                    action.run();
                }
            });
        }

        /** The report comes first, so that it shows where the run waits. */
        private void interruptAtLimit(Runnable interrupt) {
            whenTimedOut(() -> {
                try {
                    reportTimeOut();
                } finally {
                    interrupt.run();
                }
            });
        }

        /** Reports the failure at once, because the run may ignore its interrupt. It keeps its turn until it ends. */
        private void reportTimeOut() {
            String error =
                    "it has not ended within its time limit of " + JobPlan.text(Objects.requireNonNull(timeLimit));
            if (recordOnce(RunResult.Outcome.TIMED_OUT, error)) {
                Thread thread = turn.thread;
                Throwable place = new TimeoutException("where the run was at its limit");
                place.setStackTrace(thread == null ? new StackTraceElement[0] : thread.getStackTrace());
                LOG.warn(
                        "{}: a run is interrupted, because {}. No instance runs the job until it has returned; kill"
                                + " this one if it does not",
                        id(),
                        error,
                        place);
                changed();
            }
        }

        public Leadership.Leading leading() {
            return leading;
        }

        /** Notes that the work goes on without the calling thread, whose next call is therefore another run. */
        public void detach() {
            turn.thread = null;
        }

        /**
         * Ends the run. Only the first call counts.
         *
         * @param failure null if the work has returned normally
         */
        public RunResult.Outcome end(@Nullable Throwable failure, Disturbance disturbance) {
            timedOut.complete(false);
            RunResult.Outcome outcome = outcome(failure, disturbance);
            if (outcome == RunResult.Outcome.TIMED_OUT) {
                reportTimeOut();
            } else if (outcome != RunResult.Outcome.LOST) {
                recordOnce(outcome, failure == null ? "" : RunResult.describe(failure));
            } else if (recordOnce(outcome, "it was interrupted, because its instance stopped or lost the leadership")) {
                giveUp("a run was interrupted, because this instance stops or no longer leads");
            }
            if (leave(turn)) {
                if (tick != null) {
                    tick.end(outcome);
                }
                if (tick == null || (tick.hasReturned() && tick.canBeLost())) {
                    changed(); // no check is under way that would store the result
                }
                counted.close();
            }
            return outcome;
        }

        private RunResult.Outcome outcome(@Nullable Throwable failure, Disturbance disturbance) {
            if (hasTimedOut()) {
                return RunResult.Outcome.TIMED_OUT;
            }
            boolean isDeposed = failure != null
                    && (disturbance == Disturbance.ASKED_TO_END
                            || !leading.equals(leadership.source().current()));
            if (disturbance == Disturbance.INTERRUPTED || isDeposed) {
                return tick != null && tick.canBeLost() ? RunResult.Outcome.LOST : RunResult.Outcome.INTERRUPTED;
            } else if (disturbance == Disturbance.ASKED_TO_END) {
                return RunResult.Outcome.INTERRUPTED;
            }
            return failure == null ? RunResult.Outcome.SUCCEEDED : RunResult.Outcome.FAILED;
        }

        private boolean recordOnce(RunResult.Outcome outcome, String error) {
            synchronized (Job.this) {
                if (isRecorded) {
                    return false;
                }
                isRecorded = true;
                Duration duration = Duration.ofNanos(nanos());
                Instant success = history.last().success();
                if (outcome == RunResult.Outcome.SUCCEEDED) {
                    success = environment.now();
                    ownFailures = 0;
                } else if (outcome == RunResult.Outcome.FAILED || outcome == RunResult.Outcome.TIMED_OUT) {
                    failed++;
                    ownFailures += tick == null ? 0 : 1;
                }
                history = history.with(new RunResult(start, leadership.self(), version(), duration, outcome, error))
                        .with(new LastRun(history.last().start(), success, duration));
                return true;
            }
        }
    }

    // ---- schedules

    synchronized void add(DueRuns runs, Supplier<String> applicationVersion) {
        version = applicationVersion;
        if (schedules.isEmpty()) {
            leadership.add(this);
        }
        schedules.add(runs);
    }

    synchronized void remove(DueRuns runs) {
        if (schedules.remove(runs) && schedules.isEmpty()) {
            leadership.remove(this);
        }
    }

    void changed() {
        schedules.forEach(DueRuns::wake);
    }

    /** Notes that a tick is given to an executor, whose thread will ask for its admission. */
    public synchronized void queueTick() {
        if (++queuedTicks == 2) {
            queuedNanos = environment.nanoTime();
        }
    }

    /** Returns for how long several ticks have waited for that executor. A single one may just wait for its turn. */
    synchronized Duration queuedFor() {
        return Duration.ofNanos(queuedTicks < 2 || !turns.isEmpty() ? 0 : environment.nanoTime() - queuedNanos);
    }

    CompletableFuture<Void> release() {
        return CompletableFuture.allOf(schedules.stream().map(DueRuns::release).toArray(CompletableFuture[]::new));
    }

    // ---- figures

    /** Counts a run that is given up, and warns at most once a minute. */
    public void giveUp(String explanation) {
        boolean warns;
        synchronized (this) {
            countMissed();
            warns = warnedNanos == 0 || environment.nanoTime() - warnedNanos >= WARNING_NANOS;
            warnedNanos = warns ? environment.nanoTime() : warnedNanos;
        }
        Loggers.log(LOG, warns ? Level.WARN : Level.DEBUG, "{} of '{}': {}", name, leadership.name(), explanation);
    }

    synchronized void countMissed() {
        missed++;
    }

    /** Gives up a run that this leader has not begun. */
    public void miss(Instant due, String reason) {
        record(due, RunResult.Outcome.MISSED, reason);
        giveUp("the run of " + due + " is given up, because " + reason);
    }

    /** Records a tick that has not reached the method, for example because an executor has rejected it. */
    synchronized void failedToBegin(Throwable failure) {
        continueHistory();
        failed++;
        ownFailures++;
        record(environment.now(), RunResult.Outcome.FAILED, RunResult.describe(failure));
    }

    void record(Instant due, RunResult.Outcome outcome, String error) {
        record(new RunResult(due, leadership.self(), version(), Duration.ZERO, outcome, error));
    }

    synchronized void record(RunResult result) {
        history = history.with(result);
    }

    private synchronized void continueHistory() {
        history = hasRunLast ? history : history.continued();
        hasRunLast = true;
    }

    synchronized RunHistory history() {
        return history;
    }

    synchronized int ownFailures() {
        return ownFailures;
    }

    /** Takes the history from a record, if it is newer. */
    synchronized void inherit(RunHistory stored) {
        RunHistory merged = history.merge(stored);
        if (!merged.equals(history)) {
            history = merged;
            hasRunLast = false;
            ownFailures = 0;
            queuedTicks = 0;
        }
    }

    /** Returns for how long a run has kept others from beginning; null if none does. */
    synchronized @Nullable Duration blockedFor() {
        return !isExclusive || turns.isEmpty()
                ? null
                : Duration.ofNanos(environment.nanoTime() - turns.get(0).begunNanos);
    }

    /** Returns when the oldest run in progress on this instance began; null if there is none. */
    synchronized @Nullable Instant runningSince() {
        return turns.stream()
                .filter(turn -> turn.isAdmitted)
                .map(turn -> turn.begun)
                .findFirst()
                .orElse(null);
    }

    public Status status() {
        boolean leads = leadership.leading() != null;
        Instant now = environment.now();
        Instant due = schedules.stream()
                .map(DueRuns::nextDue)
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
        Duration overdue = due != null && due.isBefore(now) ? Duration.between(due, now) : Duration.ZERO;
        synchronized (this) {
            return new Status(leads, runningSince() != null, history.last(), due, overdue, missed, failed);
        }
    }
}
