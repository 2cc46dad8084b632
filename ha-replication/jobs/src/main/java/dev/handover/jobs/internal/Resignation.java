package dev.handover.jobs.internal;

import dev.handover.TransferRefusedException;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.Move;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Gives one election to another instance when this leader cannot do its jobs. It does so only between calls, so that
 * no two runs overlap. It tries the instances in turn, and waits longer each time that the election has come back.
 */
final class Resignation {
    private static final Logger LOG = Loggers.of(Resignation.class);
    private static final int MAX_FAILURES = 3;
    private static final Duration LONGEST_STARVATION = Duration.ofSeconds(15);
    private static final Duration SHORTEST_TERM = Duration.ofSeconds(5);
    /** By then, a new leader has scheduled all jobs that it has. */
    private static final Duration LONGEST_START = Duration.ofSeconds(30);

    private static final Duration LONGEST_TRANSFER = Duration.ofSeconds(30);
    private static final Duration WARNING_PERIOD = Duration.ofMinutes(10);
    /** Earlier transfers are forgotten after this time without one. */
    private static final Duration MEMORY = Duration.ofHours(6);

    private static final int MAX_DOUBLINGS = 5;
    private static final String STILL_RUNS =
            "a method under its name still runs. Jobs with names of their own move separately";

    private enum Cause {
        FAILS(120, "keeps failing on this instance. Its exceptions are in the log"),
        STARVES(
                10,
                "is due and gets no thread. A thread dump shows what occupies them. Give that work a time limit,"
                        + " or add threads (spring.task.scheduling.pool.size)"),
        QUEUES(10, "gets no thread of its @Async executor for several ticks. Add threads, or limit their work"),
        UNSCHEDULED(5, "is not scheduled on this instance");

        /** How long the instance leads before it gives up for the second time. */
        final Duration secondTerm;

        final String text;

        Cause(int seconds, String text) {
            secondTerm = Duration.ofSeconds(seconds);
            this.text = text;
        }
    }

    private record Reason(String job, Cause cause) {
        @Override
        public String toString() {
            return job + " " + cause.text;
        }
    }

    private final ElectionRuns calls;

    private final @Nullable JobFleet fleet;
    private final @Nullable FreeThreads threads;
    private final Supplier<JobCatalog> catalog;
    private final Environment environment;
    private final List<JobLeadership> names = new CopyOnWriteArrayList<>();
    private final List<ScheduledRuns> schedules = new CopyOnWriteArrayList<>();
    /** The jobs whose schedules this instance has cancelled. */
    private final Set<String> dropped = new ConcurrentSkipListSet<>();

    /** The newest of the names, because a group can be left and joined again. */
    private volatile JobLeadership leadership;

    private volatile boolean isPartition;
    /** What the last check has found, while it waits for the end of a call. */
    private volatile @Nullable Reason pendingReason;

    private volatile int transfers;
    private volatile long transferredNanos;
    private volatile long warnedNanos;

    Resignation(
            JobLeadership leadership,
            @Nullable JobFleet fleet,
            @Nullable FreeThreads threads,
            Supplier<JobCatalog> catalog) {
        this.leadership = leadership;
        this.fleet = fleet;
        this.threads = threads;
        this.catalog = catalog;
        environment = leadership.environment();
        calls = leadership.runs();
        calls.attachJobs(this::resignIfIdle);
    }

    void add(JobLeadership name) {
        name.share(calls);
        names.add(name);
        leadership = name;
    }

    void pin() {
        isPartition = true;
    }

    void add(ScheduledRuns runs) {
        schedules.add(runs);
        dropped.remove(runs.job().id());
    }

    void remove(ScheduledRuns runs, boolean isDropped) {
        schedules.remove(runs);
        if (isDropped) {
            dropped.add(runs.job().id());
        }
    }

