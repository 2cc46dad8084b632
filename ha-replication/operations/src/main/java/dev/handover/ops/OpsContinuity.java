package dev.handover.ops;

import dev.handover.continuity.Availability;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.continuity.GroupFigures;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Risk;
import dev.handover.continuity.SwitchFigures;
import dev.handover.continuity.Trouble;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows the risks, which failures the application has survived, recent incidents, and interruptions of groups. */
final class OpsContinuity {
    private static final double NANOS_PER_MILLI = 1e6;
    private static final int MAX_INCIDENTS = 10;
    private static final int MAX_GROUPS = 50;
    private static final int MAX_CLUES = 5;
    private static final int MAX_RISKS = 30;
    private static final DateTimeFormatter MINUTE = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private OpsContinuity() {}

    /** Returns all items; empty while the records are not known. */
    static List<OpsItem> items(Continuity continuity, Instant now) {
        List<OpsItem> items = new ArrayList<>();
        continuity
                .automaticActionsStopped()
                .ifPresent(stopped -> items.add(new OpsItem(
                        "automatic actions", "whole cluster", OpsLevel.WARN, "stopped", new TreeMap<>(), stopped)));
        String clocks = continuity.clocks().problem();
        if (clocks != null) {
            items.add(new OpsItem("clocks", "whole cluster", OpsLevel.WARN, "differ", new TreeMap<>(), clocks));
        }
        continuity.knownRisks().ifPresent(risks -> items.addAll(items(risks)));
        continuity.knownProofs().forEach(proof -> items.add(item(proof)));

        continuity.knownIncidents().stream().limit(MAX_INCIDENTS).forEach(incident -> items.add(item(incident, now)));
        continuity.knownGroups().stream()
                .filter(group -> group.failures() > 0 || group.availability() != null)
                .limit(MAX_GROUPS)
                .forEach(group -> items.add(item(group)));
        continuity.knownSwitches().forEach(service -> items.add(item(service)));
        return items;
    }

    private static List<OpsItem> items(List<Risk> risks) {
        List<OpsItem> items = new ArrayList<>();
        risks.stream().limit(MAX_RISKS).forEach(risk -> items.add(item(risk)));
        if (risks.isEmpty()) {
            items.add(new OpsItem("risks", "whole cluster", OpsLevel.OK, "none", new TreeMap<>()));
        } else if (risks.size() > MAX_RISKS) {
            String more = risks.size() - MAX_RISKS + " more";
            items.add(
                    new OpsItem("risks", "whole cluster", OpsLevel.WARN, more, new TreeMap<>(), "see ha-admin risks"));
        }
        return items;
    }

    private static OpsItem item(Risk risk) {
        OpsLevel level =
                switch (risk.severity()) {
                    case CRITICAL -> OpsLevel.BAD;
                    case WARNING -> OpsLevel.WARN;
                    case NOTICE -> OpsLevel.OK;
                };
        return new OpsItem(
                "risks",
                risk.kind().title() + ", " + risk.subject(),
                level,
                risk.severity().id(),
                new TreeMap<>(),
                risk.problem() + "\nremedy: " + risk.remedy()
                        + (risk.since() == null ? "" : "\nsince " + MINUTE.format(risk.since())));
    }

    static OpsItem item(Proof proof) {
        SortedMap<String, Double> figures = new TreeMap<>();
        if (proof.recovery() != null && proof.lostEntries() != null) {
            String name = proof.failure() == Failure.STORE_AWAY ? "longest wait ms" : "recovery ms";
            figures.put(name, proof.recovery().toNanos() / NANOS_PER_MILLI);
            figures.put("lost entries", (double) proof.lostEntries());
        }
        boolean good = proof.state() != Proof.State.MISSED && proof.state() != Proof.State.TOO_OLD;
        String when = proof.last() == null
                ? proof.state() == Proof.State.OPEN ? ", " + proof.measured() : ""
                : ", " + proof.last().toString().substring(0, "2000-01-01".length());
        Duration target = proof.target();
        return new OpsItem(
                "failures survived",
                proof.failure().title(),
                good ? OpsLevel.OK : OpsLevel.WARN,
                proof.stateInWords() + when,
                figures,
                target == null ? "" : "target: " + words(target));
    }

