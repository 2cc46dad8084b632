package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a log from its beginning to its end, verifies every record, and decides what an invalid record means. If
 * anything shows that it had been synced, the log is damaged. Otherwise it is the torn end of what was being written,
 * and is overwritten with everything after it.
 *
 * <p>The evidence is a durable mark greater than the record's offset, in the state file or in any valid record header
 * after the record. A mark remains true forever, because the log is only written at its end, and everything that is
 * overwritten is above all marks.
 *
 * <p>Everything above the greatest mark is written and synced again. After a failed fsync, Linux marks the pages as
 * clean, so another fsync would succeed without writing them. Reading past the page cache instead is not possible on
 * every file system.
 */
final class LogRecovery {
    private static final int WINDOW = 1 << 20;
    private static final byte[] ZEROS = new byte[WINDOW];

    final SparseIndex index = new SparseIndex();
    final Epochs epochs;
    final SegmentFiles files;

    private final Disk disk;
    private final Path directory;
    private final UUID logId;
    private final StateFile.State state;
    private final LogStart start;
    private final OpeningProgress opening;
    private final RecordHeader header;
    private final HeldBack heldBack;
    private final List<Segment> segments = new ArrayList<>();
    /** For each segment that the log reaches, the last index when the segment began. */
    private final List<Long> lastBefore = new ArrayList<>();
    /** Segments before the present beginning of the log. */
    private final List<Segment> dropped = new ArrayList<>();

    private byte[] memory = {};
    private int current;
    private long position = Segment.HEADER;
    private long lastIndex;
    private long greatestMark;
    private String greatestMarkFrom = "the state file";
    private int greatestState;
    /** For each segment, the position up to which it had been written after the end of the log; 0 if it had not. */
    private long[] writtenTo = {};

    LogRecovery(
            Disk disk,
            Path directory,
            LogIdentity identity,
            StateFile.State state,
            HeldBack heldBack,
            OpeningProgress opening) {
        this.disk = disk;
        this.heldBack = heldBack;
        this.files = new SegmentFiles(disk, heldBack);
        this.directory = directory;
        this.logId = identity.logId();
        this.state = state;
        this.start = state.start();
        this.opening = opening;
        this.epochs = new Epochs(start);
        this.lastIndex = start.indexAtOffset();
        this.header = new RecordHeader(identity.salt());
        this.greatestMark = state.mark();
        this.greatestState = (int) state.sequence();
    }

    /** Returns the segment that is written next. */
    Segment current() {
        return segments.get(current);
    }