    /** Returns whether this instance leads. */
    boolean check() {
        // A schedule keeps its view of the leadership current, also without a thread.
        boolean leads = !leadership.isSuspended()
                && !(schedules.isEmpty() && dropped.isEmpty())
                && (schedules.isEmpty() || names.size() > 1 ? leadership.leading() != null : leadership.leads());
        Reason reason = leads ? reason() : null;
        String obstacle = reason == null ? null : obstacle(reason);
        pendingReason = null;
        if (reason != null && obstacle == null && hasLedLongEnough(reason)) {
            obstacle = move(reason);
        }
        if (obstacle != null && hasPassed(warnedNanos, WARNING_PERIOD)) {
            warnedNanos = environment.nanoTime();
            LOG.warn("{}. It stays here, because {}", reason, obstacle);
        }
        return leads;
    }

    /** Takes the next step of a move. Returns what keeps the job here; null if nothing does. */
    private @Nullable String move(Reason reason) {
        List<String> successors = successors(reason);
        if (reason.cause != Cause.STARVES || threads == null || successors == null) {
            pendingReason = reason;
            resignIfIdle();
            return pendingReason == null ? null : STILL_RUNS;
        } else if (!calls.isIdle()) {
            return STILL_RUNS;
        }
        List<String> free = threads.among(successors, reason.job);
        if (free != null && !free.isEmpty() && calls.tryTransfer()) {
            threads.moved();
            environment.timers().execute(() -> resign(reason, free::contains));
        }
        return free != null && free.isEmpty() ? "no other instance has a free thread" : null;
    }

    private @Nullable Reason reason() {
        for (String job : lacking()) {
            Reason reason = new Reason(job, Cause.UNSCHEDULED);
            List<String> successors = successors(reason);
            if (successors == null ? schedules.isEmpty() : !successors.isEmpty()) {
                return reason;
            }
        }
        for (ScheduledRuns runs : schedules) {
            if (runs.starvedFor().compareTo(LONGEST_STARVATION) >= 0) {
                return new Reason(runs.job().id(), Cause.STARVES);
            } else if (runs.job().queuedFor().compareTo(LONGEST_STARVATION) >= 0) {
                return new Reason(runs.job().id(), Cause.QUEUES);
            }
        }
        return schedules.stream()
                .map(ScheduledRuns::job)
                .filter(job -> job.ownFailures() >= MAX_FAILURES)
                .map(job -> new Reason(job.id(), Cause.FAILS))
                .findFirst()
                .orElse(null);
    }

    /** Returns the jobs of the election that this instance has cancelled, or that only others have. */
    private Set<String> lacking() {
        Set<String> jobs = new TreeSet<>(dropped);
        if (leadership.ledFor().compareTo(LONGEST_START) >= 0) {
            String name = leadership.name(); // the ids are NAME and NAME/METHOD
            catalog.get()
                    .entries()
                    .subMap(name, name + "/" + Character.MAX_VALUE)
                    .forEach((id, entry) -> {
                        if (entry.job().leadership().equals(name) && !entry.isScheduledBy(leadership.self())) {
                            jobs.add(id);
                        }
                    });
        }
        return jobs;
    }

    private @Nullable String obstacle(Reason reason) {
        String unknown = leadership.source() instanceof GroupLeadership ? "its group may have a state machine" : null;
        String fixed = fleet == null ? unknown : fleet.whyFixed(leadership.source());
        if (isPartition || fixed != null) {
            return isPartition ? "its partition is placed by weight. Drain this instance to move it" : fixed;
        }
        List<String> successors = successors(reason);
        return successors != null && successors.isEmpty() ? "no other instance can take it" : null;
    }

