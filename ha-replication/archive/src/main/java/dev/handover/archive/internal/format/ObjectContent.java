package dev.handover.archive.internal.format;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/** The content of an object, read in blocks of at most {@link BlockCodec#MAX} bytes. Not thread-safe. */
interface ObjectContent extends Closeable {
    /**
     * Moves to the next block. The array of the previous block stays unchanged until the next call.
     *
     * @return length of the block; 0 at the end
     */
    int next() throws IOException;

    /** Returns the array that begins with the block. Callers must not change it. */
    byte[] block();

    /** Returns the content of a stream, which is closed with it. */
    static ObjectContent of(InputStream stream) {
        return new ObjectContent() {
            private byte[] block = {};
            private byte[] before = {};

            @Override
            public int next() throws IOException {
                byte[] free = before.length > 0 ? before : new byte[BlockCodec.MAX];
                before = block;
                block = free;
                return stream.readNBytes(free, 0, free.length);
            }

            @Override
            public byte[] block() {
                return block;
            }

            @Override
            public void close() throws IOException {
                stream.close();
            }
        };
    }
}
