package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.reader.TableWithRows;
import dev.handover.archive.internal.restore.HistoryWriter;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.replication.internal.disposable.ContinuedState;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.register.internal.DisposableGroup;
import dev.handover.replication.register.internal.RestartRules;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the next instance of a group would find in the database. Blocks; not thread-safe. */
final class TableState implements RestoredHistory.Source {
    private final ArchiveSettings table;
    private final GroupId group;
    private final RestartRules.@Nullable State seen;
    private final @Nullable Instant time;
    private @Nullable StateScan scan;

    /**
     * @param seen null if the register is empty
     * @param time the one for {@link #scan}
     */
    TableState(ArchiveStore store, GroupId group, RestartRules.@Nullable State seen, @Nullable Instant time) {
        table = ArchiveSettings.of(TableWithRows.of(store, ArchiveKeys.none()));
        this.group = group;
        this.seen = seen;
        this.time = time;
    }

    RestartRules.@Nullable State seen() {
        return seen;
    }

    /** Returns null if the database does not have the group. */
    @Nullable
    Configuration stored() {
        return seen == null ? null : seen.configuration();
    }

    /** Returns whether a restore has written this state, and no instance has led it yet. */
    boolean isUnused() {
        Configuration stored = stored();
        return stored != null && stored.leader().node().equals(HistoryWriter.NODE);
    }

    /** Returns whether the last instance has stopped in order, so that no store lease can be left. */
    boolean isClosed() {
        return seen != null && seen.group().isClosed();
    }

    long closedIndex() {
        return seen == null ? 0 : seen.group().closedIndex();
    }

    /** Returns the least epoch for a new history that the register allows. */
    long nextEpoch() {
        Configuration stored = stored();
        DisposableGroup.Notice notice = seen == null ? null : seen.group().notice();
        return 1 + Math.max(stored == null ? 0 : stored.epoch(), notice == null ? 0 : notice.lostEpoch());
    }

    /** Returns the histories that the register names. */
    List<UUID> lineages() {
        Configuration stored = stored();
        return seen == null || stored == null
                ? List.of()
                : Stream.concat(
                                Stream.of(stored.lineage()),
                                Stream.concat(
                                                Stream.ofNullable(seen.group().origin()),
                                                Stream.ofNullable(seen.group().archived()))
                                        .map(DisposableGroup.Prefix::lineage))
                        .toList();
    }

    StateScan scan() throws IOException {
        if (scan == null) {
            scan = StateScan.of(this, time);
        }
        return scan;
    }

    /** Returns whether the table lacks entries of its own history, or an archive has a later state in this history. */
    boolean isBehind(RestoreHistory outside) throws IOException {
        Configuration stored = stored();
        long end = scan().end().index();
        return stored == null
                || scan().isDamaged()
                || end < Math.max(1, closedIndex())
                || outside.epoch() > stored.epoch()
                || outside.lineage().equals(stored.lineage())
                        && outside.states().stream().anyMatch(states -> states.to() > end);
    }

    @Override
    public void copyTo(ArchivedState.Target target) throws IOException {
        Configuration stored = stored();
        if (seen == null || stored == null) {
            return;
        }
        ArchivedState archived =
                ContinuedState.of(table, group, stored.lineage(), seen.group().archived());
        if (archived != null) {
            boolean isOwn = archived.lineage().equals(stored.lineage());
            (isOwn ? archived : archived.continuedIn(stored.lineage())).copyTo(target, 0);
        }
    }

    /**
     * Copies the state to another archive, and returns its last entry. A repetition writes the same history.
     *
     * @param as the lineage of the copy
     */
    SnapshotPosition keep(ReplacedStates place, UUID as, Consumer<String> remarks) throws IOException {
        place.expire(group, as);
        HistoryWriter kept = new HistoryWriter(place.environment(), place, group, as);
        try {
            copyTo(kept);
        } catch (IOException e) {
            if (!ArchivedState.isDamage(e)) {
                throw e;
            }
            remarks.accept("Warning: the replaced state of group " + group
                    + " is damaged, and is kept only up to entry " + kept.end().index() + ": " + e.getMessage());
        }
        kept.flush();
        return kept.end();
    }
}
