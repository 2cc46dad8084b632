package dev.handover.archive.internal.upload;

import dev.handover.Configuration;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.replication.site.internal.Turns;
import java.util.Objects;

/**
 * Delays a gap while other nodes may upload the entries that this node's log lacks, as after it was out of sync. The
 * newest entries are not archived meanwhile, so the delay is limited, and is left out where it cannot help. Called by
 * the thread that steps.
 */
final class GapDelay {
    /** Time in which the next two nodes notice that there is no progress, and upload: see {@link StandbyMonitor}. */
    static final long LONGEST_NANOS = 7 * StandbyMonitor.CHECK_NANOS / 2;

    private final UploadTimes times;
    private final ArchiveSource source;
    private final HistoryProgress history;

    /** The last epoch in which this node uploaded from a log that had the next entry. */
    private long completeEpoch = -1;

    private long archivedAtLook;
    /** Sum of the waits without progress. Time in which the store does not answer does not count. */
    private long waitedNanos;

    private long waitNanos;

    GapDelay(ArchivedGroup group, HistoryProgress history) {
        times = group.times();
        source = group.source();
        this.history = history;
    }

    /** Notes that the log has the next entry to upload. */
    void logIsComplete(Configuration configuration) {
        completeEpoch = configuration.epoch();
        waitedNanos = 0;
    }

    /** Returns whether to leave the next entry to the other nodes for now. Call it after a look at the store. */
    boolean waits(Configuration known) {
        if (history.archivedTo() != archivedAtLook) {
            archivedAtLook = history.archivedTo();
            waitedNanos = 0;
        }
        // The look may have taken long.
        Configuration configuration = Objects.requireNonNullElse(source.configuration(), known);
        if (!history.lacksNextEntry() || !mayOthersHaveIt(configuration) || waitedNanos >= times.gapNanos()) {
            return false;
        }
        waitNanos = Math.min(waitedNanos + times.gapStepNanos(), times.lookNanos());
        waitedNanos += waitNanos;
        return true;
    }

    /** Returns the time to the next look, after {@link #waits} has returned true. */
    long waitNanos() {
        return waitNanos;
    }

    /**
     * Within one epoch, this node has been in sync and has kept as much as the others. No node keeps entries for the
     * archive while the other site leads.
     */
    private boolean mayOthersHaveIt(Configuration configuration) {
        return configuration.inSync().size() > 1
                && configuration.epoch() != completeEpoch
                && Turns.of(configuration.epoch()) == Turns.of(history.listedEpoch());
    }
}
