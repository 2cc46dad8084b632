package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Range;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A state that can be restored, identified by the last entry that it contains.
 *
 * @param history objects of that history
 * @param index the entry; 0 for the state before the first one
 * @param timeMillis log time of the entry
 * @param replayed whether the entry itself is to be read from the log, even if a snapshot has the same state
 */
public record RestorePoint(ArchiveHistory history, long index, long timeMillis, boolean replayed) {
    RestorePoint(ArchiveHistory history, long index, long timeMillis) {
        this(history, index, timeMillis, false);
    }

    public RestorePoint replayed(boolean value) {
        return new RestorePoint(history, index, timeMillis, value);
    }

    /** Reads the epoch of the entry. */
    public long epoch(RestoreObjects objects) throws IOException {
        Stored snapshot = history.snapshots().get(index);
        if (snapshot != null && history.cover(index, index).isEmpty()) {
            try (ObjectReader in = objects.open(snapshot)) {
                return Objects.requireNonNull(in.header().snapshot(), "snapshot")
                        .position()
                        .epoch();
            }
        }
        try (RestoreEntries entries = new RestoreEntries(objects, history, index, index)) {
            return Objects.requireNonNull(entries.next(), "entry").epoch();
        }
    }

    /** The requested state. At most one of index and time is given; neither means the newest state. */
    public record Wanted(@Nullable UUID lineage, @Nullable Long index, @Nullable Instant time) {}

    /**
     * Finds the requested state.
     *
     * @param histories all histories of the group, newest first
     * @throws RestoreRefusedException if the state is not in the archive; the message lists the states that are
     */
    public static RestorePoint find(
            RestoreObjects objects, GroupId group, List<ArchiveHistory> histories, Wanted wanted)
            throws IOException, RestoreRefusedException {
        List<ArchiveHistory> restorable =
                histories.stream().filter(one -> !one.ranges().isEmpty()).toList();
        if (restorable.isEmpty()) {
            throw new RestoreRefusedException(
                    histories.isEmpty()
                            ? "the archive has nothing of group " + group
                                    + "; check the store, its prefix and the name of the group"
                            : "the archive of group " + group
                                    + " has neither a snapshot nor the beginning of the log, so nothing can be restored from it");
        }
        UUID lineage = wanted.lineage();
        ArchiveHistory present = histories.get(0);
        if (lineage == null && present != restorable.get(0)) {
            throw new RestoreRefusedException("nothing can be restored from the newest history of group " + group + ", "
                    + present.lineage() + " with epoch " + present.epoch()
                    + ": objects of it are missing. Older ones lack everything that was written since. To restore one of"
                    + " them all the same, name it (--lineage): "
                    + described(restorable));
        }
        List<ArchiveHistory> asked = lineage == null
                ? restorable
                : restorable.stream()
                        .filter(one -> one.lineage().equals(lineage))
                        .toList();
        if (asked.isEmpty()) {
            throw new RestoreRefusedException("the archive has no history " + lineage + " of group " + group
                    + " that can be restored; there are "
                    + restorable.stream().map(one -> one.lineage().toString()).collect(Collectors.joining(", ")));
        }
        Long index = wanted.index();
        Instant time = wanted.time();
        if (index != null) {
            return ofIndex(objects, asked, index);
        } else if (time != null) {
            return ofTime(objects, asked, time);
        }
        RestorePoint newest = newest(asked.get(0));
        if (newest.isCutOff()) {
            throw new RestoreRefusedException(
                    newest.missing() + ". The last state before them that can be restored is the one"
                            + " after entry " + newest.index + " of " + Instant.ofEpochMilli(newest.timeMillis)
                            + ". To restore it all the same, ask for it (--at " + newest.index + ")");
        }
        return newest;
    }

    /**
     * Returns whether the archive has, or had, later entries of this history that cannot be reached from this state.
     */
    private boolean isCutOff() {
        return history.newestMillis() > timeMillis || history.hole() != null;
    }

    private String missing() {
        Range hole = history.hole();
        return "the newest state of group " + history.group() + " cannot be restored: "
                + (hole == null
                        ? "the entries after " + index + ", which were archived up to "
                                + Instant.ofEpochMilli(history.newestMillis()) + ","
                        : hole.from() == hole.to()
                                ? "entry " + hole.from()
                                : "entries " + hole.from() + " to " + hole.to())
                + " of history " + history.lineage()
                + " cannot be found in the archive, and no snapshot is behind them";
    }

    private static RestorePoint newest(ArchiveHistory history) {
        List<Range> ranges = history.ranges();
        Range last = ranges.get(ranges.size() - 1);
        return new RestorePoint(history, last.to(), last.toMillis());
    }

