package dev.handover.replication.internal.slowness;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.replication.NodeScore;
import dev.handover.replication.internal.slowness.JudgedNodes.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a node counts as slow, on a simulated clock. */
class SlownessJudgeTest {
    private static final int A_SECOND = 5;
    private static final Duration LIMIT = ofMinutes(20);

    private JudgedNodes nodes;
    private Node a;
    private Node b;

    private void start(long seed, String... names) {
        nodes = new JudgedNodes(seed, names);
        a = nodes.all.get(0);
        b = nodes.all.get(1);
        nodes.until(ofSeconds(5), () -> false);
    }

    private void three() {
        start(1, "a", "b", "c");
    }

    private Duration untilSlow() {
        return nodes.until(LIMIT, nodes::anyIsSlow);
    }

    private void assertThatNoneBecomesSlow() {
        assertThat(untilSlow()).as(() -> a.judge.score().toString()).isEqualTo(LIMIT);
    }

    @Test
    @Tag(Repetitions.TAG)
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldFindNoNodeSlowInADayOfOrdinaryJitter() {
        for (int seed = 1; seed <= Repetitions.of(1, 20); seed++) {
            start(seed, seed % 4 == 0 ? new String[] {"a", "b"} : new String[] {"a", "b", "c"});
            Weather weather = new Weather();
            for (int period = 0; period < 24 * 3600 * A_SECOND; period++) {
                weather.next(period);
                nodes.step();
                if (nodes.anyIsSlow()) {
                    throw new AssertionError("seed " + seed + ", period " + period + ": "
                            + nodes.all.stream().map(node -> node.judge.score()).toList());
                }
            }
            a.syncMicros = 20 * b.syncMicros;
            nodes.writes = 1000;
            nodes.all.forEach(node -> node.snapshots = false);
            assertThat(untilSlow()).as("it still judges").isLessThan(LIMIT);
        }
    }

    /**
     * What happens to healthy nodes, beside the jitter of each sync and message. The load changes between none and a
     * flood, and the disks differ by up to a factor of two. All nodes are up to 50 times slower together. Every two
     * minutes a single node is 20 times slower for up to 0.8 s, every 30 s it pauses for up to two seconds, and every
     * 20 minutes it writes a snapshot for 30 s.
     */
    private final class Weather {
        private final SplittableRandom random = nodes.random;
        private final int[] hiccupUntil = new int[3];
        private final int[] snapshotUntil = new int[3];
        private double writes;
        private long bytes = 300;
        private double together = 1;

        private boolean every(int seconds) {
            return random.nextInt(seconds * A_SECOND) == 0;
        }

        void next(int period) {
            if (every(60)) {
                writes = new double[] {0, 0.05, 0.3, 1, 3, 1000}[random.nextInt(6)];
                bytes = 1L << random.nextInt(8, 21);
            }
            if (every(together == 1 ? 600 : 60)) {
                together = together == 1 ? random.nextDouble(2, 50) : 1;
            }
            nodes.writes = (int) (writes + random.nextDouble());
            for (int i = 0; i < nodes.all.size(); i++) {
                if (period > hiccupUntil[i] + 2 * A_SECOND && every(120)) {
                    hiccupUntil[i] = period + random.nextInt(1, 5);
                }
                if (every(1200)) {
                    snapshotUntil[i] = period + 30 * A_SECOND;
                }
                Node node = nodes.all.get(i);
                node.snapshots = period < snapshotUntil[i];
                double factor = together * (period < hiccupUntil[i] ? 20 : 1) * (node.snapshots ? 8 : 1);
                node.bytesOfSync = i == 0 ? 2 * bytes : bytes; // a leader's batches are larger
                node.syncMicros = (400 - 100 * i + node.bytesOfSync / 500.0) * factor;
                node.wayMicros = 100 * factor;
                long pause = every(30) ? (long) Math.min(2000, 25 / (1 - random.nextDouble())) : 0;
                node.pausedMillis = pause + (long) (together > 20 ? together * (i == 0 ? 2 : 1) : 0);
            }
        }
    }

    @Test
    void shouldFindADiskThatIsTwentyTimesSlowerWithinTwoSeconds() {
        for (double micros : new double[] {100, 1000, 8000}) {
            List<Duration> times = new ArrayList<>();
            for (int seed = 0; seed < 100; seed++) {
                start(seed, "a", "b", "c");
                nodes.all.forEach(node -> node.syncMicros = micros);
                nodes.until(ofSeconds(1), () -> false);
                a.syncMicros = 20 * micros;
                times.add(untilSlow());
            }
            Collections.sort(times);
            assertThat(times.get(50)).as("median for %s us", micros).isBetween(ofMillis(1200), ofMillis(1600));
            // With 160 ms, a period has only one or two syncs, and their jitter is not evened out.
            assertThat(times.get(99)).as("longest for %s us", micros).isLessThan(ofSeconds(micros < 8000 ? 2 : 4));
        }
        assertThat(a.judge.finding().faster()).containsExactly(b.id, nodes.all.get(2).id);
        assertThat(a.judge.score().reason())
                .matches("the disk is slow: a sync takes \\d+\\.\\d ms, and \\d+\\.\\d ms on other nodes");
        assertThat(a.judge.score().slowness()).isBetween(8.0, 40.0);
        assertThat(b.judge.score().slow()).isFalse();
    }

