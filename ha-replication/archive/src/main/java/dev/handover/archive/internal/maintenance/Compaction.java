package dev.handover.archive.internal.maintenance;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.Duplicates;
import dev.handover.archive.internal.format.HistoryLink;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.store.NewestStateStore;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Maintains a group's archive in a {@link NewestStateStore}, on the node that uploads. Each run decides from a list of
 * the store alone, and each step is useful by itself, because the node may be replaced at any time. One thread at a
 * time.
 *
 * <p>Between the runs, it checks that the store still has the state. A run replaces what is lost (L8).
 */
final class Compaction {
    /** A snapshot is archived when the log behind the last one has this share of its size, or this many entries. */
    private static final int LOG_SHARE = 4;

    private static final long MAX_ENTRIES = 250_000;
    /** Only smaller objects are merged, because merging sends them over the connection twice more. */
    private static final long SMALL_BYTES = 64 << 10;

    /** The content of some objects is read in one of this many checks. */
    private static final int CHECKS_PER_READ = 3;

    /** After this much log, a check reads nothing: it would delay uploads, and they soon replace the objects anyway. */
    private static final long BUSY_BYTES = 512 << 10;

    private final MaintenanceScheduler scheduler;
    private final ArchiveSource source;
    private final ArchiveStore store;
    private final Completion completion;
    private final MaintenanceScheduler.Reporter reporter;
    private final Scrubber scrubber;

    private long checks;
    /** Whether damage has been reported, and is not mended yet. */
    private boolean isDamaged;

    /** The shortest log that this in-sync replica had in a run. It contains all that the history has inherited. */
    private long inheritedTo = Long.MAX_VALUE;

    Compaction(
            MaintenanceScheduler scheduler,
            ArchiveSource source,
            ArchiveStore store,
            Completion completion,
            Scrubber scrubber,
            MaintenanceScheduler.Reporter reporter) {
        this.scheduler = scheduler;
        this.source = source;
        this.store = store;
        this.completion = completion;
        this.reporter = reporter;
        this.scrubber = scrubber;
    }

    /** Discards what is known, because the history may be another one. */
    void reset() {
        inheritedTo = Long.MAX_VALUE;
        isDamaged = false;
        scheduler.damage(Damage.NONE);
    }

    /** Lists the history and reads a part of it. Requests a run if something is missing or damaged. */
    void check(UUID lineage, Configuration configuration) throws IOException {
        long end = scheduler.archivedTo();
        ArchiveHistory history = ArchiveHistory.list(store, source.group(), lineage);
        if (scheduler.takeBytesSinceCheck() < BUSY_BYTES && ++checks % CHECKS_PER_READ == 0) {
            scrubber.read(history.all(), Set.of());
        }
        boolean isSound = Completion.restorableTo(history) >= end
                && scrubber.damagedAmong(history.all()).isEmpty();
        if (!isSound && lineage.equals(source.storedLineage())) { // the next history deletes this one
            scheduler.requestAgain();
        }
    }

    /** Removes the damaged objects from the list, and reports them or the loss of entries that were archived. */
    private Damage setAside(ArchiveHistory history, long end) throws IOException {
        Damage found = new Damage(scrubber.damagedAmong(history.all()), Map.of());
        // Another node may have merged objects during the listing.
        boolean lacksEntries = scheduler.isRestorable()
                && Completion.restorableTo(history) < end
                && Completion.restorableTo(ArchiveHistory.list(store, source.group(), history.lineage())) < end
                && history.lineage().equals(source.storedLineage());
        history.remove(found.objects());
        scheduler.damage(found);
        if (!isDamaged && (lacksEntries || !found.isEmpty())) {
            isDamaged = true;
            reporter.report(
                    ArchiveStep.DAMAGED,
                    end,
                    !found.isEmpty()
                            ? found.toString()
                            : "the archive is damaged: it had the entries up to " + end + ", and has only those up to "
                                    + Completion.restorableTo(history)
                                    + " now. This node stores them again. Find out what deletes rows of the table");
        }
        return found;
    }

