package dev.handover.archive.internal.store;

import dev.handover.replication.storage.internal.DirectAccess;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Writes files sequentially and makes them durable. Large files bypass the page cache if the file system allows that.
 * Any thread.
 */
public final class NewFileWriter {
    /** Shorter files are written through the page cache. */
    private static final int SMALL = 64 << 10;

    private static final int AT_ONCE = 1 << 20;

    /**
     * An open file.
     *
     * @param direct whether writes bypass the page cache, and therefore need whole blocks
     */
    private record Target(FileChannel file, boolean direct) implements Closeable {
        /** Writes a part of the file. The remainder of its last block is overwritten or cut off later. */
        void write(ByteBuffer part, long position) throws IOException {
            int length = part.limit();
            if (direct) {
                part.limit((length + DirectAccess.BLOCK - 1) / DirectAccess.BLOCK * DirectAccess.BLOCK);
            }
            writeFully(file, part, position);
            part.limit(length);
            if (!direct) {
                file.force(false); // one sync at the end would delay a log on the same disk
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    /** Buffer that is kept for the next file, because the runtime releases such memory late. */
    private final AtomicReference<@Nullable ByteBuffer> spare = new AtomicReference<>();

    private volatile boolean usesCache;

    /** Writes the content of a stream to a file that nothing else uses. */
    public void write(Path path, InputStream content) throws IOException {
        byte[] copied = new byte[SMALL];
        int length = content.readNBytes(copied, 0, SMALL);
        if (length < SMALL) {
            try (FileChannel file = open(path)) {
                writeFully(file, ByteBuffer.wrap(copied, 0, length), 0);
                file.force(true);
            }
            return;
        }
        ByteBuffer kept = spare.getAndSet(null);
        ByteBuffer memory = kept != null ? kept.clear() : DirectAccess.memory(AT_ONCE);
        try {
            writeLarge(path, memory.put(copied), content, copied);
        } finally {
            spare.set(memory);
        }
    }

    private void writeLarge(Path path, ByteBuffer part, InputStream content, byte[] copied) throws IOException {
        fill(part, content, copied);
        try (Target target = begin(path, part)) {
            long size = part.limit();
            while (part.limit() == part.capacity()) { // there may be more
                fill(part.clear(), content, copied);
                target.write(part, size);
                size += part.limit();
            }
            target.file.truncate(size);
            target.file.force(true);
        }
    }

    /** Reads content until the buffer is full or the content ends. */
    private static void fill(ByteBuffer part, InputStream content, byte[] copied) throws IOException {
        while (part.hasRemaining()) {
            int count = content.read(copied, 0, Math.min(copied.length, part.remaining()));
            if (count < 0) {
                break;
            }
            part.put(copied, 0, count);
        }
        part.flip();
    }

    /** Opens the file and writes its first part. Some file systems refuse direct access only at the first write. */
    private Target begin(Path path, ByteBuffer part) throws IOException {
        FileChannel direct =
                usesCache ? null : DirectAccess.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (direct != null) {
            Target target = new Target(direct, true);
            try {
                target.write(part, 0);
                return target;
            } catch (IOException e) {
                target.close();
                part.position(0);
            }
        }
        Target target = new Target(open(path), false);
        try {
            target.write(part, 0);
        } catch (IOException | RuntimeException | Error e) {
            target.close();
            throw e;
        }
        usesCache = true; // the write succeeded through the cache, so only direct access fails
        return target;
    }

    private static FileChannel open(Path path) throws IOException {
        return FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    private static void writeFully(FileChannel file, ByteBuffer part, long position) throws IOException {
        long at = position;
        while (part.hasRemaining()) {
            at += file.write(part, at);
        }
    }
}
