package dev.handover.replication.internal.recover;

import dev.handover.Configuration;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterFolder;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.internal.Environment;
import dev.handover.replication.database.DatabaseStore;
import dev.handover.replication.database.internal.DatabaseIdentity;
import dev.handover.replication.database.internal.DatabaseOrigin;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.recovery.internal.Succession;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whose archive a recovery of data directories reads, and gives a lost store its records back (D10). Blocks;
 * not thread-safe.
 */
final class ArchivedRecords {
    private static final String DECISIONS = "pauses, job runs, the wanted version and skipped entries";

    private final Environment environment;
    private final ConfigurationStore store;
    private final Set<String> warnings;
    private Map<UUID, Set<UUID>> owners = Map.of();
    private @Nullable ClusterHistory stored;
    private @Nullable ClusterBackup backup;
    /** Whether the operator has chosen histories of another cluster, whose decisions do not apply here. */
    private boolean isCopy;

    private boolean isLost;

    ArchivedRecords(Environment environment, ConfigurationStore store, Set<String> warnings) {
        this.environment = environment;
        this.store = store;
        this.warnings = warnings;
    }

    /**
     * Reads the backup.
     *
     * @param known the histories in the store and the directories
     * @param archived those that the archive would restore
     * @param chosen those that the operator has named
     * @throws RefusalException if the archive is another cluster's, and none of its histories is chosen
     */
    void read(ClusterFolder folder, List<UUID> known, List<UUID> archived, List<UUID> chosen) throws IOException {
        ClusterFolder.Content content =
                folder.read(reason -> warnings.add("a backup of the records is left out: " + reason));
        owners = folder.owners();
        byte[] record = content(ClusterHistory.RECORD);
        stored = record == null ? null : ClusterHistory.decode(record);
        ArchiveOwnership ownership = new ArchiveOwnership(stored, content, owners);
        if (ownership.hasPresentId() || ownership.endsWithPreviousId()) {
            backup = ownership.ownBackup().orElse(null);
            return;
        }
        backup = Stream.of(chosen, known, archived)
                .flatMap(lineages -> ownership.ownerOf(lineages).stream())
                .findFirst()
                .orElse(content.backups().size() == 1 ? content.backups().get(0) : null);
        ClusterHistory other = backup == null ? null : backup.history();
        boolean hasState = !known.isEmpty() && !archived.isEmpty();
        boolean sharesHistory = Stream.concat(archived.stream(), owners.keySet().stream())
                .anyMatch(one -> known.stream().anyMatch(lineage -> Succession.isRelated(one, lineage)));
        boolean hasOtherName = other != null
                && store instanceof DatabaseStore database
                && !other.name().equals(database.cluster());
        isCopy = ownership.withoutCommonId(sharesHistory, hasState, hasOtherName) == ArchiveOrigin.Kind.COPY;
        if (isCopy && archived.stream().noneMatch(chosen::contains)) {
            throw refusal(other, archived);
        }
    }

    private boolean isOwner(ClusterBackup one, UUID lineage) {
        return owners.getOrDefault(lineage, Set.of()).stream().anyMatch(one.history()::includes);
    }

    private static RefusalException refusal(@Nullable ClusterHistory other, List<UUID> archived) {
        return new RefusalException("the archive is not that of this cluster"
                + (other == null ? "" : ". It belongs to the " + OriginCheck.described(other))
                + ". Check --archive and --cluster, or recover with --archive none"
                + (archived.isEmpty()
                        ? ""
                        : ". Only to continue with the archived state, add --lineage "
                                + archived.stream().map(UUID::toString).collect(Collectors.joining(",")))
                + ". Nothing was changed");
    }

