package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.io.internal.IoErrors;
import dev.handover.replication.storage.StorageOptions;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes segments. Every byte is written in advance, so that syncing the log writes only data. A thread makes the next
 * segment while the current one fills: little by little, ahead of the writer, because a large write would delay the
 * syncs of the logs. Apart from that thread, used only by the writer.
 *
 * <p>Segments that the log does not need any more are used again: that saves the device half of what it writes.
 *
 * <p>While a journal has the ends of many logs, their segments may be <i>sparse</i>: only their length is set, and the
 * file system allocates their blocks when they are written. The device then writes a third less.
 *
 * <p>An entry that is larger than a segment gets a segment of its own size. Otherwise a follower with smaller segments
 * would fail on a command that all others have accepted.
 *
 * <p>Old bytes in a reused segment are harmless, because a record's checksum includes its offset. CRC32C guarantees
 * that where two offsets differ only within 32 adjacent bits. Otherwise a chance of one in four billion remains for
 * each record, and only when a log is opened after a crash.
 */
final class SegmentAllocator implements Closeable {
    private static final long FIRST_SEGMENT = 256L << 10;
    /**
     * Size of the first sparse segments. They take no space before they are written, only time to read when the log is
     * opened.
     */
    private static final long FIRST_SPARSE_SEGMENT = 4L << 20;
    /** The log before a segment is this many times as long as the segment. */
    private static final int GROWTH = 4;

    static final String TEMPORARY = "next.tmp";
    private static final long TIMEOUT_SECONDS = 60;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /**
     * The next portion of a new segment is urgent when the filled fraction of the segment before it has reached this
     * share of the fraction that is made.
     */
    private static final double BEHIND = 0.75;

    /**
     * Number of bytes between two syncs when writing through the page cache. They are few, because the log's own syncs
     * run at the same time.
     */
    private static final int FORCE_EVERY = 1 << 20;
    /**
     * Number of bytes between two short pauses when writing through the page cache. Each page costs 5 µs of processor
     * time there. A thread of the log that is woken on the same processor would wait until that ends, even if other
     * processors are idle.
     */
    private static final int BREATHE_EVERY = 64 << 10;

    private static final long BREATH_NANOS = 50_000;
    /** What is written at once without the page cache. This keeps only the device busy. */
    private static final ByteBuffer DIRECT_ZEROS = Block.memory(256 << 10).asReadOnlyBuffer();
    /**
     * Number of bytes written at once through the page cache. The cache keeps a file in the pieces in which it was
     * written (large folios), and a later small write takes time for each block of the piece that it falls into
     * ({@code ext4_block_write_begin}).
     */
    private static final ByteBuffer ZEROS = DIRECT_ZEROS.slice(0, 16 << 10);

    private static final BooleanSupplier AT_ONCE = () -> true;

    private final Environment environment;
    private final Disk disk;
    private final Path directory;
    private final UUID logId;
    private final StorageOptions options;
    private final SegmentPace pace;
    private volatile boolean closed;
    private volatile boolean sparse;
    private volatile @Nullable Spare spare;
    /** Position of the writer in its segment. */
    private volatile long filled;
    /** Position that the writer must reach before the thread that makes the next segment continues. */
    private volatile long due = Long.MAX_VALUE;

    private @Nullable ManagedThread thread;
    /**
     * Segments to be used again. Until then they keep their names, so that an opening recognises them as files to
     * delete.
     */
    private final Queue<Segment> released = new ConcurrentLinkedQueue<>();

    private final SegmentDemand demand = new SegmentDemand();

    SegmentAllocator(Disk disk, Path directory, UUID logId, StorageOptions options) {
        this(disk, directory, logId, options, SegmentPace.of(Environment.of(directory)));
    }

    SegmentAllocator(Disk disk, Path directory, UUID logId, StorageOptions options, SegmentPace pace) {
        this.environment = Environment.of(directory);
        this.disk = disk;
        this.directory = directory;
        this.logId = logId;
        this.options = options;
        this.pace = pace;
    }

