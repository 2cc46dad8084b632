package dev.handover.archive.internal.format;

import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of a log object: consecutive entries, each encoded as its difference from the previous one.
 *
 * <pre>
 * u8      bits 0-1: kind (0 barrier, 1 command, 2 session opened); each optional field follows if its bit is set
 * varint  bit 2: epoch
 * varint  bit 3: timestamp, minus that of the previous entry
 * varint  bit 4: session id
 * zigzag  bit 5: sequence, minus the successor of the previous entry's sequence
 * zigzag  bit 6: answeredBelow, minus that of the previous entry
 * varint  length of the payload
 * payload
 * </pre>
 *
 * For the first entry, all previous values are zero. Bit 7 is not used. Not thread-safe.
 */
public final class EntryWriter {
    static final int KIND = 3;
    static final int EPOCH = 4;
    static final int TIMESTAMP = 8;
    static final int SESSION = 16;
    static final int SEQUENCE = 32;
    static final int ANSWERED = 64;
    /** Number of bytes from which an object is full. The last entry may exceed it. */
    static final int FULL = 8 << 20;

    private static final int MAX_BEFORE_PAYLOAD = 1 + 6 * 10;
    private static final int FIRST_BLOCK = 4 << 10;

    private record Block(byte[] bytes, int length) {}

    private final ArchiveMemory memory;
    /** The complete blocks. */
    private final List<Block> blocks = new ArrayList<>();

    private byte[] bytes = new byte[FIRST_BLOCK];
    private int at;
    /** Number of bytes in the complete blocks. */
    private int before;

    private long firstIndex;
    private long lastIndex;
    private long beginMillis;
    private long epoch;
    private long timestamp;
    private long sessionId;
    private long sequence;
    private long answeredBelow;

    /** Creates a writer with its own memory. */
    public EntryWriter() {
        this(new ArchiveMemory(0));
    }

    /** Creates a writer that takes its memory from a pool; see {@link #release}. */
    public EntryWriter(ArchiveMemory memory) {
        this.memory = memory;
    }

    /** Encodes an entry. The writer keeps no reference to it. */
    public void add(LogEntry entry) {
        if (size() == 0) {
            beginMillis = entry.timestamp();
            firstIndex = entry.index();
        }
        lastIndex = entry.index();
        int length = entry.payloadLength();
        if (bytes.length - at < MAX_BEFORE_PAYLOAD) {
            makeRoom();
        }
        int flagsAt = at++;
        int flags = entry.kind().ordinal();
        if (entry.epoch() != epoch) {
            flags |= EPOCH;
            epoch = entry.epoch();
            varint(epoch);
        }
        if (entry.timestamp() != timestamp) {
            flags |= TIMESTAMP;
            varint(entry.timestamp() - timestamp);
            timestamp = entry.timestamp();
        }
        if (entry.sessionId() != sessionId) {
            flags |= SESSION;
            sessionId = entry.sessionId();
            varint(sessionId);
        }
        if (entry.sequence() != sequence + 1) {
            flags |= SEQUENCE;
            zigzag(entry.sequence() - (sequence + 1));
        }
        sequence = entry.sequence();
        if (entry.answeredBelow() != answeredBelow) {
            flags |= ANSWERED;
            zigzag(entry.answeredBelow() - answeredBelow);
            answeredBelow = entry.answeredBelow();
        }
        bytes[flagsAt] = (byte) flags;
        varint(length);
        copy(entry.payloadArray(), entry.payloadOffset(), length);
    }

    private void copy(byte[] payload, int offset, int length) {
        int from = offset;
        int left = length;
        while (left > 0) {
            if (at == bytes.length) {
                makeRoom();
            }
            int count = Math.min(left, bytes.length - at);
            System.arraycopy(payload, from, bytes, at, count);
            at += count;
            from += count;
            left -= count;
        }
    }

    /** Doubles the first block while it is small; otherwise begins the next block. */
    private void makeRoom() {
        if (bytes.length < BlockCodec.MAX) {
            byte[] longer = 2 * bytes.length < BlockCodec.MAX ? new byte[2 * bytes.length] : memory.take();
            System.arraycopy(bytes, 0, longer, 0, at);
            bytes = longer;
        } else {
            blocks.add(new Block(bytes, at));
            before += at;
            bytes = memory.take();
            at = 0;
        }
    }

    private void varint(long value) {
        long left = value;
        while ((left & ~0x7fL) != 0) {
            bytes[at++] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[at++] = (byte) left;
    }

    private void zigzag(long value) {
        varint(value << 1 ^ value >> 63);
    }

    /** Returns the index of the first entry. */
    public long firstIndex() {
        return firstIndex;
    }

    /** Returns the index of the last entry. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the epoch of the last entry. */
    public long lastEpoch() {
        return epoch;
    }

    /** Returns the timestamp of the last entry. */
    public long lastTimestamp() {
        return timestamp;
    }

    /** Returns the timestamp of the first entry. */
    public long beginMillis() {
        return beginMillis;
    }

    /** Returns the number of encoded bytes. */
    public int size() {
        return before + at;
    }

    /** Returns whether there are enough entries for an object. */
    public boolean isFull() {
        return size() >= FULL;
    }

    /** Returns the memory to its pool. The writer and its content must not be used any more. */
    public void release() {
        blocks.forEach(block -> memory.give(block.bytes));
        blocks.clear();
        if (bytes.length == BlockCodec.MAX) {
            memory.give(bytes);
        }
        bytes = new byte[0];
        at = 0;
    }

    /** Returns what was written so far. It is valid until more is added. */
    ObjectContent content() {
        List<Block> all = new ArrayList<>(blocks);
        if (at > 0) {
            all.add(new Block(bytes, at));
        }
        return new ObjectContent() {
            private int next;

            @Override
            public int next() {
                return next == all.size() ? 0 : all.get(next++).length;
            }

            @Override
            public byte[] block() {
                return all.get(Math.max(0, next - 1)).bytes;
            }

            @Override
            public void close() {}
        };
    }
}
