package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rate limits for all instances together. */
@Timeout(120)
@Simulated
class LimitTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Environment environment = TestEnvironment.current();

    private static SharedLimit limit(InMemoryCluster<StateMachine> cluster, String node, long permits, Duration per) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node)).limit("payments", permits, per);
    }

    /**
     * Three instances, of which one wants little, and one is killed while it leads. Each has another time of day.
     * {@link LimitSimulationTest} checks the one per cent.
     */
    @Test
    void shouldShareTheLimitWithUnevenLoadWrongClocksAndAFailover() throws Exception {
        AtomicInteger started = new AtomicInteger();
        int[] wrongMillis = {60_000, 0, -30_000};
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(3, SharedState::stateMachine, builder -> {
            int wrong = wrongMillis[started.getAndIncrement()];
            TestNodes.clock(builder, () -> environment.currentTimeMillis() + wrong);
        })) {
            long rate = 2000;
            long seconds = 4;
            long end = environment.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            long killAt = end - Duration.ofSeconds(2).toNanos();
            AtomicLong[] given = {new AtomicLong(), new AtomicLong(), new AtomicLong()};
            long[] pausesNanos = {100_000, 5_000_000, 50_000}; // node-2 makes fewer than 200 calls a second
            List<ManagedThread> threads = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                int own = i;
                SharedLimit limit = limit(cluster, "node-" + (i + 1), rate, SECOND);
                long until = i == 0 ? killAt : end;
                ManagedThread thread = environment.newLoop("caller-" + own, () -> {
                    if (environment.nanoTime() - until >= 0) {
                        return ManagedThread.END;
                    }
                    if (!limit.tryAcquire()) {
                        return pausesNanos[own];
                    }
                    given[own].incrementAndGet();
                    return own == 1 ? pausesNanos[own] : 0;
                });
                thread.start();
                threads.add(thread);
            }
            assertThat(threads.get(0).join(Await.LIMIT.toNanos())).isTrue();
            assertThat(cluster.killLeader()).isEqualTo("node-1");
            assertThat(threads.get(1).join(Await.LIMIT.toNanos())).isTrue();
            assertThat(threads.get(2).join(Await.LIMIT.toNanos())).isTrue();
            long all = given[0].get() + given[1].get() + given[2].get();
            assertThat(given[1]).as("node-2 gets something").hasPositiveValue();
            assertThat(all).isBetween(rate * seconds / 2, rate * seconds * 11 / 10);
        }
    }

    @Test
    void shouldLimitRareCallsAndRestAfterwards() throws Exception {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(3, SharedState::stateMachine)) {
            SharedLimit one = limit(cluster, "node-1", 1, Duration.ofHours(1));
            SharedLimit two = limit(cluster, "node-2", 1, Duration.ofHours(1));
            assertThat(one.tryAcquire()).isTrue();
            assertThat(one.tryAcquire()).isFalse();
            SharedState state = SharedState.of(cluster.log("node-2"), cluster.stateMachine("node-2"));
            Await.until("node-2 knows", () -> state.status().totalLimits() == 1);
            assertThat(two.tryAcquire()).isFalse();
            assertThat(state.status().limits())
                    .containsExactly(new SharedStatus.LimitStatus("payments", 1, Duration.ofHours(1), 0));
        }
    }

    /** Otherwise a limit of one a day would never give a permit to an application that is deployed daily. */
    @Test
    void shouldCountTheTimeBeforeAProcessStarted() throws Exception {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(1, SharedState::stateMachine)) {
            Duration day = Duration.ofDays(1);
            assertThat(limit(cluster, "node-1", 1, day).tryAcquire()).isTrue();
            Await.until("it is reported", () -> state(cluster).status().totalLimits() == 1);
            restartAfter(cluster, Duration.ofHours(23));
            assertThat(limit(cluster, "node-1", 1, day).tryAcquire()).isFalse();
            restartAfter(cluster, Duration.ofHours(2));
            assertThat(limit(cluster, "node-1", 1, day).tryAcquire()).isTrue();
        }
    }

    private static SharedState state(InMemoryCluster<StateMachine> cluster) {
        return SharedState.of(cluster.log("node-1"), cluster.stateMachine("node-1"));
    }

    private static void restartAfter(InMemoryCluster<StateMachine> cluster, Duration time) {
        cluster.stop("node-1");
        cluster.advance(time);
        cluster.restart("node-1");
        state(cluster).counter("applied").get();
    }

    @Test
    void shouldReportMoreLimitsThanFitIntoOneCommand() throws Exception {
        try (InMemoryCluster<StateMachine> cluster =
                SimulatedClusters.start(1, SharedState::stateMachine, builder -> builder.maxCommandBytes(200))) {
            SharedState state = state(cluster);
            for (int i = 0; i < 100; i++) {
                assertThat(state.limit("l" + i, 1, Duration.ofDays(1)).tryAcquire())
                        .isTrue();
            }
            Await.until("all are reported", () -> state.status().totalLimits() == 100);
        }
    }

    /** Without the group, instances give their parts, and a strict limit nothing. */
    @Test
    void shouldDivideTheLimitWhileTheGroupIsAway() throws Exception {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(3, SharedState::stateMachine)) {
            SharedLimit limit = limit(cluster, "node-3", 3000, SECOND);
            cluster.isolate("node-3");
            long start = environment.nanoTime();
            long given = 0;
            while (environment.nanoTime() - start < 2 * SECOND.toNanos()) {
                if (limit.tryAcquire()) {
                    given++;
                } else {
                    environment.park(100_000);
                }
            }
            // 1000 a second, and more in the first 100 ms.
            assertThat(given).isBetween(1800L, 2600L);
            assertThat(limit.strict().tryAcquire()).isFalse();
            cluster.heal();
            Await.until("the group answers", () -> limit.strict().tryAcquire());
        }
    }

    @Test
    void shouldRefuseStrictlyWhatAnInstanceThatIsCutOffCannotKnow() {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(3, SharedState::stateMachine)) {
            SharedLimit witness = limit(cluster, "node-3", 1000, SECOND).strict();
            SharedLimit cutOff = SharedState.of(cluster.log("node-3"), cluster.stateMachine("node-3"))
                    .limit("report", 1, Duration.ofHours(1))
                    .strict();
            cluster.isolate("node-3");
            Await.until("the others go on without node-3", () -> !cluster.log("node-1")
                    .status()
                    .configuration()
                    .isInSync(cluster.log("node-3").status().self()));
            assertThat(cutOff.tryAcquire()).isFalse();
            assertThat(witness.tryAcquire()).isFalse();
            cluster.heal();
            Await.until("its copy is confirmed again", cutOff::tryAcquire);
        }
    }

    @Test
    void shouldRefuseWhatCannotBeMeasured() {
        try (InMemoryCluster<StateMachine> cluster = SimulatedClusters.start(1, SharedState::stateMachine)) {
            assertThatThrownBy(() -> limit(cluster, "node-1", 0, SECOND)).hasMessageContaining("0 permits in PT1S");
            assertThatThrownBy(() -> limit(cluster, "node-1", 1_000_001, SECOND))
                    .hasMessageContaining("a million in a second");
            assertThatThrownBy(() -> limit(cluster, "node-1", 1, Duration.ZERO))
                    .hasMessageContaining("PT0S is not above zero");
            assertThatThrownBy(() -> state(cluster).limit("x".repeat(70_000), 1, SECOND))
                    .hasMessageContaining("its name has 70000 characters");
            assertThat(limit(cluster, "node-1", 1, Duration.ofDays(1)))
                    .hasToString("SharedLimit[payments, 1 in PT24H]");
        }
    }
}
