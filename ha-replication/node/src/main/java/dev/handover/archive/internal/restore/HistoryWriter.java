package dev.handover.archive.internal.restore;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.format.EntryWriter;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.UUID;

/** Stores a state as a history of its own, without encryption. At most one log object is in memory. Not thread-safe. */
public final class HistoryWriter implements ArchivedState.Target {
    /** Stands for the tool in objects and configurations. */
    public static final NodeId NODE = NodeId.of("restore");

    private final ObjectWriter objects;
    private final UUID lineage;
    private EntryWriter pending = new EntryWriter();
    private SnapshotPosition end = SnapshotPosition.NONE;

    public HistoryWriter(Environment environment, ArchiveStore store, GroupId group, UUID lineage) {
        objects = new ObjectWriter(environment, store, KeyRing.NONE, group, lineage, NODE);
        this.lineage = lineage;
    }

    /** Returns the last entry so far. */
    public SnapshotPosition end() {
        return end;
    }

    @Override
    public void install(SnapshotInfo snapshot, InputStream content) throws IOException {
        objects.snapshot(
                new SnapshotInfo(
                        snapshot.id(),
                        snapshot.position(),
                        lineage,
                        null,
                        snapshot.featureLevel(),
                        snapshot.createdAtMillis(),
                        snapshot.bytes(),
                        snapshot.contentChecksum()),
                null,
                content);
        end = snapshot.position();
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        for (LogEntry entry : entries) {
            pending.add(entry);
            end = new SnapshotPosition(entry.index(), entry.epoch(), entry.timestamp());
            if (pending.isFull()) {
                flush();
            }
        }
    }

    /** Stores the entries that are still in memory. */
    public void flush() throws IOException {
        if (pending.size() > 0) {
            objects.log(pending.firstIndex(), end.index(), end.epoch(), end.timestamp(), pending);
            pending = new EntryWriter();
        }
    }
}
