package dev.handover.replication.internal.recover;

import dev.handover.archive.RestoreLoss;
import dev.handover.archive.RestorePlan;
import dev.handover.archive.RestoreProgress;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.IOException;
import java.time.Instant;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The state that a restore gives one group.
 *
 * @param lineage the history from which it comes
 * @param loss its last entry, and what that history had afterwards
 */
record RestoredState(UUID lineage, RestoreLoss loss, Content content) {
    /** Stands for the history of a state without entries. */
    private static final UUID NO_LINEAGE = new UUID(0, 0);

    /** Copies the state to an empty target. Blocks. */
    @FunctionalInterface
    interface Content {
        void copyTo(ArchivedState.Target target, Consumer<RestoreProgress> progress) throws IOException;
    }

    static RestoredState of(RestorePlan plan) {
        return new RestoredState(
                plan.lineage(), plan.loss(), (target, progress) -> ArchivedState.copy(plan, target, progress));
    }

    /** Returns the state of a group that had not begun at this time. */
    static RestoredState empty(Instant time) {
        return new RestoredState(NO_LINEAGE, new RestoreLoss(0, time, 0, null), (target, progress) -> {});
    }

    /** Returns the beginning of a state in the table, up to an entry that is not before its snapshot. */
    static RestoredState upTo(SnapshotPosition last, UUID lineage, RestoredHistory.Source source) {
        return new RestoredState(
                lineage,
                new RestoreLoss(last.index(), Instant.ofEpochMilli(last.timestamp()), last.index(), null),
                (target, progress) ->
                        source.copyTo(new FilteredTarget(target, entry -> entry.index() <= last.index())));
    }

    /** Returns this state with the loss that results if it replaces one with this last entry. */
    RestoredState replacing(SnapshotPosition end) {
        return end.index() <= loss.knownIndex()
                ? this
                : new RestoredState(
                        lineage,
                        new RestoreLoss(loss.index(), loss.time(), end.index(), Instant.ofEpochMilli(end.timestamp())),
                        content);
    }
}
