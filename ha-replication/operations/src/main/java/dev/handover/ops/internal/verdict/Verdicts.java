package dev.handover.ops.internal.verdict;

import dev.handover.GroupId;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Node;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.GroupState.Service;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Returns the verdict on a cluster. */
public final class Verdicts {
    private static final int MAX_PROBLEMS = 40;

    private Verdicts() {}

    /** Returns the verdict that follows from an observation. */
    public static OpsVerdict of(Observation seen) {
        List<GroupState> groups = groups(seen);
        NodeProblems ofNodes = new NodeProblems(seen, groups);
        List<Problem> problems = new ArrayList<>(ofNodes.all());
        problems.addAll(FindingProblems.of(seen, groups));
        problems.addAll(JobProblems.of(seen));
        problems.addAll(RiskProblems.of(seen, groups, ofNodes::explainsRisks));
        problems.addAll(seen.blindSpots());
        List<GroupState> unsure =
                groups.stream().filter(group -> group.service == Service.UNSURE).toList();
        if (!unsure.isEmpty() && problems.stream().allMatch(problem -> problem.state() == State.NOTICE)) {
            String title = "The state of " + Words.groups(unsure) + " is not known";
            problems.add(new Problem(State.UNKNOWN, title, "", "", "", seen.admin("status")));
        }
        problems.sort(Comparator.comparing(Problem::state));
        List<Node> nodes = NodePicture.of(seen, groups, ofNodes.missing());
        return new OpsVerdict(Words.sentences(service(groups), presence(nodes)), bounded(problems), nodes);
    }

    /** Returns the names of the groups that are known not to serve. */
    public static Set<String> groupsThatAreDown(Observation seen) {
        return groups(seen).stream()
                .filter(group -> group.service.isDown())
                .map(group -> group.id.value())
                .collect(Collectors.toSet());
    }

    private static List<GroupState> groups(Observation seen) {
        Map<String, List<Finding>> findings = seen.findings().stream().collect(Collectors.groupingBy(Finding::subject));
        SortedSet<GroupId> ids = new TreeSet<>(seen.facts().configurations().keySet());
        seen.facts()
                .members()
                .values()
                .forEach(member -> ids.addAll(member.logs().keySet()));
        return ids.stream()
                .map(id -> new GroupState(seen, id, findings.getOrDefault(id.value(), List.of())))
                .toList();
    }

    /**
     * Returns the verdict of a tool that cannot read the configuration store, and therefore finds no node.
     *
     * @param recover the command line of a recovery; empty if nothing suggests a loss
     */
    public static OpsVerdict withoutStore(String recover) {
        String detail = "Without it, no node is found. The operations page of a node that runs knows more.";
        String remedy = "The error message has the reason. While the store can return, restart no node.";
        String purpose = recover.isEmpty() ? "" : Words.ifLost("its data");
        return blind("ha-admin does not reach the configuration store", detail, remedy, purpose, recover);
    }

    /** Does the same for a database. The tool cannot know whether its instances are disposable. */
    public static OpsVerdict withoutDatabase(String recover) {
        Problem any = withoutStore(recover).problems().get(0);
        return blind(
                any.title(),
                any.detail(),
                "Start the database, or restore the network to it. If it runs, check this user's rights. "
                        + any.remedy(),
                "Disposable instances have their own recovery in docs/operations/runbook.md. With data directories: "
                        + any.purpose(),
                recover);
    }

    /** Returns the verdict of a tool that reaches some voters, of which too few vote. */
    public static OpsVerdict withoutMostVoters(String recover) {
        return blind(
                "Most voters are missing",
                "No failover is possible. The error message has the reason for each voter.",
                "If they can return with their data, start them, and restart no other node until then.",
                Words.ifLost("their data", recover),
                recover);
    }

    /** Returns the verdict of a tool to which no node answers. */
    public static OpsVerdict withoutNodes(String detail, String recover) {
        return blind(
                "No node answers",
                detail,
                "Start the nodes. If they run, check the addresses, the network and the secret;"
                        + " the error message has the reason.",
                "Only if they refuse to start, or their data is lost for good, " + Words.RUN_RECOVER,
                recover);
    }

    private static OpsVerdict blind(String title, String detail, String remedy, String purpose, String command) {
        Problem problem = new Problem(State.UNKNOWN, title, detail, remedy, purpose, command);
        return new OpsVerdict("No group is known to serve.", List.of(problem), List.of());
    }

    /** Returns the blind spot of a cluster without groups. */
    public static Problem withoutGroups() {
        String remedy = "Start the application, or check that this is the right cluster.";
        return new Problem(State.UNKNOWN, "There is no group", "", remedy, "", "");
    }

    private static List<Problem> bounded(List<Problem> problems) {
        if (problems.size() <= MAX_PROBLEMS) {
            return problems;
        }
        List<Problem> first = new ArrayList<>(problems.subList(0, MAX_PROBLEMS - 1));
        String title = problems.size() - first.size() + " more problems are not listed";
        first.add(new Problem(problems.get(first.size()).state(), title, "", "Solve those above first.", "", ""));
        return first;
    }

    private static String service(List<GroupState> groups) {
        long serve = count(groups, Service.SERVES);
        long unheard = groups.stream()
                .filter(group -> group.service == Service.FOLLOWS)
                .filter(group -> !group.findings(Finding.Kind.SITE_SILENT).isEmpty())
                .count();
        long follow = count(groups, Service.FOLLOWS) - unheard;
        boolean isSure = count(groups, Service.UNSURE) + unheard == 0;
        if (groups.isEmpty()) {
            return "";
        } else if (groups.size() == 1) {
            return "Group " + groups.get(0).id + " "
                    + (serve + follow == 1
                            ? groups.get(0).service.one
                            : isSure ? "does not serve" : "is not known to serve");
        } else if (serve == groups.size() || follow == groups.size()) {
            return all(groups.size(), "groups") + " " + groups.get(0).service.several;
        }
        return (serve == 0 ? "no group " : serve + " of " + groups.size() + " groups ")
                + (isSure ? (serve > 1 ? "serve" : "serves") : (serve > 1 ? "are" : "is") + " known to serve")
                + (follow == 0 ? "" : ", and the other site leads " + follow);
    }

    private static long count(List<GroupState> groups, Service service) {
        return groups.stream().filter(group -> group.service == service).count();
    }

    private static String presence(List<Node> nodes) {
        long up = nodes.stream()
                .filter(node ->
                        node.condition().equals("up") || node.condition().equals("draining"))
                .count();
        if (up == 0) {
            return "no node is known to be up";
        } else if (up == nodes.size()) {
            return up == 1 ? "1 node is up" : all(nodes.size(), "nodes") + " are up";
        }
        return up + " of " + nodes.size() + " nodes " + (up == 1 ? "is" : "are") + " up";
    }

    private static String all(int count, String things) {
        return (count == 2 ? "both" : "all " + count) + " " + things;
    }
}
