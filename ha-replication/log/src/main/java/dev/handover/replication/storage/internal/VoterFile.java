package dev.handover.replication.storage.internal;

import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.ProcessLock;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.RegisterCodec;
import dev.handover.replication.register.internal.VoterRecord;
import dev.handover.replication.register.internal.VoterState;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The file {@code registers-N} of a voter. Everything is in it twice, so that one damaged place loses nothing. A full
 * file is replaced by the next one, which is complete before it gets its name.
 *
 * <pre>
 *    0  page  frame of {@link Block}, magic "HAvo": u128 voter, u64 N, u64 size of a half,
 *             u32 length and text of the node
 * 4096  page  the same
 * 8192  half  records, then zeros
 *       half  the same
 *
 * a record, aligned to 8 bytes:
 *    0  u32  CRC32C of all that follows
 *    4  u32  length of the content
 *    8  u64  twice the number of the write, from 1, and one more in its last record; the records of a write share
 *             one sync
 *   16       content, see {@link RegisterCodec}
 * </pre>
 *
 * <p>The file ends where neither half has a valid record. If there is a record of a later write after that place, or
 * neither half can be read from there on, the file is damaged: such a voter could have forgotten what it has promised.
 * Its file is set aside, and it becomes a new voter. Only if both copies of the very last write are damaged, it is
 * taken for one that was cut off. Used by one thread at a time.
 */
public final class VoterFile implements Closeable {
    private static final Logger LOG = Loggers.of(VoterFile.class);
    /** Directory of the file in the data directory of its node. Names of groups cannot begin with an underscore. */
    static final String DIRECTORY = "_voter";

    static final String LOCK = "voter-lock";
    private static final int MAGIC = 0x4841766f;
    private static final Pattern NAME = Pattern.compile("registers-(\\d{1,18})");
    private static final int FRAME = 16;
    private static final long SMALLEST_HALF_BYTES = 1 << 20;
    /** A simulation starts thousands of voters, and reaches the change to the next file with few writes. */
    private static final long SIMULATED_HALF_BYTES = 32 << 10;

    private static final int HEADERS = 2 * Block.SIZE;
    private final Disk disk;
    private final Path directory;
    private final NodeId node;
    private final ProcessLock lock;
    private final long smallestHalf;
    private VoterState state;
    private Disk.WritableFile file;
    private long number;
    private long half;
    private long end;
    private long write;

