package dev.handover.archive.internal.upload;

import dev.handover.Configuration;
import dev.handover.archive.internal.format.ArchiveEnd;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.store.BlockedException;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Proves that the end of an archived history belongs to this replica's log, before anything is added to it (D9). After
 * a restore of the database, a disposable group may use indexes again that an archive outside already has. The table
 * goes back together with the group, and needs no proof. Any thread; blocks.
 */
final class ContinuationProof {
    private final ArchivedGroup group;
    private volatile boolean isProven;

    /** The end that this replica has not committed yet; null if the store has to be listed. */
    private volatile @Nullable ArchiveEnd awaited;

    ContinuationProof(ArchivedGroup group) {
        this.group = group;
        isProven = !group.source().isDisposable() || group.keepsOnlyNewestState();
    }

    /**
     * Returns whether the replica may upload; false until it has committed as much as is archived.
     *
     * @throws BlockedException if the archive has another log. The group is then asked to begin a new history
     */
    boolean holds(Configuration configuration) throws IOException {
        if (isProven) {
            return true;
        }
        ArchiveSource source = group.source();
        ArchiveEnd end = awaited;
        awaited = null;
        if (end == null) {
            end = ArchiveEnd.of(ArchiveHistory.list(group.store(), source.group(), configuration.lineage()));
        }
        if (end != null) {
            long index = Math.min(end.index(), source.commitIndex());
            if (end.contradicts(positionUpTo(index))) {
                source.leaveHistory(configuration);
                throw new BlockedException("entry " + end.index() + " of history " + configuration.lineage()
                        + " in the archive is not from this log: the database was restored from an older state, or a"
                        + " copy of it uses the same archive. The group pauses for the store lease, and archives its"
                        + " present state as a new history. Keep the instances running");
            } else if (index < end.index()) {
                awaited = end;
                return false;
            }
        }
        isProven = true;
        return true;
    }

    /** If the replica has nothing that old, the archive continues after a gap, which separates the two logs. */
    private SnapshotPosition positionUpTo(long index) throws IOException {
        ArchiveSource source = group.source();
        if (index > 0 && index >= source.firstIndex()) {
            LogEntry entry = source.read(index, 1).get(0);
            return new SnapshotPosition(index, entry.epoch(), entry.timestamp());
        }
        return source.snapshots().list().stream()
                .map(SnapshotInfo::position)
                .filter(position -> position.index() <= index)
                .findFirst()
                .orElse(SnapshotPosition.NONE);
    }
}
