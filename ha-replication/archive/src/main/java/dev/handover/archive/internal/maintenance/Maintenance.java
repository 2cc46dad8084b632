package dev.handover.archive.internal.maintenance;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveAge;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveManifest.Lost;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.Duplicates;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.format.OtherHistory;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.event.HaEvent.ArchiveStep;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Maintains a group's archive, on the node that uploads. It checks that all objects are present and undamaged, replaces
 * and merges objects, and removes old ones. One thread at a time.
 */
final class Maintenance {
    private static final Logger LOG = Loggers.of(Maintenance.class);

    /**
     * Limits of the growing interval at which lost objects are uploaded again, for a store that repeatedly loses
     * objects.
     */
    private static final long MIN_HEAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long MAX_HEAL_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long SMALL_BYTES = 1 << 20;
    private static final long ABANDONED_NANOS = TimeUnit.DAYS.toNanos(1);

    private final Environment environment;
    private final MaintenanceScheduler scheduler;
    private final ArchiveSource source;
    private final ArchiveSettings settings;
    private final KeyRing keys;
    private final ArchiveStore store;
    private final MaintenanceScheduler.Reporter reporter;
    private final LongSupplier clock;
    private final Scrubber scrubber;
    private final KeyRotation rotation;
    private long countedNanos;
    private long healNanos;
    private long healWaitNanos;
    private long abandonedNanos;
    /** The first entry that was ever archived, as far as this node knows. */
    private long firstArchived = Long.MAX_VALUE;

    private Set<String> lost = Set.of();
    /** Names of small objects that could not be read, and therefore are not merged. */
    private final Set<String> unmergeable = new HashSet<>();

    Maintenance(
            Environment environment,
            MaintenanceScheduler scheduler,
            ArchiveSource source,
            ArchiveSettings settings,
            ArchiveStore store,
            KeyCheck keyCheck,
            MaintenanceScheduler.Reporter reporter,
            LongSupplier clock) {
        this.environment = environment;
        this.scheduler = scheduler;
        this.source = source;
        this.settings = settings;
        keys = settings.keys().internals();
        this.store = store;
        this.reporter = reporter;
        this.clock = clock;
        scrubber = new Scrubber(environment, store, keys, keyCheck);
        rotation = new KeyRotation(
                store, keys, settings.retention(), source.group(), source.self().node());
        healNanos = clock.getAsLong();
        abandonedNanos = healNanos;
    }

    /** Records an object that this node has stored. Any thread. */
    void stored(Stored object) {
        scrubber.stored(object);
    }

    /** Discards what is known, because the history is another one or other nodes have uploaded meanwhile. */
    void reset() {
        scrubber.reset();
        lost = Set.of();
        unmergeable.clear();
        rotation.reset();
        firstArchived = Long.MAX_VALUE;
    }

    /** Checks that all objects are present, and reads a small share of them. */
    void spotCheck(UUID current, Configuration configuration) throws IOException {
        Map<String, Stored> young = scrubber.young();
        ArchiveHistory history = ArchiveHistory.list(store, source.group(), current);
        scheduler.others().compare(history, source.lastIndex());
        boolean found = scrubber.read(history.all(), lost);
        scheduler.unreadable(scrubber.obstacle());
        if (found || !scrubber.isAsExpected(young, history.all())) {
            maintain(current, configuration);
        }
    }

    /** Does all maintenance. */
    void maintain(UUID current, Configuration configuration) throws IOException {
        Map<String, Stored> young = scrubber.young();
        long end = scheduler.archivedTo();
        ArchiveHistory history = ArchiveHistory.list(store, source.group(), current);
        List<Stored> listed = history.all();
        Inventory inventory = new Inventory(environment, store, settings, history);
        ArchiveManifest previous = Inventory.newest(store, keys, history);
        long nowNanos = clock.getAsLong();
        ArchiveAge age = age(previous, history, nowNanos);
        Damage found = Damage.of(scrubber.findings(history, previous, young), previous);
        firstArchived = Math.min(firstArchived, first(listed));
        firstArchived = Math.min(firstArchived, first(found.objects()));
        history.remove(found.objects());
        long keptFrom = inventory.leaveOutOld(previous == null ? 0 : previous.keptFrom(), age);
        scheduler.listed(history, end);

        ObjectWriter objects = writer(current);
        Repair repair = new Repair(environment, source, objects, history, configuration);
        report(found.fresh(), end);
        boolean heals = found.fresh().isEmpty() || nowNanos - healNanos >= 0;
        if (heals) {
            heal(history, repair, found.fresh(), keptFrom, end);
        }
        Duplicates.resolve(store, history);
        long renewal = rotation.renew(history, objects, environment.currentTimeMillis());
        LogMerger merger = new LogMerger(store, keys, objects, unmergeable, SMALL_BYTES);
        merger.merge(history);
        Duplicates.resolve(store, history); // merging may have stored an object again

        Damage left = found.unhealed(history, keptFrom, firstArchived, age);
        if (history.logs().isEmpty() && history.snapshots().isEmpty() && left.isEmpty()) {
            return; // nothing was archived yet, so a manifest would suggest a loss
        }
        List<Lost> given =
                heals ? left.lostAt(age) : left.without(found.fresh()).lostAt(age);
        List<OtherHistory> others = others(history, previous, age);
        ArchiveManifest manifest =
                inventory.write(objects, previous, keptFrom, left.objects(), given, age, others, source.otherSite());
        countedNanos = nowNanos;
        inventory.remove(found.superfluous(left));
        inventory.removeOld();
        rotation.report(history);
        scrubber.recorded(young, listed, history.all(), left);
        lost = left.names();
        reportEnd(found.fresh(), left.fresh(), heals, end);
        scheduler.damage(heals ? Damage.shown(manifest) : found.fresh());
        scheduler.listed(history, end);
        if (!heals) {
            scheduler.request(healNanos);
        } else if (!found.fresh().isEmpty()) {
            healed();
        }
        if (renewal != KeyRotation.NEVER) {
            scheduler.request(nowNanos + TimeUnit.MILLISECONDS.toNanos(renewal));
        }
        if (scrubber.suspects(merger.damaged())) {
            scheduler.request(nowNanos);
        }
        removeAbandoned();
    }

