package dev.handover.replication.storage.internal;

import dev.handover.internal.Environment;
import dev.handover.replication.storage.StorageOptions;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The journals in the data directory of a node. They are in {@code _journal}, which cannot be the name of a group.
 * Journals of earlier processes stay as long as a log depends on them. Only one process writes there.
 *
 * <p>When a log fails, its journal is not written again, because the log may need what is in it. The other logs
 * continue with a new one.
 */
public final class Journals implements Closeable {
    static final String DIRECTORY = "_journal";
    private static final long JOURNAL_BYTES = 96L << 20;
    private static final String SUFFIX = ".journal";
    private static final Pattern NAME = Pattern.compile("[0-9a-f-]{36}" + Pattern.quote(SUFFIX));
    private static final ByteBuffer ZEROS = Block.memory(256 << 10).asReadOnlyBuffer();

    private final Disk disk;
    private final Path dataDirectory;
    private final StorageOptions options;
    private final long size;
    private @Nullable DirectoryLock lock;
    private volatile boolean closed;

    /** Creates the object without accessing the disk. */
    public Journals(Path dataDirectory, StorageOptions options) {
        this(Disk.REAL, dataDirectory, options, JOURNAL_BYTES);
    }

    /** Returns the journals for logs of {@link SegmentedLog#openTemporary}. They are never synced either. */
    public static Journals temporary(Path dataDirectory, StorageOptions options) {
        return new Journals(TemporaryDisk.INSTANCE, dataDirectory, options, JOURNAL_BYTES);
    }

    Journals(Disk disk, Path dataDirectory, StorageOptions options, long size) {
        this.disk = disk;
        this.dataDirectory = dataDirectory;
        this.options = options;
        this.size = size;
    }

    /**
     * Checks that the node can keep logs in its data directory, which is created if it is missing.
     *
     * @throws IOException if not, or if another process uses it; the message names the directory and the remedy
     */
    public void checkDirectory() throws IOException {
        new DataDirectory(disk, dataDirectory).check();
    }

    /** Returns the directory of the journals of the node to which this group directory belongs. */
    static Path beside(Path groupDirectory) {
        return groupDirectory.toAbsolutePath().normalize().resolveSibling(DIRECTORY);
    }

    static Path file(Path directory, UUID id) {
        return directory.resolve(id + SUFFIX);
    }

    /**
     * Creates a journal, and removes those on which no log depends. Takes some time. Only one thread at a time may call
     * this.
     *
     * @throws IOException if there is no room, another process writes journals there, or this object was closed
     */
    public Journal create() throws IOException {
        Path directory = LogDirectory.create(disk, dataDirectory.resolve(DIRECTORY));
        own(directory);
        removeOld(directory);
        long usable = disk.usableBytes(directory);
        if (usable - size < options.reserveBytes()) {
            throw new IOException(directory + " has " + usable + " bytes free: a journal of " + size
                    + " and the reserve of " + options.reserveBytes() + " do not fit");
        }
        UUID id = Environment.of(directory).randomUuid();
        Path path = file(directory, id);
        boolean made = false;
        try {
            makeZeros(path);
            disk.forceDirectory(directory);
            Journal journal = new Journal(disk, path, id, size);
            try {
                journal.beginLap();
                made = true;
            } finally {
                if (!made) {
                    journal.close();
                }
            }
            return journal;
        } finally {
            if (!made && Files.exists(path)) {
                disk.delete(path);
            }
        }
    }

    private synchronized void own(Path directory) throws IOException {
        if (closed) {
            throw new IOException("the node was closed");
        }
        if (lock == null) {
            lock = DirectoryLock.acquire(directory);
        }
    }

    /** Returns how much can still be written to the disk of the data directory. */
    public Room room() throws IOException {
        return new Room(dataDirectory, disk.usableBytes(dataDirectory), options.reserveBytes());
    }

    /** Free space on the disk of a node's data directory, in bytes. */
    public record Room(Path directory, long usable, long reserve) {
        /** The disk is far from full if this many bytes are free beyond the reserve. */
        private static final long PLENTY = 1L << 30;

        /** Returns whether there is so much space that logs need not allocate theirs in advance. */
        public boolean isPlenty() {
            return usable - reserve >= PLENTY;
        }

        /**
         * Returns why logs that have not allocated their space in advance should not grow; normally empty.
         *
         * @param unwritten number of bytes that they may still have to write
         */
        public Optional<String> problem(long unwritten) {
            return usable - unwritten >= reserve
                    ? Optional.empty()
                    : Optional.of(
                            directory + " has " + usable + " bytes free: up to " + unwritten
                                    + " that logs have to write still and the reserve of " + reserve
                                    + " do not fit; free space, and it goes on by itself, or move the data directory to a larger disk");
        }
    }

    private void makeZeros(Path path) throws IOException {
        try (Disk.WritableFile file = disk.openForBlocks(path)) {
            for (long at = 0; at < size; at += ZEROS.capacity()) {
                if (closed) {
                    throw new IOException("the node was closed while a journal was made");
                }
                ByteBuffer zeros = ZEROS.duplicate();
                Disk.writeFully(file, zeros.limit((int) Math.min(zeros.capacity(), size - at)), at);
            }
            file.force();
        }
    }

    private void removeOld(Path directory) throws IOException {
        Set<Path> needed = new HashSet<>();
        for (Path group : children(dataDirectory)) {
            Path log = new LogDirectory(disk, group).log();
            if (Files.isRegularFile(log.resolve(StateFile.FILE))) {
                UUID journal;
                try {
                    journal = StateFile.read(disk, log).journal();
                } catch (DamagedLogException e) {
                    // Damaged, or being saved now: it is unknown on which journal the log depends, so all of them stay.
                    return;
                }
                if (journal != null) {
                    needed.add(file(directory, journal));
                }
            }
        }
        for (Path path : children(directory)) {
            if (NAME.matcher(path.getFileName().toString()).matches() && !needed.contains(path)) {
                disk.delete(path);
            }
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Releases the lock. A call of {@link #create} that is in progress ends soon. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (lock != null) {
            lock.close();
        }
    }
}
