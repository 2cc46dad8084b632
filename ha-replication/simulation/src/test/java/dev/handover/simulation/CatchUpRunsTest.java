package dev.handover.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.RunResult;
import dev.handover.jobs.internal.RunResult.Outcome;
import dev.handover.jobs.internal.Tick;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs that are carried out at least once. */
class CatchUpRunsTest extends JobScenario {
    private static final String RELEASED_NAME = "job:jobs:shop.Billing.bill";

    CatchUpRunsTest() {
        bill.catchUp = ofMinutes(50);
    }

    @Test
    void shouldRunOnceWhenItIsDueAndOnlyOnTheLeader() {
        var second = startTwo();
        at(3700);
        cluster.lead(second);
        at(7300);
        assertThat(bill.runs).containsExactly("i1 3600", "i2 7200");
    }

    @Test
    void shouldGoOnElsewhereAndIgnoreTheLateEndOfAPausedLeader() {
        bill.script = on -> cluster.simulator.sleep(ofSeconds(10));
        var second = startTwo();
        var first = cluster.leader();
        at(3605);
        first.process.pause();
        cluster.lead(second);
        at(3700);
        first.process.resume();
        at(3800);
        cluster.lead(first);
        at(4000);
        assertThat(bill.runs).containsExactly("i1 3600", "i2 3605");
        assertThat(bill.ticks).extracting(Tick::attempt).containsExactly(1, 2);
    }

    @Test
    void shouldMakeUpForTheLatestMissedRun() {
        cluster.lead(start());
        at(3700);
        cluster.kill(cluster.leader(), ZERO);
        at(15_000);
        cluster.lead(start());
        at(16_000);
        assertThat(bill.ticks).extracting(Tick::due).containsExactly(time(3600), time(14_400));
        assertThat(bill.ticks.get(1).previous()).isEqualTo(time(3600));
    }

    @Test
    void shouldShowARunAsMissedThatIsTooLate() {
        cluster.lead(start());
        at(10);
        cluster.kill(cluster.leader(), ZERO);
        at(6700);
        cluster.lead(start());
        at(7300);
        assertThat(bill.runs).containsExactly("i2 7200");
        assertThat(cluster.leader().status(bill).runs())
                .extracting(RunResult::outcome)
                .containsExactly(Outcome.SUCCEEDED, Outcome.MISSED);
    }

    @Test
    void shouldMakeTenAttemptsWithGrowingPausesOnWhicheverInstance() {
        bill.failsOn(".*");
        startTwo();
        at(7201);
        assertThat(bill.runs)
                .extracting(run -> Integer.parseInt(run.substring(3)) - 3600)
                .containsExactly(0, 10, 30, 70, 150, 310, 630, 1230, 1830, 2430, 3600);
        assertThat(bill.runs).contains("i2 3670");
    }

    @Test
    void shouldPauseAfterTheSecondAttemptThatEndsWithItsProcess() {
        bill.script = on -> cluster.simulator.sleep(ofMinutes(1));
        startTwo();
        start();
        start();
        for (int second = 3601; second <= 3603; second++) {
            at(second);
            cluster.kill(cluster.leader(), ZERO);
        }
        at(3700);
        assertThat(bill.runs).containsExactly("i1 3600", "i2 3601", "i4 3622");
    }

    @Test
    void shouldNotCountTheEndOfALeadershipAsAnAttempt() {
        bill.script = on -> {
            if (bill.runs.size() < 20) {
                cluster.lead(on);
            }
        };
        startTwo();
        at(3700);
        assertThat(bill.ticks).extracting(Tick::attempt).hasSize(20).containsOnly(1);
    }

    @Test
    void shouldNotRepeatARunWhoseEndCouldNotBeRecordedAtOnce() {
        bill.script = on -> cluster.storeAnswers = false;
        var second = startTwo();
        at(3700);
        cluster.storeAnswers = true;
        at(3710);
        cluster.lead(second);
        at(3800);
        assertThat(bill.runs).containsExactly("i1 3600");
    }

    @ParameterizedTest
    @CsvSource({"4000, i1 4000", "7000, i1 7200"})
    void shouldWaitForTheStoreWithinItsTime(int back, String run) {
        startTwo();
        at(3500);
        cluster.storeAnswers = false;
        at(back);
        cluster.storeAnswers = true;
        at(7300);
        assertThat(bill.runs).startsWith(run);
    }

    @Test
    void shouldNotRunAgainBecauseTheScheduleHasChanged() {
        cluster.lead(start());
        at(3700);
        bill.schedule = JobCluster.cron("0 5 * * * *", ofHours(1), ofMinutes(5));
        start();
        at(4000);
        cluster.stop(cluster.leader());
        at(7600);
        assertThat(bill.runs).containsExactly("i1 3600", "i2 7500");
    }

    @Test
    void shouldNotWaitForAClockThatWasAMonthAhead() {
        cluster.lead(cluster.start(true, ofDays(30)));
        at(3500);
        cluster.stop(cluster.leader());
        at(3700);
        cluster.lead(start());
        at(7300);
        assertThat(bill.runs).containsExactly("i2 3700", "i2 7200");
    }

    @Test
    void shouldKeepTwoBeansOfOneClassApartInWhateverOrderTheyStart() {
        Scripted other = new Scripted("other");
        other.catchUp = bill.catchUp;
        other.failsOn("i1");
        cluster.lead(start());
        Collections.reverse(cluster.methods);
        start();
        at(3605);
        cluster.stop(cluster.leader());
        at(7300);
        assertThat(bill.runs).containsExactly("i1 3600", "i2 7200");
        assertThat(other.runs).containsExactly("i1 3600", "i2 3610", "i2 7200");
    }

    @ParameterizedTest
    @CsvSource({"false, 3610", "true, 3600"})
    void shouldRepeatTheRunOfAnInterval(boolean isRate, int next) {
        bill.schedule = new Interval(ofHours(1), ZERO, isRate);
        bill.failsOn("i1");
        startTwo();
        at(5);
        cluster.stop(cluster.leader());
        at(4000);
        assertThat(bill.runs).containsExactly("i1 0", "i2 10", "i2 " + next);
        assertThat(bill.ticks.get(1).due()).isEqualTo(bill.ticks.get(0).due());
    }

    @ParameterizedTest
    @CsvSource({"DONE, 0", "OPEN, 1", "BEGUN, 1"})
    void shouldContinueTheRecordOfAReleasedVersionInItsWords(String state, int runs) {
        String head = "handover scheduled run 1\nschedule=0 0 * * * * Europe/Berlin\ndue=" + time(0) + "\nstate=";
        cluster.records()
                .compareAndSet(RELEASED_NAME, -1, (head + state + "\nattempt=1\n").getBytes(UTF_8))
                .join();
        startTwo();
        at(5);
        assertThat(bill.runs).hasSize(runs);
        assertThat(cluster.records().read(RELEASED_NAME).join().orElseThrow().content())
                .asString(UTF_8)
                .startsWith(head + "DONE\nattempt=" + (1 + runs));
    }

    @Test
    void shouldLeaveTheRecordOfALaterReleaseAloneAndBeOverdue() {
        cluster.records()
                .compareAndSet(RELEASED_NAME, -1, "handover scheduled run 2\n".getBytes(UTF_8))
                .join();
        startTwo();
        at(3700);
        assertThat(cluster.writes).isZero();
        assertThat(cluster.leader().status(bill).overdue()).hasSeconds(100);
    }
}
