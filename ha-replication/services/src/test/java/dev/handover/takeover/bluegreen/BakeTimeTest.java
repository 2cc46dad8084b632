package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The figures behind the manual's rule of thumb: 100 releases of five routes that fail one request in ten. */
@Tag(Tier.SLOW)
@Tag(Tier.EXTENDED)
class BakeTimeTest {
    @ParameterizedTest
    @CsvSource({"12,1,3,92", "12,25,72,28", "60,1,54,46", "60,5,98,2", "300,1,100,0"})
    void shouldRollBackOrShowTheErrors(int requestsPerMinute, int bakeMinutes, int rolledBack, int shown) {
        int failed = 0;
        int named = 0;
        for (int seed = 0; seed < 100; seed++) {
            Finding finding = release(requestsPerMinute / 60.0, bakeMinutes, new SplittableRandom(seed));
            failed += finding.verdict() == Verdict.PASS ? 0 : 1;
            named += finding.reason().contains("new errors") ? 1 : 0;
        }

        assertThat(new int[] {failed, named}).containsExactly(rolledBack, shown);
    }

    private static Finding release(double perSecond, int bakeMinutes, SplittableRandom random) {
        PlayedSwitch played = new PlayedSwitch(Duration.ofMinutes(bakeMinutes));
        return played.play(1800, monitor -> {
            for (int chance = 0; chance < 20; chance++) {
                if (random.nextDouble() < perSecond / 20) {
                    boolean fails = played.second > 0 && random.nextInt(10) == 0;
                    monitor.recordResponse("GET /r" + random.nextInt(5), 1_000_000, fails ? 500 : 200);
                }
            }
        });
    }
}
