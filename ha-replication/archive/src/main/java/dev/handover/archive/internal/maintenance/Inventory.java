package dev.handover.archive.internal.maintenance;

import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchiveStore.Item;
import dev.handover.archive.internal.format.ArchiveAge;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.ArchiveManifest.Gap;
import dev.handover.archive.internal.format.ArchiveManifest.Lost;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.format.OtherHistory;
import dev.handover.internal.Environment;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes the manifests of a history, and removes expired objects. */
final class Inventory {
    private static final int MANIFESTS = 3;

    private final Environment environment;
    private final ArchiveStore store;
    private final ArchiveSettings settings;
    private final ArchiveHistory history;
    private final List<Stored> old = new ArrayList<>();

    Inventory(Environment environment, ArchiveStore store, ArchiveSettings settings, ArchiveHistory history) {
        this.environment = environment;
        this.store = store;
        this.settings = settings;
        this.history = history;
    }

    /** Returns the newest manifest that can be read; null if there is none. */
    static @Nullable ArchiveManifest newest(ArchiveStore store, KeyRing keys, ArchiveHistory history)
            throws IOException {
        for (int i = history.manifests().size() - 1; i >= 0; i--) {
            ArchiveName name = history.manifests().get(i).name();
            try (ObjectReader object = new ObjectReader(name, store.get(name.toString()), keys)) {
                return ArchiveManifest.read(object);
            } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
                continue; // try an older one; the scrubber reports why this one cannot be read
            }
        }
        return null;
    }

    /**
     * Removes expired objects from the list of the history, and returns the index from which everything is kept. The
     * retention must have passed both in log time and in the archive's age, so that a wrong clock deletes nothing. The
     * last snapshot before that time is the first object that is kept.
     *
     * @param keptFrom the value in the newest manifest; 0 without one
     */
    long leaveOutOld(long keptFrom, ArchiveAge age) {
        long horizon = newestMillis() - settings.retention().toMillis();
        long before = age.archivedBefore(settings.retention().toMillis());
        long base = keptFrom;
        for (Stored snapshot : history.snapshots().values()) {
            if (snapshot.name().timeMillis() <= horizon && snapshot.name().first() <= before) {
                base = Math.max(base, snapshot.name().first());
            }
        }
        for (Stored object : history.all()) {
            boolean isOld =
                    switch (object.name().kind()) {
                        case SNAPSHOT -> object.name().first() < base;
                        case LOG -> object.name().last() <= base;
                        case MANIFEST -> false;
                    };
            if (isOld) {
                old.add(object);
            }
        }
        history.remove(old);
        return base;
    }

    /**
     * Stores a manifest of all objects in the history.
     *
     * @param unhealed objects that are missing or damaged
     * @param lost those of them that cannot be replaced
     * @param others the other histories of the group
     */
    ArchiveManifest write(
            ObjectWriter objects,
            @Nullable ArchiveManifest previous,
            long keptFrom,
            List<Stored> unhealed,
            List<Lost> lost,
            ArchiveAge age,
            List<OtherHistory> others,
            String otherSite)
            throws IOException {
        List<Item> items = new ArrayList<>();
        history.snapshots().values().forEach(one -> items.add(item(one)));
        history.logs().forEach(one -> items.add(item(one)));
        unhealed.forEach(one -> items.add(item(one)));
        List<Stored> manifests = history.manifests();
        long number = manifests.isEmpty()
                ? 1
                : manifests.get(manifests.size() - 1).name().first() + 1;
        ArchiveManifest manifest = new ArchiveManifest(
                history.archivedTo(), keptFrom, items, gaps(previous, unhealed), lost, age, others, otherSite);
        manifests.add(objects.manifest(number, history.epoch(), newestMillis(), manifest));
        return manifest;
    }

    private static Item item(Stored object) {
        return new Item(object.name().toString(), object.bytes());
    }

    private long newestMillis() {
        long newest = 0;
        for (Stored snapshot : history.snapshots().values()) {
            newest = Math.max(newest, snapshot.name().timeMillis());
        }
        for (Stored log : history.logs()) {
            newest = Math.max(newest, log.name().timeMillis());
        }
        return newest;
    }

    /** Returns the holes in the log that are not explained by a lost object. */
    private List<Gap> gaps(@Nullable ArchiveManifest previous, List<Stored> lost) {
        List<Gap> gaps = new ArrayList<>();
        Range before = null;
        for (Range part : history.covered().values()) {
            if (before != null) {
                long first = before.to() + 1;
                long last = part.from() - 1;
                boolean explained = lost.stream()
                        .anyMatch(
                                one -> one.name().first() <= last && one.name().last() >= first);
                if (!explained) {
                    gaps.add(known(previous, first, last));
                }
            }
            before = part;
        }
        return gaps;
    }

    private Gap known(@Nullable ArchiveManifest previous, long first, long last) {
        if (previous != null) {
            for (Gap gap : previous.gaps()) {
                if (gap.first() == first && gap.last() == last) {
                    return gap;
                }
            }
        }
        return new Gap(first, last, environment.currentTimeMillis());
    }

    /** Deletes the expired and the superseded objects. Call it after the manifest without them was stored. */
    void removeOld() throws IOException {
        for (Stored object : old) {
            store.delete(object.name().toString());
        }
        remove(history.superseded());
        removeOldManifests();
    }

    /** Deletes objects whose content is in other objects. */
    void remove(List<Stored> objects) throws IOException {
        for (Stored object : objects) {
            store.delete(object.name().toString());
        }
        history.remove(objects);
    }

    /** Deletes old manifests. The last three stay, unless there is a hole in their numbers. */
    private void removeOldManifests() throws IOException {
        List<Stored> manifests = history.manifests();
        int first = manifests.size() - 1;
        while (first > 0
                && manifests.size() - first < MANIFESTS
                && manifests.get(first - 1).name().first() + 1
                        >= manifests.get(first).name().first()) {
            first--;
        }
        remove(List.copyOf(manifests.subList(0, Math.max(0, first))));
    }
}
