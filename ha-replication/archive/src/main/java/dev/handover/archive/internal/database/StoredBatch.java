package dev.handover.archive.internal.database;

import dev.handover.archive.internal.format.ArchiveHeader;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of one batch that a leader has written through, as {@link WriteThroughRows} has read them. */
public sealed interface StoredBatch {
    /**
     * The name of the first row, and its fields.
     *
     * @param epoch that of the leader's configuration
     * @param previousEpoch that of the entry before the first one
     * @param nonce the index of the last entry, plus the low half of the configuration's nonce
     */
    record Name(String row, long epoch, long firstIndex, long previousEpoch, long nonce) {}

    Name name();

    /** A batch that verifies. */
    record Sound(Name name, ArchiveHeader header, List<LogEntry> entries) implements StoredBatch {}

    /** A batch that does not verify. Its header is null if even that does not. */
    record Damaged(Name name, @Nullable ArchiveHeader header, DamagedObjectException damage) implements StoredBatch {}
}
