package dev.handover.ops;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillPlan;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillStatus;
import dev.handover.continuity.Drills;
import dev.handover.replication.HaNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets operators run drills, acknowledge a missed one, and stop all of them. */
final class DrillActions {
    private static final String OPERATOR = "operations page";
    private static final String ALL = "drills";
    private static final int MAX_REPORTS = 5;

    private DrillActions() {}

    /** Returns the drills; null if failovers are not recorded or the node has no groups. */
    private static @Nullable Drills drills(HaNode node) {
        try {
            return node.groups().isEmpty() ? null : node.continuity().drills();
        } catch (IllegalStateException e) {
            return null;
        }
    }

    /** Returns an item that shows whether drills may begin, why not, and how the last ones ended. */
    static List<OpsItem> items(HaNode node) {
        Drills drills = drills(node);
        if (drills == null) {
            return List.of();
        }
        DrillStatus status = drills.knownStatus();
        String state = state(status, node.continuity().automaticActionsStopped().isPresent());
        List<String> lines = new ArrayList<>(status.obstacles());
        node.continuity().knownDrillReports().stream()
                .limit(MAX_REPORTS)
                .map(report -> report.number() + ": " + report.kind().id() + " of " + report.group() + " "
                        + report.outcome().id() + ", " + report.detail())
                .forEach(lines::add);
        OpsLevel level = status.stopped() || status.missed() != null ? OpsLevel.WARN : OpsLevel.OK;
        return List.of(new OpsItem(ALL, ALL, level, state, new TreeMap<>(), String.join("\n", lines)));
    }

    /** Returns whether a drill that was not passed holds further ones back, and not a stop of all automatic actions. */
    static boolean awaitAcknowledgement(HaNode node) {
        Drills drills = drills(node);
        DrillStatus status = drills == null ? null : drills.knownStatus();
        return status != null && !status.stopped() && status.missed() != null;
    }

    private static String state(DrillStatus status, boolean isHeld) {
        if (status.stopped()) {
            return "stopped";
        } else if (status.missed() != null) {
            return "to be acknowledged";
        }
        return isHeld ? "held back" : status.obstacles().isEmpty() ? "allowed" : "under way";
    }

    /** Returns the actions; empty if failovers are not recorded. */
    static List<OpsHandler> of(HaNode node) {
        Drills drills = drills(node);
        if (drills == null) {
            return List.of();
        }
        List<OpsHandler> handlers = new ArrayList<>();
        for (GroupId group : node.groups()) {
            if (node.status(group)
                    .filter(status -> status.role() == Role.LEADER)
                    .isPresent()) {
                handlers.addAll(of(drills, group));
            }
        }
        DrillStatus status = drills.knownStatus();
        if (status.missed() != null || !node.continuity().blockedActions().isEmpty()) {
            handlers.add(handler(
                    "acknowledge",
                    ALL,
                    List.of(),
                    "says that a person has looked at the missed drill or the blocked actions; then they may run again",
                    none -> drills.acknowledge(OPERATOR, "acknowledged on the operations page")
                            .thenApply(done -> "drills may begin again")));
        }
        handlers.add(
                status.stopped()
                        ? handler(
                                "allow",
                                ALL,
                                List.of(),
                                "allows drills and other automatic actions of the whole cluster again",
                                none -> drills.allow(OPERATOR).thenApply(done -> "drills may begin again"))
                        : handler(
                                "stop",
                                ALL,
                                List.of(),
                                "stops all drills of the whole cluster, also the one under way, and other automatic"
                                        + " actions, until they are allowed again",
                                none -> drills.stop(OPERATOR, "stopped on the operations page")
                                        .thenApply(done -> "no drill begins any more")));
        return handlers;
    }

    /** Returns the actions for a group that this node leads. */
    private static List<OpsHandler> of(Drills drills, GroupId group) {
        List<String> all = Arrays.stream(DrillKind.values()).map(DrillKind::id).toList();
        List<String> possible = Arrays.stream(DrillKind.values())
                .filter(kind -> drills.knownPlan(kind, group).isPossible())
                .map(DrillKind::id)
                .toList();
        OpsHandler dryRun = handler(
                "dry-run",
                group.value(),
                all,
                "says what a drill would do now, and why it would be refused",
                kind -> drills.plan(kind(kind), group).thenApply(DrillActions::said));
        return possible.isEmpty()
                ? List.of(dryRun)
                : List.of(
                        handler(
                                "drill",
                                group.value(),
                                possible,
                                "causes a failover on purpose, and records whether the group survives it. After 'exit',"
                                        + " another node's page shows the result",
                                kind -> drills.run(kind(kind), group, OPERATOR).thenApply(DrillActions::said)),
                        dryRun);
    }

    private static DrillKind kind(@Nullable String id) {
        return id == null ? DrillKind.HAND_OVER : DrillKind.of(id);
    }

    private static String said(DrillPlan plan) {
        return plan.isPossible()
                ? "it would begin: " + plan.effect()
                : "it would be refused: " + String.join("; ", plan.refusals());
    }

    private static String said(DrillReport report) {
        String said = "drill " + report.number() + " " + report.outcome().id() + ": " + report.detail();
        if (report.outcome() != DrillReport.Outcome.PASSED) {
            throw new IllegalStateException(said);
        }
        return said;
    }

    private static OpsHandler handler(
            String action,
            String subject,
            List<String> targets,
            String help,
            Function<@Nullable String, CompletionStage<String>> run) {
        return new OpsHandler(new OpsAction(action, subject, targets, help), run);
    }
}
