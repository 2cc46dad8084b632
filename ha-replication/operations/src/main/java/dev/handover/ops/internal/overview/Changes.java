package dev.handover.ops.internal.overview;

import dev.handover.NodeId;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.incident.IncidentMerge;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The table {@code changes}: releases, failures and operators' actions of the whole cluster. */
public final class Changes {
    public static final String TABLE = "changes";

    /** Each kind has its own limit, so that failed runs do not hide the release that caused them. */
    private static final int MAX_PER_KIND = 20;

    private static final String FAILOVER = "failover";

    private Changes() {}

    static Row change(Instant at, String level, String kind, String text) {
        return new Row(TABLE)
                .with("at", at)
                .with("level", level)
                .with("kind", kind)
                .with("text", text);
    }

    /** Returns an outage that lasts. Its incident can be stored only afterwards. */
    public static Row storeAway(Instant since, String store) {
        return change(since, "bad", "incident", store + " stopped answering");
    }

    /**
     * Returns one change for each kind of trouble and subject in each incident. It lasts from the first beginning to
     * the last end, whichever node or group had them. Roll-backs are listed as releases.
     */
    public static List<Row> of(List<Incident> incidents, Function<NodeId, String> hosts, String store) {
        List<Row> rows = new ArrayList<>();
        for (Incident incident : incidents) {
            incident.troubles().stream()
                    .filter(trouble -> trouble.kind() != Trouble.Kind.ROLLED_BACK)
                    .collect(Collectors.groupingBy(
                            trouble -> List.of(
                                    isFailover(trouble) ? FAILOVER : trouble.kind(), subject(trouble, NodeId::value)),
                            LinkedHashMap::new,
                            Collectors.toList()))
                    .values()
                    .forEach(alike -> rows.add(change(alike, hosts, store)));
        }
        return rows;
    }

    /** @param alike in the order in which they began */
    private static Row change(List<Trouble> alike, Function<NodeId, String> hosts, String store) {
        Trouble first = alike.get(0);
        Instant end = IncidentMerge.incident("", alike, List.of()).closed();
        String title = alike.stream()
                .map(Trouble::kind)
                .distinct()
                .sorted()
                .map(kind -> kind == Trouble.Kind.STORE ? store + " did not answer" : kind.title())
                .collect(Collectors.joining(", "));
        String subject = subject(first, hosts);
        return change(
                        first.from(),
                        end == null ? "bad" : "warn",
                        isFailover(first) ? FAILOVER : "incident",
                        title + (subject.isEmpty() ? "" : ": " + subject))
                .with("millis", end == null ? null : Duration.between(first.from(), end));
    }

    private static boolean isFailover(Trouble trouble) {
        return trouble.kind() == Trouble.Kind.LEADER_LOST || trouble.kind() == Trouble.Kind.COLOUR_LOST;
    }

    private static String subject(Trouble trouble, Function<NodeId, String> hosts) {
        return switch (trouble.kind()) {
            case STORE -> "";
            case BREAKER, BUDGET -> trouble.subject();
            default -> trouble.about() == null ? trouble.subject() : hosts.apply(trouble.about());
        };
    }

    /** Returns the start of each running version, which is all that shows a release without colours. */
    public static List<Row> ofVersions(List<Row> instances) {
        Map<String, Long> starts = new TreeMap<>();
        instances.stream()
                .filter(one -> one.has("version") && one.has("started"))
                .forEach(one -> starts.merge(one.text("version"), one.number("started"), Math::min));
        return starts.entrySet().stream()
                .map(start -> change(
                        Instant.ofEpochMilli(start.getValue()),
                        "ok",
                        "start",
                        "the oldest running instance of version " + start.getKey() + " started"))
                .toList();
    }

    /** Returns the rows with their changes at the end: each once, the newest first, and limited in number. */
    public static List<Row> ordered(List<Row> rows) {
        List<Row> all = new ArrayList<>(rows);
        all.removeIf(row -> row.table().equals(TABLE));
        Map<String, Integer> counts = new HashMap<>();
        for (Row change : newestFirst(Row.select(rows, TABLE))) {
            if (counts.merge(change.text("kind"), 1, Integer::sum) <= MAX_PER_KIND) {
                all.add(change);
            }
        }
        return all;
    }

    private static List<Row> newestFirst(List<Row> changes) {
        return changes.stream()
                .distinct()
                .sorted(Comparator.comparingLong(row -> -row.number("at")))
                .toList();
    }
}
