package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.RestoreEntry;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.archive.internal.restore.WantedState;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the state that a group had at a time (D10). The cluster's restores divide its histories by their epochs. Among
 * those between two restores, the live entry is the one with the highest epoch and index until that time. The table's
 * copy counts as one more history. Blocks; not thread-safe.
 */
final class LiveState {
    /** Thrown if nothing shows which state was live. */
    static final class UnknownException extends IOException {
        private static final long serialVersionUID = 1;

        /** A near time whose state is known; null if there is none. */
        final @Nullable Instant possible;

        UnknownException(String message, @Nullable Instant possible) {
            super(message);
            this.possible = possible;
        }
    }

    /**
     * What one history has of the time.
     *
     * @param epoch the highest one of the history
     * @param until its last entry until then; null if it begins later, with a snapshot
     * @param isFollowed whether it has the next entry
     * @param endIndex its last entry
     * @param inTable null if it is in the archive
     */
    private record Reading(
            UUID lineage,
            long epoch,
            @Nullable SnapshotPosition until,
            boolean isFollowed,
            long endIndex,
            RestoredHistory.@Nullable Source inTable) {
        SnapshotPosition position() {
            return until == null ? SnapshotPosition.NONE : until;
        }

        /** Returns whether entries are missing between the time and what it has. */
        boolean hasGap() {
            return until == null || !isFollowed && until.index() < endIndex;
        }
    }

    private static final Comparator<Reading> RECENCY = Comparator.comparingLong(
                    (Reading one) -> one.position().epoch())
            .thenComparingLong(one -> one.position().index())
            .thenComparing(Reading::isFollowed)
            .thenComparing(one -> one.inTable == null);

    private final RestoreSources sources;
    private final ArchiveOrigin origin;
    private final GroupId group;
    private final Instant time;
    private final List<Reading> readings = new ArrayList<>();
    /** The first epoch after the last restore before the time. */
    private long fromEpoch;
    /** The first restore after the time; null if there is none. */
    private @Nullable RestoreEntry next;

    LiveState(RestoreSources sources, ArchiveOrigin origin, GroupId group, Instant time) {
        this.sources = sources;
        this.origin = origin;
        this.group = group;
        this.time = time;
        for (RestoreEntry restore : origin.restores()) {
            RestoreEntry.Change change = restore.change(group).orElse(null);
            if (change != null && !restore.at().isAfter(time)) {
                fromEpoch = change.epoch();
            } else if (change != null && next == null) {
                next = restore;
            }
        }
    }

    /** @param archived the histories of the group that may have been live */
    RestoredState find(List<RestoreHistory> archived) throws IOException, RestoreRefusedException {
        RestoreEntry.Change ending = next == null ? null : next.change(group).orElseThrow();
        long toEpoch = ending == null ? Long.MAX_VALUE : ending.epoch();
        List<RestoreHistory> histories = archived.stream()
                .filter(history -> history.epoch() >= fromEpoch && history.epoch() < toEpoch)
                .sorted(Comparator.comparingLong(history -> -history.epoch()))
                .toList();
        Reading last = next == null || ending == null ? present() : replaced(next, ending);
        if (last != null) {
            readings.add(last);
        }
        for (RestoreHistory history : histories) {
            if (readings.stream().allMatch(one -> one.position().epoch() <= history.epoch())) {
                readings.add(read(history));
            }
        }
        Reading best = readings.stream().max(RECENCY).orElse(null);
        if (best == null || best.position().isNone() || best.position().epoch() < fromEpoch) {
            return beforeFirstEntry(histories);
        }
        checkNoRival(best, histories);
        if (!best.isFollowed && best.position().timestamp() < time.toEpochMilli()) {
            checkNothingFollows(best, last);
        }
        RestoredHistory.Source inTable = best.inTable;
        return inTable != null
                ? RestoredState.upTo(best.position(), best.lineage, inTable)
                : RestoredState.of(new WantedState(sources.wanted.archive(), List.of(best.lineage), null, time)
                        .plan(group, sources.store, archived, false));
    }

    private @Nullable Reading present() throws IOException {
        TableState state = sources.state(group);
        Configuration stored = state.stored();
        if (origin.kind() != ArchiveOrigin.Kind.OWN || stored == null || stored.epoch() < fromEpoch) {
            return null;
        }
        long committed = sources.answer(CommittedPosition.read(sources.store, group))
                .filter(position -> position.lineage().equals(stored.lineage()))
                .map(CommittedPosition::index)
                .orElse(0L);
        return read(stored.lineage(), stored.epoch(), state.scan(), Math.max(committed, state.closedIndex()), state);
    }

