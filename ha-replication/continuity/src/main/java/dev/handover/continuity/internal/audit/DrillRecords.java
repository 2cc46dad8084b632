package dev.handover.continuity.internal.audit;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.continuity.Failure;
import dev.handover.continuity.internal.audit.Failover.Measured;
import dev.handover.continuity.internal.support.DrillHost;
import dev.handover.evidence.internal.FlatJson;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds drills in the chain of records. A drill consists of a record of the intent, the records of the failovers that
 * it caused, and a record of its end. A drill without an end was interrupted, and proves nothing.
 */
public final class DrillRecords {
    /** Field of a failover with the number of the record that began its drill. */
    public static final String NUMBER = "drillNumber";

    public static final String ASKED_BY = "askedBy";

    private static final String EVENT = "event";
    private static final String BEGUN = "drill begun";
    private static final String ENDED = "drill ended";

    /** The record of the intent to run a drill. */
    public record Begun(
            long number, DrillKind kind, GroupId group, NodeId node, long epoch, String askedBy, Instant at) {
        /** Returns whether the drill has caused a failover. */
        boolean caused(Failover failover) {
            return group.equals(failover.group())
                    && node.equals(failover.from())
                    && failover.epoch() > epoch
                    && FailureKinds.changesLeader(failover.failure())
                    && (kind == DrillKind.HAND_OVER) == (failover.failure() == Failure.HAND_OVER);
        }

        /** Returns a report of this drill without a failover. */
        public DrillReport ended(Outcome outcome, @Nullable Duration longestGap, String detail) {
            return new DrillReport(kind, group, number, at, outcome, null, null, longestGap, detail);
        }
    }

    private DrillRecords() {}

    public static Map<String, @Nullable Object> begun(
            DrillKind kind, GroupId group, NodeId node, DrillHost.Situation before, String askedBy, long nowMillis) {
        Map<String, @Nullable Object> fields = event(BEGUN, group, node, nowMillis);
        fields.put("scenario", kind.id());
        fields.put("epoch", before.epoch());
        fields.put(ASKED_BY, askedBy);
        fields.put("inSyncBefore", names(before));
        return fields;
    }

    public static Map<String, @Nullable Object> ended(DrillReport report, NodeId observer, long nowMillis) {
        Map<String, @Nullable Object> fields = event(ENDED, report.group(), observer, nowMillis);
        fields.put("scenario", report.kind().id());
        fields.put(NUMBER, report.number());
        fields.put("result", report.outcome().id());
        fields.put("detail", report.detail());
        fields.put(
                "untested",
                FailoverFields.untested(DrillScenario.of(report.kind()).tested()));
        return fields;
    }

