package dev.handover.replication.storage.internal;

import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads what journals that are no longer written contain of their logs. The last journal that was read is kept in
 * memory, because the logs of a node are opened one after the other. Thread-safe.
 *
 * <p>All frames of the lap before the last one are valid. Those of the last lap are valid up to the first one with a
 * wrong checksum. If a valid frame of that lap, or of a later one, follows, the broken frame had been synced, and the
 * journal is damaged. Otherwise it is the torn end of what was being written.
 */
public final class JournalReader {
    private @Nullable Path last;
    private SoftReference<Map<UUID, HeldBack>> content = new SoftReference<>(Map.of());

    /**
     * Returns what a journal contains of a log.
     *
     * @param directory directory of the log's group, as its node names it
     * @throws DamagedLogException if the journal is missing or invalid
     */
    synchronized HeldBack read(Disk disk, Path directory, UUID logId, @Nullable UUID journal) throws IOException {
        if (journal == null) {
            return HeldBack.NOTHING;
        }
        Path path = Journals.file(Journals.beside(directory), journal);
        Map<UUID, HeldBack> found = path.equals(last) ? content.get() : null;
        if (found == null) {
            if (!Files.exists(path)) {
                throw new DamagedLogException("what was written last is in the journal " + path
                        + ", which is missing: a data directory is moved, or copied, with its journals");
            }
            try (Disk.ReadableFile file = disk.openToRead(path)) {
                found = new Scan(path, file, journal).content();
            }
            content = new SoftReference<>(found);
            last = path;
        }
        return found.getOrDefault(logId, HeldBack.NOTHING);
    }

    private record Lap(long number, long begin, long framesBefore) {}

    private static final class Scan {
        private final Path path;
        private final Disk.ReadableFile file;
        private final UUID id;
        private final long size;
        private final byte[] header = new byte[Journal.FRAME_HEADER];
        private final CRC32C crc = new CRC32C();
        private final Map<UUID, List<HeldBack.Part>> parts = new HashMap<>();
        private long end;

        Scan(Path path, Disk.ReadableFile file, UUID id) throws IOException {
            this.path = path;
            this.file = file;
            this.id = id;
            this.size = file.length();
        }

        Map<UUID, HeldBack> content() throws IOException {
            Lap lap = lap();
            if (lap.framesBefore > 0) {
                long position = Journal.begin(lap.number - 1, size);
                long number = read(lap.number - 1, position);
                if (number < lap.framesBefore) {
                    throw damaged(lap.number - 1, number, "lap " + lap.number + " has begun, which");
                }
            }
            long number = read(lap.number, lap.begin);
            for (long at = Journal.BEGIN; at < size; at += Block.SIZE) {
                if (isFrame(at)
                        && (lapOfHeader() > lap.number || lapOfHeader() == lap.number && numberOfHeader() > number)) {
                    throw damaged(
                            lap.number,
                            number,
                            "frame " + numberOfHeader() + " of lap " + lapOfHeader() + " at byte " + at);
                }
            }
            Map<UUID, HeldBack> all = new HashMap<>();
            parts.forEach((logId, some) -> all.put(logId, new HeldBack(some)));
            return all;
        }

        private DamagedLogException damaged(long lap, long number, String proof) {
            return new DamagedLogException("what was written last is in the journal " + path + ", whose frame " + number
                    + " of lap " + lap + " at byte " + end + " does not verify, though " + proof
                    + " shows that it had been forced");
        }

        /**
         * Reads the valid frames of a lap, and returns their number. Afterwards {@link #end} is the position after
         * them.
         */
        private long read(long lap, long begin) throws IOException {
            long number = 0;
            end = begin;
            while (isFrame(end) && lap == lapOfHeader() && number == numberOfHeader()) {
                ByteBuffer content = contentAt(end);
                if (content == null) {
                    break;
                }
                take(content);
                end += Block.roundedUp(Journal.FRAME_HEADER + content.limit());
                number++;
            }
            return number;
        }

        private Lap lap() throws IOException {
            Lap last = null;
            for (int page = 0; page < Journal.PAGES; page++) {
                ByteBuffer block = Block.read(file, (long) page * Block.SIZE, Journal.LAP_MAGIC);
                if (block == null) {
                    continue;
                }
                Block.checkVersion(block, Journal.LAP_VERSION, path);
                UUID owner = new UUID(block.getLong(), block.getLong());
                long number = block.getLong();
                long length = block.getLong();
                if (!owner.equals(id) || length != size) {
                    throw new DamagedLogException("what was written last is in the journal " + path + ", which has "
                            + size + " bytes and says that it is " + owner + " with " + length);
                }
                if (last == null || number > last.number) {
                    // in version 1, each lap took the whole file
                    boolean halves = block.getInt(8) >= Journal.LAP_VERSION;
                    last = new Lap(
                            number, halves ? Journal.begin(number, size) : Journal.BEGIN, halves ? block.getLong() : 0);
                }
            }
            if (last == null) {
                throw new DamagedLogException(
                        "what was written last is in the journal " + path + ", whose first pages do not verify");
            }
            return last;
        }

        private boolean isFrame(long position) throws IOException {
            if (position + Journal.FRAME_HEADER > size) {
                return false;
            }
            file.read(position, header, 0, header.length);
            ByteBuffer head = ByteBuffer.wrap(header);
            crc.reset();
            crc.update(header, 4, header.length - 4);
            return head.getInt(0) == (int) crc.getValue()
                    && head.getInt(4) == Journal.FRAME_MAGIC
                    && head.getLong(16) == id.getMostSignificantBits()
                    && head.getLong(24) == id.getLeastSignificantBits();
        }

        /** Returns what follows the header that was read last, or null if its checksum is wrong. */
        private @Nullable ByteBuffer contentAt(long position) throws IOException {
            ByteBuffer head = ByteBuffer.wrap(header);
            int length = head.getInt(12);
            if (length < 0 || length > size - position - Journal.FRAME_HEADER) {
                return null;
            }
            byte[] content = new byte[length];
            file.read(position + Journal.FRAME_HEADER, content, 0, length);
            crc.reset();
            crc.update(content);
            return head.getInt(48) == (int) crc.getValue() ? ByteBuffer.wrap(content) : null;
        }

        private long lapOfHeader() {
            return ByteBuffer.wrap(header).getLong(32);
        }

        private long numberOfHeader() {
            return ByteBuffer.wrap(header).getLong(40);
        }

        private void take(ByteBuffer content) {
            while (content.hasRemaining()) {
                UUID logId = new UUID(content.getLong(), content.getLong());
                long offset = content.getLong();
                int length = content.getInt();
                content.getInt();
                byte[] bytes = new byte[length];
                content.get(bytes);
                parts.computeIfAbsent(logId, any -> new ArrayList<>()).add(new HeldBack.Part(offset, bytes));
            }
        }
    }
}
