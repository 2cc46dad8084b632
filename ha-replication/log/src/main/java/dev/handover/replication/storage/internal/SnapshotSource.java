package dev.handover.replication.storage.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A snapshot that is open for reading. It stays readable until it is closed, even if it is pruned meanwhile. Any
 * thread.
 */
public interface SnapshotSource extends Closeable {
    /** Returns the content of the header. */
    SnapshotInfo info();

    /**
     * Reads from the content, and verifies what it reads.
     *
     * @param position position in the content, from 0
     * @return how many bytes were put into {@code target}: as many as it has room for, fewer only at the end; -1 at
     *     the end
     * @throws IOException if the snapshot cannot be read, is invalid, or is closed; the message names file and byte
     */
    int read(long position, ByteBuffer target) throws IOException;

    /** Releases the file. Closing twice has no effect. */
    @Override
    void close() throws IOException;
}