    /** Uses a spare segment that already existed when the log was opened. */
    void adopt(Segment segment) {
        Spare done = new Spare();
        done.made = segment;
        spare = done;
    }

    /** Begins to make the segment after this one, which is being filled. */
    void prepare(Segment current) {
        Spare next = new Spare();
        ManagedThread maker = environment.newLoop(
                "handover-segment-" + directory.getFileName() + "-" + current.end(), () -> attempt(current, next));
        thread = maker;
        filled = 0;
        due = Long.MAX_VALUE;
        spare = next;
        demand.begun(environment.nanoTime());
        maker.start();
    }

    /**
     * Releases segments with which the log does not begin any more, and that have no reader. Those that the log will
     * need are kept for reuse while the disk has plenty of room. The others are deleted.
     */
    void release(List<Segment> segments) throws IOException {
        boolean plenty = new Journals.Room(directory, disk.usableBytes(directory), options.reserveBytes()).isPlenty();
        int needed = demand.released(segments.size(), environment.nanoTime());
        int wanted = plenty ? needed : 0;
        released.addAll(segments);
        while (released.size() > wanted) {
            Segment surplus = released.poll();
            if (surplus != null) { // the thread that makes the next segment may have taken it
                disk.delete(surplus.path());
            }
        }
    }

    /** Sets whether new segments are sparse from now on. */
    void sparse(boolean value) {
        sparse = value;
    }

    boolean isSparse() {
        return sparse;
    }

    /**
     * Returns whether the segment after this one is ready and not sparse. If it is sparse and no longer should be,
     * another one is made in its place.
     */
    boolean hasRoomBehind(Segment current) {
        Spare present = spare;
        Segment next = present == null ? null : present.made;
        if (sparse || next == null) {
            return false;
        }
        if (next.sparse()) {
            prepare(current);
            return false;
        }
        return true;
    }

    /** Reports how far the writer is in its segment. */
    void filled(long bytes) {
        filled = bytes;
        if (bytes >= due && thread != null) {
            thread.wake();
        }
    }

    /**
     * Tries to make the next segment, and returns the time until the next attempt. While the disk is nearly full, the
     * attempts continue until the writer can wait no longer.
     */
    private long attempt(Segment current, Spare next) {
        try {
            if (next.lack == null || !next.wanted) {
                next.made = makeOrNoteLack(current, next);
            }
            if (next.made == null) {
                if (!next.wanted) {
                    return CHECK_NANOS;
                }
                next.failure = next.lack;
            }
        } catch (IOException | RuntimeException | Error e) {
            next.failure = e;
        }
        next.lacksRoom = null;
        return ManagedThread.END;
    }

    /** Returns null if disk space or file descriptors are lacking. */
    private @Nullable Segment makeOrNoteLack(Segment current, Spare next) throws IOException {
        try {
            return makeSlowly(current, () -> next.wanted);
        } catch (NoSpaceException e) {
            next.lacksRoom = e.whileItWaits();
            next.lack = e;
        } catch (IOException e) {
            if (closed || !IoErrors.isOutOfFiles(e)) {
                throw e;
            }
            String reason = "no segment can be made in " + directory + ": " + IoErrors.reason(e);
            next.lacksRoom = reason;
            next.lack = new NoSpaceException(reason, e);
        }
        return null;
    }

    private Segment makeSlowly(Segment current, BooleanSupplier wanted) throws IOException {
        boolean asSparse = sparse;
        long size = sizeAt(options, current.end(), asSparse);
        Segment again = again(current.end(), size);
        if (again != null) {
            return again;
        }
        pace.begin();
        try {
            return make(segment(current.end(), size, asSparse), BEHIND * current.size() / size, wanted);
        } finally {
            pace.end();
        }
    }

