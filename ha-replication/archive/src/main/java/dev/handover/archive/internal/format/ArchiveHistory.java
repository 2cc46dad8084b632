package dev.handover.archive.internal.format;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveName.Kind;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The objects of one history of a group, as the store has listed them. An object may be gone when it is opened, because
 * small log objects are replaced by larger ones. In that case, the list must be read again. Not thread-safe.
 */
public final class ArchiveHistory {
    /** An object that was listed. */
    public record Stored(ArchiveName name, long bytes) {}

    /**
     * A range of states without a gap, each of which can be restored.
     *
     * @param from first index; 0 is the empty state before the first entry
     * @param to last index
     * @param fromMillis log time of the first state
     * @param toMillis log time of the last state
     */
    public record Range(long from, long to, long fromMillis, long toMillis) {}

    /**
     * A new snapshot is needed when the log after the last one is larger than both that snapshot and this limit, in
     * bytes.
     */
    private static final long MIN_LOG = 64L << 20;

    private static final long LONGEST_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final GroupId group;
    private final UUID lineage;
    private final NavigableMap<Long, Stored> snapshots = new TreeMap<>();
    private final List<Stored> logs = new ArrayList<>();
    private final List<Stored> manifests = new ArrayList<>();
    /** Snapshots for whose index {@link #snapshots} has another one. */
    private final List<Stored> doubles = new ArrayList<>();

    private final List<Stored> superseded = new ArrayList<>();
    private long epoch;
    private long beginMillis;

    public ArchiveHistory(GroupId group, UUID lineage) {
        this.group = group;
        this.lineage = lineage;
    }

    /** Lists all histories of a group, newest first. */
    public static List<ArchiveHistory> list(ArchiveStore store, GroupId group) throws IOException {
        return of(group, items(store, ArchiveName.prefix(group), ""));
    }

    /** Returns the histories to which a group's objects belong, newest first. */
    public static List<ArchiveHistory> of(GroupId group, List<ArchiveStore.Item> items) {
        Map<UUID, ArchiveHistory> all = new HashMap<>();
        for (ArchiveStore.Item item : items) {
            ArchiveName.parse(item.name()).ifPresent(name -> all.computeIfAbsent(
                            name.lineage(), lineage -> new ArchiveHistory(group, lineage))
                    .add(new Stored(name, item.bytes())));
        }
        List<ArchiveHistory> histories = new ArrayList<>(all.values());
        histories.forEach(ArchiveHistory::sort);
        histories.sort(Comparator.comparingLong((ArchiveHistory one) -> one.epoch)
                .reversed()
                .thenComparing(one -> one.lineage));
        return histories;
    }

    /** Lists one history. */
    public static ArchiveHistory list(ArchiveStore store, GroupId group, UUID lineage) throws IOException {
        ArchiveHistory history = new ArchiveHistory(group, lineage);
        for (ArchiveStore.Item item : items(store, ArchiveName.prefix(group) + lineage + "/", "")) {
            ArchiveName.parse(item.name()).ifPresent(name -> history.add(new Stored(name, item.bytes())));
        }
        history.sort();
        return history;
    }

    /** Lists the manifests of one history only. */
    public static ArchiveHistory manifests(ArchiveStore store, GroupId group, UUID lineage) throws IOException {
        ArchiveHistory history = new ArchiveHistory(group, lineage);
        for (ArchiveStore.Item item : items(store, ArchiveName.prefix(group, lineage, Kind.MANIFEST), "")) {
            ArchiveName.parse(item.name()).ifPresent(name -> history.add(new Stored(name, item.bytes())));
        }
        history.sort();
        return history;
    }

    /** Lists log objects whose names are greater than {@code after}. */
    public static List<Stored> logs(ArchiveStore store, GroupId group, UUID lineage, String after) throws IOException {
        List<Stored> logs = new ArrayList<>();
        for (ArchiveStore.Item item : items(store, ArchiveName.prefix(group, lineage, Kind.LOG), after)) {
            ArchiveName.parse(item.name()).ifPresent(name -> logs.add(new Stored(name, item.bytes())));
        }
        return logs;
    }

