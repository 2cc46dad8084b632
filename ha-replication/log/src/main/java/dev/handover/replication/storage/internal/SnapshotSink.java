package dev.handover.replication.storage.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A snapshot that is being written. Only one thread at a time may use it. This must not be the thread that writes the
 * log, which would wait for the snapshot.
 */
public interface SnapshotSink extends Closeable {
    /**
     * Returns how much of the content is there: the next byte that {@link #write} takes has this position. Above 0 at
     * the beginning when a transfer is resumed.
     */
    long position();

    /**
     * Writes all that remains in {@code source}. Syncs from time to time, in small portions, so that the syncs of the
     * log do not wait for a large one.
     */
    void write(ByteBuffer source) throws IOException;

    /**
     * Completes the snapshot: durable, and in {@link SnapshotStore#list}, on return. A received one is checked first.
     *
     * @throws IOException if it could not be written, or if the received content is not what was announced; in the
     *     second case the partial file is removed
     */
    SnapshotInfo commit() throws IOException;

    /** Gives up and removes what was written. Does nothing after {@link #commit}. */
    void abort() throws IOException;

    /**
     * Releases the file. Without a commit, a received part stays and can be resumed, and a snapshot that was being
     * taken is removed. Closing twice has no effect.
     */
    @Override
    void close() throws IOException;
}