    /**
     * Decides whether the store gets the archived records. One that has its identity keeps its own, which may be newer.
     *
     * @param storeIsOld whether the groups show that the store lacks changes
     */
    void compare(boolean storeIsOld) throws IOException {
        ClusterBackup found = isCopy ? null : backup;
        boolean hasOnlyElections =
                owners.entrySet().stream().allMatch(mark -> mark.getValue().contains(mark.getKey()));
        isLost = found != null && stored == null && (storeIsOld || hasOnlyElections);
        if (storeIsOld && found == null) {
            warnings.add("no backup of this cluster's records was found, so " + DECISIONS
                    + " may be old or missing. Start only the wanted version, and repeat these decisions");
        } else if (storeIsOld && found != null && !isLost) {
            Set<String> names = differing(found).keySet();
            if (!names.isEmpty()) {
                warnings.add("the store keeps its records, but the backup of " + found.at() + " has other values of "
                        + names.stream().limit(10).toList() + (names.size() > 10 ? " and more" : "")
                        + ". Check pauses and the wanted version, or recover with an empty store to get the backup's");
            }
        }
    }

    /** Returns whether the store has lost records that the archive has. */
    boolean isLost() {
        return isLost;
    }

    /** Returns where the lost records come from, in words. */
    String source() {
        ClusterBackup found = Objects.requireNonNull(backup, "backup");
        return "The " + DECISIONS + " come from the backup of " + found.at() + ", of the "
                + OriginCheck.described(found.history()) + ".";
    }

    /** Writes the lost records. The identity is last, so that a repeated command continues an interrupted one. */
    void restore() throws IOException {
        ClusterBackup found = Objects.requireNonNull(backup, "backup");
        for (Map.Entry<String, byte[]> record : differing(found).entrySet()) {
            Waits.put(store, record.getKey(), record.getValue());
        }
        DatabaseIdentity here = store instanceof DatabaseStore database
                ? Waits.answer(store, new DatabaseOrigin(DatabaseRegisters.of(database)).identity())
                : DatabaseIdentity.UNKNOWN;
        Instant founded = Collections.max(List.of(environment.now(), found.at()));
        Waits.put(
                store,
                ClusterHistory.RECORD,
                found.history()
                        .continuedAs(environment.randomUuid(), founded, here)
                        .encode());
    }

    /** Leaves out the notes of removed groups, which would let a group start empty. */
    private Map<String, byte[]> differing(ClusterBackup found) throws IOException {
        Map<String, byte[]> records = new TreeMap<>();
        for (Map.Entry<String, ClusterBackup.Value> record : found.records().entrySet()) {
            String name = record.getKey();
            if (!name.equals(ClusterHistory.RECORD)
                    && !name.startsWith(RecordRecovery.REMOVED)
                    && !name.startsWith(RecordRecovery.SKIPPED)
                    && !Arrays.equals(content(name), record.getValue().content())) {
                records.put(name, record.getValue().content());
            }
        }
        return records;
    }

    /** Stores the archived skips of entries that a group's source has, and returns whether there are any. */
    boolean restoreSkips(GroupPlan plan) throws IOException {
        ClusterBackup found = backup;
        Copy source = plan.source();
        String name = SkippedEntries.recordName(plan.group());
        ClusterBackup.Value archived = found == null ? null : found.records().get(name);
        if (found == null
                || archived == null
                || owners.keySet().stream()
                        .noneMatch(lineage ->
                                Succession.isRelated(lineage, source.lineage()) && isOwner(found, lineage))) {
            return false;
        }
        Set<String> skips = new TreeSet<>(RecordRecovery.skips(RecordRecovery.text(archived.content())));
        Configuration base = plan.stored().configuration();
        if (base != null && Succession.isRelated(base.lineage(), source.lineage())) {
            skips.addAll(Waits.answer(store, SkippedEntries.read(store, plan.group(), base))
                    .list());
        }
        skips.removeIf(
                entry -> { // the new history gives these indexes to other entries
                    String[] parts = entry.split("@", -1);
                    return Long.parseLong(parts[0]) > source.lastIndex()
                            || Long.parseLong(parts[1]) > source.lastEpoch();
                });
        Waits.put(store, name, RecordRecovery.recordOf(List.copyOf(skips)));
        return !skips.isEmpty();
    }

    private byte @Nullable [] content(String name) throws IOException {
        return Waits.answer(store, store.records().read(name))
                .map(VersionedRecord::content)
                .orElse(null);
    }
}