    /** Returns the items of all pages. */
    public static List<ArchiveStore.Item> items(ArchiveStore store, String prefix, String after) throws IOException {
        List<ArchiveStore.Item> items = new ArrayList<>();
        String last = after;
        while (true) {
            ArchiveStore.Page page = store.list(prefix, last);
            for (ArchiveStore.Item item : page.items()) {
                if (item.name().compareTo(last) <= 0 || !item.name().startsWith(prefix)) {
                    throw new IOException("the archive's store was asked for names that begin with '" + prefix
                            + "' and follow '" + last + "', and has listed '" + item.name()
                            + "'; check it with ArchiveStoreCheck");
                }
                last = item.name();
                items.add(item);
            }
            if (!page.more()) {
                return items;
            }
        }
    }

    /** Adds an object that was stored after the list was made. Call {@link #sort} afterwards. */
    public void add(Stored object) {
        epoch = Math.max(epoch, object.name().epoch());
        switch (object.name().kind()) {
            case SNAPSHOT -> {
                Stored other = snapshots.put(object.name().first(), object);
                if (other != null) {
                    doubles.add(other);
                }
            }
            case LOG -> logs.add(object);
            case MANIFEST -> manifests.add(object);
        }
    }

    /** Removes objects from this list. A duplicate takes the place of a removed snapshot. The store is not changed. */
    public void remove(Collection<Stored> objects) {
        Set<Stored> removed = new HashSet<>(objects);
        snapshots.values().removeIf(removed::contains);
        logs.removeIf(removed::contains);
        manifests.removeIf(removed::contains);
        doubles.removeIf(removed::contains);
        doubles.removeIf(other -> snapshots.putIfAbsent(other.name().first(), other) == null);
    }

    /** Removes an object to which a duplicate is preferred, and remembers that it has to be deleted. */
    public void supersede(Stored object) {
        remove(List.of(object));
        superseded.add(object);
    }

    /** Returns all objects, in no particular order. */
    public List<Stored> all() {
        List<Stored> all = new ArrayList<>(snapshots.values());
        all.addAll(logs);
        all.addAll(manifests);
        all.addAll(doubles);
        return all;
    }

    /** Restores the order of the objects. Must be called after objects were added. */
    public void sort() {
        logs.sort(Comparator.comparing(Stored::name));
        manifests.sort(Comparator.comparing(Stored::name));
    }

    public GroupId group() {
        return group;
    }

    public UUID lineage() {
        return lineage;
    }

    /** Returns the highest epoch of the group that appears in any object's name. */
    public long epoch() {
        return epoch;
    }

    /** Returns the snapshots by index. */
    public NavigableMap<Long, Stored> snapshots() {
        return snapshots;
    }

    /** Returns the objects that were {@linkplain #supersede superseded}. */
    public List<Stored> superseded() {
        return superseded;
    }

    /**
     * Returns the log objects by first index. If several have the same first index, the longest comes first. They may
     * overlap.
     */
    public List<Stored> logs() {
        return logs;
    }

    /** Returns the manifests by number. */
    public List<Stored> manifests() {
        return manifests;
    }

    /**
     * Returns the log objects that contain the entries from {@code first} to {@code last}, in order. Each one continues
     * the one before it or overlaps with it.
     *
     * @return empty if an entry is missing, or if {@code last} is below {@code first}
     */
    public Optional<List<Stored>> cover(long first, long last) {
        List<Stored> chosen = new ArrayList<>();
        long next = first;
        Stored best = null;
        for (Stored log : logs) {
            if (log.name().first() > next && best != null) {
                chosen.add(best);
                next = best.name().last() + 1;
                best = null;
            }
            if (next > last || log.name().first() > next) {
                break;
            }
            if (log.name().last() >= next
                    && (best == null || log.name().last() > best.name().last())) {
                best = log;
            }
        }
        if (best != null && next <= last) {
            chosen.add(best);
            next = best.name().last() + 1;
        }
        return next > last && !chosen.isEmpty() ? Optional.of(chosen) : Optional.empty();
    }

    /**
     * Returns the last entry up to which the log has no hole, starting at {@code first}; {@code first - 1} if that
     * entry is missing.
     */
    public long coveredTo(long first) {
        long to = first - 1;
        for (Stored log : logs) {
            if (log.name().first() > to + 1) {
                break;
            }
            to = Math.max(to, log.name().last());
        }
        return to;
    }

    /** Returns the last entry of the log; without a log, the index of the newest snapshot; 0 if there is neither. */
    public long archivedTo() {
        long to = 0;
        for (Stored log : logs) {
            to = Math.max(to, log.name().last());
        }
        return to > 0 || snapshots.isEmpty() ? to : snapshots.lastKey();
    }