    private static RestorePoint ofIndex(RestoreObjects objects, List<ArchiveHistory> asked, long index)
            throws IOException, RestoreRefusedException {
        ArchiveHistory history = asked.get(0);
        for (Range range : history.ranges()) {
            if (index < range.from() || index > range.to()) {
                continue;
            }
            Stored snapshot = history.snapshots().get(index);
            if (index == range.to()) {
                return new RestorePoint(history, index, range.toMillis());
            } else if (snapshot != null) {
                return new RestorePoint(history, index, snapshot.name().timeMillis());
            } else if (index == 0) {
                return new RestorePoint(history, 0, 0);
            }
            try (RestoreEntries entries = new RestoreEntries(objects, history, index, index)) {
                LogEntry entry = entries.next();
                return new RestorePoint(history, index, entry == null ? range.fromMillis() : entry.timestamp());
            }
        }
        throw new RestoreRefusedException(
                "the state after entry " + index + " is not in the archive of group " + history.group() + " in history "
                        + history.lineage() + ". These can be restored: " + described(asked));
    }

    private static RestorePoint ofTime(RestoreObjects objects, List<ArchiveHistory> asked, Instant time)
            throws IOException, RestoreRefusedException {
        long millis = time.toEpochMilli();
        RestorePoint found = null;
        for (ArchiveHistory history : asked) {
            RestorePoint last = lastUntil(objects, history, millis);
            if (last == null) {
                continue; // the history began later, with a state of the previous one
            } else if (found == null) {
                found = last;
            } else if (last.timeMillis > found.timeMillis
                    || last.timeMillis == found.timeMillis && last.index > found.index) {
                throw new RestoreRefusedException("the histories of group " + history.group()
                        + " have different states of " + time + ". Choose one of them: --lineage " + found.choice()
                        + ", or --lineage " + last.choice());
            }
        }
        if (found == null || millis > found.timeMillis && found.isBeforeGap()) {
            throw new RestoreRefusedException("the state of " + time + " is not in the archive of group "
                    + asked.get(0).group() + ". These can be restored: " + described(asked));
        }
        return found;
    }

    private String choice() {
        return history.lineage() + " for the one after entry " + index + " of " + Instant.ofEpochMilli(timeMillis);
    }

    /** Returns whether it is unknown when the next entry was written, because it is missing. */
    private boolean isBeforeGap() {
        return history.ranges().stream().anyMatch(range -> range.to() == index) && isCutOff();
    }

    /**
     * Returns the state after the last entry that was written until this time, even if later entries are missing; null
     * if there is none.
     */
    static @Nullable RestorePoint lastUntil(RestoreObjects objects, ArchiveHistory history, long millis)
            throws IOException {
        Range last = null;
        for (Range range : history.ranges()) {
            if (range.from() == 0 || range.fromMillis() <= millis) {
                last = range;
            }
        }
        if (last == null) {
            return null;
        } else if (last.toMillis() <= millis) {
            return new RestorePoint(history, last.to(), last.toMillis());
        }
        RestorePoint found = within(objects, history, last, millis);
        return found.index > 0 ? found : null;
    }

    private static RestorePoint within(RestoreObjects objects, ArchiveHistory history, Range range, long millis)
            throws IOException {
        long index = range.from();
        long time = range.from() == 0 ? 0 : range.fromMillis();
        for (Stored snapshot : history.snapshots().tailMap(range.from(), true).values()) {
            if (snapshot.name().timeMillis() <= millis) {
                index = snapshot.name().first();
                time = snapshot.name().timeMillis();
            }
        }
        for (Stored log : history.logs()) { // skips objects that end before that time, without reading them
            if (log.name().first() <= index + 1
                    && log.name().last() > index
                    && log.name().timeMillis() <= millis) {
                index = log.name().last();
                time = log.name().timeMillis();
            }
        }
        long last = history.coveredTo(index + 1);
        if (last > index) {
            try (RestoreEntries entries = new RestoreEntries(objects, history, index + 1, last)) {
                LogEntry entry = entries.next();
                while (entry != null && entry.timestamp() <= millis) {
                    index = entry.index();
                    time = entry.timestamp();
                    entry = entries.next();
                }
            }
        }
        return new RestorePoint(history, index, time);
    }

    private static String described(List<ArchiveHistory> histories) {
        return histories.stream().map(RestorePoint::described).collect(Collectors.joining("; "));
    }

    /** Describes the restorable states of a history for messages. */
    public static String described(ArchiveHistory history) {
        return history.ranges().stream()
                        .map(range -> "entries " + range.from() + " to " + range.to() + " ("
                                + Instant.ofEpochMilli(range.fromMillis()) + " to "
                                + Instant.ofEpochMilli(range.toMillis()) + ")")
                        .collect(Collectors.joining(", "))
                + " of history " + history.lineage();
    }
}
