package dev.handover.archive.internal.cluster;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveKeys;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ReplacedStates;
import dev.handover.archive.internal.format.ArchiveHistory;
import dev.handover.archive.internal.format.ArchiveHistory.Stored;
import dev.handover.archive.internal.format.ArchiveName;
import dev.handover.archive.internal.format.DamagedObjectException;
import dev.handover.archive.internal.format.KeyRing;
import dev.handover.archive.internal.format.ObjectReader;
import dev.handover.archive.internal.format.ObjectWriter;
import dev.handover.archive.internal.reader.ArchiveVerification;
import dev.handover.archive.internal.reader.ArchiveVerification.Finding;
import dev.handover.archive.internal.reader.ArchiveVerification.Problem;
import dev.handover.archive.internal.reader.ArchiveVerification.Report;
import dev.handover.internal.Environment;
import dev.handover.replication.protocol.internal.FeatureLevels;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The folder of an archive that belongs to no group. Blocks; any thread.
 *
 * <pre>
 * _cluster/records/CLUSTER/snapshot/NUMBER.0.TIME.ID   a {@link ClusterBackup}, stored like a snapshot
 * _cluster/histories/CLUSTER.LINEAGE                   empty; says that this history is that cluster's
 * _cluster/histories/CLUSTER.CLUSTER                   empty; the mark of a cluster without state
 * </pre>
 */
public final class ClusterFolder {
    private static final GroupId RECORDS = GroupId.of("records");
    private static final String FOLDER = "_cluster/";
    private static final String HISTORIES = "histories/";
    private static final String ID = "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})";
    private static final Pattern MARK = Pattern.compile(HISTORIES + ID + "\\." + ID);
    private static final Comparator<Stored> NEWEST_FIRST = Comparator.comparingLong(
                    (Stored one) -> one.name().first())
            .thenComparingLong(one -> one.name().timeMillis())
            .reversed();

    private final ArchiveStore folder;
    private final KeyRing keys;

    /** @param archive is not closed by this class */
    public ClusterFolder(ArchiveStore archive, ArchiveKeys keys) {
        folder = new ReplacedStates(archive, "cluster");
        this.keys = keys.internals();
    }

    /** Notes that a history of a group belongs to a cluster. */
    public void mark(UUID cluster, UUID lineage) throws IOException {
        folder.putIfAbsent(HISTORIES + cluster + "." + lineage, InputStream.nullInputStream());
    }

    /** Returns the clusters that have marked each history. */
    public Map<UUID, Set<UUID>> owners() throws IOException {
        Map<UUID, Set<UUID>> owners = new HashMap<>();
        for (ArchiveStore.Item item : ArchiveHistory.items(folder, HISTORIES, "")) {
            Matcher mark = MARK.matcher(item.name());
            if (mark.matches()) {
                owners.computeIfAbsent(UUID.fromString(mark.group(2)), any -> new HashSet<>())
                        .add(UUID.fromString(mark.group(1)));
            }
        }
        return owners;
    }

    /** Returns whether any cluster has stored its records here. */
    public boolean hasBackup() throws IOException {
        return !ArchiveHistory.list(folder, RECORDS).isEmpty();
    }

    /**
     * Stores a backup. The first of a cluster is stored twice, and the last two are always kept.
     *
     * <p>A process deletes its own earlier copies at once. Those of other processes stay for the retention after they
     * were replaced, because this process may have started on an old dump of the store.
     *
     * @param own the copies that this process has stored; is updated
     */
    void store(ClusterBackup backup, Environment environment, NodeId node, Duration retention, Set<ArchiveName> own)
            throws IOException {
        UUID cluster = backup.history().id();
        List<Stored> earlier = newestFirst(ArchiveHistory.list(folder, RECORDS, cluster));
        byte[] content = backup.encode();
        CRC32C checksum = new CRC32C();
        checksum.update(content);
        long number = earlier.isEmpty() ? 1 : earlier.get(0).name().first() + 1;
        long millis = backup.at().toEpochMilli();
        SnapshotInfo info = new SnapshotInfo(
                environment.randomUuid(),
                new SnapshotPosition(number, 0, millis),
                cluster,
                null,
                FeatureLevels.FIRST,
                millis,
                content.length,
                (int) checksum.getValue());
        ObjectWriter writer = new ObjectWriter(environment, folder, keys, RECORDS, cluster, node);
        own.add(writer.snapshot(info, null, new ByteArrayInputStream(content)).name());
        for (int i = 1; i < earlier.size(); i++) {
            ArchiveName old = earlier.get(i).name();
            long replacedMillis = earlier.get(i - 1).name().timeMillis();
            if (own.contains(old) || millis - replacedMillis > retention.toMillis()) {
                folder.delete(old.toString());
                own.remove(old);
            }
        }
        if (number == 1) {
            store(backup, environment, node, retention, own);
        }
    }

