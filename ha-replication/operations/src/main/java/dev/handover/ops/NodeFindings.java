package dev.handover.ops;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.archive.ArchiveStatus;
import dev.handover.breakers.internal.BreakerSwitches;
import dev.handover.continuity.Dependency;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.ChangeKind;
import dev.handover.ops.internal.verdict.Finding;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.ReplicaReport;
import dev.handover.ops.internal.verdict.Words;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.HaNode;
import dev.handover.replication.SiteStatus;
import dev.handover.replication.StoreStatus;
import dev.handover.replication.internal.colours.ReleaseView;
import dev.handover.replication.internal.status.Reserves;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects what is wrong on this node: with its replicas, its dependencies and the items of its page. */
final class NodeFindings {
    private final HaNode node;
    private final List<ReleaseView> views;
    private final List<Finding> found = new ArrayList<>();

    /** Names of the dependencies that have a finding. Their guards, endpoints and elections would repeat it. */
    private final Set<String> failing = new HashSet<>();

    private NodeFindings(HaNode node) {
        this.node = node;
        views = node.internals().colours().views();
    }

    /** @param items those that are not derived from the groups, the dependencies or the records of the cluster */
    static List<Finding> of(HaNode node, List<OpsItem> items, List<OpsElection> elections) {
        NodeFindings all = new NodeFindings(node);
        for (GroupId group : node.groups()) {
            node.status(group).ifPresent(status -> node.internals()
                    .reserves(group)
                    .ifPresent(reserves -> all.replica(group, status, reserves)));
        }
        new TreeSet<>(node.storeStatus().rolledBack())
                .forEach(group -> all.found.add(new Finding(Kind.STORE_BEHIND, node.id(), group.value(), "")));
        node.duplicateNodes().values().forEach(text -> all.found.add(new Finding(Kind.DUPLICATE, node.id(), "", text)));
        node.continuity().dependencies().list().forEach(all::dependency);
        items.stream().filter(item -> item.level() != OpsLevel.OK).forEach(all::item);
        if (DrillActions.awaitAcknowledgement(node)) {
            String remedy = "Find the cause. Then run 'ha-admin drills acknowledge'.";
            all.add(OpsLevel.WARN, "A drill was not passed", "", remedy);
        }
        elections.forEach(all::election);
        BreakerSwitches.of(node).current().forEach(one -> all.found.add(Finding.switched(node.id(), one)));
        all.views.forEach(all::service);
        return all.found;
    }

    private void service(ReleaseView view) {
        view.instances().forEach(this::finishing);
        String name = view.service();
        ReleaseView.Condition now = view.condition();
        SwitchStep step =
                view.last() == null ? SwitchStep.COMMITTED : view.last().step();
        if (!now.outage().isEmpty()) {
            String other = view.colour().equals(view.live()) ? "" : view.colour();
            found.add(new Finding(Kind.NO_TRAFFIC, node.id(), name, now.outage(), other));
            add(OpsLevel.BAD, Words.gone(name), "", now.outage()); // for earlier releases, and for the profile
        } else if (now.serving() == 0) {
            found.add(new Finding(Kind.TRAFFIC_UNSURE, node.id(), name, ""));
        } else if (!now.standIn().isEmpty()) {
            String remedy = "Start the wanted version, or choose 'keep'.";
            add(OpsLevel.WARN, "A version stands in for the wanted one of service " + name, now.standIn(), remedy);
        } else if (step == SwitchStep.ROLL_BACK) {
            String remedy = "Wait until it has ended. The timeline has the reason.";
            add(OpsLevel.WARN, "The switch of service " + name + " is being rolled back", "", remedy);
        } else if (step.isLast() && !now.regression().isEmpty()) {
            String remedy = "Release a fix, or go back with 'ha-admin switch --service " + name + " --back'.";
            add(OpsLevel.WARN, "The release of service " + name + " is worse", now.regression(), remedy);
        }
        if (step.isLast() && now.serving() == 1 && !now.obstacle().isEmpty() && !view.hasThirdColour()) {
            add(
                    OpsLevel.WARN,
                    "One failure stops service " + name,
                    "Only one instance of " + view.live() + " serves. Colour " + view.colour()
                            + " does not stand in, because " + now.obstacle(),
                    "Start another instance of " + view.live() + ".");
        }
    }

    private void finishing(ReleaseView.Running instance) {
        if (!instance.finishing().isEmpty()) {
            String detail = instance.colour() + " is not live, and still runs " + instance.finishing();
            String remedy = "Keep that instance until the run has ended. If it hangs, take a thread dump, and kill it.";
            add(OpsLevel.WARN, "Jobs wait for a run on node " + instance.node(), "Colour " + detail, remedy);
        }
    }

