package dev.handover.takeover.partition;

import static dev.handover.replication.VotingNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestThread;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.VotingNodes;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Partitions without another service: the instances are the voters. */
@Timeout(120)
@Simulated
class PartitionsOnVotersTest {
    @Test
    void shouldSpreadPartitionsAndTakeOverThoseOfADeadInstance() throws Exception {
        Path directory = SimulatedTests.directory();
        List<Partitions> instances = new ArrayList<>();
        try (VotingNodes nodes = new VotingNodes(directory)) {
            for (HaNode node : nodes.startVoters(builder -> {})) {
                Partitions started = Partitions.builder(node, "carts", 6)
                        .stateMachines(partition -> command -> command.payload())
                        .interval(Duration.ofMillis(20))
                        .start();
                instances.add(started);
                started.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }
            Partitions b = instances.get(1);
            Await.until("each leads two", () -> load(b).equals(Map.of("a", 2, "b", 2, "c", 2)));

            nodes.crash("a");
            instances.remove(0).close();
            for (int i = 0; i < b.count(); i++) {
                String key = "key " + i;
                byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
                assertThat(b.submit(key, bytes).get(20, TimeUnit.SECONDS)).isEqualTo(bytes);
            }
            Await.until("others lead them", () -> !load(b).containsKey("a"));
        } finally {
            instances.forEach(Partitions::close);
        }
    }

    /** The first instance of a new cluster is started before the other voters run. */
    @Test
    void shouldWaitForTheOtherVoters() throws Exception {
        Path directory = SimulatedTests.directory();
        try (VotingNodes nodes = new VotingNodes(directory)) {
            HaNode first = nodes.start("a", builder -> {});
            CompletableFuture<Partitions> started = TestThread.call(() -> Partitions.builder(first, "carts", 2)
                            .stateMachines(partition -> command -> command.payload())
                            .start())
                    .result();
            assertThatThrownBy(() -> started.get(3, TimeUnit.SECONDS)) // longer than one request to the voters
                    .isInstanceOf(TimeoutException.class);
            nodes.start("b", builder -> {});
            nodes.start("c", builder -> {});
            started.get(LIMIT.toSeconds(), TimeUnit.SECONDS).close();
        }
    }

    private static Map<String, Integer> load(Partitions partitions) {
        Map<String, Integer> load = new TreeMap<>();
        partitions.table().stream()
                .map(PartitionStatus::leader)
                .flatMap(Optional::stream)
                .map(NodeId::value)
                .forEach(leader -> load.merge(leader, 1, Integer::sum));
        return load;
    }
}