    @Test
    void shouldNeedMoreTimeForASmallerDifference() {
        three();
        a.syncMicros = 1350;
        assertThat(untilSlow()).isBetween(ofSeconds(2), ofSeconds(20));
    }

    @Test
    void shouldNeedMoreTimeForRareWrites() {
        three();
        a.syncMicros = 10_000;
        int seconds = 0;
        for (; !a.isSlow() && seconds < 600; seconds++) {
            nodes.writes = 1;
            nodes.step();
            nodes.writes = 0;
            nodes.until(ofMillis(800), () -> false);
        }
        assertThat(seconds).isBetween(24, 60);
    }

    @Test
    void shouldIgnoreSyncsOfLessThanAMillisecond() {
        three();
        nodes.all.forEach(node -> node.syncMicros = 20);
        a.syncMicros = 600;
        assertThatNoneBecomesSlow();
    }

    @Test
    void shouldExcuseANodeThatWritesMore() {
        three();
        a.bytesOfSync = 2 << 20;
        a.syncMicros = 4000;
        assertThatNoneBecomesSlow();
        a.bytesOfSync = 300;
        a.files = 64;
        a.syncMicros = 3000;
        assertThatNoneBecomesSlow();
    }

    @Test
    void shouldNotTakeAFollowerWithLargeBatchesForAFastOne() {
        start(1, "a", "b");
        a.syncMicros = 8000;
        b.syncMicros = 30_000;
        b.bytesOfSync = 4 << 20;
        nodes.until(LIMIT, a::isSlow);
        assertThat(a.isSlow()).isFalse();
    }

    @Test
    void shouldNotFindAllOthersSlowBesideOneFastNode() {
        three();
        nodes.all.forEach(node -> node.syncMicros = 4000);
        b.syncMicros = 100;
        assertThatNoneBecomesSlow();
    }

    @Test
    void shouldNotCompareWithNodesThatReportNothing() {
        three();
        nodes.all.forEach(node -> node.reports = node == a);
        nodes.all.forEach(node -> node.syncMicros = 20_000);
        assertThatNoneBecomesSlow();
        assertThat(a.judge.score()).isEqualTo(NodeScore.WELL);
    }

    @Test
    void shouldFindAProcessThatPausesAndNameGarbageCollection() {
        three();
        a.pausedMillis = 100;
        assertThat(untilSlow()).isBetween(ofSeconds(5), ofSeconds(10));
        assertThat(a.judge.score().reason())
                .matches("the process is slow: it pauses for 4\\d % of the time, and 0 % on other nodes");
        a.collectedMillis = 90;
        nodes.until(ofSeconds(10), () -> false);
        assertThat(a.judge.score().reason()).endsWith("; the cause is garbage collection");
    }

    @Test
    void shouldForgiveOneLongPause() {
        three();
        a.pausedMillis = 60_000;
        nodes.step();
        a.pausedMillis = 0;
        assertThatNoneBecomesSlow();
    }

    @Test
    void shouldForgiveALeaderThatSuffersMostOnABusyMachine() {
        three();
        nodes.all.forEach(node -> node.pausedMillis = 20);
        a.pausedMillis = 180;
        assertThatNoneBecomesSlow();
    }

    @Test
    void shouldFindANodeWhoseAnswersHaveBecomeLate() {
        three();
        a.wayMicros = 40_000;
        assertThat(untilSlow()).isBetween(ofSeconds(4), ofSeconds(15));
        assertThat(a.judge.score().reason()).startsWith("the network is slow: its answers are ");
        assertThat(b.isSlow()).isFalse();
    }

    @Test
    void shouldNotBlameTheNetworkUnderHeavyLoad() {
        three();
        a.wayMicros = 40_000;
        nodes.all.forEach(node -> node.bytesOfSync = 100_000);
        assertThatNoneBecomesSlow();
    }

    @Test
    void shouldCountOnlyTheDiskInAPair() {
        start(1, "a", "b");
        a.pausedMillis = 150;
        a.wayMicros = 40_000;
        assertThatNoneBecomesSlow();
        a.syncMicros = 4000;
        assertThat(untilSlow()).isLessThanOrEqualTo(ofMillis(1400));
    }

    @Test
    void shouldStaySlowUntilItHasBeenWellForAMinute() {
        three();
        a.syncMicros = 4000;
        untilSlow();
        assertThat(nodes.until(LIMIT, () -> !a.isSlow())).isEqualTo(LIMIT);
        a.syncMicros = 200;
        nodes.until(ofSeconds(30), () -> false);
        assertThat(a.judge.finding()).isNull();
        assertThat(a.judge.score().reason()).matches("well for (29|30) of 60 s; before that: the disk is slow: .*");
        assertThat(nodes.until(LIMIT, () -> !a.isSlow())).isBetween(ofSeconds(29), ofSeconds(31));
        assertThat(a.judge.score().reason()).isEmpty();
    }

    @Test
    void shouldStaySlowAfterAHandOverUntilTheGroupMayMoveAgain() {
        three();
        a.syncMicros = 4000;
        untilSlow();
        a.judge.handedOver();
        a.syncMicros = 200;
        assertThat(nodes.until(LIMIT, () -> !a.isSlow())).isBetween(ofMinutes(10), ofSeconds(601));
    }
}
