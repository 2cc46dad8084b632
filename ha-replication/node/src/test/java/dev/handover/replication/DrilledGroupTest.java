package dev.handover.replication;

import static dev.handover.replication.InSimulation.joinAll;
import static dev.handover.replication.InSimulation.newFuture;
import static dev.handover.replication.InSimulation.now;
import static dev.handover.replication.InSimulation.parkUntilInterrupted;
import static dev.handover.replication.InSimulation.sleep;
import static dev.handover.replication.RecordedProofs.proof;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.TestThread;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.DrillReport.Outcome;
import dev.handover.continuity.Drills;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Proof;
import dev.handover.event.HaEvent;
import dev.handover.replication.TestCluster.Running;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Drills with groups that run. */
@Simulated
@Timeout(300)
class DrilledGroupTest {
    private final TestCluster cluster = new TestCluster();

    DrilledGroupTest() {
        cluster.settings = builder -> builder.drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static DrillReport drill(HaNode node, DrillKind kind) throws Exception {
        return Continuity.of(node).drill(kind, GROUP).get(60, TimeUnit.SECONDS);
    }

    private Running leader() throws Exception {
        Await.until("a leader", () -> cluster.running.values().stream().anyMatch(DrilledGroupTest::leads));
        return cluster.running.values().stream()
                .filter(DrilledGroupTest::leads)
                .findFirst()
                .orElseThrow();
    }

    private static boolean leads(Running running) {
        return running.log().status().role() == dev.handover.Role.LEADER;
    }

    /** {@code -Ddrills.rounds} sets the number of drills. */
    @Test
    void shouldHandOverUnderLoadWithoutAFailedRequest() throws Exception {
        int rounds = Integer.getInteger("drills.rounds", 3);
        cluster.startInSync("a", "b", "c");
        AtomicLong answers = new AtomicLong();
        AtomicBoolean over = new AtomicBoolean();
        List<TestThread<Void>> callers = cluster.running.values().stream()
                .map(running -> TestThread.run(() -> {
                    while (!over.get()) {
                        running.log().submit(bytes("x")).get(20, TimeUnit.SECONDS);
                        running.log().query(bytes("")).get(20, TimeUnit.SECONDS);
                        answers.incrementAndGet();
                        sleep(Duration.ofMillis(1));
                    }
                }))
                .toList();
        try {
            for (int round = 0; round < rounds; round++) {
                Await.until("all know the leader", () -> cluster.running.values().stream()
                        .allMatch(running -> running.log().status().leader() != null));
                DrillReport report = drill(leader().node(), DrillKind.HAND_OVER);
                assertThat(report.outcome()).as("round %d: %s", round, report).isEqualTo(Outcome.PASSED);
            }
        } finally {
            over.set(true);
        }
        joinAll(callers); // fails if a request has failed
        assertThat(answers).hasPositiveValue();
        HaNode node = leader().node();
        assertThat(proof(node, Failure.HAND_OVER).drill()).isTrue();
        assertThat(Continuity.verify(
                        Continuity.of(node).export(), Continuity.of(node).checkpoint()))
                .isEmpty();
    }

    @Test
    void shouldIsolateTheLeaderAndBringItBack() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c");

        DrillReport report = drill(nodes.get(0).node(), DrillKind.ISOLATE);

        assertThat(report.outcome()).as(report.toString()).isEqualTo(Outcome.PASSED);
        assertThat(report.recovery()).isPositive();
        nodes.get(0).log().awaitInSync(TestCluster.LONG).get(30, TimeUnit.SECONDS);
        nodes.get(0).log().submit(bytes("1")).get(20, TimeUnit.SECONDS);
        assertThat(proof(nodes.get(1).node(), Failure.HAND_OVER).state()).isEqualTo(Proof.State.UNPROVEN);
    }

    @Test
    void shouldHaveAnotherNodeRecordTheEndOfADrillThatEndsTheProcess() throws Exception {
        CompletableFuture<Void> exited = newFuture();
        cluster.settings = builder -> TestNodes.exit(
                builder.drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO).withSupervised(true)), () -> {
                    exited.complete(null);
                    parkUntilInterrupted(); // a process that has ended does no more
                });
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        Drills drills = Continuity.of(nodes.get(1).node()).drills();
        Continuity.of(nodes.get(0).node()).drill(DrillKind.EXIT, GROUP);
        exited.get(20, TimeUnit.SECONDS);

        Await.until( // a JVM that halts does not close its sockets at once
                "another node leads before the process is gone", () -> leads(nodes.get(1)) || leads(nodes.get(2)));
        cluster.crash("a");
        Await.until(
                "the end is recorded",
                () -> Continuity.of(nodes.get(1).node()).export().contains("drill ended"));

        Await.until(
                "others may begin", () -> Await.get(drills.status()).obstacles().isEmpty());
        Proof killed = proof(nodes.get(1).node(), Failure.KILLED);
        assertThat(killed.state()).isEqualTo(Proof.State.MEASURED);
        assertThat(killed.drill()).isTrue();
    }

    @Test
    void shouldRefuseWhileADeploymentOrASwitchIsUnderWay() throws Exception {
        cluster.settings = builder -> {};
        HaNode a = cluster.startInSync("a", "b").get(0).node();
        Drills settling = Continuity.of(a).drills();
        assertThat(refusals(settling)).contains("wait until they have been the same for 60 s");

        cluster.settings = builder ->
                builder.drills(DrillOptions.DEFAULTS.withSettle(Duration.ZERO)).attribute("version", "2");
        Running c = cluster.startInSync("c").get(0);
        Drills drills = Continuity.of(c.node()).drills();
        Await.until("it sees the others", () -> refusals(drills).contains("run different releases"));
        c.node()
                .events()
                .publish(new HaEvent.ColourSwitch(
                        now(), c.node().id(), GROUP, "shop", HaEvent.SwitchStep.BAKE, "blue", "green", "green", 1, ""));
        Await.until("it sees the switch", () -> refusals(drills).contains("blue-green switch of shop is in step"));
        c.node().drain().get(20, TimeUnit.SECONDS);
        Await.until("it drains", () -> refusals(drills).contains("node c drains"));
        cluster.crash("b");
        Await.until("b is missing", () -> refusals(drills).contains("are missing: [b]"));
    }

    private static String refusals(Drills drills) {
        return drills.plan(DrillKind.HAND_OVER, GROUP).join().refusals().toString();
    }
}