    private void replica(GroupId group, GroupStatus status, Reserves reserves) {
        Redundancy redundancy = status.redundancy();
        SiteStatus site = node.siteStatus(group).orElse(null);
        boolean isLed = OpsSites.follows(node, group)
                || (node.isConnectedWithLeader(group)
                        && (status.role() != Role.RECONCILING || isTakingOverInOrder(status)))
                || (status.configuration() != null && status.configuration().isRemoved(node.id()));
        found.addAll(new ReplicaReport(
                        node.id(),
                        group,
                        status.epoch(),
                        Objects.toString(status.fault(), ""),
                        Objects.toString(status.stalled(), ""),
                        isLed ? null : Objects.toString(status.leaderless(), ""),
                        redundancy == null
                                ? List.of()
                                : Stream.concat(redundancy.missing().stream(), reserves.lost().stream())
                                        .toList(),
                        redundancy != null && redundancy.level() != Redundancy.Level.FULL,
                        site == null ? "" : site.state().id(),
                        site != null && site.otherLeader() != null,
                        site == null || site.isCurrent() ? "" : site.detail())
                .findings());
        Configuration known = status.configuration();
        if (known != null
                && !views.isEmpty()
                && !node.internals().colours().isOwnElection(group)
                && views.stream().allMatch(view -> view.holdsJobsBack(known))) {
            found.add(new Finding(Kind.JOBS_WAIT, node.id(), group.value(), "", "", status.epoch(), 0));
        }
        if (status.role() == Role.LEADER) {
            limits(group, status, reserves);
        }
        node.archiveStatus(group)
                .map(ArchiveStatus::shared)
                .filter(shared -> !shared.isEmpty())
                .ifPresent(shared -> found.add(Finding.sharedArchive(node.id(), shared)));
    }

    private void limits(GroupId group, GroupStatus status, Reserves reserves) {
        StoreStatus store = node.storeStatus();
        boolean isAway = !store.reachable() || store.refused().containsKey(group);
        if (node.internals().refusesOnlyCommands(group)
                || (isAway && reserves.writesToStore() && status.stalled() == null)) {
            found.add(new Finding(Kind.NO_WRITES, node.id(), group.value(), "", "", status.epoch(), 0));
        }
        if (isAway && reserves.leaseLeft() != null) {
            Instant now = node.internals().environment().now();
            long end = now.plus(reserves.leaseLeft()).toEpochMilli();
            found.add(new Finding(Kind.LEASE_ENDS, node.id(), group.value(), store.detail(), "", status.epoch(), end));
        }
    }

    /** Callers only wait for a moment in a transfer. The replica itself reports one that does not end. */
    private static boolean isTakingOverInOrder(GroupStatus status) {
        return status.configuration() != null
                && ChangeKind.of(status.configuration().reason()).isTransfer()
                && status.leaderless() == null
                && status.stalled() == null;
    }

    private void dependency(Dependency one) {
        boolean isOwn = one.kind() == Dependency.Kind.LOG || one.kind() == Dependency.Kind.COORDINATION_STORE;
        boolean isDown = one.state() == Dependency.State.DOWN;
        if (!isOwn && (isDown || one.state() == Dependency.State.DEGRADED)) {
            failing.add(one.name());
            add(
                    isDown ? OpsLevel.BAD : OpsLevel.WARN,
                    "Dependency " + one.name() + " is " + one.state(),
                    one.detail()
                            + (one.stops().isEmpty() ? "" : ". It is needed for " + String.join(", ", one.stops())),
                    "Check the " + (one.kind() == Dependency.Kind.DATABASE ? "database" : "service") + " behind it.");
        }
    }

    private void election(OpsElection election) {
        if (election.state().equals("unsure") && !failing.contains(election.name())) {
            add(OpsLevel.WARN, "Election " + election.name() + " has no known leader", election.detail(), "");
        }
    }

    private void item(OpsItem item) {
        String name = item.name();
        OpsLevel level = item.level();
        switch (item.kind()) {
            case "speed" ->
                add(level, "Node " + node.id() + " is slow", item.detail(), "Look at its disk, CPU and network.");
            case "shared state" ->
                add(
                        level,
                        "Shared state " + name.replaceFirst(": maps$", "") + " is nearly full",
                        "Writes that do not fit are refused.",
                        "Remove entries, or give all instances more memory (-Xmx).");
            case "outboxes" ->
                add(
                        level,
                        "The outbox of group " + name + " is " + (item.state().equals("late") ? "late" : "nearly full"),
                        "A full outbox rejects commands that add a message.",
                        "Bring the receiver back. The leader's log says why its sender fails.");
            case "error budgets" ->
                add(level, "Error budget " + name + " is " + item.state(), "", "Look at the incidents.");
            case "drills", "actions of the application" -> {} // in the records of the cluster
            default -> {
                if (!failing.contains(name.replaceFirst("/.*", ""))) {
                    other(item);
                }
            }
        }
    }

    private void other(OpsItem item) {
        String remedy = "Check the service behind it.";
        String broker =
                "Check its broker and the log of the instance. Restart the instance if the listener has stopped.";
        String name = item.name();
        switch (item.kind()) {
            case "guards" -> add(item.level(), "Guard " + name + " refuses calls", "", remedy);
            case "endpoints" -> add(item.level(), "Endpoint " + name + " is left out", "", remedy);
            case "listeners" -> add(item.level(), "Listener " + name + " does not consume", item.detail(), broker);
            default -> add(item.level(), name + " (" + item.kind() + ") needs attention", "State: " + item.state(), "");
        }
    }

    private void add(OpsLevel level, String title, String detail, String remedy) {
        found.add(new Finding(level == OpsLevel.BAD ? Kind.CRITICAL : Kind.WARNING, node.id(), title, detail, remedy));
    }
}
