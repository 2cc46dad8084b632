package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.io.internal.ProcessLock;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Inspects and moves the logs in the data directory of a stopped node. Internal, for {@code ha-admin recover}. */
public final class StoppedLogs {
    private StoppedLogs() {}

    /** Returns the groups that have a log in a data directory. Copies under other names are left out. */
    public static SortedSet<GroupId> groups(Path dataDirectory) throws IOException {
        SortedSet<GroupId> groups = new TreeSet<>();
        for (Path directory : StoredGroups.list(dataDirectory)) {
            GroupId group = GroupId.of(String.valueOf(directory.getFileName()));
            LogIdentity identity = identity(directory);
            if (Files.isDirectory(log(directory))
                    && (identity == null || identity.group().equals(group))) {
                groups.add(group);
            }
        }
        return groups;
    }

    /** Returns the node whose data directory this is; null if nothing in it names one. */
    public static @Nullable NodeId owner(Path dataDirectory) throws IOException {
        for (GroupId group : groups(dataDirectory)) {
            LogIdentity identity = identity(dataDirectory.resolve(group.value()));
            if (identity != null) {
                return identity.node();
            }
        }
        String voter = VoterFile.owner(VoterFile.directoryIn(dataDirectory));
        return voter == null ? null : NodeId.of(voter);
    }

    /** Returns the lineages of the logs in a data directory. */
    public static List<UUID> lineages(Path dataDirectory) throws IOException {
        List<UUID> lineages = new ArrayList<>();
        for (GroupId group : groups(dataDirectory)) {
            try {
                UUID lineage = StateFile.read(Disk.REAL, log(dataDirectory.resolve(group.value())))
                        .lineage();
                if (lineage != null) {
                    lineages.add(lineage);
                }
            } catch (DamagedLogException e) {
                continue; // the node reports it when it opens the log
            }
        }
        return lineages;
    }

    /** Returns null if the log is missing or damaged. */
    private static @Nullable LogIdentity identity(Path directory) throws IOException {
        try {
            return Files.isDirectory(log(directory)) ? LogIdentity.read(Disk.REAL, log(directory)) : null;
        } catch (DamagedLogException e) {
            return null;
        }
    }

    private static Path log(Path directory) {
        return new LogDirectory(Disk.REAL, directory).log();
    }

    /** Returns whether a process has the directory of a group open. */
    public static boolean isInUse(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (DirectoryLock.isHeldHere(real)) {
            return true;
        }
        try (ProcessLock lock = ProcessLock.tryAcquire(real, DirectoryLock.FILE)) {
            return lock == null;
        }
    }

    /** Returns whether {@link OfflineLog} has failed because the log is damaged. */
    public static boolean isDamage(IOException failure) {
        return failure.getCause() instanceof DamagedLogException;
    }

    /** Returns whether the log was copied while its node was running, so that the node would refuse it (R12). */
    public static boolean isCopy(Path directory) {
        return LogPlace.isCopy(log(directory));
    }

    /**
     * Opens and closes a log as its node would. Afterwards it does not depend on a journal, and a snapshot that it had
     * received is installed.
     */
    public static void settle(Path directory) throws IOException {
        LogIdentity identity = LogIdentity.read(Disk.REAL, log(directory));
        StorageOptions options = StorageOptions.defaults().withReserveBytes(0);
        try (SegmentedLog log = SegmentedLog.open(directory, identity.group(), identity.node(), options)) {
            log.endInOrder();
        }
    }

    /** Moves a log that is not damaged to {@code left-N}, where it stays readable after its journal is gone. */
    public static Path setAside(Path directory, String why) throws IOException {
        if (StateFile.read(Disk.REAL, log(directory)).journal() != null) {
            settle(directory);
        }
        return LeftLog.setAside(directory, why);
    }

    /** Moves the log of one directory into another one that has none. Durable on return, and atomic in a crash. */
    public static void move(Path from, Path to) throws IOException {
        Path target = LogDirectory.create(Disk.REAL, to);
        Disk.REAL.rename(log(from), log(target));
        Disk.REAL.forceDirectory(target);
        Disk.REAL.forceDirectory(from);
    }
}
