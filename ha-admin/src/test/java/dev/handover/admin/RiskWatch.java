package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.Profile;
import dev.handover.continuity.Risk;
import dev.handover.replication.HaNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Waits for the risks that the nodes of a cluster report. */
record RiskWatch(AdminCluster nodes) {
    static final GroupId GROUP = GroupId.of("orders");

    /** Returns a cluster in which tests provoke risks. */
    static AdminCluster cluster(Path directory) {
        return new AdminCluster(directory, GROUP.value())
                .withFailureTimeout(Duration.ofSeconds(1))
                .with(builder -> builder.commandTimeout(Duration.ofSeconds(30))
                        .transferWhenSlow(false)
                        .drills(new DrillOptions(null, false, Duration.ofSeconds(30), Duration.ZERO)));
    }

    /** Returns the risks of these kinds, after each node has looked at itself. */
    List<Risk> risks(String node, Risk.Kind... kinds) {
        nodes.running().forEach(other -> {
            if (!other.id().value().equals(node)) {
                other.continuity().risks();
            }
        });
        return nodes.node(node).continuity().risks().stream()
                .filter(risk -> List.of(kinds).contains(risk.kind()))
                .toList();
    }

    /** Waits until the node reports exactly one risk of this kind, with these words, and returns it. */
    Risk await(String node, Risk.Kind kind, String words) {
        return Await.value(
                        "one risk " + kind + " with '" + words + "'",
                        () -> risks(node, kind),
                        risks -> risks.size() == 1 && risks.get(0).toString().contains(words))
                .get(0);
    }

    void awaitNone(String node, Risk.Kind... kinds) {
        Await.value("no risk of " + List.of(kinds), () -> risks(node, kinds), List::isEmpty);
    }

    /** Waits until all nodes have published what they are now, and no risk of these kinds follows from that. */
    void awaitSafe(String node, Risk.Kind... kinds) {
        for (HaNode other : nodes.running()) {
            Await.value(
                    "node " + node + " has the profile of " + other.id(),
                    () -> Stream.of(other, nodes.node(node))
                            .map(reader -> profile(reader, other.id()).map(it -> it.started() + " " + it.groups()))
                            .toList(),
                    views -> views.get(0).equals(views.get(1)));
        }
        awaitNone(node, kinds);
    }

    static Optional<Profile> profile(HaNode reader, NodeId of) {
        return reader.continuity().profiles().all().stream()
                .filter(profile -> profile.node().equals(of))
                .findFirst();
    }

    /** Runs the command of {@code ha-admin} with which a remedy ends, as it stands there. */
    static Ran typed(String remedy) {
        assertThat(remedy).contains("ha-admin ");
        return Ran.command(
                "",
                remedy.substring(remedy.indexOf("ha-admin ") + "ha-admin ".length())
                        .split(" ", -1));
    }
}