    /** Returns the first entry after the last hole in the log; 1 if there is no log. */
    public long lastPart() {
        NavigableMap<Long, Range> covered = covered();
        return covered.isEmpty() ? 1 : covered.lastKey();
    }

    /**
     * Reads the log time of the group's first entry. Returns 0 if that entry is not in this history, or cannot be read
     * now.
     */
    public long findBeginning(ArchiveStore store) throws IOException {
        if (logs.isEmpty() || logs.get(0).name().first() > 1) {
            return 0;
        }
        ArchiveName first = logs.get(0).name();
        try (ObjectReader object = new ObjectReader(first, store.get(first.toString()), KeyRing.NONE)) {
            return object.header().beginMillis();
        } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
            return 0; // the damage is reported when the entries are read
        }
    }

    /**
     * Sets the log time at which the group begins.
     *
     * @param millis log time of the first entry of the group; 0 if it is not known
     */
    public void beginsAt(long millis) {
        beginMillis = millis;
    }

    /**
     * Returns whether a snapshot at this position is needed, because a restore without it would have to apply a large
     * part of the log, or the log of a long time.
     */
    public boolean needsSnapshot(SnapshotPosition position) {
        Map.Entry<Long, Stored> last = snapshots.lastEntry();
        long from = last == null ? 0 : last.getKey();
        long fromMillis = last == null ? Long.MAX_VALUE : last.getValue().name().timeMillis();
        long bytes = 0;
        for (Stored log : logs) {
            if (log.name().first() > from) {
                bytes += log.bytes();
                fromMillis = Math.min(fromMillis, log.name().timeMillis());
            }
        }
        long least = Math.max(MIN_LOG, last == null ? 0 : last.getValue().bytes());
        return position.index() > from && (bytes >= least || position.timestamp() - fromMillis >= LONGEST_MILLIS);
    }

    /** Returns what can be restored, in ascending order. */
    public List<Range> ranges() {
        NavigableMap<Long, Range> covered = covered();
        List<Range> ranges = new ArrayList<>();
        Range first = covered.get(1L);
        if (first != null) {
            ranges.add(new Range(0, first.to, beginMillis > 0 ? beginMillis : first.fromMillis, first.toMillis));
        }
        for (Stored snapshot : snapshots.values()) {
            long index = snapshot.name().first();
            long time = snapshot.name().timeMillis();
            Map.Entry<Long, Range> behind = covered.floorEntry(index + 1);
            Range range = behind == null || behind.getValue().to <= index
                    ? new Range(index, index, time, time)
                    : new Range(index, behind.getValue().to, time, behind.getValue().toMillis);
            Range last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            if (last == null || index > last.to + 1) {
                ranges.add(range);
            } else if (range.to > last.to) {
                ranges.set(ranges.size() - 1, new Range(last.from, range.to, last.fromMillis, range.toMillis));
            }
        }
        return ranges;
    }

    /**
     * Returns the missing entries that prevent the restore of later ones; null if the end of the log can be restored.
     */
    public @Nullable Range hole() {
        List<Range> ranges = ranges();
        Range last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        Map.Entry<Long, Range> behind = last == null ? null : covered().higherEntry(last.to + 1);
        return last == null || behind == null
                ? null
                : new Range(last.to + 1, behind.getKey() - 1, last.toMillis, behind.getValue().fromMillis);
    }

    /**
     * Returns the log time of the last archived entry according to the objects' names, even if that entry is missing
     * now.
     */
    public long newestMillis() {
        return all().stream().mapToLong(one -> one.name().timeMillis()).max().orElse(0);
    }

    /** Returns the parts of the log that have no hole, by their first index. */
    public NavigableMap<Long, Range> covered() {
        NavigableMap<Long, Range> covered = new TreeMap<>();
        Range part = null;
        for (Stored log : logs) {
            ArchiveName name = log.name();
            if (part == null || name.first() > part.to + 1) {
                part = new Range(name.first(), name.last(), name.timeMillis(), name.timeMillis());
            } else if (name.last() > part.to) {
                part = new Range(part.from, name.last(), part.fromMillis, name.timeMillis());
            }
            covered.put(part.from, part);
        }
        return covered;
    }
}
