package dev.handover.replication.internal.disk;

import dev.handover.ReplicaId;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.storage.internal.Journal;
import dev.handover.replication.storage.internal.JournalPart;
import dev.handover.replication.storage.internal.LogStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the disk thread has to write to the log of one group, and has written. Used on that thread, except for the
 * constructor, and for logs that other threads sync while the disk thread waits.
 */
public final class LogWrites {
    /** The replica that a log belongs to. */
    public interface Owner {
        ReplicaId self();

        String label();

        Standing standing();

        void post(Event event);

        /** Posts an event without waking the event loop. The calling thread makes sure that it is processed soon. */
        void postQuietly(Event event);
    }

    final Owner replica;
    final LogStore store;
    final @Nullable JournalPart part;
    /** The journal on which the log depends. */
    @Nullable
    Journal journal;

    final List<LogEntry> appends = new ArrayList<>();
    long lastWriteId;
    /** The last write that was reported as complete. Any thread. */
    volatile long reportedWriteId;

    final List<Consumer<Boolean>> afterWrites = new ArrayList<>();
    boolean unforced;
    boolean unsealed;
    long forcedAtNanos;
    long sealedAtNanos;

    @Nullable
    Throwable failure;
    /** Whether the log depends on the journal from the end of this round on. */
    boolean joinsJournal;
    /** Whether the log's segment is synced in this round, although the journal has all entries. */
    boolean needsSegmentSync;
    /** Lap of the journal in which the log's segments were last synced. */
    long settledInLap;

    boolean queued;
    boolean watched;
    boolean dead;
    /** Whether a write has failed, or the files are gone. Any thread. */
    volatile boolean failed;

    private final CompletableFuture<Boolean> closedWhole = new CompletableFuture<>();
    /**
     * Whether the log is being synced together with many others. Commands that are proposed meanwhile could not be
     * written before the end of that.
     */
    volatile boolean inRound;

    private volatile LongSupplier neededFrom = () -> Long.MAX_VALUE;

    public LogWrites(Owner replica, LogStore store) {
        this.replica = replica;
        this.store = store;
        this.part = store.journalPart();
    }

    Owner replica() {
        return replica;
    }

    LogStore store() {
        return store;
    }

    /** Sets the function that returns the first entry that the archive needs. Any thread. */
    public void keepFrom(LongSupplier first) {
        neededFrom = first;
    }

    /** Returns the first entry that is not archived, or a number above all entries if nothing is to be archived. */
    long neededFrom() {
        return neededFrom.getAsLong();
    }

    /** Completes when the log is closed, with whether all writes have reached it. Any thread. */
    public CompletableFuture<Boolean> closedWhole() {
        return closedWhole;
    }

    boolean hasUnforced() {
        return unforced || !appends.isEmpty();
    }

    /**
     * Returns whether a command that is proposed now would have to wait for a round of many logs. The replica is
     * processed after that round in any case. Any thread.
     */
    public boolean isInRound() {
        return inRound;
    }

    /**
     * Notes that the appended entries were written to the segment, or are kept in memory for the journal. They may not
     * be durable yet.
     */
    void written() {
        appends.clear();
        unforced = true;
    }
}
