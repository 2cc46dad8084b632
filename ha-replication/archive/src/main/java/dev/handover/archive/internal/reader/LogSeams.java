package dev.handover.archive.internal.reader;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the places at which an earlier release has continued an archived log with another one. In one log, epochs never
 * decrease. A restart raises the epoch by two for each second since the last one, and begins with a barrier. Without a
 * barrier, epochs grow only by the changes of the in-sync set between two commands. Not thread-safe.
 *
 * <p>Previews up to 6 could write such an archive. No stored sample has one; see {@code ArchiveVerificationTest}.
 */
final class LogSeams {
    /** A restore refuses such a step of the epoch without a barrier. */
    static final long IMPOSSIBLE = 100_000;

    /** A verification reports such a step. */
    static final long SUSPICIOUS = 1_000;

    private final long maxEpochs;

    /** The epochs of the entries with which objects have ended, by index. */
    private final Map<Long, Long> ends = new HashMap<>();

    private long index = -1;
    private long epoch;

    LogSeams(long maxEpochs) {
        this.maxEpochs = maxEpochs;
    }

    /** Notes the last entry of a snapshot. */
    void snapshot(SnapshotPosition position) {
        if (!position.isNone()) {
            ends.put(position.index(), position.epoch());
        }
    }

    /** Takes an entry, and returns what is wrong with it; null if it can follow what was taken before. */
    @Nullable
    String next(LogEntry entry) {
        boolean follows = entry.index() == index + 1;
        if (!follows) {
            ends.putIfAbsent(index, epoch);
        }
        Long ended = ends.get(entry.index() - 1);
        boolean fits = (!follows || fits(epoch, entry)) && (ended == null || fits(ended, entry));
        index = entry.index();
        epoch = entry.epoch();
        return fits
                ? null
                : "entry " + index + " does not continue the log before it: an earlier release has mixed two"
                        + " histories after a restore of the database. Restore the state before it (--at " + (index - 1)
                        + "), and give the instances a new, empty archive";
    }

    private boolean fits(long epochBefore, LogEntry entry) {
        long step = entry.epoch() - epochBefore;
        boolean hasChangedSites = entry.epoch() / Configuration.EPOCHS_PER_TURN > 0; // disposable groups never do
        return hasChangedSites || step >= 0 && (step < maxEpochs || entry.kind() == LogEntry.Kind.BARRIER);
    }
}
