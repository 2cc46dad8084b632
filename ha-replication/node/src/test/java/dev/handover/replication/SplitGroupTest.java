package dev.handover.replication;

import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.replication.TestCluster.Running;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * R7, R9 and R23 on whole nodes: a network that drops packets splits a group, and every connection stands for as long
 * as the test goes on.
 */
@Simulated
@Timeout(120)
class SplitGroupTest {
    private static final NodeId A = NodeId.of("a");
    private static final NodeId B = NodeId.of("b");
    private static final NodeId C = NodeId.of("c");

    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** The first one founds the group and leads. */
    private List<Running> startInSync(String... ids) throws Exception {
        List<Running> nodes = new ArrayList<>();
        for (String id : ids) {
            nodes.add(cluster.start(id));
            Await.until(id + " follows", () -> inSync(nodes.get(0)).contains(NodeId.of(id)));
        }
        for (Running node : nodes) {
            node.log().awaitInSync(TestCluster.LONG).get(30, TimeUnit.SECONDS);
        }
        return nodes;
    }

    private static List<NodeId> inSync(Running node) {
        Configuration configuration = node.log().status().configuration();
        return configuration == null
                ? List.of()
                : configuration.inSync().stream().map(ReplicaId::node).toList();
    }

    @Test
    void shouldGoOnWithTheTwoFollowersWhenTheLeaderIsCutOffFromBoth() throws Exception {
        cluster.settings = builder -> builder.minInSync(2);
        List<Running> nodes = startInSync("a", "b", "c");
        cluster.network.cutSilently(A, B);
        cluster.network.cutSilently(A, C);
        CompletableFuture<byte[]> written = nodes.get(1).log().submit(bytes("from the greater part"));
        assertThat(written.get(20, TimeUnit.SECONDS)).isEqualTo(bytes("1"));
        Await.until("the old leader is removed", () -> inSync(nodes.get(1)).equals(List.of(B, C)));
        Await.until(
                "the old leader has learned it",
                () -> nodes.get(0).log().status().epoch()
                        == nodes.get(1).log().status().epoch());
        cluster.network.heal();
        Await.until("all are in sync again", () -> inSync(nodes.get(1)).equals(List.of(A, B, C)));
    }

    @Test
    void shouldGoOnWithTheGreaterPartOfFiveThoughTheLeaderIsInTheOther() throws Exception {
        cluster.settings = builder -> builder.minInSync(3);
        List<Running> nodes = startInSync("a", "b", "c", "d", "e");
        for (NodeId one : List.of(A, B)) {
            for (NodeId other : List.of(C, NodeId.of("d"), NodeId.of("e"))) {
                cluster.network.cutSilently(one, other);
            }
        }
        CompletableFuture<byte[]> written = nodes.get(4).log().submit(bytes("from the greater part"));
        assertThat(written.get(20, TimeUnit.SECONDS)).isEqualTo(bytes("1"));
        assertThat(inSync(nodes.get(4))).containsExactly(C, NodeId.of("d"), NodeId.of("e"));
    }
}
