package dev.handover.archive.internal.format;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/** Encodes an object while it is read, from its content to the bytes that are stored. Not thread-safe. */
final class ObjectEncoder extends InputStream {
    private static final byte[] NO_BYTES = {};
    private static final int SAMPLE_BYTES = 4 << 10;

    private final ObjectContent content;
    private final BlockCodec codec;
    private final boolean encrypts;
    private final CompressionBudget budget;
    private @Nullable Deflater deflater;
    private byte[] deflated = NO_BYTES;

    private int nextLength;

    /** The parts that can be read now: the length word of a block, its stored bytes, and its checksum. */
    private final ByteBuffer before = ByteBuffer.allocate(Integer.BYTES).position(Integer.BYTES);

    private ByteBuffer stored;
    private final ByteBuffer after = ByteBuffer.allocate(Integer.BYTES).position(Integer.BYTES);
    private long number;
    private long written;
    private boolean begun;
    private boolean ended;

    /** Creates an encoder, which closes the content when it is closed. */
    ObjectEncoder(ArchiveHeader.Encoded header, ObjectContent content, KeyRing keys, CompressionBudget budget) {
        this.budget = budget;
        this.content = content;
        String keyId = header.header().keyId();
        encrypts = !keyId.isEmpty();
        codec = new BlockCodec(header.checksum(), encrypts ? keys.derive(keyId, header.bytes()) : null);
        stored = ByteBuffer.wrap(header.bytes());
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        int count = 0;
        while (count < length) {
            ByteBuffer part = before.hasRemaining() ? before : stored.hasRemaining() ? stored : after;
            if (part.hasRemaining()) {
                int some = Math.min(length - count, part.remaining());
                part.get(bytes, from + count, some);
                count += some;
            } else if (ended) {
                break;
            } else {
                makeBlock();
            }
        }
        written += count;
        return count == 0 && length > 0 ? -1 : count;
    }

    /** Returns the number of bytes that were read. At the end, this is the length of the object. */
    long written() {
        return written;
    }

    private void makeBlock() throws IOException {
        if (!begun) {
            begun = true;
            nextLength = content.next();
        }
        int length = nextLength;
        byte[] bytes = length == 0 ? NO_BYTES : content.block();
        nextLength = length == 0 ? 0 : content.next();
        ended = nextLength == 0;
        block(bytes, length);
        number++;
    }

    private void block(byte[] bytes, int length) throws IOException {
        int flags = ended ? BlockCodec.LAST : 0;
        byte[] now = bytes;
        int count = budget.isLeft() || shrinksForFree(bytes, length) ? deflate(bytes, length) : length;
        if (count < length) {
            flags |= BlockCodec.DEFLATED;
            now = deflated;
        }
        int word = flags | (count + codec.overhead());
        if (encrypts) {
            try {
                now = codec.seal(number, word, now, count);
            } catch (GeneralSecurityException e) {
                throw new IOException("an object for the archive could not be encrypted: " + e, e);
            }
            count = now.length;
        }
        before.clear().putInt(word).flip();
        stored = ByteBuffer.wrap(now, 0, count);
        after.clear().putInt(codec.checksum(number, word, now, count)).flip();
    }

    private boolean shrinksForFree(byte[] bytes, int length) {
        int sample = Math.min(length, SAMPLE_BYTES);
        return budget.countsOnlyPoorBlocks() && !isPoor(deflate(bytes, sample), sample);
    }

    private static boolean isPoor(int compressed, int length) {
        return 3L * compressed > 2L * length;
    }

    /** Compresses a block and returns its new length; the old one if compression does not make it shorter. */
    private int deflate(byte[] bytes, int length) {
        long begin = budget.begin();
        Deflater used = deflater;
        if (used == null) {
            used = new Deflater(Deflater.BEST_SPEED);
            deflater = used;
            deflated = new byte[BlockCodec.MAX];
        }
        used.reset();
        used.setInput(bytes, 0, length);
        used.finish();
        int count = used.deflate(deflated);
        budget.spendSince(begin, isPoor(count, length));
        return used.finished() ? Math.min(count, length) : length;
    }

    @Override
    public void close() throws IOException {
        ended = true;
        before.position(before.limit());
        stored = ByteBuffer.wrap(NO_BYTES);
        after.position(after.limit());
        if (deflater != null) {
            deflater.end();
        }
        content.close();
    }
}
