package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.GroupState.Cause;
import dev.handover.ops.internal.verdict.GroupState.Service;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the problems that no missing node explains. What several nodes or groups have in common is one problem. */
final class FindingProblems {
    private static final String REPLICAS = "The state of each replica:";

    private final Observation seen;
    private final List<GroupState> groups;
    private final Problems problems;

    FindingProblems(Observation seen, List<GroupState> groups, Problems problems) {
        this.seen = seen;
        this.groups = groups;
        this.problems = problems;
    }

    void addAll() {
        Words.alike(seen.findings(Kind.NO_TRAFFIC), Finding::subject).forEach(this::traffic);
        jobs();
        Words.alike(groups, group -> group.service).forEach(this::service);
        storeBehind(seen.findings(Kind.STORE_BEHIND));
        cutOff();
        seen.findings(Kind.DUPLICATE).stream().limit(1).forEach(first -> problems.add(
                        State.CRITICAL, "Two processes have the same node id", first.text())
                .remedy("give one of them another id, or stop it"));
        sites();
        parts(Kind.CRITICAL, State.CRITICAL);
        parts(Kind.WARNING, State.WARNING);
        silent();
    }

    /** Prefers the finding of an idle colour, which knows why it does not stand in. */
    private void traffic(String service, List<Finding> found) {
        Finding best = Collections.max(found, Comparator.comparing(Finding::remedy));
        problems.add(State.DOWN, Words.gone(service)).remedy(best.text());
        if (!best.remedy().isEmpty()) {
            String command = "switch --service " + service + " --to " + best.remedy();
            problems.command("To make " + best.remedy() + " live:", seen.admin(command));
        }
    }

    private void jobs() {
        List<GroupState> held =
                groups.stream().filter(GroupState::holdsJobsBack).toList();
        if (!held.isEmpty() && seen.findings(Kind.NO_TRAFFIC).isEmpty()) {
            problems.add(State.WARNING, "The live colour does not lead " + Words.groups(held), "no job runs there")
                    .remedy("if this lasts, check that the live instances reach the others and the store");
        }
    }

    private void service(Service service, List<GroupState> alike) {
        List<GroupState> some = alike.stream()
                .filter(group -> !service.isDown() || group.cause() == Cause.OWN)
                .toList();
        if (some.isEmpty()) {
            return;
        }
        GroupState first = some.get(0);
        String title = Words.groups(some, service.one, service.several);
        if (service == Service.UNUSED) {
            problems.add(State.WARNING, title)
                    .remedy("start the application that has the group")
                    .command("Only if it is no longer needed:", seen.admin("group forget " + first.id));
        } else if (service == Service.MOVED) {
            String reason = first.configuration == null ? "" : "it was " + first.configuration.reason();
            problems.add(State.WARNING, title, reason).remedy("use the new configuration store");
        } else if (service.isDown()) {
            String reason = Stream.of(Kind.STALLED, Kind.WAITS, Kind.LEADERLESS)
                    .flatMap(kind -> first.findings(kind).stream())
                    .filter(finding -> !finding.text().isEmpty())
                    .map(finding -> "node " + finding.node() + " reports: " + finding.text())
                    .findFirst()
                    .orElse("if this lasts for more than some seconds, read the logs of the nodes");
            String remedy = service == Service.REFUSES
                    ? "fewer than minInSync replicas are in sync. Start another node, or wait for one that catches up"
                    : reason;
            problems.add(State.DOWN, title).remedy(remedy).command(REPLICAS, seen.admin("status --group " + first.id));
        }
    }

    private void storeBehind(List<Finding> found) {
        if (!found.isEmpty()) {
            String detail = "the newest state of " + groups(found) + " is lost there, so no failover is possible";
            problems.add(State.CRITICAL, Words.capital(seen.store().does("is", "are") + " behind the nodes"), detail);
            if (seen.isDisposable()) {
                problems.remedy("Leave the instances running. They continue from the most recent copy.");
            } else {
                problems.remedy("Bring the newest data back. While that is possible, restart no node.")
                        .command(Words.ifLost("that"), seen.recover(List.of()));
            }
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
            String title = Words.subject("node", nodes(found), "does", "do") + " not reach the leader of ";
            problems.add(State.CRITICAL, title + groups(found), "commands that are sent there fail")
                    .remedy("check that the leader runs, and the network to it")
                    .command(
                            REPLICAS,
                            seen.admin("status --group " + found.get(0).subject()));
        }
    }

    private void sites() {
        List<Finding> blocked = seen.findings(Kind.SITE_BLOCKED);
        List<Finding> silent = seen.findings(Kind.SITE_SILENT);
        List<Finding> behind = seen.findings(Kind.SITE_BEHIND);
        if (!blocked.isEmpty()) {
            String detail = "nothing of " + groups(blocked) + " is copied";
            problems.add(State.CRITICAL, "Copying between the sites is blocked", detail)
                    .remedy(blocked.get(0).text())
                    .command("The state of each copy:", seen.admin("site status"));
        }
        if (!silent.isEmpty()) {
            String detail = "no site is known to serve " + groups(silent);
            problems.add(State.CRITICAL, "No leader of the other site answers", detail)
                    .remedy("check the other site, and the link to it. Do not take over while it serves its clients")
                    .command("Only if that site is lost:", seen.admin("site take-over"));
        }
        if (!behind.isEmpty()) {
            String detail = "if the leading site is lost, so are the newest writes of " + groups(behind);
            problems.add(State.WARNING, "The following site has no current copy", detail)
                    .remedy(behind.get(0).text())
                    .command("The age of each copy:", seen.admin("site status"));
        }
    }

    private void parts(Kind kind, State state) {
        Words.alike(seen.findings(kind), Finding::subject).forEach((title, found) -> {
            Finding first = found.get(0);
            String by = title.startsWith("Node " + first.node() + " ") ? "" : "seen on " + Words.nodes(nodes(found));
            if (problems.all.stream().noneMatch(worse -> worse.title().equals(title) && worse.state() == State.DOWN)) {
                problems.add(state, title, first.text(), by).remedy(first.remedy());
            }
        });
    }

    private void silent() {
        if (!seen.silent().isEmpty()) {
            String asker = seen.observer() == null ? "ha-admin" : "this node";
            String title = Words.subject("node", seen.silent().keySet(), "does", "do") + " not answer " + asker;
            problems.add(State.UNKNOWN, title, seen.silent().values().iterator().next())
                    .remedy("check that it runs, and that " + asker + " reaches its peer port");
        }
    }

    private static Set<NodeId> nodes(List<Finding> found) {
        return Words.alike(found, Finding::node).keySet();
    }

    private static String groups(List<Finding> found) {
        return RiskText.named("group", Words.alike(found, Finding::subject).keySet());
    }
}
