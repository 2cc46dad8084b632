package dev.handover.ops.internal.verdict;

import dev.handover.NodeId;
import dev.handover.coordination.VoterStatus;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.GroupState.Cause;
import dev.handover.ops.internal.verdict.GroupState.Service;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the nodes that are missing, stopped or behind, and a store that does not answer, each with all its effects. */
final class NodeProblems {
    /** Number of copies with which a node that has left is not missed, as in {@code Redundancy}. */
    private static final int ENOUGH = 3;

    private static final String NO_FAILOVER = "no failover is possible";

    private static final String START = "Start another instance.";

    private final Observation seen;
    private final List<GroupState> groups;
    private final Problems problems;
    private final SortedSet<NodeId> missing = new TreeSet<>();
    private final SortedSet<NodeId> left = new TreeSet<>();

    /** @param groups those that are in use */
    NodeProblems(Observation seen, List<GroupState> groups, Problems problems) {
        this.seen = seen;
        this.groups = groups;
        this.problems = problems;
        for (GroupState group : groups) {
            boolean needsAll = group.service == Service.REFUSES || (group.copyCount() < ENOUGH && !group.isFull());
            group.absent.forEach(node -> (needsAll || group.awaited.contains(node) ? missing : left).add(node));
        }
        VoterStatus voters = seen.facts().voters();
        if (voters != null) {
            voters.missing().keySet().stream().filter(node -> !seen.isUp(node)).forEach(missing::add);
        }
        left.removeAll(missing);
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

    void addAll() {
        if (!missing.isEmpty()) {
            missingNodes();
        }
        stoppedReplicas();
        store();
        behind();
        if (!left.isEmpty()) {
            String title = Words.subject("node", left, "has left", "have left");
            problems.add(State.NOTICE, title, "the groups have enough copies");
            removal(left);
        }
    }

    private void missingNodes() {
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
        List<String> hosts = missing.stream().map(seen.hosts()).sorted().toList();
        String title = seen.isDisposable()
                ? Words.subject("instance", hosts, "was lost", "were lost")
                : Words.subject("node", missing, "is missing", "are missing");
        add(down, reduced, isFragile, title, votes);
        if (seen.isDisposable()) {
            String wait = "If " + (one ? "it has" : "they have") + " ended, the groups continue by themselves, by"
                    + " default within 45 s. Otherwise, restore the network between the instances.";
            problems.remedy(down.isEmpty() ? START : wait);
            return;
        }
        problems.remedy("Start " + Words.nodes(missing) + hosts() + ", or restore the network to "
                + (one ? "it." : "them.")
                + (blocksStore ? " While " + (one ? "it" : "they") + " can return, restart no other node." : ""));
        if (blocksStore || down.stream().anyMatch(group -> group.service != Service.REFUSES)) {
            String command = seen.recover(missing);
            problems.command(Words.ifLost(one ? "its data" : "their data", command), command);
        } else {
            removal(missing);
        }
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

    private void removal(SortedSet<NodeId> nodes) {
        NodeId first = nodes.first();
        List<GroupState> left = where(group -> group.absent.contains(first));
        if (!left.isEmpty()) {
            String purpose = "If " + (nodes.size() == 1 ? "it" : "one") + " will never return, "
                    + (seen.isVoter(first) ? "replace it in the setting voters, and " : "") + "remove it"
                    + (left.size() == 1 ? ":" : " from each group:");
            problems.command(purpose, seen.admin("member remove --group " + left.get(0).id + " --node " + first));
        }
    }

    /** Adds a cause with its effects: the groups that it has stopped, and those that have fewer copies. */
    private Problems add(
            List<GroupState> down, List<GroupState> reduced, boolean isCritical, String title, String... more) {
        boolean hasLastCopy =
                reduced.stream().anyMatch(group -> group.copyCount() == (group.service == Service.FOLLOWS ? 0 : 1));
        State state = !down.isEmpty() ? State.DOWN : isCritical || hasLastCopy ? State.CRITICAL : State.WARNING;
        List<String> effects = new ArrayList<>();
        Words.alike(down, group -> group.service)
                .forEach((service, alike) -> effects.add(Words.groups(alike, service.one, service.several)));
        Words.alike(reduced, GroupState::copyCount)
                .forEach((count, alike) -> effects.add(Words.groups(alike, "has ", "have ")
                        + (count == 1 ? "only one copy" : count + " copies") + " left"));
        effects.addAll(List.of(more));
        return problems.add(state, title, effects.toArray(String[]::new));
    }

    private void stoppedReplicas() {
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
        String title = (one ? "The replica on " : "Replicas on ")
                + Words.nodes(nodes)
                + (one ? " has stopped itself" : " have stopped themselves");
        add(down, reduced, true, title)
                .remedy("node " + fault.node() + " reports: " + fault.text())
                .command(one ? "" : "The fault of each replica:", one ? "" : seen.admin("status"));
    }

    private void store() {
        VoterStatus voters = seen.facts().voters();
        List<GroupState> down = areVotersAway() ? List.of() : where(group -> group.cause() == Cause.STORE);
        SortedSet<NodeId> mute =
                new TreeSet<>(voters == null ? List.of() : voters.missing().keySet());
        mute.removeAll(missing);
        if (voters != null && !voters.canDecide() && voters.recoveryInterrupted()) {
            add(down, List.of(), true, "A recovery was interrupted", NO_FAILOVER)
                    .remedy("Run it again, with the options that it had.")
                    .command(Words.capital(Words.RUN_RECOVER), seen.recover(List.of()));
        } else if (voters != null && !mute.isEmpty()) {
            String votes = !voters.canDecide()
                    ? NO_FAILOVER
                    : voters.canLoseAnother() ? "" : "if another voter fails, " + NO_FAILOVER;
            String title = Words.subject("voter", mute, "does", "do") + " not vote";
            String reason = String.valueOf(voters.missing().get(mute.first())) // the problem has its own command
                    .replaceFirst("\\. If [^.]* run 'ha-admin recover.*? of that host", "");
            add(down, List.of(), !votes.isEmpty(), title, "voter " + mute.first() + ": " + reason, votes)
                    .remedy("Read the log of " + Words.nodes(mute) + ", and compare the setting voters on all nodes.");
            if (!voters.canDecide()) {
                problems.command(Words.ifLost("the data of most voters"), seen.recover(List.of()));
            }
        } else if (seen.lacksStore() && !areVotersAway()) {
            String title = Words.capital(seen.store().does("does", "do") + " not answer");
            add(down, List.of(), true, title, seen.facts().storeProblem(), NO_FAILOVER)
                    .remedy("Start " + seen.store().name() + ", or restore the network. Restart no node before that.");
            if (!seen.isDisposable()) {
                problems.command(Words.ifLost("its data"), seen.recover(List.of()));
            }
        } else if (!seen.lacksStore() && !seen.findings(Kind.LEASE_ENDS).isEmpty()) {
            Finding first = seen.findings(Kind.LEASE_ENDS).get(0);
            String node = "Node " + seen.hosts().apply(first.node());
            add(down, List.of(), true, node + " does not reach " + seen.store().name(), first.text())
                    .remedy("Restore its network, or stop it.");
        }
    }

    private void behind() {
        List<GroupState> reduced =
                where(group -> !group.service.isDown() && !group.behind().isEmpty());
        if (!reduced.isEmpty()) {
            String title = Words.subject("node", nodes(reduced, GroupState::behind), "is", "are") + " not in sync";
            add(List.of(), reduced, false, title)
                    .remedy(
                            "A node that has just started catches up by itself. Otherwise, check its disk and its network.")
                    .command("How far it is:", seen.admin("status --group " + reduced.get(0).id));
        }
        List<GroupState> vacant = where(group -> !explains(group)
                && !group.isFull()
                && seen.isDisposable()
                && !group.findings(Kind.REDUCED).isEmpty());
        if (!vacant.isEmpty()) {
            add(List.of(), vacant, false, "An instance was lost and is not replaced")
                    .remedy(START);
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