    /**
     * Makes a segment from a released one by writing only a new header. The old content was written for other offsets,
     * so it is not valid here. Returns null if there is none of that size.
     */
    private @Nullable Segment again(long start, long size) throws IOException {
        Segment old = released.poll();
        while (old != null && (old.sparse() || old.size() < size)) {
            disk.delete(old.path());
            old = released.poll();
        }
        if (old == null) {
            return null;
        }
        Segment next = new Segment(directory.resolve(Segment.fileName(start)), start, old.size(), false, true);
        try (Disk.WritableFile file = Segment.openToWrite(disk, old.path(), old.size())) {
            Disk.writeFully(file, next.header(logId), 0);
            file.force();
        }
        disk.rename(old.path(), next.path());
        disk.forceDirectory(directory);
        return next;
    }

    /**
     * Leaves disk and processor to the logs for this time. Ends earlier if the writer has come this far or waits for
     * the segment, or if the log is closed.
     */
    private void pause(long nanos, long until, BooleanSupplier wanted) {
        due = until;
        if (filled < until && !wanted.getAsBoolean() && !closed) {
            environment.park(nanos);
        }
        due = Long.MAX_VALUE;
    }

    /** Returns why the next segment could not be made; empty if it was made, or is being made. Any thread. */
    Optional<String> problem() {
        Spare present = spare;
        if (present == null) {
            return Optional.empty();
        }
        String lack = present.lacksRoom;
        if (lack != null) {
            return Optional.of(lack);
        }
        Throwable failure = present.failure;
        return failure == null ? Optional.empty() : Optional.of(IoErrors.reason(failure));
    }

    /**
     * Returns the segment that starts at this offset, with room for a record of this size. Waits while it is being
     * made.
     */
    Segment take(long start, long recordBytes) throws IOException {
        long size = Segment.HEADER + recordBytes + RecordHeader.SIZE;
        Segment ready = await();
        if (ready != null && ready.size() < size) {
            disk.delete(ready.path());
            disk.forceDirectory(directory);
            ready = null;
        }
        if (ready == null) {
            boolean asSparse = sparse;
            long fitting = Math.max(sizeAt(options, start, asSparse), Block.roundedUp(size));
            return make(segment(start, fitting, asSparse), 0, AT_ONCE);
        }
        return ready;
    }

