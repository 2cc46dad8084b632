package dev.handover.replication;

import static dev.handover.replication.TestCluster.GROUP;
import static dev.handover.replication.TestCluster.LONG;
import static dev.handover.replication.TestCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Role;
import dev.handover.TestEnvironment;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.ops.OpsGroup;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsModel;
import dev.handover.replication.TestCluster.Running;
import dev.handover.replication.internal.threads.PauseDetector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader that waits for a dead follower which it cannot remove: it says so everywhere, and what has to come back. */
@Timeout(120)
@Simulated
class StalledLeaderTest {
    private final Environment environment = TestEnvironment.current();
    private final TestCluster cluster = new TestCluster();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    @AfterEach
    void close() {
        cluster.close();
    }

    private double gauge(String name) {
        return registry.get(name).gauge().value();
    }

    private static List<HaEvent.Stalled> stalls(Running node) {
        return node.events().stream()
                .filter(HaEvent.Stalled.class::isInstance)
                .map(HaEvent.Stalled.class::cast)
                .toList();
    }

    @Test
    void shouldSayWhatHasToComeBackWhileStoreAndFollowerAreAway() throws Exception {
        Running a = cluster.startInSync("a", "b").get(0);
        try (HandoverMetrics metrics = new HandoverMetrics(a.node());
                OpsModel ops = OpsModel.of(a.node())) {
            metrics.bindTo(registry);
            cluster.store.reachable(false);
            Await.until(
                    "the store is known to be away",
                    () -> !a.node().storeStatus().reachable());
            a.log().submit(bytes("one")).get(20, TimeUnit.SECONDS);
            assertThat(gauge("handover.leads")).as("both copies are there").isEqualTo(1);
            assertThat(a.log().status().stalled()).isNull();

            cluster.crash("b");
            CompletableFuture<byte[]> waiting = a.log().submit(bytes("two"));
            Await.until("it is noticed", () -> !stalls(a).isEmpty());
            String reason = a.log().status().stalled();
            assertThat(reason)
                    .startsWith("this leader can commit nothing until ZooKeeper answers, or node b is connected again")
                    .contains("the store cannot be reached");
            assertThat(stalls(a))
                    .singleElement()
                    .matches(event -> !event.over() && event.detail().equals(reason));
            assertThat(a.log().status().role()).isEqualTo(Role.LEADER);
            assertThat(gauge("handover.leads")).isZero();
            assertThat(gauge("handover.stalled")).isEqualTo(1);
            assertThat(ops.health().leader(GROUP.value()).get(5, TimeUnit.SECONDS))
                    .matches(answer -> !answer.ok() && answer.detail().contains("until ZooKeeper answers"));
            assertThat(ops.health().ready(null).get(5, TimeUnit.SECONDS).ok()).isFalse();
            OpsGroup shown = ops.snapshot().groups().get(0);
            assertThat(shown.stalled()).isEqualTo(reason);
            assertThat(shown.level()).isEqualTo(OpsLevel.BAD);
            assertThat(waiting).isNotDone();

            cluster.store.reachable(true);
            Await.until("it goes on alone", () -> stalls(a).size() == 2);
            assertThat(stalls(a).get(1))
                    .matches(event -> event.over() && event.detail().equals("commits again"));
            assertThat(a.log().submit(bytes("three")).get(20, TimeUnit.SECONDS)).isNotEmpty();
            assertThat(gauge("handover.leads")).isEqualTo(1);
            assertThat(gauge("handover.stalled")).isZero();
        }
    }

    @Test
    void shouldNameAStoreThatRefusesTheNode() throws Exception {
        Running a = cluster.startInSync("a", "b").get(0);
        cluster.store.refusal("NOAUTH at /handover/groups/g/config");
        Await.until(
                "the refusal is known", () -> !a.node().storeStatus().refused().isEmpty());
        cluster.crash("b");
        Await.until("it is noticed", () -> a.log().status().stalled() != null);
        assertThat(a.log().status().stalled())
                .contains("until ZooKeeper accepts this node's credentials, or node b", "NOAUTH");
    }

    /** The group may have been restored elsewhere while the process stood still, and nobody but the store knows. */
    @Test
    void shouldAcknowledgeNothingAfterALongPauseBeforeTheStoreHasAnswered() throws Exception {
        Running a = cluster.startInSync("a").get(0);
        a.log().submit(bytes("one")).get(20, TimeUnit.SECONDS);
        cluster.store.reachable(false);
        a.log().submit(bytes("two")).get(20, TimeUnit.SECONDS);
        a.node()
                .internals()
                .runtime()
                .pauses()
                .beat(environment.nanoTime(), environment.currentTimeMillis() + PauseDetector.LONG_MILLIS);
        long committed = a.log().status().commitIndex();
        a.log().submit(bytes("three"));
        Await.until("it is noticed", () -> a.log().status().stalled() != null);
        assertThat(a.log().status().stalled())
                .startsWith("this leader can commit nothing until ZooKeeper answers")
                .contains("whether the group was restored elsewhere");
        assertThat(a.log().status().commitIndex()).isEqualTo(committed);
        cluster.store.reachable(true);
        Await.until("it goes on", () -> a.log().status().commitIndex() > committed);
    }

    @Test
    void shouldNotComplainOfAFollowerThatIsRemoved() throws Exception {
        Running a = cluster.startInSync("a", "b").get(0);
        cluster.crash("b");
        a.log().submit(bytes("one")).get(20, TimeUnit.SECONDS);
        a.log().awaitInSync(LONG).get(20, TimeUnit.SECONDS);
        assertThat(stalls(a)).isEmpty();
    }
}