    private @Nullable Reading replaced(RestoreEntry restore, RestoreEntry.Change change) throws IOException {
        RestoreEntry.State replaced = change.replaced();
        if (replaced == null) {
            return null;
        }
        RestoredHistory.Source kept = origin.kind() == ArchiveOrigin.Kind.OWN ? sources.kept(restore, change) : null;
        RestoredHistory.Source source = kept == null ? target -> {} : kept;
        return read(replaced.lineage(), change.epoch() - 1, StateScan.of(source, time), replaced.index(), source);
    }

    private static Reading read(
            UUID lineage, long epoch, StateScan scan, long knownIndex, RestoredHistory.Source source) {
        SnapshotPosition until = scan.until();
        long end = scan.end().index();
        return new Reading(
                lineage, epoch, until, until != null && until.index() < end, Math.max(end, knownIndex), source);
    }

    private Reading read(RestoreHistory history) throws IOException, RestoreRefusedException {
        ArchivedState.Moment moment = ArchivedState.until(sources.wanted.archive(), group, history.lineage(), time);
        List<RestoreHistory.States> states = history.states();
        long end = states.isEmpty()
                ? Long.MAX_VALUE
                : states.get(states.size() - 1).to();
        if (moment != null) {
            return new Reading(history.lineage(), history.epoch(), moment.position(), moment.isFollowed(), end, null);
        }
        boolean beganLater = !states.isEmpty() && states.get(0).from() == 0;
        return new Reading(
                history.lineage(), history.epoch(), beganLater ? SnapshotPosition.NONE : null, beganLater, end, null);
    }

    private RestoredState beforeFirstEntry(List<RestoreHistory> histories) throws UnknownException {
        boolean hasNotBegun = fromEpoch == 0
                && readings.stream()
                        .min(Comparator.comparingLong(Reading::epoch).thenComparing(one -> !one.isFollowed))
                        .map(first -> first.isFollowed || readings.stream().allMatch(one -> one.endIndex == 0))
                        .orElse(next != null
                                && next.change(group).orElseThrow().source().index() == 0);
        if (hasNotBegun) {
            return RestoredState.empty(time);
        }
        Instant first = histories.stream()
                .flatMap(history -> history.states().stream())
                .map(RestoreHistory.States::fromTime)
                .filter(time::isBefore)
                .min(Comparator.naturalOrder())
                .orElse(null);
        throw new UnknownException(
                "the state of " + time + " is not in the archive of group " + group
                        + (first == null ? "; 'archive list' shows what is" : "; the next one is that of " + first),
                first);
    }

    /** The histories of one cluster follow each other. Earlier releases have not marked whose they are. */
    private void checkNoRival(Reading best, List<RestoreHistory> histories) throws RefusalException {
        boolean isMarked = best.inTable != null
                || histories.stream().anyMatch(one -> one.lineage().equals(best.lineage) && origin.isMarked(one));
        Instant written = Instant.ofEpochMilli(best.position().timestamp());
        for (RestoreHistory other : histories) {
            if (!(isMarked && origin.isMarked(other))
                    && other.epoch() < best.position().epoch()
                    && other.states().stream()
                            .anyMatch(states -> states.toTime().isAfter(written))) {
                throw new RefusalException(
                        "the histories " + best.lineage + " and " + other.lineage() + " of group " + group
                                + " were written at the same time, so two clusters may have used this archive",
                        Stream.of(best.lineage, other.lineage())
                                .map(lineage -> new RefusalException.Offer(
                                        "For history " + lineage, Map.of("--lineage", lineage.toString()), false))
                                .toList());
            }
        }
    }

    /** @param last the last state before the next restore; null if the database knows none */
    private void checkNothingFollows(Reading best, @Nullable Reading last) throws IOException {
        SnapshotPosition position = best.position();
        Instant known = Instant.ofEpochMilli(position.timestamp());
        if (readings.stream()
                .anyMatch(one -> one.hasGap() && one.epoch >= position.epoch() && one.endIndex > position.index())) {
            throw new UnknownException(
                    "the backup of group " + group + " stops at " + known + ", after entry " + position.index()
                            + ". The next entries are missing, and may have been written before " + time,
                    known);
        }
        boolean isEnd = last != null && last.epoch >= best.epoch && last.endIndex >= position.index();
        Instant horizon = isEnd ? time : horizon();
        if (horizon.isBefore(time)) {
            throw new UnknownException(
                    "the archive ends at " + horizon + ", and nothing shows that group " + group
                            + " was not written between then and " + time,
                    horizon);
        }
    }

    /** Returns the last time at which the cluster is known to have reached its archive. */
    private Instant horizon() throws IOException {
        ClusterBackup backup = origin.backup();
        List<Instant> times = new ArrayList<>(List.of(backup == null ? Instant.EPOCH : backup.at()));
        for (GroupId one : sources.archivedGroups()) {
            origin.own(sources.histories(one))
                    .forEach(history -> history.states().forEach(states -> times.add(states.toTime())));
        }
        return Collections.max(times);
    }
}
