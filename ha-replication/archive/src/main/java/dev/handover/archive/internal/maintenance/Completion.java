package dev.handover.archive.internal.maintenance;

import dev.handover.Configuration;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.CompressionBudget;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.internal.Environment;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.util.List;

/**
 * Makes a history restorable through an entry, with what this replica has. It relies only on a list of the store, so
 * it can run beside the uploads of this node and of others. Any thread.
 */
public final class Completion {
    private final Environment environment;
    private final ArchiveSource source;
    private final ArchiveStore store;
    private final KeyRing keys;

    public Completion(Environment environment, ArchiveSource source, ArchiveSettings settings, ArchiveStore store) {
        this.environment = environment;
        this.source = source;
        this.store = store;
        keys = settings.keys().internals();
    }

    /** Returns the last entry that can be restored; 0 if there is none. */
    public static long restorableTo(ArchiveHistory history) {
        List<Range> ranges = history.ranges();
        return ranges.isEmpty() ? 0 : ranges.get(ranges.size() - 1).to();
    }

    /**
     * Uploads what is missing through this entry, with a snapshot if the replica's log does not continue the archive.
     *
     * @param history the list of the configuration's history, to which the new objects are added
     * @return whether the entry can be restored now; false if the replica does not know it to be committed
     */
    public boolean fill(ArchiveHistory history, Configuration configuration, long index) throws IOException {
        long restorable = restorableTo(history);
        if (restorable < index && (restorable == 0 || source.firstIndex() > restorable + 1)) {
            Repair repair = repair(history, configuration);
            SnapshotInfo newest = repair.newestSnapshot();
            if (newest != null && newest.position().index() > restorable) {
                repair.snapshot(newest, () -> false);
            }
        }
        return fillFromLog(history, configuration, index);
    }

    /** Does the same as {@link #fill} without a snapshot. */
    public boolean fillFromLog(ArchiveHistory history, Configuration configuration, long index) throws IOException {
        fillAfter(restorableTo(history), history, configuration, index);
        return restorableTo(history) >= index;
    }

    /** Uploads the missing entries between one that is archived and this index, if the log still has them. */
    public void fillAfter(long archived, ArchiveHistory history, Configuration configuration, long index)
            throws IOException {
        if (archived < index && source.firstIndex() <= archived + 1) {
            repair(history, configuration).fillLog(archived + 1, Math.min(index, source.commitIndex()));
        }
    }

    Repair repair(ArchiveHistory history, Configuration configuration) {
        return new Repair(environment, source, writer(history), history, configuration);
    }

    ObjectWriter writer(ArchiveHistory history) {
        return new ObjectWriter(
                environment,
                store,
                keys,
                source.group(),
                history.lineage(),
                source.self().node(),
                CompressionBudget.forPoorBlocks(environment));
    }
}
