package dev.handover.replication.storage.internal;

import dev.handover.replication.protocol.internal.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes records one after the other into consecutive segments, in whole blocks. When more is added to the last block,
 * it is written again with the same beginning. Nothing else is ever overwritten. One thread at a time.
 */
final class LogWriter implements Closeable {
    private static final int BUFFER = 512 << 10;
    /** One buffer for all logs that a thread writes, because it is empty between two calls. */
    private static final ThreadLocal<ByteBuffer> BUFFERS = ThreadLocal.withInitial(() -> Block.memory(BUFFER));

    private static final ByteBuffer NO_BUFFER = ByteBuffer.allocate(0);
    /** Maximum number of bytes in one append that is held back. A larger one is worth a write and a sync of its own. */
    private static final int LONGEST_HELD_BACK = 64 << 10;

    /**
     * Number of syncs after which a sparse segment is left. Syncing it takes longer, because the places of its blocks
     * have to become durable, too. Leaving it costs writing the zeros of another one, so it is not done for a log that
     * soon returns to its journal.
     */
    private static final int LEFT_AFTER = 64;

    private static final byte[] ZEROS = new byte[Block.SIZE];
    private static final byte[] NOTHING = {};

    private final Disk disk;
    private final SegmentFiles files;
    private final SegmentAllocator allocator;
    private final SparseIndex index;
    private final RecordHeader header;
    private final boolean simulated;
    /** Takes the place of {@link #BUFFERS} in a simulation, whose logs are small and whose threads are many. */
    private ByteBuffer ownBuffer = NO_BUFFER;

    private ByteBuffer buffer = NO_BUFFER;
    /** The end of the log that is not written to the segment yet. */
    private ByteBuffer heldBack = NO_BUFFER;
    /** Beginning of the block in which {@link #written} is, up to that position. */
    private final byte[] lastBlock = new byte[Block.SIZE];

    private final List<Disk.WritableFile> unforced = new ArrayList<>();
    private Disk.WritableFile file;
    private Segment segment;
    private volatile boolean sparse;
    /** Number of syncs since the last change of whether segments may be sparse. */
    private int forcedAlone;

    private long position;
    /** Like {@link #position}, without what is held back. */
    private long written;
    /** Everything before this offset is synced in the segments. */
    private long settled;
    /** Everything before this offset is synced in the segments or in a journal. */
    private long durable;

    /** Continues at {@code position} of {@code segment}. Everything before it has been synced. */
    LogWriter(
            Disk disk,
            SegmentFiles files,
            SegmentAllocator allocator,
            SparseIndex index,
            long salt,
            Segment segment,
            long position)
            throws IOException {
        this.disk = disk;
        this.files = files;
        this.allocator = allocator;
        this.index = index;
        this.header = new RecordHeader(salt);
        this.simulated = !Disk.isOfSystem(segment.path());
        this.segment = segment;
        this.position = position;
        this.written = position;
        this.settled = end();
        this.durable = end();
        int begun = begun();
        files.read(segment, position - begun, lastBlock, 0, begun);
        this.file = open(segment);
    }

    private Disk.WritableFile open(Segment next) throws IOException {
        sparse = next.sparse();
        return Segment.openToWrite(disk, next.path(), next.size());
    }

    /** Returns the offset in the log before which everything is synced, here or in a {@link Journal}. */
    long durable() {
        return durable;
    }

    void write(List<LogEntry> entries, long stateSequence) throws IOException {
        begin();
        for (LogEntry entry : entries) {
            int length = entry.payloadLength();
            makeRoom(RecordHeader.SIZE + RecordHeader.padded(length), entry.index(), stateSequence);
            index.add(entry.index(), end());
            header.set(entry);
            put(entry.payloadArray(), entry.payloadOffset(), length, stateSequence);
        }
        flush();
    }

