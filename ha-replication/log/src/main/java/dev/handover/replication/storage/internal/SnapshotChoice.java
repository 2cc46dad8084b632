package dev.handover.replication.storage.internal;

import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.IOException;

/**
 * The snapshot with which a replica begins: the newest one that is valid and connects with the log. If the newest is
 * invalid, an older one is used, as long as the log continues from there.
 *
 * @param position position of the chosen snapshot; none if the log begins at index 1 and needs none
 * @param resets whether the log must be emptied in favour of the snapshot, because a crash came after it was
 *     received, or before its entries were synced here
 */
record SnapshotChoice(SnapshotFiles snapshots, SnapshotPosition position, boolean resets) {
    /** Reports the entries that the snapshot replaces, because they are cut off, too. */
    void reportReplaced(LogRecovery recovery, OpeningProgress opening) {
        if (resets) {
            opening.tailCut(
                    "the log up to index " + recovery.lastIndex() + " gives way to the snapshot at index "
                            + position.index() + " of epoch " + position.epoch()
                            + ", which had been received and holds what was committed; what it does not hold was not committed");
        }
    }

    /**
     * Chooses a snapshot.
     *
     * @throws DamagedLogException if the beginning of the log is missing, and no valid snapshot contains it
     */
    static SnapshotChoice of(
            SnapshotFiles snapshots, LogRecovery recovery, StateFile.State state, OpeningProgress opening)
            throws IOException {
        long first = state.start().firstIndex();
        for (SnapshotInfo info : snapshots.list()) {
            long index = info.position().index();
            if (index < first - 1) {
                break;
            }
            boolean sameHistory = info.lineage().equals(state.lineage());
            boolean behindLog = index > recovery.lastIndex();
            long epoch = behindLog ? -1 : recovery.epochs.at(index);
            boolean connects = epoch == info.position().epoch();
            // A snapshot contains only what was committed. If the log has fewer entries, or others of an older epoch,
            // these were not committed and have to go.
            boolean supersedes = sameHistory && epoch < info.position().epoch();
            if (!connects && !supersedes) {
                opening.snapshotUnusable("the snapshot at index " + index + " of epoch "
                        + info.position().epoch() + " in " + snapshots.directory()
                        + " does not belong to this log, which has epoch " + epoch + " there; it is not used");
                continue;
            }
            opening.expect(info.bytes());
            if (snapshots.verify(info, opening)) {
                return new SnapshotChoice(snapshots, info.position(), !connects);
            }
        }
        if (first > 1) {
            throw new DamagedLogException("the log begins at index " + first
                    + ", and no snapshot that verifies in " + snapshots.directory()
                    + " holds what was before it");
        }
        return new SnapshotChoice(snapshots, SnapshotPosition.NONE, false);
    }
}
