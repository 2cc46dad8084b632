package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.GroupState.Cause;
import dev.handover.ops.internal.verdict.GroupState.Service;
import dev.handover.replication.recovery.internal.RecoverLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the nodes that are missing, stopped or behind, and a store that does not answer, each with all its effects. */
final class NodeProblems {
    /** Number of copies with which a node that has left is not missed, as in {@code Redundancy}. */
    private static final int ENOUGH = 3;

    private static final String NO_FAILOVER = "no failover is possible";

    private final Observation seen;
    private final List<GroupState> groups;
    private final SortedSet<NodeId> missing = new TreeSet<>();
    private final SortedSet<NodeId> left = new TreeSet<>();

    NodeProblems(Observation seen, List<GroupState> groups) {
        this.seen = seen;
        this.groups = groups.stream()
                .filter(group -> group.service != Service.UNUSED && group.service != Service.MOVED)
                .toList();
        for (GroupState group : this.groups) {
            for (NodeId node : group.absent) {
                (isMissed(node, group) ? missing : left).add(node);
            }
        }
        VoterStatus voters = seen.facts().voters();
        if (voters != null) {
            voters.missing().keySet().stream().filter(node -> !seen.isUp(node)).forEach(missing::add);
        }
        left.removeAll(missing);
    }

    private static boolean isMissed(NodeId node, GroupState group) {
        int copies = (group.service == Service.FOLLOWS ? group.joined : group.copies).size();
        return group.awaited.contains(node) || group.service == Service.REFUSES || (copies < ENOUGH && !group.isFull());
    }

    /** Returns the nodes that are not up, and without which the cluster has less reserve. */
    SortedSet<NodeId> missing() {
        return missing;
    }

    /** Returns whether one of these problems already says that the group has too few copies. */
    private boolean explains(GroupState group) {
        return group.service.isDown()
                || !group.faulted.isEmpty()
                || !group.behind().isEmpty()
                || lacks(group);
    }

    /** Returns whether the group is explained, or has a node of which it is not known whether it can catch up. */
    boolean explainsRisks(GroupState group) {
        return explains(group) || group.joined.stream().anyMatch(seen.silent()::containsKey);
    }

    private boolean lacks(GroupState group) {
        return group.absent.stream().anyMatch(missing::contains);
    }

    List<Problem> all() {
        List<Problem> problems = new ArrayList<>();
        if (!missing.isEmpty()) {
            problems.add(missingNodes());
        }
        stoppedReplicas(problems);
        store(problems);
        behind(problems);
        if (!left.isEmpty()) {
            problems.add(new Problem(
                    State.NOTICE,
                    Words.subject("node", left, "has", "have") + " left",
                    "The groups have enough copies.",
                    "",
                    removal(left),
                    remove(left)));
        }
        return problems;
    }

    private Problem missingNodes() {
        boolean one = missing.size() == 1;
        boolean blocksStore = areVotersAway();
        List<GroupState> down =
                where(group -> group.cause() == Cause.MISSING_NODES || (blocksStore && group.cause() == Cause.STORE));
        List<GroupState> reduced = where(group -> !group.service.isDown() && lacks(group));
        VoterStatus voters = seen.facts().voters();
        boolean isFragile =
                voters != null && !voters.canLoseAnother() && missing.stream().anyMatch(seen::isVoter);
        String votes = blocksStore
                ? "most voters are missing, so " + NO_FAILOVER
                : isFragile ? "if another voter fails, " + NO_FAILOVER : "";
        State state = state(down, reduced, isFragile);
        String title = Words.subject("node", missing, "is", "are") + " missing";
        String detail = Words.sentences(Words.services(down), copies(reduced), votes);
        if (seen.isDisposable()) {
            String remedy = "If " + (one ? "it has" : "they have") + " ended, the groups continue by themselves, by"
                    + " default within 45 s. Otherwise, restore the network between the instances.";
            return new Problem(state, title, detail, remedy, "", "");
        }
        String remedy = "Start " + Words.nodes(missing) + hosts() + ", or restore the network to "
                + (one ? "it." : "them.")
                + (blocksStore ? " While " + (one ? "it" : "they") + " can return, restart no other node." : "");
        if (blocksStore || down.stream().anyMatch(group -> group.service != Service.REFUSES)) {
            String command = seen.recover(missing);
            String purpose = Words.ifLost(one ? "its data" : "their data", command);
            return new Problem(state, title, detail, remedy, purpose, command);
        }
        return new Problem(state, title, detail, remedy, removal(missing), remove(missing));
    }

