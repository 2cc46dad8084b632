package dev.handover.continuity.internal.risk;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.coordination.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds groups whose copies one failure would take together. Pure. */
final class CopyRisks {
    /**
     * What the groups of one risk have in common.
     *
     * @param copies the in-sync nodes that run
     * @param quorum number of them that have each acknowledged write
     * @param absent nodes that could be a second copy, if there is only one
     */
    private record Placement(List<NodeId> copies, int quorum, List<NodeId> absent) {}

    private CopyRisks() {}

    static List<Risk> of(ClusterFacts facts) {
        Map<Placement, List<GroupId>> placements = new LinkedHashMap<>();
        facts.configurations().forEach((group, configuration) -> {
            List<NodeId> copies = facts.copies(configuration);
            Placement placement = new Placement(
                    copies,
                    Math.min(copies.size(), configuration.commitQuorum()),
                    copies.size() == 1 ? absent(facts, group, configuration, copies.get(0)) : List.of());
            placements.computeIfAbsent(placement, key -> new ArrayList<>()).add(group);
        });
        List<Risk> risks = new ArrayList<>();
        placements.forEach((placement, groups) -> {
            if (placement.copies().size() == 1) {
                if (!isScaledToOne(facts, placement)) {
                    risks.add(oneCopy(facts, placement, groups));
                }
            } else if (placement.copies().size() > 1) {
                oneHost(facts, placement, groups)
                        .or(() -> oneZone(facts, placement, groups))
                        .ifPresent(risks::add);
            }
        });
        withoutZone(facts).ifPresent(risks::add);
        return risks;
    }

    /** A single disposable instance is a decision of its platform. The group's redundancy shows if others were lost. */
    private static boolean isScaledToOne(ClusterFacts facts, Placement placement) {
        return facts.isDisposable(placement.copies().get(0))
                && placement.absent().isEmpty();
    }

    /** A forgotten zone would hide the risks of the others. */
    private static Optional<Risk> withoutZone(ClusterFacts facts) {
        List<Profile> replicas =
                facts.current().stream().filter(node -> node.groupCount() > 0).toList();
        List<NodeId> without =
                nodes(replicas.stream().filter(node -> node.zone().isEmpty()).toList());
        if (without.isEmpty() || without.size() == replicas.size()) {
            return Optional.empty();
        }
        String names = RiskText.named("node", without);
        return Optional.of(new Risk(
                Risk.Kind.ONE_ZONE,
                Risk.Severity.WARNING,
                names,
                "only the other nodes have a zone, so it is not known what the loss of a zone would do",
                "set handover.zone on " + names + " (HaNode.Builder.zone)"));
    }

    private static List<NodeId> absent(ClusterFacts facts, GroupId group, Configuration configuration, NodeId copy) {
        Set<NodeId> nodes = new TreeSet<>();
        configuration.inSync().forEach(replica -> nodes.add(replica.node()));
        for (Profile profile : facts.profiles().values()) {
            if (!profile.running() && profile.groups().contains(group)) {
                nodes.add(profile.node());
            }
        }
        for (Member member : facts.members().values()) {
            if (member.logs().containsKey(group)) {
                nodes.add(member.node());
            }
        }
        nodes.remove(copy);
        if (facts.isDisposable(copy)) {
            nodes.retainAll(facts.members().keySet()); // the others cannot be started again
        }
        configuration.removed().forEach(nodes::remove);
        return List.copyOf(nodes);
    }