    private static OpsItem item(Incident incident, Instant now) {
        Trouble first = incident.troubles().get(0);
        String others = first.subjects() > 1 ? " and " + (first.subjects() - 1) + " more" : "";
        String troubles = incident.troubles().stream()
                .map(trouble -> trouble.kind().title() + (trouble.to() == null ? " (not over)" : ""))
                .distinct()
                .collect(Collectors.joining(", "));
        List<Clue> causes = incident.causes();
        String clues = Stream.concat(causes.stream(), incident.clues().stream().filter(clue -> !causes.contains(clue)))
                .limit(MAX_CLUES)
                .map(OpsContinuity::described)
                .collect(Collectors.joining());
        String heading =
                causes.size() > 1 ? causes.size() + " likely causes, then other clues:" : "likeliest cause first:";
        return new OpsItem(
                "incidents",
                MINUTE.format(incident.opened()) + ": " + first.kind().title() + ", " + first.subject() + others,
                incident.isOpen() ? OpsLevel.WARN : OpsLevel.OK,
                (incident.isOpen() ? "open for " : "over after ") + words(incident.duration(now)),
                new TreeMap<>(),
                troubles + "\n" + (clues.isEmpty() ? "no node has noticed a cause" : heading + clues));
    }

    private static String described(Clue clue) {
        return "\n" + clue.cause().title() + ": " + clue.evidence() + " (seen by " + clue.node() + ")";
    }

    private static OpsItem item(GroupFigures group) {
        SortedMap<String, Double> figures = new TreeMap<>();
        figures.put("failures", (double) group.failures());
        put(figures, "median recovery ms", group.median());
        put(figures, "longest recovery ms", group.longest());
        Availability availability = group.availability();
        String detail = "since " + MINUTE.format(group.since())
                + (group.mean() == null
                        ? ""
                        : "\nmean time to recovery " + words(group.mean()) + " of " + group.failures() + " failures")
                + (group.between() == null ? "" : ", mean time between failures " + words(group.between()))
                + (availability == null ? "\navailability was not measured" : "\n" + described(availability));
        return new OpsItem(
                "interruptions",
                group.group().value(),
                OpsLevel.OK,
                group.failures() == 1 ? "1 failure" : group.failures() + " failures",
                figures,
                detail);
    }

    static String described(Availability availability) {
        return "as this node saw it, " + availability.goodMinutes() + " of " + availability.minutes()
                + " measured minutes were good; available in the worst minute "
                + percent(availability.worstMinute(), 2)
                + ", hour " + percent(availability.worstHour(), 3)
                + ", day " + percent(availability.worstDay(), 4);
    }

    /** Returns a share in percent. It is rounded down, so that an interruption is never shown as 100 %. */
    private static String percent(double share, int digits) {
        return Double.isNaN(share)
                ? "unknown"
                : BigDecimal.valueOf(share).movePointRight(2).setScale(digits, RoundingMode.FLOOR) + " %";
    }

    private static OpsItem item(SwitchFigures service) {
        SortedMap<String, Double> figures = new TreeMap<>();
        figures.put("switches", (double) service.switches());
        figures.put("rolled back", (double) service.failed());
        put(figures, "median restore ms", service.medianRestore());
        return new OpsItem(
                "changes",
                service.service(),
                OpsLevel.OK,
                String.format(Locale.ROOT, "%.0f %% failed", 100 * service.failureRate()),
                figures);
    }

    private static void put(SortedMap<String, Double> figures, String name, @Nullable Duration value) {
        if (value != null) {
            figures.put(name, value.toNanos() / NANOS_PER_MILLI);
        }
    }

    /** Returns a duration in readable form, such as {@code 38 ms} or {@code 2 h 5 min}. */
    private static String words(Duration time) {
        if (time.compareTo(Duration.ofSeconds(1)) < 0) {
            return Math.max(1, Math.round(time.toNanos() / NANOS_PER_MILLI)) + " ms";
        } else if (time.compareTo(Duration.ofMinutes(1)) < 0) {
            return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
        } else if (time.compareTo(Duration.ofHours(1)) < 0) {
            return time.toMinutes() + " min " + time.toSecondsPart() + " s";
        }
        return time.compareTo(Duration.ofDays(1)) < 0
                ? time.toHours() + " h " + time.toMinutesPart() + " min"
                : time.toDays() + " d " + time.toHoursPart() + " h";
    }
}
