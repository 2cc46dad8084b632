package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupLeadership;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The scheduled jobs of one instance, whether annotations or {@link dev.handover.jobs.Jobs} have added them. One timer
 * supervises all of them, because the application's scheduler may be what hangs. Any thread.
 */
public final class JobEngine implements Registration {
    private static final Logger LOG = Loggers.of(JobEngine.class);
    private static final Duration WHILE_MOVING = Duration.ofSeconds(1);
    private static final Duration WHILE_LEADING = Duration.ofSeconds(5);
    private static final Duration WHILE_FOLLOWING = Duration.ofSeconds(15);

    /** Why a schedule ends. */
    public enum End {
        /** The instance stops. */
        STOPPED,
        /** The application no longer wants it on this instance. */
        CANCELLED,
        /** The application still has the job, so it is overdue if no instance schedules it. */
        SUSPENDED
    }

    private final Environment environment;
    private final @Nullable JobFleet fleet;
    private final @Nullable JobListing listing;
    private final @Nullable FreeThreads threads;
    private final JobBoard board;
    private final List<ScheduledRuns> schedules = new CopyOnWriteArrayList<>();
    /** Closed schedules whose last run or write may still be under way. */
    private final List<ScheduledRuns> ending = new CopyOnWriteArrayList<>();

    private volatile String defaultVersion = "";

    // Guarded by this:
    private final Map<Object, Resignation> elections = new LinkedHashMap<>();
    private @Nullable JobCatalog seen;
    private Registration watch = () -> {};
    private @Nullable CompletableFuture<Boolean> supervision;
    private boolean closed;

    /** Creates the engine of an application without a node, which has no catalog. */
    public JobEngine(Environment environment) {
        this(environment, null, null);
    }

    private JobEngine(Environment environment, @Nullable JobFleet fleet, @Nullable JobListing listing) {
        this.environment = environment;
        this.fleet = fleet;
        this.listing = listing;
        threads = listing == null ? null : new FreeThreads(listing, environment);
        board = newBoard();
    }

    /** Creates the engine of a member of a cluster, and begins to watch the catalog. */
    public static JobEngine start(Environment environment, JobFleet fleet, RecordStore records) {
        CatalogStore store = new CatalogStore(records, environment);
        JobEngine engine = new JobEngine(environment, fleet, new JobListing(store, fleet, environment));
        store.onChange(() -> environment.timers().execute(engine::catalogChanged));
        engine.watch = store.watch();
        return engine;
    }

    public JobBoard board() {
        return board;
    }

    private JobBoard newBoard() {
        return fleet == null || listing == null
                ? new JobBoard(null, environment, Set::of, group -> true, null, schedules)
                : new JobBoard(listing.store(), environment, fleet::members, fleet::hasMembers, fleet, schedules);
    }

    /** Sets the version of the application, for a node that announces none. */
    public void defaultVersion(String version) {
        defaultVersion = version;
    }

    private String version() {
        String announced = fleet == null ? "" : fleet.version();
        return announced.isEmpty() ? defaultVersion : announced;
    }

    private JobCatalog catalog() {
        return listing == null ? JobCatalog.EMPTY : listing.store().catalog();
    }

    /** Adds a leadership, before its first call. */
    public synchronized void add(JobLeadership leadership) {
        election(leadership).add(leadership);
    }

    /** Keeps jobs from moving the leadership of a partition. */
    public synchronized void pin(JobLeadership partition) {
        election(partition).pin();
    }

    private Resignation election(JobLeadership leadership) {
        String group = group(leadership);
        return elections.computeIfAbsent(
                group.isEmpty() ? leadership.source() : group,
                key -> new Resignation(leadership, fleet, threads, this::catalog));
    }

    private static String group(JobLeadership leadership) {
        return leadership.source() instanceof GroupLeadership group
                ? group.internals().log().group().value()
                : "";
    }

    synchronized @Nullable Resignation electionOf(String group) {
        return elections.get(group);
    }

    /** Notes that the application has a job which this instance leaves to others. */
    public synchronized void expect(String leadership, String name) {
        if (listing != null) {
            listing.put(new CatalogEntry.Description(leadership, name, "", "", version(), List.of()), () -> false);
        }
    }

    /** Runs a job by this plan, in turn with the other instances that do the same. */
    public Scheduled schedule(Job job, JobPlan plan, JobRunner runner) {
        String id = job.id();
        JobControls controls = new JobControls(
                listing,
                id,
                environment,
                () -> of(id).allMatch(other -> other.plan().key().compareTo(plan.key()) >= 0),
                () -> describe(job));
        ScheduledRuns runs = new ScheduledRuns(job, plan, runner, controls, () -> ending.stream()
                .allMatch(other -> !other.job().id().equals(id) || other.hasEnded()));
        synchronized (this) {
            if (closed) {
                throw new ReplicaClosedException(id + " cannot be scheduled, because this instance has stopped");
            }
            job.add(runs, this::version);
            schedules.add(runs);
            election(job.leadership()).add(runs);
            list(job, End.CANCELLED);
            logPause(id, null, pause(seen, id));
            if (supervision == null) {
                superviseAfter(WHILE_LEADING);
            }
        }
        runs.wake();
        return new Scheduled(runs);
    }