    /** Does all maintenance. */
    void run(UUID lineage, Configuration configuration) throws IOException {
        if (configuration.isInSync(source.self())) {
            inheritedTo = Math.min(inheritedTo, source.lastIndex());
        }
        store.removeAbandoned(); // first, because instances that crash again and again never end an upload
        long end = scheduler.archivedTo();
        List<ArchiveHistory> others = new ArrayList<>(ArchiveHistory.list(store, source.group()));
        ArchiveHistory history = others.stream()
                .filter(one -> one.lineage().equals(lineage))
                .findAny()
                .orElseGet(() -> new ArchiveHistory(source.group(), lineage));
        others.remove(history);

        long wanted = Math.max(Math.max(end, history.archivedTo()), scheduler.neededSnapshot());
        Damage damage = setAside(history, end);
        boolean isWhole = completion.fill(history, configuration, wanted);
        scheduler.listed(history, end);
        if (isWhole && isDamaged) {
            delete(history, damage.objects());
            isDamaged = false;
            scheduler.damage(Damage.NONE);
            reporter.report(ArchiveStep.CAUGHT_UP, end, "what was missing or damaged is archived again");
        }
        if (!isWhole || !removeEarlierHistories(history, others)) {
            scheduler.requestAgain();
        }
        removeOld(history);
        if (archiveSnapshot(history, configuration)) {
            removeOld(history);
        }
        LogMerger merger = new LogMerger(store, KeyRing.NONE, completion.writer(history), new HashSet<>(), SMALL_BYTES);
        merger.merge(history);
        if (scrubber.suspects(merger.damaged())) {
            scheduler.requestAgain();
        }
        scheduler.listed(history, end);
    }

    /**
     * Removes what a restore of the newest state does not need. A history that was replaced keeps its older states,
     * because the next one may begin with one of them and not be archived yet.
     */
    private void removeOld(ArchiveHistory history) throws IOException {
        long base = history.snapshots().isEmpty() ? 0 : history.snapshots().lastKey();
        List<Stored> old = history.all().stream()
                .filter(object -> switch (object.name().kind()) {
                    case SNAPSHOT -> object.name().first() < base;
                    case LOG -> object.name().last() <= base;
                    case MANIFEST -> true;
                })
                .toList();
        if (!old.isEmpty() && history.lineage().equals(source.storedLineage())) {
            delete(history, old);
        }
        Duplicates.resolve(store, history);
        delete(history, history.superseded());
        history.superseded().clear();
    }

    private void delete(ArchiveHistory history, List<Stored> objects) throws IOException {
        for (Stored object : objects) {
            store.delete(object.name().toString());
        }
        history.remove(objects);
    }

    /**
     * Removes the histories that the present one has replaced. Returns false if it is too early for that.
     *
     * <p>The configuration is read after the list was made. If it still has this lineage, no listed history is a later
     * one, however late this node deletes. The epochs protect a history that a restored backup has forgotten.
     */
    private boolean removeEarlierHistories(ArchiveHistory present, List<ArchiveHistory> others) throws IOException {
        if (others.isEmpty()) {
            return true;
        } else if (Completion.restorableTo(present) < Math.max(1, inheritedTo)) {
            return false;
        }
        List<ArchiveHistory> earlier =
                others.stream().filter(other -> other.epoch() < present.epoch()).toList();
        if (!earlier.isEmpty() && present.lineage().equals(source.storedLineage())) {
            for (ArchiveHistory other : earlier) {
                delete(other, other.all());
            }
            for (HistoryLink link : HistoryLink.list(store, source.group())) {
                if (link.epoch() <= present.epoch()) { // a later one may be about to begin
                    store.delete(link.name());
                }
            }
        }
        return true;
    }

    /** Archives a snapshot that saves a restore much work, or that a start needs. Returns whether it did. */
    private boolean archiveSnapshot(ArchiveHistory history, Configuration configuration) throws IOException {
        Repair repair = completion.repair(history, configuration);
        SnapshotInfo newest = repair.newestSnapshot();
        SnapshotInfo chosen =
                newest != null && isWorthIt(history, newest.position().index()) ? newest : repair.missingStart();
        if (chosen == null) {
            return false;
        }
        Stored stored = repair.snapshot(chosen, scheduler::throttles);
        reporter.report(ArchiveStep.SNAPSHOT, chosen.position().index(), "archived with " + stored.bytes() + " bytes");
        return true;
    }

    private static boolean isWorthIt(ArchiveHistory history, long index) {
        Map.Entry<Long, Stored> last = history.snapshots().lastEntry();
        if (last == null) {
            return true;
        }
        long from = last.getKey();
        long logBytes = history.logs().stream()
                .filter(log -> log.name().last() > from && log.name().first() <= index)
                .mapToLong(Stored::bytes)
                .sum();
        return index > from && (LOG_SHARE * logBytes >= last.getValue().bytes() || index - from >= MAX_ENTRIES);
    }
}
