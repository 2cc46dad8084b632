package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveManifest;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.ObjectReader;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Selects the history of a group that a restore uses if none is named. Neither epochs nor the last entries can decide
 * this. Epochs begin again when all of a cluster was deleted, and one that was cut off may still write an older
 * history.
 */
public final class RestoreChoice {
    private final ArchiveStore store;
    private final Retries retries;
    private final ArchiveKeys keys;

    private RestoreChoice(ArchiveStore store, ArchiveKeys keys) {
        this.store = store;
        retries = new Retries(store);
        this.keys = keys;
    }

    /**
     * Lists all histories of a group. The present one comes first if it is archived, then the others, beginning with
     * the one that began last.
     *
     * @param keys keys of the archive. Without them, the order of two encrypted histories that were both archived for a
     *     long time is a guess
     * @param present the history that the configuration store names; null if that is not known
     */
    public static List<ArchiveHistory> list(ArchiveStore store, ArchiveKeys keys, GroupId group, @Nullable UUID present)
            throws IOException {
        Retries retries = new Retries(store);
        List<ArchiveHistory> histories = new ArrayList<>();
        for (ArchiveHistory listed : retries.call(() -> ArchiveHistory.list(store, group))) {
            ArchiveHistory history = listed.hole() == null // otherwise objects may have been merged during the listing
                    ? listed
                    : retries.call(() -> ArchiveHistory.list(store, group, listed.lineage()));
            history.beginsAt(retries.call(() -> history.findBeginning(store)));
            histories.add(history);
        }
        new RestoreChoice(store, keys).sort(histories, present);
        return histories;
    }

    /** Returns the history that began last; null if there is none. */
    static @Nullable ArchiveHistory newest(ArchiveStore store, ArchiveKeys keys, GroupId group) throws IOException {
        List<ArchiveHistory> histories = ArchiveHistory.list(store, group);
        new RestoreChoice(store, keys).sort(histories, null);
        return histories.isEmpty() ? null : histories.get(0);
    }

    private void sort(List<ArchiveHistory> histories, @Nullable UUID present) throws IOException {
        if (histories.size() < 2) {
            return;
        }
        Map<UUID, Long> began = new HashMap<>();
        for (ArchiveHistory history : histories) {
            began.put(history.lineage(), beganMillis(history));
        }
        histories.sort(
                Comparator.comparing((ArchiveHistory one) -> !one.lineage().equals(present))
                        .thenComparing(one -> -began.getOrDefault(one.lineage(), 0L))
                        .thenComparing(one -> -one.epoch()));
    }

    /**
     * Returns when the first object was stored, by the wall clock. The first objects may have been merged or deleted
     * since.
     */
    private long beganMillis(ArchiveHistory history) throws IOException {
        long began = Math.min(
                createdMillis(history.logs()), createdMillis(history.snapshots().values()));
        List<Stored> manifests = history.manifests();
        for (int i = manifests.size() - 1; i >= 0; i--) {
            Stored manifest = manifests.get(i);
            try {
                return Math.min(began, retries.call(() -> firstArchivedMillis(manifest)));
            } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
                continue; // the previous manifest gives the same result, or an earlier one
            }
        }
        return began;
    }

    private long firstArchivedMillis(Stored manifest) throws IOException {
        try (ObjectReader in = open(manifest)) {
            String key = in.header().keyId();
            long age = key.isEmpty() || keys.internals().has(key)
                    ? ArchiveManifest.read(in).age().millis()
                    : 0;
            return in.header().createdAtMillis() - age;
        }
    }

    /**
     * Returns the creation time of the first object whose header can be read. If there is none, the restore finds out
     * why.
     */
    private long createdMillis(Collection<Stored> objects) throws IOException {
        for (Stored object : objects) {
            try {
                return retries.call(() -> {
                    try (ObjectReader in = open(object)) {
                        return in.header().createdAtMillis();
                    }
                });
            } catch (DamagedObjectException | NoSuchFileException | AccessDeniedException e) {
                continue; // the next object is hardly newer
            }
        }
        return Long.MAX_VALUE;
    }

    private ObjectReader open(Stored object) throws IOException {
        return new ObjectReader(object.name(), store.get(object.name().toString()), keys.internals());
    }
}
