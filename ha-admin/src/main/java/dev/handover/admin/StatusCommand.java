package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.admin.Nodes.Status;
import dev.handover.continuity.ClockCheck;
import dev.handover.continuity.Continuity;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VoterStatus;
import dev.handover.internal.Environment;
import dev.handover.ops.OpsVerdict;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.recovery.internal.MovedGroup;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.register.internal.GroupKind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the state of groups in the configuration store with the state that their nodes report. The two always differ
 * for a moment during a failover, so a problem is reported only if it persists.
 */
final class StatusCommand {
    /** Name of the line that says who has stopped the automatic actions. The line is missing while they are allowed. */
    static final String ACTIONS = "automaticActions";

    /** Time after which a difference counts as a problem. */
    private static final Duration LASTING = Duration.ofSeconds(1);

    /** Longest time for the check, even if the configuration keeps changing. */
    private static final Duration LONGEST = Duration.ofSeconds(15);

    private static final Duration PAUSE = Duration.ofMillis(200);

    /** With more groups, the text leaves out those without a problem. */
    private static final int FEW_GROUPS = 8;

    /**
     * The state of a group at one moment.
     *
     * @param awaitsInstance whether it is disposable, and no instance runs with it
     */
    private record Seen(
            GroupId group,
            @Nullable Configuration stored,
            List<Status> replicas,
            List<String> problems,
            boolean awaitsInstance) {}

    /** What was seen when all problems had lasted; {@code voters} is empty if the store is another service. */
    private record Settled(List<Seen> groups, Optional<VoterStatus> voters) {
        /** Returns what is wrong with the voters; empty if nothing is, or there are none. */
        String voterProblem() {
            return voters.map(VoterStatus::problem).orElse("");
        }
    }

    private final ConfigurationStore store;
    private final Nodes.Access access;
    private final Environment environment;

    /** The nodes that were announced at the last look. */
    private List<Member> members = List.of();

    private ServiceState service = ServiceState.NONE;

    StatusCommand(Nodes.Access access) {
        this.access = access;
        store = access.store();
        environment = Environment.ofHolder(store);
    }

    /** Returns the verdict of the status of all groups. */
    OpsVerdict verdict() throws IOException {
        ClusterVerdict cluster = new ClusterVerdict();
        for (Seen one : settled(null).groups()) {
            add(one, missing(one), cluster);
        }
        return cluster.form(store, members, service);
    }

    private static void add(Seen one, List<NodeId> missing, ClusterVerdict cluster) {
        cluster.add(one.group(), one.stored(), one.replicas(), missing);
        if (one.awaitsInstance()) {
            cluster.disposable();
        }
    }

    /** Shows all groups, and the verdict on the cluster. */
    static ExitCode all(Arguments arguments, Output output) throws IOException {
        Nodes.Security security = Nodes.Security.of(arguments);
        try (ConfigurationStore store = Store.connect(arguments)) {
            return new StatusCommand(new Nodes.Access(store, Nodes.cluster(arguments), security)).all(output);
        } catch (IOException e) {
            if (!output.isJson()) {
                VerdictText.lines(Unreached.verdict(arguments, e)).forEach(output::part);
            }
            throw e;
        }
    }

