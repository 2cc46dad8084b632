package dev.handover.jmh.elections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FigureTest {

    @Test
    void shouldMarkAMedianThatIsSeveralTimesWorse() {
        assertThat(Figure.JOB_KILL.row(List.of(4000L, 60L, 400L), List.of()))
                .endsWith("| 400 | 4000 | 65 | 295 |  | WORSE |");
    }

    @ParameterizedTest
    @CsvSource({"LOST_WRITES, 0, 1", "LONE_RESTART, 6000, 7000", "JOB_SILENCE, 11000, 12000"})
    void shouldGiveATimerOnlyASmallMargin(Figure figure, long acceptedMillis, long missedMillis) {
        assertThat(figure.isMissedBy(List.of(acceptedMillis))).isFalse();
        assertThat(figure.isMissedBy(List.of(missedMillis))).isTrue();
    }

    @Test
    void shouldForgiveOneSlowRound() {
        assertThat(Figure.ZOOKEEPER_KILL.row(List.of(50L, 4000L, 60L), List.of(9000L, 9900L, 9800L)))
                .endsWith("| 60 | 4000 | 44 | 232 | 9800 | ok |");
    }

    @ParameterizedTest
    @CsvSource({
        "JOB_STOP, docs/operations/performance.md, until the job continues | TIME",
        "JOB_KILL, README.md, failover of a job | about TIME",
        "JOB_SILENCE, README.md, or TIME if its host only falls silent",
        "ZOOKEEPER_STOP, docs/operations/performance.md, | a graceful shutdown | TIME",
        "ZOOKEEPER_KILL, docs/operations/performance.md, | a kill | TIME",
        "ZOOKEEPER_SILENCE, docs/operations/performance.md, | a silent host | TIME",
        "ELECTION_KILL, jmh/features.md, session timeout 10 s | median TIME",
        "WRITE_GAP, README.md, as the median of the kills | TIME",
        "WAY_BACK, docs/operations/performance.md, the previous version is live again | TIME",
        "LONE_RESTART, docs/operations/performance.md, s start | TIME"
    })
    void shouldHaveTheValueOfTheManual(Figure figure, String page, String text) throws IOException {
        String time = figure.manualMillis < 1000
                ? figure.manualMillis + " ms"
                : BigDecimal.valueOf(figure.manualMillis, 3)
                                .stripTrailingZeros()
                                .toPlainString() + " s";
        assertThat(Files.readString(ProjectFiles.ROOT.resolve(page))).contains(text.replace("TIME", time));
    }
}
