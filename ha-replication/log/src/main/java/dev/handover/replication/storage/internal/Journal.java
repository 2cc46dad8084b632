package dev.handover.replication.storage.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * A file in which the ends of many logs are written and synced together, before their segments are. It is written in
 * <i>laps</i>: each lap fills one half of the file, in turn. The content of a lap stays until the next one is over, so
 * that there is the time of a lap to sync the segments of its logs one after the other. A log that takes part is marked
 * in its {@link StateFile}. When it is opened, it reads from here what its segments lack ({@link JournalReader}).
 *
 * <pre>
 *    0  two pages, lap n in page n mod 2: frame of {@link Block}, magic "HAjl", version 2
 *         12  u128 id of the journal
 *         28  u64  lap, from 1
 *         36  u64  size of the file
 *         44  u64  frames of the lap before
 * 8192  two halves of equal length, lap 1 in the first one. Each has frames at multiples of 4096, with zeros between
 *       them. A frame is synced before the next one is written
 *          0  u32  CRC32C of bytes 4..63
 *          4  u32  magic "HAjf"
 *          8  u32  format version, 1
 *         12  u32  length of what follows the 64 bytes
 *         16  u128 id of the journal
 *         32  u64  lap
 *         40  u64  number in the lap, from 0
 *         48  u32  CRC32C of what follows
 *         52       zeros
 *         64       parts: u128 log id, u64 offset in the log, u32 length, u32 0, bytes of the log
 * </pre>
 *
 * Not thread-safe.
 */
public final class Journal implements Closeable {
    static final int LAP_MAGIC = 0x48416a6c;
    static final int FRAME_MAGIC = 0x48416a66;
    static final int VERSION = 1;
    static final int LAP_VERSION = 2;
    static final int PAGES = 2;
    static final int BEGIN = PAGES * Block.SIZE;
    static final int FRAME_HEADER = 64;
    static final int PART_HEADER = 32;
    /** Maximum length of a frame in bytes, including its header and the zeros after it. */
    static final int LONGEST_FRAME = 4 << 20;

    private final Disk disk;
    private final Path path;
    private final long size;
    private final UUID id;
    private final Disk.WritableFile file;
    private final ByteBuffer frame;
    private final List<Part> parts = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private long lap;
    private long number;
    private long position;
    private boolean sealed = true;

    /** A log of which the current frame contains a part, and the offset in the log at which this part ends. */
    private record Part(JournalPart log, long end) {}

    /** Uses a file of zeros that was synced. */
    Journal(Disk disk, Path path, UUID id, long size) throws IOException {
        this.disk = disk;
        this.path = path;
        this.size = size;
        this.id = id;
        frame = Disk.isOfSystem(path) ? Block.memory(LONGEST_FRAME) : ByteBuffer.allocate(LONGEST_FRAME);
        this.file = disk.openForBlocks(path);
        frame.position(FRAME_HEADER);
    }

    /** Returns the length of a lap in a journal of that size. */
    static long lapLength(long size) {
        return (size - BEGIN) / 2 / Block.SIZE * Block.SIZE;
    }

    /** Returns where a lap begins in a journal of that size. */
    static long begin(long lap, long size) {
        return BEGIN + (lap - 1) % 2 * lapLength(size);
    }

    private long end() {
        return begin(lap, size) + lapLength(size);
    }

    /** Returns the number of the current lap, from 1. */
    public long lap() {
        return lap;
    }

    /** Returns how much of the current lap is used, from 0 to 1. At 1, {@link #lapIsOver} is true. */
    public double lapDone() {
        long begin = begin(lap, size);
        return (double) (position - begin) / (end() - begin - LONGEST_FRAME - Block.SIZE);
    }

    /** Returns the id by which the state of dependent logs refers to this journal. */
    public UUID id() {
        return id;
    }

    /**
     * Adds what a log holds back to the next frame. Returns false, and adds nothing, if there is no room for it, or if
     * the log cannot be synced here.
     */
    public boolean add(JournalPart part) {
        int length = part.onlyHeldBack();
        if (length < 0 || frame.remaining() < PART_HEADER + length) {
            return false;
        }
        UUID logId = part.logId();
        frame.putLong(logId.getMostSignificantBits())
                .putLong(logId.getLeastSignificantBits())
                .putLong(part.durable())
                .putInt(length)
                .putInt(0);
        part.copyHeldBack(frame);
        parts.add(new Part(part, part.durable() + length));
        return true;
    }

    /** Writes and syncs what was added, and informs the logs. */
    public void force() throws IOException {
        writeFrame();
        for (Part part : parts) {
            part.log.durableElsewhere(part.end);
        }
        parts.clear();
        sealed = false;
    }

    /** Returns whether the file still exists under its name. Otherwise its content would be lost at the next start. */
    public boolean isPresent() {
        return Files.exists(path);
    }

    /** Returns whether later content proves that the last frame was synced. */
    public boolean isSealed() {
        return sealed;
    }

    /**
     * Call this when nothing was synced for a moment. Writes an empty frame, so that later damage to the last one can
     * be distinguished from an end that was torn in a crash.
     */
    public void seal() throws IOException {
        if (!sealed) {
            writeFrame();
            sealed = true;
        }
    }

    private void writeFrame() throws IOException {
        int length = frame.position() - FRAME_HEADER;
        int end = (int) Block.roundedUp(frame.position());
        while (frame.position() < end) {
            frame.put((byte) 0);
        }
        if (position + end > end()) {
            throw new IllegalStateException("the lap of " + path + " is over, and no other was begun");
        }
        frame.flip();
        frame.putInt(4, FRAME_MAGIC)
                .putInt(8, VERSION)
                .putInt(12, length)
                .putLong(16, id.getMostSignificantBits())
                .putLong(24, id.getLeastSignificantBits())
                .putLong(32, lap)
                .putLong(40, number)
                .putInt(48, crc(frame, FRAME_HEADER, length));
        frame.putInt(0, crc(frame, 4, FRAME_HEADER - 4));
        Disk.writeFully(file, frame, position);
        file.force();
        position += end;
        number++;
        frame.clear().position(FRAME_HEADER);
    }

    private int crc(ByteBuffer bytes, int from, int length) {
        crc.reset();
        crc.update(bytes.slice(from, length));
        return (int) crc.getValue();
    }

    /**
     * Returns whether the next frames may not fit into the current lap, so that another one must begin. Room for a seal
     * is kept.
     */
    public boolean lapIsOver() {
        return position + LONGEST_FRAME + Block.SIZE > end();
    }

    /**
     * Forgets the frames of the previous lap. The segments of all logs that depend on it must have been synced since
     * the present lap began. Durable on return.
     */
    public void beginLap() throws IOException {
        lap++;
        ByteBuffer page = Block.seal(Block.create(LAP_MAGIC, LAP_VERSION)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .putLong(lap)
                .putLong(size)
                .putLong(number));
        number = 0;
        position = begin(lap, size);
        sealed = true;
        Disk.writeFully(file, page, lap % PAGES * Block.SIZE);
        file.force();
    }

    /** Closes the journal and deletes its file. No log may depend on it. */
    public void delete() throws IOException {
        close();
        disk.delete(path);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
