package dev.handover.admin;

import static dev.handover.continuity.DrillReport.Outcome.UNFINISHED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A game day: drills with processes that a supervisor restarts, while they work. */
@Timeout(240)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class DrilledProcessesTest {
    @TempDir
    Path directory;

    private EmbeddedZooKeeper zooKeeper;
    private ConfigurationStore configurations;
    private TicketOffice office;
    private String[] store;

    @BeforeEach
    void start() throws Exception {
        zooKeeper = TestNodes.startZooKeeper(directory.resolve("zookeeper"));
        configurations = ZooKeeperConfigurationStore.connect(zooKeeper.connectString());
        store = new String[] {"--zookeeper", zooKeeper.connectString()};
        office = new TicketOffice(directory, zooKeeper.connectString(), "a", "b", "c");
    }

    @AfterEach
    void end() throws Exception {
        office.close();
        configurations.close();
        zooKeeper.close();
    }

    private String leader() throws Exception {
        return configurations
                .read(TicketProcess.GROUP)
                .get(20, TimeUnit.SECONDS)
                .orElseThrow()
                .configuration()
                .leader()
                .node()
                .value();
    }

    /** Does it as soon as the group is whole. */
    private Ran drill(String kind) {
        office.awaitDraws();
        Ran[] ran = {null};
        Await.until(office.withLogs("a drill of kind " + kind + " begins"), () -> {
            ran[0] = Ran.command("", "drill --group tickets --kind " + kind, store);
            return ran[0].code() != Admin.REFUSED;
        });
        return ran[0];
    }

    private DrillReport last() throws Exception {
        return Continuity.read(configurations.records())
                .get(20, TimeUnit.SECONDS)
                .drillReports()
                .get(0);
    }

    private void awaitAllowed() {
        Await.until(
                office.withLogs("others may begin"),
                () -> Ran.command("", "drills status", store).code() == Admin.OK);
        office.awaitDraws();
    }

    @Test
    void shouldSurviveTheEndAndTheIsolationOfItsLeader() throws Exception {
        office.awaitDraws();
        String leader = leader();
        for (String kind : List.of("exit", "isolate")) {
            String remedy = "ha-admin drill --group tickets --kind " + kind + " " + String.join(" ", store) + "\n";
            Await.until(
                    office.withLogs("a risk asks for it"),
                    () -> Ran.command("", "risks", store).out().contains(remedy));
        }

        Ran exit = drill("exit");

        assertThat(exit.code()).as(exit.toString()).isEqualTo(Admin.OK);
        assertThat(exit.out())
                .contains("node: " + leader, "kind: exit", "outcome: passed", "lostEntries: 0")
                .containsPattern("recoveryMillis: [1-9]");
        assertThat(leader()).isNotEqualTo(leader);
        Await.until(office.withLogs("it is restarted"), () -> office.starts(leader) == 2);
        assertThat(office.exitCodes()).as("as after SIGKILL").containsExactly(137);

        Ran isolate = drill("isolate");

        assertThat(isolate.code()).as(isolate.toString()).isEqualTo(Admin.OK);
        assertThat(isolate.out()).contains("kind: isolate", "outcome: passed", "lostEntries: 0");
        awaitAllowed();
        assertThat(office.exitCodes()).as("no other process has ended").hasSize(1);
        assertThat(Ran.command("", "proofs", store).out())
                .containsPattern("leader process killed: measured \\(drill\\), [0-9]+ ms, 0 lost")
                .containsPattern("machine or network gone: measured \\(drill\\), [0-9.]+ m?s, 0 lost");
        assertThat(Ran.command("", "risks", store).out())
                .contains("--kind hand-over")
                .doesNotContain("--kind exit", "--kind isolate");
    }

    @Test
    void shouldRestoreTheConnectionsWhoeverEndsInTheMiddle() throws Exception {
        Ran handOver = drill("hand-over"); // the group is whole
        assertThat(handOver.code()).as(handOver.toString()).isEqualTo(Admin.OK);
        long number = last().number();
        String leader = leader();

        try (Child operator = Program.java(AdminMain.class)
                .with("drill", "--group=tickets", "--kind=isolate", "--zookeeper=" + zooKeeper.connectString())
                .start()) {
            Await.until(() -> "it is isolated by " + operator, () -> !leader().equals(leader));
            operator.kill();
        }

        Await.until(
                office.withLogs("the drill ends by itself"),
                () -> last().number() > number && last().outcome() != UNFINISHED);
        assertThat(last().outcome()).as(last().toString()).isEqualTo(Outcome.PASSED);
        awaitAllowed();

        String next = leader();
        CompletableFuture<Ran> ran = CompletableFuture.supplyAsync(() -> drill("isolate"));
        Await.until(office.withLogs("it is isolated"), () -> !leader().equals(next));
        office.process(next).kill();

        Await.until(office.withLogs("the node says so when it is back"), () -> last().outcome() != UNFINISHED);
        assertThat(last().outcome()).as(last().toString()).isEqualTo(Outcome.INTERRUPTED);
        awaitAllowed();
        assertThat(ran.get(100, TimeUnit.SECONDS).code()).isEqualTo(Admin.FAILED);
    }
}
