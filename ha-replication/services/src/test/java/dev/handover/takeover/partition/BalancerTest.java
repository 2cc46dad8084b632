package dev.handover.takeover.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.Registration;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.replication.Simulated;
import dev.handover.takeover.partition.TestInstances.One;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Simulated
class BalancerTest {
    @ParameterizedTest
    @ValueSource(strings = {"end", "drain", "favour"})
    void shouldPutOffAMoveDuringTheRunOfAJob(String until) throws Exception {
        try (TestInstances instances = new TestInstances()) {
            instances.count = 2;
            var environment = TestEnvironment.current();
            One a = instances.start("a");
            List<Registration> runs = beginRuns(a);
            One b = instances.start("b");
            environment.sleep(TimeUnit.SECONDS.toNanos(3));
            assertThat(instances.load()).isEqualTo(Map.of("a", 2));

            beginRuns(a);
            switch (until) {
                case "end" -> runs.forEach(Registration::close);
                case "drain" -> Await.get(a.partitions().drain(TestInstances.LIMIT));
                default ->
                    a.node().groups().forEach(group -> a.node()
                            .favour(group, Set.of(b.node().id())));
            }

            Await.until("b leads", () -> instances.load().containsKey("b"));
        }
    }

    @Test
    void shouldPlanNoMoveToAStoppedReplica() throws Exception {
        try (TestInstances instances = new TestInstances()) {
            instances.count = 4;
            instances.settings = builder -> builder.delay(Duration.ofSeconds(1));
            One a = instances.start("a", node -> node.replicas(2));
            instances.settings = instances.settings.andThen(builder -> builder.stateMachines(partition -> command -> {
                throw new AssertionError("a defect of this instance");
            }));
            One b = instances.start("b", node -> node.replicas(2));
            Await.get(b.partitions().drain(TestInstances.LIMIT));
            for (int partition = 0; partition < 3; partition++) {
                Await.get(a.partitions().log(partition).submit(new byte[1]));
            }
            Await.until("b has stopped", () -> b.partitions().log(2).status().role() == Role.FAULTED);

            b.partitions().resume();

            instances.awaitLoad(Map.of("a", 3, "b", 1));
            instances.awaitSettled();

            GroupId group = b.partitions().log(0).group();
            b.partitions().log(0).close();
            b.node().join(group, new TestInstances.Remembered());
            Await.until(
                    "the new replica may lead",
                    () -> a.node().leaderRanks(group).get(b.node().id()) == 0);
        }
    }

    private static List<Registration> beginRuns(One one) {
        return IntStream.range(0, 2)
                .mapToObj(partition ->
                        one.partitions().log(partition).leadership().internals().beginWork())
                .toList();
    }
}
