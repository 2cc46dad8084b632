package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Finding;
import dev.handover.takeover.bluegreen.SwitchAnalysis.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Single situations; {@link ReplayTest} and {@link ComparisonTest} have the rates. */
class DefaultAnalysisTest {
    private final PlayedSwitch played = new PlayedSwitch();

    private static void answer(TrafficMonitor monitor, int requests, int status) {
        IntStream.range(0, requests)
                .forEach(number -> monitor.recordResponse("GET /r" + number % 5, 1_000_000, status));
    }

    @ParameterizedTest
    @CsvSource({"500,0,5", "401,0,10", "500,30,35", "500,32,37", "500,58,63"})
    void shouldSoonRollBackAVersionThatFailsEverything(int status, int from, int latest) {
        Finding finding = played.play(300, monitor -> answer(monitor, 10, played.second > from ? status : 200));

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(played.second).isLessThanOrEqualTo(latest);
    }

    @ParameterizedTest
    @CsvSource({"0,3,PASS", "0,8,FAIL", "5,8,PASS", "5,60,FAIL"})
    void shouldMeasureAnOutageByThoseOfTheOldVersion(int before, int since, Verdict verdict) {
        Finding finding = played.play(3600, monitor -> {
            boolean isOut = (played.second > -3000 && played.second <= -3000 + before)
                    || (played.second > 20 && played.second <= 20 + since);
            answer(monitor, 10, isOut ? 503 : 200);
        });

        assertThat(finding.verdict()).isEqualTo(verdict);
    }

    @Test
    void shouldNotCommitAVersionWhoseOnlyBurstOfWorkHasFailed() {
        assertThat(played.play(1, monitor -> answer(monitor, played.second == 7 ? 20 : 0, 500))
                        .verdict())
                .isEqualTo(Verdict.FAIL);
    }

    @Test
    void shouldBakeOnAfterOneFailureOfARareRouteAndShowIt() {
        Finding finding = played.play(300, monitor -> {
            answer(monitor, 5, 200);
            monitor.recordResponse("GET /broken", 1_000_000, 500);
            if (played.second % 5 == 0) {
                monitor.recordResponse("POST /pay", 1_000_000, played.second == 10 ? 500 : 200);
            }
        });

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
        assertThat(finding.reason())
                .contains("; new errors, too few or too brief to decide: POST /pay (1 of 40 failed, before 0 of 60);");
    }

    @ParameterizedTest
    @CsvSource({"GET /pay,1,20,0", "GET /pay,5,20,0", "GET /pay,5,1800,0", "GET /pay,1,1800,20", "listener mail,5,20,0"
    })
    void shouldRollBackErrorsThatContinue(String signal, int everySeconds, int history, int otherRequests) {
        Finding finding = played.play(history, monitor -> {
            answer(monitor, otherRequests, 200);
            if (played.second % everySeconds == 0) {
                monitor.record(signal, 1_000_000, played.second > 0 && played.second / everySeconds % 10 == 5);
            }
        });

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(finding.reason()).startsWith("more errors in " + signal);
        assertThat(played.second).isLessThanOrEqualTo(history > 20 ? 360 : 900);
    }

    @ParameterizedTest
    @CsvSource({"1,0,60", "5,0,180", "1,1,100", "5,1,500", "30,1,900", "1,3,103"})
    void shouldCommitWhenErrorsHaveStoppedOrTheTimeIsUp(int everySeconds, int failures, int seconds) {
        Finding finding = played.play(1800, monitor -> {
            if (played.second % everySeconds == 0) {
                answer(monitor, 1, played.second > 0 && played.second / everySeconds <= failures ? 500 : 200);
            }
        });

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
        assertThat(played.second).isBetween(seconds, failures > 1 ? seconds + 5 : seconds);
    }

    @ParameterizedTest
    @CsvSource({"10,FAIL", "1000,PASS"})
    void shouldDecideAtATimeOutThatIsSet(int failsEvery, Verdict verdict) {
        PlayedSwitch brief =
                new PlayedSwitch(SwitchPlan.to("green").withTimeout(SwitchStep.BAKE, Duration.ofSeconds(70)));

        Finding finding = brief.play(20, monitor -> answer(monitor, 1, brief.second % failsEvery == 5 ? 500 : 200));

        assertThat(finding.verdict()).isEqualTo(verdict);
        assertThat(brief.second).isEqualTo(70);
    }

    @Test
    void shouldFindASmallIncreaseOfErrors() {
        Finding finding = played.play(300, monitor -> {
            answer(monitor, 100, 200);
            answer(monitor, played.second > 0 ? 4 : 0, 500);
            monitor.recordResponse("GET /broken", 1_000_000, 500);
        });

        assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(finding.reason()).contains("more errors").doesNotContain("broken");
    }

