package dev.handover.replication.internal.recover;

import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.archive.internal.restore.RestoredHistory;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a state contains, found by reading its entries. Not thread-safe. */
final class StateScan implements ArchivedState.Target {
    private final long untilMillis;
    private SnapshotPosition end = SnapshotPosition.NONE;
    private @Nullable SnapshotPosition until = SnapshotPosition.NONE;
    private boolean hasCommands;
    private boolean isDamaged;

    private StateScan(@Nullable Instant time) {
        untilMillis = time == null ? Long.MAX_VALUE : time.toEpochMilli();
    }

    /** Reads a state, up to any damage. Blocks. */
    static StateScan of(RestoredHistory.Source state, @Nullable Instant time) throws IOException {
        StateScan scan = new StateScan(time);
        try {
            state.copyTo(scan);
        } catch (IOException e) {
            if (!ArchivedState.isDamage(e)) {
                throw e;
            }
            scan.isDamaged = true;
        }
        return scan;
    }

    @Override
    public void install(SnapshotInfo snapshot, InputStream content) {
        end = snapshot.position();
        until = end.timestamp() <= untilMillis ? end : null;
        hasCommands = true;
    }

    @Override
    public void append(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            end = new SnapshotPosition(entry.index(), entry.epoch(), entry.timestamp());
            until = entry.timestamp() <= untilMillis ? end : until;
            hasCommands |= entry.kind() != LogEntry.Kind.BARRIER;
        }
    }

    SnapshotPosition end() {
        return end;
    }

    /** Returns the last entry until the time; null if the state begins with a later snapshot. */
    @Nullable
    SnapshotPosition until() {
        return until;
    }

    /** Returns false if the group has never had more than leaders. */
    boolean mayHaveCommands() {
        return hasCommands || isDamaged;
    }

    boolean isDamaged() {
        return isDamaged;
    }
}
