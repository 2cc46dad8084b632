package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.jobs.Jobs;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.ops.OpsSnapshot;
import dev.handover.ops.OpsVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The page of each instance shows what is so now, also while the store says something else. */
class CurrentStateShownTest {
    private final WatchedCluster cluster = new WatchedCluster();
    private final List<Instant> runs = new ArrayList<>();

    @BeforeEach
    void startTwo() {
        cluster.voters = null;
        cluster.disposable = true;
        start("a");
        start("b");
        watch(15);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String name) {
        cluster.start(name);
        Jobs.recurring(cluster.running.get(name).node(), "billing")
                .fixedDelay(Duration.ofSeconds(1))
                .execute(run -> runs.add(cluster.simulator.world().now()));
    }

    /** Lets time pass with all pages open. */
    private void watch(int seconds) {
        for (int second = 0; second < seconds; second++) {
            cluster.running.keySet().forEach(this::page);
            cluster.simulator.sleep(Duration.ofSeconds(1));
        }
    }

    private OpsSnapshot page(String name) {
        return cluster.model(name).snapshot();
    }

    private Map<String, Object> job(String name) {
        return page(name).overview().get("jobs").get(0);
    }

    @Test
    void shouldNotCountAKilledNodeThatTheStoreStillLists() {
        cluster.kill("a");
        watch(1);

        assertThat(cluster.running.get("b").node().members()).hasSize(2);
        OpsVerdict verdict = cluster.verdict("b");
        assertThat(verdict.headline()).contains("Instance vm-a was lost", "1 of 2 nodes is up");
        assertThat(verdict.toString()).doesNotContain("learner");
        assertThat(page("b").overview().get("instances")).hasSize(1);

        start("c"); // has never been connected to it
        watch(4);
        assertThat(cluster.running.get("c").node().members()).hasSize(3);
        assertThat(cluster.verdict("c").headline()).contains("Both nodes are up");
    }

    @Test
    void shouldNotCountAPausedNodeAndSayThatItsRunsAreOld() {
        assertThat(job("b")).containsEntry("old", false);
        var paused = cluster.running.remove("a");
        paused.process().pause();
        watch(6);

        assertThat(cluster.verdict("b").headline()).contains("1 of 2 nodes is up");
        assertThat(job("b")).containsEntry("old", true);
        watch(6);
        assertThat(cluster.verdict("b").toString()).contains("does not answer").doesNotContain("learner");

        paused.process().resume();
        cluster.await("b", verdict -> verdict.headline().matches("Healthy.*Both nodes are up."));
    }

    @Test
    void shouldNameTheHostOfADeadNodeOnAnInstanceThatHasNeverMetIt() {
        String dead = cluster.running.get("a").node().id().value();
        cluster.kill("a");
        cluster.simulator.sleep(Duration.ofMinutes(8));
        assertThat(cluster.running.get("b").node().records().names().join()).doesNotContain("profile-" + dead);
        start("c");
        watch(5);

        for (String name : List.of("b", "c")) {
            assertThat(page(name).overview().get("changes"))
                    .extracting(change -> change.get("text"))
                    .contains("leader lost: vm-a");
        }
    }

    @Test
    void shouldShowAJobAsStoppedInAnOutageOfTheDatabase() {
        cluster.running.values().forEach(one -> cluster.database.cut(one.process()));
        watch(15);
        assertThat(job("b").get("state")).as("within the store lease").isNotEqualTo("stopped");
        watch(25);

        int before = runs.size();
        for (int look = 0; look < 20; look++) {
            cluster.simulator.sleep(Duration.ofMillis(330));
            assertThat(JobBoard.of(cluster.running.get("a").node())
                            .job("billing")
                            .running())
                    .isFalse();
            for (String name : List.of("a", "b")) {
                assertThat(job(name))
                        .as(name)
                        .containsEntry("state", "stopped")
                        .doesNotContainKeys("runningSince", "next");
            }
        }
        assertThat(runs).hasSize(before);
    }

    @Test
    void shouldShowTheLatestRunsOfAFrequentJobOnTheOtherInstance() {
        watch(30);

        assertThat(job("b")).containsEntry("host", "vm-a");
        for (int look = 0; look < 10; look++) {
            cluster.simulator.sleep(Duration.ofMillis(330));
            assertThat((Long) job("b").get("next"))
                    .isGreaterThanOrEqualTo(cluster.simulator.world().now().toEpochMilli());
        }
        assertThat((Long) page("b").overview().get("runs").get(0).get("at"))
                .isGreaterThan(cluster.simulator.world().now().minusSeconds(5).toEpochMilli());
    }

    @Test
    void shouldStoreTheResultOfARequestedRunOfAFrequentJob() {
        JobBoard board = JobBoard.of(cluster.running.get("b").node());
        board.pause("billing", "ada").join();
        watch(5);
        Instant asked = cluster.simulator.world().now();

        board.runNow("billing", "ada").join();
        watch(8);

        assertThat(board.job("billing").runs().get(0).start()).isAfter(asked);
    }
}
