package dev.handover.jobs.internal;

import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Enters this instance's jobs into the {@link JobCatalog}, so that other instances can show them, and can tell a
 * removed job from one whose instances are down. Changes that come together share a write. Any thread.
 */
final class JobListing {
    private static final Logger LOG = Loggers.of(JobListing.class);
    private static final Duration GATHERING = Duration.ofMillis(200);
    /** Every instance reads the whole catalog after each write, so a long one gathers its new jobs for longer. */
    private static final int JOBS_PER_GATHERING = 30;

    private static final Duration RETRY = Duration.ofSeconds(5);
    /** Outlasts the day for which the alert rules remember a group. */
    private static final Duration REMOVED_FOR = Duration.ofDays(2);
    /** Leaves room for pauses and for further instances. */
    private static final int MAX_BYTES = RecordStore.MAX_BYTES * 3 / 4;

    private final CatalogStore store;
    private final JobFleet fleet;
    private final Environment environment;
    // Guarded by this:
    private final Map<String, CatalogEntry.Description> own = new TreeMap<>();
    private final Map<String, BooleanSupplier> leading = new TreeMap<>();
    private final Set<String> news = new TreeSet<>();
    private final Map<String, UnaryOperator<ThreadSearch>> searches = new TreeMap<>();
    /** The request that each job has served last. */
    private final Map<String, String> served = new TreeMap<>();
    /** The members at the first listing, each with whether it had one of this instance's jobs. */
    private final Map<String, Boolean> elders = new TreeMap<>();

