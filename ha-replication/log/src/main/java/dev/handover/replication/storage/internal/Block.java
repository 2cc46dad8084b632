package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A page with a checksum. Identity, state and segment headers are such pages. This frame is the same in all versions of
 * the format.
 *
 * <pre>
 *    0  u32  CRC32C of bytes 4..4095
 *    4  u32  magic: what the page is
 *    8  u32  format version
 *   12       content, then zeros up to 4096
 * </pre>
 */
final class Block {
    static final int SIZE = 4096;
    static final int CONTENT = 12;
    private static final int VERSION = 1;

    private Block() {}

    /** Returns a new page, positioned at its content. */
    static ByteBuffer create(int magic) {
        return create(magic, VERSION);
    }

    static ByteBuffer create(int magic, int version) {
        return ByteBuffer.allocate(SIZE).putInt(4, magic).putInt(8, version).position(CONTENT);
    }

    /** Returns the smallest multiple of {@link #SIZE} that is not below {@code bytes}. */
    static long roundedUp(long bytes) {
        return (bytes + SIZE - 1) / SIZE * SIZE;
    }

    /** Returns memory that is aligned to memory pages, as direct writes require. */
    static ByteBuffer memory(int bytes) {
        return ByteBuffer.allocateDirect(bytes + SIZE).alignedSlice(SIZE).slice(0, bytes);
    }

    /** Inserts the checksum, and prepares the page for writing. */
    static ByteBuffer seal(ByteBuffer block) {
        return block.putInt(0, crc(block.array())).clear();
    }

    /**
     * Reads a page and positions it at its content. Returns null if it is missing, of another kind, or has a wrong
     * checksum.
     */
    static @Nullable ByteBuffer read(Disk.ReadableFile file, long position, int magic) throws IOException {
        if (file.length() < position + SIZE) {
            return null;
        }
        byte[] bytes = new byte[SIZE];
        file.read(position, bytes, 0, SIZE);
        ByteBuffer block = ByteBuffer.wrap(bytes);
        return block.getInt(0) == crc(bytes) && block.getInt(4) == magic ? block.position(CONTENT) : null;
    }

    /** Refuses a page that a later release has written. It is not damaged, and must not be treated as such. */
    static void checkVersion(ByteBuffer block, Path file) throws IOException {
        checkVersion(block, VERSION, file);
    }

    static void checkVersion(ByteBuffer block, int newest, Path file) throws IOException {
        int version = block.getInt(8);
        if (version < VERSION || version > newest) {
            throw new IOException(file + " has format version " + version + ", and this release knows version " + newest
                    + "; start the release that wrote it, or a later one");
        }
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 4, SIZE - 4);
        return (int) crc.getValue();
    }
}
