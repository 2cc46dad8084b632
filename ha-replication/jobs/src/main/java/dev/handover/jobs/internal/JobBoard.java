package dev.handover.jobs.internal;

import dev.handover.Registration;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordStore;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Shows and controls all jobs of a cluster, through any instance. Nothing blocks. Any thread.
 *
 * <p>An action names its job by the id, or by a leadership or method that only one job has. Its future completes when
 * the store has the change. It fails with an {@link IllegalArgumentException} for an unknown name, with an {@link
 * IllegalStateException} if the job's state forbids it, and with an {@link java.io.IOException} without the store.
 */
public final class JobBoard {
    private static final Logger LOG = Loggers.of(JobBoard.class);

    private final @Nullable CatalogStore store;
    private final Environment environment;
    private final Supplier<Set<String>> members;
    private final Predicate<String> hasMembers;
    /** Null for a tool, which knows only the records. */
    private final @Nullable JobFleet fleet;

    private final List<ScheduledRuns> schedules;
    /** The jobs that this instance does not schedule. */
    private final Map<String, ForeignJob> foreign = new ConcurrentHashMap<>();

    JobBoard(
            @Nullable CatalogStore store,
            Environment environment,
            Supplier<Set<String>> members,
            Predicate<String> hasMembers,
            @Nullable JobFleet fleet,
            List<ScheduledRuns> schedules) {
        this.fleet = fleet;
        this.store = store;
        this.environment = environment;
        this.members = members;
        this.hasMembers = hasMembers;
        this.schedules = schedules;
    }

    /** Returns the board of a node, which ends with it. */
    public static JobBoard of(HaNode node) {
        return NodeJobs.of(node).engine().board();
    }

    /** Returns a board for a tool. It is empty until {@link #refresh}. */
    public static JobBoard of(RecordStore records, List<Member> members) {
        Environment environment = Environment.ofHolder(records);
        return new JobBoard(
                new CatalogStore(records, environment),
                environment,
                () -> NodeFleet.names(members),
                group -> NodeFleet.hasMembers(members, group),
                null,
                List.of());
    }

    // ---- status

    private JobCatalog catalog() {
        return store == null ? JobCatalog.EMPTY : store.catalog();
    }

    /** Calls the listener when jobs may have come or gone. It must not block. */
    public Registration onChange(Runnable listener) {
        return store == null ? () -> {} : store.onChange(listener);
    }

    /** Returns all jobs by their ids. Figures of other instances are as old as the last reading. */
    public List<JobStatus> jobs() {
        JobCatalog catalog = catalog();
        Map<String, JobStatus> all = new TreeMap<>();
        schedules.stream()
                .collect(Collectors.groupingBy(runs -> runs.job().id()))
                .forEach((id, own) -> all.put(id, status(own.get(0).job(), own)));
        foreign.keySet()
                .removeIf(id -> all.containsKey(id) || !catalog.entries().containsKey(id));
        catalog.entries().forEach((id, entry) -> all.computeIfAbsent(id, absent -> status(catalog, entry)));
        return List.copyOf(all.values());
    }

    /** Returns one job; null if no job has this id. */
    public @Nullable JobStatus job(String id) {
        List<ScheduledRuns> own = own(id);
        if (!own.isEmpty()) {
            return status(own.get(0).job(), own);
        }
        JobCatalog catalog = catalog();
        CatalogEntry entry = catalog.entries().get(id);
        return entry == null ? null : status(catalog, entry);
    }

    /** Returns the status of a method of this instance, which need not have a schedule. */
    public JobStatus job(Job job) {
        return Objects.requireNonNullElseGet(job(job.id()), () -> status(job, List.of()));
    }

    private List<ScheduledRuns> own(String id) {
        return schedules.stream().filter(runs -> runs.job().id().equals(id)).toList();
    }

    /** Reads all records now. Fails if the store does not answer. */
    public CompletableFuture<List<JobStatus>> refresh() {
        CompletableFuture<Void> read =
                store == null ? CompletableFuture.completedFuture(null) : store.change(catalog -> catalog);
        return ApplicationFutures.of(
                environment,
                read.thenCompose(nothing -> {
                            List<CompletableFuture<?>> readings = new ArrayList<>();
                            schedules.forEach(runs -> readings.add(runs.refresh()));
                            catalog().entries().values().stream()
                                    .filter(entry -> own(entry.job().id()).isEmpty())
                                    .forEach(
                                            entry -> readings.add(foreign(entry).read(entry)));
                            return CompletableFuture.allOf(readings.toArray(CompletableFuture[]::new));
                        })
                        .thenApply(nothing -> jobs()));
    }

