package dev.handover.replication.internal.replica;

import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.LogEntry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads committed entries of a replica for the archive or the other site. Any thread except those of the node. */
public final class CommittedEntries {
    private static final long TIMEOUT_SECONDS = 10;

    private CommittedEntries() {}

    /** Returns entries from an index on, including those that only the disk thread has in memory. Blocks. */
    public static List<LogEntry> read(ReplicaContext replica, long fromIndex, long toIndex, int maxBytes)
            throws IOException {
        CompletableFuture<List<LogEntry>> heldBack = new CompletableFuture<>();
        replica.node().disk().readHeldBack(replica.logWrites(), fromIndex, toIndex, maxBytes, heldBack);
        List<LogEntry> entries = answer(replica, heldBack);
        return entries.isEmpty() ? replica.store().readWritten(fromIndex, toIndex, maxBytes) : entries;
    }

    private static List<LogEntry> answer(ReplicaContext replica, CompletableFuture<List<LogEntry>> future)
            throws IOException {
        try {
            return replica.environment().get(future, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(replica.label() + " the log cannot be read for the archive: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    replica.label() + " the node has not read its log for the archive within " + TIMEOUT_SECONDS + " s",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(replica.label() + " the archive was interrupted while it read the log", e);
        }
    }
}