    /** Returns whether the missing nodes alone leave the voters without a majority. */
    private boolean areVotersAway() {
        VoterStatus voters = seen.facts().voters();
        return voters != null
                && seen.lacksVoters()
                && 2 * missing.stream().filter(seen::isVoter).count()
                        >= voters.voters().size();
    }

    private String hosts() {
        List<String> hosts = missing.stream()
                .map(seen.facts().profiles()::get)
                .map(profile -> profile == null ? "" : profile.host())
                .distinct()
                .toList();
        return hosts.contains("") || hosts.size() > ENOUGH ? "" : " (on " + String.join(", ", hosts) + ")";
    }

    private String removal(SortedSet<NodeId> nodes) {
        NodeId first = nodes.first();
        int count = where(group -> group.absent.contains(first)).size();
        return count == 0
                ? ""
                : "If " + (nodes.size() == 1 ? "it" : "one") + " will never return, "
                        + (seen.isVoter(first) ? "replace it in the setting voters, and " : "") + "remove it"
                        + (count == 1 ? ":" : " from each group:");
    }

    private String remove(SortedSet<NodeId> nodes) {
        return where(group -> group.absent.contains(nodes.first())).stream()
                .findFirst()
                .map(group -> seen.admin("member remove --group " + group.id + " --node " + nodes.first()))
                .orElse("");
    }

    private static State state(List<GroupState> down, List<GroupState> reduced, boolean isCritical) {
        return !down.isEmpty()
                ? State.DOWN
                : isCritical || reduced.stream().anyMatch(NodeProblems::hasLastCopy) ? State.CRITICAL : State.WARNING;
    }

    private static boolean hasLastCopy(GroupState group) {
        return group.service == Service.FOLLOWS ? group.joined.isEmpty() : group.copies.size() == 1;
    }

    /** Returns how many copies the groups have left. */
    private static String copies(List<GroupState> reduced) {
        Map<Integer, List<GroupState>> alike = reduced.stream()
                .collect(Collectors.groupingBy(
                        group -> (group.service == Service.FOLLOWS ? group.joined : group.copies).size(),
                        TreeMap::new,
                        Collectors.toList()));
        return alike.entrySet().stream()
                .map(each -> Words.groups(each.getValue(), "has ", "have ")
                        + (each.getKey() == 1 ? "only one copy" : each.getKey() + " copies") + " left.")
                .collect(Collectors.joining(" "));
    }

    private void stoppedReplicas(List<Problem> problems) {
        List<GroupState> stopped = where(group -> !group.faulted.isEmpty());
        if (stopped.isEmpty()) {
            return;
        }
        SortedSet<NodeId> nodes = nodes(stopped, group -> group.faulted);
        List<GroupState> down = where(group -> group.cause() == Cause.FAULT);
        List<GroupState> reduced = where(group -> !group.faulted.isEmpty() && !group.service.isDown());
        GroupState first = (down.isEmpty() ? stopped : down).get(0);
        Finding fault = first.findings(Kind.FAULT).get(0);
        boolean one = nodes.size() == 1 && stopped.size() == 1;
        problems.add(new Problem(
                state(down, reduced, true),
                (one ? "The replica on " : "Replicas on ")
                        + Words.nodes(nodes)
                        + (one ? " has stopped itself" : " have stopped themselves"),
                Words.sentences(Words.services(down), copies(reduced)),
                Words.sentences("node " + fault.node() + " reports: " + fault.text()),
                one ? "" : "The fault of each replica:",
                one ? "" : seen.admin("status")));
    }