    /** Returns the groups that no instance has, because all their jobs were removed. */
    public Set<String> removedGroups() {
        JobCatalog catalog = catalog();
        Set<String> present = members.get();
        Map<String, Boolean> removed = new TreeMap<>();
        catalog.entries()
                .values()
                .forEach(entry ->
                        removed.merge(entry.job().group(), catalog.isRemoved(entry, present), Boolean::logicalAnd));
        removed.entrySet()
                .removeIf(group -> !group.getValue() || group.getKey().isEmpty() || hasMembers.test(group.getKey()));
        return removed.keySet();
    }

    static String describe(List<ScheduledRuns> schedules) {
        return schedules.stream().map(runs -> runs.plan().describe()).collect(Collectors.joining("; "));
    }

    private JobStatus status(Job job, List<ScheduledRuns> own) {
        Job.Status status = job.status();
        RunHistory history = job.history();
        CatalogEntry entry = catalog().entries().get(job.id());
        String hangsOn = fleet == null ? null : fleet.whereRunHangs(job.id());
        var elsewhere = own.stream()
                .flatMap(runs -> Stream.ofNullable(runs.runsElsewhere()))
                .findFirst();
        return new JobStatus(
                job.id(),
                job.leadership().name(),
                job.name(),
                status.leads() || entry == null || entry.job().schedule().isEmpty()
                        ? describe(own)
                        : entry.job().schedule(),
                job.leadership().leader(),
                status.leads(),
                status.runs() || elsewhere.isPresent() || hangsOn != null,
                elsewhere.map(ScheduleRecord.Leader::since).orElseGet(job::runningSince),
                hangsOn,
                status.nextDue(),
                status.overdue(),
                entry == null ? null : entry.pause(),
                entry == null ? null : entry.requestAt(environment.now()),
                false,
                own.isEmpty() ? 0 : history.failures(),
                history.runs(),
                history.last(),
                status.missed(),
                status.failed());
    }

    private JobStatus status(JobCatalog catalog, CatalogEntry entry) {
        Set<String> present = members.get();
        return foreign(entry).status(entry, present, catalog.isRemoved(entry, present), fleet);
    }

    private ForeignJob foreign(CatalogEntry entry) {
        RecordStore records = Objects.requireNonNull(store).records();
        return foreign.compute(
                entry.job().id(),
                (id, known) ->
                        known != null && known.reads(entry) ? known : new ForeignJob(entry, records, environment));
    }

    // ---- actions

    /** Asks the leader for one run, also of a paused job. It follows a run in progress, and lapses after an hour. */
    public CompletableFuture<Void> runNow(String job, String user) {
        JobAction request = new JobAction(user, environment.now());
        return change(job, user + " has asked for a run of", entry -> {
            if (members.get().stream().noneMatch(entry::isScheduledBy)) {
                throw new IllegalStateException(
                        "no running instance schedules " + entry.job().id() + "; start one that does");
            }
            return entry.controlled(entry.pause(), request);
        });
    }

    /** Lets no scheduled run begin until {@link #resume}, and withdraws a request. A run in progress goes on. */
    public CompletableFuture<Void> pause(String job, String user) {
        JobAction pause = new JobAction(user, environment.now());
        return change(
                job,
                user + " has paused",
                entry -> entry.controlled(Objects.requireNonNullElse(entry.pause(), pause), null));
    }

    public CompletableFuture<Void> resume(String job, String user) {
        return change(job, user + " has resumed", entry -> entry.controlled(null, entry.request()));
    }

    /** Declares a job as removed whose last instance was killed. */
    public CompletableFuture<Void> forget(String job, String user) {
        return change(job, user + " has removed", entry -> {
            if (entry.isHeldByAny(members.get())) {
                throw new IllegalStateException(
                        "a running instance has " + entry.job().id() + "; pause it, or deploy a release without it");
            }
            return entry.held(entry.job(), Map.of(), environment.now()).controlled(null, null);
        });
    }

    private CompletableFuture<Void> change(String job, String deed, UnaryOperator<CatalogEntry> change) {
        if (store == null) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "jobs can be controlled only through a running node whose configuration store has records"));
        }
        return ApplicationFutures.of(
                environment,
                store.change(catalog -> catalog.with(change.apply(find(catalog, job))))
                        .thenRun(() -> LOG.info("{} the job {}", deed, job)));
    }

    private static CatalogEntry find(JobCatalog catalog, String job) {
        CatalogEntry exact = catalog.entries().get(job);
        List<CatalogEntry> found = exact != null
                ? List.of(exact)
                : catalog.entries().values().stream()
                        .filter(entry -> entry.job().leadership().equals(job)
                                || entry.job().name().equals(job))
                        .toList();
        if (found.size() == 1) {
            return found.get(0);
        }
        throw new IllegalArgumentException(
                found.isEmpty()
                        ? "there is no job '" + job + "'; the jobs are "
                                + catalog.entries().keySet()
                        : "'" + job + "' means several jobs; name one of "
                                + found.stream().map(entry -> entry.job().id()).toList());
    }
}
