package dev.handover.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster that moves from ZooKeeper to voters and back, with its data. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class StoreCopyCommandTest {
    private static final GroupId GROUP = GroupId.of("g");
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Path directory = SimulatedTests.directory();

    private final Map<String, HaNode> nodes = new TreeMap<>();

    @AfterEach
    void close() {
        nodes.values().forEach(HaNode::close);
        nodes.clear();
    }

    private ReplicatedLog join(String name, HaNode.Builder settings) {
        HaNode node = settings.failureTimeout(Duration.ofSeconds(5)).start();
        nodes.put(name, node);
        return node.join(GROUP, AdminCluster.counter());
    }

    private ReplicatedLog withZooKeeper(String name, TestZooKeeper zooKeeper) {
        return join(name, TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name)));
    }

    private ReplicatedLog withVoters(String name, String voters) {
        return join(name, TestNodes.voter(name, voters, directory.resolve(name)));
    }

    private void startWitnesses(String voters) throws Exception {
        for (String name : NAMES) {
            nodes.put(name, TestNodes.witness(name, voters, directory.resolve(name)));
        }
    }

    private static int submit(ReplicatedLog log) throws Exception {
        log.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        return Integer.parseInt(new String(log.submit(new byte[1]).get(60, TimeUnit.SECONDS), US_ASCII));
    }

    private static void assertRefused(ReplicatedLog log, String message) throws Exception {
        Await.until(() -> "it refuses: " + log.status(), () -> log.status().fault() != null);
        assertThat(log.status().fault()).contains(message, "Its data is unchanged");
    }

    @Test
    void shouldMoveAStoppedClusterToVotersAndBackWithItsData() throws Exception {
        try (TestZooKeeper zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"))) {
            String voters = TestNodes.voters("a", "b", "c");
            String[] stores = {"--voters", voters, "--zookeeper", zooKeeper.connectString()};
            ReplicatedLog before = null;
            for (String name : NAMES) {
                before = withZooKeeper(name, zooKeeper);
                before.awaitInSync(LONG).get(60, TimeUnit.SECONDS);
            }
            assertThat(submit(before)).isEqualTo(1);
            close();

            startWitnesses(voters);
            Ran moved = Ran.command("", "store copy --to voters", stores);
            assertThat(moved.code()).as(moved.err()).isEqualTo(Admin.OK);
            assertThat(moved.out()).contains("groups: [g]", "alreadyDone: false");
            assertThat(Ran.command("", "store copy --to voters", stores).out()).contains("alreadyDone: true");
            assertThat(Ran.command("", "status --zookeeper", new String[] {zooKeeper.connectString()})
                            .out())
                    .contains("the group was moved to the voters (--voters " + voters + "): ask there");
            close();

            assertRefused(withZooKeeper("a", zooKeeper), "This group was moved to the voters (--voters " + voters);
            close();
            ReplicatedLog after = null;
            for (String name : NAMES) {
                after = withVoters(name, voters);
            }
            assertThat(submit(after)).as("everything is there").isEqualTo(2);
            close();

            startWitnesses(voters);
            Ran back = Ran.command("", "store copy --to zookeeper", stores);
            assertThat(back.code()).as(back.err()).isEqualTo(Admin.OK);
            close();
            for (String name : NAMES) {
                after = withZooKeeper(name, zooKeeper);
            }
            assertThat(submit(after)).isEqualTo(3);
        }
    }

    @Test
    void shouldNameWhatIsMissing() {
        assertThat(Ran.command("", "store", "copy", "--to", "etcd").err())
                .contains("--to 'etcd' is none of 'voters', 'zookeeper' and 'database'");
        assertThat(Ran.command("", "store", "copy", "--to", "voters").err()).contains("--zookeeper is missing");
        assertThat(Ran.command("", "store", "copy", "--to", "voters", "--zookeeper", "127.0.0.1:1")
                        .err())
                .contains("--voters is missing");
    }
}
