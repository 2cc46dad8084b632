package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Repetitions;
import dev.handover.Tier;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rates of the default analysis on traffic that is not uniform. {@code -Dreplay.trace=FILE} plays a {@linkplain
 * Trace#read file}, too. {@code -Dreplay.seed=N} and {@code -Dreplay.switches=N} vary the generated traces.
 */
@Tag(Tier.SLOW)
class ReplayTest {
    private static final List<String> DEFECTS = List.of("all-slow", "route-slow", "route-fails");

    @ParameterizedTest
    @Tag(Repetitions.TAG)
    @CsvSource({"steady,95", "bursts,95", "blips,95", "quiet,80"})
    void shouldKeepEqualVersionsAndRollBackBadOnes(String kind, int percent) {
        Trace trace = Trace.generate(kind, Long.getLong("replay.seed", 1));
        int switches = Integer.getInteger("replay.switches", Repetitions.of(10, 200));

        assertThat(rolledBack(kind, trace, "equal", switches)).isLessThanOrEqualTo(switches / 100);
        assertThat(DEFECTS).allSatisfy(defect -> assertThat(rolledBack(kind, trace, defect, switches))
                .isGreaterThanOrEqualTo(switches * percent / 100));
    }

    @ParameterizedTest
    @Tag(Repetitions.TAG)
    @Tag(Tier.EXTENDED)
    @ValueSource(strings = {"outages", "slow spells", "visits"})
    void shouldKeepEqualVersionsOnRoughTraffic(String kind) {
        long seed = Long.getLong("replay.seed", 1);
        int switches = Integer.getInteger("replay.switches", Repetitions.of(10, 200));
        int played = 0;
        int count = 0;

        // An outage that begins with a switch must roll it back. One trace has too few outages to show that rate.
        for (int i = 0; i < 5; i++) {
            Trace trace = Trace.generate(kind, seed + i);
            played += trace.moments(switches).size();
            count += rolledBack(kind, trace, "equal", switches);
        }

        assertThat(count).isLessThanOrEqualTo(played / 100);
    }

    @Test
    void shouldPlayAFile(@TempDir Path directory) throws IOException {
        Path file = Files.write(
                directory.resolve("trace.csv"),
                IntStream.range(0, 4 * 3600)
                        .mapToObj(i -> 500L * i + ",GET /" + i % 2 + ",200,9000")
                        .toList());
        Trace trace = Trace.read(file);

        assertThat(rolledBack("sample", trace, "equal", 1)).isZero();
        assertThat(rolledBack("sample", trace, "route-fails", 1)).isOne();

        String own = System.getProperty("replay.trace");
        if (own != null) {
            printCounts(own);
        }
    }

    private static void printCounts(String file) throws IOException {
        Trace trace = Trace.read(Path.of(file));

        assertThat(trace.moments(1))
                .as("moments with three more minutes of the trace")
                .isNotEmpty();
        rolledBack(file, trace, "equal", 200);
        DEFECTS.forEach(defect -> rolledBack(file, trace, defect, 200));
    }

    private static int rolledBack(String name, Trace trace, String defect, int switches) {
        String route = trace.secondBusiestRoute();
        List<Long> moments = trace.moments(switches);
        Map<String, Integer> reasons = new TreeMap<>();
        int seconds = 0;
        for (long at : moments) {
            PlayedSwitch played = new PlayedSwitch();
            Finding finding = played.play((int) Math.min(3600, at), monitor -> {
                for (Trace.Request request : trace.seconds.getOrDefault(at + played.second - 1, List.of())) {
                    boolean isHit = played.second > 0
                            && (defect.equals("all-slow") || request.route().equals(route));
                    long nanos = 1000 * request.micros();
                    switch (isHit ? defect : "equal") {
                        case "all-slow" -> monitor.recordResponse(request.route(), 5 * nanos, request.status());
                        case "route-slow" -> monitor.recordResponse(request.route(), 10 * nanos, request.status());
                        case "route-fails" -> monitor.recordResponse(request.route(), nanos, 500);
                        default -> monitor.recordResponse(request.route(), nanos, request.status());
                    }
                }
            });
            seconds += played.second;
            if (finding.verdict() != Verdict.PASS) {
                reasons.merge(finding.reason().split("[;,]| in ", 2)[0], 1, Integer::sum);
            }
        }
        int count = reasons.values().stream().mapToInt(Integer::intValue).sum();
        System.out.println("FIGURE " + name + " " + defect + ": " + count + " of " + moments.size() + " rolled back "
                + reasons + ", mean bake " + seconds / moments.size() + " s");
        return count;
    }
}