    /**
     * Appends entries like {@link #write}, but only in memory. Returns false, and does nothing, if there is no room for
     * them, or if something has to be synced first.
     */
    boolean holdBack(List<LogEntry> entries, int most, long stateSequence) throws IOException {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += RecordHeader.SIZE + RecordHeader.padded(entry.payloadLength());
        }
        if (bytes > Math.min(most, LONGEST_HELD_BACK) || segment.start() + written > durable || !fits(bytes)) {
            return false;
        }
        if (heldBack.position() + bytes > most) {
            if (durable < end()) {
                return false;
            }
            writeHeldBack();
            if (heldBack.capacity() > most) {
                heldBack = NO_BUFFER;
            }
        }
        makeRoomToHoldBack(bytes, most);
        buffer = heldBack;
        for (LogEntry entry : entries) {
            index.add(entry.index(), end());
            header.set(entry);
            put(entry.payloadArray(), entry.payloadOffset(), entry.payloadLength(), stateSequence);
        }
        allocator.filled(position);
        return true;
    }

    private void makeRoomToHoldBack(long bytes, int most) {
        if (heldBack.remaining() < bytes) {
            long size = Math.max(heldBack.position() + bytes, 2L * heldBack.capacity());
            heldBack = ByteBuffer.allocate((int) Math.max(Block.SIZE, Math.min(most, size)))
                    .put(heldBack.flip());
        }
    }

    /**
     * Returns the number of bytes from {@link #durable} on; -1 if the segment contains some of them, so that it has to
     * be synced.
     */
    int onlyHeldBack() {
        return segment.start() + written > durable ? -1 : (int) (end() - durable);
    }

    /** Copies the bytes from {@link #durable} on into {@code target}. */
    void copyHeldBack(ByteBuffer target) {
        int from = (int) (durable - segment.start() - written);
        target.put(heldBack.array(), from, heldBack.position() - from);
    }

    /** Everything before this offset is synced, here or in a journal. */
    void durableElsewhere(long end) {
        durable = end;
    }

    /**
     * Returns whether a part of the log is in no segment yet. If nothing is ever held back, any thread may call this.
     */
    boolean holdsBack() {
        return heldBack.position() > 0;
    }

    /** Writes what is held back to the segment, so that it can be read. */
    void writeHeldBack() throws IOException {
        if (holdsBack()) {
            begin();
            flush();
        }
    }

    /** Records that the log, whose last index was {@code lastIndex}, now ends before {@code fromIndex}. */
    void writeCut(long fromIndex, long lastIndex, long stateSequence) throws IOException {
        begin();
        makeRoom(RecordHeader.SIZE, lastIndex + 1, stateSequence);
        header.set(RecordHeader.CUT, fromIndex);
        put(NOTHING, 0, 0, stateSequence);
        flush();
    }

    void force() throws IOException {
        if (settled == end()) {
            return;
        }
        writeHeldBack();
        for (Disk.WritableFile old : unforced) {
            old.force();
            old.close();
        }
        unforced.clear();
        file.force();
        forcedAlone++;
        settled = end();
        durable = settled;
    }

    /** Returns the segment that is being written. */
    Segment segment() {
        return segment;
    }

    /**
     * Continues at the beginning of a new segment, and abandons the present one with its content. Durable except for
     * the record of where the log begins.
     */
    Segment startAnew() throws IOException {
        Segment next = allocator.take(segment.end(), 0);
        close();
        file = open(next);
        segment = next;
        position = Segment.HEADER;
        written = position;
        heldBack = NO_BUFFER;
        settled = end();
        durable = settled;
        return next;
    }

    /** Makes the log begin where {@link #startAnew} has continued. */
    void begin(LogStart start) throws IOException {
        files.add(segment, start.indexAtOffset());
        index.beginRun();
        allocator.prepare(segment);
    }

    private long end() {
        return segment.start() + position;
    }

    /**
     * Returns whether records of this size, and an END after them, go into the current segment. They do not if it is
     * sparse and has to be left.
     */
    private boolean fits(long bytes) {
        return position + bytes + RecordHeader.SIZE <= segment.size()
                && !(forcedAlone >= LEFT_AFTER && segment.sparse() && allocator.hasRoomBehind(segment));
    }

    /**
     * Sets whether segments may be sparse from now on. If not, and the current segment is sparse, it is left after some
     * more syncs.
     */
    void sparse(boolean value) {
        if (allocator.isSparse() != value) {
            allocator.sparse(value);
            forcedAlone = 0;
        }
    }

    /** Returns whether the current segment is sparse. Any thread. */
    boolean isSparse() {
        return sparse;
    }

    /** Makes room for the record and for an END after it, in the next segment if necessary. */
    private void makeRoom(long recordBytes, long nextIndex, long stateSequence) throws IOException {
        if (fits(recordBytes)) {
            return;
        }
        Segment next = allocator.take(segment.end(), recordBytes);
        header.set(RecordHeader.END, nextIndex);
        put(NOTHING, 0, 0, stateSequence);
        flush();
        unforced.add(file);
        file = open(next);
        segment = next;
        position = Segment.HEADER;
        written = position;
        files.add(next, nextIndex - 1);
        index.beginRun();
        allocator.prepare(next);
        begin();
    }

    /** Returns how many bytes of the last block are written. */
    private int begun() {
        return (int) (written % Block.SIZE);
    }

    private void begin() {
        ByteBuffer memory = simulated ? ownBuffer() : BUFFERS.get();
        buffer = memory.clear().put(lastBlock, 0, begun()).put(heldBack.flip());
        heldBack.clear(); // its memory is kept, because it soon fills again
    }

    private ByteBuffer ownBuffer() {
        int size = (int) Math.min(BUFFER, Block.roundedUp(segment.size()));
        if (ownBuffer.capacity() < size) {
            ownBuffer = ByteBuffer.allocate(size);
        }
        return ownBuffer;
    }

    /** Frees the memory for entries that are held back. There are none, and there will be none soon. */
    void holdBackNoLonger() {
        heldBack = NO_BUFFER;
    }

    private void put(byte[] array, int offset, int length, long stateSequence) throws IOException {
        put(header.encode(end(), array, offset, length, durable, stateSequence), 0, RecordHeader.SIZE);
        put(array, offset, length);
        put(ZEROS, 0, RecordHeader.padding(length));
    }

    private void put(byte[] bytes, int offset, int length) throws IOException {
        int at = offset;
        int end = offset + length;
        while (true) {
            int count = Math.min(end - at, buffer.remaining());
            buffer.put(bytes, at, count);
            position += count;
            at += count;
            if (at == end) {
                return;
            }
            flush();
            begin();
        }
    }

    private void flush() throws IOException {
        long from = position - buffer.position();
        written = position;
        int begun = begun();
        if (begun > 0) {
            buffer.get(buffer.position() - begun, lastBlock, 0, begun);
            long left = segment.size() - position; // the end of a segment that does not consist of whole blocks
            buffer.put(ZEROS, 0, (int) Math.min(Block.SIZE - begun, left));
        }
        Disk.writeFully(file, buffer.flip(), from);
        allocator.filled(position);
    }

    @Override
    public void close() throws IOException {
        for (Disk.WritableFile old : unforced) {
            old.close();
        }
        unforced.clear();
        file.close();
    }
}
