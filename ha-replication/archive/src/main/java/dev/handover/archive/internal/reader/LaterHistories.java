package dev.handover.archive.internal.reader;

import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds other histories with entries that a restore would omit although they were written at the same time as the
 * chosen history, or later. Such entries show that two clusters have used the same place. A history that the chosen one
 * continues does not count. Blocks.
 */
public final class LaterHistories {
    private final RestoreObjects objects;
    private final ArchiveHistory chosen;
    private final long chosenMillis;

    /**
     * Creates the search for one restore.
     *
     * @param chosenMillis log time of the state that is restored
     */
    public LaterHistories(RestoreObjects objects, ArchiveHistory chosen, long chosenMillis) {
        this.objects = objects;
        this.chosen = chosen;
        this.chosenMillis = chosenMillis;
    }

    /**
     * Returns the later histories among these.
     *
     * @param isPresent whether the configuration store names the chosen history
     */
    public List<ArchiveHistory> among(List<ArchiveHistory> histories, boolean isPresent) throws IOException {
        List<ArchiveHistory> later = new ArrayList<>();
        for (ArchiveHistory history : histories) {
            if (history != chosen && !history.ranges().isEmpty()) {
                long newest = newestMillis(history);
                if (newest > (isPresent ? chosenMillis : beginMillis()) && newest > ownMillis(history)) {
                    later.add(history);
                }
            }
        }
        return later;
    }

    private static long newestMillis(ArchiveHistory history) {
        return history.ranges().stream().mapToLong(Range::toMillis).max().orElse(0);
    }

    /**
     * Returns the log time from which entries of other histories count. If the chosen log begins with the first entry,
     * it may continue no other history, even if it seems to have begun last.
     */
    private long beginMillis() {
        Range first = chosen.ranges().get(0);
        return first.from() == 0 ? first.fromMillis() : chosenMillis;
    }

    /**
     * Returns the log time from which the two histories differ. Both have the entries before it. Later entries of the
     * other history were given up on purpose, unless they were written after the chosen history had begun.
     *
     * @return 0 if nothing shows that the chosen history continues the other one; {@link Long#MAX_VALUE} if it has all
     *     of its entries
     */
    private long ownMillis(ArchiveHistory other) throws IOException {
        try {
            long common = lastCommon(other);
            if (common == 0) {
                return 0;
            } else if (common >= other.archivedTo()) {
                return Long.MAX_VALUE;
            }
            LogEntry own = entry(chosen, common + 1);
            return own == null ? 0 : resumedMillis(own, other);
        } catch (DamagedObjectException | RestoreFailedException | NoSuchFileException e) {
            return 0; // an operator has to choose the history
        }
    }

    /**
     * Returns when the chosen history was taken up again, if a restore has made the other one from it and was undone.
     * Otherwise returns the time of its first own entry.
     */
    private long resumedMillis(LogEntry own, ArchiveHistory other) throws IOException {
        LogEntry fork = entry(other, own.index());
        if (fork == null || fork.epoch() <= own.epoch()) {
            return own.timestamp();
        }
        try (RestoreEntries ours = new RestoreEntries(objects, chosen, own.index(), chosen.coveredTo(own.index()))) {
            LogEntry next = ours.next();
            while (next != null && next.timestamp() < fork.timestamp()) {
                next = ours.next();
            }
            return next != null && next.epoch() > other.epoch() ? next.timestamp() : own.timestamp();
        }
    }

    /** Returns the last entry that is the same in both histories; 0 if there is none. */
    private long lastCommon(ArchiveHistory other) throws IOException {
        Range ours = part(chosen, other.archivedTo());
        Range theirs = ours == null ? null : part(other, ours.to());
        if (ours == null || theirs == null) {
            return 0;
        }
        long first = Math.max(ours.from(), theirs.from());
        long last = Math.min(ours.to(), theirs.to());
        if (first > last || !isCommon(other, first)) {
            return 0;
        } else if (isCommon(other, last)) {
            return last;
        }
        long same = first;
        long differs = last;
        // reads few whole objects instead of one for each step of the search
        for (long end : ends(other, first, last)) {
            if (end > same && end < differs) {
                if (isCommon(other, end)) {
                    same = end;
                } else {
                    differs = end;
                }
            }
        }
        return lastCommon(other, same, differs);
    }

    /** Returns the last indexes of the other history's objects, in the order of a binary search. */
    private static List<Long> ends(ArchiveHistory other, long first, long last) {
        List<Stored> cover = other.cover(first, last).orElse(List.of());
        List<Long> order = new ArrayList<>();
        halve(cover, 0, cover.size(), order);
        return order;
    }

    private static void halve(List<Stored> cover, int from, int to, List<Long> order) {
        if (from < to) {
            int middle = (from + to) / 2;
            order.add(cover.get(middle).name().last());
            halve(cover, from, middle, order);
            halve(cover, middle + 1, to, order);
        }
    }

    private long lastCommon(ArchiveHistory other, long same, long differs) throws IOException {
        long common = same;
        try (RestoreEntries ours = new RestoreEntries(objects, chosen, same + 1, differs);
                RestoreEntries theirs = new RestoreEntries(objects, other, same + 1, differs)) {
            while (isSame(ours.next(), theirs.next())) {
                common++;
            }
        }
        return common;
    }

    /**
     * Returns the part of the log without a hole that has this entry, or else the last part before it; null if there is
     * none.
     */
    private static @Nullable Range part(ArchiveHistory history, long index) {
        Map.Entry<Long, Range> part = history.covered().floorEntry(index);
        return part == null ? null : part.getValue();
    }

    private boolean isCommon(ArchiveHistory other, long index) throws IOException {
        return isSame(entry(chosen, index), entry(other, index));
    }

    private @Nullable LogEntry entry(ArchiveHistory history, long index) throws IOException {
        if (history.coveredTo(index) < index) {
            return null;
        }
        try (RestoreEntries entries = new RestoreEntries(objects, history, index, index)) {
            return entries.next();
        }
    }

    private static boolean isSame(@Nullable LogEntry one, @Nullable LogEntry other) {
        return one != null
                && other != null
                && one.epoch() == other.epoch()
                && one.timestamp() == other.timestamp()
                && one.kind() == other.kind()
                && Arrays.equals(one.payload(), other.payload());
    }
}