    /**
     * The last backups of an archive.
     *
     * @param times when each cluster has stored its last one
     * @param backups those that can be read, without the ones of clusters that another one continues
     */
    public record Content(Map<UUID, Instant> times, List<ClusterBackup> backups) {}

    /**
     * Reads the last backups, the newest first.
     *
     * @param warnings gets what is left out because it cannot be decrypted, or is damaged
     */
    public Content read(Consumer<String> warnings) throws IOException {
        List<List<Stored>> clusters = new ArrayList<>();
        ArchiveHistory.list(folder, RECORDS).forEach(cluster -> clusters.add(newestFirst(cluster)));
        clusters.sort(Comparator.comparingLong(objects -> -objects.get(0).name().timeMillis()));
        Map<UUID, Instant> times = new HashMap<>();
        List<ClusterBackup> backups = new ArrayList<>();
        for (List<Stored> objects : clusters) {
            UUID cluster = objects.get(0).name().lineage();
            Instant time = Instant.ofEpochMilli(objects.get(0).name().timeMillis());
            times.put(cluster, time);
            if (backups.stream()
                    .map(ClusterBackup::history)
                    .noneMatch(later -> later.includes(cluster) && !time.isAfter(later.founded()))) {
                backups.addAll(firstReadable(objects, warnings));
            }
        }
        return new Content(times, backups);
    }

    private List<ClusterBackup> firstReadable(List<Stored> objects, Consumer<String> warnings) throws IOException {
        for (Stored object : objects.subList(0, Math.min(2, objects.size()))) { // the others can be weeks old
            String name = object.name().toString();
            try (ObjectReader in = new ObjectReader(object.name(), folder.get(name), keys)) {
                String key = in.header().keyId();
                if (key.isEmpty() || keys.has(key)) {
                    return List.of(ClusterBackup.decode(in));
                }
                warnings.accept(keys.missing(name, key));
            } catch (DamagedObjectException | NoSuchFileException e) {
                warnings.accept(String.valueOf(e.getMessage()));
            }
        }
        return List.of();
    }

    /** Checks all backups. The report has neither objects nor problems if the whole folder is missing. */
    public static Report verify(ArchiveStore archive, ArchiveKeys keys) throws IOException {
        ClusterFolder cluster = new ClusterFolder(archive, keys);
        Report read = ArchiveVerification.verify(cluster.folder, keys, RECORDS, progress -> {});
        List<Problem> problems = new ArrayList<>();
        for (Problem problem : read.problems()) {
            if (problem.finding() == Finding.KEY) {
                if (read.undecrypted() == read.objects()) { // backups of former ids keep their retired keys
                    problems.add(problem);
                }
            } else if (problem.finding() != Finding.MISSING) { // there is no log between backups
                problems.add(new Problem(problem.finding(), FOLDER + problem.name(), problem.detail()));
            }
        }
        Set<UUID> ids = new TreeSet<>();
        cluster.owners().values().forEach(ids::addAll);
        for (UUID id : ids) { // a cluster has two backups before its first mark
            List<Stored> left = newestFirst(ArchiveHistory.list(cluster.folder, RECORDS, id));
            if (left.size() < 2
                    || left.get(0).name().first() > left.get(1).name().first() + 1) {
                problems.add(new Problem(
                        Finding.MISSING,
                        FOLDER + RECORDS + "/" + id,
                        left.isEmpty()
                                ? "no copy of this cluster's records is left"
                                : "one of the last two copies of the records is missing"));
            }
        }
        return new Report(read.objects(), read.bytes(), read.undecrypted(), problems, read.missingKeys());
    }

    private static List<Stored> newestFirst(ArchiveHistory cluster) {
        return cluster.all().stream().sorted(NEWEST_FIRST).toList();
    }
}
