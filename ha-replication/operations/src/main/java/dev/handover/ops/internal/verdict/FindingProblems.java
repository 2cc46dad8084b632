package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.GroupState.Cause;
import dev.handover.ops.internal.verdict.GroupState.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems that no missing node explains. What several nodes or groups have in common is one problem. */
final class FindingProblems {
    private final Observation seen;
    private final List<GroupState> groups;
    private final List<Problem> problems = new ArrayList<>();

    private FindingProblems(Observation seen, List<GroupState> groups) {
        this.seen = seen;
        this.groups = groups;
    }

    static List<Problem> of(Observation seen, List<GroupState> groups) {
        FindingProblems found = new FindingProblems(seen, groups);
        found.services();
        found.storeBehind();
        found.cutOff();
        found.duplicates();
        found.sites();
        found.parts(Kind.CRITICAL, State.CRITICAL);
        found.parts(Kind.WARNING, State.WARNING);
        found.silent();
        return found.problems;
    }

    private void add(State state, String title, String detail, String remedy, String purpose, String command) {
        String line = command.isEmpty() ? "" : seen.admin(command);
        problems.add(new Problem(state, title, Words.sentences(detail), Words.sentences(remedy), purpose, line));
    }

    private void services() {
        Map<Service, List<GroupState>> alike = groups.stream()
                .filter(group ->
                        group.cause() == Cause.OWN || group.service == Service.UNUSED || group.service == Service.MOVED)
                .collect(Collectors.groupingBy(group -> group.service, TreeMap::new, Collectors.toList()));
        alike.forEach((service, some) -> service(Words.groups(some, service.one, service.several), some.get(0)));
    }

    private void service(String title, GroupState first) {
        if (first.service == Service.UNUSED) {
            String remedy = "start the application that has the group";
            add(State.WARNING, title, "", remedy, "Only if it is no longer needed:", "group forget " + first.id);
        } else if (first.service == Service.MOVED) {
            String reason = first.configuration == null ? "" : "it was " + first.configuration.reason();
            add(State.WARNING, title, reason, "use the new configuration store", "", "");
        } else {
            String reason = Stream.of(Kind.STALLED, Kind.WAITS, Kind.LEADERLESS)
                    .flatMap(kind -> first.findings(kind).stream())
                    .filter(finding -> !finding.text().isEmpty())
                    .map(finding -> "node " + finding.node() + " reports: " + finding.text())
                    .findFirst()
                    .orElse("if this lasts for more than some seconds, read the logs of the nodes");
            String remedy = first.service == Service.REFUSES
                    ? "fewer than minInSync replicas are in sync. Start another node, or wait for one that catches up"
                    : reason;
            add(State.DOWN, title, "", remedy, "The state of each replica:", "status --group " + first.id);
        }
    }

    private void storeBehind() {
        List<Finding> found = seen.findings(Kind.STORE_BEHIND);
        if (!found.isEmpty()) {
            boolean heals = seen.isDisposable();
            problems.add(new Problem(
                    State.CRITICAL,
                    "The configuration store is behind its nodes",
                    "It has lost the newest state of " + groups(found) + ", so no failover is possible.",
                    heals
                            ? "Leave the instances running. They continue from the most recent copy."
                            : "Give the store its newest data again. While that is possible, restart no node.",
                    heals ? "" : Words.ifLost("that"),
                    heals ? "" : seen.recover(List.of())));
        }
    }

    private void cutOff() {
        List<Finding> found = groups.stream()
                .filter(group -> group.service == Service.SERVES || group.service == Service.UNSURE)
                .flatMap(group -> group.findings(Kind.LEADERLESS).stream())
                // A replica that has just joined has no epoch. It gives a reason if it finds no leader for seconds.
                .filter(finding -> finding.epoch() > 0 || !finding.text().isEmpty())
                .toList();
        if (!found.isEmpty()) {
            add(
                    State.CRITICAL,
                    Words.subject("node", nodes(found), "does", "do") + " not reach the leader of " + groups(found),
                    "commands that are sent there fail",
                    "check that the leader runs, and the network to it",
                    "The state of each replica:",
                    "status --group " + found.get(0).subject());
        }
    }

    private void duplicates() {
        seen.findings(Kind.DUPLICATE).stream()
                .findFirst()
                .ifPresent(first -> add(
                        State.CRITICAL,
                        "Two processes have the same node id",
                        first.text(),
                        "give one of them another id, or stop it",
                        "",
                        ""));
    }

    private void sites() {
        List<Finding> blocked = seen.findings(Kind.SITE_BLOCKED);
        List<Finding> silent = seen.findings(Kind.SITE_SILENT);
        List<Finding> behind = seen.findings(Kind.SITE_BEHIND);
        if (!blocked.isEmpty()) {
            String detail = "nothing of " + groups(blocked) + " is copied";
            String title = "Copying between the sites is blocked";
            add(State.CRITICAL, title, detail, blocked.get(0).text(), "The state of each copy:", "site status");
        }
        if (!silent.isEmpty()) {
            add(
                    State.CRITICAL,
                    "No leader of the other site answers",
                    "no site is known to serve " + groups(silent),
                    "check the other site, and the link to it. Do not take over while it serves its clients",
                    "Only if that site is lost:",
                    "site take-over");
        }
        if (!behind.isEmpty()) {
            add(
                    State.WARNING,
                    "The following site has no current copy",
                    "if the leading site is lost, so are the newest writes of " + groups(behind),
                    behind.get(0).text(),
                    "The age of each copy:",
                    "site status");
        }
    }

    private void parts(Kind kind, State state) {
        Map<String, List<Finding>> alike = seen.findings(kind).stream()
                .collect(Collectors.groupingBy(Finding::subject, TreeMap::new, Collectors.toList()));
        alike.forEach((title, found) -> {
            Finding first = found.get(0);
            String by = title.startsWith("Node " + first.node() + " ") ? "" : "seen on " + Words.nodes(nodes(found));
            add(state, title, Words.sentences(first.text(), by), first.remedy(), "", "");
        });
    }

    private void silent() {
        if (!seen.silent().isEmpty()) {
            String asker = seen.observer() == null ? "ha-admin" : "this node";
            add(
                    State.UNKNOWN,
                    Words.subject("node", seen.silent().keySet(), "does", "do") + " not answer " + asker,
                    seen.silent().values().iterator().next(),
                    "check that it runs, and that " + asker + " reaches its peer port",
                    "",
                    "");
        }
    }

    private static SortedSet<NodeId> nodes(List<Finding> found) {
        return sorted(found, Finding::node);
    }

    private static String groups(List<Finding> found) {
        return RiskText.named("group", sorted(found, Finding::subject));
    }

    private static <T extends Comparable<T>> SortedSet<T> sorted(List<Finding> found, Function<Finding, T> part) {
        return found.stream().map(part).collect(Collectors.toCollection(TreeSet::new));
    }
}
