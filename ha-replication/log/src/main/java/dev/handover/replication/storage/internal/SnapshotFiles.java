package dev.handover.replication.storage.internal;

import dev.handover.Configuration;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a log, in a directory of their own. Each is one file, whose name is
 * {@code <index in hexadecimal>-<id>} and one of these endings:
 *
 * <pre>
 * .snapshot   complete: the file gets this name after all of it was synced
 * .taking     a snapshot of this replica that is being written; removed at the next start
 * .receiving  a snapshot of another replica that is being received; its valid part can be resumed after a restart
 * .damaged    no longer valid; never read, removed only by {@link #prune}
 * </pre>
 */
final class SnapshotFiles implements SnapshotStore {
    static final String DIRECTORY = "snapshots";
    private static final String COMPLETE = ".snapshot";
    private static final String TAKING = ".taking";
    private static final String RECEIVING = ".receiving";
    private static final String DAMAGED = ".damaged";

    private final Disk disk;
    private final Path directory;
    private final UUID logId;
    private final StorageOptions options;
    private final List<SnapshotInfo> complete = new ArrayList<>();
    /** Partial files in which a write or a sync has failed. */
    private final Set<Path> distrusted = ConcurrentHashMap.newKeySet();

    private volatile boolean spares = true;

    private SnapshotFiles(Disk disk, Path directory, UUID logId, StorageOptions options) {
        this.disk = disk;
        this.directory = directory;
        this.logId = logId;
        this.options = options;
    }

    /** Lists the files. An invalid one is set aside and reported to {@code opening}. The content is not read yet. */
    static SnapshotFiles open(Disk disk, Path log, UUID logId, StorageOptions options, OpeningProgress opening)
            throws IOException {
        Path directory = log.resolve(DIRECTORY);
        if (!Files.exists(directory)) {
            Files.createDirectory(directory);
            disk.forceDirectory(log);
        }
        SnapshotFiles files = new SnapshotFiles(disk, directory, logId, options).list(opening);
        if (!files.list().isEmpty()) {
            // The last process may have been killed before the name was durable, and the log will rely on the snapshot.
            disk.forceDirectory(directory);
        }
        return files;
    }

    /** Lists the files like {@link #open}, for a log that must not be changed. */
    static SnapshotFiles openReadOnly(Disk disk, Path log, UUID logId, OpeningProgress opening) throws IOException {
        SnapshotFiles files = new SnapshotFiles(disk, log.resolve(DIRECTORY), logId, StorageOptions.defaults());
        return Files.exists(files.directory) ? files.list(opening) : files;
    }

    private SnapshotFiles list(OpeningProgress opening) throws IOException {
        for (Path path : named(COMPLETE, TAKING)) {
            if (path.toString().endsWith(TAKING)) {
                remove(path);
                continue;
            }
            SnapshotInfo info = null;
            try (Disk.ReadableFile file = disk.openToRead(path)) {
                SnapshotInfo found = SnapshotHeader.read(file, path, logId);
                if (found != null
                        && path(found, COMPLETE).equals(path)
                        && file.length() == SnapshotBlock.fileSize(found.bytes())) {
                    info = found;
                }
            }
            if (info == null) {
                setAside(path, "its header or its length is wrong", opening);
            } else {
                complete.add(info);
            }
        }
        sort();
        return this;
    }

    /** Returns the files with these endings. Hidden ones, such as a volume's {@code .snapshot}, are foreign. */
    private List<Path> named(String... endings) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> Stream.of(endings).anyMatch(path.toString()::endsWith))
                    .filter(path -> !path.getFileName().toString().startsWith(".") && !Files.isDirectory(path))
                    .sorted()
                    .toList();
        }
    }

    private void sort() {
        complete.sort(
                Comparator.comparingLong((SnapshotInfo info) -> info.position().index())
                        .thenComparingLong(SnapshotInfo::createdAtMillis)
                        .reversed());
    }

    private Path path(SnapshotInfo info, String ending) {
        return directory.resolve(String.format("%016x-%s%s", info.position().index(), info.id(), ending));
    }

    /** Returns whether snapshots are written slowly, because commits need the disk at the same time. */
    boolean spares() {
        return spares;
    }

    void spares(boolean value) {
        spares = value;
    }

    Disk disk() {
        return disk;
    }

    Path directory() {
        return directory;
    }

    UUID logId() {
        return logId;
    }

    /** Returns whether all of the content is valid. If not, the snapshot is set aside and is no longer in the list. */
    boolean verify(SnapshotInfo info, OpeningProgress opening) throws IOException {
        Path path = path(info, COMPLETE);
        String wrong;
        try (SnapshotReader reader = new SnapshotReader(disk, path, info)) {
            wrong = reader.verify(opening);
        }
        if (!wrong.isEmpty()) {
            setAside(path, wrong, opening);
            synchronized (this) {
                complete.remove(info);
            }
        }
        return wrong.isEmpty();
    }

    private void setAside(Path path, String wrong, OpeningProgress opening) throws IOException {
        String name = path.getFileName().toString();
        Path aside = path.resolveSibling(name.substring(0, name.length() - COMPLETE.length()) + DAMAGED);
        disk.rename(path, aside);
        disk.forceDirectory(directory);
        opening.snapshotUnusable(
                "the snapshot " + path + " is damaged: " + wrong + "; set aside as " + aside.getFileName());
    }

    /**
     * Snapshots are still taken while the log refuses commands for lack of space, because they make room. Some space is
     * left free, though (R15).
     */
    void checkSpace(long bytes) throws IOException {
        long usable = disk.usableBytes(directory);
        long kept = options.reserveBytes() / 4;
        if (usable - bytes < kept) {
            throw new IOException(directory + " has " + usable + " bytes free, of which " + kept
                    + " are kept: no snapshot can be written; free space, or move the data directory to a larger disk");
        }
    }

    @Override
    public synchronized List<SnapshotInfo> list() {
        return List.copyOf(complete);
    }

    @Override
    public SnapshotSink create(
            SnapshotPosition position, UUID lineage, @Nullable Configuration configuration, int featureLevel)
            throws IOException {
        Environment environment = Environment.of(directory);
        SnapshotInfo begun = new SnapshotInfo(
                environment.randomUuid(),
                position,
                lineage,
                SnapshotHeader.fitting(configuration),
                featureLevel,
                environment.currentTimeMillis(),
                0,
                0);
        return SnapshotWriter.create(this, path(begun, TAKING), begun);
    }

    @Override
    public SnapshotSource open(SnapshotInfo snapshot) throws IOException {
        if (!list().contains(snapshot)) {
            throw new IOException("there is no snapshot " + snapshot.id() + " at index "
                    + snapshot.position().index() + " in " + directory);
        }
        return new SnapshotReader(disk, path(snapshot, COMPLETE), snapshot);
    }

    @Override
    public SnapshotSink receive(SnapshotInfo remote) throws IOException {
        if (list().contains(remote)) {
            return new AlreadyHere(remote);
        }
        Path temporary = path(remote, RECEIVING);
        for (Path other : named(RECEIVING)) {
            if (!other.equals(temporary)) {
                remove(other);
            }
        }
        return SnapshotWriter.receive(this, temporary, remote);
    }

    /** Makes sure that nothing which was written to this partial file so far is ever used. */
    void distrust(Path temporary) {
        distrusted.add(temporary);
    }

    boolean isDistrusted(Path temporary) {
        return distrusted.contains(temporary);
    }

    /**
     * Gives a synced file its final name. If that fails, the file is removed under both names, as far as the disk still
     * works.
     */
    void complete(Path temporary, SnapshotInfo info) throws IOException {
        Path target = path(info, COMPLETE);
        try {
            disk.rename(temporary, target);
            disk.forceDirectory(directory);
        } catch (IOException | RuntimeException e) {
            try {
                remove(target); // it is in no list, and would stay forever
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
        synchronized (this) {
            complete.add(info);
            sort();
        }
    }

    void remove(Path path) throws IOException {
        if (Files.exists(path)) {
            disk.delete(path);
            disk.forceDirectory(directory);
        }
        distrusted.remove(path); // the next file of this name is another one
    }

    @Override
    public void prune(int keep) throws IOException {
        if (keep < 1) {
            throw new IllegalArgumentException("keep " + keep + " is below 1");
        }
        List<SnapshotInfo> old;
        synchronized (this) {
            if (complete.size() < keep) {
                return; // damaged snapshots may still be useful to an operator
            }
            List<SnapshotInfo> behind = complete.subList(keep, complete.size());
            old = List.copyOf(behind);
            behind.clear();
        }
        for (SnapshotInfo info : old) {
            remove(path(info, COMPLETE));
        }
        for (Path damaged : named(DAMAGED)) {
            remove(damaged);
        }
    }

    /** Sink of a transfer that had been completed before, so that nothing is left to send. */
    private record AlreadyHere(SnapshotInfo info) implements SnapshotSink {
        @Override
        public long position() {
            return info.bytes();
        }

        @Override
        public void write(ByteBuffer source) {
            if (source.hasRemaining()) {
                throw new IllegalArgumentException("snapshot " + info.id() + " has " + info.bytes()
                        + " bytes, all of which are here; " + source.remaining() + " more came");
            }
        }

        @Override
        public SnapshotInfo commit() {
            return info;
        }

        @Override
        public void abort() {
            // nothing was begun
        }

        @Override
        public void close() {
            // nothing is open
        }
    }
}
