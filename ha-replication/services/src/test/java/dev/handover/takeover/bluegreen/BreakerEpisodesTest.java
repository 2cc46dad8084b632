package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.util.Set;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fallback answers every request, so only the breaker shows the trouble. */
class BreakerEpisodesTest {
    private final PlayedSwitch played = new PlayedSwitch();

    private Finding play(IntPredicate isOpen) {
        played.openBreakers = second -> isOpen.test(second) ? Set.of("stock") : Set.of();
        return play();
    }

    private Finding play() {
        return played.play(120, monitor -> monitor.recordResponse("GET /stock", 1_000_000, 200));
    }

    @ParameterizedTest
    @CsvSource({"1,7,60", "58,62,93", "59,119,150"})
    void shouldCommitWhenTheBreakerHasRecovered(int from, int until, int committed) {
        assertThat(play(second -> second >= from && second <= until).verdict()).isEqualTo(Verdict.PASS);
        assertThat(played.second).isEqualTo(committed);
    }

    @ParameterizedTest
    @CsvSource({"1,1,91", "1,20,120", "55,1,145"})
    void shouldRollBackAndNameABreakerThatKeepsOpening(int from, int every, int rolledBack) {
        Finding finding = play(second -> second >= from && second % every == 0);

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(finding.reason()).startsWith("circuit breaker stock keeps opening");
        assertThat(played.second).isEqualTo(rolledBack);
    }

    @ParameterizedTest
    @CsvSource({"-2,0,PASS", "-100,-3,PASS", "-12,-8,FAIL", "-100,-40,FAIL"})
    void shouldExcuseOnlyWhatTheOldVersionHadAtTheSwitch(int from, int until, Verdict verdict) {
        Finding finding = play(second -> second > 0 || (second >= from && second <= until));

        assertThat(finding.verdict()).isEqualTo(verdict);
    }

    @Test
    void shouldNotExcuseOneBreakerByAnother() {
        played.openBreakers = second -> Set.of(second > 0 ? "stock" : "mail");

        assertThat(play().verdict()).isEqualTo(Verdict.FAIL);
    }
}
