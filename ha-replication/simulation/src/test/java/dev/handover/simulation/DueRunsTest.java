package dev.handover.simulation;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.RunResult;
import dev.handover.jobs.internal.RunResult.Outcome;
import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.Tick;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A due run outlasts waits, failovers and changes of the job's settings, or is reported. */
class DueRunsTest extends JobScenario {
    private static final Schedule HALF_PAST = JobCluster.cron("0 30 * * * *", ofHours(1), ofMinutes(30));

    private void deployAt(int second) {
        at(second - 1);
        start();
        at(second);
        cluster.stop(cluster.leader());
    }

    private void catchUp(boolean has) {
        bill.catchUp = has ? ofMinutes(50) : null;
    }

    private List<Outcome> outcomes() {
        return cluster.leader().status(bill).runs().stream()
                .map(RunResult::outcome)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 17, 600})
    void shouldOutlastALeaderThatHadNoThread(int term) {
        var second = startTwo();
        var first = cluster.leader();
        at(3590);
        first.isStuck = true;
        second.isStuck = true;
        at(3605);
        cluster.kill(first, ZERO);
        at(3605 + term);
        start();
        cluster.simulator.sleep(Duration.ofMillis(50));
        cluster.kill(second, ZERO);
        at(5000);

        assertThat(bill.ticks).extracting(Tick::due).containsExactly(time(3600));
    }

    @ParameterizedTest
    @CsvSource({"0, 60", "-60, 0"})
    void shouldRunATickThatOnlyTheNewInstancesClockHasPassed(int oldAhead, int newAhead) {
        at(100);
        cluster.lead(cluster.start(true, ofSeconds(oldAhead)));
        at(3570 - oldAhead);
        cluster.start(true, ofSeconds(newAhead));
        at(3590 - oldAhead);
        cluster.stop(cluster.leader());
        at(3700);

        assertThat(bill.ticks).extracting(Tick::due).containsExactly(time(3600));
    }

    @ParameterizedTest
    @CsvSource({"false, 3610", "false, 4000", "true, 3610", "true, 4000"})
    void shouldReportATickThatALeaderWithoutRecordsMayHaveRun(boolean hasRecord, int elected) {
        var standby = start();
        cluster.lead(hasRecord ? standby : null);
        at(10);
        cluster.lead(cluster.start(false, ZERO)); // stores nothing here, like the other site
        at(3000);
        cluster.lead(null); // a broken link looks the same
        at(elected);
        cluster.lead(standby);
        at(7300);

        assertThat(bill.runs).containsExactly("i1 7200");
        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.MISSED);
    }

    @Test
    void shouldRepeatNoTickWhenARenamingIsRolledBack() {
        cluster.lead(start());
        cluster.methods.clear();
        Scripted renamed = new Scripted("invoice");
        deployAt(100);
        cluster.methods.set(0, bill);
        deployAt(4000);
        at(7300);

        assertThat(renamed.runs).containsExactly("i2 3600");
        assertThat(bill.runs).containsExactly("i3 7200");
    }

    /** Adds a job with its own name, which occupies the only thread for this time. */
    private Scripted occupying(String name, int second, int seconds) {
        cluster.threads = 1;
        Scripted job = new Scripted(name);
        job.hasOwnName = true;
        job.schedule = new Interval(ofHours(24), ofSeconds(second), true);
        job.script = on -> cluster.simulator.sleep(ofSeconds(seconds));
        return job;
    }

    @Test
    void shouldMoveOnlyToAnInstanceWithAFreeThread() {
        List<Scripted> jobs = List.of(occupying("a", 100, 1000), occupying("b", 101, 200), occupying("c", 101, 200));
        startTwo();
        cluster.electOwn();
        at(2000);

        assertThat(jobs)
                .flatMap(job -> job.runs)
                .map(run -> run.substring(0, 4))
                .containsExactly("i1 1", "i2 1", "i2 3");
        assertThat(cluster.transfers).hasSize(2);
        assertThat(cluster.transfersToBusy).isZero();
    }

    @Test
    void shouldKeepItsPlaceInTheQueueWhenItIsWoken() {
        occupying("long", 100, 100);
        Scripted early = occupying("early", 101, 10);
        occupying("late", 102, 10);
        var only = start();
        cluster.electOwn();
        at(150);
        only.jobs.get(early).leadership().changed();
        at(300);

        assertThat(early.runs).containsExactly("i1 200");
    }

    @Test
    void shouldReportATickThatTheNextOneOvertakes() {
        occupying("long", 100, 7200);
        cluster.lead(start());
        cluster.electOwn();
        at(7400);

        assertThat(outcomes()).containsExactly(Outcome.SUCCEEDED, Outcome.MISSED);
    }

    @Test
    void shouldReportATickAtWhichNoInstanceWasRunning() {
        cluster.lead(start());
        at(10);
        cluster.stop(cluster.leader());
        at(3700);
        cluster.lead(start());
        at(3800);

        assertThat(outcomes()).containsExactly(Outcome.MISSED);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldKeepOneRecordWhenACatchUpComesAndGoes(boolean hasFirst, boolean isRate) {
        bill.schedule = new Interval(ofHours(1), ZERO, isRate);
        catchUp(hasFirst);
        cluster.lead(start());
        catchUp(!hasFirst);
        deployAt(100);
        at(3700);
        assertThat(JobBoard.of(cluster.records(), List.of())
                        .refresh()
                        .join()
                        .get(0)
                        .runs())
                .hasSize(2);
        catchUp(hasFirst);
        deployAt(3800);
        at(7300);

        assertThat(bill.runs).containsExactly("i1 0", "i2 3600", "i3 7200");
        assertThat(cluster.records().names().join())
                .as("the catalog and the record")
                .hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"-100, -9000", "-9000, -100"})
    void shouldContinueTheLaterOfTwoReleasedRecords(int plain, int withCatchUp) {
        store(
                "schedule:jobs:bill:" + Integer.toHexString("bill".hashCode()),
                "handover schedule 1\nschedule=interval\nstate=IDLE\nposition=" + time(plain));
        store(
                "job:jobs:shop.Billing.bill",
                "handover scheduled run 1\nschedule=interval\nstate=DONE\ndue=" + time(withCatchUp));
        bill.schedule = new Interval(ofHours(1), ZERO, true);
        startTwo();
        at(3600);

        assertThat(bill.runs).containsExactly("i1 3500");
    }

    private void store(String name, String text) {
        cluster.records()
                .compareAndSet(name, -1, text.getBytes(StandardCharsets.UTF_8))
                .join();
    }

    @Test
    void shouldMakeThePromisedAttemptAfterTheCatchUpIsRemoved() {
        catchUp(true);
        bill.failsOn(".*");
        cluster.lead(start());
        catchUp(false);
        deployAt(3605);
        at(7300);

        assertThat(bill.runs).containsExactly("i1 3600", "i2 3610", "i2 7200");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCarryOutAWaitingRunOfTheFormerSchedule(boolean hasCatchUp) {
        catchUp(hasCatchUp);
        cluster.lead(start());
        at(10);
        cluster.leader().isStuck = true;
        bill.schedule = HALF_PAST;
        deployAt(3700);
        at(7300);

        assertThat(bill.ticks).extracting(Tick::due).containsExactly(time(3600), time(5400));
    }

    /** Hours count from the first midnight in Berlin. Each release has its hour, and then that of its cron. */
    @ParameterizedTest
    @CsvSource({
        "2, 27 4, 26 52", "4, 27 2, 28 50", "4, 27 5, 29 53", "2, 27 1, 26 49", "23, 36 1, 23 47 49",
        "2, 27 5 28 6, 26 54", "2, 27 5 28 2, 26 50", "6, 27 2 28 6, 30 54", "6, 27 2 28 1, 30 49", "0, 27 4, 24 52"
    })
    void shouldRunOnceEachDayWhenItsHourIsMoved(int hour, String releases, String expected) {
        int midnight = -9 * 3600;
        int[] steps = Stream.of(releases.split(" ")).mapToInt(Integer::parseInt).toArray();
        catchUp(hour % 4 == 0 || steps.length > 2);
        bill.schedule = dailyAt(hour);
        cluster.lead(start());
        for (int i = 0; i < steps.length; i += 2) {
            bill.schedule = dailyAt(steps[i + 1]);
            deployAt(midnight + 3600 * steps[i]);
        }
        at(midnight + 3600 * 60);

        assertThat(bill.runs)
                .map(run -> String.valueOf((Integer.parseInt(run.split(" ", -1)[1]) - midnight) / 3600))
                .containsExactly(expected.split(" "));
        assertThat(outcomes()).containsOnly(Outcome.SUCCEEDED);
    }

    private static Schedule dailyAt(int hour) {
        return JobCluster.cron("0 0 " + hour + " * * *", ofHours(24), ofHours(hour));
    }

    @Test
    void shouldCountAnIntervalFromTheLastTickOfACron() {
        cluster.lead(start());
        bill.schedule = new Interval(ofHours(1), ZERO, true);
        deployAt(3700);
        at(7300);

        assertThat(bill.runs).containsExactly("i1 3600", "i2 7200");
    }

    @Test
    void shouldRepeatNoUnrecordedTickWhenACatchUpIsAdded() {
        bill.schedule = JobCluster.cron("*/4 * * * * *", ofSeconds(4), ZERO);
        cluster.lead(start());
        catchUp(true);
        start();
        at(21);
        cluster.kill(cluster.leader(), ZERO);
        at(25);

        assertThat(bill.runs).endsWith("i1 20", "i2 24");
    }

    @ParameterizedTest
    @CsvSource({"false, 3700, 1", "true, 3700, 2", "true, 7000, 1"})
    void shouldNotMissATickWhileTheJobIsCancelled(boolean hasCatchUp, int added, int runs) {
        catchUp(hasCatchUp);
        cluster.lead(start());
        at(10);
        cluster.leader().cancel(bill);
        at(added);
        cluster.leader().schedule(bill);
        at(7300);

        assertThat(outcomes()).hasSize(runs).containsOnly(Outcome.SUCCEEDED);
    }

    @Test
    void shouldShowTheScheduleOfTheLeaderEverywhere() {
        cluster.lead(start());
        at(5);
        bill.schedule = HALF_PAST;
        var idle = start();
        cluster.start(false, ZERO);
        at(10);
        assertThat(cluster.members)
                .allMatch(member -> member.status(bill).schedule().startsWith("cron 0 0 "));
        assertThat(idle.status(bill).nextDue()).isEqualTo(time(3600));

        cluster.lead(idle);
        at(15);
        assertThat(cluster.members)
                .allMatch(member -> member.status(bill).schedule().startsWith("cron 0 30 "));
    }
}
