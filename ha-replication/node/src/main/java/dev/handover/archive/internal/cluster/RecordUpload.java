package dev.handover.archive.internal.cluster;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.cluster.ClusterBackup.Value;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseIdentity;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterRecords;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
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

    private static final String SKIPPED = "skipped:";

    private record Known(long stamp, Value value) {}

    private final ConfigurationStore store;
    private final String clusterName;
    private final boolean isDisposable;
    private final Environment environment;
    private final ArchiveSettings settings;
    private final NodeId node;
    private final Set<List<UUID>> marked = new HashSet<>();
    private final Set<ArchiveName> ownCopies = new HashSet<>();
    private SortedMap<String, Known> known = new TreeMap<>();
    private Set<String> lastNames = Set.of();
    private boolean isStored;
    private boolean isIdentified;
    private long lastPeriodNanos;
    /** The histories that were all archived when the period was last noted. */
    private Map<GroupId, UUID> notedHistories = Map.of();

    private volatile CompletableFuture<?> awaited = CompletableFuture.completedFuture(true);
    private volatile boolean isCancelled;

    public RecordUpload(
            Environment environment,
            ConfigurationStore store,
            String cluster,
            ArchiveSettings settings,
            NodeId node,
            boolean isDisposable) {
        this.store = store;
        this.settings = settings;
        this.node = node;
        this.environment = environment;
        this.isDisposable = isDisposable;
        clusterName = store instanceof DatabaseStore database ? database.cluster() : cluster;
        lastPeriodNanos = environment.nanoTime() - PERIOD_NANOS;
    }

    /**
     * Stores a backup if a record has changed.
     *
     * @param histories the present history of each group with state
     * @param isLast whether the node stops. It then stores one in any case
     */
    public void run(ArchiveStore archive, SortedMap<GroupId, UUID> histories, boolean isLast) throws IOException {
        ClusterFolder folder = new ClusterFolder(archive, settings.keys());
        if (!isIdentified || !known.containsKey(ClusterHistory.RECORD)) {
            identify(folder, !histories.isEmpty() && (isDisposable || !isIdentified));
            isIdentified = true;
        }
        ClusterBackup backup = backup(store instanceof DatabaseStore database ? readChanged(database) : readAll());
        UUID cluster = backup.history().id();
        if (!isStored || isLast) {
            folder.store(backup, environment, node, settings.retention(), ownCopies);
            isStored = true;
        }
        for (UUID lineage : histories.isEmpty() ? List.of(cluster) : histories.values()) {
            if (!marked.contains(List.of(cluster, lineage))) {
                folder.mark(cluster, lineage);
                marked.add(List.of(cluster, lineage));
            }
        }
        long pause = histories.equals(notedHistories) ? PERIOD_NANOS : PERIOD_SOON_NANOS;
        if (!isLast && isDisposable && !histories.isEmpty() && environment.nanoTime() - lastPeriodNanos >= pause) {
            lastPeriodNanos = environment.nanoTime();
            notedHistories = Map.of();
            notePeriod(archive, folder.owners(), backup.history(), histories);
        }
    }

    /** Ends the wait for the store, and all later ones. Any thread. */
    public void cancel() {
        isCancelled = true;
        awaited.completeExceptionally(new IOException("the node is closed"));
    }

    /**
     * Elections begin on a lost store, too. A new identity would then hide the backup from a recovery.
     *
     * @param isStoreIntact whether a group with state shows that the store was not lost
     */
    private void identify(ClusterFolder folder, boolean isStoreIntact) throws IOException {
        Optional<VersionedRecord> stored = answer(store.records().read(ClusterHistory.RECORD));
        DatabaseIdentity here = store instanceof DatabaseStore database
                ? answer(new DatabaseOrigin(DatabaseRegisters.of(database)).identity())
                : DatabaseIdentity.UNKNOWN;
        ClusterHistory before =
                stored.isEmpty() ? null : ClusterHistory.decode(stored.get().content());
        if (before != null && !before.database().differsFrom(here)) {
            return;
        } else if (before == null && !isStoreIntact && folder.hasBackup()) {
            throw new IOException("the archive has records that the configuration store does not know. If the store"
                    + " was lost, stop all nodes and run 'ha-admin recover' with --archive. Otherwise give this cluster"
                    + " its own directory or prefix");
        }
        Instant now = store instanceof DatabaseStore
                ? Instant.ofEpochMilli(answer(store.records().clockMillis()))
                : environment.now();
        ClusterHistory next = before == null
                ? ClusterHistory.first(environment.randomUuid(), clusterName, now, here)
                : before.continuedAs(environment.randomUuid(), now, here);
        replace(ClusterHistory.RECORD, stored, next.encode());
    }

    /** Reads the records of a store that cannot list their changes, and returns the time. */
    private long readAll() throws IOException {
        long now = environment.currentTimeMillis();
        Set<String> names = new TreeSet<>(known.keySet());
        answer(store.records().names()).stream().filter(ClusterBackup::includes).forEach(names::add);
        SortedMap<String, Known> next = new TreeMap<>();
        for (String name : names) {
            VersionedRecord record = answer(store.records().read(name)).orElse(null);
            Known before = known.get(name);
            if (record != null && before != null && Arrays.equals(record.content(), before.value.content())) {
                next.put(name, before);
            } else if (record != null) {
                next.put(name, new Known(record.version(), new Value(now, record.content())));
                isStored = false;
            }
        }
        known = next;
        return now;
    }

    /**
     * Reads the changed records, and returns the time. A missing record is read, too: after a rollback of the database,
     * that waits until it is written back.
     */
    private long readChanged(DatabaseStore database) throws IOException {
        StoreTable.Snapshot listed = answer(DatabaseRegisters.of(database).list(RegisterRecords.PREFIX));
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
                reads.put(name, DatabaseRegisters.of(database).read(RegisterRecords.PREFIX + name));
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
        return listed.nowMillis();
    }

    private ClusterBackup backup(long millis) throws IOException {
        SortedMap<String, Value> records = new TreeMap<>();
        for (Map.Entry<String, Known> record : known.entrySet()) {
            if (isInEffect(record.getKey())) {
                records.put(record.getKey(), record.getValue().value);
            }
        }
        isStored &= records.keySet().equals(lastNames);
        lastNames = records.keySet();
        return ClusterBackup.of(Instant.ofEpochMilli(millis), records);
    }

    /**
     * Skipped entries can be left from a group that has begun again. Only the restore of disposable groups notices
     * that, because it reads their logs.
     */
    private boolean isInEffect(String name) throws IOException {
        return isDisposable
                || !name.startsWith(SKIPPED)
                || answer(store.read(GroupId.of(name.substring(SKIPPED.length()))))
                        .map(found -> FeatureLevels.hasSkippedEntries(
                                found.configuration().featureLevel()))
                        .orElse(true);
    }

    private void notePeriod(
            ArchiveStore archive, Map<UUID, Set<UUID>> owners, ClusterHistory cluster, Map<GroupId, UUID> histories)
            throws IOException {
        List<BackupPeriod.Start> starts = new ArrayList<>();
        boolean isKnown = true;
        for (GroupId group : answer(store.groups())) { // also those that still wait for a leader
            UUID present = histories.get(group);
            List<ArchiveHistory> own = ArchiveHistory.list(archive, group).stream()
                    .filter(one -> !cluster.disowns(owners.getOrDefault(one.lineage(), Set.of())))
                    .filter(one -> !one.ranges().isEmpty())
                    .toList();
            // Until a new history is archived, as after a crash, the earlier ones give the period.
            int index = present == null
                    ? 0
                    : own.stream().map(ArchiveHistory::lineage).toList().indexOf(present);
            isKnown &= index >= 0;
            BackupPeriod.start(archive, own.subList(Math.max(0, index), own.size()))
                    .ifPresent(starts::add);
        }
        answer(BackupNotes.change(store.records(), notes -> notes.withSince(BackupPeriod.since(starts))));
        if (isKnown) {
            notedHistories = histories;
        }
    }

    private void replace(String name, Optional<VersionedRecord> stored, byte[] content) throws IOException {
        int version = stored.map(VersionedRecord::version).orElse(RecordStore.NOT_EXISTING);
        if (!(answer(store.records().compareAndSet(name, version, content)) instanceof RecordOutcome.Applied)) {
            throw new IOException("the store has not confirmed the record " + name);
        }
    }

    private <T> T answer(CompletableFuture<T> future) throws IOException {
        CompletableFuture<T> own = future.copy();
        awaited = own;
        if (isCancelled) {
            cancel();
        }
        return Answers.await(environment, own);
    }
}
