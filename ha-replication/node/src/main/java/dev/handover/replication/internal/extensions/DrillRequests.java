package dev.handover.replication.internal.extensions;

import dev.handover.GroupId;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillPlan;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillStatus;
import dev.handover.continuity.Drills;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Answers the requests of operators' tools about drills. */
final class DrillRequests {
    private DrillRequests() {}

    /**
     * Executes a request.
     *
     * @param argument lines of {@code name=value}: {@code do} is {@code run}, {@code plan}, {@code status}, {@code
     *     stop}, {@code allow} or {@code acknowledge}; {@code kind}, {@code by} and {@code note} follow where they are
     *     needed
     */
    static CompletableFuture<Map<String, Object>> done(Continuity continuity, GroupId group, String argument) {
        Map<String, String> asked = new LinkedHashMap<>();
        argument.lines().forEach(line -> {
            int equal = line.indexOf('=');
            asked.put(line.substring(0, Math.max(0, equal)), line.substring(equal + 1));
        });
        try {
            return done(continuity.drills(), group, asked);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        } catch (IllegalStateException e) { // drills are off; nothing was done
            return CompletableFuture.failedFuture(new IllegalArgumentException(e.getMessage(), e));
        }
    }

    private static CompletableFuture<Map<String, Object>> done(
            Drills drills, GroupId group, Map<String, String> asked) {
        String by = asked.getOrDefault("by", "");
        String note = asked.getOrDefault("note", "");
        String what = asked.getOrDefault("do", "");
        return switch (what) {
            case "run" -> drills.run(kind(asked), group, by).thenApply(DrillRequests::fields);
            case "plan" -> drills.plan(kind(asked), group).thenApply(DrillRequests::fields);
            case "status" -> drills.status().thenApply(DrillRequests::fields);
            case "stop" -> drills.stop(by, note).thenApply(done -> Map.of("stopped", true));
            case "allow" -> drills.allow(by).thenApply(done -> Map.of("stopped", false));
            case "acknowledge" -> drills.acknowledge(by, note).thenApply(done -> Map.of("acknowledged", true));
            default ->
                throw new IllegalArgumentException("'" + what + "' is nothing that can be done with drills here");
        };
    }

    private static DrillKind kind(Map<String, String> asked) {
        return DrillKind.of(asked.getOrDefault("kind", DrillKind.HAND_OVER.id()));
    }

    private static Map<String, Object> fields(DrillReport report) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("drill", report.number());
        fields.put("kind", report.kind().id());
        fields.put("outcome", report.outcome().id());
        fields.put("detail", report.detail());
        if (report.recovery() != null) {
            fields.put("recoveryMillis", report.recovery().toMillis());
        }
        if (report.lostEntries() != null) {
            fields.put("lostEntries", report.lostEntries());
        }
        if (report.longestGap() != null) {
            fields.put("longestGapMillis", report.longestGap().toMillis());
        }
        return fields;
    }

    private static Map<String, Object> fields(DrillPlan plan) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("kind", plan.kind().id());
        fields.put("possible", plan.isPossible());
        fields.put("effect", plan.effect());
        number(fields, "refusal", plan.refusals());
        return fields;
    }

    private static Map<String, Object> fields(DrillStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("stopped", status.stopped());
        number(fields, "obstacle", status.obstacles());
        return fields;
    }

    private static void number(Map<String, Object> fields, String name, Iterable<String> texts) {
        int number = 0;
        for (String text : texts) {
            fields.put(name + ++number, text);
        }
    }
}
