package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.internal.Environment;
import dev.handover.io.internal.PrivateDirectories;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory of one replica.
 *
 * <pre>
 * lock         {@link DirectoryLock}
 * log/         the log; it gets this name when it is complete
 *   identity   {@link LogIdentity}
 *   state      {@link StateFile}
 *   *.segment  {@link Segment}
 *   next.tmp   a segment being made
 *   place      {@link LogPlace}, while the log is open
 * new/         a log being made
 * damaged-n/   logs that were set aside, each with a file why.txt; nothing here ever reads or deletes them
 * left-n/      logs of a site that gave way, each as log/ with a file why.txt; never read or deleted here, either
 * </pre>
 */
final class LogDirectory {
    private final Disk disk;
    private final Path directory;

    LogDirectory(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    Disk disk() {
        return disk;
    }

    /** Returns the real path of the whole directory. */
    Path directory() {
        return directory;
    }

    /** Returns the directory of the log in it. */
    Path log() {
        return directory.resolve("log");
    }

    /** Creates a directory of the node unless it exists, keeps other users out of it, and returns its real path. */
    static Path create(Disk disk, Path directory) throws IOException {
        Path real = createDurably(disk, directory);
        PrivateDirectories.close(real);
        return real;
    }

    /** Creates a directory and those above it, durably, and returns its real path. */
    private static Path createDurably(Disk disk, Path directory) throws IOException {
        Deque<Path> missing = new ArrayDeque<>();
        Path path = directory.toAbsolutePath().normalize();
        while (path != null && !Files.exists(path)) {
            missing.push(path);
            path = path.getParent();
        }
        for (Path next : missing) {
            Files.createDirectories(next);
            Path parent = next.getParent();
            if (parent != null) {
                disk.forceDirectory(parent);
            }
        }
        return directory.toRealPath();
    }

    /** Creates an empty log with a new identity. */
    void createLog(GroupId group, NodeId node, StorageOptions options) throws IOException {
        Path fresh = directory.resolve("new");
        if (Files.exists(fresh)) {
            clear(fresh);
        } else {
            Files.createDirectory(fresh);
        }
        LogIdentity identity = new LogIdentity(Environment.of(directory).randomUuid(), group, node);
        identity.write(disk, fresh);
        StateFile.create(disk, fresh);
        try (SegmentAllocator allocator = new SegmentAllocator(disk, fresh, identity.logId(), options)) {
            allocator.make(0, SegmentAllocator.sizeAt(options, 0, false));
        }
        disk.forceDirectory(fresh);
        disk.rename(fresh, log());
        disk.forceDirectory(directory);
    }

    /**
     * Removes a log that never contained anything. If a crash interrupts this, the rest is removed when the next log is
     * created.
     */
    void discardLog() throws IOException {
        Path fresh = directory.resolve("new");
        if (Files.exists(fresh)) {
            clear(fresh);
            disk.delete(fresh);
        }
        disk.rename(log(), fresh);
        disk.forceDirectory(directory);
    }

    /** Renames the log to {@code damaged-n} and returns that path. */
    Path setAside(String why) throws IOException {
        int n = 1;
        while (Files.exists(directory.resolve("damaged-" + n))) {
            n++;
        }
        Path aside = directory.resolve("damaged-" + n);
        disk.rename(log(), aside);
        disk.forceDirectory(directory);
        explain(aside, why);
        return aside;
    }

    /** Moves the log to {@code left-n/log} and returns {@code left-n}. */
    Path leave(String why) throws IOException {
        int n = 1;
        while (Files.exists(directory.resolve("left-" + n))) {
            n++;
        }
        Path left = create(disk, directory.resolve("left-" + n));
        explain(left, why);
        disk.rename(log(), left.resolve("log"));
        disk.forceDirectory(left);
        disk.forceDirectory(directory);
        return left;
    }

    private void explain(Path aside, String why) throws IOException {
        try (Disk.WritableFile file = disk.open(aside.resolve("why.txt"))) {
            Disk.writeFully(file, ByteBuffer.wrap((why + "\n").getBytes(StandardCharsets.UTF_8)), 0);
        }
    }

    /** Removes a file that a crash has left incomplete. */
    void removeTemporary() throws IOException {
        Path temporary = log().resolve(SegmentAllocator.TEMPORARY);
        if (Files.exists(temporary)) {
            disk.delete(temporary);
        }
    }

    /** Deletes the files of a log. A directory that is not empty stays, because other programs may have filled it. */
    private void clear(Path fresh) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(fresh)) {
            files = all.collect(Collectors.toList());
        }
        for (Path file : files) {
            if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) || isEmpty(file)) {
                disk.delete(file);
            }
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        if (!Files.isReadable(directory)) {
            return false;
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.findAny().isEmpty();
        }
    }
}
