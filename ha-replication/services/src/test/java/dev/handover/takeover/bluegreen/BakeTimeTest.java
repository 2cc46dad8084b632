package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The figures of the manual: 100 releases of five routes with little traffic, and default settings. */
@Tag(Tier.SLOW)
@Tag(Tier.EXTENDED)
class BakeTimeTest {
    @ParameterizedTest
    @CsvSource({"12,85", "60,98", "300,100"})
    void shouldRollBackVersionsThatFailOneRequestInTen(int requestsPerMinute, int least) {
        assertThat(rolledBack(requestsPerMinute, 30, 0, 10)).isGreaterThanOrEqualTo(least);
    }

    @ParameterizedTest
    @CsvSource({"12,30,1", "60,30,1", "12,2,20", "60,2,3"})
    void shouldKeepEqualVersionsIfTheHistoryShowsTheirErrors(int requestsPerMinute, int historyMinutes, int most) {
        assertThat(rolledBack(requestsPerMinute, historyMinutes, 50, 50)).isLessThanOrEqualTo(most);
    }

    /** The old version fails one request in {@code before}, or none with 0, and the new one in {@code since}. */
    private static int rolledBack(int requestsPerMinute, int historyMinutes, int before, int since) {
        int rolledBack = 0;
        int seconds = 0;
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            PlayedSwitch played = new PlayedSwitch();
            Finding finding = played.play(60 * historyMinutes, monitor -> {
                int oneIn = played.second > 0 ? since : before;
                for (int chance = 0; chance < 20; chance++) {
                    if (random.nextDouble() < requestsPerMinute / 60.0 / 20) {
                        boolean fails = oneIn > 0 && random.nextInt(oneIn) == 0;
                        monitor.recordResponse("GET /r" + random.nextInt(5), 1_000_000, fails ? 500 : 200);
                    }
                }
            });
            rolledBack += finding.verdict() == Verdict.FAIL ? 1 : 0;
            seconds += played.second;
        }
        System.out.println("FIGURE " + requestsPerMinute + " requests a minute, history " + historyMinutes + " min: "
                + rolledBack + " rolled back, mean bake " + seconds / 100 + " s");
        return rolledBack;
    }
}
