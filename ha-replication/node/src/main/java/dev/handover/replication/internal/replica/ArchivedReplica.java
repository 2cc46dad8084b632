package dev.handover.replication.internal.replica;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.ArchiveSource;
import dev.handover.archive.NewestEntries;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.values.OtherSite;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.storage.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Gives the archive access to a replica. Any thread except those of the node. */
public final class ArchivedReplica implements ArchiveSource {
    private static final long PATIENCE_SECONDS = 10;

    private final ReplicaContext replica;
    private final NewestEntries newest;
    private final LongSupplier commitIndex;
    private final LongSupplier lastIndex;

    public ArchivedReplica(
            ReplicaContext replica, NewestEntries newest, LongSupplier commitIndex, LongSupplier lastIndex) {
        this.replica = replica;
        this.newest = newest;
        this.commitIndex = commitIndex;
        this.lastIndex = lastIndex;
    }

    @Override
    public GroupId group() {
        return replica.group();
    }

    @Override
    public ReplicaId self() {
        return replica.self();
    }

    @Override
    public @Nullable Configuration configuration() {
        Standing standing = replica.standing();
        return standing.fault() == null ? standing.configuration() : null;
    }

    @Override
    public long commitIndex() {
        return commitIndex.getAsLong();
    }

    @Override
    public long lastIndex() {
        return replica.standing().leader() == null ? Long.MAX_VALUE : lastIndex.getAsLong();
    }

    @Override
    public long firstIndex() {
        return replica.store().firstIndex();
    }

    @Override
    public NewestEntries newest() {
        return newest;
    }

    @Override
    public SnapshotStore snapshots() {
        return replica.store().snapshots();
    }

    @Override
    public String otherSite() {
        OtherSite other = replica.node().options().otherSite();
        return other == null ? "" : other.ids().stream().map(NodeId::value).collect(Collectors.joining(","));
    }

    @Override
    public List<LogEntry> read(long fromIndex, int maxBytes) throws IOException {
        long toIndex = commitIndex();
        CompletableFuture<List<LogEntry>> heldBack = new CompletableFuture<>();
        replica.node().disk().readHeldBack(replica.logWrites(), fromIndex, toIndex, maxBytes, heldBack);
        List<LogEntry> entries = answer(heldBack);
        return entries.isEmpty() ? replica.store().readWritten(fromIndex, toIndex, maxBytes) : entries;
    }

    private List<LogEntry> answer(CompletableFuture<List<LogEntry>> future) throws IOException {
        try {
            return replica.environment().get(future, PATIENCE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(replica.label() + " the log cannot be read for the archive: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(
                    replica.label() + " the node has not read its log for the archive within " + PATIENCE_SECONDS
                            + " s",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(replica.label() + " the archive was interrupted while it read the log", e);
        }
    }
}