    /**
     * Returns the common fields of a record about drills.
     *
     * @param event for example {@code drill acknowledged}
     */
    public static Map<String, @Nullable Object> event(
            String event, @Nullable GroupId group, NodeId observer, long nowMillis) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(EVENT, event);
        fields.put("kind", "drill");
        fields.put("group", group == null ? null : group.value());
        fields.put("at", Instant.ofEpochMilli(nowMillis).toString());
        fields.put("observer", observer.value());
        return fields;
    }

    public static String names(DrillHost.Situation situation) {
        return String.join(" ", situation.inSync().stream().map(NodeId::value).toList());
    }

    /** Returns the running drill that has caused the failover; null if there is none. */
    static @Nullable Begun cause(AuditTrail trail, Failover failover) {
        Begun cause = null;
        Set<Long> ended = new HashSet<>();
        List<AuditRecord> chain = trail.chain();
        for (int i = chain.size() - 1; i >= 0 && cause == null; i--) {
            if (chain.get(i).failover() == null) {
                Map<String, @Nullable Object> fields = chain.get(i).fields();
                if (ENDED.equals(fields.get(EVENT)) && fields.get(NUMBER) instanceof Long number) {
                    ended.add(number);
                } else if (BEGUN.equals(fields.get(EVENT))
                        && !ended.contains(chain.get(i).number())) {
                    Begun begun = begun(chain.get(i), fields);
                    cause = begun != null && begun.caused(failover) ? begun : null;
                }
            }
        }
        return cause;
    }

    /** Returns the intent with this id; null if there is none. */
    public static @Nullable Begun find(AuditTrail trail, String id) {
        for (AuditRecord link : trail.chain()) {
            if (link.failover() == null) {
                Map<String, @Nullable Object> fields = link.fields();
                if (BEGUN.equals(fields.get(EVENT)) && id.equals(fields.get("id"))) {
                    return begun(link, fields);
                }
            }
        }
        return null;
    }

    /** Returns the intent in a record; null if a later release wrote it. */
    public static @Nullable Begun begun(AuditRecord link, Map<String, @Nullable Object> fields) {
        try {
            return new Begun(
                    link.number(),
                    DrillKind.of(FlatJson.required(fields, "scenario", String.class)),
                    GroupId.of(FlatJson.required(fields, "group", String.class)),
                    NodeId.of(FlatJson.required(fields, "observer", String.class)),
                    FlatJson.required(fields, "epoch", Long.class),
                    FlatJson.required(fields, ASKED_BY, String.class),
                    Instant.parse(FlatJson.required(fields, "at", String.class)));
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** Returns the result of the drill that began with this record; null if it has no end. */
    public static @Nullable String result(List<AuditRecord> chain, long number) {
        for (AuditRecord link : chain) {
            if (link.failover() == null && link.number() > number) {
                Map<String, @Nullable Object> fields = link.fields();
                if (ENDED.equals(fields.get(EVENT)) && Long.valueOf(number).equals(fields.get(NUMBER))) {
                    return String.valueOf(fields.get("result"));
                }
            }
        }
        return null;
    }

    /** Returns all recorded drills, newest first. */
    public static List<DrillReport> reports(AuditTrail trail) {
        List<DrillReport> reports = new ArrayList<>();
        Map<Object, Map<String, @Nullable Object>> ends = new HashMap<>();
        List<AuditRecord> chain = trail.chain();
        for (int i = chain.size() - 1; i >= 0; i--) {
            if (chain.get(i).failover() == null) {
                Map<String, @Nullable Object> fields = chain.get(i).fields();
                if (ENDED.equals(fields.get(EVENT)) && fields.get(NUMBER) instanceof Long number) {
                    ends.put(number, fields);
                }
                Begun begun = BEGUN.equals(fields.get(EVENT)) ? begun(chain.get(i), fields) : null;
                if (begun != null) {
                    reports.add(report(begun, ends.get(begun.number())));
                }
            }
        }
        return List.copyOf(reports);
    }

    private static DrillReport report(Begun begun, @Nullable Map<String, @Nullable Object> end) {
        if (end == null) {
            return begun.ended(Outcome.UNFINISHED, null, "it has no end");
        }
        return new DrillReport(
                begun.kind(),
                begun.group(),
                begun.number(),
                begun.at(),
                outcome(String.valueOf(end.get("result"))),
                time(end.get("recoveryMicros")),
                end.get("lostEntries") instanceof Long lost ? lost : null,
                time(end.get("longestGapMicros")),
                String.valueOf(end.get("detail")));
    }

    /**
     * Returns the outcome with this short name. An outcome that only a later release knows is {@link
     * Outcome#UNFINISHED}, because this release cannot say that it is a success.
     */
    private static Outcome outcome(String id) {
        return Arrays.stream(Outcome.values())
                .filter(outcome -> outcome.id().equals(id))
                .findFirst()
                .orElse(Outcome.UNFINISHED);
    }

    private static @Nullable Duration time(@Nullable Object micros) {
        return micros instanceof Long value ? Duration.of(value, ChronoUnit.MICROS) : null;
    }

    /** Returns the failover that the drill has caused; null if none is recorded. */
    public static @Nullable Failover failover(AuditTrail trail, long number) {
        for (AuditRecord link : trail.chain()) {
            Failover failover = link.failover();
            if (failover != null
                    && failover.drill()
                    && Long.valueOf(number).equals(link.fields().get(NUMBER))) {
                return failover;
            }
        }
        return null;
    }

    /**
     * Returns whether a failover counts as a proof. A failover that was caused by a drill counts only if the drill was
     * measured to its end.
     */
    static boolean counts(AuditRecord link, List<AuditRecord> chain) {
        Failover failover = link.failover();
        if (failover == null || !failover.drill() || failover.failure() == Failure.RESTORED) {
            return true; // the rehearsal of a restore is recorded only after its end
        }
        String result = link.fields().get(NUMBER) instanceof Long number ? result(chain, number) : null;
        return Outcome.PASSED.id().equals(result) || Outcome.MISSED.id().equals(result); // the figures show by how much
    }

    /** Returns the number of the last drill of each group, if it is still recorded. */
    public static Map<GroupId, Long> last(AuditTrail trail) {
        Map<GroupId, Long> last = new HashMap<>();
        reports(trail).forEach(report -> last.putIfAbsent(report.group(), report.number()));
        return last;
    }

    /**
     * Returns the result of a drill, judged by the failover that it has caused.
     *
     * @param failover null if no node has recorded it
     * @param target longest interruption that is promised; null for none
     */
    public static DrillReport judged(
            Begun begun, @Nullable Failover failover, @Nullable Duration target, @Nullable Duration longestGap) {
        Measured measured = failover == null ? null : failover.measured();
        if (failover == null || measured == null) {
            String what = "no node has " + (failover == null ? "recorded" : "measured") + " the failover";
            return begun.ended(Outcome.MISSED, longestGap, what);
        }
        Duration recovery = Duration.of(measured.recoveryMicros(), ChronoUnit.MICROS);
        String instead =
                target != null && recovery.compareTo(target) > 0 ? " instead of " + target.toMillis() + " ms" : "";
        boolean isLossUnknown = failover.mayHaveLostWrites();
        return new DrillReport(
                begun.kind(),
                begun.group(),
                begun.number(),
                begun.at(),
                isLossUnknown || measured.lostEntries() > 0 || !instead.isEmpty() ? Outcome.MISSED : Outcome.PASSED,
                recovery,
                isLossUnknown ? null : measured.lostEntries(),
                longestGap,
                Math.max(1, recovery.toMillis()) + " ms" + instead + ", " + failover.loss());
    }
}
