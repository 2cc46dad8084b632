package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A log as it was found in its directory, locked and verified, before anything is written to it.
 *
 * @param lock one of the resources
 * @param resources open resources, which must be closed with the log
 * @param damage what was wrong with the log that was found first, and where it was set aside; null if it was valid
 */
record LoadedLog(
        LogDirectory home,
        DirectoryLock lock,
        Resources resources,
        StorageOptions options,
        LogIdentity identity,
        StateFile state,
        LogRecovery recovery,
        SnapshotChoice choice,
        LogPresence presence,
        @Nullable String damage) {
    private static final Logger LOG = Loggers.of(LoadedLog.class);

    /** Starts to use a log that was loaded. */
    @FunctionalInterface
    interface Start<T> {
        T with(LoadedLog log) throws IOException;
    }

    /**
     * Loads the log in a directory, and passes it to {@code start}. Creates a log if there is none. A damaged log is
     * set aside and replaced by a new one.
     *
     * @throws IOException in the cases of {@link SegmentedLog#open(Path, GroupId, NodeId, StorageOptions)}; then
     *     nothing stays open
     */
    static <T> T open(
            Path directory,
            GroupId group,
            NodeId node,
            StorageOptions options,
            Disk disk,
            JournalReader journals,
            OpeningListener listener,
            Start<T> start)
            throws IOException {
        OpeningProgress opening = new OpeningProgress(listener);
        Path parent = directory.getParent();
        if (parent != null && group.value().equals(String.valueOf(directory.getFileName()))) {
            FileSystemRules.current().checkName(parent, group.value());
        }
        Path real = LogDirectory.create(disk, directory);
        LogDirectory home = new LogDirectory(disk, real);
        checkBeforeLocking(home, group, node);
        Resources resources = new Resources();
        try {
            DirectoryLock lock = resources.add(DirectoryLock.acquire(real));
            if (!Files.exists(home.log())) {
                home.createLog(group, node, options);
            }
            String damage;
            boolean copied;
            try {
                return start.with(
                        load(home, lock, group, node, options, journals, directory, null, resources, opening));
            } catch (DamagedLogException e) {
                resources.closeAllBut(lock);
                copied = LogPlace.isCopy(home.log());
                damage = e.what() + "; set aside as "
                        + home.setAside(copied ? "An incomplete copy of a log that was open: " + e.what() : e.what());
            }
            if (copied) {
                opening.copyIncomplete(damage);
            } else {
                opening.damaged(damage);
            }
            home.createLog(group, node, options);
            return start.with(load(home, lock, group, node, options, journals, directory, damage, resources, opening));
        } catch (IOException | RuntimeException | Error e) {
            resources.closeAfter(e);
            throw e;
        }
    }

    /** Refuses a log of another group, node or release before the lock, which writes to its file, is taken. */
    private static void checkBeforeLocking(LogDirectory home, GroupId group, NodeId node) throws IOException {
        try {
            LogIdentity.read(home.disk(), home.log()).check(home.directory(), group, node);
            StateFile.read(home.disk(), home.log());
        } catch (DamagedLogException e) {
            LOG.debug("{} is missing or damaged, which is handled under the lock", home.log(), e);
        }
    }

    private static LoadedLog load(
            LogDirectory home,
            DirectoryLock lock,
            GroupId group,
            NodeId node,
            StorageOptions options,
            JournalReader journals,
            Path named,
            @Nullable String damage,
            Resources resources,
            OpeningProgress opening)
            throws IOException {
        LogIdentity identity = LogIdentity.read(home.disk(), home.log());
        identity.check(home.directory(), group, node);
        StateFile state = resources.add(StateFile.open(home.disk(), home.log()));
        HeldBack heldBack = journals.read(
                home.disk(), named, identity.logId(), state.state().journal());
        LogRecovery recovery = new LogRecovery(home.disk(), home.log(), identity, state.state(), heldBack, opening);
        resources.add(recovery.files);
        recovery.scan();
        SnapshotFiles snapshots = SnapshotFiles.open(home.disk(), home.log(), identity.logId(), options, opening);
        SnapshotChoice choice = SnapshotChoice.of(snapshots, recovery, state.state(), opening);
        opening.done();
        home.removeTemporary();
        recovery.cutTail();
        choice.reportReplaced(recovery, opening);
        return new LoadedLog(
                home, lock, resources, options, identity, state, recovery, choice, new LogPresence(named), damage);
    }
}