    private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);
    /** When the next write begins; 0 if none is planned. */
    private long plannedNanos;

    private boolean isFull;
    private boolean closed;

    JobListing(CatalogStore store, JobFleet fleet, Environment environment) {
        this.store = store;
        this.fleet = fleet;
        this.environment = environment;
    }

    CatalogStore store() {
        return store;
    }

    JobFleet fleet() {
        return fleet;
    }

    /** @param leads whether this instance runs the job, so that its settings are the ones to show */
    synchronized void put(CatalogEntry.Description job, BooleanSupplier leads) {
        leading.put(job.id(), leads);
        CatalogEntry listed = store.catalog().entries().get(job.id());
        if (!job.equals(own.put(job.id(), job))
                || listed == null
                || !job.equals(listed.job().in(job.version()))) {
            plan(GATHERING.multipliedBy(1 + own.size() / JOBS_PER_GATHERING));
        }
    }

    synchronized void remove(String id) {
        own.remove(id);
        leading.remove(id);
        served.remove(id);
        plan(GATHERING);
    }

    synchronized void announce(String id) {
        news.add(id);
        plan(GATHERING);
    }

    /** Changes a search. A failed write is not repeated, because its answers would be outdated. */
    synchronized void search(String id, UnaryOperator<ThreadSearch> change) {
        searches.put(id, change);
        plan(GATHERING);
    }

    synchronized void served(String id, String request) {
        if (!request.equals(served.put(id, request))) {
            announce(id);
        }
    }

    /** Corrects the catalog after a restore, or after a restart under the same name with other jobs. */
    synchronized void repair() {
        Set<String> listed = store.catalog().entries().values().stream()
                .filter(entry -> entry.holders().containsKey(fleet.self()))
                .map(entry -> entry.job().id())
                .collect(Collectors.toSet());
        if (!isFull && !listed.equals(own.keySet())) {
            plan(RETRY);
        }
    }

    private synchronized void plan(Duration delay) {
        long nanos = environment.nanoTime() + delay.toNanos();
        if (!closed && (plannedNanos == 0 || nanos < plannedNanos)) {
            plannedNanos = nanos;
            environment.timers().after(delay.toNanos(), TimeUnit.NANOSECONDS, () -> write(nanos));
        }
    }

    private void write(long planned) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Set<String> announced;
        Map<String, UnaryOperator<ThreadSearch>> searched;
        synchronized (this) {
            if (closed || planned != plannedNanos) {
                return;
            }
            plannedNanos = 0;
            if (!writing.isDone()) {
                plan(GATHERING);
                return;
            }
            writing = done;
            announced = Set.copyOf(news);
            news.clear();
            searched = Map.copyOf(searches);
            searches.clear();
        }
        store.change(catalog -> listed(catalog, announced, searched)).whenComplete((nothing, failure) -> {
            if (failure != null) {
                LOG.debug("the jobs of {} are listed later", fleet.self(), failure);
                synchronized (this) {
                    news.addAll(announced);
                    plan(RETRY);
                }
            }
            done.complete(null);
        });
    }

    private synchronized JobCatalog listed(
            JobCatalog before, Set<String> announced, Map<String, UnaryOperator<ThreadSearch>> searched) {
        Set<String> members = fleet.members();
        Instant now = environment.now();
        SortedMap<String, CatalogEntry> all = new TreeMap<>(before.entries());
        own.forEach((id, job) -> all.putIfAbsent(id, CatalogEntry.of(job, now)));
        if (elders.isEmpty() && !own.isEmpty()) {
            members.forEach(member -> elders.put(
                    member,
                    all.values().stream()
                            .anyMatch(entry -> own.containsKey(entry.job().id())
                                    && entry.holders().containsKey(member))));
        }
        all.replaceAll((id, entry) -> {
            CatalogEntry next = held(
                    before.isRemoved(entry, members) ? entry.held(entry.job(), Map.of(), now) : entry,
                    own.get(id),
                    members,
                    now);
            if (next.request() != null && next.request().encode().equals(served.get(id))) {
                next = next.controlled(next.pause(), null);
            }
            next = next.searching(
                    searched.getOrDefault(id, UnaryOperator.identity()).apply(next.search()));
            return announced.contains(id) ? next.announced() : next;
        });
        all.values()
                .removeIf(entry -> entry.pause() == null
                        && entry.holders().isEmpty()
                        && entry.changed().isBefore(now.minus(REMOVED_FOR)));
        return bounded(before, all);
    }

    /** @param job null if this instance does not have it */
    private CatalogEntry held(
            CatalogEntry entry, CatalogEntry.@Nullable Description job, Set<String> members, Instant now) {
        if (job == null && !entry.holders().containsKey(fleet.self())) {
            return entry;
        }
        Map<String, Boolean> holders = new TreeMap<>(entry.holders());
        if (members.contains(fleet.self())) {
            holders.keySet().retainAll(members);
        }
        holders.remove(fleet.self());
        CatalogEntry.Description shown = entry.job();
        if (job != null && !job.records().isEmpty()) {
            boolean applies = !holders.containsValue(true)
                    || leading.getOrDefault(job.id(), () -> false).getAsBoolean();
            shown = applies ? job : shown.in(job.version());
        }
        if (job != null) {
            holders.put(fleet.self(), !job.records().isEmpty());
        }
        return entry.held(shown, holders, now);
    }

    private JobCatalog bounded(JobCatalog before, SortedMap<String, CatalogEntry> all) {
        JobCatalog catalog = new JobCatalog(all);
        if (catalog.encode("").length > MAX_BYTES) {
            all.values()
                    .removeIf(entry -> entry.pause() == null && entry.holders().isEmpty());
        }
        List<String> added = new ArrayList<>(all.keySet());
        added.removeAll(before.entries().keySet());
        boolean wasFull = isFull;
        isFull = false;
        while (!added.isEmpty() && catalog.encode("").length > MAX_BYTES) {
            List<String> dropped = added.subList(added.size() * 9 / 10, added.size());
            dropped.forEach(all::remove);
            dropped.clear();
            isFull = true;
        }
        if (isFull && !wasFull) {
            LOG.warn(
                    "The cluster has more jobs than the {} that it can list. The others run, but operators cannot pause"
                            + " or start them. Let one job do the work of several",
                    all.size());
        }
        return catalog;
    }

    /**
     * Takes this instance out of the catalog at an orderly stop. It stays if no instance has come to replace it, and
     * others go on that never had its jobs: then the workers are down, and no release has removed anything.
     */
    CompletableFuture<?> leave() {
        synchronized (this) {
            Set<String> others = new TreeSet<>(fleet.members());
            others.remove(fleet.self());
            boolean isMissed = elders.keySet().containsAll(others)
                    && others.stream().anyMatch(other -> !elders.getOrDefault(other, true));
            boolean hasNothingToSay = plannedNanos == 0 && (own.isEmpty() || isMissed);
            if (closed || hasNothingToSay) {
                closed = true;
                return CompletableFuture.completedFuture(null);
            }
            closed = true;
            if (!isMissed) {
                own.clear();
            }
        }
        return store.change(catalog -> listed(catalog, Set.of(), Map.of())).exceptionally(failure -> {
            LOG.debug("{} stays in the list of jobs, like an instance that was killed", fleet.self(), failure);
            return null;
        });
    }

    synchronized void close() {
        closed = true;
    }
}