    private ExitCode all(Output output) throws IOException {
        Settled settled = settled(null);
        List<Seen> seen = settled.groups();
        List<CommandResult> groups = new ArrayList<>();
        ClusterVerdict cluster = new ClusterVerdict();
        for (Seen one : seen) {
            List<NodeId> missing = missing(one);
            if (output.isJson() || seen.size() <= FEW_GROUPS || !one.problems().isEmpty() || !missing.isEmpty()) {
                groups.add(describe(one, missing));
            }
            add(one, missing, cluster);
        }
        OpsVerdict verdict = cluster.form(store, members, service);
        List<String> problems = new ArrayList<>();
        if (seen.isEmpty()) {
            problems.add("no group is stored there; check " + Store.options(store));
        }
        if (!settled.voterProblem().isEmpty()) {
            problems.add(settled.voterProblem());
        }
        CommandResult ofCluster = new CommandResult();
        settled.voters().ifPresent(voters -> ofCluster.with("voters", describe(voters)));
        String stopped = stoppedActions();
        if (!stopped.isEmpty()) {
            ofCluster.with(ACTIONS, stopped);
        }
        if (output.isJson()) {
            output.print(new CommandResult()
                    .with("groups", groups)
                    .with("problems", problems)
                    .withAll(ofCluster)
                    .with("verdict", VerdictText.fields(verdict)));
        } else {
            if (groups.size() < seen.size()) {
                ofCluster.with(
                        "groups without a problem", seen.size() - groups.size() + "; --group or --json shows them");
            }
            if (!ofCluster.isEmpty()) {
                groups.add(ofCluster);
            }
            printText(verdict, groups, output);
        }
        problems.forEach(output::complain);
        return problems.isEmpty()
                        && verdict.state().compareTo(OpsVerdict.State.CRITICAL) > 0
                        && seen.stream().allMatch(one -> one.problems().isEmpty())
                ? ExitCode.DONE
                : ExitCode.PROBLEMS;
    }

    private void printText(OpsVerdict verdict, List<CommandResult> groups, Output output) {
        VerdictText.lines(verdict).forEach(output::part);
        OverviewText.lines(service.overview(), environment.now()).forEach(output::part);
        if (!groups.isEmpty()) {
            output.part("");
            output.print("groups", groups);
            output.part("");
            output.part(Text.visible(verdict.headline())); // again, where a terminal shows it
        }
    }

    /** Shows one group. */
    ExitCode one(GroupId group, Output output) throws IOException {
        Settled settled = settled(group);
        Seen seen = settled.groups().get(0);
        if (seen.stored() == null && seen.replicas().isEmpty()) {
            throw Store.noSuchGroup(store, group);
        }
        if (!settled.voterProblem().isEmpty()) {
            seen.problems().add(settled.voterProblem());
        }
        CommandResult answer = describe(seen, missing(seen));
        settled.voters().ifPresent(voters -> answer.with("voters", describe(voters)));
        String stopped = stoppedActions();
        output.print(stopped.isEmpty() ? answer : answer.with(ACTIONS, stopped));
        return seen.problems().isEmpty() ? ExitCode.DONE : ExitCode.PROBLEMS;
    }

    /** Returns who has stopped the automatic actions of the cluster, when and why; empty if they are allowed. */
    private String stoppedActions() {
        try {
            return Store.answer(Continuity.read(store.records()), store)
                    .automaticActionsStopped()
                    .orElse("");
        } catch (IOException e) { // the groups can be shown nevertheless
            return "unknown: " + e.getMessage();
        }
    }

    private Settled settled(@Nullable GroupId only) throws IOException {
        try {
            return lasting(only);
        } catch (IOException e) {
            String reason = Objects.toString(e.getMessage());
            StoreDescription name = store.description();
            throw reason.startsWith(name.name() + " did not answer")
                    ? new IOException(
                            reason + ". The nodes are found through "
                                    + (name.isPlural() ? "them. Until they are back" : "it. Until it is back")
                                    + ", a group commits only while its leader and the followers that it waits for run."
                                    + " The leader's log, operations page and /ready say whether it does."
                                    + " While the store can return,"
                                    + " restart no node",
                            e)
                    : e;
        }
    }

    private Settled lasting(@Nullable GroupId only) throws IOException {
        long begin = environment.nanoTime();
        long unchangedSince = begin;
        List<Seen> before = List.of();
        while (true) {
            Settled settled = new Settled(readGroups(only), store.voterStatus());
            List<Seen> seen = settled.groups();
            long now = environment.nanoTime();
            if (!sameConfigurations(before, seen)) {
                unchangedSince = now;
            }
            if (settled.voterProblem().isEmpty()
                            && seen.stream().allMatch(one -> one.problems().isEmpty())
                    || now - unchangedSince >= LASTING.toNanos()
                    || now - begin >= LONGEST.toNanos()) {
                return settled;
            }
            before = seen;
            Pause.sleep(environment, PAUSE, "interrupted");
        }
    }

