package dev.handover.replication.internal.disposable;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.reader.ArchivedState;
import dev.handover.internal.Environment;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.writethrough.Inheritance;
import dev.handover.replication.internal.writethrough.Inheritance.Position;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Passes a snapshot and committed entries from the archive to a running replica, as a leader would. Blocks until the
 * replica has taken each part, so that little of the archive is in memory. Not thread-safe.
 */
final class ArchiveFeed implements ArchivedState.Target, Inheritance.Heir {
    /** The sender of snapshots. The replica's answers to it are dropped, because no node has this id. */
    private static final ReplicaId ARCHIVE = new ReplicaId(NodeId.of("archive"), new UUID(0, 0));

    private static final int CHUNK_BYTES = 1 << 20;
    private static final long TIMEOUT_SECONDS = 30;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Replica replica;
    private final Environment environment;
    private final UUID lineage;
    private final BooleanSupplier isWanted;

    /** @param lineage that of the replica, of whose history the archived state is a beginning */
    ArchiveFeed(Replica replica, UUID lineage, BooleanSupplier isWanted) {
        this.replica = replica;
        this.lineage = lineage;
        this.isWanted = isWanted;
        environment = replica.environment();
    }

    /** D7: lets the replica accept what was archived in epochs that the store has lost. */
    void adopt(long lostEpoch) throws IOException {
        replica.post(new Event.LostEpoch(lineage, lostEpoch));
        if (!waitUntil(() -> replica.standing().epoch() >= lostEpoch, TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS))) {
            throw new IOException("the replica has not adopted the archive's epoch " + lostEpoch);
        }
    }

    @Override
    public void install(SnapshotInfo snapshot, InputStream content) throws IOException {
        SnapshotPosition position = snapshot.position();
        Message.SnapshotOffer offer = new Message.SnapshotOffer(
                replica.standing().epoch(),
                snapshot.id(),
                position.index(),
                position.epoch(),
                position.timestamp(),
                lineage,
                snapshot.featureLevel(),
                snapshot.createdAtMillis(),
                snapshot.bytes(),
                snapshot.contentChecksum());
        transfer(() -> replica.snapshots().offered(ARCHIVE, offer));
        long offset = 0;
        for (byte[] data = content.readNBytes(CHUNK_BYTES); data.length > 0; data = content.readNBytes(CHUNK_BYTES)) {
            Message.SnapshotChunk chunk = new Message.SnapshotChunk(snapshot.id(), offset, data);
            transfer(() -> replica.snapshots().received(ARCHIVE, chunk));
            offset += data.length;
        }
        awaitCommit(position.index());
    }

    /** Runs the task on the event loop, and waits for the work that it gives to the transfer thread. */
    private void transfer(Runnable task) throws IOException {
        checkWanted();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        replica.node().loop().run(() -> {
            task.run();
            replica.node().transferThread().run(() -> done.complete(true));
        });
        await(environment, done);
    }

    @Override
    public void append(List<LogEntry> entries) throws IOException {
        long before = entries.get(0).index() - 1;
        awaitApplied(before);
        replica.post(new Event.Archived(lineage, entries));
        awaitCommit(before + entries.size());
        awaitApplied(before + entries.size());
    }

    @Override
    public void inherit(Effect.WriteThrough batch) {
        replica.post(new Event.Inherited(lineage, batch));
    }

    @Override
    public Position committed() throws IOException {
        return position(replica.driver()::commitIndex);
    }

    @Override
    public Position end() throws IOException {
        return position(replica.driver()::lastIndex);
    }

    private Position position(LongSupplier index) throws IOException {
        CompletableFuture<Position> found = new CompletableFuture<>();
        replica.node().loop().run(() -> {
            long at = index.getAsLong();
            found.complete(new Position(at, replica.driver().epochAt(at)));
        });
        return await(environment, found);
    }

    /**
     * Applies the last commands, which have no record of their outcomes. A replica that stops at an entry must not
     * begin to lead: a closed group would no longer continue at once.
     */
    void applyEnd() throws IOException {
        GroupApplier state = replica.appliedState();
        long end = replica.board().commitIndex();
        awaitApplied(end);
        if (replica.board().lastIndex() == end) { // otherwise, a record may follow
            state.later(state.held()::applyEnd);
            waitUntil(() -> state.appliedIndex() >= end, Environment.FOREVER);
        }
    }

    /**
     * Waits for as long as the application needs, which is long for a large state. Commands whose record has not been
     * read yet are not awaited.
     */
    private void awaitApplied(long index) throws IOException {
        GroupApplier state = replica.appliedState();
        waitUntil(() -> state.appliedIndex() >= index || state.held().awaitedIndex() > index, Environment.FOREVER);
    }

    private void awaitCommit(long index) throws IOException {
        if (!waitUntil(() -> replica.board().commitIndex() >= index, TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS))) {
            throw new IOException("the replica has not taken the archived state up to entry " + index + " within "
                    + TIMEOUT_SECONDS + " s; see the warnings before, and check the room in "
                    + replica.node().directoryOf(replica.group()));
        }
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        replica.node().disk().afterWrites(replica.logWrites(), written::complete);
        if (!await(environment, written)) {
            throw new IOException("the log's disk has failed");
        }
    }

    private boolean waitUntil(BooleanSupplier condition, long timeoutNanos) throws IOException {
        long begun = environment.nanoTime();
        checkWanted();
        while (!condition.getAsBoolean()) {
            long waited = environment.nanoTime() - begun;
            if (waited >= timeoutNanos) {
                return false;
            }
            environment.park(Math.min(CHECK_NANOS + waited / 10, MAX_CHECK_NANOS));
            checkWanted();
        }
        return true;
    }

    private void checkWanted() throws InterruptedIOException {
        if (!isWanted.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the group has continued otherwise, or the node is being closed");
        }
    }

    /** Waits for the answer of another thread, or of the store. */
    static <T> T await(Environment environment, CompletableFuture<T> answer) throws IOException {
        try {
            return environment.get(answer, TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IOException(IoErrors.reason(e.getCause() == null ? e : e.getCause()), e);
        } catch (TimeoutException e) {
            throw new IOException("there was no answer within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is being closed", e);
        }
    }
}
