package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.leadership.Leadership;
import dev.handover.leadership.LeadershipSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.LingeringRuns;
import dev.handover.replication.internal.runs.Move;
import dev.handover.replication.internal.runs.Move.Calls;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A leadership as its jobs see it. It tells "no leader" from "another leader", lets calls wait for an election, and
 * ends the calls before a stop transfers it. Any thread.
 */
public final class JobLeadership {
    private static final Logger LOG = Loggers.of(JobLeadership.class);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long SLOW_ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration FAILOVER_WAIT = Duration.ofSeconds(5);
    private static final Duration START_WAIT = Duration.ofSeconds(15);
    /** Outlasts the restart of a group whose disposable instances were all killed. */
    private static final Duration RESTART_WAIT = Duration.ofMinutes(1);

    private static final String CUT = "{}: the stop interrupts a run after its grace period of {}. To let it finish,"
            + " raise handover.job-grace-period (in plain Java, jobGracePeriod), and your platform's time for a stop";
    private static final String OUTLASTS = "A job of '{}' has not returned within {} of its interrupt, and the next"
            + " leader waits for it. Let it end on an interrupt or check Leading.isValid() between its steps, or"
            + " raise handover.job-grace-period (in plain Java, jobGracePeriod)";

    /**
     * The last other leader that this instance has followed.
     *
     * @param until when this instance first saw that it no longer leads; null while it does
     */
    record Predecessor(String name, @Nullable Instant until) {}

    private final String name;
    private final LeadershipSource source;
    private final String self;
    private final BooleanSupplier followsLeader;
    private final Environment environment;

    /** Null without a node. */
    private final @Nullable LingeringRuns lingering;

    private final long createdNanos;
    private final List<Job> jobs = new CopyOnWriteArrayList<>();

    /** Grows when a suspension begins and when it ends, so it is odd during one. */
    private final AtomicInteger phase = new AtomicInteger();
    /** Since when calls have waited for a confirmation; 0 if the last one got it. */
    private final AtomicLong doubtedNanos = new AtomicLong();

    private volatile ElectionRuns runs;
    private volatile boolean isDraining;
    // Guarded by this:
    private @Nullable Predecessor predecessor;
    /** The last leader that was seen, which may be this instance. */
    private @Nullable String lastLeader;
    /** When this instance first saw that there is no leader; 0 while there is one. */
    private long vacantNanos;
    /** When the first call began to wait for a leader; 0 if none has since the last leader. */
    private long awaitedNanos;
    /** When this instance first saw that it leads; 0 while it does not. */
    private long ledNanos;

    /**
     * @param self the name by which followers know this instance; empty if it is unknown
     * @param followsLeader whether another instance leads, and is not known to be gone
     * @param node null if no node knows these runs
     */
    public JobLeadership(
            String name,
            LeadershipSource source,
            String self,
            BooleanSupplier followsLeader,
            Environment environment,
            @Nullable HaNode node) {
        Object election = source instanceof GroupLeadership group
                ? group.internals().log().group()
                : source;
        runs = node == null
                ? new ElectionRuns(environment)
                : node.internals().runs().of(election);
        lingering = node == null ? null : node.internals().jobs().lingering();
        this.name = name;
        this.source = source;
        this.self = self;
        this.followsLeader = followsLeader;
        this.environment = environment;
        createdNanos = environment.nanoTime();
    }

    /**
     * Returns the view of a source that is not the group of a known node.
     *
     * @param node the one whose colour decides where this source may lead; null if none does
     */
    public static JobLeadership of(
            String name, LeadershipSource source, Environment environment, @Nullable HaNode node) {
        BooleanSupplier follows = () -> source.current() instanceof Leadership.Following now && now.leader() != null;
        return new JobLeadership(name, source, "", follows, environment, node);
    }

    /** Returns the view of a group. A leader on the other site counts as one, and a leader that is gone does not. */
    public static JobLeadership of(String name, GroupLeadership source, HaNode node) {
        ReplicatedLog log = source.internals().log();
        BooleanSupplier follows = () -> {
            GroupStatus before = log.status();
            return !before.role().leads()
                    && node.isConnectedWithLeader(log.group())
                    && !log.status().role().leads();
        };
        return new JobLeadership(
                name, source, node.id().value(), follows, node.internals().environment(), node);
    }

    public String name() {
        return name;
    }

    public LeadershipSource source() {
        return source;
    }

    /** Returns the patience of the group; zero if there is none. */
    public Duration patience() {
        return source instanceof GroupLeadership group ? group.patience() : Duration.ZERO;
    }

    /** Returns whether this instance has a colour that is not live. */
    boolean isHeldBack() {
        return source instanceof GroupLeadership group && group.internals().isHeldBack();
    }

