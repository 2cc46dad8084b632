package dev.handover.jobs.internal;

import dev.handover.coordination.RecordStore;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A job that this instance does not schedule, and knows only from the store. Any thread. */
final class ForeignJob {
    private final List<RecordName> names;
    private final List<RecordView> views;
    private final Environment environment;
    /** Since when no instance has been seen to schedule it; null while one does. */
    private volatile @Nullable Instant orphaned;

    ForeignJob(CatalogEntry entry, RecordStore records, Environment environment) {
        this.environment = environment;
        names = entry.job().records();
        views = names.stream()
                .map(name -> new RecordView(records, List.of(name), environment, history -> {}))
                .toList();
    }

    boolean reads(CatalogEntry entry) {
        return names.equals(entry.job().records());
    }

    CompletableFuture<?> read(CatalogEntry entry) {
        return CompletableFuture.allOf(
                views.stream().map(view -> view.read(entry.news())).toArray(CompletableFuture[]::new));
    }

    /**
     * Returns what was last read, and begins another reading if that is old.
     *
     * @param fleet has newer knowledge of runs that hang; null for a tool
     */
    JobStatus status(CatalogEntry entry, Set<String> members, boolean isRemoved, @Nullable JobFleet fleet) {
        Instant now = environment.now();
        boolean isWanted = !isRemoved && entry.pause() == null;
        Instant since = isWanted && !names.isEmpty() && members.stream().noneMatch(entry::isScheduledBy)
                ? Objects.requireNonNullElse(orphaned, now)
                : null;
        orphaned = since;
        views.forEach(view -> view.update(entry.news(), false));
        RunHistory history = RunHistory.NONE;
        String leader = null;
        ScheduleRecord.Leader runs = null;
        String hangsOn = fleet == null ? null : fleet.whereRunHangs(entry.job().id());
        Instant due = null;
        Duration overdue = since == null ? Duration.ZERO : Duration.between(since, now);
        for (RecordView.Seen seen :
                views.stream().map(RecordView::seen).filter(Objects::nonNull).toList()) {
            ScheduleRecord record = seen.record();
            history = history.merge(record.history());
            boolean isLed = !isRemoved && members.contains(record.leader().name());
            leader = isLed ? record.leader().name() : leader;
            runs = isLed && record.showsRun() ? record.leader() : runs;
            hangsOn = fleet == null && isLed && record.leader().lingers() ? leader : hangsOn;
            Instant next = record.next();
            if (isWanted && next != null && (due == null || next.isBefore(due))) {
                due = next;
                // A scheduler that does not write here follows another leader, and reports the delay itself.
                overdue = since != null || (isLed && record.leader().hasLongRun())
                        ? Duration.between(next, now)
                        : Duration.between(next, isLed ? seen.time() : next);
            }
        }
        CatalogEntry.Description job = entry.job();
        return new JobStatus(
                job.id(),
                job.leadership(),
                job.name(),
                job.schedule(),
                leader,
                false,
                runs != null || hangsOn != null,
                runs == null ? null : runs.since(),
                hangsOn,
                due,
                overdue.isNegative() ? Duration.ZERO : overdue,
                entry.pause(),
                entry.requestAt(now),
                isRemoved,
                isRemoved ? 0 : history.failures(),
                history.runs(),
                history.last(),
                0,
                0);
    }
}
