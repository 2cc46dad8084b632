package dev.handover.replication;

import static dev.handover.replication.RecordedProofs.awaitProof;
import static dev.handover.replication.RecordedProofs.proof;
import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.TestEnvironment;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Targets;
import dev.handover.continuity.Trouble;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.internal.Environment;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsModel;
import dev.handover.replication.TestCluster.Running;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What nodes observe beside a change of the leader, and tell each other. */
@Timeout(120)
@Simulated
class ContinuityTest {
    private final Environment environment = TestEnvironment.current();
    private final TestCluster cluster = new TestCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void restart(String name) throws Exception {
        cluster.start(name).log().awaitInSync(LONG).get(30, TimeUnit.SECONDS);
    }

    private static void awaitRedundancy(HaNode node, Redundancy.Level level) throws Exception {
        Await.until("redundancy " + level, () -> {
            Redundancy now = node.status(GROUP).orElseThrow().redundancy();
            return now != null && now.level() == level;
        });
    }

    @Test
    void shouldProveThatAReplicaIsRebuiltAfterALostDiskButNotAfterARestart() throws Exception {
        HaNode a = cluster.startInSync("a", "b", "c").get(0).node();
        assertThat(proof(a, Failure.REBUILT).state()).isEqualTo(Proof.State.UNPROVEN);
        assertThat(proof(a, Failure.RESTORED).state()).isEqualTo(Proof.State.OPEN);
        assertThat(proof(a, Failure.RESTORED).measured()).isEqualTo("no rehearsal");
        cluster.crash("b");
        awaitRedundancy(a, Redundancy.Level.REDUCED);
        restart("b");
        cluster.crash("c");
        awaitRedundancy(a, Redundancy.Level.REDUCED);
        cluster.logs.wipe(GROUP, NodeId.of("c"));
        restart("c");

        Proof rebuilt = awaitProof(a, Failure.REBUILT);

        assertThat(rebuilt.state()).isEqualTo(Proof.State.MEASURED);
        assertThat(rebuilt.lostEntries()).isZero();
        assertThat(Continuity.of(a).export().lines())
                .singleElement()
                .asString()
                .contains("\"failure\":\"rebuilt\"", "\"from\":\"c\"");

        Continuity.recordRestore(a.records(), GROUP, true, Duration.ofSeconds(3), 5)
                .get(20, TimeUnit.SECONDS);
        Proof restored = awaitProof(a, Failure.RESTORED);
        assertThat(restored.state()).isEqualTo(Proof.State.MEASURED);
        assertThat(restored.measured()).isEqualTo("3000 ms, 5 lost");
        assertThat(restored.drill()).isTrue();
    }

    @Test
    void shouldProveThatCallersAreServedWhileTheStoreIsAway() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b");
        HaNode b = nodes.get(1).node();
        Continuity.of(b).proofs();
        cluster.store.reachable(false);
        Await.until("both miss the store", () -> nodes.stream().allMatch(node -> node.events().stream()
                .anyMatch(event -> event instanceof HaEvent.Coordination store && !store.reachable())));
        cluster.store.reachable(true);

        Proof away = awaitProof(b, Failure.STORE_AWAY);

        assertThat(away.state()).isEqualTo(Proof.State.MEASURED);
        assertThat(away.recovery()).isLessThan(Duration.ofSeconds(20));
        Await.until("the incident is over", () -> Continuity.of(b).incidents().stream()
                .anyMatch(incident ->
                        !incident.isOpen() && incident.troubles().get(0).kind() == Trouble.Kind.STORE));
    }

    @Test
    void shouldOpenOneIncidentForAKilledLeaderAndCloseItWhenAllReplicasAreBack() throws Exception {
        cluster.settings =
                builder -> builder.continuityTargets(Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(20)));
        Instant begin = environment.now().truncatedTo(ChronoUnit.MILLIS);
        HaNode c = cluster.startInSync("a", "b", "c").get(2).node();
        cluster.crash("a");

        Proof killed = awaitProof(c, Failure.KILLED);
        assertThat(killed.state()).isEqualTo(Proof.State.PROVEN);
        assertThat(Continuity.of(c).export()).as("as callers see it").contains("\"readMicros\":");
        Await.until("the incident has both troubles", () -> Continuity.of(c).incidents().stream()
                .anyMatch(incident -> incident.isOpen() && incident.troubles().size() == 2));
        Incident open = Continuity.of(c).incidents().get(0);
        assertThat(open.troubles())
                .extracting(Trouble::kind)
                .containsExactly(Trouble.Kind.LEADER_LOST, Trouble.Kind.REDUNDANCY);
        assertThat(open.likeliestCause()).hasValueSatisfying(clue -> {
            assertThat(clue.cause()).isEqualTo(Clue.Cause.PROCESS_ENDED);
            assertThat(clue.about()).isEqualTo(NodeId.of("a"));
        });

        restart("a");
        Await.until("the incident is over", () -> Continuity.of(c).incidents().stream()
                .noneMatch(Incident::isOpen));

        assertThat(Continuity.of(c).incidents()).hasSize(1);
        assertThat(Continuity.of(c).groups()).singleElement().satisfies(group -> {
            assertThat(group.since()).isBetween(begin, killed.last());
            assertThat(group.failures()).isEqualTo(1);
            assertThat(group.median()).isEqualTo(killed.recovery());
        });
        assertThat(Continuity.read(c.records()).get(20, TimeUnit.SECONDS).targets())
                .as("for tools")
                .isEqualTo(Continuity.of(c).targets());
        assertIsShown(c);
    }

    @Test
    void shouldNameBothCausesOfALeaderThatIsKilledWhileTheStoreIsAway() throws Exception {
        List<Running> nodes = cluster.startInSync("a", "b", "c");
        HaNode c = nodes.get(2).node();
        cluster.store.reachable(false);
        Await.until("all miss the store", () -> nodes.stream().allMatch(node -> node.events().stream()
                .anyMatch(event -> event instanceof HaEvent.Coordination store && !store.reachable())));
        cluster.crash("a");
        Await.until("the leader is suspected", () -> nodes.get(2).events().stream()
                .anyMatch(event -> event instanceof HaEvent.TakeOver step && step.step() == TakeOverStep.SUSPECTED));
        cluster.store.reachable(true);

        assertCauses(c, Clue.Cause.STORE, Clue.Cause.PROCESS_ENDED);
    }

    static void assertCauses(HaNode node, Clue.Cause... causes) throws Exception {
        Await.until("the causes " + List.of(causes), () -> Continuity.of(node).incidents().stream()
                .anyMatch(incident ->
                        incident.causes().stream().map(Clue::cause).toList().containsAll(List.of(causes))));
        assertThat(Continuity.of(node).incidents().get(0).causes())
                .extracting(Clue::cause)
                .containsExactlyInAnyOrder(causes);
    }

    private static void assertIsShown(HaNode node) {
        try (OpsModel model = OpsModel.of(node);
                HandoverMetrics metrics = new HandoverMetrics(node)) {
            assertThat(model.snapshot().items())
                    .extracting(OpsItem::kind)
                    .contains("failures survived", "incidents", "interruptions");
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            metrics.bindTo(registry);
            assertThat(registry.get("handover.proof.good")
                            .tag("failure", "killed")
                            .gauge()
                            .value())
                    .isEqualTo(1);
            assertThat(registry.get("handover.proof.age")
                            .tag("failure", "silent")
                            .gauge()
                            .value())
                    .isNaN();
            assertThat(registry.get("handover.failures").gauge().value()).isEqualTo(1);
            assertThat(registry.get("handover.incidents.open").gauge().value()).isZero();
        }
    }
}
