package dev.handover.continuity.internal.action;

import dev.handover.NodeId;
import dev.handover.continuity.ActionReport;
import dev.handover.continuity.ActionReport.Outcome;
import dev.handover.continuity.Trouble;
import dev.handover.continuity.internal.incident.TroubleTracker;
import dev.handover.continuity.internal.support.RecordText;
import dev.handover.evidence.internal.FlatJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One line of the {@link ActionLedger}.
 *
 * @param id unique id of the run
 * @param endedMillis when the action returned; 0 while it runs
 * @param counts whether it counts towards the limit of attempts. Notifications and acknowledged attempts do not
 */
public record ActionRun(String id, ActionReport report, long endedMillis, boolean counts) {
    /** Returns the subject of an action for this trouble. Each guard and budget in an incident gets its own run. */
    static String subject(Trouble trouble) {
        return TroubleTracker.isNamed(trouble.kind()) ? RecordText.shortened(trouble.subject()) : "";
    }

    Outcome outcome() {
        return report.outcome();
    }

    ActionRun with(Outcome outcome, String detail) {
        return new ActionRun(id, reportWith(outcome, detail), endedMillis, counts);
    }

    ActionRun ended(Outcome outcome, String detail, long nowMillis) {
        return new ActionRun(id, reportWith(outcome, detail), nowMillis, counts);
    }

    private ActionReport reportWith(Outcome outcome, String detail) {
        return new ActionReport(
                report.action(),
                report.trouble(),
                report.subject(),
                report.incident(),
                report.node(),
                report.at(),
                outcome,
                RecordText.shortened(detail));
    }

    /** Returns the action and what it was run for, such as {@code 'recycle' for circuit breaker open (db)}. */
    public static String title(ActionReport report) {
        return "'" + report.action() + "' for " + report.trouble().title()
                + (report.subject().isEmpty() ? "" : " (" + report.subject() + ")");
    }

    String title() {
        return title(report);
    }

    boolean wasInVain() {
        return counts && (outcome() == Outcome.NO_EFFECT || outcome() == Outcome.FAILED);
    }

    /** Returns whether both are runs of the same action for the same kind of trouble and subject. */
    boolean isLike(ActionRun other) {
        return report.action().equals(other.report.action())
                && report.trouble() == other.report.trouble()
                && report.subject().equals(other.report.subject());
    }

    boolean isFor(Trouble trouble) {
        return report.trouble() == trouble.kind() && report.subject().equals(subject(trouble));
    }

    Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("run", id);
        fields.put("action", report.action());
        fields.put("trouble", report.trouble().id());
        fields.put("subject", report.subject());
        fields.put("incident", report.incident());
        fields.put("node", report.node().value());
        fields.put("beganMillis", report.at().toEpochMilli());
        fields.put("endedMillis", endedMillis);
        fields.put("result", outcome().id());
        fields.put("detail", report.detail());
        fields.put("counts", counts);
        return fields;
    }

    /**
     * Returns the run with these fields; empty if only a later release knows its trouble or outcome.
     *
     * @throws IllegalArgumentException if a field is missing or has another type
     */
    static Optional<ActionRun> read(Map<String, @Nullable Object> fields) {
        Optional<Trouble.Kind> kind = Arrays.stream(Trouble.Kind.values())
                .filter(each -> each.id().equals(fields.get("trouble")))
                .findFirst();
        Optional<Outcome> outcome = Arrays.stream(Outcome.values())
                .filter(each -> each.id().equals(fields.get("result")))
                .findFirst();
        if (kind.isEmpty() || outcome.isEmpty()) {
            return Optional.empty();
        }
        ActionReport report = new ActionReport(
                FlatJson.required(fields, "action", String.class),
                kind.get(),
                FlatJson.required(fields, "subject", String.class),
                FlatJson.required(fields, "incident", String.class),
                NodeId.of(FlatJson.required(fields, "node", String.class)),
                Instant.ofEpochMilli(FlatJson.required(fields, "beganMillis", Long.class)),
                outcome.get(),
                FlatJson.required(fields, "detail", String.class));
        return Optional.of(new ActionRun(
                FlatJson.required(fields, "run", String.class),
                report,
                FlatJson.required(fields, "endedMillis", Long.class),
                FlatJson.required(fields, "counts", Boolean.class)));
    }
}