    /** Returns the position in {@link #current} at which the log continues. */
    long position() {
        return position;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Returns the segments after the current one. After {@link #cutTail} there is at most one. */
    List<Segment> spare() {
        return segments.subList(current + 1, segments.size());
    }

    /** Finds the end of the log. Changes nothing on disk. */
    void scan() throws IOException {
        list();
        findEnd();
        publish();
    }

    /**
     * Finds the end of the log like {@link #scan}, but keeps what is valid before the first damage. Returns the damage,
     * or null if there is none.
     */
    @Nullable
    DamagedLogException scanReadable() throws IOException {
        DamagedLogException damage = null;
        try {
            list();
        } catch (DamagedLogException e) {
            if (segments.isEmpty()) {
                throw e;
            }
            damage = e;
        }
        try {
            findEnd();
        } catch (DamagedLogException e) {
            damage = e; // at or before the damage that list() has found
        }
        publish();
        return damage;
    }

    private void findEnd() throws IOException {
        String fault = scanRecords();
        long end = end();
        scanBeyondEnd();
        if (greatestMark > end) {
            throw new DamagedLogException("entry " + (lastIndex + 1) + " is missing or does not verify: " + fault
                    + " at "
                    + current().at(end) + ", though " + greatestMarkFrom + " shows that everything before offset "
                    + greatestMark + " of the log had been forced (this is offset " + end + ")");
        }
        if (Integer.compareUnsigned(greatestState, (int) state.sequence()) > 0) {
            throw new DamagedLogException(directory.resolve(StateFile.FILE) + " holds save " + state.sequence()
                    + ", though the log shows that save " + Integer.toUnsignedString(greatestState)
                    + " had been forced");
        }
        if (lastIndex < start.firstIndex() - 1) {
            throw new DamagedLogException("the log begins at index " + start.firstIndex() + ", though it was cut to "
                    + lastIndex + ": " + current().at(end));
        }
    }

    private void publish() throws IOException {
        for (int number = 0; number < segments.size(); number++) {
            files.add(segments.get(number), number < lastBefore.size() ? lastBefore.get(number) : lastIndex);
        }
        index.startAt(start);
        index.publish(lastIndex);
    }

    private long end() {
        return current().start() + position;
    }

    private void list() throws IOException {
        TreeMap<Long, Path> found = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            all.filter(path -> Segment.startOf(path) >= 0).forEach(path -> found.put(Segment.startOf(path), path));
        }
        long next = start.offset();
        for (Path path : found.headMap(next).values()) {
            dropped.add(new Segment(path, Segment.startOf(path), 0, false)); // a crash came before it was deleted
        }
        for (Path path : found.tailMap(next).values()) {
            if (Segment.startOf(path) != next) {
                throw new DamagedLogException(
                        directory.resolve(Segment.fileName(next)) + " is missing; the next one is " + path);
            }
            Segment segment = Segment.open(disk, path, logId);
            segments.add(segment);
            opening.expect(segment.size());
            next = segment.end();
        }
        if (segments.isEmpty()) {
            throw new DamagedLogException(directory.resolve(Segment.fileName(next)) + " is missing");
        }
    }

    /** Continues to the first record that is not valid, and returns what is wrong there. */
    private String scanRecords() throws IOException {
        SegmentWindow window = window(0);
        lastBefore.add(lastIndex);
        while (true) {
            Segment segment = current();
            if (!window.holds(position, RecordHeader.SIZE)) {
                return "no record and no end of the segment";
            }
            if (!header.decode(window.bytes(), window.load(position, RecordHeader.SIZE), end())) {
                return "no record header that verifies";
            }
            if (!window.holds(position, header.recordSize())) {
                return "a record that does not fit into its segment";
            }
            if (window.crc(position + RecordHeader.SIZE, RecordHeader.padded(header.length)) != header.payloadCrc) {
                return "a payload that does not verify";
            }
            noteMarks(end());
            if (header.kind == RecordHeader.END) {
                checkSequence(segment, header.index == lastIndex + 1);
                if (current + 1 == segments.size()) {
                    throw new DamagedLogException(directory.resolve(Segment.fileName(segment.end()))
                            + " is missing, though the log goes on there, as says the record at " + segment.at(end()));
                }
                opening.advance(segment.size());
                current++;
                lastBefore.add(lastIndex);
                position = Segment.HEADER;
                window = window(current);
                index.beginRun();
                continue;
            }
            if (header.kind == RecordHeader.CUT) {
                checkSequence(segment, header.index >= start.firstIndex() && header.index <= lastIndex);
                lastIndex = header.index - 1;
                index.cut(header.index);
                epochs.cut(header.index);
            } else {
                checkSequence(segment, header.index == lastIndex + 1 && header.epoch >= epochs.last());
                lastIndex = header.index;
                index.add(header.index, end());
                epochs.append(header.index, header.epoch);
            }
            position += header.recordSize();
        }
    }

    private SegmentWindow window(int number) {
        memory = SegmentWindow.memoryFor(segments.get(number), WINDOW, memory);
        return new SegmentWindow(files, segments.get(number), memory);
    }

    private void checkSequence(Segment segment, boolean good) throws IOException {
        if (!good) {
            throw new DamagedLogException("a record of index " + header.index + " and epoch " + header.epoch
                    + " cannot follow index " + lastIndex + " and epoch " + epochs.last() + ": " + segment.at(end()));
        }
    }

    private void noteMarks(long offset) {
        if (header.mark > greatestMark) {
            greatestMark = header.mark;
            greatestMarkFrom = "the record at " + segmentOf(offset).at(offset);
        }
        if (Integer.compareUnsigned(header.stateSequence, greatestState) > 0) {
            greatestState = header.stateSequence;
        }
    }

    private Segment segmentOf(long offset) {
        int number = segments.size() - 1;
        while (segments.get(number).start() > offset) {
            number--;
        }
        return segments.get(number);
    }

    /**
     * Searches everything after the end for valid record headers, because they show what had been synced. In a file
     * that was another segment before, they also show how far the log had been written, because nothing else there can
     * be valid. In any other file, all bytes that are not zero show that.
     */
    private void scanBeyondEnd() throws IOException {
        writtenTo = new long[segments.size()];
        for (int number = current; number < segments.size(); number++) {
            Segment segment = segments.get(number);
            SegmentWindow window = window(number);
            long behind = number == current ? position : Segment.HEADER;
            long at = behind;
            while (window.holds(at, RecordHeader.SIZE)) {
                int from = window.load(at, RecordHeader.SIZE);
                int found = RecordHeader.find(window.bytes(), from, from + window.available(at));
                at += found - from;
                if (window.available(at) >= RecordHeader.SIZE) {
                    if (header.decode(window.bytes(), found, segment.start() + at)) {
                        noteMarks(segment.start() + at);
                        writtenTo[number] = Math.min(segment.size(), at + header.recordSize());
                    }
                    at += RecordHeader.ALIGNMENT;
                }
            }
            if (!segment.usedBefore()) {
                writtenTo[number] = endOfBytes(window, segment, behind);
            }
        }
    }

    /** Returns the end of the last byte from a position on that is not zero; 0 if there is none. */
    private static long endOfBytes(SegmentWindow window, Segment segment, long from) throws IOException {
        long end = 0;
        int count;
        for (long at = from; at < segment.size(); at += count) {
            int start = window.load(at, 1);
            count = window.available(at);
            if (!Arrays.equals(window.bytes(), start, start + count, ZEROS, 0, count)) {
                int last = count - 1;
                while (window.bytes()[start + last] == 0) {
                    last--;
                }
                end = at + last + 1;
            }
        }
        return end;
    }

    /**
     * Overwrites what is after the end, and makes everything before it durable. It may not be durable yet: if only the
     * process had ended, the system still has to write it. After a failed sync, the system may even regard data as
     * written that is not, so that another sync alone would do nothing. Therefore everything above the greatest mark is
     * written again. What a journal has held back may be written to the segments here for the first time.
     */
    void cutTail() throws IOException {
        for (Segment old : dropped) {
            disk.delete(old.path());
        }
        long deleted = 0;
        while (segments.size() > current + 2) {
            Segment last = segments.remove(segments.size() - 1);
            deleted += Math.max(0, writtenTo[segments.size()] - Segment.HEADER);
            files.remove(last);
            disk.delete(last.path()); // the last one first, so that a crash here leaves no gap
            disk.forceDirectory(directory);
        }
        long cut = 0;
        for (int number = 0; number < segments.size(); number++) {
            Segment segment = segments.get(number);
            if (segment.end() <= writtenFor()) {
                continue;
            }
            try (Disk.WritableFile file = disk.open(segment.path())) {
                writeAgain(file, segment, number < current ? segment.size() : number == current ? position : 0);
                if (writtenTo[number] > 0) {
                    long from = number == current ? position : Segment.HEADER;
                    zero(file, from, writtenTo[number]);
                    cut += writtenTo[number] - from;
                }
                file.force();
            }
        }
        disk.forceDirectory(directory);
        files.isWritten();
        for (Segment unused : spare()) {
            files.close(unused); // it may be replaced, which Windows refuses while it is open
        }
        if (cut + deleted > 0) {
            opening.tailCut((cut + deleted) + " bytes behind entry " + lastIndex + " were cut off: "
                    + current().at(end()) + ". They are the torn end of what was being written when the process or the"
                    + " power went; no mark says that they had been forced, so nothing of it was acknowledged");
        }
    }

    /** Returns the offset before which everything is certainly in the segments. */
    private long writtenFor() {
        return Math.min(greatestMark, heldBack.begin());
    }

    /** Writes a segment again from {@link #writtenFor} up to a position. */
    private void writeAgain(Disk.WritableFile file, Segment segment, long to) throws IOException {
        for (long at = Math.max(Segment.HEADER, writtenFor() - segment.start()); at < to; ) {
            int count = (int) Math.min(memory.length, to - at);
            files.read(segment, at, memory, 0, count);
            Disk.writeFully(file, ByteBuffer.wrap(memory, 0, count), at);
            at += count;
        }
    }

    private static void zero(Disk.WritableFile file, long from, long to) throws IOException {
        ByteBuffer zeros = ByteBuffer.wrap(ZEROS);
        for (long at = from; at < to; at += zeros.capacity()) {
            zeros.clear().limit((int) Math.min(zeros.capacity(), to - at));
            Disk.writeFully(file, zeros, at);
        }
    }
}
