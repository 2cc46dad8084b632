package dev.handover.ops.internal.overview;

import dev.handover.archive.ArchiveStatus;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The table {@code backup}, whose only row has the period to which all archived groups can be restored. */
public final class BackupRows {
    private BackupRows() {}

    /** @param place the archive, as {@code ha-admin} takes it */
    public static List<Row> of(List<ArchiveStatus> archives, String place) {
        if (archives.isEmpty()) {
            return List.of();
        }
        Row row = new Row("backup")
                .with("place", place.startsWith("(") ? "" : place)
                .with("newestOnly", place.startsWith("(table ") ? true : null);
        List<Instant> starts = archives.stream()
                .flatMap(one -> Stream.ofNullable(one.restorableSince()))
                .toList();
        List<Instant> ends = archives.stream()
                .flatMap(one -> Stream.ofNullable(one.completeUntil()))
                .toList();
        row.with("since", starts.size() == archives.size() ? Collections.max(starts) : null);
        row.with("until", ends.size() == archives.size() ? Collections.min(ends) : null);
        archives.stream()
                .filter(one -> !one.problem().isEmpty())
                .findFirst()
                .ifPresent(one -> row.with("problem", "group " + one.group() + ": " + one.problem()));
        return List.of(row);
    }
}
