package dev.handover.replication.internal.recover;

import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Predicate;

/** Passes on the snapshot, and the entries that a filter accepts. The filter sees each entry once. */
record FilteredTarget(ArchivedState.Target target, Predicate<LogEntry> filter) implements ArchivedState.Target {
    @Override
    public void install(SnapshotInfo snapshot, InputStream content) throws IOException {
        target.install(snapshot, content);
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        target.append(entries.stream().filter(filter).toList());
    }
}
