package dev.handover.continuity.internal.risk;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Risk;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds nodes of one group that have run different versions for more than a day. Pure. */
public final class VersionRisks {
    /** Part of a profile that says since when the node has seen different versions. */
    public static final String SINCE = "handover.mixed-since";

    private static final Duration TOLERATED = Duration.ofDays(1);

    private VersionRisks() {}

    public static boolean areMixed(ClusterFacts facts) {
        return !mixed(facts).isEmpty();
    }

    static Optional<Risk> of(ClusterFacts facts) {
        Optional<Instant> since = facts.current().stream()
                .flatMap(profile -> profile.part(SINCE).flatMap(VersionRisks::time).stream())
                .min(Comparator.naturalOrder())
                .filter(first -> first.plus(TOLERATED).isBefore(facts.now()));
        SortedMap<String, List<NodeId>> versions = since.isEmpty() ? new TreeMap<>() : mixed(facts);
        if (versions.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Risk(
                Risk.Kind.MIXED_VERSIONS,
                Risk.Severity.WARNING,
                RiskText.named(
                        "node",
                        versions.values().stream()
                                .flatMap(List::stream)
                                .sorted()
                                .toList()),
                "a failover would change the version that leads: "
                        + versions.entrySet().stream()
                                .map(version -> version.getKey() + " on " + RiskText.list(version.getValue()))
                                .collect(Collectors.joining("; ")),
                "finish the deployment or roll it back: restart the nodes that differ with the version of the others",
                since.get()));
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            return Optional.empty(); // a later release may write something else
        }
    }

    /** Returns the versions of the first group whose nodes differ; empty if none does. Colours are meant to differ. */
    private static SortedMap<String, List<NodeId>> mixed(ClusterFacts facts) {
        Map<String, List<NodeId>> sets = new TreeMap<>();
        for (Member member : facts.members().values()) {
            String colour = member.attributes().getOrDefault(MemberAttributes.COLOUR, "");
            for (GroupId group : member.logs().keySet()) {
                sets.computeIfAbsent(group + " " + colour, key -> new ArrayList<>())
                        .add(member.node());
            }
        }
        for (List<NodeId> nodes : new LinkedHashSet<>(sets.values())) {
            SortedMap<String, List<NodeId>> versions = new TreeMap<>();
            nodes.forEach(node -> versions.computeIfAbsent(version(facts, node), key -> new ArrayList<>())
                    .add(node));
            if (versions.size() > 1) {
                return versions;
            }
        }
        return new TreeMap<>();
    }

    private static String version(ClusterFacts facts, NodeId node) {
        return facts.current(node)
                .map(profile -> (profile.version().isEmpty() ? "no version" : "version " + profile.version())
                        + (profile.release().isEmpty() ? "" : " with Handover " + profile.release()))
                .orElse("a release that publishes no profile");
    }
}
