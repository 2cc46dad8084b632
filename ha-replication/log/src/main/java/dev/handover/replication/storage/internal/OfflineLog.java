package dev.handover.replication.storage.internal;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A log on disk whose node is stopped, for the tools of an operator. Opening verifies everything and changes no byte.
 * Only {@link #changeLineage} writes. Not thread-safe.
 */
public final class OfflineLog implements Closeable {
    private final Path directory;
    private final LogIdentity identity;
    private final StateFile.State state;
    private final LogRecovery recovery;
    private final LogReader reader;
    private final SnapshotChoice snapshots;
    private final Warnings warnings = new Warnings();
    private final @Nullable DirectoryLock lock;
    private @Nullable String damage;

    /** Collects the warnings of an opening. */
    private static final class Warnings implements OpeningListener {
        private final List<String> messages = new ArrayList<>();

        @Override
        public void snapshotUnusable(String message) {
            messages.add(message);
        }
    }

    /** The real disk without any changes, so that an opening repairs nothing. */
    private static final class Untouched implements Disk {
        @Override
        public WritableFile open(Path path) throws IOException {
            throw new IOException(path + " is only looked at");
        }

        @Override
        public void rename(Path source, Path target) {}

        @Override
        public void delete(Path path) {}

        @Override
        public void forceDirectory(Path path) {}

        @Override
        public long usableBytes(Path path) {
            return 0;
        }
    }

    private OfflineLog(Path named, Path directory, @Nullable DirectoryLock lock, boolean despiteDamage)
            throws IOException {
        Path log = new LogDirectory(Disk.REAL, directory).log();
        this.directory = directory;
        this.lock = lock;
        if (!Files.isDirectory(log)) {
            throw new IOException(
                    directory + " holds no log; name the directory of one group on one node, which has 'log' in it");
        }
        Resources opened = new Resources();
        try {
            identity = LogIdentity.read(Disk.REAL, log);
            state = StateFile.read(Disk.REAL, log);
            OpeningProgress opening = new OpeningProgress(warnings);
            HeldBack heldBack = new JournalReader().read(Disk.REAL, named, identity.logId(), state.journal());
            recovery = new LogRecovery(Disk.REAL, log, identity, state, heldBack, opening);
            opened.add(recovery.files);
            if (despiteDamage) {
                note(recovery.scanReadable());
            } else {
                recovery.scan();
            }
            SnapshotFiles found = SnapshotFiles.openReadOnly(new Untouched(), log, identity.logId(), opening);
            snapshots =
                    despiteDamage ? chosenIfAny(found, opening) : SnapshotChoice.of(found, recovery, state, opening);
        } catch (DamagedLogException e) {
            opened.closeAfter(e);
            throw new IOException(explained(directory, e), e);
        } catch (IOException | RuntimeException e) {
            opened.closeAfter(e);
            throw e;
        }
        reader = new LogReader(recovery.files, recovery.index, identity.salt());
    }

    private SnapshotChoice chosenIfAny(SnapshotFiles found, OpeningProgress opening) throws IOException {
        try {
            return SnapshotChoice.of(found, recovery, state, opening);
        } catch (DamagedLogException e) {
            note(e);
            return new SnapshotChoice(found, SnapshotPosition.NONE, false);
        }
    }

    private void note(@Nullable DamagedLogException found) {
        if (found != null && damage == null) {
            damage = explained(directory, found);
        }
    }

    private static String explained(Path directory, DamagedLogException damage) {
        boolean copied = LogPlace.isCopy(new LogDirectory(Disk.REAL, directory).log());
        return "the log in " + directory + " is damaged: " + damage.what()
                + (copied
                        ? ". It was copied while its node was running, or after the node was killed: stop the node, and copy it again"
                        : "")
                + ". When its node starts, it sets this log aside, and is rebuilt if another replica is in sync";
    }

    /**
     * Opens a log for reading up to the first damage, which {@link #damage} describes.
     *
     * @throws IOException if there is no log, it is in use or of a later format, or nothing of it can be read
     */
    public static OfflineLog readDespiteDamage(Path directory) throws IOException {
        Path real = directory.toRealPath();
        DirectoryLock.checkFree(real);
        return new OfflineLog(directory, real, null, true);
    }

    /**
     * Opens a log for reading.
     *
     * @throws IOException if there is no log, it is in use, damaged (the message says where), or of a later format
     */
    public static OfflineLog read(Path directory) throws IOException {
        Path real = directory.toRealPath();
        DirectoryLock.checkFree(real);
        return new OfflineLog(directory, real, null, false);
    }

    /**
     * Opens a log, and locks it against other processes until {@link #close}. Throws the same exceptions as
     * {@link #read}.
     */
    public static OfflineLog own(Path directory) throws IOException {
        Path real = directory.toRealPath();
        DirectoryLock lock = DirectoryLock.acquire(real);
        try {
            return new OfflineLog(directory, real, lock, false);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the real path of the directory. */
    public Path directory() {
        return directory;
    }

    /** Returns the group to which the log belongs. */
    public GroupId group() {
        return identity.group();
    }

    /** Returns the replica to which the log belongs. */
    public ReplicaId replica() {
        return new ReplicaId(node(), identity.logId());
    }

    private NodeId node() {
        return identity.node();
    }

    /** Returns the lineage of the log, or null if it has none yet. */
    public @Nullable UUID lineage() {
        return state.lineage();
    }

    /** Returns the highest epoch that the replica has adopted. */
    public long highestEpoch() {
        return state.highestEpoch();
    }

    /** Returns how often the replica has started. */
    public long bootCounter() {
        return state.bootCounter();
    }

    /** Returns the first index that the log still holds. Everything before it is in a snapshot. */
    public long firstIndex() {
        return state.start().firstIndex();
    }

    /** Returns the last index in the snapshot with which the node would start; 0 if it has and needs none. */
    public long snapshotIndex() {
        return snapshots.position().index();
    }

    /**
     * Returns all complete snapshots, newest first. Only the one with which the node would start is known to verify.
     */
    public List<SnapshotInfo> snapshots() throws IOException {
        return snapshots.snapshots().list();
    }

    /**
     * Returns whether that snapshot was received and is ahead of the log. It will replace the log at the next start.
     */
    public boolean awaitsSnapshot() {
        return snapshots.resets();
    }

    /** Returns what is damaged and where, or null if everything is valid. The entries end before the damage. */
    public @Nullable String damage() {
        return damage;
    }

    /** Returns problems that do not keep the node from starting, such as an invalid snapshot. */
    public List<String> warnings() {
        return List.copyOf(warnings.messages);
    }

    /** Returns the last index of the log; 0 if it is empty. */
    public long lastIndex() {
        return recovery.lastIndex();
    }

    /** Returns the epoch of the last entry; 0 if there is none. */
    public long lastEpoch() {
        return recovery.epochs.last();
    }

    /** Returns where each epoch begins. */
    public List<EpochStart> epochs() {
        return recovery.epochs.starts();
    }

    /** Reads entries and verifies each of them, like {@link LogStore#read}. */
    public List<LogEntry> entries(long fromIndex, long toIndex, int maxBytes) throws IOException {
        return reader.read(fromIndex, toIndex, maxBytes);
    }

    /**
     * Gives the log another lineage (R13). Durable on return, and atomic in a crash.
     *
     * @throws IllegalStateException if the log was opened for reading only
     * @throws IllegalArgumentException if the epoch is below {@link #highestEpoch} (R2)
     */
    public void changeLineage(UUID lineage, long highestEpoch) throws IOException {
        if (lock == null) {
            throw new IllegalStateException(directory + " was opened for reading only");
        }
        if (highestEpoch < state.highestEpoch()) {
            throw new IllegalArgumentException(
                    "epoch " + highestEpoch + " is below " + state.highestEpoch() + ", which was adopted before");
        }
        try (StateFile file = StateFile.open(Disk.REAL, new LogDirectory(Disk.REAL, directory).log())) {
            file.save(file.state().next(lineage, highestEpoch, state.mark()));
        }
        LogPlace.remove(new LogDirectory(Disk.REAL, directory).log()); // what a copy may lack is given up
    }

    @Override
    public void close() throws IOException {
        recovery.files.close();
        if (lock != null) {
            lock.close();
        }
    }
}
