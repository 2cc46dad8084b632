package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.handover.GroupId;
import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.State;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs in the verdict and on the page, as an instance without the job sees them. */
class JobsShownTest {
    private final WatchedCluster cluster = new WatchedCluster();
    private volatile boolean fails;

    @BeforeEach
    void start() {
        cluster.voters = null;
        cluster.disposable = true;
        cluster.start("a", "b", "c", "d");
        for (String name : List.of("a", "b")) {
            Jobs.recurring(cluster.running.get(name).node(), "billing")
                    .fixedDelay(Duration.ofDays(1))
                    .execute(run -> {
                        if (fails) {
                            throw new IllegalStateException(
                                    "the bank refuses https://ada:" + "tea".repeat(80) + "@bank.test\nsecond line");
                        }
                    });
        }
        cluster.simulator.sleep(Duration.ofSeconds(30));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private OpsVerdict after(String action) {
        try (OpsAccess access = cluster.model("c").allowActions("key")) {
            access.perform(action, "billing", null, "billing", "ada").join();
        }
        cluster.simulator.sleep(Duration.ofSeconds(15));
        return cluster.model("d").currentSnapshot().join().verdict();
    }

    @Test
    void shouldFollowFailuresPausesAndSuccess() {
        fails = true;
        OpsVerdict once = after("run-job");
        assertThat(once.state()).isEqualTo(State.WARNING);
        assertThat(once.problems().get(0).detail())
                .contains("the bank refuses https://ada:***@bank.test (on vm-")
                .doesNotContain("second");
        after("run-job");
        assertThat(after("run-job").headline()).startsWith("Critical. Job billing keeps failing. ");
        assertThat(cluster.model("a").health().ready(null).join().ok()).isTrue();
        assertThat(cluster.model("a").health().live().join().ok()).isTrue();
        assertThat(after("pause-job").problems().get(0).detail()).isEqualTo("It was paused by ada.");
        fails = false;
        after("resume-job");
        assertThat(after("run-job").state()).isEqualTo(State.HEALTHY);
        assertThat(cluster.model("d").snapshot().overview().get("runs"))
                .extracting(run -> run.get("outcome"))
                .containsExactly("succeeded", "failed", "failed", "failed", "succeeded");
    }

    @Test
    void shouldNameARunThatOutlastsItsLeadership() {
        List<String> runs = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            Jobs.recurring(cluster.running.get(name).node(), "export")
                    .fixedDelay(Duration.ofMinutes(1))
                    .execute(run -> {
                        runs.add(name);
                        cluster.simulator.currentProcess().newFuture().join();
                    });
        }
        cluster.simulator.sleep(Duration.ofSeconds(15));
        cluster.running.get(runs.get(0)).node().leadership("export").handOver("maintenance");
        for (int second = 0; second < 15; second++) {
            cluster.simulator.sleep(Duration.ofSeconds(1));
            assertThat(Stream.of("a", "b")
                            .flatMap(name -> cluster.running.get(name).node().status(GroupId.of("export")).stream()))
                    .as("the wait for the run is no outage")
                    .allMatch(status -> status.leaderless() == null);
        }

        OpsVerdict verdict = cluster.model("d").currentSnapshot().join().verdict();
        assertThat(verdict.headline()).startsWith("Critical. Job export hangs. ");
        assertThat(verdict.problems().get(0).detail()).contains("ignores its interrupt (on vm-" + runs.get(0));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 6, 30})
    void shouldShowARunThatHangsOnEveryInstance(int periodSeconds) {
        List<Instant> hangs = new ArrayList<>();
        for (String name : List.of("a", "b")) {
            Jobs.recurring(cluster.running.get(name).node(), "export")
                    .fixedDelay(Duration.ofSeconds(periodSeconds))
                    .execute(run -> {
                        if (fails) {
                            hangs.add(cluster.simulator.world().now());
                            cluster.simulator.currentProcess().newFuture().join();
                        }
                    });
        }
        cluster.simulator.sleep(Duration.ofSeconds(15));
        for (String name : cluster.running.keySet()) {
            assertThat(export(name).overdue()).as(name).isLessThan(Duration.ofSeconds(1));
        }
        fails = true;
        while (hangs.isEmpty()) {
            cluster.simulator.sleep(Duration.ofSeconds(1));
        }
        cluster.simulator.sleep(Duration.ofSeconds(periodSeconds + 10));
        cluster.running.keySet().forEach(this::export); // an instance without the job reads when it is asked
        cluster.simulator.sleep(Duration.ofSeconds(10));

        for (String name : cluster.running.keySet()) {
            assertThat(export(name).overdue()).as(name).isBetween(Duration.ofSeconds(19), Duration.ofSeconds(22));
            assertThat(export(name).runningSince()).as(name).isCloseTo(hangs.get(0), within(1, ChronoUnit.SECONDS));
            assertThat(cluster.model(name).snapshot().overview().get("jobs"))
                    .anyMatch(job -> job.containsKey("runningSince"));
        }
        if (periodSeconds == 1) {
            cluster.simulator.sleep(Duration.ofMinutes(10));
            for (String name : cluster.running.keySet()) {
                assertThat(cluster.verdict(name).headline()).as(name).contains("Job export is overdue");
            }
        }
    }

    private JobStatus export(String name) {
        return JobBoard.of(cluster.running.get(name).node()).job("export");
    }

    @Test
    void shouldShowTheNextRunOfAJobThatHasNeverRun() {
        for (String name : List.of("a", "b")) {
            Jobs.recurring(cluster.running.get(name).node(), "yearly")
                    .cron("0 0 2 1 7 *", ZoneOffset.UTC)
                    .execute(run -> {});
        }
        cluster.simulator.sleep(Duration.ofSeconds(15));
        for (String name : cluster.running.keySet()) {
            assertThat(cluster.model(name).currentSnapshot().join().overview().get("jobs"))
                    .as(name)
                    .hasSize(2)
                    .allMatch(job -> job.containsKey("next"));
        }
    }

    @Test
    void shouldNotMissAJobThatAReleaseHasRemoved() {
        cluster.start("e");
        cluster.simulator.sleep(Duration.ofSeconds(10));
        List.of("a", "b").forEach(name -> cluster.running.get(name).node().close());
        cluster.await("c", verdict -> verdict.headline().equals("Healthy. Group orders serves. All 3 nodes are up."));
        assertThat(cluster.model("c").snapshot().overview()).doesNotContainKey("jobs");
    }
}