    /** Returns those that schedule all jobs of the election, from the next one after this instance on. */
    private @Nullable List<String> successors(Reason reason) {
        List<String> all = fleet == null ? null : fleet.successors(leadership.source());
        if (all == null) {
            return null;
        }
        Map<String, CatalogEntry> entries = catalog.get().entries();
        List<String> jobs = Stream.concat(
                        Stream.of(reason.job),
                        schedules.stream().map(runs -> runs.job().id()))
                .toList();
        return all.stream()
                .filter(other ->
                        jobs.stream().map(entries::get).allMatch(entry -> entry != null && entry.isScheduledBy(other)))
                .sorted(Comparator.comparing((String other) -> other.compareTo(leadership.self()) < 0)
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    private int recentTransfers() {
        return hasPassed(transferredNanos, MEMORY) ? 0 : transfers;
    }

    private boolean hasLedLongEnough(Reason reason) {
        int recent = recentTransfers();
        Duration term = recent == 0
                ? SHORTEST_TERM
                : reason.cause.secondTerm.multipliedBy(1L << Math.min(recent - 1, MAX_DOUBLINGS));
        return (recent == 0 && reason.cause == Cause.UNSCHEDULED)
                || (leadership.ledFor().compareTo(term) >= 0 && hasPassed(transferredNanos, term));
    }

    private boolean hasPassed(long sinceNanos, Duration time) {
        return sinceNanos == 0 || environment.nanoTime() - sinceNanos >= time.toNanos();
    }

    private void resignIfIdle() {
        Reason reason = pendingReason;
        if (reason != null && calls.tryTransfer()) {
            pendingReason = null;
            environment.timers().execute(() -> resign(reason, any -> true));
        }
    }

    private void resign(Reason reason, Predicate<String> canBegin) {
        if (leadership.isSuspended()
                || !(leadership.source().current() instanceof Leadership.Leading)
                || !reason.equals(reason())) {
            reopen(); // the call that has just ended may have succeeded, or have freed the thread
            return;
        }
        transfers = recentTransfers() + 1;
        transferredNanos = environment.nanoTime();
        CompletableFuture<?> transfer =
                releaseAll().thenComposeAsync(all -> transfer(reason, canBegin, all), environment.timers());
        environment
                .timers()
                .orTimeout(transfer, LONGEST_TRANSFER.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((done, failure) -> {
                    reopen();
                    if (threads != null && reason.cause == Cause.STARVES) {
                        threads.moved();
                    }
                    if (failure != null) {
                        LOG.warn(
                                "{}. Its transfer has failed, and is tried again later: {}",
                                reason,
                                String.valueOf(failure));
                    } else {
                        Loggers.log(
                                LOG,
                                reason.cause == Cause.UNSCHEDULED ? Level.INFO : Level.WARN,
                                "{}. Another instance has it now",
                                reason);
                    }
                });
    }

    private CompletableFuture<?> transfer(Reason reason, Predicate<String> canBegin, boolean isStored) {
        if (!isStored) { // the successor would take the last run for lost
            throw new TransferRefusedException("the configuration store has not recorded the last run");
        }
        List<String> successors = successors(reason);
        if (fleet == null || successors == null) {
            return leadership.source().handOver(reason.toString());
        }
        // Any but the preferred one would pass the leadership on.
        return fleet.transfer(
                leadership.source(),
                successors.stream()
                        .filter(canBegin)
                        .max(Comparator.comparingInt(other -> fleet.rank(leadership.source(), other)))
                        .orElseThrow(() -> new TransferRefusedException("no other instance can take it")));
    }

    /**
     * Makes a transfer that was requested from outside.
     *
     * @param notice how long runs may go on, and how long they are awaited after their interrupt
     */
    <T> CompletableFuture<T> afterRuns(Duration notice, Supplier<CompletableFuture<T>> transfer) {
        if (leadership.isSuspended() || calls.isCalledByThisThread()) {
            return transfer.get(); // a stop has waited already, and a run cannot wait for itself
        }
        return leadership
                .whenIdle(Move.TRANSFER, notice)
                .thenRun(() -> calls.setTransferring(true))
                .thenComposeAsync(
                        closed -> leadership.whenEnded(calls.interrupt(Thread.currentThread()), notice),
                        environment.timers())
                .thenComposeAsync(ended -> releaseAll(), environment.timers())
                .thenCompose(stored -> transfer.get())
                .whenComplete((result, failure) -> reopen());
    }

    private CompletableFuture<Boolean> releaseAll() {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
        for (JobLeadership name : names) {
            all = all.thenCombine(name.release(), Boolean::logicalAnd);
        }
        return all;
    }

    private void reopen() {
        calls.setTransferring(false);
        names.forEach(JobLeadership::changed);
    }
}