    private static Risk oneCopy(ClusterFacts facts, Placement placement, List<GroupId> groups) {
        List<String> stopped = placement.absent().stream()
                .filter(node -> !facts.members().containsKey(node))
                .map(node -> Optional.ofNullable(facts.profiles().get(node))
                        .map(profile -> node + " (" + profile.dataDirectory() + " on " + profile.host() + ")")
                        .orElse(node.value()))
                .toList();
        String subject = RiskText.named("group", groups);
        String remedy = !stopped.isEmpty()
                ? "start " + RiskText.named("node", stopped)
                : placement.absent().isEmpty()
                        ? "start another node that joins " + subject + ", on another host"
                        : "bring " + RiskText.named("node", placement.absent()) + " in sync, which a learner never"
                                + " is. This shows how far it is: " + facts.admin("status --group " + groups.get(0));
        return new Risk(
                Risk.Kind.ONE_COPY,
                placement.absent().isEmpty() ? Loopback.severity(facts) : Risk.Severity.CRITICAL,
                subject,
                "node " + placement.copies().get(0) + " is the only in-sync replica that runs. If it fails, "
                        + (facts.isDisposable(placement.copies().get(0))
                                ? "calls fail until another instance has continued from the archive"
                                : "no other node takes over, and if its disk is lost, so are acknowledged writes"),
                remedy);
    }

    /** Returns the most copies that have the same value, if they can be the only ones that have a write. */
    private static Optional<List<Profile>> together(
            ClusterFacts facts, Placement placement, Function<Profile, String> place) {
        Map<String, List<Profile>> places = placement.copies().stream()
                .flatMap(node -> facts.current(node).stream())
                .filter(profile -> !place.apply(profile).isEmpty())
                .collect(Collectors.groupingBy(place, TreeMap::new, Collectors.toList()));
        return places.values().stream()
                .max(Comparator.comparingInt(List::size))
                .filter(most -> most.size() >= Math.max(2, placement.quorum()));
    }

    private static Optional<Risk> oneHost(ClusterFacts facts, Placement placement, List<GroupId> groups) {
        return together(facts, placement, Profile::machine)
                .map(most -> new Risk(
                        Risk.Kind.ONE_HOST,
                        Loopback.severity(facts),
                        RiskText.named("group", groups),
                        problem(
                                placement,
                                most,
                                groups,
                                "on the host of " + most.get(0).node() + " ("
                                        + most.get(0).host() + ")"),
                        remedy(facts, placement, most, "host")));
    }

    private static Optional<Risk> oneZone(ClusterFacts facts, Placement placement, List<GroupId> groups) {
        return together(facts, placement, Profile::zone)
                .map(most -> new Risk(
                        Risk.Kind.ONE_ZONE,
                        Risk.Severity.WARNING,
                        RiskText.named("group", groups),
                        problem(
                                placement,
                                most,
                                groups,
                                "in zone " + most.get(0).zone()),
                        remedy(facts, placement, most, "zone") + "; handover.zone names a node's zone"));
    }

    private static String problem(Placement placement, List<Profile> most, List<GroupId> groups, String where) {
        return RiskText.named("node", nodes(most)) + " are " + where + ", and "
                + (most.size() == placement.copies().size()
                        ? "no other in-sync replica runs"
                        : "a write is acknowledged when " + placement.quorum() + " replicas have it")
                + ". If they fail together, " + consequence(most, groups);
    }

    private static String consequence(List<Profile> nodes, List<GroupId> groups) {
        boolean loses = nodes.stream()
                .anyMatch(node -> groups.stream().anyMatch(group -> ClusterFacts.mayLoseWrites(node, group)));
        return (ClusterFacts.isDisposable(nodes.get(0))
                        ? "calls fail until another instance has continued"
                        : "no other node takes over")
                + (loses ? ", and acknowledged writes can be lost" : ". No write is lost");
    }

    private static String remedy(ClusterFacts facts, Placement placement, List<Profile> most, String place) {
        if (facts.isDisposable(most.get(0).node())) {
            return "have the platform spread the instances over " + place
                    + "s, in Kubernetes with topologySpreadConstraints";
        }
        List<NodeId> moved = nodes(most).subList(1, most.size());
        return "move " + RiskText.named("node", moved) + " to a " + place + " of "
                + (moved.size() == 1 ? "its own" : "their own each")
                + (most.size() < placement.copies().size() ? ", or set handover.spare=0 on all nodes" : "");
    }

    private static List<NodeId> nodes(List<Profile> profiles) {
        return profiles.stream().map(Profile::node).toList();
    }
}
