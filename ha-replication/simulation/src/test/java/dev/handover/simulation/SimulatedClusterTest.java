package dev.handover.simulation;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.handover.HandoverException;
import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test kit on simulated time, as an application uses it. */
@Tag(Tier.SLOW)
class SimulatedClusterTest {

    @Test
    @Tag(Repetitions.TAG)
    void shouldApplyEachCommandOnceThroughManyFailovers() throws Exception {
        int failovers = Repetitions.of(100, 1000);
        List<Long> acknowledged = new ArrayList<>();
        try (InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(Repetitions.seed(), 3, MailMachine::new)) {
            for (long number = 0; number < failovers; number++) {
                String follower = cluster.leader().equals("node-1") ? "node-2" : "node-1";
                var answer = cluster.log(follower).submit(MailMachine.encode(number));

                String former = cluster.failOver();

                assertThat(cluster.leader()).isNotEqualTo(former);
                answer.get(20, SECONDS);
                acknowledged.add(number);
            }
            List<Long> applied = cluster.awaitSame(machine -> List.copyOf(machine.numbers));
            assertThat(applied).isEqualTo(acknowledged);
        }
    }

    @Test
    void shouldRepeatJobsAndLocksByTheSeed() {
        List<String> first = jobsAndLocks(5);

        assertThat(first).anyMatch(line -> line.contains("epoch")).anyMatch(line -> line.contains("token"));
        assertThat(jobsAndLocks(5)).isEqualTo(first);
        assertThat(jobsAndLocks(6)).isNotEqualTo(first);
    }

    private static List<String> jobsAndLocks(long seed) {
        List<String> seen = new ArrayList<>();
        try (InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(seed, 3, MailMachine::new)) {
            cluster.runOnEachNode(node -> cluster.log(node).leadership().runWhileLeading(leading -> {
                while (leading.isValid()) {
                    seen.add(node + " in epoch " + leading.epoch());
                    cluster.sleep(Duration.ofMillis(300));
                }
            }));
            cluster.runOnEachNode(node -> {
                SharedState shared = SharedState.join(cluster.node(node));
                while (true) {
                    try (SharedLock lock = shared.tryLock("bills", Duration.ofSeconds(1))) {
                        seen.add(node + " " + lock);
                    } catch (HandoverException e) {
                        seen.add(node + " " + e.getClass());
                    }
                    cluster.sleep(Duration.ofMillis(200));
                }
            });
            for (int i = 0; i < 6; i++) {
                seen.add("failover from " + cluster.failOver());
            }
        }
        return seen;
    }

    @Test
    void shouldReportTheFailureOfATaskWithTheSeed() throws Exception {
        try (InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(77, 2, MailMachine::new)) {
            cluster.runOnEachNode(node -> assertThat(node).isEqualTo("node-1"));
            cluster.sleep(Duration.ofMillis(1));

            assertThatThrownBy(cluster::failOver).hasMessageContainingAll("a task on node-2 failed", "seed 77");
            assertThatThrownBy(() -> cluster.await("it snows", () -> false))
                    .hasMessageContainingAll("not within PT30S: it snows", "seed 77");
        }
    }

    @Test
    void shouldFailForAnAssertionInAJobOrASender() {
        try (InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(1, 1, MailMachine::new)) {
            var job = cluster.log("node-1").leadership().runWhileLeading(leading -> fail("in the job"));
            assertThatThrownBy(() -> cluster.sleep(Duration.ofSeconds(1)))
                    .hasMessageContainingAll("in the job", "seed 1");
            job.close();

            var sender = cluster.stateMachine("node-1").outbox().deliver(messages -> fail("in the sender"));
            cluster.log("node-1").submit(MailMachine.encode(1));
            assertThatThrownBy(() -> cluster.sleep(Duration.ofSeconds(1))).hasMessageContaining("in the sender");
            sender.close();
        }
    }

    @Test
    void shouldAgeTheEntriesOfEveryGroupWithTheWallClocks() {
        try (InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(1, 1, MailMachine::new)) {
            var map = SharedState.join(cluster.node("node-1")).map("sessions");
            map.put("key", "value", Duration.ofMinutes(30));

            cluster.advance(Duration.ofHours(1));

            assertThat(map.get("key")).isNull();
        }
    }

    @Test
    void shouldRefuseToStartAnythingAfterItsEnd() {
        InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(1, 2, MailMachine::new);
        cluster.close();

        assertThatThrownBy(cluster::failOver).hasMessageContaining("closed");
        assertThatThrownBy(() -> cluster.restart("node-1")).hasMessageContaining("closed");
        assertThatThrownBy(() -> cluster.runOnEachNode(node -> {})).hasMessageContaining("closed");
    }

    @Test
    void shouldRefuseAFailoverWithoutASecondNode() {
        try (InMemoryCluster<MailMachine> cluster = InMemoryCluster.simulate(1, 1, MailMachine::new)) {
            assertThatThrownBy(cluster::failOver).hasMessageContaining("only [node-1] run");
        }
    }
}