    /** Returns whether the groups with problems have the same configurations as before. */
    private static boolean sameConfigurations(List<Seen> before, List<Seen> now) {
        return now.stream().filter(one -> !one.problems().isEmpty()).allMatch(one -> before.stream()
                .anyMatch(other -> other.group().equals(one.group()) && Objects.equals(other.stored(), one.stored())));
    }

    /**
     * Reads the state of the groups. The store is asked last, because it must then contain everything that a node has
     * seen.
     */
    private List<Seen> readGroups(@Nullable GroupId only) throws IOException {
        TreeSet<GroupId> groups = new TreeSet<>();
        List<Status> statuses;
        ClockCheck clocks;
        try (Nodes nodes = access.connect()) {
            if (only == null) {
                groups.addAll(Store.answer(store.groups(), store));
                service = ServiceState.read(store, nodes.members());
                groups.removeIf(group -> service.removedGroups().contains(group.value()));
                nodes.members().forEach(member -> groups.addAll(member.logs().keySet()));
            } else {
                groups.add(only);
            }
            members = nodes.members();
            statuses = nodes.statuses(groups);
            if (only == null) {
                service = service.asking(
                        nodes,
                        statuses.stream()
                                .filter(status -> status.problem() == null)
                                .map(status -> status.member().node())
                                .distinct()
                                .toList());
            }
            clocks = Store.answer(
                    ClockCheck.read(
                            store.records(),
                            nodes.members().stream().map(Member::node).toList()),
                    store);
        }
        Map<GroupId, Configuration> stored = Store.configurations(store, groups);
        boolean needsNoDisk = stored.values().stream().allMatch(ElectionIds::isLeased);
        List<Seen> seen = new ArrayList<>();
        for (GroupId group : groups) {
            Configuration configuration = stored.get(group);
            List<Status> replicas = statuses.stream()
                    .filter(status -> status.group().equals(group))
                    .toList();
            boolean awaitsInstance = configuration != null
                    && replicas.isEmpty()
                    && (needsNoDisk || Store.answer(GroupKind.isDisposable(store, group), store));
            List<String> problems = awaitsInstance
                    ? new ArrayList<>(
                            List.of("no instance runs with this group. Start one: it continues from the store"))
                    : problems(configuration, replicas, store.description());
            if (clocks.problem() != null && !replicas.isEmpty()) {
                problems.add(clocks.problem());
            }
            seen.add(new Seen(group, configuration, replicas, problems, awaitsInstance));
        }
        return seen;
    }

    // ---- problems

