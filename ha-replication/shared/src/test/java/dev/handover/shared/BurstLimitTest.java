package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.TestEnvironment;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedLimit.Decision;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import dev.handover.testkit.internal.memory.TestNodes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Bursts, several permits at once, and the time until the next one, on whole nodes. */
@Timeout(120)
@Simulated
class BurstLimitTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration MOMENT = Duration.ofMillis(100);

    private final Environment environment = TestEnvironment.current();
    private InMemoryCluster<StateMachine> cluster;

    /** The forms of a limit of 100 a minute with a burst of 20. */
    enum Form {
        BURST(limit -> limit.withBurst(20)),
        KEY(limit -> limit.forKey("ann").withBurst(20));

        @SuppressWarnings("ImmutableEnumChecker") // has no state
        final UnaryOperator<SharedLimit> of;

        Form(UnaryOperator<SharedLimit> of) {
            this.of = of;
        }
    }

    private void start(Consumer<HaNode.Builder> settings) {
        cluster = SimulatedClusters.start(3, SharedState::stateMachine, settings);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private SharedState state(int node) {
        return SharedState.of(cluster.log("node-" + node), cluster.stateMachine("node-" + node));
    }

    private SharedLimit plain(int node) {
        return state(node).limit("api", 100, MINUTE);
    }

    private List<SharedLimit> three(Form form) {
        return List.of(form.of.apply(plain(1)), form.of.apply(plain(2)), form.of.apply(plain(3)));
    }

    private static int takeAll(SharedLimit limit) {
        int given = 0;
        while (limit.tryAcquire()) {
            given++;
        }
        return given;
    }

    @ParameterizedTest
    @EnumSource
    void shouldPassThePagesRequestsOnThreeInstancesAndNoMore(Form form) throws Exception {
        start(builder -> {});
        List<SharedLimit> limits = three(form);
        for (long pauseMillis : new long[] {0, 1, 10}) { // the first round also raises the feature level
            for (int i = 0; i < 20; i++) {
                assertThat(limits.get(i % 3).tryAcquire()).as("request %d", i).isTrue();
                cluster.sleep(Duration.ofMillis(pauseMillis));
            }
            cluster.sleep(MOMENT);
            assertThat(limits).noneMatch(SharedLimit::tryAcquire);
            cluster.sleep(Duration.ofSeconds(12));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeductWhatSeveralInstancesGaveAtTheSameMoment(Form form) throws Exception {
        start(builder -> {});
        List<SharedLimit> limits = three(form);
        assertThat(limits).allMatch(limit -> takeAll(limit) == 20);
        int given = 60;
        for (int i = 0; i < 600; i++) {
            cluster.sleep(MOMENT);
            given += takeAll(limits.get(i % 3));
        }
        assertThat(given).as("the burst and the permits of a minute").isBetween(119, 120);
    }

    @ParameterizedTest
    @EnumSource
    void shouldCountWhatRemainsAndTakeAllPermitsOrNone(Form form) {
        start(builder -> {});
        SharedLimit limit = form.of.apply(plain(2));
        assertThat(limit.decide(0)).isEqualTo(new Decision(true, 20, Duration.ZERO));
        assertThat(limit.decide(15)).isEqualTo(new Decision(true, 5, Duration.ZERO));
        Decision refused = limit.decide(7);
        assertThat(refused.granted()).isFalse();
        assertThat(refused.remaining()).isEqualTo(5);
        assertThat(refused.retryAfter()).isBetween(Duration.ofMillis(1190), Duration.ofMillis(1200));
        assertThat(refused.retryAfterSeconds()).isEqualTo(2);
        assertThat(takeAll(limit)).isEqualTo(5);
    }

    @Test
    void shouldShareThePermitsWithTheSameLimitWithoutABurst() throws Exception {
        start(builder -> {});
        assertThat(plain(1).tryAcquire()).isTrue();
        assertThat(takeAll(plain(1).withBurst(20))).isEqualTo(19);
        assertThat(plain(1).tryAcquire()).isFalse();
        cluster.sleep(MOMENT);
        assertThat(plain(2).decide().retryAfter()).isBetween(Duration.ofMillis(11_800), Duration.ofSeconds(12));
    }

    @Test
    void shouldGrantSeveralPermitsWithoutABurstAndThenPause() throws Exception {
        start(builder -> {});
        assertThat(plain(1).decide(50)).isEqualTo(new Decision(true, 0, Duration.ZERO));
        assertThat(plain(1).tryAcquire()).isFalse();
        cluster.sleep(Duration.ofSeconds(29));
        assertThat(plain(2).decide(50))
                .extracting(Decision::granted, Decision::remaining)
                .containsExactly(false, 0L);
        assertThat(plain(2).tryAcquire()).isFalse();
        cluster.sleep(Duration.ofMillis(1100));
        assertThat(plain(2).tryAcquire(50)).isTrue();

        SharedLimit fast = state(1).limit("fast", 1000, Duration.ofSeconds(1));
        assertThat(fast.decide(30)).isEqualTo(new Decision(true, 20, Duration.ZERO));
        assertThat(fast.tryAcquire(30)).isFalse();
    }

    /** The client's next request reaches another instance, which may never have used a limit. */
    @Test
    void shouldGrantAfterRetryAfterOnEveryInstanceDespiteWrongClocks() throws Exception {
        AtomicInteger started = new AtomicInteger();
        int[] wrongMillis = {60_000, 0, -30_000};
        start(builder -> {
            int wrong = wrongMillis[started.getAndIncrement()];
            TestNodes.clock(builder, () -> environment.currentTimeMillis() + wrong);
        });
        List<SharedLimit> plain = List.of(plain(1), plain(2), plain(3));
        for (List<SharedLimit> limits : List.of(plain, three(Form.BURST), three(Form.KEY))) {
            for (int i = 0; i < 9; i++) {
                SharedLimit limit = limits.get(i % 3);
                takeAll(limit);
                Duration wait = limit.decide().retryAfter();
                assertThat(wait).isBetween(Duration.ofMillis(500), Duration.ofMillis(650));
                cluster.sleep(wait);
                assertThat(limits.get((i + 1) % 3).tryAcquire())
                        .as("%s, round %d", limit, i)
                        .isTrue();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepWhatIsUsedThroughAFailoverAndARestartOfAll(Form form) throws Exception {
        start(builder -> {});
        assertThat(form.of
                        .apply(state(1).limit("login", 1, Duration.ofHours(1)))
                        .tryAcquire(12))
                .isTrue();
        cluster.sleep(MOMENT);
        assertThat(cluster.killLeader()).isEqualTo("node-1");
        assertThat(form.of
                        .apply(state(2).limit("login", 1, Duration.ofHours(1)))
                        .tryAcquire(8))
                .isTrue();
        cluster.sleep(Duration.ofSeconds(2));
        List.of("node-2", "node-3").forEach(cluster::stop);
        cluster.advance(Duration.ofMinutes(130));
        List.of("node-1", "node-2", "node-3").forEach(cluster::restart);
        cluster.awaitInSync();
        state(1).counter("applied").add(1);
        assertThat(takeAll(form.of.apply(state(1).limit("login", 1, Duration.ofHours(1)))))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveItsPartWhileCutOffAndNothingIfStrict(Form form) throws Exception {
        start(builder -> {});
        SharedLimit limit = form.of.apply(plain(3));
        SharedLimit strict = limit.strict();
        assertThat(strict.tryAcquire()).isTrue();
        cluster.sleep(Duration.ofSeconds(1));
        cluster.isolate("node-3");
        assertThat(limit.tryAcquire()).isTrue();
        cluster.sleep(Duration.ofSeconds(2));
        assertThat(strict.tryAcquire()).isFalse();
        int given = 0;
        for (int i = 0; i < 60; i++) {
            given += takeAll(limit);
            cluster.sleep(Duration.ofSeconds(1));
        }
        assertThat(given).as("a third of 120").isBetween(38, 40);
        cluster.heal();
        cluster.await("the group answers", strict::tryAcquire);
        cluster.await("nothing is pending", () -> state(3).bursts().bytes() == 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldGivePartsAndWriteNothingNewBelowItsFeatureLevel(Form form) throws Exception {
        start(builder -> builder.maxFeatureLevel(3));
        List<SharedLimit> limits = three(form);
        assertThat(limits).allMatch(SharedLimit::tryAcquire);
        cluster.sleep(MINUTE);
        assertThat(limits).allMatch(limit -> takeAll(limit) == 6);
        assertThat(state(1).status().totalLimits()).isZero();
        cluster.sleep(Duration.ofSeconds(12));
        assertThat(limits.get(0).strict().tryAcquire()).isFalse();
        assertThat(state(1).bursts().bytes()).isZero();

        assertThat(plain(1).decide().granted()).isTrue();
        cluster.await(
                "a limit without a burst is reported", () -> state(2).status().totalLimits() == 1);
    }

    @Test
    void shouldNameWhatCanNeverBeGranted() {
        start(builder -> {});
        SharedLimit limit = plain(1);
        assertThatThrownBy(() -> limit.withBurst(20).tryAcquire(21))
                .hasMessage("limit 'api': 21 permits at once are more than its burst of 20; ask for fewer, or raise it"
                        + " with withBurst");
        assertThatThrownBy(() -> limit.forKey("ann").decide(101)).hasMessageContaining("its burst of 100");
        assertThatThrownBy(() -> limit.tryAcquire(-1)).hasMessageContaining("-1 permits are below zero");
        assertThatThrownBy(() -> limit.withBurst(0)).hasMessageContaining("not between 1 and those of 10 days");
        assertThatThrownBy(() -> limit.tryAcquire(Long.MAX_VALUE)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> limit.forKey(null)).hasMessageContaining("use their address or a fixed text");
        assertThat(limit.withBurst(20).forKey("ann")).hasToString("SharedLimit[api, 100 in PT1M, burst 20, for a key]");
    }
}