    private VoterFile(
            Disk disk, Path directory, NodeId node, long smallestHalf, ProcessLock lock, VoterState state, long number)
            throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.node = node;
        this.smallestHalf = smallestHalf;
        this.lock = lock;
        this.state = state;
        file = next(number);
    }

    /** Returns whether a voter has a file here. */
    public static boolean exists(Path directory) throws IOException {
        return Files.isDirectory(directory) && newest(directory) > 0;
    }

    /** Returns the directory of the voter's file of a node with this data directory. */
    public static Path directoryIn(Path dataDirectory) {
        return dataDirectory.resolve(DIRECTORY);
    }

    /**
     * Checks that {@link #open} would accept the file, if there is one. Changes nothing.
     *
     * @throws IOException if another process uses the file, or it was written by another node or a later release
     */
    public static void check(Path directory, NodeId node) throws IOException {
        if (Files.exists(directory.resolve(LOCK))) {
            lock(directory).close();
        }
        String owner = owner(directory);
        if (owner != null) {
            checkOwner(directory, owner, node);
        }
    }

    /** Returns the node that has written the file; null if there is no file, or its header is damaged. */
    static @Nullable String owner(Path directory) throws IOException {
        if (!exists(directory)) {
            return null;
        }
        Path path = directory.resolve(name(newest(directory)));
        try (Disk.ReadableFile reading = Disk.REAL.openToRead(path)) {
            Header header = Header.read(reading, path);
            return header == null ? null : header.node();
        }
    }

    static void checkOwner(Path place, String owner, NodeId node) throws IOException {
        if (!node.value().equals(owner)) {
            throw new IOException(place + " belongs to node " + owner + ", not to node " + node
                    + "; correct the node id, or give this node its own data directory. Nothing was changed");
        }
    }

    private static ProcessLock lock(Path directory) throws IOException {
        ProcessLock lock = ProcessLock.tryAcquire(directory, LOCK);
        if (lock == null) {
            throw new IOException(
                    "another process uses " + directory + "; stop it, or give this node a directory of its own");
        }
        return lock;
    }

    /**
     * Opens the file of a voter, or creates one with a new voter.
     *
     * @param directory is created if it is missing
     * @throws IOException in the cases of {@link #check}, or if the directory cannot be read or written
     */
    public static VoterFile open(Path directory, NodeId node) throws IOException {
        return open(Disk.REAL, directory, node, smallestHalf(directory));
    }

    private static long smallestHalf(Path directory) {
        return Disk.isOfSystem(directory) ? SMALLEST_HALF_BYTES : SIMULATED_HALF_BYTES;
    }

    /** Writes a first file with this state. The caller keeps the lock. */
    static void create(Path directory, NodeId node, ProcessLock lock, VoterState state) throws IOException {
        new VoterFile(Disk.REAL, directory, node, smallestHalf(directory), lock, state, 1).file.close();
    }

    static VoterFile open(Disk disk, Path directory, NodeId node, long smallestHalf) throws IOException {
        LogDirectory.create(disk, directory);
        ProcessLock lock = lock(directory);
        VoterFile opened = null;
        try {
            long newest = newest(directory);
            VoterState found = newest == 0 ? null : read(disk, directory.resolve(name(newest)), node);
            if (newest > 0 && found == null) {
                setAside(disk, directory, newest);
            }
            opened = new VoterFile(
                    disk,
                    directory,
                    node,
                    smallestHalf,
                    lock,
                    found == null ? new VoterState(Environment.of(directory).randomUuid()) : found,
                    newest + 1);
            return opened;
        } finally {
            if (opened == null) {
                lock.close();
            }
        }
    }

    /**
     * Returns the state in the file. The caller may change it, and passes the records of the changes to {@link #write}.
     */
    public VoterState state() {
        return state;
    }

    /**
     * Writes records.
     *
     * @param present the state that includes the records
     * @throws IOException if the records may not be durable. Then no message may depend on them, and the file must
     *     not be used any more
     */
    public void write(List<VoterRecord> records, VoterState present) throws IOException {
        state = present;
        ByteBuffer bytes = frame(records, write + 1);
        if (end + bytes.remaining() > half) {
            Disk.WritableFile old = file;
            file = next(number + 1);
            old.close();
            return;
        }
        append(file, bytes);
        file.force();
    }

    private void append(Disk.WritableFile to, ByteBuffer bytes) throws IOException {
        Disk.writeFully(to, bytes.duplicate(), HEADERS + end);
        Disk.writeFully(to, bytes.duplicate(), HEADERS + half + end);
        end += bytes.remaining();
        write++;
    }

    /** Sets the file aside, because it is an old copy, and begins one for a new voter. */
    public void replace() throws IOException {
        file.close();
        setAside(disk, directory, number);
        state = new VoterState(Environment.of(directory).randomUuid());
        file = next(number + 1);
    }

    /** Writes the whole state into a new file, and deletes older ones. */
    private Disk.WritableFile next(long nextNumber) throws IOException {
        ByteBuffer all = frame(state.records(), 1);
        half = Block.roundedUp(Math.max(smallestHalf, 4L * all.remaining()));
        end = 0;
        write = 0;
        Path target = directory.resolve(name(nextNumber));
        Path made = directory.resolve(name(nextNumber) + ".tmp");
        FileSystemRules.current().deleteIfExists(made);
        Disk.WritableFile written = disk.open(made);
        boolean complete = false;
        try {
            ByteBuffer header = header(nextNumber);
            Disk.writeFully(written, header.duplicate(), 0);
            Disk.writeFully(written, header.duplicate(), Block.SIZE);
            ByteBuffer zeros = ByteBuffer.allocate(1 << 16);
            for (long at = HEADERS; at < HEADERS + 2 * half; at += zeros.capacity()) {
                int length = (int) Math.min(zeros.capacity(), HEADERS + 2 * half - at);
                Disk.writeFully(written, zeros.duplicate().limit(length), at);
            }
            append(written, all);
            written.force();
            disk.rename(made, target);
            disk.forceDirectory(directory);
            complete = true;
        } finally {
            if (!complete) {
                written.close();
            }
        }
        number = nextNumber;
        deleteOlder(nextNumber);
        return written;
    }

    private void deleteOlder(long than) throws IOException {
        for (long older : numbers(directory)) {
            if (older < than) {
                disk.delete(directory.resolve(name(older)));
            }
        }
    }

    static String name(long number) {
        return "registers-" + number;
    }

    static List<Long> numbers(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> NAME.matcher(path.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> Long.parseLong(name.group(1)))
                    .sorted()
                    .toList();
        }
    }

    static long newest(Path directory) throws IOException {
        List<Long> numbers = numbers(directory);
        return numbers.isEmpty() ? 0 : numbers.get(numbers.size() - 1);
    }

    private static void setAside(Disk disk, Path directory, long number) throws IOException {
        Path aside = directory.resolve("aside-" + name(number));
        disk.rename(directory.resolve(name(number)), aside);
        disk.forceDirectory(directory);
        LOG.warn(
                "{} is damaged, or an old copy. It is now {}, and this node becomes a new voter when the others agree. Delete it if they do",
                directory.resolve(name(number)),
                aside);
    }

    private ByteBuffer header(long nextNumber) {
        byte[] name = node.value().getBytes(StandardCharsets.US_ASCII);
        ByteBuffer block = Block.create(MAGIC)
                .putLong(state.voter().getMostSignificantBits())
                .putLong(state.voter().getLeastSignificantBits())
                .putLong(nextNumber)
                .putLong(half)
                .putInt(name.length)
                .put(name);
        return Block.seal(block);
    }

    private static ByteBuffer frame(List<VoterRecord> records, long write) {
        List<byte[]> contents = records.stream().map(RegisterCodec::encode).toList();
        ByteBuffer out = ByteBuffer.allocate(contents.stream()
                .mapToInt(content -> aligned(FRAME + content.length))
                .sum());
        for (int i = 0; i < contents.size(); i++) {
            byte[] content = contents.get(i);
            int start = out.position();
            out.position(start + 4)
                    .putInt(content.length)
                    .putLong(2 * write + (i == contents.size() - 1 ? 1 : 0))
                    .put(content);
            out.putInt(start, crc(out.array(), start + 4, FRAME - 4 + content.length));
            out.position(start + aligned(FRAME + content.length));
        }
        return out.flip();
    }

    private static int aligned(int length) {
        return (length + 7) & ~7;
    }

    private static int crc(byte[] bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, length);
        return (int) crc.getValue();
    }

    // ---- reading

    /**
     * Returns null if the file is damaged.
     *
     * @throws IOException if it was written by another node or a later release
     */
    static @Nullable VoterState read(Disk disk, Path path, NodeId node) throws IOException {
        try (Disk.ReadableFile reading = disk.openToRead(path)) {
            Header header = Header.read(reading, path);
            if (header == null) {
                return null;
            }
            checkOwner(path, header.node(), node);
            VoterState state = new VoterState(header.voter());
            long half = header.half();
            List<Half> halves = List.of(half(reading, HEADERS, half), half(reading, HEADERS + half, half));
            return replay(halves, state) ? state : null;
        }
    }

    private record Header(UUID voter, long half, String node) {
        /** Returns null if both pages are damaged. */
        static @Nullable Header read(Disk.ReadableFile reading, Path path) throws IOException {
            ByteBuffer page = header(reading, 0);
            if (page == null) {
                page = header(reading, Block.SIZE);
            }
            if (page == null) {
                return null;
            }
            Block.checkVersion(page, path);
            UUID voter = new UUID(page.getLong(), page.getLong());
            page.getLong(); // the number, which is also in the name
            long half = page.getLong();
            byte[] name = new byte[page.getInt()];
            page.get(name);
            return new Header(voter, half, new String(name, StandardCharsets.US_ASCII));
        }
    }

    private static @Nullable ByteBuffer header(Disk.ReadableFile reading, long position) {
        try {
            return Block.read(reading, position, MAGIC);
        } catch (IOException e) {
            warn(e);
            return null;
        }
    }

    private static void warn(IOException e) {
        LOG.warn("a voter's file has a damaged place, and its other half is used: {}", String.valueOf(e.getMessage()));
    }

    /**
     * What can be read of a half.
     *
     * @param bytes zeros where the disk returns nothing
     * @param damaged end of the last such place; 0 if there is none
     */
    private record Half(byte[] bytes, int damaged) {}

    private static Half half(Disk.ReadableFile reading, long from, long length) throws IOException {
        byte[] bytes = new byte[Math.toIntExact(length)];
        long there = Math.min(length, reading.length() - from);
        int damaged = there < length ? bytes.length : 0;
        for (int at = 0; at < there; at += Block.SIZE) {
            int size = (int) Math.min(Block.SIZE, there - at);
            try {
                reading.read(from + at, bytes, at, size);
            } catch (IOException e) {
                warn(e);
                damaged = Math.max(damaged, at + size);
            }
        }
        return new Half(bytes, damaged);
    }

    private static boolean replay(List<Half> halves, VoterState state) {
        byte[] first = halves.get(0).bytes;
        byte[] second = halves.get(1).bytes;
        int at = 0;
        long write = 0;
        boolean isComplete = false;
        while (true) {
            byte[] valid = isRecord(first, at) ? first : isRecord(second, at) ? second : null;
            if (valid == null) {
                // the first write is complete before the file gets its name, and each write is synced before the next
                // begins
                int end = at;
                return (write > 1 || isComplete)
                        && halves.stream().anyMatch(half -> half.damaged <= end)
                        && !isFollowed(halves, at, isComplete ? write + 1 : write);
            }
            ByteBuffer record = ByteBuffer.wrap(valid).position(at + 4);
            byte[] content = new byte[record.getInt()];
            long numbered = record.getLong();
            write = numbered / 2;
            isComplete = numbered % 2 == 1;
            record.get(content);
            state.apply(RegisterCodec.decodeRecord(content));
            at += aligned(FRAME + content.length);
        }
    }

    private static boolean isRecord(byte[] half, int at) {
        if (at + FRAME > half.length) {
            return false;
        }
        ByteBuffer record = ByteBuffer.wrap(half).position(at);
        int crc = record.getInt();
        int length = record.getInt();
        return length > 0 && length <= half.length - at - FRAME && crc == crc(half, at + 4, FRAME - 4 + length);
    }

    /** Returns whether there is a record of a later write than this one. */
    private static boolean isFollowed(List<Half> halves, int from, long write) {
        for (Half one : halves) {
            byte[] half = one.bytes;
            ByteBuffer bytes = ByteBuffer.wrap(half);
            for (int at = from; at + FRAME <= half.length; at += 8) {
                if (bytes.getInt(at + 4) > 0 && bytes.getLong(at + 8) / 2 > write && isRecord(half, at)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            lock.close();
        }
    }
}