    static List<String> problems(@Nullable Configuration stored, List<Status> replicas, StoreDescription store) {
        List<String> problems = new ArrayList<>();
        if (stored == null) {
            return problemsWithoutConfiguration(replicas, store);
        }
        if (MovedGroup.isMark(stored)) {
            problems.add("the group was " + stored.reason() + ": ask there");
            return problems;
        }
        for (Status replica : replicas) {
            if (replica.number("epoch") > stored.epoch()) {
                problems.add(store.does("is behind its nodes: it says", "are behind the nodes: they say") + " epoch "
                        + stored.epoch() + ", node "
                        + replica.member().node() + " has seen epoch " + replica.field("epoch")
                        + (store.isPlural() ? ". They were" : ". It was")
                        + " restored from an older state: restore the newest one, and restart no node before");
                break;
            }
        }
        String leading = stored.followsOtherSite() ? "" : problemOfLeader(stored, replicas, store);
        if (!leading.isEmpty()) {
            problems.add(leading);
        }
        problems.addAll(SiteProblems.of(stored, replicas));
        for (ReplicaId replica : stored.inSync()) {
            String problem = silenceOf(replica, replicas, store);
            if (!replica.equals(stored.leader()) && !problem.isEmpty()) {
                problems.add(
                        "node " + replica.node() + " is in sync according to " + store.name() + ", but " + problem);
            }
        }
        if (stored.inSync().size() < stored.minInSync()) {
            problems.add("writes are refused: " + stored.inSync().size() + " in sync, fewer than minInSync "
                    + stored.minInSync());
        }
        replicas.stream()
                .map(replica -> replica.field("duplicates"))
                .filter(seen -> !seen.isEmpty())
                .distinct()
                .forEach(seen -> problems.add(seen + ". Give one of them another id, or stop it"));
        replicas.stream()
                .map(replica -> replica.field("sharedArchive"))
                .filter(shared -> !shared.isEmpty())
                .distinct()
                .forEach(problems::add);
        for (Status replica : replicas) {
            if (!replica.field("fault").isEmpty()) {
                problems.add("the replica on node " + replica.member().node() + " has stopped itself");
            }
            if (!replica.field("stalled").isEmpty()) {
                problems.add("node " + replica.member().node() + " reports: " + replica.field("stalled"));
            }
        }
        return problems;
    }

    private static List<String> problemsWithoutConfiguration(List<Status> replicas, StoreDescription store) {
        List<String> problems = new ArrayList<>();
        replicas.stream()
                .map(replica -> replica.field("waitsFor"))
                .filter(reason -> !reason.isEmpty())
                .distinct()
                .forEach(problems::add);
        if (problems.isEmpty()
                || replicas.stream().anyMatch(replica -> !replica.field("fault").isEmpty())) {
            problems.add(store.does("has", "have")
                    + " no configuration of this group, though nodes keep it: it was wiped or restored"
                    + " from an older state, or the group is about to begin");
        }
        return problems;
    }

    private static String problemOfLeader(Configuration stored, List<Status> replicas, StoreDescription store) {
        NodeId leader = stored.leader().node();
        String silence = silenceOf(stored.leader(), replicas, store);
        if (!silence.isEmpty()) {
            return "nobody is known to lead: " + leader + " leads according to " + store.name() + ", but " + silence;
        }
        for (Status replica : replicas) {
            String role = replica.field("role");
            if (replica.member().node().equals(leader)
                    && !role.equals(Role.LEADER.name())
                    && !role.equals(Role.DRAINING.name())) {
                return "nobody serves: " + leader + " leads according to " + store.name() + ", but its role is " + role;
            }
        }
        return "";
    }

    /** Returns why the replica does not answer; empty if it does. */
    private static String silenceOf(ReplicaId replica, List<Status> replicas, StoreDescription store) {
        for (Status status : replicas) {
            if (status.member().node().equals(replica.node())) {
                return status.problem() != null
                        ? status.problem()
                        : replica.logId().equals(logOf(status))
                                ? ""
                                : "that node runs with another log, " + logOf(status)
                                        + ": its directory was replaced, or another process uses its id";
            }
        }
        return "it is not announced there: its process has ended, or cannot reach " + store.name();
    }

    private static @Nullable Object logOf(Status status) {
        return status.member().logs().get(status.group());
    }

    // ---- output

    private CommandResult describe(Seen seen, List<NodeId> missing) throws IOException {
        CommandResult answer = seen.stored() == null
                ? new CommandResult().with("group", seen.group())
                : Store.describe(seen.group(), seen.stored());
        if (seen.stored() != null) {
            answer.with("missing", missing);
            List<String> skipped = Store.answer(SkippedEntries.read(store, seen.group(), seen.stored()), store)
                    .list();
            if (!skipped.isEmpty()) {
                answer.with("skipped", skipped);
            }
        }
        return answer.with(
                        "replicas",
                        seen.replicas().stream().map(StatusCommand::inWords).toList())
                .with("problems", seen.problems())
                .withFields(
                        "nodes",
                        seen.replicas().stream().map(StatusCommand::fields).toList());
    }

