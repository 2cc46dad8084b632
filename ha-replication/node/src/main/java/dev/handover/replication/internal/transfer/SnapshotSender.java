package dev.handover.replication.internal.transfer;

import dev.handover.ReplicaId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.UUID;
import org.slf4j.Logger;

/**
 * Sends a snapshot to one replica, in small chunks of which only a few are unacknowledged at a time, so that commits on
 * the same connection wait only briefly. On the transfer thread.
 */
public final class SnapshotSender {
    private static final Logger LOG = Loggers.of(SnapshotSender.class);
    private static final int CHUNK_BYTES = 32 << 10;
    public static final int WINDOW_BYTES = 8 * CHUNK_BYTES;
    private static final long REPEAT_NANOS = 500_000_000L;

    /**
     * Time without progress after which the transfer is offered again. It is longer than a receiver needs for a sync,
     * even on a slow disk, because sending chunks twice would not help.
     */
    private static final long STALLED_NANOS = 3_000_000_000L;

    private final ReplicaContext replica;
    private final ReplicaId to;
    private final long epoch;
    private final SnapshotSource source;
    private long acked;
    private long next;
    private boolean answered;
    private long heardNanos;
    private long offeredNanos;
    private long movedNanos = heardNanos;

    SnapshotSender(ReplicaContext replica, ReplicaId to, long epoch, SnapshotSource source) {
        this.replica = replica;
        heardNanos = replica.environment().nanoTime();
        this.to = to;
        this.epoch = epoch;
        this.source = source;
    }

    ReplicaId to() {
        return to;
    }

    SnapshotInfo info() {
        return source.info();
    }

    long lastAnswerNanos() {
        return heardNanos;
    }

    void offer() {
        offeredNanos = replica.environment().nanoTime();
        SnapshotInfo info = source.info();
        // A forced recovery gives the log another lineage, and leaves the old one in the files of its snapshots.
        UUID lineage = Objects.requireNonNullElse(replica.lineage(), info.lineage());
        replica.send(
                to.node(),
                new Message.SnapshotOffer(
                        epoch,
                        info.id(),
                        info.position().index(),
                        info.position().epoch(),
                        info.position().timestamp(),
                        lineage,
                        info.featureLevel(),
                        info.createdAtMillis(),
                        info.bytes(),
                        info.contentChecksum()));
    }

    void acknowledged(long position, boolean again) throws IOException {
        heardNanos = replica.environment().nanoTime();
        if (position < 0 || position > source.info().bytes()) {
            throw new IOException(
                    "it claims to have " + position + " of " + source.info().bytes() + " bytes");
        }
        if (again || !answered) {
            acked = position;
            next = position;
        } else {
            acked = Math.max(acked, position);
            next = Math.max(next, acked);
        }
        answered = true;
        movedNanos = heardNanos;
        fill();
    }

    void resendIfStalled(long now) throws IOException {
        if (!answered) {
            if (now - offeredNanos > REPEAT_NANOS) {
                offer();
            }
        } else if (now - movedNanos > STALLED_NANOS) { // a chunk was lost, or the receiver has restarted
            movedNanos = now;
            offer();
        } else {
            fill();
        }
    }

    /**
     * Sends as many chunks as may be unacknowledged. What the transport does not accept is sent at the next call of
     * {@link #resendIfStalled}.
     */
    private void fill() throws IOException {
        long end = source.info().bytes();
        int most = Math.min(CHUNK_BYTES, replica.node().options().protocol().maxAppendBytes()); // fits into a frame
        while (next < end && next - acked < WINDOW_BYTES) {
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(most, end - next));
            int read = source.read(next, chunk);
            if (read != chunk.capacity()) {
                throw new IOException("the snapshot ends at " + (next + Math.max(0, read)) + ", before " + end);
            }
            if (!replica.send(to.node(), new Message.SnapshotChunk(source.info().id(), next, chunk.array()))) {
                return;
            }
            next += read;
        }
    }

    void close() {
        try {
            source.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} closing a snapshot that was being sent failed", replica.label(), e);
        }
    }
}
