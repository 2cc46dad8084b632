package dev.handover.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** redis-cli and redis-benchmark of Debian's package redis-tools before three nodes. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag(Tier.EXTENDED)
class RedisToolsIT {
    @TempDir
    private static Path directory;

    private static KvCluster cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = KvCluster.in(directory.resolve("cluster"))
                .nodes(3)
                .serverOptions("--failure-timeout", "30s") // none fails; a busy machine must not make one seem so
                .start();
    }

    @AfterAll
    static void stopCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void shouldServeRedisCliOnEveryNode() throws Exception {
        for (KvNode node : cluster.nodes()) {

            String key = "cli-" + node.id();
            assertThat(cli(node, "set", key, "1")).isEqualTo("OK\n");
            assertThat(cli(node, "get", key)).isEqualTo("1\n");
            assertThat(cli(node, "incr", key)).isEqualTo("2\n");
            assertThat(cli(node, "append", key, "x")).isEqualTo("2\n");
            assertThat(cli(node, "-3", "get", key)).isEqualTo("2x\n");
            assertThat(cli(node, "cas", key, "2x", "y")).isEqualTo("1\n");
            Await.until("node " + node.id() + " knows that all are in sync", () -> cli(node, "info", "replication")
                    .contains("in_sync:a,b,c"));
            assertThat(cli(node, "nonsense")).contains("ERR unknown command");
            assertThat(cli(node, "command", "docs", "set")).contains("summary");
        }
    }

    @Test
    void shouldTransferTheLeadershipByRedisCli() throws Exception {
        KvNode leader = cluster.leader();
        KvNode other = follower();
        String refused = cli(other, "handover", "transfer");
        assertThat(refused).contains("does not lead; ask " + leader.id());
        String done = cli(leader, "handover", "transfer", other.id());
        assertThat(done).startsWith("OK " + other.id() + " leads epoch ").contains("the pause was");
        assertThat(cluster.leader().id()).isEqualTo(other.id());
        assertThat(cli(leader, "set", "after", "1")).isEqualTo("OK\n");
        assertThat(leader.info().get("last_transfer")).startsWith(other.id() + " leads epoch ");
        assertThat(cli(leader, "handover", "transfer", "z")).contains("does not lead");
        assertThat(cli(other, "handover", "transfer", "z")).contains("z is not in the in-sync set");
        assertThat(cli(other, "command", "info", "handover")).contains("handover", "admin");
    }

    @ParameterizedTest
    @Tag(Repetitions.TAG)
    @ValueSource(strings = {"1", "16"})
    void shouldServeRedisBenchmarkWithoutAnError(String pipeline) throws Exception {
        for (KvNode node : List.of(cluster.leader(), follower())) {
            String requests = String.valueOf(Repetitions.of(2_000, 10_000) * (pipeline.equals("1") ? 1 : 5));
            String output = Program.of("redis-benchmark", "-p", Integer.toString(node.respPort()), "--csv")
                    .with("-t", "set,get,incr", "-c", "50", "-P", pipeline, "-n", requests)
                    .succeed();
            assertThat(output).contains("\"SET\",", "\"GET\",", "\"INCR\",").doesNotContain("rror");
        }
        assertThat(cluster.leader().info())
                .containsEntry("errors_tryagain", "0")
                .containsEntry("errors_overloaded", "0")
                .containsEntry("errors_uncertain", "0");
    }

    private static KvNode follower() {
        KvNode leader = cluster.leader();
        return cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
    }

    /** Returns what redis-cli prints for a command on the node. */
    private static String cli(KvNode node, String... words) {
        return Program.of("redis-cli", "-p", Integer.toString(node.respPort()))
                .with(words)
                .succeed();
    }
}
