package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.archive.RestoreRefusedException;
import dev.handover.archive.internal.store.ForeignFiles;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.PrivateDirectories;
import dev.handover.io.internal.ProcessLock;
import dev.handover.replication.storage.internal.OfflineLog;
import dev.handover.replication.storage.internal.OldPeersFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The temporary directory {@code restoring-GROUP} in the data directory of the node, in which a group's directory is
 * created. The group's directory is moved to its final name when it is complete. The next restore removes what an
 * interrupted one has left.
 */
public final class RestoreDirectory implements Closeable {
    private static final String LOCK = "lock";
    private static final String LOG = "log";
    /** Files of a replica that has no data yet. */
    private static final Set<String> PARTS = Set.of(LOCK, LOG, "new");

    private final Path target;
    private final Path temporary;
    private final Path group;
    private final ProcessLock lock;

    private RestoreDirectory(Path target, Path temporary, Path group, ProcessLock lock) {
        this.target = target;
        this.temporary = temporary;
        this.group = group;
        this.lock = lock;
    }

    /**
     * Creates and locks the temporary directory.
     *
     * @throws RestoreRefusedException if the group already has a directory there, or is being restored there
     */
    public static RestoreDirectory create(Path dataDirectory, GroupId group)
            throws IOException, RestoreRefusedException {
        PrivateDirectories.createIfMissing(dataDirectory);
        Path data = dataDirectory.toRealPath();
        FileSystemRules.current().checkName(data, group.value());
        Path target = data.resolve(group.value());
        checkAbsent(target);
        Path temporary = data.resolve("restoring-" + group);
        PrivateDirectories.createIfMissing(temporary);
        ProcessLock lock = ProcessLock.tryAcquire(temporary, LOCK);
        if (lock == null) {
            throw new RestoreRefusedException("group " + group + " is being restored into " + data
                    + " by another process; wait for it, or end it");
        }
        RestoreDirectory directory = new RestoreDirectory(target, temporary, temporary.resolve(group.value()), lock);
        try {
            delete(directory.group);
            return directory;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    public static void checkAbsent(Path target) throws RestoreRefusedException {
        if (Files.exists(target) && !isUnused(target)) {
            throw new RestoreRefusedException(
                    target + " exists already, and is not overwritten. If it was restored before,"
                            + " start its node. Otherwise move only this directory out of the data directory");
        }
    }

    /** Returns whether the directory is empty, or a replica was started there but refused before it had any data. */
    private static boolean isUnused(Path target) {
        try (Stream<Path> found = Files.list(target)) {
            List<String> names = found.filter(one -> !ForeignFiles.isOfSystem(one))
                    .map(one -> one.getFileName().toString())
                    .toList();
            if (!PARTS.containsAll(names) || !Files.getFileStore(target).equals(Files.getFileStore(parent(target)))) {
                return false; // a log cannot be renamed to another volume
            }
            if (names.isEmpty()) {
                return true;
            }
        } catch (IOException e) {
            return false; // an unknown file is never deleted
        }
        try (OfflineLog log = OfflineLog.read(target)) {
            return log.lineage() == null && log.highestEpoch() == 0 && log.lastIndex() == 0;
        } catch (IOException e) {
            return false; // the log is in use, or is not from this program
        }
    }

    /** Checks the target again, because a node may have started there meanwhile. */
    public void checkAbsent() throws RestoreRefusedException {
        checkAbsent(target);
    }

    /** Returns the group's directory while it is being created. */
    public Path group() {
        return group;
    }

    /** Moves the directory to its final name, durably. */
    public void complete() throws IOException, RestoreRefusedException {
        checkAbsent(target);
        OldPeersFile.writeEmpty(parent(target));
        if (Files.exists(target)) { // it stays, because it may have files of the system
            delete(target.resolve("new"));
            delete(target.resolve(LOG));
            FileSystemRules.current().rename(group.resolve(LOG), target.resolve(LOG));
            FileSystemRules.current().syncDirectory(target);
        } else {
            FileSystemRules.current().rename(group, target);
        }
        FileSystemRules.current().syncDirectory(parent(target));
    }

    private static Path parent(Path target) {
        return Objects.requireNonNull(target.toAbsolutePath().getParent(), "data directory");
    }

    private static void delete(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        List<Path> all;
        try (Stream<Path> found = Files.walk(directory)) {
            all = found.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) {
            FileSystemRules.current().delete(path);
        }
    }

    /** Removes the temporary directory. */
    @Override
    public void close() throws IOException {
        try {
            delete(group);
            FileSystemRules.current().deleteIfExists(temporary.resolve(LOCK));
        } finally {
            lock.close();
        }
        // Windows may keep the name of a deleted file until the file is closed.
        FileSystemRules.current().deleteIfExists(temporary);
    }
}