    private void store(List<Problem> problems) {
        VoterStatus voters = seen.facts().voters();
        List<GroupState> down = areVotersAway() ? List.of() : where(group -> group.cause() == Cause.STORE);
        SortedSet<NodeId> mute =
                new TreeSet<>(voters == null ? List.of() : voters.missing().keySet());
        mute.removeAll(missing);
        if (voters != null && !voters.canDecide() && voters.problem().contains(RecoverLine.INTERRUPTED)) {
            problems.add(new Problem(
                    state(down, List.of(), true),
                    "A recovery was interrupted",
                    Words.sentences(Words.services(down), NO_FAILOVER),
                    "Run it again, with the options that it had.",
                    Words.capital(Words.RUN_RECOVER),
                    seen.recover(List.of())));
        } else if (voters != null && !mute.isEmpty()) {
            String votes = !voters.canDecide()
                    ? NO_FAILOVER
                    : voters.canLoseAnother() ? "" : "if another voter fails, " + NO_FAILOVER;
            problems.add(new Problem(
                    state(down, List.of(), !votes.isEmpty()),
                    Words.subject("voter", mute, "does", "do") + " not vote",
                    Words.sentences(
                            Words.services(down),
                            "voter " + mute.first() + ": "
                                    + withoutCommand(voters.missing().get(mute.first())),
                            votes),
                    "Read the log of " + Words.nodes(mute) + ", and compare the setting voters on all nodes.",
                    voters.canDecide() ? "" : Words.ifLost("the data of most voters"),
                    voters.canDecide() ? "" : seen.recover(List.of())));
        } else if (seen.lacksStore() && !areVotersAway()) {
            problems.add(new Problem(
                    state(down, List.of(), true),
                    "The configuration store does not answer",
                    Words.sentences(Words.services(down), seen.facts().storeProblem(), NO_FAILOVER),
                    (seen.facts().adminOptions().startsWith("--database ") ? "Start the database" : "Start it")
                            + ", or restore the network to it. Restart no node before it is back.",
                    seen.isDisposable() ? "" : Words.ifLost("its data"),
                    seen.isDisposable() ? "" : seen.recover(List.of())));
        }
    }

    /** Removes the sentence that advises a recovery, because the problem has its own command. */
    private static String withoutCommand(@Nullable String reason) {
        return String.valueOf(reason).replaceFirst("\\. If [^.]* run 'ha-admin recover.*? of that host", "");
    }

    private void behind(List<Problem> problems) {
        List<GroupState> reduced =
                where(group -> !group.service.isDown() && !group.behind().isEmpty());
        if (!reduced.isEmpty()) {
            SortedSet<NodeId> nodes = nodes(reduced, GroupState::behind);
            problems.add(new Problem(
                    state(List.of(), reduced, false),
                    Words.subject("node", nodes, "is", "are") + " not in sync",
                    copies(reduced),
                    "A node that has just started catches up by itself. Otherwise, check its disk and its network.",
                    "How far it is:",
                    seen.admin("status --group " + reduced.get(0).id)));
        }
        List<GroupState> vacant = where(group -> !explains(group)
                && !group.isFull()
                && seen.isDisposable()
                && !group.findings(Kind.REDUCED).isEmpty());
        if (!vacant.isEmpty()) {
            problems.add(new Problem(
                    state(List.of(), vacant, false),
                    "An instance was lost and is not replaced",
                    copies(vacant),
                    "Start another instance.",
                    "",
                    ""));
        }
    }

    private List<GroupState> where(Predicate<GroupState> condition) {
        return groups.stream().filter(condition).toList();
    }

    private static SortedSet<NodeId> nodes(List<GroupState> some, Function<GroupState, Collection<NodeId>> part) {
        return some.stream()
                .flatMap(group -> part.apply(group).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
