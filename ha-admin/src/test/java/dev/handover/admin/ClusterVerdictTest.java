package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.admin.Nodes.Status;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.ops.OpsVerdict;
import dev.handover.testkit.internal.memory.InMemoryConfigurationStore;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The verdict from answers that have only the fields of earlier releases, and from nodes that give none. */
class ClusterVerdictTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final UUID LOG = new UUID(1, 1);

    private static Status replica(String node, String role, String silence) {
        Member member = new Member(NodeId.of(node), "host", 1, 1, 1, Map.of(GROUP, LOG), Map.of());
        return new Status(
                member, GROUP, silence == null ? Map.of("role", role, "epoch", "7") : Map.of(), silence, false);
    }

    private static OpsVerdict verdict(List<NodeId> missing, Status... replicas) {
        List<ReplicaId> inSync = Stream.of(replicas)
                .map(replica -> new ReplicaId(replica.member().node(), LOG))
                .toList();
        ClusterVerdict cluster = new ClusterVerdict();
        cluster.add(
                GROUP,
                new Configuration(LOG, 7, inSync.get(0), inSync, 1, 1, LOG, "", 0, List.of(), 0),
                List.of(replicas),
                missing);
        try (ConfigurationStore store = new InMemoryConfigurationStore().connect()) {
            return cluster.form(store, Stream.of(replicas).map(Status::member).toList(), ServiceState.NONE);
        }
    }

    @Test
    void shouldTakeTheMissingNodesFromTheStore() {
        Status[] two = {replica("a", "LEADER", null), replica("b", "FOLLOWER", null)};
        assertThat(verdict(List.of(), two).headline()).isEqualTo("Healthy. Group g serves. Both nodes are up.");
        assertThat(VerdictText.lines(verdict(List.of(NodeId.of("c")), two)))
                .containsSubsequence(
                        "Warning. Node c is missing. Group g serves. 2 of 3 nodes are up.",
                        "warning: Node c is missing");
    }

    @Test
    void shouldNotGuessWhatASilentLeaderDoes() {
        assertThat(VerdictText.lines(verdict(List.of(), replica("a", "", "time\nout"), replica("b", "FOLLOWER", null))))
                .containsSubsequence(
                        "Unknown. Node a does not answer ha-admin. Group g is not known to serve. 1 of 2 nodes is up.",
                        "unknown: Node a does not answer ha-admin",
                        "  time\\nout.");
    }

    @Test
    void shouldBeDownWhileTheLeaderDoesNotServe() {
        assertThat(VerdictText.lines(
                        verdict(List.of(), replica("a", "RECONCILING", null), replica("b", "FOLLOWER", null))))
                .contains("down: Group g has no leader");
    }
}
