package dev.handover.archive.internal.format;

import dev.handover.replication.protocol.internal.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads the entries of a log object, see {@link EntryWriter}. Not thread-safe. */
public final class EntryReader implements Closeable {
    private static final LogEntry.Kind[] KINDS = LogEntry.Kind.values();

    private final ObjectReader in;
    private final ArchiveHeader header;
    private final byte[] buffer = new byte[64 << 10];
    private int at;
    private int end;
    private long next;
    private long epoch;
    private long timestamp;
    private long sessionId;
    private long sequence;
    private long answeredBelow;
    private @Nullable LogEntry before;

    /** Creates a reader, which closes the object when it is closed. */
    public EntryReader(ObjectReader in) {
        this.in = in;
        header = in.header();
        next = header.first();
    }

    /**
     * Returns the next entry. Returns null after the last one, when the whole object has been verified.
     *
     * @throws DamagedObjectException if the object does not verify, or has other entries than its header says
     */
    public @Nullable LogEntry next() throws IOException {
        int flags = byteOrEnd();
        if (flags < 0) {
            if (next != header.last() + 1) {
                throw damaged("its last entry has index " + (next - 1) + ", and its header says " + header.last());
            }
            return null;
        }
        int kind = flags & EntryWriter.KIND;
        if (next > header.last() || kind >= KINDS.length) {
            throw damaged(kind >= KINDS.length ? "entry " + next + " is of no known kind" : "it has too many entries");
        }
        if ((flags & EntryWriter.EPOCH) != 0) {
            epoch = varint();
        }
        if ((flags & EntryWriter.TIMESTAMP) != 0) {
            timestamp += varint();
        }
        if ((flags & EntryWriter.SESSION) != 0) {
            sessionId = varint();
        }
        sequence++;
        if ((flags & EntryWriter.SEQUENCE) != 0) {
            sequence += zigzag();
        }
        if ((flags & EntryWriter.ANSWERED) != 0) {
            answeredBelow += zigzag();
        }
        byte[] payload = payload(varint());
        LogEntry entry = LogEntry.after(
                before, next, epoch, timestamp, KINDS[kind], sessionId, sequence, answeredBelow, payload);
        before = entry;
        next++;
        return entry;
    }

    private byte[] payload(long length) throws IOException {
        if (length < 0 || length > 1 << 30) {
            throw damaged("entry " + next + " is said to have " + length + " bytes");
        }
        int buffered = (int) Math.min(length, end - at);
        if (buffered == length) {
            byte[] payload = Arrays.copyOfRange(buffer, at, at + buffered);
            at += buffered;
            return payload;
        }
        byte[] payload = new byte[(int) length];
        System.arraycopy(buffer, at, payload, 0, buffered);
        at += buffered;
        if (in.readNBytes(payload, buffered, payload.length - buffered) < payload.length - buffered) {
            throw damaged("it ends within entry " + next);
        }
        return payload;
    }

    private int byteOrEnd() throws IOException {
        if (at == end) {
            end = Math.max(0, in.read(buffer, 0, buffer.length));
            at = 0;
            if (end == 0) {
                return -1;
            }
        }
        return buffer[at++] & 0xff;
    }

    private long varint() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = byteOrEnd();
            if (next < 0) {
                throw damaged("it ends within entry " + this.next);
            }
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw damaged("entry " + next + " has a number that is too long");
    }

    private long zigzag() throws IOException {
        long value = varint();
        return value >>> 1 ^ -(value & 1);
    }

    private DamagedObjectException damaged(String what) {
        return new DamagedObjectException(header.encode().name().toString(), what);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
