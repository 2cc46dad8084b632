package dev.handover.simulation;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.Job;
import dev.handover.jobs.internal.Schedule;
import dev.handover.jobs.internal.Tick;
import dev.handover.testkit.internal.Simulator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a run in single events. Times are seconds since a full hour. */
@Timeout(60)
class ScheduledRunsTest {
    private static final Schedule HOURLY = JobCluster.cron("0 0 * * * *", ofHours(1), ZERO);
    private static final Schedule EACH_SECOND = JobCluster.cron("* * * * * *", ofSeconds(1), ZERO);

    private final JobCluster cluster = new JobCluster(1);
    private final List<String> runs = new ArrayList<>();
    private final List<Instant> ticks = new ArrayList<>();
    private Duration length = ZERO;
    private Schedule schedule = HOURLY;

    private final JobCluster.Method method = new JobCluster.Method() {
        @Override
        public String name() {
            return "bill";
        }

        @Override
        public Schedule schedule() {
            return schedule;
        }

        @Override
        public void run(JobCluster.Member on, @Nullable Tick tick) {
            runs.add(on.name + " " + seconds(cluster.now()));
            if (tick != null) {
                ticks.add(tick.due());
            }
            cluster.simulator.sleep(length);
        }
    };

    ScheduledRunsTest() {
        cluster.methods.add(method);
        cluster.simulator.sleep(Duration.ofMillis(5)); // after the tick of the first hour
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static long seconds(Instant time) {
        return Duration.between(Simulator.BEGINNING, time).plusMillis(100).toSeconds();
    }

    private void at(long seconds) {
        cluster.sleepUntil(Simulator.BEGINNING.plusSeconds(seconds));
    }

    /** Starts a leader with this clock, and returns a follower. */
    private JobCluster.Member startTwo(Duration leaderAhead) {
        cluster.lead(cluster.start(true, leaderAhead));
        return cluster.start(true, ZERO);
    }

    private Job.Status status(JobCluster.Member member) {
        return member.jobs.get(method).status();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunEachSecondWithoutAWriteForEachAndWithoutTheStore(boolean cron) {
        schedule = cron ? EACH_SECOND : new Interval(ofSeconds(1), ZERO, true);
        startTwo(ZERO);
        at(100);
        cluster.storeAnswers = false;
        at(200);

        assertThat(runs).hasSizeBetween(199, 201);
        assertThat(cluster.writes).as("for the term and its first run").isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepeatNoFrequentTickOfALeaderWhoseClockHasJumpedAhead(boolean killed) {
        schedule = EACH_SECOND;
        startTwo(ZERO);
        at(5);
        cluster.leader().process.shiftWallClock(ofSeconds(3));
        at(10);
        if (killed) {
            cluster.kill(cluster.leader(), ZERO);
        } else {
            cluster.stop(cluster.leader());
        }
        at(20);

        assertThat(ticks).doesNotHaveDuplicates();
        assertThat(runs).contains("i2 14");
    }

    @Test
    void shouldNotWaitForAClockThatWasAYearAhead() {
        startTwo(ofDays(365));
        at(3700);
        cluster.stop(cluster.leader());
        at(7300);

        assertThat(runs).containsExactly("i1 3600", "i2 7200");
    }

    @Test
    void shouldCountTheInitialDelayFromTheFirstStartOfTheCluster() {
        schedule = new Interval(ofHours(1), ofHours(1), false);
        cluster.lead(cluster.start(true, ZERO));
        for (int i = 1; i <= 8; i++) {
            at(i * 1000);
            cluster.start(true, ofDays(i));
            cluster.stop(cluster.leader());
        }

        assertThat(runs).containsExactly("i4 3600", "i8 7200");
    }

    @Test
    void shouldApplyAChangedPeriodToTheLastRunAfterTheWarmUp() {
        schedule = new Interval(ofDays(7), ZERO, false);
        cluster.lead(cluster.start(true, ZERO));
        at(4000);
        schedule = new Interval(ofHours(1), ofSeconds(30), false);
        cluster.start(true, ZERO);
        cluster.stop(cluster.leader());
        at(8000);

        assertThat(runs).containsExactly("i1 0", "i2 4030", "i2 7630");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRepeatTheTickOfALeaderThatWritesNoRecord(boolean hasOldRecord) {
        JobCluster.Member released = cluster.start(false, ZERO);
        JobCluster.Member upgraded = cluster.start(true, ZERO);
        cluster.lead(hasOldRecord ? upgraded : released);
        at(10);
        cluster.lead(released);
        at(3605);
        cluster.stop(released);
        at(7300);

        assertThat(runs).containsExactly("i2 7200");
        assertThat(status(upgraded).missed()).isZero();
    }

    @Test
    void shouldShowATickAsOverdueUntilItFindsALeader() {
        JobCluster.Member second = startTwo(ZERO);
        at(3590);
        cluster.lead(null);
        at(3900);
        assertThat(status(second).missed()).isZero();
        assertThat(status(second).overdue().toSeconds()).isEqualTo(300);

        cluster.lead(second);
        at(7300);

        assertThat(runs).containsExactly("i2 3900", "i2 7200");
        assertThat(status(second).overdue()).isZero();
    }

    @Test
    void shouldGiveUpATickThatTheStoreDoesNotRecordBeforeTheNext() {
        startTwo(ZERO);
        at(3590);
        cluster.storeAnswers = false;
        at(7210);
        cluster.storeAnswers = true;
        at(7300);

        assertThat(ticks).containsExactly(Simulator.BEGINNING.plusSeconds(7200));
        assertThat(status(cluster.leader()).missed()).isEqualTo(1);
    }

    @Test
    void shouldLeaveATickToTheSuccessorOfALeaderWithoutTheStore() {
        JobCluster.Member second = startTwo(ZERO);
        at(3590);
        cluster.storeAnswers = false;
        at(3620);
        cluster.lead(second);
        cluster.storeAnswers = true;
        at(3700);

        assertThat(runs).singleElement().asString().startsWith("i2 362");
    }

    @Test
    void shouldReportAndNotRepeatARunThatHasEndedWithItsProcess() {
        length = ofMinutes(1);
        JobCluster.Member second = startTwo(ZERO);
        at(3610);
        cluster.kill(cluster.leader(), ZERO);
        at(3700);

        assertThat(runs).containsExactly("i1 3600");
        assertThat(status(second).missed()).isEqualTo(1);
    }

    @Test
    void shouldShowTheFiguresOnAFollowerAndAHangingRunAsOverdue() {
        length = ofSeconds(7);
        JobCluster.Member second = startTwo(ZERO);
        at(3800);
        Job.Status seen = status(second);
        assertThat(seconds(seen.last().start())).isEqualTo(3600);
        assertThat(seconds(seen.last().success())).isEqualTo(3607);
        assertThat(seen.last().duration().toSeconds()).isEqualTo(7);
        assertThat(seconds(seen.nextDue())).isEqualTo(7200);

        length = ofDays(1);
        at(12_000);

        assertThat(status(cluster.leader()).overdue().toSeconds()).isEqualTo(1200);
    }

    @Test
    void shouldBeginWhenALeaderIsNoLongerHeldBack() {
        startTwo(ZERO);
        at(3590);
        cluster.holdsBack = true;
        at(3605);
        cluster.holdsBack = false;
        at(3700);

        assertThat(runs).containsExactly("i1 3605");
    }

    @Test
    void shouldLetACallWaitForASlowConfirmationWithinALimit() {
        startTwo(ZERO);
        cluster.slowConfirmations = 3;
        assertThat(cluster.leader().call(method).join()).isTrue();

        cluster.slowConfirmations = 100;
        assertThat(cluster.leader().call(method).join()).isFalse();
        assertThat(seconds(cluster.now())).isEqualTo(8);
    }

    @Test
    void shouldLetCallsWaitForALeaderOnlyOnceInAnOutage() {
        JobCluster.Member lone = cluster.start(true, ZERO);

        assertThat(lone.call(method).join()).isFalse();
        assertThat(lone.call(method).join()).isFalse();

        assertThat(seconds(cluster.now())).isEqualTo(15);
    }
}