    private ObjectWriter writer(UUID current) {
        return new ObjectWriter(
                environment, store, keys, source.group(), current, source.self().node());
    }

    private ArchiveAge age(@Nullable ArchiveManifest previous, ArchiveHistory history, long nowNanos) {
        long passedNanos = scrubber.hasWritten(history.manifests()) ? nowNanos - countedNanos : 0;
        return (previous == null ? ArchiveAge.NEW : previous.age())
                .after(
                        TimeUnit.NANOSECONDS.toMillis(passedNanos),
                        history.archivedTo(),
                        settings.retention().toMillis());
    }

    /** Archives again what is missing or damaged, and a snapshot if one is needed. */
    private void heal(ArchiveHistory history, Repair repair, Damage fresh, long keptFrom, long end) throws IOException {
        repair.replaceSnapshots(fresh.objects());
        repair.fillLog(Math.max(firstArchived, keptFrom + 1), end);
        scheduler.listed(history, end);
        archiveSnapshot(history, repair, end);
        if (!scheduler.isRestorable()) { // there is no snapshot, or none that fits
            repair.fillLog(keptFrom + 1, end);
            scheduler.listed(history, end);
        }
    }

    /** Returns the first entry that these objects contain or follow on from, even if they are missing now. */
    private static long first(List<Stored> objects) {
        long first = Long.MAX_VALUE;
        for (Stored object : objects) {
            ArchiveName name = object.name();
            if (name.kind() != Kind.MANIFEST) {
                first = Math.min(first, name.kind() == Kind.LOG ? name.first() : name.first() + 1);
            }
        }
        return first;
    }

    /** Deletes earlier histories if the present one can replace them. */
    private List<OtherHistory> others(ArchiveHistory history, @Nullable ArchiveManifest previous, ArchiveAge age)
            throws IOException {
        boolean isWhole = !history.ranges().isEmpty() && scheduler.isRestorable();
        return scheduler
                .others()
                .maintain(
                        history,
                        previous == null ? List.of() : previous.others(),
                        age,
                        isWhole ? settings.retention().toMillis() : Long.MAX_VALUE);
    }

    /** Removes once a day what killed processes have left. */
    private void removeAbandoned() {
        long now = clock.getAsLong();
        if (now - abandonedNanos >= 0) {
            abandonedNanos = now + ABANDONED_NANOS;
            try {
                store.removeAbandoned();
            } catch (IOException e) { // unfinished objects only cost a little money
                LOG.warn("what interrupted uploads have left in {} could not be removed", store, e);
            }
        }
    }

    private void report(Damage fresh, long index) {
        if (!fresh.isEmpty()) {
            if (!scheduler.damage().names().containsAll(fresh.names())) {
                reporter.report(ArchiveStep.DAMAGED, index, fresh.toString());
            }
            scheduler.damage(fresh);
        }
    }

    /** Determines when lost objects may be uploaded again. */
    private void healed() {
        long now = clock.getAsLong();
        boolean again = now - healNanos < MAX_HEAL_NANOS;
        healWaitNanos = again ? Math.max(MIN_HEAL_NANOS, Math.min(2 * healWaitNanos, MAX_HEAL_NANOS)) : MIN_HEAL_NANOS;
        healNanos = now + healWaitNanos;
    }

    private void reportEnd(Damage fresh, Damage left, boolean heals, long index) {
        if (!heals || fresh.isEmpty()) {
            return;
        }
        if (left.isEmpty()) {
            reporter.report(ArchiveStep.CAUGHT_UP, index, "what was missing or damaged is archived again");
        } else {
            reporter.report(
                    ArchiveStep.GAP,
                    index,
                    left.findings().get(0) + (left.findings().size() == 1 ? "" : ", and others")
                            + ". This node no longer has what was in it, so some states cannot be restored any more;"
                            + " 'ha-admin archive list' shows those that can");
        }
    }

    private void archiveSnapshot(ArchiveHistory history, Repair repair, long end) throws IOException {
        SnapshotInfo info = repair.newestSnapshot();
        if (info == null) {
            return;
        }
        long index = info.position().index();
        boolean wanted = scheduler.neededSnapshot() > 0 || history.needsSnapshot(info.position());
        if (!wanted || history.snapshots().containsKey(index)) {
            return;
        }
        Stored stored = repair.snapshot(info, () -> scheduler.isRestorable() || !source.isDisposable());
        scheduler.listed(history, end);
        reporter.report(ArchiveStep.SNAPSHOT, index, "archived with " + stored.bytes() + " bytes");
    }
}
