package dev.handover.archive.internal.cluster;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the oldest time to which a cluster can be restored. */
public final class BackupPeriod {
    private BackupPeriod() {}

    /**
     * The oldest state of a group.
     *
     * @param isFirst whether the group had none before
     */
    public record Start(Instant at, boolean isFirst) {}

    /** Returns the time for groups with these starts; null for none. A group that began later does not limit it. */
    public static @Nullable Instant since(Collection<Start> groups) {
        return groups.stream()
                .filter(start -> !start.isFirst)
                .map(Start::at)
                .max(Comparator.naturalOrder())
                .or(() -> groups.stream().map(Start::at).min(Comparator.naturalOrder()))
                .orElse(null);
    }

    /**
     * Follows a group's histories back to the last gap within one of them. Blocks.
     *
     * <p>A few entries can be missing between two histories, because a crash interrupts the upload, and the next
     * history begins with a snapshot. That does not end the period: all earlier states can still be restored.
     *
     * @param histories the newest first; each has a state that can be restored
     */
    static Optional<Start> start(ArchiveStore store, List<ArchiveHistory> histories) throws IOException {
        Range oldest = null;
        boolean followsGap = false;
        for (ArchiveHistory history : histories) {
            history.beginsAt(history.findBeginning(store));
            List<Range> ranges = history.ranges();
            Range last = ranges.get(ranges.size() - 1);
            if (oldest == null || leadsTo(last, oldest, followsGap)) {
                oldest = last;
                followsGap = ranges.size() > 1;
            }
        }
        return Optional.ofNullable(oldest)
                .map(one -> new Start(Instant.ofEpochMilli(one.fromMillis()), one.from() == 0));
    }

    private static boolean leadsTo(Range earlier, Range later, boolean followsGap) {
        return earlier.fromMillis() <= later.fromMillis() && (!followsGap || earlier.to() >= later.from());
    }
}
