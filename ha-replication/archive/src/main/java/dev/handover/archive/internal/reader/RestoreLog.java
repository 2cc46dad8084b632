package dev.handover.archive.internal.reader;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.StorageOptions;
import dev.handover.replication.storage.internal.SegmentedLog;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Builds the log of a replica from a snapshot in an archive and the entries after it, under a new history. Blocks; not
 * thread-safe.
 */
public final class RestoreLog {
    private static final Logger LOG = Loggers.of(RestoreLog.class);
    private static final int BATCH_ENTRIES = 4096;
    private static final int BATCH_BYTES = 1 << 20;
    /**
     * Number of bytes after which the log is synced. It limits how much is left in the page cache for the last sync.
     */
    private static final long SYNC_BYTES = 64L << 20;

    private final RestoreObjects objects;
    private final RestoreMeter meter;
    private final RestorePoint point;
    private final UUID lineage;
    private final long epoch;
    private int featureLevel = 1;
    private SnapshotPosition base = SnapshotPosition.NONE;

    /**
     * Creates the log builder for one restore.
     *
     * @param lineage the new history
     * @param epoch highest epoch that the replica is to know
     */
    public RestoreLog(RestoreObjects objects, RestoreMeter meter, RestorePoint point, UUID lineage, long epoch) {
        this.objects = objects;
        this.meter = meter;
        this.point = point;
        this.lineage = lineage;
        this.epoch = epoch;
    }

    /** Returns the highest feature level that the restored data needs, as far as its snapshot says. */
    public int featureLevel() {
        return featureLevel;
    }

    /** Builds the log. It is durable on return. */
    public ReplicaId make(Path directory, GroupId group, NodeId node) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(directory, group, node, StorageOptions.defaults())) {
            log.writeSnapshotsAtFullSpeed();
            log.saveState(lineage, epoch);
            long installed = installSnapshot(log);
            meter.restored(installed);
            meter.expect(bytes(point.history(), installed + 1, point.index()));
            append(log, installed + 1);
            log.force();
            log.seal();
            log.endInOrder();
            meter.done();
            return new ReplicaId(node, log.logId());
        }
    }

    /** Returns how many bytes have to be read for a state, according to the list of objects. */
    public static long bytes(RestorePoint point) {
        List<Stored> snapshots = snapshots(point);
        Stored snapshot = snapshots.isEmpty() ? null : snapshots.get(0);
        return snapshot == null
                ? bytes(point.history(), 1, point.index())
                : snapshot.bytes() + bytes(point.history(), snapshot.name().first() + 1, point.index());
    }

    private static long bytes(ArchiveHistory history, long first, long last) {
        return history.cover(first, last).stream()
                .flatMap(List::stream)
                .mapToLong(Stored::bytes)
                .sum();
    }

    /** Returns the snapshots from which the state can be reached, newest first. */
    static List<Stored> snapshots(RestorePoint point) {
        List<Stored> usable = new ArrayList<>();
        for (Stored snapshot : point.history()
                .snapshots()
                .headMap(point.index(), !point.replayed())
                .descendingMap()
                .values()) {
            long index = snapshot.name().first();
            if (index == point.index() || point.history().coveredTo(index + 1) >= point.index()) {
                usable.add(snapshot);
            }
        }
        return usable;
    }

    /** Installs the newest readable snapshot and returns its index; 0 if the log begins at its first entry. */
    private long installSnapshot(SegmentedLog log) throws IOException {
        IOException failure = null;
        for (Stored snapshot : snapshots(point)) {
            long index = snapshot.name().first();
            meter.restored(index);
            meter.expect(snapshot.bytes() + bytes(point.history(), index + 1, point.index()));
            try {
                SnapshotInfo installed = copy(log, snapshot);
                log.reset(installed);
                base = installed.position();
                featureLevel = installed.featureLevel();
                return index;
            } catch (DamagedObjectException | NoSuchFileException e) {
                LOG.warn("An older snapshot is used than {}, and more of the log: {}", snapshot.name(), e.getMessage());
                failure = e;
            }
        }
        if (failure != null && point.history().coveredTo(1) < point.index()) {
            throw new RestoreFailedException(
                    "no snapshot can be read from which the state after entry " + point.index() + " can be reached: "
                            + failure.getMessage(),
                    failure);
        }
        return 0;
    }

    private SnapshotInfo copy(SegmentedLog log, Stored snapshot) throws IOException {
        for (int failures = 1; ; failures++) {
            try (ObjectReader in = objects.open(snapshot)) {
                SnapshotInfo archived = in.header().snapshot();
                if (archived == null) {
                    throw new DamagedObjectException(snapshot.name().toString(), "it has no snapshot");
                }
                return copy(log, in, archived);
            } catch (RestoreFailedException | NoSuchFileException e) {
                throw e;
            } catch (DamagedObjectException e) { // the damage may have occurred in transit
                if (failures > 1) {
                    throw e;
                }
            } catch (IOException e) {
                objects.retries().pauseAfter(failures, e);
            }
        }
    }

    private SnapshotInfo copy(SegmentedLog log, ObjectReader in, SnapshotInfo archived) throws IOException {
        SnapshotInfo wanted = new SnapshotInfo(
                archived.id(),
                archived.position(),
                lineage,
                null,
                archived.featureLevel(),
                archived.createdAtMillis(),
                archived.bytes(),
                archived.contentChecksum());
        try (SnapshotSink sink = log.snapshots().receive(wanted)) {
            in.skipNBytes(sink.position()); // continue after a lost connection
            byte[] buffer = new byte[256 << 10];
            for (int count = in.read(buffer, 0, buffer.length); count >= 0; count = in.read(buffer, 0, buffer.length)) {
                if (count > wanted.bytes() - sink.position()) {
                    throw new DamagedObjectException(
                            in.header().encode().name().toString(),
                            "it has more than the " + wanted.bytes() + " bytes that its header says");
                }
                sink.write(ByteBuffer.wrap(buffer, 0, count));
            }
            return sink.commit();
        }
    }

    private void append(SegmentedLog log, long first) throws IOException {
        List<LogEntry> batch = new ArrayList<>();
        long bytes = 0;
        long unsynced = 0;
        try (RestoreEntries entries = new RestoreEntries(objects, point.history(), first, point.index())) {
            entries.follow(base);
            for (@Nullable LogEntry entry = entries.next(); entry != null; entry = entries.next()) {
                batch.add(entry);
                bytes += entry.size();
                if (batch.size() >= BATCH_ENTRIES || bytes >= BATCH_BYTES) {
                    log.append(batch);
                    meter.restored(entry.index());
                    unsynced += bytes;
                    batch.clear();
                    bytes = 0;
                }
                if (unsynced >= SYNC_BYTES) {
                    log.force();
                    unsynced = 0;
                }
            }
            log.append(batch);
            meter.restored(point.index());
        }
    }
}
