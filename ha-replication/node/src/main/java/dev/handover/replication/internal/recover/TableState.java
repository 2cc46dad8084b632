package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.ArchivedState;
import dev.handover.archive.RestoreHistory;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.database.WriteThroughRows;
import dev.handover.archive.internal.restore.HistoryWriter;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.disposable.ContinuedState;
import dev.handover.replication.protocol.Effect;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.protocol.SnapshotPosition;
import dev.handover.replication.register.internal.DisposableGroup;
import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What the next instance of a group would find in the database. Blocks; not thread-safe. */
final class TableState {
    private final ArchiveSettings table;
    private final GroupId group;
    private final Configuration stored;
    private final DisposableGroup register;
    private final @Nullable ArchivedState archived;

    TableState(ArchiveStore store, GroupId group, Configuration stored, DisposableGroup register) throws IOException {
        table = ArchiveSettings.of(store);
        this.group = group;
        this.stored = stored;
        this.register = register;
        archived = ContinuedState.of(table, group, stored.lineage(), register.archived());
    }

    /** Returns whether the table lacks entries of its own history, or an archive has a later state in this history. */
    boolean isBehind(RestoreHistory outside) throws IOException {
        long index = archived == null ? 0 : archived.index();
        for (Effect.WriteThrough batch : batches()) {
            long first = batch.entries().get(0).index();
            index = first <= index + 1 ? Math.max(index, first + batch.entries().size() - 1) : index;
        }
        long end = index;
        return end < Math.max(1, register.closedIndex())
                || outside.epoch() > stored.epoch()
                || outside.lineage().equals(stored.lineage())
                        && outside.states().stream().anyMatch(states -> states.to() > end);
    }

    private List<Effect.WriteThrough> batches() throws IOException {
        return new WriteThroughRows(table, group).batches(stored.lineage());
    }

    /** Copies the state to another archive. A repetition writes the same history. */
    void keep(ReplacedStates place, Environment environment, Consumer<String> remarks) throws IOException {
        place.expire(group, stored.nonce());
        HistoryWriter kept = new HistoryWriter(environment, place, group, stored.nonce());
        try {
            if (archived != null) {
                archived.copyTo(kept, 0);
            }
            kept.append(writtenThroughAfter(kept.end()));
        } catch (IOException e) {
            if (!ArchivedState.isDamage(e)) {
                throw e;
            }
            remarks.accept("Warning: the replaced state of group " + group
                    + " is damaged, and is kept only up to entry " + kept.end().index() + ": " + e.getMessage());
        }
        kept.flush();
    }

    /** L4: a batch counts if it continues the log, and replaces the entries of earlier leaders. */
    private List<LogEntry> writtenThroughAfter(SnapshotPosition end) throws IOException {
        NavigableMap<Long, LogEntry> tail = new TreeMap<>();
        for (Effect.WriteThrough batch : batches()) {
            long previousEpoch = batch.previousEpoch();
            for (LogEntry entry : batch.entries()) {
                LogEntry before = tail.get(entry.index() - 1);
                LogEntry same = tail.get(entry.index());
                boolean continues = before == null
                        ? entry.index() == end.index() + 1 && previousEpoch == end.epoch()
                        : previousEpoch == before.epoch();
                if (continues && (same == null || same.epoch() != entry.epoch())) {
                    tail.tailMap(entry.index(), true).clear();
                    tail.put(entry.index(), entry);
                }
                previousEpoch = entry.epoch();
            }
        }
        return List.copyOf(tail.values());
    }
}
