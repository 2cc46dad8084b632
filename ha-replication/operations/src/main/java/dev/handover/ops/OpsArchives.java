package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.archive.ArchiveStatus;
import dev.handover.replication.HaNode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Shows since when each group can be restored. */
final class OpsArchives {
    private static final String KIND = "archives";
    private static final Duration LATE = Duration.ofMinutes(1);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private OpsArchives() {}

    /** Returns one item for each group that this node archives. */
    static List<OpsItem> items(HaNode node, Instant now) {
        return node.groups().stream()
                .map(group -> node.archiveStatus(group)
                        .map(status -> OpsSites.follows(node, group) ? paused(group) : item(status, now))
                        .orElse(null))
                .filter(Objects::nonNull)
                .toList();
    }

    private static OpsItem paused(GroupId group) {
        return new OpsItem(KIND, group.value(), OpsLevel.OK, "not written while this site follows", new TreeMap<>());
    }

    static OpsItem item(ArchiveStatus status, Instant now) {
        SortedMap<String, Double> figures = new TreeMap<>();
        Long behind = status.behind();
        if (behind != null) {
            figures.put("entries behind", behind.doubleValue());
        }
        if (status.damaged() > 0) {
            figures.put("objects damaged", (double) status.damaged());
        }
        Instant since = status.restorableSince();
        Instant until = status.completeUntil();
        boolean late = until == null || until.isBefore(now.minus(LATE));
        String unknown = status.problem().isEmpty() ? "not restorable yet" : "not known whether it is restorable";
        String state = since == null ? unknown : "restorable since " + TIME.format(since);
        if (since != null && until != null && late) {
            state += ", up to " + TIME.format(until);
        }
        boolean good = since != null && !late && status.problem().isEmpty();
        return new OpsItem(
                KIND,
                status.group().value(),
                good ? OpsLevel.OK : OpsLevel.WARN,
                status.problem().isEmpty() ? state : state + ": " + status.problem(),
                figures);
    }
}