    String self() {
        return self;
    }

    Environment environment() {
        return environment;
    }

    ElectionRuns runs() {
        return runs;
    }

    /** Notes a message listener that consumes only while this instance leads. */
    public void addListener(String listener) {
        runs.dependents().add(listener);
    }

    void add(Job job) {
        runs.dependents().add(job.name());
        jobs.add(job);
    }

    void remove(Job job) {
        jobs.remove(job);
    }

    /** Sets the runs of an election that has several names, before the first call. */
    void share(ElectionRuns shared) {
        runs = shared;
    }

    // ---- who leads

    /** Lets the jobs check their runs now, because the leadership may have changed. */
    public void changed() {
        leading();
        jobs.forEach(Job::changed);
    }

    /** Returns the unconfirmed leadership, which a stop makes invalid; null if this instance does not lead. */
    Leadership.@Nullable Leading leading() {
        int begun = phase.get();
        Leadership now = source.current();
        if (runs.isTransferring() && now instanceof Leadership.Leading) {
            now = new Leadership.Unsure(environment.now(), name + " is being transferred");
        }
        note(now, !(now instanceof Leadership.Leading) && followsLeader.getAsBoolean());
        return now instanceof Leadership.Leading leading
                ? new Leadership.Leading(
                        leading.epoch(), () -> (begun & 1) == 0 && leading.isValid() && phase.get() == begun)
                : null;
    }

    private synchronized void note(Leadership now, boolean follows) {
        boolean leads = now instanceof Leadership.Leading;
        Predecessor last = predecessor;
        if (follows) {
            String leader = now instanceof Leadership.Following following ? following.leader() : null;
            predecessor = new Predecessor(Objects.requireNonNullElse(leader, "the other site"), null);
        } else if (last != null && last.until == null) {
            predecessor = new Predecessor(last.name, environment.now());
        }
        if (leads != (ledNanos != 0)) {
            ledNanos = leads ? environment.nanoTime() : 0;
        }
        if (leads || follows) {
            lastLeader = leads ? self : Objects.requireNonNull(predecessor).name;
            vacantNanos = 0;
            awaitedNanos = 0;
        } else if (vacantNanos == 0) {
            vacantNanos = environment.nanoTime();
        }
    }

    /** Returns for how long this instance has had jobs of this name. */
    Duration age() {
        return Duration.ofNanos(environment.nanoTime() - createdNanos);
    }

    /** Returns who led at the last call of {@link #leading}; null if none did, or its name is unknown. */
    synchronized @Nullable String leader() {
        return vacantNanos != 0 || "".equals(lastLeader) ? null : lastLeader;
    }

    synchronized @Nullable Predecessor predecessor() {
        return predecessor;
    }

    /** Returns whether there was no leader at the last call of {@link #leading}. */
    synchronized boolean isVacant() {
        return vacantNanos != 0;
    }

    /** Returns whether this instance led at the last call of {@link #leading}. */
    synchronized boolean leads() {
        return ledNanos != 0;
    }

    /** Returns for how long this instance has led; zero if it does not. */
    synchronized Duration ledFor() {
        return Duration.ofNanos(ledNanos == 0 ? 0 : environment.nanoTime() - ledNanos);
    }

    /**
     * Waits while no instance leads. All calls of one vacancy share one limit, so that they do not pile up in an
     * outage. An interrupt ends the wait and stays pending.
     */
    public void awaitLeader() {
        while (leading() == null && !isSuspended() && !Thread.currentThread().isInterrupted() && mayWait()) {
            environment.park(POLL_NANOS);
        }
    }

    /**
     * Returns whether the leadership is valid. It asks again while other replicas are slow to answer, with one limit
     * for all calls, as in a vacancy.
     */
    boolean awaitConfirmation(Leadership.Leading leading) {
        for (long askedNanos = environment.nanoTime(); !leading.isValid(); askedNanos = environment.nanoTime()) {
            long nowNanos = environment.nanoTime();
            if (nowNanos - askedNanos < SLOW_ANSWER_NANOS) {
                return false;
            }
            doubtedNanos.compareAndSet(0, askedNanos);
            long sinceNanos = doubtedNanos.get();
            if (sinceNanos != 0 && nowNanos - sinceNanos >= FAILOVER_WAIT.toNanos()) {
                return false;
            }
        }
        doubtedNanos.set(0);
        return true;
    }

    private synchronized boolean mayWait() {
        if (vacantNanos == 0) {
            return false;
        }
        if (awaitedNanos == 0) {
            awaitedNanos = environment.nanoTime();
        }
        Duration patience = patience();
        Duration atStart = patience.isZero() ? START_WAIT : RESTART_WAIT;
        Duration limit = (lastLeader != null ? FAILOVER_WAIT : atStart).plus(patience);
        return environment.nanoTime() - awaitedNanos < limit.toNanos();
    }

