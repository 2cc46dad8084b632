package dev.handover.takeover.bluegreen;

import dev.handover.NodeId;
import dev.handover.takeover.bluegreen.Evidence.GroupView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * The conditions before and during a switch. Each method returns the reasons why a condition does not hold. No side
 * effects.
 */
final class Checks {
    private Checks() {}

    /** Returns what prevents a switch to the colour now, in words; empty if nothing does. */
    static List<String> ready(String colour, long maxLag, Evidence evidence) {
        List<String> problems = new ArrayList<>();
        if (!evidence.complete()) {
            problems.add(evidence.self() + " does not know all instances and groups yet");
            return problems;
        }
        for (NodeId node : evidence.inSync()) {
            if (!evidence.reports().containsKey(node)) {
                problems.add(node + " is in sync, but reports no colour: run BlueGreen on every instance");
            }
        }
        if (evidence.reports().values().stream()
                .noneMatch(report -> report.colour().equals(colour))) {
            problems.add("no instance has the colour " + colour + "; start one, and wait until it is in sync");
            return problems;
        }
        SortedMap<NodeId, UUID> able = evidence.inSyncEverywhere(colour);
        if (able.isEmpty()) {
            problems.add("no instance of colour " + colour + " is in sync in every group yet");
            evidence.reports().values().stream()
                    .filter(report ->
                            report.colour().equals(colour) && !report.unfit().isEmpty())
                    .forEach(report -> problems.add(report.node() + ": " + report.unfit()));
            return problems;
        }
        TreeSet<String> versions = new TreeSet<>();
        Set<String> reused = new TreeSet<>(); // only the build distinguishes versions whose name both colours have
        evidence.reports().values().stream()
                .filter(report -> !report.colour().equals(colour))
                .forEach(report -> reused.add(Release.nameOf(report.version())));
        evidence.versionsOf(colour)
                .forEach(version ->
                        versions.add(reused.contains(Release.nameOf(version)) ? version : Release.nameOf(version)));
        if (versions.size() > 1) {
            problems.add("instances of colour " + colour + " run several versions, " + versions
                    + "; give all of them the same version");
        }
        for (GroupView group : evidence.groupsOf(colour)) {
            if (group.leader() == null) {
                problems.add("group " + group.group() + " has no leader");
            }
            problems.addAll(redundancy(colour, group, evidence));
            problems.addAll(levels(group, evidence));
            for (NodeId node : able.keySet()) {
                InstanceReport report = evidence.reports().get(node);
                Long applied = report == null ? null : report.applied().get(group.group());
                if (report != null
                        && report.switchId() != null
                        && applied == null
                        && evidence.groups().contains(group)) {
                    problems.add(node + " does not report what it has applied of group " + group.group()
                            + ": pass the same groups to BlueGreen on every instance");
                } else if (applied != null && applied < group.commitIndex() - maxLag) {
                    problems.add(node + " has applied " + applied + " of " + group.commitIndex() + " entries of group "
                            + group.group() + ", and at most " + maxLag + " may be missing");
                }
            }
        }
        return problems;
    }

    /** The new version alone must be as redundant as the group demands. */
    static List<String> redundancy(String colour, GroupView group, Evidence evidence) {
        long copies = group.inSync().stream()
                .filter(node -> evidence.isOf(node, colour))
                .count();
        return copies >= group.minInSync()
                ? List.of()
                : List.of("group " + group.group() + " has " + copies + " " + colour
                        + " replicas in sync, and minInSync is " + group.minInSync()
                        + ": without the others writes would be refused; start more");
    }

    /** All instances must be able to read what the group writes; otherwise a roll-back would be impossible. */
    private static List<String> levels(GroupView group, Evidence evidence) {
        List<String> problems = new ArrayList<>();
        for (InstanceReport report : evidence.reports().values()) {
            if (report.featureLevel() < group.featureLevel()) {
                problems.add(report.node() + " supports feature level " + report.featureLevel() + ", and group "
                        + group.group() + " writes at level " + group.featureLevel());
            }
        }
        return problems;
    }

    /** Instances that have not yet reported that they know of the switch and hold the feature level. */
    static List<String> unaware(Switching current, Evidence evidence) {
        return evidence.reports().values().stream()
                .filter(report -> evidence.inSync().contains(report.node()) && !report.takesPartIn(current))
                .map(report -> report.node() + " has not acknowledged the switch yet")
                .toList();
    }

    /** Participants that were restarted or are no longer in sync. */
    static List<String> lost(Switching current, Evidence evidence) {
        List<String> problems = new ArrayList<>();
        for (Map.Entry<NodeId, UUID> participant : current.participants().entrySet()) {
            NodeId node = participant.getKey();
            InstanceReport report = evidence.reports().get(node);
            if (report == null) {
                problems.add("the report of " + node + " is missing");
            } else if (!report.process().equals(participant.getValue())) {
                problems.add(node + " was restarted");
            } else if (!report.unfit().isEmpty()) {
                problems.add(node + " cannot serve, because " + report.unfit());
                continue;
            }
            for (GroupView group : evidence.groups()) {
                if (!group.inSync().contains(node)) {
                    problems.add(node + " is no longer in sync in group " + group.group());
                    break;
                }
            }
        }
        return problems;
    }

