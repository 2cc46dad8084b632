package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How often the default analysis is wrong, and how soon it is right, when it is asked after every tenth request.
 * Seeded: each run gives the same.
 */
@Tag(Tier.SLOW)
class EqualVersionsTest {
    private static final int BEFORE = 12_000;
    private static final int BAKED = 12_000;
    private static final int SWITCHES = Boolean.getBoolean("handover.test.long") ? 100 : 20;

    /** A version: a part of its requests fails, and latencies are spread as those of a service are. */
    private record Version(double errorRate, double medianMillis, double spread) {
        void answer(Random random, TrafficMonitor monitor) {
            double millis = medianMillis * Math.exp(spread * random.nextGaussian());
            monitor.record((long) (millis * 1_000_000), random.nextDouble() < errorRate);
        }
    }

    /**
     * After how many requests the new version is found worse; {@link Integer#MAX_VALUE} if it is not while it bakes.
     */
    private static int foundWorse(Random random, Version before, Version since) {
        TrafficMonitor old = new TrafficMonitor(() -> 0);
        for (int i = 0; i < BEFORE; i++) {
            before.answer(random, old);
        }
        TrafficSample baseline = old.between(0, 0, 0);
        TrafficMonitor fresh = new TrafficMonitor(() -> 0);
        for (int i = 1; i <= BAKED; i++) {
            since.answer(random, fresh);
            if (i % 10 == 0) {
                SwitchAnalysis.Finding finding =
                        ThresholdAnalysis.defaults().judge(baseline, fresh.between(0, 0, 0), Duration.ofMillis(5L * i));
                if (finding.verdict() == Verdict.FAIL) {
                    return i;
                }
            }
        }
        return Integer.MAX_VALUE;
    }

    @Test
    @Tag(Repetitions.TAG)
    void shouldKeepAnEqualVersionIn99Of100Switches() {
        Random random = new Random(1);
        for (double errorRate : new double[] {0, 0.001, 0.01, 0.05}) {
            Version version = new Version(errorRate, 12, 0.6);
            int wrong = 0;
            for (int i = 0; i < SWITCHES; i++) {
                wrong += foundWorse(random, version, version) == Integer.MAX_VALUE ? 0 : 1;
            }
            assertThat(wrong)
                    .as("of " + SWITCHES + " equal versions with an error rate of " + errorRate)
                    .isLessThanOrEqualTo(1);
        }
    }

    @Test
    void shouldFindAWorseVersionWithinAThousandRequests() {
        Random random = new Random(2);
        for (double errorRate : new double[] {0, 0.01, 0.05}) {
            for (double spread : new double[] {0.05, 0.3}) {
                Version before = new Version(errorRate, 20, spread);
                for (int i = 0; i < 20; i++) {
                    assertThat(foundWorse(random, before, new Version(errorRate, 30, spread)))
                            .as("1.5 times as long, spread " + spread)
                            .isLessThan(1000);
                    assertThat(foundWorse(random, before, new Version(errorRate + 0.05, 20, spread)))
                            .as("5 % more errors than " + errorRate)
                            .isLessThan(2500);
                }
            }
        }
    }
}
