package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Redundancy.Level;
import dev.handover.Tier;
import dev.handover.continuity.Incident;
import dev.handover.continuity.Risk;
import dev.handover.continuity.Trouble;
import dev.handover.replication.Pods.Pod;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What remains of a node that has stopped or was killed: "Nodes that are gone" in docs/operations/upgrades.md. */
@Tag(Tier.SLOW)
class GoneNodesTest {

    private static void start(Pods pods, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            pods.start();
        }
        pods.sleep(Duration.ofSeconds(3));
    }

    private static void assertNoAlarm(Pods pods) throws Exception {
        pods.sleep(Duration.ofSeconds(90));
        for (Pod pod : pods.running) {
            assertThat(pod.status().redundancy().level()).isEqualTo(Level.FULL);
            assertThat(pod.status().redundancy().missing()).isEmpty();
        }
        assertThat(pods.takeWarnings()).isEmpty();
        assertThat(pods.leader().node().continuity().incidents()).isEmpty();
        assertThat(pods.leader().node().continuity().risks())
                .extracting(Risk::kind)
                .doesNotContain(Risk.Kind.ONE_COPY);
    }

    @Test
    void shouldRaiseNoAlarmWhenDisposableNodesAreScaledToOne() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 4);

            while (pods.running.size() > 1) {
                pods.stop(pods.leader());
            }

            String last = pods.running.get(0).node().id().value();
            assertThat(pods.records())
                    .filteredOn(name -> name.startsWith("clock-") || name.startsWith("profile-"))
                    .containsExactly("clock-" + last, "profile-" + last);
            assertNoAlarm(pods);
        }
    }

    @Test
    void shouldRaiseNoAlarmAfterAllDisposableNodesHaveStopped() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 2);
            List.copyOf(pods.running).forEach(pods::stop);

            start(pods, 1);

            assertNoAlarm(pods);
            assertThat(pods.leader().node().continuity().groups()).allMatch(group -> group.failures() == 0);
            assertThat(pods.leader().node().continuity().profiles().all()).hasSize(1);
        }
    }

    @Test
    void shouldCountAKilledDisposableNodeUntilItIsReplaced() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 3);

            pods.kill(pods.running.get(1));
            pods.sleep(Duration.ofSeconds(70));
            assertThat(pods.redundancy().level()).isEqualTo(Level.REDUCED);
            assertThat(pods.redundancy().missing()).isEmpty();
            assertThat(pods.takeWarnings()).anyMatch(line -> line.contains("redundancy REDUCED"));
            assertThat(pods.leader().node().continuity().incidents())
                    .singleElement()
                    .matches(Incident::isOpen);

            start(pods, 1);
            assertThat(pods.redundancy().level()).isEqualTo(Level.FULL);
            assertThat(pods.leader().node().continuity().incidents()).noneMatch(Incident::isOpen);
        }
    }

    @Test
    void shouldNotSyncTheLogsOfDisposableNodes() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 3);

            pods.running.forEach(pod -> pod.disk().failSyncs(true));
            pods.leader().shared().counter("orders").add(1);
            pods.sleep(Duration.ofSeconds(5));

            assertThat(pods.redundancy().level()).isEqualTo(Level.FULL);
        }
    }

    @Test
    void shouldNotTakeAFaultForAnOrderlyStop() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 3);

            pods.running.get(2).disk().failWrites(true);
            pods.leader().shared().counter("orders").add(1);
            pods.sleep(Duration.ofSeconds(5));

            assertThat(pods.redundancy().level()).isEqualTo(Level.REDUCED);
        }
    }

    @Test
    void shouldForgetAKilledDisposableNodeThatIsNotReplaced() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 2);
            Pod killed = pods.running.get(1);
            killed.node().continuity().breaker("payments", true, "refuses calls");
            pods.sleep(Duration.ofSeconds(5));

            pods.kill(killed);
            pods.sleep(Duration.ofMinutes(9));
            assertThat(pods.redundancy().level()).isEqualTo(Level.LAST_COPY);

            pods.sleep(Duration.ofMinutes(3));
            assertThat(pods.redundancy().level()).isEqualTo(Level.FULL);
            List<Incident> incidents = pods.leader().node().continuity().incidents();
            assertThat(incidents).noneMatch(Incident::isOpen);
            assertThat(incidents)
                    .flatMap(Incident::troubles)
                    .extracting(Trouble::kind)
                    .contains(Trouble.Kind.BREAKER);
        }
    }

    @Test
    void shouldDeleteTheRecordsOfANodeThatNoRunningNodeHasSeen() throws Exception {
        try (Pods pods = new Pods(true)) {
            start(pods, 3);
            Pod killed = pods.running.get(2);
            String name = killed.node().id().value();
            byte[] content = "of the application".getBytes(StandardCharsets.UTF_8);
            for (String record : List.of("blue-green:shop:" + name, "clock-tower", "profile-picture")) {
                killed.node().records().compareAndSet(record, -1, content).get();
            }
            pods.kill(killed);
            List<Pod> witnesses = List.copyOf(pods.running);
            pods.sleep(Duration.ofMinutes(1));
            start(pods, 1);
            witnesses.forEach(pods::stop);
            assertThat(pods.records()).contains("clock-" + name, "profile-" + name);

            pods.sleep(Duration.ofMinutes(7));

            assertThat(pods.records()).noneMatch(record -> record.contains(name));
            assertThat(pods.records()).contains("clock-tower", "profile-picture");
        }
    }

    @Test
    void shouldRaiseNoAlarmWhenAFourthNodeWithADirectoryStops() throws Exception {
        try (Pods pods = new Pods(false)) {
            start(pods, 4);

            pods.stop(pods.leader());

            assertNoAlarm(pods);
        }
    }

    @Test
    void shouldMissAVoterThatHasStopped() throws Exception {
        try (Pods pods = new Pods("pod-0001=pod-0001:7101")) {
            start(pods, 4);

            pods.running.get(0).node().log(Pods.SHARED).orElseThrow().close(); // it still votes
            pods.sleep(Duration.ofSeconds(1));
            Pod voter = pods.running.remove(0);

            assertThat(pods.redundancy().inSync()).hasSize(3);
            assertThat(pods.redundancy().missing()).containsExactly(voter.node().id());
        }
    }

    @Test
    void shouldMissANodeWithADirectoryThatWasKilledOrLeavesFewerThanThree() throws Exception {
        try (Pods pods = new Pods(false)) {
            start(pods, 4);
            Pod killed = pods.running.get(3);
            Pod stopped = pods.running.get(2);

            pods.kill(killed);
            pods.sleep(Duration.ofSeconds(1));
            pods.stop(stopped);
            pods.sleep(Duration.ofMinutes(12));

            assertThat(pods.redundancy().missing())
                    .containsExactly(stopped.node().id(), killed.node().id());
            assertThat(pods.records()).contains("profile-" + killed.node().id());

            start(pods, 1);
            assertThat(pods.redundancy().missing())
                    .containsExactly(killed.node().id());
        }
    }
}
