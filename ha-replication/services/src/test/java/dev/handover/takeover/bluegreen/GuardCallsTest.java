package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.guard.internal.GuardCounts;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every request succeeds and no breaker opens, so only the guard's fallbacks show the trouble. */
@Tag(Tier.SLOW)
class GuardCallsTest {
    private static final GuardCounts WORKS = new GuardCounts(5, 0, 0, false);
    private static final GuardCounts FALLS_BACK = new GuardCounts(0, 5, 5, false);

    private PlayedSwitch played = new PlayedSwitch();

    private Finding play(IntFunction<GuardCounts> callsOfASecond) {
        played.guardCalls = second -> Map.of("partner", callsOfASecond.apply(second));
        return played.play(300, monitor -> monitor.recordResponse("GET /pay", 1_000_000, 200));
    }

    @ParameterizedTest
    @CsvSource({"20,60", "60,90", "300,90"})
    void shouldRollBackAVersionThatOnlyFallsBack(int bakeSeconds, int rolledBack) {
        played = new PlayedSwitch(Duration.ofSeconds(bakeSeconds));

        Finding finding = play(second -> second > 0 ? FALLS_BACK : WORKS);

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(finding.reason())
                .isEqualTo("fallbacks answer most calls of guard partner; before: 0 of 1500 calls fell back;"
                        + " since: %d of %<d calls fell back".formatted(5 * rolledBack));
        assertThat(played.second).isEqualTo(rolledBack);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 10, PASS", // outages that end
        "1, 85, PASS",
        "50, 70, PASS",
        "40, 160, PASS",
        "-1, 999, PASS", // the old version has the outage, too
        "-200, 999, PASS",
        "30, 999, PASS", // the new version got results before it
        "3, 999, PASS",
        "30, 177, PASS",
        "1, 999, FAIL" // cannot be told from a broken version
    })
    void shouldCommitAGoodVersionInAnOutage(int from, int until, Verdict verdict) {
        assertThat(play(second -> second >= from && second <= until ? FALLS_BACK : WORKS)
                        .verdict())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 999, 0, PASS", // the old version fails, too
        "30, 999, 29, PASS",
        "30, 29, 29, PASS", // its calls end before the outage
        "1, 999, 999, FAIL",
        "30, 999, 999, FAIL"
    })
    void shouldCompareWithTheCallsThatTheOldVersionStillMakes(
            int failsFrom, int oldCallsUntil, int oldWorksUntil, Verdict verdict) {
        played.oldGuardCalls = second ->
                second > oldCallsUntil ? Map.of() : Map.of("partner", second > oldWorksUntil ? FALLS_BACK : WORKS);

        assertThat(play(second -> second >= failsFrom ? FALLS_BACK : WORKS).verdict())
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"21, 25, 35, 120", "21, 25, 35, 140", "21, 25, 35, 999", "1, 5, 50, 130"})
    void shouldCommitAGoodVersionWhoseGuardWasOpenedForAPartOfAnOutage(int from, int opened, int resumed, int until) {
        Finding finding = play(second -> second >= opened && second <= resumed
                ? new GuardCounts(0, 0, 0, true)
                : second >= from && second <= until ? FALLS_BACK : WORKS);

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
    }

    @Test
    void shouldWaitForTheEndOfAnOutageFromTheFirstFallback() {
        Finding finding =
                play(second -> second <= 0 || second > 120 ? WORKS : second < 40 ? GuardCounts.NONE : FALLS_BACK);

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
    }

    @ParameterizedTest
    @CsvSource({"1, FAIL", "2, FAIL", "3, PASS"})
    void shouldTakeOnlySeveralFailuresOfTheOldVersionForAnOutage(int failures, Verdict verdict) {
        GuardCounts last = new GuardCounts(0, failures, failures, false);

        Finding finding = play(second -> second > 0 ? FALLS_BACK : second == 0 ? last : WORKS);

        assertThat(finding.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "10, 1, 999, FAIL", // such as one of the guard's methods
        "4, 1, 999, PASS",
        "10, 30, 999, PASS", // outages of a part of the partner
        "10, 1, 120, PASS"
    })
    void shouldJudgeAFewFallbacksWhereTheOldVersionHadNone(int percent, int from, int until, Verdict verdict) {
        Finding finding = play(second -> second >= from && second <= until
                ? new GuardCounts(100 - percent, percent, percent, false)
                : new GuardCounts(100, 0, 0, false));

        assertThat(finding.verdict()).isEqualTo(verdict);
        assertThat(finding.reason().startsWith("fallbacks answer more calls")).isEqualTo(verdict == Verdict.FAIL);
    }

    @Test
    void shouldNotExcuseAVersionByAnOutageThatIsOver() {
        assertThat(play(second -> second > 0 || second < -100 ? FALLS_BACK : WORKS)
                        .verdict())
                .isEqualTo(Verdict.FAIL);
    }

    @ParameterizedTest
    @CsvSource({"-100, 999", "-100, 20", "10, 999", "70, 999"})
    void shouldNotCountAGuardThatAnOperatorHasSwitched(int from, int until) {
        Finding finding = play(second ->
                second >= from && second <= until ? new GuardCounts(0, 5, 5, true) : second > 0 ? FALLS_BACK : WORKS);

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
    }

    @Test
    void shouldNotCountAGuardWhoseBreakerWasOpenAtTheSwitch() {
        played.openBreakers = second -> second >= 0 ? Set.of("partner") : Set.of();

        assertThat(play(second -> second > 0 ? FALLS_BACK : WORKS).verdict()).isEqualTo(Verdict.PASS);
    }

    @Test
    void shouldCommitAVersionThatAddsAFallbackForUsualFailures() {
        assertThat(play(second -> new GuardCounts(1, 4, second > 0 ? 4 : 0, false))
                        .verdict())
                .isEqualTo(Verdict.PASS);
    }

    @ParameterizedTest
    @CsvSource({"0, FAIL", "1, PASS"})
    void shouldRejectANewGuardOnlyIfItNeverGetsAResult(int results, Verdict verdict) {
        assertThat(play(second -> second > 0 ? new GuardCounts(results, 4, 4, false) : GuardCounts.NONE)
                        .verdict())
                .isEqualTo(verdict);
    }

    @Test
    void shouldNotCompareWithoutABaselineOfTheOldVersion() {
        played.oldReportsGuards = false;

        assertThat(play(second -> FALLS_BACK).verdict()).isEqualTo(Verdict.PASS);
        assertThat(played.second).isEqualTo(60);
    }

    @Test
    void shouldLeaveOutAnIgnoredGuard() {
        played.ignored = List.of("guard part*");

        assertThat(play(second -> second > 0 ? FALLS_BACK : WORKS).verdict()).isEqualTo(Verdict.PASS);
    }

    @ParameterizedTest
    @CsvSource({"0.1, 0.05", "1, 0.01", "1, 0.03", "0.1, 0.3", "1, 0.3", "1, 0.7"})
    void shouldTellEqualFromBrokenVersionsWhereFallbacksAreUsual(double callsPerSecond, double usual) {
        SplittableRandom random = new SplittableRandom(1);
        int[] rolledBack = new int[2];
        for (int release = 0; release < 100; release++) {
            int broken = release % 2;
            played = new PlayedSwitch();
            Finding finding = play(second -> {
                int calls = random.nextDouble() < callsPerSecond ? 1 : 0;
                int fallbacks = (second > 0 && broken == 1) || random.nextDouble() < usual ? calls : 0;
                return new GuardCounts(calls - fallbacks, fallbacks, fallbacks, false);
            });
            rolledBack[broken] += finding.verdict() == Verdict.FAIL ? 1 : 0;
        }

        assertThat(rolledBack[0]).as("equal versions, of 50").isZero();
        assertThat(rolledBack[1]).as("broken versions, of 50").isGreaterThanOrEqualTo(40);
    }

    @Test
    void shouldReadWhatItWrites() {
        Outcomes calls = new Outcomes(1, 0, 2, 3);
        GuardCalls one = new GuardCalls(calls, List.of(new Slice(7, calls, 0, 0)), true, new Outcomes(1, 0, 0, 0), 5);
        GuardCalls.Report guards =
                new GuardCalls.Report(Map.of("guard a|b=c\n", one), Map.of("guard d", one.plus(one)));
        Fields fields = Fields.ofFormat(1);
        assertThat(GuardCalls.decode(fields)).isNull();

        GuardCalls.encode(guards, fields);

        assertThat(GuardCalls.decode(Fields.decode(fields.encode(), 1))).isEqualTo(guards);
    }
}