    private static List<CommandResult> describe(VoterStatus voters) {
        return voters.voters().stream()
                .map(node -> {
                    String problem = voters.missing().get(node);
                    return CommandResult.inWords(node + ": " + (problem == null ? "votes" : problem))
                            .with("node", node)
                            .with("votes", problem == null)
                            .with("problem", problem);
                })
                .toList();
    }

    /**
     * Returns the nodes that have started with the group, have not been removed from it, and are not in sync. On a site
     * that follows, a node counts as in sync if its copy is current.
     */
    private List<NodeId> missing(Seen seen) throws IOException {
        Configuration stored = seen.stored();
        if (stored == null || seen.awaitsInstance()) {
            return List.of();
        }
        List<NodeId> present = stored.followsOtherSite()
                ? SiteProblems.current(seen.replicas())
                : stored.inSync().stream().map(ReplicaId::node).toList();
        if (isFull(seen, stored)) {
            return List.of();
        }
        return Store.answer(store.startedNodes(seen.group()), store).stream()
                .filter(node -> !stored.isRemoved(node) && !present.contains(node))
                .filter(node -> seen.replicas().stream()
                        .noneMatch(replica -> replica.member().node().equals(node) && standsBy(replica)))
                .toList();
    }

    /** Returns whether the in-sync set is limited, and has as many members as its nodes want. */
    private static boolean isFull(Seen seen, Configuration stored) {
        return !stored.followsOtherSite()
                && !seen.replicas().isEmpty()
                && seen.replicas().stream()
                        .filter(replica -> stored.inSync().stream().anyMatch(id -> id.node()
                                .equals(replica.member().node())))
                        .anyMatch(replica -> ReplicaLimits.of(replica.member().attributes())
                                <= stored.inSync().size());
    }

    private static boolean standsBy(Status status) {
        return status.field("role").equals(Role.STANDBY.name());
    }

    private static String inWords(Status status) {
        Member member = status.member();
        String where = member.node() + "/" + logOf(status) + " at " + member.host() + ":" + member.port()
                + ", supports level " + member.featureLevel() + ": ";
        String problem = status.problem();
        String fault = status.field("fault");
        return where
                + (problem != null
                        ? problem
                        : status.field("role") + " in epoch " + status.field("epoch")
                                + (status.field("leader").equals(NodeId.OTHER_SITE.value())
                                        ? (SiteProblems.isCurrent(status) ? ", copies" : ", is behind")
                                                + " the other site (see 'ha-admin site status')"
                                        : status.is("inSync")
                                                ? ", in sync"
                                                : standsBy(status) ? ", up to date" : ", not in sync")
                                + ", last " + status.field("lastIndex")
                                + ", committed " + status.field("commitIndex")
                                + ", applied " + status.field("appliedIndex")
                                + (status.is("removed") ? ", removed from the group" : "")
                                + (status.is("draining") ? ", draining" : "")
                                + (fault.isEmpty() ? "" : ", fault: " + fault));
    }

    private static CommandResult fields(Status status) {
        Member member = status.member();
        String problem = status.problem();
        CommandResult answer = new CommandResult()
                .with("node", member.node())
                .with("log", logOf(status))
                .with("host", member.host())
                .with("port", member.port())
                .with("featureLevel", member.featureLevel())
                .with("answers", problem == null);
        if (!status.field("site").isEmpty()) {
            answer.with("site", status.field("site"));
        }
        return problem != null
                ? answer.with("problem", problem)
                : answer.with("role", status.field("role"))
                        .with("epoch", status.number("epoch"))
                        .with("inSync", status.is("inSync"))
                        .with("lastIndex", status.number("lastIndex"))
                        .with("commitIndex", status.number("commitIndex"))
                        .with("appliedIndex", status.number("appliedIndex"))
                        .with("removed", status.is("removed"))
                        .with("draining", status.is("draining"))
                        .with("fault", status.field("fault"));
    }
}
