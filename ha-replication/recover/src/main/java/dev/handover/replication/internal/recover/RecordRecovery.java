package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.archive.internal.cluster.ClusterBackup;
import dev.handover.archive.internal.cluster.ClusterHistory;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.recovery.internal.GroupRemoval;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.register.internal.RegisterRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Chooses the records of a restored cluster (D10). They do not go back in time with the groups. Blocks. */
final class RecordRecovery {
    static final String REMOVED = "forgotten:";
    private static final Pattern REMOVED_EPOCH = Pattern.compile("(?m)^epoch=([0-9]{1,18})$");
    static final String SKIPPED = "skipped:";

    private final RestoreSources sources;
    private final ArchiveOrigin origin;

    RecordRecovery(RestoreSources sources, ArchiveOrigin origin) {
        this.sources = sources;
        this.origin = origin;
    }

    /** Returns the records of which the backup has a later value than the database. */
    SortedMap<String, byte[]> lost() throws IOException {
        SortedMap<String, byte[]> lost = new TreeMap<>();
        ClusterBackup backup = origin.backup();
        if (backup == null || origin.kind() == ArchiveOrigin.Kind.COPY) {
            return lost;
        }
        Map<String, Row> rows = sources.answer(
                        DatabaseRegisters.of(sources.store).list(RegisterRecords.PREFIX))
                .rows();
        for (Map.Entry<String, ClusterBackup.Value> record : backup.records().entrySet()) {
            String name = record.getKey();
            Row row = rows.get(RegisterRecords.PREFIX + name);
            // An instance that was started on the lost database has written records without the decisions.
            boolean isLater = row == null
                    || origin.kind() == ArchiveOrigin.Kind.LOST
                    || row.writtenMillis() < record.getValue().writtenMillis();
            if (isLater
                    && isTakenAsItIs(name)
                    && !Arrays.equals(
                            sources.record(name).content(), record.getValue().content())) {
                lost.put(name, record.getValue().content());
            }
        }
        return lost;
    }

    /** The note of a group that has begun again would let it start empty. */
    private boolean isTakenAsItIs(String name) throws IOException {
        return name.startsWith(REMOVED)
                ? isRemoved(GroupId.of(name.substring(REMOVED.length())))
                : !name.equals(ClusterHistory.RECORD) && !name.startsWith(SKIPPED);
    }

    /** Returns whether an operator has removed a group that the database does not have, and it has not begun again. */
    boolean isRemoved(GroupId group) throws IOException {
        String note = origin.kind() == ArchiveOrigin.Kind.COPY
                ? ""
                : text(sources.record(REMOVED + group).content());
        Matcher epoch = REMOVED_EPOCH.matcher(note + archived(REMOVED + group));
        long first = 0;
        while (epoch.find()) {
            first = Math.max(first, Long.parseLong(epoch.group(1)));
        }
        if (first == 0) { // preview 3 noted none
            return sources.answer(GroupRemoval.wasCarriedOut(sources.store, group));
        }
        long next = first;
        return origin.own(sources.histories(group)).stream().allMatch(history -> history.epoch() < next);
    }

    /** Returns the entries that the database has the group skip, each as {@code INDEX@EPOCH}. */
    List<String> storedSkips(GroupId group) throws IOException {
        return skips(text(sources.record(SkippedEntries.recordName(group)).content()));
    }

    /** Returns the entries that were skipped in any history of the archive's cluster. */
    Set<String> knownSkips(GroupId group) throws IOException {
        Set<String> known = new HashSet<>(skips(archived(SkippedEntries.recordName(group))));
        origin.restores().forEach(restore -> restore.change(group).ifPresent(change -> known.addAll(change.skipped())));
        if (origin.kind() == ArchiveOrigin.Kind.OWN) {
            known.addAll(storedSkips(group));
        }
        return known;
    }

    /** Returns the content of the record that {@link SkippedEntries} reads. */
    static byte[] recordOf(List<String> skips) {
        return skips.stream()
                .map(entry -> entry + "\n")
                .collect(Collectors.joining("", "format=1\n", ""))
                .getBytes(StandardCharsets.US_ASCII);
    }

    static List<String> skips(String record) {
        return record.lines().filter(line -> line.matches("[0-9]+@[0-9]+")).toList();
    }

    private String archived(String name) {
        ClusterBackup backup = origin.backup();
        ClusterBackup.Value value = backup == null ? null : backup.records().get(name);
        return value == null ? "" : text(value.content());
    }

    static String text(byte @Nullable [] content) {
        return content == null ? "" : new String(content, StandardCharsets.US_ASCII);
    }
}
