package dev.handover.simulation;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.JobAction;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What operators do to jobs, and what releases do. */
class JobControlsTest extends JobScenario {
    private JobBoard startWithWeb() {
        startTwo();
        JobBoard board = cluster.start(false, ZERO).engine.board();
        at(10);
        return board;
    }

    private void deploy() {
        List<JobCluster.Member> old = List.copyOf(cluster.members);
        start();
        cluster.simulator.sleep(ofSeconds(1));
        old.forEach(cluster::stop);
        cluster.simulator.sleep(ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({"cron, i4 10800", "catch-up, i4 7300", "frequent, i4 7300", "interval, i4 7300"})
    void shouldKeepAPauseThroughADeployment(String kind, String next) {
        choose(kind);
        startWithWeb().pause("bill", "ann").join();
        at(11);
        bill.runs.clear();
        at(3700);
        deploy();
        at(7300);
        JobStatus paused = cluster.leader().status(bill);
        assertThat(paused.paused()).isEqualTo(new JobAction("ann", time(10)));
        assertThat(paused.overdue()).isZero();
        assertThat(paused.consecutiveFailures()).isZero();

        cluster.leader().engine.board().resume("bill", "bob").join();
        at(10_900);
        assertThat(bill.runs).startsWith(next);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cron", "catch-up", "frequent", "interval"})
    void shouldRunAPausedJobOnceForEachRequest(String kind) {
        choose(kind);
        JobBoard board = startWithWeb();
        board.pause("bill", "ann").join();
        at(20);
        bill.runs.clear();
        board.runNow("bill", "ann").join();
        at(30);
        board.runNow("jobs/bill", "ann").join();
        cluster.simulator.sleep(Duration.ofMillis(100)); // the catalog still has the request
        cluster.kill(cluster.leader(), ZERO);
        at(100);
        assertThat(bill.runs).containsExactly("i1 20", "i1 30");
        assertThat(board.jobs().get(0).requested()).isNull();
    }

    private void choose(String kind) {
        switch (kind) {
            case "catch-up" -> bill.catchUp = ofMinutes(50);
            case "frequent" -> bill.schedule = new Interval(ofSeconds(4), ZERO, false);
            case "interval" -> bill.schedule = new Interval(ofHours(1), ZERO, true);
            default -> assertThat(kind).isEqualTo("cron");
        }
    }

    @Test
    void shouldLetARequestFollowTheRunInProgressAndKeepTheSchedule() {
        bill.script = on -> cluster.simulator.sleep(ofSeconds(60));
        JobBoard board = startWithWeb();
        at(3610);
        board.runNow("bill", "ann").join();
        at(7300);
        assertThat(bill.runs).containsExactly("i1 3600", "i1 3660", "i1 7200");
    }

    @Test
    void shouldNameTheCauseOfARefusal() {
        new Scripted("other");
        JobBoard board = startWithWeb();
        assertThatThrownBy(board.pause("bil", "ann")::join)
                .hasMessageContaining("the jobs are [jobs/bill, jobs/other]");
        assertThatThrownBy(board.pause("jobs", "ann")::join).hasMessageContaining("means several jobs");
        assertThatThrownBy(board.forget("bill", "ann")::join).hasMessageContaining("a running instance has");
        cluster.losesAnswers = true;
        assertThatThrownBy(board.pause("bill", "ann")::join).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void shouldShowAJobAsRemovedUntilARollbackBringsItBack() {
        bill.failsOn(".*");
        startWithWeb();
        at(3700);
        cluster.methods.clear();
        deploy();
        at(9000);
        assertThat(cluster.leader().engine.board().refresh().join())
                .singleElement()
                .extracting(JobStatus::removed, JobStatus::overdue, JobStatus::consecutiveFailures)
                .containsExactly(true, ZERO, 0);

        cluster.methods.add(bill);
        start();
        at(9001);
        assertThat(cluster.leader().status(bill).removed()).isFalse();
    }

    @Test
    void shouldKnowFromTheVersionThatAKilledInstanceWasReplaced() {
        new Scripted("other");
        cluster.lead(start());
        at(10);
        cluster.methods.remove(bill);
        cluster.version = "2";
        start();
        at(20);
        cluster.kill(cluster.leader(), ZERO);
        assertThat(cluster.leader().status(bill).removed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotTakeWorkersThatAreDownForARelease(boolean killed) {
        JobBoard board = startWithWeb();
        for (int i = 0; i < 2; i++) {
            if (killed) {
                cluster.kill(cluster.leader(), ZERO);
            } else {
                cluster.stop(cluster.leader());
            }
        }
        at(4600);
        assertThat(board.refresh().join().get(0).overdue().toSeconds()).isEqualTo(1000);
        assertThatThrownBy(board.runNow("bill", "ann")::join).hasMessageContaining("no running instance schedules");

        board.forget("bill", "ann").join();
        assertThat(board.jobs().get(0).removed()).isTrue();
    }
}
