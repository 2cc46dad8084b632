package dev.handover.takeover.bluegreen;

import dev.handover.NodeId;
import dev.handover.event.HaEvent.SwitchStep;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * The last switch of a service, open or ended.
 *
 * @param from live colour when it began
 * @param fromVersion versions of that colour at the end of {@link SwitchStep#PREPARE}, with commas
 * @param toVersion version of the new colour; before, all that it was seen with, with commas
 * @param step the present or final step
 * @param approved approved steps
 * @param participants instances of the new version that take part, with the id of their process; fixed at the end of
 *     {@link SwitchStep#PREPARE}
 * @param reason why the step began
 * @param context context of the caller, such as a trace, as {@link dev.handover.event.EventBus#carried} returns it;
 *     decisions do not depend on it
 * @param trial whether the new version is judged; false for an order, a take-over and a return
 */
record Switching(
        UUID id,
        SwitchPlan plan,
        String from,
        String fromVersion,
        String toVersion,
        SwitchStep step,
        Set<SwitchStep> approved,
        SortedMap<NodeId, UUID> participants,
        String reason,
        Map<String, String> context,
        boolean trial) {
    Switching {
        context = Collections.unmodifiableMap(new TreeMap<>(context));
        Set<SwitchStep> copy = EnumSet.noneOf(SwitchStep.class);
        copy.addAll(approved);
        approved = Collections.unmodifiableSet(copy);
        participants = Collections.unmodifiableSortedMap(new TreeMap<>(participants));
    }

    /** Returns a switch without a trial. */
    static Switching direct(Release from, Release to, String why, Evidence evidence) {
        return new Switching(
                evidence.ids().get(),
                SwitchPlan.to(to.colour()),
                from.colour(),
                from.version(),
                to.version(),
                SwitchStep.SWITCH,
                Set.of(),
                evidence.inSyncEverywhere(to.colour()),
                why,
                Map.of(),
                false);
    }

    Release source() {
        return Release.of(from, fromVersion);
    }

    Release target() {
        return Release.of(to(), toVersion);
    }

    String to() {
        return plan.to();
    }

    boolean isOpen() {
        return !step.isLast();
    }

    /** Returns whether a roll-back must stay possible, so that no new format may be written. */
    boolean mayGoBack() {
        return isOpen() && step != SwitchStep.COMMIT && step != SwitchStep.DRAIN;
    }

    /** Returns whether the new colour is live, but not committed. */
    boolean isOnProbation() {
        return step == SwitchStep.SWITCH || step == SwitchStep.BAKE;
    }

    /** Returns the steps that still need an approval. */
    Set<SwitchStep> approvals() {
        Set<SwitchStep> open = new TreeSet<>();
        if (mayGoBack() && step != SwitchStep.ROLL_BACK) {
            open.addAll(plan.holdBefore());
            open.removeAll(approved);
        }
        return open;
    }

    Switching at(SwitchStep next, String why) {
        return new Switching(id, plan, from, fromVersion, toVersion, next, approved, participants, why, context, trial);
    }

    Switching in(Map<String, String> caller) {
        return new Switching(
                id, plan, from, fromVersion, toVersion, step, approved, participants, reason, caller, trial);
    }

    Switching withParticipants(SortedMap<NodeId, UUID> nodes, String oldVersions, String newVersion) {
        return new Switching(id, plan, from, oldVersions, newVersion, step, approved, nodes, reason, context, trial);
    }

    Switching withApproval(SwitchStep approval) {
        Set<SwitchStep> more = EnumSet.noneOf(SwitchStep.class);
        more.addAll(approved);
        more.add(approval);
        return new Switching(id, plan, from, fromVersion, toVersion, step, more, participants, reason, context, trial);
    }

    void encode(Fields into) {
        into.put("switch.id", id)
                .put("switch.from", from)
                .put("switch.fromVersion", fromVersion)
                .put("switch.toVersion", toVersion)
                .put("switch.step", step)
                .put("switch.trial", trial)
                .putAll("switch.approved", approved)
                .put("switch.reason", reason);
        participants.forEach((node, process) -> into.put("switch.participant." + node, process));
        context.forEach((key, value) -> into.put("switch.context." + key, value));
        plan.encode(into);
    }

    static Switching decode(Fields from) {
        SortedMap<NodeId, UUID> participants = new TreeMap<>();
        String prefix = "switch.participant.";
        for (String node : from.keys(prefix)) {
            participants.put(NodeId.of(node), from.uuid(prefix + node));
        }
        Map<String, String> context = new TreeMap<>();
        from.keys("switch.context.").forEach(key -> context.put(key, from.text("switch.context." + key)));
        Set<SwitchStep> approved = EnumSet.noneOf(SwitchStep.class);
        from.parts("switch.approved").forEach(step -> approved.add(SwitchStep.valueOf(step)));
        return new Switching(
                from.uuid("switch.id"),
                SwitchPlan.decode(from),
                from.text("switch.from"),
                from.text("switch.fromVersion"),
                from.text("switch.toVersion"),
                SwitchStep.valueOf(from.text("switch.step")),
                approved,
                participants,
                from.text("switch.reason"),
                context,
                Boolean.parseBoolean(from.text("switch.trial", "true")));
    }
}
