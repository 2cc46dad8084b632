package dev.handover.archive.internal.format;

import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last entry of an archived history, as the name of its object describes it. Epochs and timestamps never decrease
 * along a log, so one entry of a replica shows whether both have the same log (D9).
 *
 * @param epoch at least that of the entry
 */
public record ArchiveEnd(long index, long epoch, long timeMillis) {
    /** Returns the end of a history; null if it has neither entries nor a snapshot. */
    public static @Nullable ArchiveEnd of(ArchiveHistory history) {
        return Stream.concat(history.logs().stream(), history.snapshots().values().stream())
                .map(ArchiveHistory.Stored::name)
                .max(Comparator.comparingLong(ArchiveName::last))
                .map(name -> new ArchiveEnd(name.last(), name.epoch(), name.timeMillis()))
                .orElse(null);
    }

    /** Returns whether a log with this committed entry cannot contain this end. A later entry shows nothing. */
    public boolean contradicts(SnapshotPosition own) {
        long millis = Math.max(0, own.timestamp());
        return own.index() <= index
                && (own.epoch() > epoch || (own.index() == index ? millis != timeMillis : millis > timeMillis));
    }
}
