package dev.handover.jmh.turns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
    private final Results results = new Results();
    private final Report report = new Report("");

    private void rounds(String row, String system, Figure figure, double... values) {
        for (int round = 0; round < values.length; round++) {
            results.add(row, system, round, new Slice(1).with(figure, values[round]));
        }
    }

    @Test
    void shouldDivideSlicesOfTheSameRoundAndNotTheMedians() {
        rounds("put", "own", Figure.PER_SECOND, 100, 400, 900);
        rounds("put", "peer", Figure.PER_SECOND, 50, 800, 300); // the medians would give 1.33

        report.ratios(results, Figure.PER_SECOND, "own", List.of("peer"), List.of("peer"));

        assertThat(report.markdown()).contains("| work | ÷ peer |\n|---|---|\n| put | 2.00 (0.50–3.00) |\n");
    }

    @Test
    void shouldLeaveOutRoundsInWhichOneSystemHasNoSlice() {
        rounds("put", "own", Figure.PER_SECOND, 100, 200, 900);
        results.add("put", "peer", 0, new Slice(1).with(Figure.PER_SECOND, 100));
        results.add("put", "peer", 2, new Slice(1).with(Figure.PER_SECOND, 300));

        assertThat(results.ratio("put", "own", "peer", Figure.PER_SECOND)).contains(new Spread(2, 1, 3));
    }

    @Test
    void shouldCompareWithTheBetterOfTheNamedPeersInEachRow() {
        for (String row : List.of("put", "get")) {
            rounds(row, "own", Figure.PER_SECOND, 100);
            rounds(row, "a", Figure.PER_SECOND, row.equals("put") ? 200 : 5);
            rounds(row, "b", Figure.PER_SECOND, 50);
            rounds(row, "unsafe", Figure.PER_SECOND, 1000);
        }

        report.ratios(results, Figure.PER_SECOND, "own", List.of("a", "b", "unsafe"), List.of("a", "b"));

        assertThat(report.markdown())
                .contains(
                        "| ÷ the better of a and b |",
                        "| put | 0.50 (0.50–0.50) | 2.00 (2.00–2.00) | 0.10 (0.10–0.10) | **0.50 (0.50–0.50)** a |",
                        "| get | 20 (20–20) | 2.00 (2.00–2.00) | 0.10 (0.10–0.10) | **2.00 (2.00–2.00)** b |");
    }

    @Test
    void shouldTakeThePeerWithTheLowestLatencyAsTheBest() {
        rounds("put", "own", Figure.P50, 100);
        rounds("put", "quick", Figure.P50, 80);
        rounds("put", "slow", Figure.P50, 400);
        results.add("put", "silent", 0, new Slice(0));

        assertThat(results.best("put", "own", List.of("silent", "slow", "quick"), Figure.P50))
                .contains("quick");
    }

    @Test
    void shouldWriteNoRatiosWithoutAPeer() {
        rounds("put", "own", Figure.PER_SECOND, 100);

        report.ratios(results, Figure.PER_SECOND, "own", List.of("a", "b"), List.of("a", "b"));

        assertThat(report.markdown()).isEmpty();
    }

    @Test
    void shouldWriteMediansAndEachGap() {
        rounds("put", "own", Figure.PER_SECOND, 3000, 1000, 8000, 2000);
        Results kills = new Results();
        kills.add(Turns.FAILOVER, "own", 0, new Slice(0).with(Figure.GAP, 90).with(Figure.RESIDENT, 400));
        kills.add(Turns.FAILOVER, "own", 1, new Slice(0).with(Figure.GAP, 30).with(Figure.RESIDENT, 402));

        report.figures(results, List.of("own", "absent"), Figure.PER_SECOND, Figure.P50);
        report.failovers(kills, List.of("own", "absent"), "");

        assertThat(report.markdown())
                .contains("| put | own | 2,500 (1,000–8,000) | – |", "| own | 60 (30–90) | 90; 30 | 401 (400–402) |")
                .doesNotContain("absent");
    }

    @Test
    void shouldNameTheCommandAndFailAfterAFailure(@TempDir Path directory) throws IOException {
        Report page = Report.begin("Title", "state", List.of("--jvm", "-Da -Db"), new Schedule(2, 3, 1000), directory);
        page.fail("3 calls failed");

        assertThat(page.markdown())
                .contains(
                        "benchmarks.jar state --jvm '-Da -Db'\n",
                        Runtime.version().toString())
                .contains("## This run has failed\n\n- 3 calls failed\n");
        assertThatThrownBy(() -> page.print(directory)).hasMessageContainingAll("3 calls failed", directory.toString());
    }
}
