package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.Tier;
import dev.handover.continuity.DrillOptions;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator does a drill, and an auditor checks the records of it. */
@Timeout(180)
@Simulated
@Tag(Tier.SLOW)
class DrillCommandsTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory = SimulatedTests.directory();

    private HaNode node(TestZooKeeper zooKeeper, String name) throws Exception {
        HaNode node = TestNodes.node(name, zooKeeper.connectString(), directory.resolve(name))
                .drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO))
                .start();
        node.join(GroupId.of("g"), command -> new byte[0]).awaitInSync(LONG).get(60, TimeUnit.SECONDS);
        return node;
    }

    @Test
    void shouldDoADrillAndCheckItsRecords() throws Exception {
        try (TestZooKeeper zooKeeper = TestZooKeeper.start(directory.resolve("zookeeper"))) {
            String[] store = {"--zookeeper", zooKeeper.connectString()};
            HaNode a = node(zooKeeper, "a");
            HaNode b = node(zooKeeper, "b");
            try (b;
                    a) { // closed before the leader, which would hand over to it and record that
                Ran refused = Ran.command("", "drill --group g --kind isolate --dry-run", store);
                assertThat(refused.code()).isEqualTo(Admin.PROBLEMS);
                assertThat(refused.out()).contains("possible: false", "has 2 in-sync replicas");

                Ran drill = Ran.command("", "drill --group g --by auditor", store);
                assertThat(drill.code()).as(drill.toString()).isZero();
                assertThat(drill.out()).contains("kind: hand-over", "outcome: passed", "lostEntries: 0");

                assertThat(Ran.command("", "proofs", store).out())
                        .containsPattern("planned hand-over: measured \\(drill\\), [0-9]+ ms");

                assertThat(Ran.command("", "drills stop --note sales", store).code())
                        .isZero();
                assertThat(Ran.command("", "drill --group g", store).err())
                        .contains("stopped by ha-admin of", "(sales)");
                assertThat(Ran.command("", "drills status", store, "--json").json())
                        .containsEntry("stopped", true);
                shouldShowWhoHasStoppedAutomaticActions(store);
                assertThat(Ran.command("", "drills allow", store).code()).isZero();
                assertThat(Ran.command("", "status", store).out()).doesNotContain("automaticActions");
                assertThat(Ran.command("", "drills acknowledge --note seen", store)
                                .err())
                        .contains("refused", "no drill waits");
            }
            Ran exported = Ran.command("", "evidence export", store);
            assertThat(exported.out().lines()).hasSize(5);
            assertThat(exported.out()).contains("\"askedBy\":\"auditor\"").startsWith("{\"number\":1,");
            assertThat(Ran.command("", "evidence export --csv", store).out()).startsWith("\"number\",");
            check(exported.out(), exported.err().replaceAll("(?s).* ([0-9]+:[0-9a-f]{64}).*", "$1"));
        }
    }

    @ParameterizedTest
    @CsvSource({"exit, leader process killed", "isolate, machine or network gone"})
    void shouldProveThatTheGroupSurvivesTheLossOfItsLeader(String kind, String failure) throws Exception {
        CompletableFuture<Void> exit = new CompletableFuture<>();
        try (TestZooKeeper zooKeeper = TestZooKeeper.start(directory);
                AdminCluster cluster = new AdminCluster(directory, "g")) {
            cluster.withStore(List.of("--zookeeper", zooKeeper.connectString()))
                    .with(node -> node.drills(
                            DrillOptions.DEFAULTS.withSettle(Duration.ZERO).withSupervised(true)))
                    .with(node -> dev.handover.testkit.internal.memory.TestNodes.exit(node, () -> exit.complete(null)));
            for (String name : List.of("a", "b", "c")) {
                cluster.start(name);
                cluster.awaitInSync();
            }
            cluster.count(1);

            TestThread<Ran> drill = TestThread.call(() -> cluster.admin("drill --group g --kind " + kind));
            if (kind.equals("exit")) {
                Await.get(exit);
                dev.handover.testkit.internal.memory.TestNodes.crash(cluster.node("a"));
                TestEnvironment.current().sleep(Duration.ofSeconds(2).toNanos()); // the supervisor's delay
                cluster.start("a");
            }

            Ran ran = drill.get();
            assertThat(ran.code()).as(ran.toString()).isZero();
            assertThat(ran.out()).contains("node: a", "kind: " + kind, "outcome: passed", "lostEntries: 0");
            assertThat(cluster.admin("proofs").out()).contains(failure + ": measured (drill)");
            cluster.count(2);
        }
    }

    private static void shouldShowWhoHasStoppedAutomaticActions(String... store) {
        for (String command : List.of("status", "status --group g", "proofs")) {
            Ran shown = Ran.command("", command, store);
            assertThat(shown.code()).as("no problem: %s", shown).isZero();
            assertThat(shown.out())
                    .containsPattern("(?m)^automaticActions: stopped by ha-admin of .* at 2.*Z \\(sales\\)$");
            assertThat(Ran.command("", command, store, "--json").json()).containsKey("automaticActions");
        }
    }

    private void check(String records, String checkpoint) throws IOException {
        Path file = Files.writeString(directory.resolve("records"), records);
        Path log = Files.writeString(directory.resolve("log"), "INFO checkpoint " + checkpoint + "\n");
        assertThat(Ran.command("", "evidence", "verify", file.toString(), "--checkpoint", checkpoint)
                        .code())
                .isZero();
        assertThat(Ran.command("", "evidence", "verify", file.toString(), "--checkpoint", log.toString())
                        .out())
                .contains("verified: true", "lastRecord: 5");

        Files.writeString(file, records.replace("\"passed\"", "\"missed\""));
        Ran changed = Ran.command("", "evidence", "verify", file.toString(), "--json");
        assertThat(changed.code()).isEqualTo(Admin.PROBLEMS);
        assertThat(changed.json()).containsEntry("record", 3L).containsEntry("verified", false);
        assertThat(Ran.command(
                                "",
                                "evidence",
                                "verify",
                                directory.resolve("none").toString())
                        .code())
                .isEqualTo(Admin.FAILED);
        assertThat(Ran.command("", "evidence", "verify", file.toString(), "--key", file.toString())
                        .err())
                .contains("has no public key");
    }
}
