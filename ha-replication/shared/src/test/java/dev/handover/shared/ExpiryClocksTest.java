package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import dev.handover.replication.Consistency;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Times to live with wall clocks that are wrong or are set, and while nothing can be removed. */
@Timeout(120)
@Simulated
class ExpiryClocksTest {
    private static final Duration HALF_AN_HOUR = Duration.ofMinutes(30);
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();

    private final Environment environment = TestEnvironment.current();
    private final AtomicLongArray aheadMillis = new AtomicLongArray(2);
    private InMemoryCluster<StateMachine> cluster;

    private void start(int minInSync) {
        AtomicInteger started = new AtomicInteger();
        cluster = SimulatedClusters.start(2, SharedState::stateMachine, builder -> {
            int node = started.getAndIncrement() % 2;
            TestNodes.clock(
                    builder.minInSync(minInSync), () -> environment.currentTimeMillis() + aheadMillis.get(node));
        });
        cluster.nodes().forEach(node -> on(node).get("wait for the start"));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private SharedMap<String, String> on(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node)).map("logins");
    }

    private static void assertLives(SharedMap<String, String> map) {
        assertThat(map.putIfAbsent("k", "other")).isEqualTo("v");
        assertThat(map.get("k")).isEqualTo("v");
        assertThat(map.view(Consistency.LOCAL)).containsEntry("k", "v");
    }

    @Test
    void shouldKeepAnEntryWhenTheNextLeadersClockIsAhead() {
        aheadMillis.set(1, HOUR_MILLIS);
        start(1);
        on(cluster.leader()).put("k", "v", HALF_AN_HOUR);
        assertLives(on("node-2"));
        cluster.kill("node-1");
        assertLives(on("node-2"));
        cluster.restart("node-1");
        assertLives(on("node-1"));
    }

    @Test
    void shouldKeepAnEntryWhenAllClocksAreSetForward() {
        start(1);
        on("node-1").put("k", "v", HALF_AN_HOUR);
        aheadMillis.set(0, HOUR_MILLIS);
        aheadMillis.set(1, HOUR_MILLIS);
        cluster.nodes().forEach(node -> assertLives(on(node)));

        on("node-1").remove("k");
        Await.until(
                "the log's time is corrected, because nothing has a deadline",
                () -> cluster.log(cluster.leader()).timeMillis() > environment.currentTimeMillis() + HOUR_MILLIS / 2);
    }

    /** The follower cannot tell a slowed time from a delayed command, unless it asks. */
    @Test
    void shouldKeepAnEntryOfALeaderThatHasSlowedTheTime() throws InterruptedException {
        start(1);
        cluster.transfer("node-1");
        aheadMillis.set(0, -HOUR_MILLIS);
        cluster.sleep(Duration.ofMinutes(1));
        on("node-1").put("k", "v", Duration.ofSeconds(10));
        assertThat(on("node-2").get("k")).isEqualTo("v");
        cluster.kill("node-1");
        assertLives(on("node-2"));
    }

    /** The restarted leader cannot know how long it was down, because its wall clock is behind the log. */
    @Test
    void shouldFollowARestartedLeaderThatHasLostTime() throws InterruptedException {
        aheadMillis.set(0, HOUR_MILLIS);
        aheadMillis.set(1, HOUR_MILLIS);
        start(1);
        cluster.transfer("node-2");
        on("node-2").put("long", "v", HALF_AN_HOUR);
        assertThat(on("node-1").get("long")).isEqualTo("v");
        aheadMillis.set(0, 0);
        aheadMillis.set(1, 0);
        cluster.pause("node-1");
        cluster.kill("node-2");
        cluster.sleep(Duration.ofSeconds(4));
        cluster.restart("node-2");
        on("node-2").get("wait for the start");
        cluster.resume("node-1");
        cluster.awaitInSync();
        on("node-2").put("k", "v", Duration.ofSeconds(2));
        assertThat(on("node-1").get("k")).isEqualTo("v");
    }

    @Test
    void shouldEndAnEntryOnTimeWhenAllClocksAreSetBack() {
        start(1);
        on("node-1").put("k", "v", HALF_AN_HOUR);
        aheadMillis.set(0, -HOUR_MILLIS);
        aheadMillis.set(1, -HOUR_MILLIS);
        cluster.advance(HALF_AN_HOUR);
        assertThat(on("node-2").get("k")).isNull();
        assertThat(on("node-2").putIfAbsent("k", "next")).isNull();
    }

    @Test
    void shouldEndAnEntryOnTimeWhenTheNextLeaderHasAppliedItLate() throws InterruptedException {
        cluster = SimulatedClusters.start(
                3, SharedState::stateMachine, builder -> builder.failureTimeout(Duration.ofSeconds(10)));
        cluster.nodes().forEach(node -> on(node).get("wait for the start"));
        cluster.transfer("node-1");
        cluster.sleep(Duration.ofSeconds(2));
        cluster.pause("node-2");
        on("node-1").put("k", "v", Duration.ofSeconds(6));
        cluster.sleep(Duration.ofSeconds(3));
        cluster.resume("node-2");
        cluster.transfer("node-2");
        assertLives(on("node-2"));
        cluster.sleep(Duration.ofMillis(3100));
        assertThat(on("node-2").get("k")).isNull();
    }

    @Test
    void shouldReturnNoEntryThatArrivesAfterItsEndWhileWritesAreRefused() throws InterruptedException {
        cluster = SimulatedClusters.start(
                4, SharedState::stateMachine, builder -> builder.minInSync(3).failureTimeout(Duration.ofSeconds(10)));
        cluster.nodes().forEach(node -> on(node).get("wait for the start"));
        cluster.transfer("node-1");
        cluster.sleep(Duration.ofSeconds(2));
        cluster.pause("node-2");
        on("node-1").put("k", "v", Duration.ofSeconds(1));
        cluster.kill("node-3");
        cluster.kill("node-4");
        cluster.sleep(Duration.ofSeconds(3));
        cluster.resume("node-2");
        assertThat(on("node-2").get("k")).isNull();
        assertThat(on("node-2").view(Consistency.LOCAL)).isEmpty();
    }

    @Test
    void shouldReturnNoEntryAfterItsEndWhileWritesAreRefused() {
        start(2);
        SharedMap<String, String> map = on("node-1");
        map.put("k", "v", HALF_AN_HOUR);
        map.put("stays", "v");
        cluster.stop("node-2");
        cluster.advance(HALF_AN_HOUR);
        assertThat(map.get("k")).isNull();
        assertThat(map.compute("k", present -> present)).isNull();
        assertThat(map.replace("k", "v", "other")).isFalse();
        for (Consistency consistency : Consistency.values()) {
            assertThat(map.view(consistency)).hasSize(1).doesNotContainKey("k").hasToString("{stays=v}");
            assertThat(List.copyOf(map.view(consistency).keySet())).containsExactly("stays");
        }
    }
}
