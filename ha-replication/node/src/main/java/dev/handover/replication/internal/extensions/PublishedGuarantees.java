package dev.handover.replication.internal.extensions;

import dev.handover.GroupId;
import dev.handover.continuity.Profiles;
import dev.handover.continuity.internal.risk.ClusterFacts;
import dev.handover.continuity.internal.risk.RiskText;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.settings.Guarantees;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the {@link Guarantees} of a disposable node's groups in its profile, for the plan and the risks. */
final class PublishedGuarantees {
    private static final int MAX_NAMES = 20;

    private PublishedGuarantees() {}

    static void publish(NodeRuntime node, Profiles profiles) {
        profiles.part(ClusterFacts.GUARANTEES, () -> describe(node));
        profiles.part(ClusterFacts.LOSES, () -> losing(node));
        profiles.part(
                ClusterFacts.UNSAFE_SETTING,
                () -> Objects.requireNonNullElse(DatabaseRegisters.unsafeSetting(node.configurationStore()), ""));
    }

    private static Stream<Replica> withState(NodeRuntime node) {
        return node.replicas().stream()
                .filter(replica -> replica.guarantees().hasState())
                .sorted(Comparator.comparing(Replica::group));
    }

    private static String describe(NodeRuntime node) {
        Map<String, List<GroupId>> kinds = new TreeMap<>();
        withState(node)
                .forEach(replica -> kinds.computeIfAbsent(replica.guarantees().toString(), any -> new ArrayList<>())
                        .add(replica.group()));
        return kinds.entrySet().stream()
                .map(kind -> "In " + RiskText.named("group", kind.getValue()) + ", " + kind.getKey() + ".")
                .collect(Collectors.joining("\n"));
    }

    private static String losing(NodeRuntime node) {
        if (DatabaseRegisters.unsafeSetting(node.configurationStore()) != null) {
            return "*";
        }
        List<String> names = withState(node)
                .filter(replica -> replica.guarantees().writes() != Guarantees.Writes.DATABASE)
                .map(replica -> replica.group().value())
                .toList();
        return names.isEmpty() ? ClusterFacts.LOSES_NOTHING : names.size() > MAX_NAMES ? "*" : String.join(" ", names);
    }
}
