package dev.handover.simulation;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.internal.Interval;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.jobs.internal.RunResult.Outcome;
import dev.handover.jobs.internal.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures are shown everywhere, and a leader that cannot do a job gives it up. */
class FailingJobsTest extends JobScenario {
    private static final Schedule EACH_SECOND = new Interval(ofSeconds(1), ZERO, true);

    @Test
    void shouldShowAFailureAndItsEndOnEveryInstance() {
        bill.failsOn(".*");
        startTwo();
        var web = cluster.start(false, ZERO);
        at(3590);
        web.status(bill);
        at(3601);
        web.status(bill);
        at(3602);
        assertThat(cluster.members)
                .allSatisfy(member -> assertThat(member.status(bill).runs())
                        .singleElement()
                        .extracting(RunResult::instance, RunResult::version, RunResult::outcome, RunResult::error)
                        .containsExactly("i1", "1", Outcome.FAILED, "java.io.IOException: no paper"));

        bill.failsOn("none");
        at(12 * 3600 + 100);
        JobStatus later = web.engine.board().refresh().join().get(0);
        assertThat(later.consecutiveFailures()).isZero();
        assertThat(later.runs()).extracting(RunResult::outcome).hasSize(10).endsWith(Outcome.SUCCEEDED, Outcome.FAILED);
    }

    @Test
    void shouldNotWriteForEachTickOfAFlappingJob() {
        bill.schedule = new Interval(Duration.ofMillis(100), ZERO, true);
        bill.script = on -> {
            if (bill.runs.size() % 2 == 0) {
                throw new IOException("no paper");
            }
        };
        var second = startTwo();
        at(100);
        assertThat(cluster.writes).isLessThan(25);
        assertThat(second.status(bill).runs()).extracting(RunResult::outcome).contains(Outcome.FAILED);
        assertThat(cluster.transfers).isEmpty();
    }

    @Test
    void shouldFindTheOneSoundInstance() {
        bill.schedule = EACH_SECOND;
        bill.failsOn("i[123]");
        startTwo();
        cluster.start(false, ZERO);
        var sound = start();
        at(60);
        assertThat(cluster.leader()).isSameAs(sound);
        assertThat(cluster.transfers).hasSize(2);
        assertThat(cluster.members.get(0).status(bill).consecutiveFailures()).isZero();
    }

    @Test
    void shouldCircleEverMoreSlowlyIfItFailsEverywhere() {
        bill.schedule = new Interval(ofSeconds(5), ZERO, true);
        bill.failsOn(".*");
        startTwo();
        at(3600);
        assertThat(cluster.transfers).hasSizeBetween(6, 10);
        assertThat(cluster.leader().status(bill).consecutiveFailures()).isEqualTo(bill.runs.size());
    }

    @Test
    void shouldNotMoveWhileAnotherJobOfThatNameRuns() {
        Scripted export = new Scripted("export");
        export.schedule = EACH_SECOND;
        export.script = on -> cluster.simulator.sleep(ofSeconds(102));
        bill.schedule = new Interval(ofSeconds(10), ZERO, true);
        bill.failsOn("i1");
        startTwo();
        at(150);
        assertThat(export.runs).containsExactly("i1 0", "i2 103");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldGiveAwayATickThatGetsNoThread(int stuckFrom) {
        var first = start();
        start();
        at(1);
        cluster.lead(first);
        if (stuckFrom > 1) {
            at(stuckFrom);
        }
        first.isStuck = true;
        at(3700);
        assertThat(bill.runs).singleElement().asString().matches("i2 36[12].");
    }

    @Test
    void shouldGiveAwayAJobThatItNoLongerSchedules() {
        startTwo();
        at(3599);
        cluster.leader().cancel(bill);
        at(3700);
        assertThat(bill.runs).singleElement().asString().startsWith("i2 360");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunOrReportAJobThatOnlyAFollowerHas(boolean hasBoth) {
        cluster.lead(start());
        if (!hasBoth) {
            cluster.methods.clear();
        }
        Scripted export = new Scripted("export");
        var second = start();
        at(3700);
        assertThat(bill.runs).hasSize(1);
        assertThat(export.runs).hasSize(hasBoth ? 1 : 0);
        assertThat(second.status(export).overdue().toSeconds()).isEqualTo(hasBoth ? 0 : 100);
    }

    @Test
    void shouldShowATimeOutAtOnceAndBeginNothingBesideARunThatIgnoresIt() {
        bill.schedule = EACH_SECOND;
        bill.timeLimit = ofSeconds(30);
        bill.script = on -> on.process.join(new CompletableFuture<>());
        var second = startTwo();
        at(35);
        assertThat(second.status(bill).runs()).extracting(RunResult::outcome).containsExactly(Outcome.TIMED_OUT);
        at(1000);
        assertThat(bill.runs).hasSize(1);
    }
}