    // ---- calls and stops

    /**
     * Lets a stop and the next leader wait for asynchronous work until the registration is closed. The caller checks
     * its leadership afterwards.
     *
     * @param interrupt asks the work to end; may be run after it has ended
     */
    public Registration begin(Runnable interrupt) {
        return showToReplica(runs.begin(interrupt));
    }

    /** Counts a call on this thread, as {@link ElectionRuns} describes; null if it must not begin. */
    ElectionRuns.@Nullable Run begin(Calls kind, Job job, boolean continues, Runnable interrupt) {
        ElectionRuns.Run run = runs.begin(kind, job.id(), continues, interrupt);
        return run == null ? null : showToReplica(run);
    }

    /** The replica of an unknown node does not share these runs, and must keep its next leader waiting, too. */
    private ElectionRuns.Run showToReplica(ElectionRuns.Run run) {
        if (lingering == null && source instanceof GroupLeadership group) {
            run.ended().thenRun(group.internals().beginWork()::close);
        }
        return run;
    }

    /** Lets other instances wait for a run that outlasts this leadership. */
    void watch(ElectionRuns.Run run, Leadership.Leading leading) {
        if (lingering != null) {
            lingering.watch(run, () -> !leading.equals(leading()));
        }
    }

    /** Returns whether a former leader still executes a run of this job. */
    boolean lingersElsewhere(Job job) {
        return lingering != null && lingering.isElsewhere(job.id());
    }

    /** Returns whether a schedule may begin its next run here. */
    boolean permitsRun(Job job) {
        return runs.admits(Calls.TICKS) && !lingersElsewhere(job);
    }

    /** Completes when the present calls that the move waits for have ended, or with false after this time. */
    public CompletableFuture<Boolean> whenIdle(Move move, Duration limit) {
        return whenEnded(runs.awaited(move, Thread.currentThread()), limit);
    }

    CompletableFuture<Boolean> whenEnded(List<ElectionRuns.Run> calls, Duration limit) {
        return within(limit, calls.stream().map(ElectionRuns.Run::ended).toList());
    }

    /** Completes when the present calls on other threads have ended, however long that takes. */
    public CompletableFuture<Void> whenReturned() {
        return ElectionRuns.whenEnded(runs.awaited(Move.TRANSFER, Thread.currentThread()));
    }

    /** Returns whether a stop is in progress. */
    public boolean isSuspended() {
        return (phase.get() & 1) != 0;
    }

    /**
     * Makes the leadership invalid until {@link #resume}, and ends its calls.
     *
     * @param grace how long calls may go on before they are interrupted
     * @param sooner ends the grace period early
     * @param limit how long to wait for them after that
     * @return completes when the leadership can be transferred
     */
    public CompletableFuture<?> suspend(Duration grace, CompletableFuture<?> sooner, Duration limit) {
        Thread stopper = Thread.currentThread();
        isDraining = true;
        phase.updateAndGet(now -> now | 1);
        return CompletableFuture.anyOf(whenIdle(Move.TRANSFER, grace), sooner)
                .thenCompose(over -> {
                    isDraining = false;
                    runs.awaited(Move.STOP, stopper).stream()
                            .filter(run -> !Boolean.TRUE.equals(over))
                            .map(ElectionRuns.Run::job)
                            .distinct()
                            .forEach(job -> LOG.warn(CUT, job, JobPlan.text(grace)));
                    return whenEnded(runs.interrupt(stopper), limit);
                })
                .thenCompose(hasEnded -> {
                    if (!hasEnded) {
                        LOG.warn(OUTLASTS, name, limit);
                    }
                    return release();
                });
    }

    /** Lets the schedules store what the next leader must know. Completes with false if that takes too long. */
    CompletableFuture<Boolean> release() {
        return within(ScheduleStore.USUAL_WAIT, jobs.stream().map(Job::release).toList());
    }

    /** Returns whether a stop lets calls finish, which may make further ones on other threads. */
    boolean isDraining() {
        return isDraining;
    }

    /** Completes with true when all have, or with false after this time. */
    CompletableFuture<Boolean> within(Duration time, List<? extends CompletableFuture<?>> all) {
        CompletableFuture<Boolean> done =
                CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenApply(nothing -> true);
        return environment
                .timers()
                .completeOnTimeout(done, false, TimeUnit.NANOSECONDS.convert(time), TimeUnit.NANOSECONDS);
    }

    /** Lets new calls run again, if this instance still leads. Earlier ones stay invalid: they may have given up. */
    public void resume() {
        phase.updateAndGet(now -> now + (now & 1));
        changed();
    }
}