    /** Participants whose report has not changed for that long in this step. */
    static List<NodeId> silent(Switching current, Evidence evidence, Duration time) {
        return current.participants().keySet().stream()
                .filter(node -> {
                    InstanceReport report = evidence.reports().get(node);
                    long age = Math.min(evidence.inStepNanos(), evidence.ages().getOrDefault(node, 0L));
                    return report == null || age > time.toNanos();
                })
                .toList();
    }

    /** Participants that have not reported their requests of the whole bake time. */
    static List<NodeId> unproven(Switching current, Evidence evidence) {
        return current.participants().keySet().stream()
                .filter(node -> {
                    InstanceReport report = evidence.reports().get(node);
                    return report == null
                            || !report.takesPartIn(current)
                            || report.since() == null
                            || report.vitals().bakedMillis()
                                    < current.plan().bakeTime().toMillis();
                })
                .toList();
    }

    /** Returns the operations that the new version leaves unanswered, and that were not slow in the old one. */
    static List<String> hanging(Switching current, Evidence evidence) {
        TreeSet<String> hanging = new TreeSet<>();
        TreeSet<String> usual = new TreeSet<>();
        for (InstanceReport report : evidence.reports().values()) {
            if (report.takesPartIn(current)) {
                (report.colour().equals(current.to()) ? hanging : usual).addAll(report.overdue());
                report.signals().before().keySet().stream()
                        .filter(route ->
                                report.signals().before(route).variation().isLongPoll())
                        .forEach(usual::add);
            }
        }
        hanging.removeAll(usual);
        return List.copyOf(hanging);
    }

    /** The runs that the old colour still finishes. */
    static List<String> finishing(Switching current, Evidence evidence) {
        return evidence.reports().values().stream()
                .filter(report -> report.colour().equals(current.from())
                        && !report.finishing().jobs().isEmpty())
                .map(report -> "a run of " + words(report.finishing().jobs()) + " on " + report.node())
                .toList();
    }

    /** What the old colour still has, and no switch can move. */
    static List<String> leftBehind(Switching current, Evidence evidence) {
        List<String> left = new ArrayList<>(finishing(current, evidence));
        for (Evidence.OtherGroup other : evidence.others()) {
            NodeId leader = other.view().leader();
            if (leader != null && evidence.isOf(leader, current.from()) && !evidence.isFinishing(other.view())) {
                left.add("group " + other.view().group());
            }
        }
        evidence.voters().stream()
                .filter(voter -> evidence.isOf(voter, current.from()))
                .forEach(voter -> left.add("voter " + voter));
        return left;
    }

    /** Returns how the state machines of the two versions differ, to end a reason; empty if they do not. */
    static String difference(Switching current, Evidence evidence) {
        return evidence.reports().values().stream()
                .filter(report -> report.takesPartIn(current))
                .map(InstanceReport::gate)
                .filter(gate -> gate.isDone() && !gate.detail().isEmpty())
                .map(gate -> "; " + gate.detail())
                .findFirst()
                .orElse("");
    }

    /** Participants whose task has failed. */
    static List<String> failed(
            Switching current, Evidence evidence, Function<InstanceReport, InstanceReport.Task> task) {
        return evidence.reports().values().stream()
                .filter(report -> current.participants().containsKey(report.node()) && report.takesPartIn(current))
                .filter(report -> task.apply(report).isFailed())
                .map(report -> report.node() + ": " + task.apply(report).detail())
                .toList();
    }

    /** Participants whose task is not done. */
    static List<String> pending(
            Switching current, Evidence evidence, Function<InstanceReport, InstanceReport.Task> task) {
        return current.participants().keySet().stream()
                .filter(node -> {
                    InstanceReport report = evidence.reports().get(node);
                    return report == null
                            || !report.takesPartIn(current)
                            || !task.apply(report).isDone();
                })
                .map(NodeId::toString)
                .toList();
    }

    /** In-sync instances of the old colour that have not drained yet, except those that finish a run. */
    static List<String> undrained(Switching current, Evidence evidence) {
        return evidence.reports().values().stream()
                .filter(report -> report.colour().equals(current.from())
                        && evidence.inSync().contains(report.node())
                        && report.finishing().jobs().isEmpty())
                .filter(report ->
                        !report.takesPartIn(current) || report.drain().state() == InstanceReport.State.PENDING)
                .map(report -> report.node().toString())
                .toList();
    }

    /** Joins the first few reasons. */
    static String words(List<String> reasons) {
        return String.join("; ", reasons.subList(0, Math.min(5, reasons.size())))
                + (reasons.size() > 5 ? "; and " + (reasons.size() - 5) + " more" : "");
    }
}
