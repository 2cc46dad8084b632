package dev.handover.replication.storage.internal;

import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/**
 * A log that can hold back what is appended, and have it synced in a {@link Journal} together with other logs. Used by
 * the thread that writes the log; only this thread may read entries that are held back.
 */
public interface JournalPart {
    /**
     * Makes the log depend on a journal. From now on, its last entries may be durable only in this journal, and not in
     * the segments. Everything that was appended before is synced first. Durable on return.
     */
    void dependOn(UUID journal) throws IOException;

    /**
     * Appends entries like {@link LogStore#append}, but only in memory. Returns false, and does nothing, if they have
     * to be appended to the segment.
     *
     * @param most maximum number of bytes that are held back at a time
     */
    boolean holdBack(List<LogEntry> entries, int most) throws IOException;

    /**
     * Sets whether the log's next files may be sparse, so that their blocks are allocated when they are written. They
     * are not sparse before this is called, nor once the log depends on no journal.
     */
    void sparse(boolean value);

    /**
     * Returns the number of bytes that are held back and not durable; -1 if {@link LogStore#force} has to be called.
     */
    int onlyHeldBack();

    /** Returns the identity of the log. */
    UUID logId();

    /** Returns the offset in the log at which the bytes begin that are held back and not durable. */
    long durable();

    /** Copies the bytes that are held back and not durable into {@code target}. */
    void copyHeldBack(ByteBuffer target);

    /** Reports that everything before this offset is durable, here or in the journal on which the log depends. */
    void durableElsewhere(long end);
}
