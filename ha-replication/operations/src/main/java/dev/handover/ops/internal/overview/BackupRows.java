package dev.handover.ops.internal.overview;

import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.internal.cluster.BackupPeriod;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The table {@code backup}, whose only row has the period to which all archived groups can be restored. */
public final class BackupRows {
    private BackupRows() {}

    /**
     * @param place the archive, as {@code ha-admin} takes it
     * @param noted the oldest time that earlier histories reach, too; null if it is not known
     */
    public static List<Row> of(List<ArchiveStatus> archives, String place, @Nullable Instant noted) {
        if (archives.isEmpty()) {
            return List.of();
        }
        Row row = new Row("backup")
                .with("place", place.startsWith("(") ? "" : place)
                .with("newestOnly", place.startsWith("(table ") ? true : null);
        List<BackupPeriod.Start> starts = archives.stream()
                .flatMap(one -> Stream.ofNullable(one.restorableSince())
                        .map(at -> new BackupPeriod.Start(at, one.fromBeginning())))
                .toList();
        Instant since = starts.size() == archives.size() ? BackupPeriod.since(starts) : null;
        List<Instant> ends = archives.stream()
                .flatMap(one -> Stream.ofNullable(one.completeUntil()))
                .toList();
        row.with("since", since != null && noted != null && noted.isBefore(since) ? noted : since);
        row.with("until", ends.size() == archives.size() ? Collections.min(ends) : null);
        archives.stream()
                .filter(one -> !one.problem().isEmpty())
                .findFirst()
                .ifPresent(one -> row.with("problem", "group " + one.group() + ": " + one.problem()));
        return List.of(row);
    }
}
