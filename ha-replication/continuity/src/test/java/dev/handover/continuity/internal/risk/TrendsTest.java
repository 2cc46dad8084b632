package dev.handover.continuity.internal.risk;

import static dev.handover.continuity.internal.risk.SimulatedNode.DAY;
import static dev.handover.continuity.internal.risk.SimulatedNode.GIB;
import static dev.handover.continuity.internal.risk.SimulatedNode.HOUR;
import static dev.handover.continuity.internal.risk.SimulatedNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.Tier;
import dev.handover.continuity.Risk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The trends raise no false alarm in ordinary life, and find true ones in it. The clock is moved by hand. */
@Tag(Tier.SLOW)
class TrendsTest {
    private static final int SEEDS = Integer.getInteger("trends.seeds", 40);

    private record Found(int minutes, Risk risk) {}

    private static Optional<Found> first(SimulatedNode node, int minutes) {
        for (int minute = 1; minute <= minutes; minute++) {
            List<Risk> risks = node.next();
            if (!risks.isEmpty()) {
                return Optional.of(new Found(minute, risks.get(0)));
            }
        }
        return Optional.empty();
    }

    private static Found found(SimulatedNode node, int minutes, Risk.Kind kind, int seed) {
        Found found = first(node, minutes).orElseThrow(() -> new AssertionError("not found with seed " + seed));
        assertThat(found.risk().kind()).as("seed %d: %s", seed, found).isEqualTo(kind);
        return found;
    }

    @Test
    void shouldFindNoRiskInAnOrdinaryDay() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedNode node = new SimulatedNode(seed);
            node.deploys = seed % 4 != 0;
            assertThat(first(node, DAY)).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldFindNoRiskInTenOrdinaryDays() {
        for (int seed = 0; seed < Math.max(1, SEEDS / 20); seed++) {
            SimulatedNode node = new SimulatedNode(seed);
            node.deploys = seed % 2 != 0;
            assertThat(first(node, 10 * DAY)).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void shouldPredictADiskThatFillsWithinWeeksAcrossDeployments() {
        for (int seed = 0; seed < Math.max(1, SEEDS / 20); seed++) {
            SimulatedNode node = new SimulatedNode(seed);
            assertThat(first(node, 2 * DAY)).isEmpty();
            node.diskLeak = node.free() / (14.0 * DAY);

            int minutes = found(node, 6 * DAY, Risk.Kind.DISK_FILLS, seed).minutes();
            IntStream.range(minutes, 7 * DAY).forEach(minute -> node.next());

            String problem = node.next().get(0).problem();
            Matcher days = Pattern.compile("full in about (\\d+) days").matcher(problem);
            assertThat(days.find()).as(problem).isTrue();
            assertThat(Integer.valueOf(days.group(1)))
                    .as("seed %d: %s", seed, problem)
                    .isBetween(5, 8);
        }
    }

    @Test
    void shouldPredictADiskThatFillsTodayAndForgetItWhenTheDiskIsEnlarged() {
        for (int seed = 0; seed < SEEDS / 4; seed++) {
            SimulatedNode node = new SimulatedNode(seed);
            node.diskLeak = node.free() / (20.0 * HOUR);

            Risk risk = found(node, 12 * HOUR, Risk.Kind.DISK_FILLS, seed).risk();

            assertThat(risk.severity()).isEqualTo(Risk.Severity.CRITICAL);
            Matcher needed = Pattern.compile("free (\\d+) GiB or more").matcher(risk.remedy());
            assertThat(needed.find()).as(risk.remedy()).isTrue();
            node.capacity += Long.parseLong(needed.group(1)) * GIB;
            assertThat(first(node, 8 * HOUR)).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void shouldPredictASmallDiskThatFillsWithinHours() {
        for (int seed = 0; seed < SEEDS / 4; seed++) {
            SimulatedNode node = new SimulatedNode(seed);
            node.diskLeak = node.free() / (3.0 * HOUR);

            Risk risk = found(node, 2 * HOUR + 15, Risk.Kind.DISK_FILLS, seed).risk();

            assertThat(risk.severity()).isEqualTo(Risk.Severity.CRITICAL);
            assertThat(risk.problem()).startsWith("the disk is full in about");
        }
    }

    @Test
    void shouldReportADiskAtItsReserveAtOnce() {
        DiskTrend trend = new DiskTrend(NodeId.of("a"), "/data", 64 * MIB);

        assertThat(trend.sample(0, 64 * MIB).orElseThrow().problem()).contains("the reserve of 64 MiB");
        assertThat(trend.sample(1, 65 * MIB)).isEmpty();
    }

    @Test
    void shouldGiveTheRangeOfADiskThatFillsUnevenly() {
        DiskTrend trend = new DiskTrend(NodeId.of("a"), "/data", 0);
        long free = 140 * GIB;
        Optional<Risk> risk = Optional.empty();
        for (int hour = 0; hour <= 5 * 24; hour++) {
            risk = trend.sample(hour * 3_600_000L, free);
            free -= new long[] {5, 10, 20, 10, 0, 0}[hour / 24] * GIB / 24;
        }

        assertThat(risk.orElseThrow().problem()).contains("full in about 10 days (between 5 days and 19 days)");
        assertThat(risk.orElseThrow().severity()).isEqualTo(Risk.Severity.WARNING);
    }

    @Test
    void shouldFindASlowAndAFastLeakBeforeTheHeapIsFull() {
        for (int seed = 0; seed < SEEDS / 4; seed++) {
            SimulatedNode fast = new SimulatedNode(seed);
            fast.deploys = false;
            assertThat(first(fast, 12 * HOUR)).isEmpty();
            fast.heapLeak = 8.0 * MIB;
            found(fast, 2 * HOUR, Risk.Kind.HEAP_GROWS, seed);
        }
        HeapTrend trend = new HeapTrend(NodeId.of("a"), 4711, 2 * GIB);
        Random noise = new Random(1);
        Optional<Risk> risk = Optional.empty();
        for (int minute = 0; minute < 32 * HOUR; minute++) {
            long bytes = 300 * MIB + minute * MIB / 4 + noise.nextInt(100 << 20);
            risk = trend.sample(minute * 60_000L, new HeapUse(bytes, 2 * GIB, true));
        }
        assertThat(risk.orElseThrow().problem()).contains("full in about 3 days");
        assertThat(risk.orElseThrow().remedy()).contains("jcmd 4711 GC.class_histogram", "-Xmx4096m");
    }

    @Test
    void shouldFindALagThatOnlyGrowsAndForgetItWhenTheReplicaHasCaughtUp() {
        for (int seed = 0; seed < SEEDS / 4; seed++) {
            SimulatedNode node = new SimulatedNode(seed);
            node.deploys = false;
            node.lagLeak = 1000;

            assertThat(found(node, 2 * HOUR, Risk.Kind.LAG_GROWS, seed).minutes())
                    .isGreaterThanOrEqualTo(15);

            node.lagLeak = 0;
            IntStream.range(0, 6).forEach(minute -> node.next()); // a burst may be under way
            assertThat(first(node, HOUR)).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void shouldBeginAgainWhenTheClockIsSetBack() {
        WindowedMinimum floors = new WindowedMinimum(Duration.ofHours(1), 10);
        for (int hour = 100; hour < 105; hour++) {
            floors.add(hour * 3_600_000L, hour);
        }
        assertThat(floors.rises(1, 10)).containsExactly(1, 1, 1);

        floors.add(50 * 3_600_000L, 7);

        assertThat(floors.rises(1, 10)).isEmpty();
        assertThat(floors.stored()).isEmpty();
    }
}
