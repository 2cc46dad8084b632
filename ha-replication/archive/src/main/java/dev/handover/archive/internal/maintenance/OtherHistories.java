package dev.handover.archive.internal.maintenance;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveAge;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.archive.internal.format.OtherHistory;
import dev.handover.archive.internal.format.OtherHistory.End;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.event.HaEvent.ArchiveStep;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The other histories of a group in the same place. Most ended before the present one began, with a restore or a forced
 * recovery. They are deleted after the retention. If objects are still added to a history, another cluster archives
 * there, for example a copy that was restored from this archive with all of its settings. That is reported, and such a
 * history is never deleted. A disposable instance that was cut off can also add to the history that it has
 * known. That is not reported.
 *
 * <p>{@link #shared} is called by any thread, other methods by one thread at a time.
 */
final class OtherHistories {
    /**
     * Minimum age before a history counts as ended. A group without writes gets a manifest only once a day, so a
     * shorter silence proves nothing.
     */
    static final long MIN_MILLIS = TimeUnit.DAYS.toMillis(7);

    /** Interval while there are other histories and it is not known yet whether they have ended. */
    private static final long SOON_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SOON_FOR_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** Another cluster is no longer reported after this time without a new object. */
    private static final long FORGET_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ArchiveStore store;
    private final ArchiveSource source;
    private final GroupId group;
    private final MaintenanceScheduler.Reporter reporter;
    private final Map<UUID, End> ends = new TreeMap<>();
    /** Time when objects were last seen to be added, for each history that has grown. */
    private final Map<UUID, Long> grownNanos = new HashMap<>();

    /** Describes what another cluster has archived in the present history itself; empty if nothing. */
    private String copied = "";

    private boolean looked;
    private long sinceNanos;
    private long sinceMillis;
    private volatile long nextNanos;
    private volatile String shared = "";

    OtherHistories(ArchiveStore store, ArchiveSource source, MaintenanceScheduler.Reporter reporter, long nowNanos) {
        this.store = store;
        this.source = source;
        group = source.group();
        this.reporter = reporter;
        nextNanos = nowNanos;
    }

    /**
     * Starts again, because this node begins to archive, or archives another history. Earlier growth has no meaning
     * then.
     */
    void reset(long nowNanos, long nowMillis) {
        sinceMillis = nowMillis;
        ends.clear();
        grownNanos.clear();
        looked = false;
        copied = "";
        shared = "";
        nextNanos = nowNanos;
    }

    /** Returns which other cluster archives in the same place; empty if none is known. */
    String shared() {
        return shared;
    }

    /** Returns whether {@link #checkForNewObjects} should be called. Any thread. */
    boolean isDue(long nowNanos) {
        return nowNanos - nextNanos >= 0;
    }

    /** Checks whether objects were added to other histories. */
    void checkForNewObjects(UUID present, long archivedTo, long nowNanos) throws IOException {
        nextNanos = nowNanos + EVERY_NANOS;
        Set<UUID> all = lineages(present);
        ends.keySet().retainAll(all);
        grownNanos.keySet().retainAll(all);
        for (UUID lineage : all) {
            End before = ends.get(lineage);
            End now = end(lineage, before == null ? End.NONE : before);
            if (looked && now.isBehind(before == null ? End.NONE : before) && !isLateAddition(now)) {
                if (mayBeReplaced(present)) {
                    break; // the next look sees the same growth
                }
                grownNanos.put(lineage, nowNanos);
            }
            ends.put(lineage, now);
        }
        if (!looked) {
            looked = true;
            sinceNanos = nowNanos;
        }
        grownNanos.values().removeIf(last -> nowNanos - last > FORGET_NANOS);
        report(present, archivedTo);
        if (!all.isEmpty() && nowNanos - sinceNanos < SOON_FOR_NANOS) {
            nextNanos = nowNanos + SOON_NANOS;
        }
    }

    /** A disposable instance that was cut off can upload late, but commits nothing after a later history has begun. */
    private boolean isLateAddition(End end) {
        Configuration own = source.configuration();
        return source.isDisposable() && own != null && end.epoch() < own.epoch() && end.timeMillis() < sinceMillis;
    }

    /**
     * Checks whether the present history has entries that this cluster never had. A copied cluster has the same history
     * if the configuration store's data was copied, too. The cluster with fewer entries notices it.
     *
     * @param lastIndex last index of this in-sync replica, read after the history was listed
     */
    void compare(ArchiveHistory present, long lastIndex) {
        boolean isAhead = present.archivedTo() > lastIndex;
        if (lastIndex == Long.MAX_VALUE || (isAhead && mayBeReplaced(present.lineage()))) {
            return; // without a leader or the database nothing is learned, so an earlier report stays
        }
        copied = !isAhead
                ? ""
                : "another cluster archives the same history of group " + group
                        + " in the same place: it has entries up to "
                        + present.archivedTo() + ", and this cluster only up to " + lastIndex
                        + ". One of the two is a copy"
                        + " with the data of the configuration store. Give the copy an archive of its own at once (another"
                        + " directory, bucket or prefix): a restore cannot tell their entries apart";
        report(present.lineage(), lastIndex);
    }

    /** A disposable instance that is cut off does not know whether others have continued its group. */
    private boolean mayBeReplaced(UUID present) {
        try {
            return source.isDisposable() && !present.equals(source.storedLineage());
        } catch (IOException e) {
            return true; // the node reports the outage of the store, and the next check decides
        }
    }

    private void report(UUID present, long archivedTo) {
        boolean was = !shared.isEmpty();
        shared = !copied.isEmpty() ? copied : grownNanos.isEmpty() ? "" : describe(present);
        if (!was && !shared.isEmpty()) {
            reporter.report(ArchiveStep.SHARED, archivedTo, shared);
        } else if (was && shared.isEmpty()) {
            reporter.report(ArchiveStep.UNSHARED, archivedTo, "no other cluster adds to the group's archive any more");
        }
    }

    private String describe(UUID present) {
        UUID other = grownNanos.keySet().iterator().next();
        return "another cluster archives a group " + group + " in the same place: history " + other + " grows beside "
                + present + ", the one of this cluster. Give one of the two clusters an archive of its own"
                + " (another directory, bucket or prefix), and restart its nodes";
    }

    /**
     * Deletes the histories that have ended, and returns what the next manifest has to remember of the others.
     *
     * @param before what the last manifest remembers
     * @param age age of the present history
     * @param retentionMillis how long they are kept; {@link Long#MAX_VALUE} if nothing may be deleted now
     */
    List<OtherHistory> maintain(ArchiveHistory present, List<OtherHistory> before, ArchiveAge age, long retentionMillis)
            throws IOException {
        Map<UUID, OtherHistory> known = new HashMap<>();
        before.forEach(one -> known.put(one.lineage(), one));
        List<OtherHistory> others = new ArrayList<>();
        for (UUID lineage : lineages(present.lineage())) {
            End end = end(lineage, End.NONE);
            OtherHistory last = known.get(lineage);
            OtherHistory now = last == null || end.isBehind(last.end())
                    ? new OtherHistory(lineage, end, age.millis(), last != null)
                    : last;
            boolean ended = !now.grown()
                    && end.epoch()
                            < present.epoch() // otherwise this node belongs to the older one, and does not know it yet
                    && age.millis() - now.sinceMillis() >= Math.max(retentionMillis, MIN_MILLIS);
            if (ended) {
                delete(lineage);
            } else {
                others.add(now);
            }
        }
        return List.copyOf(others);
    }

    private void delete(UUID lineage) throws IOException {
        for (Stored object : ArchiveHistory.list(store, group, lineage).all()) {
            store.delete(object.name().toString());
        }
    }

    /** Returns the newest objects of a history. Lists only what follows the known ones. */
    private End end(UUID lineage, End known) throws IOException {
        return new End(
                last(lineage, Kind.LOG, known.log()),
                last(lineage, Kind.SNAPSHOT, known.snapshot()),
                last(lineage, Kind.MANIFEST, known.manifest()));
    }

    private String last(UUID lineage, Kind kind, String known) throws IOException {
        List<ArchiveStore.Item> newer = ArchiveHistory.items(store, ArchiveName.prefix(group, lineage, kind), known);
        return newer.isEmpty() ? known : newer.get(newer.size() - 1).name();
    }

    /** Returns the other histories, without listing all objects. */
    private Set<UUID> lineages(UUID present) throws IOException {
        String prefix = ArchiveName.prefix(group);
        Set<UUID> others = new HashSet<>();
        String after = "";
        while (true) {
            List<ArchiveStore.Item> items = store.list(prefix, after).items();
            if (items.isEmpty()) {
                return others;
            }
            String name = items.get(0).name();
            after = name;
            UUID lineage = ArchiveName.parse(name).map(ArchiveName::lineage).orElse(null);
            if (lineage != null) {
                if (!lineage.equals(present)) {
                    others.add(lineage);
                }
                after = prefix + lineage + "0"; // '0' follows the slash in the order of characters
            }
        }
    }
}
