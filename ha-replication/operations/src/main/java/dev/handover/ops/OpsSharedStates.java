package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import dev.handover.shared.SharedStatus;
import dev.handover.shared.SharedStatus.LimitStatus;
import dev.handover.shared.SharedStatus.LockStatus;
import dev.handover.shared.SharedStatus.MapStatus;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the maps, locks, counters and rate limits of shared states. */
final class OpsSharedStates {
    private static final String KIND = "shared state";
    private static final int MAX_LINES = 20;
    private static final int MAX_CHARACTERS = 100;

    private OpsSharedStates() {}

    /** Returns the items of all groups that hold shared state. */
    static List<OpsItem> items(HaNode node) {
        List<OpsItem> items = new ArrayList<>();
        for (GroupId group : node.groups()) {
            SharedState.sample(node, group).ifPresent(status -> node.log(group)
                    .ifPresent(log -> items.addAll(items(status, Instant.ofEpochMilli(log.timeMillis())))));
        }
        return items;
    }

    /** Returns an item for each kind. That of the locks is there without any, so that it does not come and go. */
    static List<OpsItem> items(SharedStatus status, Instant now) {
        List<OpsItem> items = new ArrayList<>();
        items.add(maps(status));
        items.add(plain(
                status,
                "locks",
                status.totalLocks(),
                "held",
                status.locks().stream()
                        .sorted(Comparator.comparing(LockStatus::since))
                        .map(lock -> line(lock, now))));
        if (status.totalCounters() > 0) {
            items.add(plain(
                    status,
                    "counters",
                    status.totalCounters(),
                    "in use",
                    status.counters().stream().map(counter -> line(counter.name(), Amounts.count(counter.value())))));
        }
        if (status.totalLimits() > 0) {
            items.add(plain(
                    status,
                    "limits",
                    status.totalLimits(),
                    "in use",
                    status.limits().stream().map(OpsSharedStates::line)));
        }
        return items;
    }

    private static OpsItem maps(SharedStatus status) {
        boolean bounded = status.room() != Long.MAX_VALUE;
        OpsLevel level = Amounts.level(status.bytes(), status.room());
        String detail = Amounts.bytes(status.bytes()) + (bounded ? " of " + Amounts.bytes(status.room()) : "");
        if (level != OpsLevel.OK) {
            detail += "\nWrites that do not fit are refused. Remove entries, or give all instances more memory (-Xmx).";
        }
        String maps = lines(
                status.maps().stream()
                        .sorted(Comparator.comparingLong(MapStatus::bytes).reversed())
                        .map(map -> line(
                                map.name(),
                                Amounts.count(map.entries(), "entry", "entries") + ", " + Amounts.bytes(map.bytes()))),
                status.totalMaps());
        return new OpsItem(
                KIND,
                status.group().value() + ": maps",
                level,
                bounded ? Amounts.full(status.bytes(), status.room()) : "capacity not known yet",
                new TreeMap<>(Map.of("bytes", (double) status.bytes(), "maps", (double) status.totalMaps())),
                maps.isEmpty() ? detail : detail + "\n" + maps);
    }

    private static OpsItem plain(SharedStatus status, String what, int total, String state, Stream<String> lines) {
        return new OpsItem(
                KIND,
                status.group().value() + ": " + what,
                OpsLevel.OK,
                Amounts.count(total) + " " + state,
                new TreeMap<>(Map.of(what, (double) total)),
                lines(lines, total));
    }

    private static String lines(Stream<String> lines, int total) {
        return lines.limit(MAX_LINES).collect(Collectors.joining("\n"))
                + (total > MAX_LINES ? "\nand " + Amounts.count(total - MAX_LINES) + " more" : "");
    }

    private static String line(LockStatus lock, Instant now) {
        return line(
                lock.name(),
                "held by " + lock.owner().value() + " for " + Amounts.time(Duration.between(lock.since(), now))
                        + (lock.waiting() == 0 ? "" : ", " + Amounts.count(lock.waiting()) + " waiting"));
    }

    private static String line(LimitStatus limit) {
        String seconds = BigDecimal.valueOf(limit.per().toNanos(), 9)
                .stripTrailingZeros()
                .toPlainString();
        String keys = limit.keys() == 0 ? "" : " for each key, " + Amounts.count(limit.keys(), "key", "keys");
        return line(limit.name(), Amounts.count(limit.permits()) + " in " + seconds + " s" + keys);
    }

    /** Escapes line breaks in the name, so that it cannot pass for a line of its own. */
    private static String line(String name, String text) {
        String shown = name.length() > MAX_CHARACTERS ? name.substring(0, MAX_CHARACTERS) + "…" : name;
        return Loggers.escaped(shown) + ": " + text;
    }
}