    private Stream<ScheduledRuns> of(String id) {
        return schedules.stream().filter(runs -> runs.job().id().equals(id));
    }

    private synchronized void describe(Job job) {
        if (of(job.id()).findAny().isPresent()) {
            list(job, End.SUSPENDED);
        }
    }

    private void list(Job job, End ifUnscheduled) {
        List<ScheduledRuns> own = of(job.id()).toList();
        if (listing != null && own.isEmpty() && ifUnscheduled == End.CANCELLED) {
            listing.remove(job.id());
        } else if (listing != null) {
            listing.put(
                    new CatalogEntry.Description(
                            job.leadership().name(),
                            job.name(),
                            fleet != null && fleet.whyFixed(job.leadership().source()) == null
                                    ? group(job.leadership())
                                    : "",
                            JobBoard.describe(own),
                            version(),
                            own.stream().map(ScheduledRuns::name).toList()),
                    job.leadership()::leads);
        }
    }

    /** One schedule on this instance. */
    public final class Scheduled {
        private final ScheduledRuns runs;

        private Scheduled(ScheduledRuns runs) {
            this.runs = runs;
        }

        /** Returns null if the time is not known here. */
        public @Nullable Instant nextDue() {
            return runs.nextDue();
        }

        /** Begins no further run. One that has begun goes on. Only the first call counts. */
        public void end(End why) {
            runs.close(why == End.CANCELLED);
            synchronized (JobEngine.this) {
                if (!schedules.remove(runs)) {
                    return;
                }
                ending.add(runs);
                election(runs.job().leadership())
                        .remove(
                                runs,
                                why != End.STOPPED
                                        && of(runs.job().id()).findAny().isEmpty());
                if (why != End.STOPPED) {
                    list(runs.job(), why);
                }
            }
        }
    }

    private void catalogChanged() {
        JobCatalog before;
        JobCatalog now;
        synchronized (this) {
            before = seen;
            now = catalog();
            seen = now;
        }
        Objects.requireNonNull(listing).repair();
        for (ScheduledRuns runs : schedules) {
            String id = runs.job().id();
            if (before == null
                    || !Objects.equals(before.entries().get(id), now.entries().get(id))) {
                runs.wake();
            }
        }
        schedules.stream()
                .map(runs -> runs.job().id())
                .distinct()
                .forEach(id -> logPause(id, pause(before, id), pause(now, id)));
    }

    private static @Nullable JobAction pause(@Nullable JobCatalog catalog, String id) {
        CatalogEntry entry = catalog == null ? null : catalog.entries().get(id);
        return entry == null ? null : entry.pause();
    }

    private static void logPause(String id, @Nullable JobAction before, @Nullable JobAction now) {
        if (now != null && !now.equals(before)) {
            LOG.info("{} is paused by {} since {}", id, now.user(), now.time());
        } else if (now == null && before != null) {
            LOG.info("{} is resumed", id);
        }
    }

    private synchronized void superviseAfter(Duration time) {
        if (!closed) {
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            supervision = next;
            next.thenRun(this::supervise);
            environment.timers().completeOnTimeout(next, true, time.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    private void supervise() {
        boolean leads = false;
        try {
            for (ScheduledRuns runs : ending) {
                runs.observe();
                if (runs.hasEnded()) {
                    runs.job().remove(runs);
                    ending.remove(runs);
                }
            }
            for (ScheduledRuns runs : schedules) {
                if (runs.lateness().toSeconds() > 0) {
                    runs.observe();
                }
            }
            for (Resignation election : elections()) {
                leads |= election.check();
            }
        } catch (RuntimeException e) {
            LOG.error("the supervision of the jobs has failed, and is repeated", e);
        } finally {
            Duration usual = leads ? WHILE_LEADING : WHILE_FOLLOWING;
            superviseAfter(threads != null && threads.isMoving() ? WHILE_MOVING : usual);
        }
    }

    private synchronized List<Resignation> elections() {
        return List.copyOf(elections.values());
    }

    /** Notes an orderly stop in the catalog. Never fails. */
    public CompletableFuture<?> leave() {
        return listing == null ? CompletableFuture.completedFuture(null) : listing.leave();
    }

    @Override
    public synchronized void close() {
        closed = true;
        watch.close();
        if (listing != null) {
            listing.close();
        }
        if (supervision != null) {
            supervision.cancel(false);
        }
    }
}
