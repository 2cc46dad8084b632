package dev.handover.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.TestEnvironment;
import dev.handover.replication.Command;
import dev.handover.replication.Simulated;
import dev.handover.replication.StateMachine;
import dev.handover.replication.StateSnapshot;
import dev.handover.shared.SharedLimit.Decision;
import dev.handover.shared.SharedStatus.LimitStatus;
import dev.handover.testkit.InMemoryCluster;
import dev.handover.testkit.SimulatedClusters;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The keys of rate limits: their identity, their memory, and their end. */
@Timeout(120)
@Simulated
class KeyedLimitTest {
    private static final long MIB = 1 << 20;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    private InMemoryCluster<StateMachine> cluster;

    private SharedState start(int nodes, long budget) throws InterruptedException {
        cluster = SimulatedClusters.start(
                nodes, () -> SharedState.stateMachine(new HeapBudget(TestEnvironment.current(), budget)));
        cluster.sleep(SECOND);
        return state("node-1");
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private SharedState state(String node) {
        return SharedState.of(cluster.log(node), cluster.stateMachine(node));
    }

    /** Calls with this number of new keys, and returns how many were granted. */
    private static int flood(SharedLimit limit, String prefix, int keys) {
        int granted = 0;
        for (int i = 0; i < keys; i++) {
            granted += limit.forKey(prefix + i).tryAcquire() ? 1 : 0;
        }
        return granted;
    }

    @Test
    void shouldGiveEachKeyAllPermitsAtOnce() throws Exception {
        SharedLimit limit = start(1, 4 * MIB).limit("api", 100, MINUTE);
        for (int i = 99; i >= 0; i--) {
            assertThat(limit.forKey("ann").decide()).isEqualTo(new Decision(true, i, Duration.ZERO));
        }
        assertThat(limit.forKey("ann").decide().retryAfterSeconds()).isOne();
        assertThat(limit.forKey("bob").tryAcquire(100)).isTrue();
    }

    /** Calls arrive before, during and between the reports of their key. */
    @Test
    void shouldGiveExactlyThePermitsOfAKeyOnOneInstance() throws Exception {
        start(3, 4 * MIB);
        SharedLimit limit = state("node-2").limit("api", 10, DAY);
        SplittableRandom random = new SplittableRandom(1);
        int granted = 0;
        for (int key = 0; key < 50; key++) {
            for (int call = 0; call < 40; call++) {
                granted += limit.forKey("user" + key).tryAcquire() ? 1 : 0;
                cluster.sleep(Duration.ofNanos(random.nextBoolean() ? 0 : random.nextInt(12_000_000)));
            }
        }
        assertThat(granted).isEqualTo(50 * 10);
    }

    @Test
    void shouldKeepKeysAndNamesApartAndShowOnlyTheirNumber() throws Exception {
        SharedState state = start(1, 4 * MIB);
        SharedLimit a = state.limit("a", 1, DAY);
        String huge = "x".repeat(100_000);
        List<SharedLimit> limits = List.of(
                a,
                a.forKey(""),
                a.forKey("b"),
                a.forKey("bc"),
                a.forKey("c"),
                a.forKey("b").forKey("c"),
                a.forKey("d").forKey("c"),
                a.forKey(huge + 1),
                a.forKey(huge + 2),
                a.forKey("\ud800"),
                a.forKey("\ud801"),
                state.limit("ab", 1, DAY),
                state.limit("ab", 1, DAY).forKey("c"));
        for (SharedLimit limit : limits) {
            assertThat(limit.tryAcquire()).isTrue();
            cluster.sleep(Duration.ofMillis(50));
        }
        assertThat(limits).noneMatch(SharedLimit::tryAcquire);
        assertThat(state.status().limits())
                .containsExactly(
                        new LimitStatus("a", 1, DAY, 0),
                        new LimitStatus("a", 1, DAY, 10),
                        new LimitStatus("ab", 1, DAY, 0),
                        new LimitStatus("ab", 1, DAY, 1));
        assertThat(state.status().totalLimits()).isEqualTo(4);
        assertThat(state.status().bytes()).isLessThan(3000);
    }

    @Test
    void shouldForgetIdleKeysEverywhereAndThenWriteNothing() throws Exception {
        start(3, 64 * MIB);
        assertThat(flood(state("node-2").limit("api", 10, MINUTE), "user", 5000))
                .isEqualTo(5000);
        cluster.sleep(SECOND);
        assertThat(state("node-2").bursts().bytes()).isZero();
        assertThat(state("node-3").status().limits()).containsExactly(new LimitStatus("api", 10, MINUTE, 5000));

        cluster.killLeader(); // its successor removes them
        cluster.sleep(Duration.ofSeconds(12));

        assertThat(cluster.nodes()).allMatch(node -> state(node).status().bytes() == 0);
        long index = cluster.log("node-2").status().appliedIndex();
        cluster.sleep(MINUTE.multipliedBy(2));
        assertThat(cluster.log("node-2").status().appliedIndex()).isEqualTo(index);
    }

    @Test
    void shouldForgetKeysAfterARestartWithoutAnyFurtherUse() throws Exception {
        flood(start(1, 4 * MIB).limit("api", 1, MINUTE), "user", 10);
        cluster.sleep(SECOND);
        cluster.stop("node-1");
        cluster.restart("node-1");
        cluster.sleep(Duration.ofSeconds(50));
        assertThat(state("node-1").status().totalLimits()).isOne();
        cluster.sleep(Duration.ofSeconds(12));
        assertThat(state("node-1").status().bytes()).isZero();
    }

    @Test
    void shouldRefuseOnlyNewKeysOfAFloodedLimitUntilOldOnesAreIdle() throws Exception {
        SharedState state = start(1, 3 * MIB);
        SharedLimit limit = state.limit("api", 2, MINUTE);
        assertThat(limit.forKey("ann").tryAcquire()).isTrue();
        for (int round = 0; round < 4; round++) {
            flood(limit, round + "/", 6000);
            assertThat(state.status().bytes() + state.bursts().bytes()).isLessThan(9 * MIB / 4);
            cluster.sleep(SECOND);
        }
        assertThat(state.status().bytes()).isGreaterThan(7 * MIB / 4);

        flood(limit, "last/", 6000); // a key takes less memory after its report
        Decision refused = limit.forKey("bob").decide();
        assertThat(refused.granted()).isFalse();
        assertThat(limit.forKey("ann").tryAcquire()).isTrue();
        assertThat(flood(state.limit("login", 5, MINUTE), "user", 1000)).isEqualTo(1000);
        assertThat(state.limit("payments", 5, MINUTE).tryAcquire()).isTrue();
        state.map("m").put("k", "x".repeat(500_000));

        assertThat(refused.retryAfter()).isLessThan(Duration.ofSeconds(30));
        cluster.sleep(refused.retryAfter().plus(SECOND));
        assertThat(limit.forKey("bob").tryAcquire()).isTrue();
    }

    @Test
    void shouldBoundTheKeysOfAnInstanceThatIsCutOff() throws Exception {
        start(3, 3 * MIB);
        SharedState state = state("node-3");
        SharedLimit limit = state.limit("api", 60, MINUTE);
        cluster.isolate("node-3");
        assertThat(flood(limit, "user", 20_000)).isBetween(12_000, 14_000);
        assertThat(state.bursts().bytes()).isLessThan(9 * MIB / 4);
        cluster.sleep(MINUTE);
        assertThat(state.bursts().bytes()).isZero();
        assertThat(limit.forKey("ann").tryAcquire()).isTrue();
    }

    @Test
    void shouldReportAnotherLimitBeforeTheKeysOfAFlood() throws Exception {
        SharedState state = start(1, 64 * MIB);
        flood(state.limit("api", 1, DAY), "user", 10_000);
        flood(state.limit("login", 1, DAY), "user", 1);
        SharedMachine machine = (SharedMachine) cluster.stateMachine("node-1");
        long[] before = {0};
        machine.listen(() -> {
            KeyedLimits keyed = machine.content().limits().keyed();
            before[0] = keyed.bytes("login") == 0 ? keyed.keys() : before[0];
        });
        cluster.sleep(SECOND);
        assertThat(machine.content().limits().keyed().keys()).isEqualTo(10_001);
        assertThat(before[0]).isZero();
    }

    @Test
    void shouldAcceptKeysBesideFullMaps() throws Exception {
        SharedState state = start(1, 2 * MIB);
        for (int i = 0; i < 20; i++) {
            state.map("m").put("k" + i, "x".repeat(104_000));
        }
        assertThat(flood(state.limit("api", 1, DAY), "user", 10_000)).isBetween(6000, 7000);
    }

    @Test
    void shouldReportAndRemoveMoreKeysThanFitIntoOneCommand() throws Exception {
        cluster = SimulatedClusters.start(1, SharedState::stateMachine, builder -> builder.maxCommandBytes(200));
        SharedState state = state("node-1");
        assertThat(flood(state.limit("api", 1, MINUTE), "user", 100)).isEqualTo(100);
        cluster.sleep(SECOND);
        assertThat(state.status().limits()).containsExactly(new LimitStatus("api", 1, MINUTE, 100));
        cluster.sleep(MINUTE.plusSeconds(2));
        assertThat(state.status().bytes()).isZero();
    }

    @Test
    void shouldKeepTheBytesOfKeysInASnapshotAndSpareAKeyThatWasUsedAgain() throws Exception {
        String snapshot = "48535301" // header
                + "14" + "00016c" + "0000000000000064" + "000000003b9aca00" + "00000001" // limit with one key
                + "00610062006300640065006600670068" + "00000000000f4240" + "0000000000989680"
                + "08" + "0000" + "0000000000000007" + "0000018bcfe56800" // time of limits
                + "04" + "0000" + "0000000000000000" // last token
                + "00";
        SharedMachine machine = new SharedMachine();
        machine.restore(new ByteArrayInputStream(HexFormat.of().parseHex(snapshot)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ((StateSnapshot.Handle) machine.snapshot()).write(out);
        assertThat(HexFormat.of().formatHex(out.toByteArray())).isEqualTo(snapshot);

        assertThat(keysAfterRemoval(machine, 1000)).as("not due").isOne();
        assertThat(keysAfterRemoval(machine, 1001)).isZero();
    }

    private static long keysAfterRemoval(SharedMachine machine, long millis) {
        List<BurstReport.Idle> idle = List.of(new BurstReport.Idle("l", List.of("abcdefgh")));
        Request request = new Request.UseBursts(new BurstReport(millis * 1_000_000, List.of(), idle));
        machine.apply(new Command(millis, 1, millis, request.toBytes()));
        return machine.content().limits().keyed().keys();
    }
}
