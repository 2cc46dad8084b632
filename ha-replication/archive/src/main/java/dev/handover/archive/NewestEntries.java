package dev.handover.archive;

import dev.handover.archive.internal.upload.EntryBuffer;
import dev.handover.replication.protocol.LogEntry;
import java.util.List;

/**
 * The newest committed entries of one replica, which are kept in memory while the archive asks for them. Internal: a
 * replica adds what is committed. Any thread.
 */
public final class NewestEntries {
    static {
        EntryBuffer.install(newest -> newest.buffer);
    }

    private final EntryBuffer buffer = new EntryBuffer();

    /** Creates an object that keeps nothing. */
    public NewestEntries() {}

    /** Adds committed entries. Cheap while they are not wanted. */
    public void add(List<LogEntry> entries) {
        buffer.add(entries);
    }
}