    private @Nullable Segment await() throws IOException {
        Spare present = spare;
        if (present == null) {
            return null;
        }
        hurry();
        try {
            if (!present.isDone() && thread != null) {
                thread.join(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a segment in " + directory
                    + "; the thread that writes a log must not be interrupted");
        }
        if (!present.isDone()) {
            throw new IOException(
                    "the disk took longer than " + TIMEOUT_SECONDS + " s to make a segment in " + directory);
        }
        Throwable failure = present.failure;
        if (failure != null && !(failure instanceof NoSpaceException)) {
            throw new IOException(
                    "the next segment in " + directory + " could not be made: " + IoErrors.reason(failure), failure);
        }
        return present.made; // null after a lack of room: nothing was written, and there may be room by now
    }

    private void hurry() {
        Spare present = spare;
        if (present != null) {
            present.wanted = true;
        }
        if (thread != null) {
            thread.wake();
        }
    }

    /** Makes a segment. It and its name are durable on return. */
    Segment make(long start, long size) throws IOException {
        return make(segment(start, size, false), 0, AT_ONCE);
    }

    private Segment segment(long start, long size, boolean asSparse) {
        return new Segment(directory.resolve(Segment.fileName(start)), start, size, asSparse);
    }

    /**
     * Makes a segment slowly.
     *
     * @param behind how far the writer may be in its segment for each byte of this one
     */
    private Segment make(Segment segment, double behind, BooleanSupplier wanted) throws IOException {
        long size = segment.size();
        long usable = disk.usableBytes(directory);
        if (usable - size < options.reserveBytes()) {
            throw new NoSpaceException(
                    directory + " has " + usable + " bytes free: a segment of " + size
                            + " and the reserve of " + options.reserveBytes()
                            + " do not fit",
                    null); // R15: a lack of room is reported before a write fails
        }
        Path temporary = directory.resolve(TEMPORARY);
        long at = segment.sparse() ? size - Block.SIZE : 0;
        try (Disk.WritableFile file = Segment.openToWrite(disk, temporary, size)) {
            ByteBuffer zeros = (file.isDirect() ? DIRECT_ZEROS : ZEROS).duplicate();
            int portion = file.isDirect() ? zeros.capacity() : FORCE_EVERY;
            for (; at < size; at += zeros.capacity()) {
                if (closed) {
                    throw new IOException("the log was closed while a segment was made");
                }
                Disk.writeFully(file, zeros.clear().limit((int) Math.min(zeros.capacity(), size - at)), at);
                if (at % portion == 0) {
                    if (!file.isDirect()) {
                        file.force();
                    }
                    pause(pace.pauseNanos(portion), (long) (behind * at), wanted);
                } else if (at % BREATHE_EVERY == 0) {
                    pause(BREATH_NANOS, Long.MAX_VALUE, wanted);
                }
            }
            Disk.writeFully(file, segment.header(logId), 0);
            file.force();
        } catch (IOException e) {
            throw closed ? e : explained(e, temporary, size - at);
        }
        disk.rename(temporary, segment.path());
        disk.forceDirectory(directory);
        return segment;
    }

    /**
     * Handles a lack of room while a segment was made. If another file took the room meanwhile, this counts as if there
     * had been none, and the beginning of the segment is removed. Any other failure stays as it is.
     */
    private IOException explained(IOException failure, Path temporary, long missing) {
        try {
            long left = disk.usableBytes(directory);
            if (left - missing >= options.reserveBytes()) {
                return failure;
            }
            disk.delete(temporary);
            return new NoSpaceException(
                    directory + " had room for a segment and has " + left + " bytes free now: "
                            + IoErrors.reason(failure),
                    failure);
        } catch (IOException e) {
            failure.addSuppressed(e);
            return failure;
        }
    }

    @Override
    public void close() throws IOException {
        closed = true;
        hurry();
        ManagedThread maker = thread;
        if (maker == null) {
            return;
        }
        try {
            maker.join(TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + maker.name());
        }
        if (maker.isAlive()) {
            throw new IOException(maker.name() + " hangs in the disk and could not be stopped");
        }
    }

    /** The state of the next segment. */
    private static final class Spare {
        /** Whether the writer waits for the segment, or the log is closed. */
        volatile boolean wanted;

        volatile @Nullable Segment made;
        volatile @Nullable Throwable failure;
        /** The message for the time in which further attempts are made. */
        volatile @Nullable String lacksRoom;
        /** The failure of the last attempt that may be repeated. Used only by the thread that makes the segment. */
        @Nullable
        NoSpaceException lack;

        boolean isDone() {
            return made != null || failure != null;
        }
    }

    private static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        private static final String ELSEWHERE = "move the data directory to a larger disk";

        private final String facts;

        NoSpaceException(String facts, @Nullable IOException cause) {
            super(facts + "; free space, or " + ELSEWHERE, cause);
            this.facts = facts;
        }

        /** Returns the message for the time in which further attempts are made. */
        String whileItWaits() {
            return facts + "; free space, and it goes on by itself, or " + ELSEWHERE;
        }
    }

    /** Returns the size of the segment that begins at an offset of the log. */
    static long sizeAt(StorageOptions options, long start, boolean sparse) {
        long pages = Math.max(sparse ? FIRST_SPARSE_SEGMENT : FIRST_SEGMENT, start / GROWTH) / Block.SIZE;
        return Math.min(options.segmentBytes(), pages * Block.SIZE);
    }
}
