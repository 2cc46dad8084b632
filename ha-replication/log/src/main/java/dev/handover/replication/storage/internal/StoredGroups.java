package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Looks at the data directory of a node before the node opens it. Changes nothing, and ignores files that no node has
 * created, such as {@code lost+found}.
 */
public final class StoredGroups {
    private static final Logger LOG = Loggers.of(StoredGroups.class);
    private static final Set<String> FILES_OF_LOG = Set.of(LogIdentity.FILE, StateFile.FILE, SnapshotFiles.DIRECTORY);

    private StoredGroups() {}

    /**
     * Returns whether a group in this directory has ever been part of a history, so that a configuration of it exists
     * somewhere. A log that was only created, while its node waited for the others, has none. One that cannot be read
     * counts as if it had.
     *
     * @throws IOException if the directory cannot be read
     */
    public static boolean haveHistory(Path dataDirectory) throws IOException {
        return list(dataDirectory).stream().anyMatch(StoredGroups::hasHistory);
    }

    /**
     * Refuses a data directory that has data of another node, and none of this one. Logs that are open in this process
     * do not count, because nodes of one process can share a directory for different groups.
     *
     * @throws IOException if it refuses, or the directory cannot be read
     */
    public static void checkOwner(Path dataDirectory, NodeId node) throws IOException {
        Path voter = VoterFile.directoryIn(dataDirectory);
        String voterOwner = Files.isReadable(voter) ? VoterFile.owner(voter) : null;
        boolean hasOwn = node.value().equals(voterOwner);
        LogIdentity other = null;
        for (Path group : list(dataDirectory)) {
            LogIdentity identity = identity(group);
            if (identity != null && identity.node().equals(node)) {
                hasOwn = true;
            } else if (identity != null && !DirectoryLock.isHeldHere(group.toRealPath())) {
                other = identity;
            }
        }
        if (!hasOwn && other != null) {
            other.check(dataDirectory.resolve(other.group().value()), other.group(), node);
        }
        if (!hasOwn && voterOwner != null) {
            VoterFile.checkOwner(voter, voterOwner, node);
        }
    }

    /** Returns the identity of the log; null if it cannot be read, or the directory is a copy under another name. */
    private static @Nullable LogIdentity identity(Path group) {
        try {
            LogIdentity identity = LogIdentity.read(Disk.REAL, new LogDirectory(Disk.REAL, group).log());
            return identity.group().value().equals(name(group)) ? identity : null;
        } catch (IOException e) {
            LOG.debug("{} has no readable log; joining its group would report the cause", group, e);
            return null;
        }
    }

    /** Returns the directories that a node may have created for a group. */
    static List<Path> list(Path dataDirectory) throws IOException {
        List<Path> groups = new ArrayList<>();
        if (!Files.isDirectory(dataDirectory)) {
            return groups;
        }
        for (Path file : children(dataDirectory)) {
            if (!isNameOfGroup(name(file)) || !Files.isDirectory(file)) {
                continue;
            }
            if (!Files.isReadable(file) || !Files.isExecutable(file)) {
                LOG.info("{} is ignored, because user {} cannot read it", file, System.getProperty("user.name"));
            } else if (!hasForeignLog(file)) {
                groups.add(file);
            }
        }
        return groups;
    }

    private static boolean isNameOfGroup(String name) {
        try {
            return GroupId.of(name).value().equals(name);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns whether {@code log} in this directory is the file or directory of another program. */
    private static boolean hasForeignLog(Path group) {
        Path log = new LogDirectory(Disk.REAL, group).log();
        if (!Files.isDirectory(log)) {
            return Files.exists(log);
        }
        try {
            List<Path> files = children(log);
            return !files.isEmpty()
                    && files.stream()
                            .noneMatch(file -> FILES_OF_LOG.contains(name(file)) || Segment.startOf(file) >= 0);
        } catch (IOException e) {
            return false; // it may be a node's log with wrong permissions
        }
    }

    private static boolean hasHistory(Path group) {
        try {
            Path log = new LogDirectory(Disk.REAL, group).log();
            if (Files.exists(log)) {
                return StateFile.read(Disk.REAL, log).lineage() != null;
            }
            // a new log is created under another name at first
            return children(group).stream().anyMatch(file -> name(file).matches("damaged-\\d+"));
        } catch (IOException | RuntimeException e) {
            return true; // whatever is wrong with it, it is not certain that nothing can be lost
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }
}
