package dev.handover.archive.internal.cluster;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.cluster.ClusterBackup.Value;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseIdentity;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.register.Register;
import dev.handover.replication.register.internal.RegisterRecords;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Gives a cluster its identity, and copies its records to an archive. Blocks; one thread at a time. */
public final class RecordUpload {
    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);
    /** The same while a history is not archived yet. */
    private static final long PERIOD_SOON_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Known(long stamp, Value value) {}

    private final DatabaseStore store;
    private final Environment environment;
    private final ArchiveKeys keys;
    private final NodeId node;
    private final Set<List<UUID>> marked = new HashSet<>();
    private SortedMap<String, Known> known = new TreeMap<>();
    private boolean isStored;
    private boolean isIdentified;
    private long nextPeriodNanos;

    public RecordUpload(DatabaseStore store, ArchiveKeys keys, NodeId node) {
        this.store = store;
        this.keys = keys;
        this.node = node;
        environment = store.environment();
        nextPeriodNanos = environment.nanoTime();
    }

    /**
     * Stores a backup if a record has changed.
     *
     * @param histories the present history of each group
     * @param isLast whether the node stops. It then stores one in any case
     */
    public void run(ArchiveStore archive, SortedMap<GroupId, UUID> histories, boolean isLast) throws IOException {
        if (!isIdentified || !known.containsKey(ClusterHistory.RECORD)) {
            identify();
            isIdentified = true;
        }
        ClusterBackup backup = read();
        ClusterFolder folder = new ClusterFolder(archive, keys);
        UUID cluster = backup.history().id();
        if (!isStored || isLast) {
            folder.store(backup, environment, node);
            isStored = true;
        }
        for (UUID lineage : histories.values()) {
            if (!marked.contains(List.of(cluster, lineage))) {
                folder.mark(cluster, lineage);
                marked.add(List.of(cluster, lineage));
            }
        }
        if (!isLast && environment.nanoTime() - nextPeriodNanos >= 0) {
            nextPeriodNanos = environment.nanoTime() + PERIOD_SOON_NANOS;
            notePeriod(archive, folder.owners(), backup.history(), histories);
        }
    }

    private void identify() throws IOException {
        Optional<VersionedRecord> stored = answer(store.records().read(ClusterHistory.RECORD));
        DatabaseIdentity here = answer(new DatabaseOrigin(store.registers()).identity());
        ClusterHistory before =
                stored.isEmpty() ? null : ClusterHistory.decode(stored.get().content());
        if (before != null && !before.database().differsFrom(here)) {
            return;
        }
        Instant now = Instant.ofEpochMilli(answer(store.records().clockMillis()));
        ClusterHistory next = before == null
                ? ClusterHistory.first(environment.randomUuid(), store.cluster(), now, here)
                : before.continuedAs(environment.randomUuid(), now, here);
        replace(ClusterHistory.RECORD, stored, next.encode());
    }

    /** A missing record is read, too: after a rollback of the database, that waits until it is written back. */
    private ClusterBackup read() throws IOException {
        StoreTable.Snapshot listed = answer(store.registers().list(RegisterRecords.PREFIX));
        Set<String> names = new TreeSet<>(known.keySet());
        listed.rows().values().stream()
                .filter(row -> !row.deleted() && row.name().startsWith(RegisterRecords.PREFIX))
                .map(row -> row.name().substring(RegisterRecords.PREFIX.length()))
                .filter(ClusterBackup::includes)
                .forEach(names::add);
        Map<String, CompletableFuture<Register>> reads = new TreeMap<>();
        SortedMap<String, Known> next = new TreeMap<>();
        for (String name : names) {
            Row row = listed.rows().get(RegisterRecords.PREFIX + name);
            Known before = known.get(name);
            if (row != null && before != null && row.stamp() == before.stamp) {
                next.put(name, before);
            } else {
                reads.put(name, store.registers().read(RegisterRecords.PREFIX + name));
            }
        }
        for (Map.Entry<String, CompletableFuture<Register>> read : reads.entrySet()) {
            Register register = answer(read.getValue());
            Row row = listed.rows().get(RegisterRecords.PREFIX + read.getKey());
            long millis = row != null && row.stamp() == register.change() ? row.writtenMillis() : listed.nowMillis();
            byte[] content = register.content();
            if (content != null) {
                next.put(read.getKey(), new Known(register.change(), new Value(millis, content)));
            }
        }
        isStored &= reads.isEmpty();
        known = next;
        SortedMap<String, Value> records = new TreeMap<>();
        next.forEach((name, record) -> records.put(name, record.value));
        return ClusterBackup.of(Instant.ofEpochMilli(listed.nowMillis()), records);
    }

    private void notePeriod(
            ArchiveStore archive, Map<UUID, Set<UUID>> owners, ClusterHistory cluster, Map<GroupId, UUID> histories)
            throws IOException {
        List<BackupPeriod.Start> starts = new ArrayList<>();
        for (Map.Entry<GroupId, UUID> present : histories.entrySet()) {
            BackupPeriod.Start start = BackupPeriod.start(
                    archive,
                    present.getKey(),
                    present.getValue(),
                    lineage -> !cluster.disowns(owners.getOrDefault(lineage, Set.of())));
            if (start != null) {
                starts.add(start);
            }
        }
        boolean isKnown = starts.size() == histories.size();
        answer(BackupNotes.change(
                store.records(), notes -> notes.withSince(isKnown ? BackupPeriod.since(starts) : null)));
        if (isKnown) {
            nextPeriodNanos = environment.nanoTime() + PERIOD_NANOS;
        }
    }

    private void replace(String name, Optional<VersionedRecord> stored, byte[] content) throws IOException {
        int version = stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
        if (!(answer(store.records().compareAndSet(name, version, content)) instanceof RecordOutcome.Applied)) {
            throw new IOException("the database has not confirmed the record " + name);
        }
    }

    private <T> T answer(CompletableFuture<T> future) throws IOException {
        return Answers.await(environment, future);
    }
}
