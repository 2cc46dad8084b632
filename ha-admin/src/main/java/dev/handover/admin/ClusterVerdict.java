package dev.handover.admin;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Role;
import dev.handover.admin.Nodes.Status;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Profile;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.guard.internal.BreakerSwitch;
import dev.handover.internal.Environment;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding;
import dev.handover.ops.internal.verdict.Finding.Kind;
import dev.handover.ops.internal.verdict.FindingsPart;
import dev.handover.ops.internal.verdict.HostNames;
import dev.handover.ops.internal.verdict.Observation;
import dev.handover.ops.internal.verdict.Problems;
import dev.handover.ops.internal.verdict.ReplicaReport;
import dev.handover.ops.internal.verdict.Verdicts;
import dev.handover.ops.internal.verdict.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the answers of the nodes to the rules that also form the verdict of the operations page. */
final class ClusterVerdict {
    private final List<Finding> findings = new ArrayList<>();
    private final Map<GroupId, Configuration> configurations = new TreeMap<>();
    private final Set<NodeId> ended = new TreeSet<>();
    private final SortedMap<NodeId, String> silent = new TreeMap<>();

    private boolean isDisposable;

    /** Notes that the store has a disposable group, which no node shows while none runs. */
    void disposable() {
        isDisposable = true;
    }

    /**
     * Adds a group.
     *
     * @param missing the missing nodes according to the store, for nodes of releases that do not report them
     */
    void add(GroupId group, @Nullable Configuration stored, List<Status> replicas, List<NodeId> missing) {
        if (stored != null) {
            configurations.put(group, stored);
        }
        for (Status replica : replicas) {
            NodeId node = replica.member().node();
            String silence = replica.problem();
            if (silence == null) {
                findings.addAll(report(replica, stored, replicas, missing).findings());
                addOthers(replica, stored);
            } else if (replica.hasEnded()) {
                ended.add(node);
            } else {
                silent.putIfAbsent(node, silence);
            }
        }
    }

    private static ReplicaReport report(
            Status replica, @Nullable Configuration stored, List<Status> all, List<NodeId> missing) {
        NodeId node = replica.member().node();
        boolean follows = stored != null && stored.followsOtherSite();
        boolean isIdle = stored != null
                && stored.leader().node().equals(node)
                && !List.of(Role.LEADER.name(), Role.DRAINING.name()).contains(replica.field("role"));
        String leaderless = replica.field("leaderless");
        String redundancy = replica.field("redundancy");
        List<NodeId> missed = redundancy.isEmpty() && !follows
                ? missing
                : Arrays.stream(replica.field("missing").split(",", -1))
                        .flatMap(name -> Words.node(name).stream())
                        .toList();
        return new ReplicaReport(
                node,
                replica.group(),
                isIdle ? 0 : replica.number("epoch"),
                replica.field("fault"),
                replica.field("stalled"),
                isIdle || stored == null || !leaderless.isEmpty() ? leaderless : null,
                missed,
                !redundancy.isEmpty() && !redundancy.equals(Redundancy.Level.FULL.name()),
                replica.field("site"),
                !replica.field("otherLeader").isEmpty(),
                SiteProblems.hasOtherSite(follows, all) ? SiteProblems.cause(replica, follows) : "");
    }

    private void addOthers(Status replica, @Nullable Configuration stored) {
        NodeId node = replica.member().node();
        String group = replica.group().value();
        if (replica.number("epoch") > (stored == null ? 0 : stored.epoch())) {
            findings.add(new Finding(Kind.STORE_BEHIND, node, group, ""));
        }
        if (!replica.field("waitsFor").isEmpty()) {
            findings.add(new Finding(Kind.WAITS, node, group, replica.field("waitsFor")));
        }
        if (!replica.field("duplicates").isEmpty()) {
            findings.add(new Finding(Kind.DUPLICATE, node, "", replica.field("duplicates")));
        }
        if (!replica.field("sharedArchive").isEmpty()) {
            findings.add(Finding.sharedArchive(node, replica.field("sharedArchive")));
        }
    }

    /** Reads the profiles and the records, and returns the verdict on the groups that were added. */
    OpsVerdict form(ConfigurationStore store, List<Member> members, ServiceState service) {
        Problems blindSpots = new Problems();
        if (!service.problem().isEmpty()) {
            blindSpots.quote(State.UNKNOWN, "The jobs or switches cannot be read", service.problem());
        }
        Continuity records = null;
        try {
            records = Store.answer(Continuity.readAll(store), store);
        } catch (IOException e) {
            blindSpots.quote(State.UNKNOWN, "The risks cannot be read", Objects.toString(e.getMessage()));
        }
        ClusterFacts read =
                records == null ? null : records.profiles().internals().facts();
        ClusterFacts.Stored stored = read == null ? ClusterFacts.Stored.NONE : read.stored();
        ClusterFacts facts = ClusterFacts.of(
                Environment.ofHolder(store).now(),
                members.stream()
                        .filter(member -> !ended.contains(member.node()))
                        .toList(),
                new ClusterFacts.Stored(stored.profiles(), configurations, stored.servers(), stored.clocks()),
                store.voterStatus().orElse(null),
                read == null ? store.adminOptions() : read.adminOptions(),
                "");
        // The answers are newer than the profiles, but have nothing of the application, of leases or of lost instances.
        facts.profiles().values().stream()
                .filter(Profile::running)
                .flatMap(profile ->
                        service.findings().getOrDefault(profile.node(), FindingsPart.decode(profile)).stream())
                .filter(finding -> finding.kind() == Kind.CRITICAL
                        || finding.kind() == Kind.WARNING
                        || finding.kind().isLive()
                        || (finding.kind() == Kind.MISSING && facts.isDisposable(finding.node())))
                .forEach(findings::add);
        for (BreakerSwitch one : service.switches()) { // a node without an operations page reports no findings
            GuardCommands.obeying(one, facts.profiles().values())
                    .forEach(profile -> findings.add(Finding.switched(profile.node(), one)));
        }
        findings.sort(Comparator.comparing(Finding::node));
        if (configurations.isEmpty()
                && members.stream().allMatch(member -> member.logs().isEmpty())) {
            Verdicts.withoutGroups(blindSpots);
        }
        silent.keySet().removeAll(ended);
        Function<NodeId, String> hosts = HostNames.of(facts.profiles().values(), Map.of(), Map.of());
        return Verdicts.of(new Observation(
                null,
                facts,
                records,
                findings,
                Set.of(),
                ended,
                silent,
                blindSpots,
                Set.of(),
                service.jobs(),
                Set.of(),
                node -> ServiceState.hosts(service.overview()).getOrDefault(node.value(), hosts.apply(node)),
                store.description(),
                isDisposable));
    }
}