    @Test
    void shouldNotClaimAComparisonWithoutABaseline() {
        Finding finding = played.play(300, monitor -> answer(monitor, played.second > 0 ? 5 : 0, 200));

        assertThat(finding.verdict()).isEqualTo(Verdict.PASS);
        assertThat(finding.reason())
                .startsWith("not compared: the old version had no requests")
                .doesNotContain("median 0.0");
        assertThat(TrafficSample.none().toString()).doesNotContain("median");
    }

    @ParameterizedTest
    @CsvSource({
        "0,,PASS,not compared",
        "0,50,FAIL,undecided after PT3M: only 0 of 50",
        "5,,FAIL,had steady work",
        "5,0,PASS,not compared"
    })
    void shouldJudgeSilenceByTheOldTrafficOrAnExplicitMinimum(
            int before, Long minimum, Verdict verdict, String reason) {
        played.analysis = new DefaultAnalysis(minimum, Duration.ZERO);

        Finding finding = played.play(300, monitor -> answer(monitor, played.second > 0 ? 0 : before, 200));

        assertThat(finding.verdict()).isEqualTo(verdict);
        assertThat(finding.reason()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({
        "job,FAIL,job mail had steady work",
        "listener,FAIL,listener mail had steady work",
        "neither,PASS,did not run",
        "delayed job,PASS,did not run",
        "delayed listener,PASS,did not run"
    })
    void shouldMissOnlySteadyWorkThatTheNewVersionStillHas(String kept, Verdict verdict, String reason) {
        played.finishing =
                new FinishingRuns(List.of(), List.of(), List.of(kept.startsWith("delayed") ? "mail" : "other"));
        played.fresh.declareJob(kept.endsWith("job") ? "mail" : "other");
        played.fresh.declareListener(kept.endsWith("listener") ? "mail" : "other");

        Finding finding = played.play(900, monitor -> {
            answer(monitor, 5, 200);
            if (played.second <= 0 && played.second % 60 == 0) {
                monitor.recordRun("mail", false);
                monitor.record("listener mail", 1_000_000, false);
            }
        });

        assertThat(finding.verdict()).isEqualTo(verdict);
        assertThat(finding.reason()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"0,FAIL", "1,FAIL", "3,FAIL", "-1,PASS"})
    void shouldNotCommitAJobThatHasOnlyFailedUnlessItFailedBefore(int successes, Verdict verdict) {
        Finding finding = played.play(300, monitor -> {
            answer(monitor, 5, 200);
            if (played.second == 10 || played.second == 100) {
                monitor.recordRun("billing", true);
            } else if (played.second == 0) {
                IntStream.range(0, Math.abs(successes)).forEach(run -> monitor.recordRun("billing", successes < 0));
            }
        });

        assertThat(finding.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"listener mail,10,FAIL", "GET /poll,12000,PASS"})
    void shouldTimeListenersButNoLongPolls(String signal, long millis, Verdict verdict) {
        Finding finding = played.play(
                300, monitor -> monitor.record(signal, millis * (played.second > 0 ? 3_000_000 : 1_000_000), false));

        assertThat(finding.verdict()).isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({"2,200,PASS", "2,3000,FAIL", "20000,25000,PASS", "20000,60000,FAIL", "-1,60000,PASS"})
    void shouldTimeJobsWithASecondOfSlack(long before, long since, Verdict verdict) {
        Finding finding = played.play(900, monitor -> {
            long millis = played.second > 0 ? since : before;
            if (played.second % 20 == 0 && millis < 0) {
                monitor.recordRun("mail", false);
            } else if (played.second % 20 == 0) {
                monitor.recordRun("mail", millis * 1_000_000, false);
            }
        });

        assertThat(finding.verdict()).isEqualTo(verdict);
        assertThat(finding.reason()).contains(verdict == Verdict.FAIL ? "slower than before in job mail" : "job mail");
    }

    @Test
    void shouldFitTheSlicesOfAllSignalsIntoARecord() {
        played.play(1, monitor -> IntStream.range(0, played.second % 5 == 0 ? 500 : 0)
                .forEach(number -> {
                    monitor.record(number + "€".repeat(97), 1_000_000, false);
                    monitor.recordRun(number + "€".repeat(93), false);
                }));
        Signals signals = played.fresh.signalsSinceMark(Signals.NONE, List.of());
        Fields fields = Fields.ofFormat(1);
        signals.encode(fields);

        assertThat(fields.encode().length).isLessThan(RecordStore.MAX_BYTES * 9 / 10);
        assertThat(Signals.decode(Fields.decode(fields.encode(), 1))).isEqualTo(signals);
    }
}
