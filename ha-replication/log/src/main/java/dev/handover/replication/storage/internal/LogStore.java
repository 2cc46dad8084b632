package dev.handover.replication.storage.internal;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The durable part of a replica. Writing methods are called by one thread at a time, in the order of the core's
 * effects. {@link #read} may be called by other threads at the same time. After the first {@link IOException} of a
 * writing method everything else fails, too (R15).
 */
public interface LogStore extends AutoCloseable {
    /** Returns the identity of the log, which was created with its directory. */
    UUID logId();

    /** Returns what was found when the store was opened. The boot counter is already increased and durable. */
    RecoveredReplica recovered();

    /**
     * Writes entries after the end of the log. They are not durable before {@link #force}. After that, the memory of
     * their payloads may be reused, so keep an entry only as {@link LogEntry#withOwnPayload}.
     */
    void append(List<LogEntry> entries) throws IOException;

    /** Truncates the log: removes the entry at {@code fromIndex} and everything after it. Durable on return. */
    void truncate(long fromIndex) throws IOException;

    /** Replaces the small state. Durable on return, and atomic: after a crash it is the old one or the new one. */
    void saveState(UUID lineage, long highestEpoch) throws IOException;

    /** Makes everything durable that was appended. */
    void force() throws IOException;

    /**
     * Call this when nothing was written for a moment. Records durably how far the log was synced, so that later damage
     * to the last batch can be distinguished from an end that was torn in a crash. Costs a sync if there is anything to
     * record, otherwise nothing.
     */
    default void seal() throws IOException {}

    /**
     * Reads entries and verifies each of them. Returns at least one, at most those up to {@code toIndex}, and stops
     * after about {@code maxBytes}. Only for indexes that were appended, synced or not. A log that holds back entries
     * ({@link JournalPart}) is read by the thread that writes it.
     *
     * @throws IOException also if an entry is invalid; the message names file and position
     */
    List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws IOException;

    /**
     * Reads entries like {@link #read}. May be called by any thread, also while the log is written, but only for
     * entries that are not held back ({@link JournalPart}).
     */
    default List<LogEntry> readWritten(long fromIndex, long toIndex, int maxBytes) throws IOException {
        return read(fromIndex, toIndex, maxBytes);
    }

    /**
     * Returns why the log cannot grow much further, for instance because the disk is nearly full. Normally empty. New
     * commands are then refused, while those in progress still find room (R15). Any thread; cheap.
     */
    default Optional<String> spaceProblem() {
        return Optional.empty();
    }

    /**
     * Returns why this log would not be found at the next start: its directory was deleted, moved or replaced, or its
     * volume is no longer there. Normally empty. Called from time to time by the thread that writes; cheap.
     */
    default Optional<String> absence() {
        return Optional.empty();
    }

    /**
     * Removes the log from its directory if it never contained anything, so that the next start creates a new one.
     * Returns whether it was removed. Called by the thread that writes; nothing may be written afterwards.
     */
    default boolean discardIfEmpty() {
        return false;
    }

    /**
     * Returns why the directory may lack entries that its replica had acknowledged, although everything in it is valid:
     * it is a copy that was made while its node was running. Normally empty. Found again at the next start, unless
     * {@link #acceptCopy} is called. Any thread.
     */
    default Optional<String> copyFinding() {
        return Optional.empty();
    }

    /**
     * Accepts the copy as the log, because the group does not need what it may lack. Any thread; writes a small file.
     */
    default void acceptCopy() {}

    /**
     * Ends the use of the log in order. From now on, the directory may be copied and moved. Called by the thread that
     * writes; nothing may be written afterwards.
     */
    default void endInOrder() {}

    /** Returns whether further writes to the log need disk space that it has not allocated yet. Any thread. */
    default boolean isSparse() {
        return false;
    }

    /** Returns the interface for syncing this log together with others, or null if this is not supported. */
    default @Nullable JournalPart journalPart() {
        return null;
    }

    /** Returns the snapshots beside the log. */
    SnapshotStore snapshots();

    /** Returns the first index that the log still holds, or the one after its end if it holds none. Any thread. */
    long firstIndex();

    /**
     * Returns the first index from which the entries up to and including {@code toIndex} take at most about
     * {@code bytes}, or {@link #firstIndex} if all do. Exact to some 64 KiB and one entry. Any thread; cheap.
     */
    long firstWithin(long toIndex, long bytes);

    /**
     * Deletes the oldest part of the log, as far as whole files hold only entries below {@code beforeIndex}. May delete
     * less, or nothing. Durable on return, and atomic in a crash. Deleted entries can no longer be read.
     *
     * @throws IllegalArgumentException if no complete snapshot holds everything below {@code beforeIndex}
     */
    void compact(long beforeIndex) throws IOException;

    /**
     * Empties the log in favour of a snapshot: the log continues after the snapshot's position. Log id, boot counter,
     * lineage and highest epoch stay. Durable on return, and atomic in a crash.
     *
     * @throws IllegalArgumentException if the snapshot is not in {@link SnapshotStore#list}
     */
    void reset(SnapshotInfo installed) throws IOException;

    /** Releases the files and the lock. Syncs nothing. Closing twice has no effect. */
    @Override
    void close();
}
