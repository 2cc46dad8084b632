package dev.handover.ops.internal.verdict;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Node;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Abilities.Outlook;
import dev.handover.ops.internal.verdict.Abilities.Work;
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
        List<GroupState> used = groups.stream()
                .filter(group -> group.service != Service.UNUSED && group.service != Service.MOVED)
                .toList();
        Abilities abilities = Abilities.of(seen, used);
        Problems found = new Problems();
        NodeProblems ofNodes = new NodeProblems(seen, used, found);
        ofNodes.addAll();
        new FindingProblems(seen, groups, found).addAll();
        List<Problem> problems = found.all;
        JobProblems.addAll(seen, found);
        RiskProblems.add(seen, groups, ofNodes::explainsRisks, found);
        problems.addAll(seen.blindSpots().all);
        if (abilities.outlooks().containsValue(Outlook.UNSURE)
                && problems.stream().allMatch(problem -> problem.state() == State.NOTICE)) {
            found.add(State.UNKNOWN, "It is not known whether everything serves")
                    .command("", seen.admin("status"));
        }
        problems.sort(Comparator.comparing(Problem::state));
        List<Node> nodes = NodePicture.of(seen, groups, ofNodes.missing());
        String service = abilities.isMixed() ? abilities.words() : service(groups);
        return new OpsVerdict(Words.sentences(service, presence(seen, nodes)), bounded(problems), nodes);
    }

    /** Returns the names of the groups in which no leader can begin a run. */
    public static Set<String> groupsWithoutJobs(Observation seen) {
        return groups(seen).stream()
                .filter(group -> Abilities.of(seen, List.of(group)).outlooks().get(Work.JOBS) == Outlook.FAILS)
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

    /** Adds the blind spot of a cluster without groups. */
    public static void withoutGroups(Problems blindSpots) {
        blindSpots.add(State.UNKNOWN, "There is no group");
        blindSpots.remedy("Start the application, or check that this is the right cluster.");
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

    private static String presence(Observation seen, List<Node> nodes) {
        long up = nodes.stream()
                .map(node -> NodeId.of(node.name()))
                .filter(node -> seen.isUp(node) && !seen.silent().containsKey(node))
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
