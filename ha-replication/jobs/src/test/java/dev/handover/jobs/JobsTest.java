package dev.handover.jobs;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.jobs.internal.JobBoard;
import dev.handover.jobs.internal.JobStatus;
import dev.handover.jobs.internal.RunResult;
import dev.handover.replication.HaNode;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.testkit.InMemoryCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs in plain Java, on whole nodes in simulated time. */
@Timeout(120)
class JobsTest {
    private final List<String> runs = new ArrayList<>();
    private final Map<String, Registration> jobs = new TreeMap<>();
    private InMemoryCluster<StateMachine> cluster;

    private void start(Duration patience) {
        AtomicInteger priority = new AtomicInteger();
        cluster = InMemoryCluster.simulate(1, 3, () -> command -> new byte[0], node -> node.jobPatience(patience)
                .priority(priority.decrementAndGet()));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void schedule(String name, UnaryOperator<Jobs.Builder> settings, Function<String, Jobs.Task> task) {
        for (String node : cluster.nodes()) {
            jobs.put(
                    node,
                    settings.apply(Jobs.recurring(cluster.node(node), name)).execute(run -> {
                        runs.add(node);
                        task.apply(node).run(run);
                    }));
        }
    }

    private String last() {
        return runs.get(runs.size() - 1);
    }

    private static Jobs.Task failsIf(boolean fails) {
        return run -> {
            if (fails) {
                throw new IOException("no paper");
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "stop", "isolate"})
    void shouldFinishARunOnAnotherInstance(String fault) {
        start(ofSeconds(10));
        List<JobRun> attempts = new ArrayList<>();
        Set<String> atWork = new TreeSet<>();
        schedule(
                "billing",
                job -> job.cron("20 * * * * *", ZoneId.of("Asia/Tokyo")).catchUp(Duration.ofHours(1)),
                node -> run -> {
                    assertThat(atWork).isEmpty();
                    attempts.add(run);
                    atWork.add(node);
                    try {
                        cluster.sleep(ofSeconds(attempts.size() == 1 ? 600 : 1));
                    } finally {
                        atWork.remove(node);
                    }
                });
        cluster.await("a run", () -> runs.size() == 1);

        switch (fault) {
            case "kill" -> cluster.kill(last());
            case "stop" -> cluster.stop(last());
            default -> cluster.isolate(last());
        }

        cluster.await("another attempt", () -> attempts.size() == 2);
        assertThat(attempts.get(1).due()).isEqualTo(attempts.get(0).due());
        assertThat(attempts.get(1).due().getZone()).hasToString("Asia/Tokyo");
        assertThat(attempts.get(1).leading().epoch())
                .isGreaterThan(attempts.get(0).leading().epoch());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void shouldLeaveThePreferredInstancesIfItFailsThere(int patience) throws InterruptedException {
        start(ofSeconds(patience));
        String sound = cluster.nodes().last();
        schedule("export", job -> job.fixedDelay(ofSeconds(1)), node -> failsIf(!node.equals(sound)));
        cluster.sleep(ofSeconds(60));
        runs.clear();
        cluster.sleep(ofSeconds(60));

        assertThat(runs).containsOnly(sound);
    }

    /** Begins a run of a minute, which needs a second to react to an interrupt. Returns the events of all attempts. */
    private List<String> beginLongRun(int patience) {
        start(ofSeconds(patience));
        List<String> events = new ArrayList<>();
        schedule(
                "billing",
                job -> job.cron("20 0 * * * *", ZoneOffset.UTC).catchUp(Duration.ofHours(1)),
                node -> run -> {
                    events.add("begins");
                    try {
                        cluster.sleep(ofSeconds(60));
                        events.add("ends");
                    } catch (InterruptedException e) {
                        cluster.sleep(ofSeconds(1));
                        events.add("interrupted");
                    }
                });
        cluster.await("a run", () -> !events.isEmpty());
        return events;
    }

    private String follower() {
        return cluster.nodes().stream()
                .filter(node -> !node.equals(last()))
                .findFirst()
                .orElseThrow();
    }

    private void pause(String node) throws InterruptedException {
        cluster.pause(node);
        cluster.sleep(ofSeconds(2));
        cluster.resume(node);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldInterruptARunWithoutAPatienceWhenItsLeadershipEnds(boolean isCutOff) throws InterruptedException {
        List<String> events = beginLongRun(0);
        if (isCutOff) {
            cluster.isolate(last());
        } else {
            pause(last());
        }
        cluster.sleep(ofSeconds(4));
        assertThat(events).containsExactlyInAnyOrder("begins", "begins", "interrupted");
    }

    @Test
    void shouldNotInterruptARunBecauseFollowersPause() throws InterruptedException {
        List<String> events = beginLongRun(0);
        cluster.stop(follower());
        pause(cluster.nodes().last());
        cluster.sleep(ofSeconds(5));
        assertThat(events).containsExactly("begins");
    }

    @Test
    void shouldNotInterruptTheTaskOfAStateMachineBecauseAFollowerPauses() throws InterruptedException {
        start(ofSeconds(10));
        cluster.stop(cluster.nodes().last());
        String leader = cluster.leader();
        cluster.log(leader).leadership().runWhileLeading(leading -> {
            runs.add(leader);
            cluster.sleep(Duration.ofDays(1));
        });
        cluster.await("the task", () -> runs.size() == 1);
        for (long millis : List.of(350, 350, 450, 2000)) {
            cluster.pause(follower());
            cluster.sleep(Duration.ofMillis(millis));
            cluster.resume(follower());
            cluster.sleep(ofSeconds(10));
        }
        assertThat(runs).hasSize(1);
    }

    @Test
    void shouldKeepTheFirstFalseForTheRestOfARun() throws InterruptedException {
        cluster = InMemoryCluster.simulate(1, 2, () -> command -> new byte[0], node -> node.jobPatience(Duration.ZERO)
                .failureTimeout(ofSeconds(5)));
        List<Boolean> answers = new ArrayList<>();
        schedule("billing", job -> job.cron("20 0 * * * *", ZoneOffset.UTC), node -> run -> {
            for (int step = 0; step < 20; step++) {
                answers.add(run.leading().isValid());
                cluster.sleep(Duration.ofMillis(500));
            }
        });
        cluster.await("a step", () -> !answers.isEmpty());
        pause(follower());
        cluster.await("the end", () -> answers.size() == 20);
        assertThat(answers.subList(answers.indexOf(false), 20)).containsOnly(false);
    }

    /** Schedules a job whose first run takes five minutes, and ignores its interrupt as JDBC does. */
    private List<String> beginStubbornRun(int patience, boolean isFrequent) {
        start(ofSeconds(patience));
        List<String> events = new ArrayList<>();
        schedule(
                "billing",
                job -> isFrequent
                        ? job.fixedDelay(ofSeconds(1))
                        : job.cron("20 0 * * * *", ZoneOffset.UTC).catchUp(Duration.ofHours(1)),
                node -> run -> {
                    events.add("begins");
                    for (int left = runs.size() == 1 ? 300 : 0; left > 0; left--) {
                        try {
                            cluster.sleep(ofSeconds(1));
                        } catch (InterruptedException e) {
                            events.add("ignores its interrupt");
                        }
                    }
                    events.add("ends");
                });
        cluster.await("a run", () -> !events.isEmpty());
        cluster.node(last()).leadership("billing").handOver("maintenance").join();
        return events;
    }

    @ParameterizedTest
    @CsvSource({"10, false", "10, true", "0, false", "0, true"})
    void shouldBeginNoRunWhileAFormerLeaderIgnoresItsInterrupt(int patience, boolean isFrequent)
            throws InterruptedException {
        List<String> events = beginStubbornRun(patience, isFrequent);
        String former = last();
        cluster.sleep(ofSeconds(60));
        for (String node : cluster.nodes()) {
            assertThat(JobBoard.of(cluster.node(node)).job("billing").hangsOn()).isEqualTo(former);
        }
        JobBoard tool =
                JobBoard.of(cluster.node(former).records(), cluster.node(former).members());
        assertThat(tool.refresh().join()).extracting(JobStatus::hangsOn).containsExactly(former);

        cluster.sleep(ofSeconds(245));

        assertThat(events).startsWith("begins", "ignores its interrupt", "ends", "begins");
        assertThat(JobBoard.of(cluster.node(last())).job("billing").hangsOn()).isNull();
        assertThat(tool.refresh().join()).extracting(JobStatus::hangsOn).containsOnlyNulls();
    }

    @ParameterizedTest
    @CsvSource({"kill, 1", "isolate, 11"})
    void shouldNotWaitForAFormerLeaderThatCannotBeReached(String fault, int seconds) throws InterruptedException {
        beginStubbornRun(10, false);
        cluster.sleep(ofSeconds(30));
        assertThat(runs).hasSize(1);
        if (fault.equals("kill")) {
            cluster.kill(last());
        } else {
            cluster.isolate(last());
        }
        cluster.sleep(ofSeconds(seconds));
        assertThat(runs).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void shouldEndARunBeforeTheTargetOfATransferBegins(int patience) {
        List<String> events = beginLongRun(patience);
        cluster.node(last()).leadership("billing").handOver("maintenance").join();
        cluster.await("another attempt", () -> runs.size() == 2);
        assertThat(events).containsExactly("begins", "interrupted", "begins");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void shouldMoveToAPreferredInstanceOnlyAfterTheRun(int patience) throws InterruptedException {
        List<String> events = beginLongRun(patience);
        String preferred = follower();
        cluster.nodes().forEach(node -> cluster.node(node).favour(GroupId.of("billing"), Set.of(NodeId.of(preferred))));
        cluster.sleep(ofSeconds(65));
        assertThat(events).containsExactly("begins", "ends");
        assertThat(cluster.node(preferred).leadership("billing").isLeader()).isTrue();
    }

    /** Begins a frequent job whose runs take this long. Returns how they have ended. */
    private List<String> beginBatches(int seconds) {
        List<String> ends = new ArrayList<>();
        schedule("batch", job -> job.fixedDelay(Duration.ofMillis(1)), node -> run -> {
            try {
                cluster.sleep(ofSeconds(seconds));
                ends.add("finished");
            } catch (InterruptedException e) {
                ends.add("interrupted");
            }
        });
        cluster.await("a run", () -> !runs.isEmpty());
        return ends;
    }

    @Test
    void shouldDrainAFrequentJobBetweenTwoRuns() throws InterruptedException {
        start(ofSeconds(10));
        List<String> ends = beginBatches(20);
        cluster.node(last()).drain(ofSeconds(25)).join();
        cluster.sleep(ofSeconds(3));
        assertThat(ends).containsExactly("finished");
        assertThat(runs).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void shouldRecordTheRunOfAFrequentJobOnlyWhileItIsLong() throws InterruptedException {
        start(ofSeconds(10));
        beginBatches(10);
        HaNode other = cluster.node(follower());
        JobBoard tool = JobBoard.of(other.records(), other.members());
        for (boolean isShown : List.of(false, true, false)) {
            cluster.sleep(ofSeconds(4));
            assertThat(tool.refresh().join().get(0).running()).isEqualTo(isShown);
            if (isShown) { // the end reaches other instances within a minute, as for any job
                assertThat(JobBoard.of(other).job("batch").running()).isTrue();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "18,,, finished",
        "22,,, interrupted",
        "18, PT3S,, finished",
        "25, PT30S,, finished",
        "5, PT30S, PT3S, interrupted",
        "50,, PT1M, finished"
    })
    void shouldGiveARunItsGracePeriodAtAStop(int seconds, Duration drainTimeout, Duration grace, String end) {
        cluster = InMemoryCluster.simulate(1, 1, () -> command -> new byte[0], node -> {
            if (drainTimeout != null) {
                node.drainTimeout(drainTimeout);
            }
            if (grace != null) {
                node.jobGracePeriod(grace);
            }
        });
        List<String> ends = beginBatches(seconds);
        cluster.stop(last());
        assertThat(ends).containsExactly(end);
    }

    @Test
    void shouldMoveOtherGroupsForGoodWhileAStopWaitsForARun() throws InterruptedException {
        start(ofSeconds(10));
        List<String> polls = new ArrayList<>();
        cluster.nodes().forEach(node -> Jobs.recurring(cluster.node(node), "poll")
                .fixedDelay(ofSeconds(1))
                .execute(run -> polls.add(node)));
        cluster.sleep(ofSeconds(10));
        List<String> names = List.copyOf(cluster.nodes());
        HaNode preferred = cluster.node(names.get(0));
        Jobs.recurring(preferred, "batch").fixedDelay(ofSeconds(1)).execute(run -> {
            runs.add("begins");
            cluster.sleep(ofSeconds(18));
            runs.add("ends");
        });
        cluster.await("a run", () -> !runs.isEmpty());

        preferred.events().execute(preferred::close); // does not block there
        cluster.sleep(ofSeconds(3));
        assertThat(polls).endsWith(names.get(1));
        assertThat(cluster.leader()).isEqualTo(names.get(1));
        cluster.stop(names.get(1));
        cluster.sleep(ofSeconds(3));
        assertThat(polls).endsWith(names.get(2));
        assertThat(runs).containsExactly("begins");
        preferred.awaitClosed();
        assertThat(runs).containsExactly("begins", "ends");
    }

    @Test
    void shouldNotLeaveTheFavouredColour() throws InterruptedException {
        start(ofSeconds(10));
        String live = cluster.nodes().first();
        schedule("export", job -> job.fixedDelay(ofSeconds(1)), node -> failsIf(true));
        cluster.nodes().forEach(node -> cluster.node(node).favour(GroupId.of("export"), Set.of(NodeId.of(live))));
        cluster.await("it runs there", () -> runs.contains(live));
        runs.clear();
        cluster.sleep(ofSeconds(40));

        assertThat(runs).containsOnly(live);
    }

    @Test
    void shouldNotBeOverdueWhileOnlyAnIdleColourHasIt() throws InterruptedException {
        start(ofSeconds(10));
        HaNode blue = cluster.node(cluster.nodes().first());
        Jobs.recurring(blue, "export").fixedDelay(ofSeconds(5)).execute(run -> runs.add("blue"));
        cluster.await("a run", () -> !runs.isEmpty());
        blue.internals().colours().add("shop", List.of(), true).publish("green is live", true, "");
        cluster.sleep(ofSeconds(30));

        assertThat(runs).hasSize(1);
        for (String node : cluster.nodes()) {
            assertThat(JobBoard.of(cluster.node(node)).refresh().join())
                    .extracting(JobStatus::overdue)
                    .containsExactly(Duration.ZERO);
        }
    }

    @Test
    void shouldNotRunATickFromLongBeforeItsColourWasLive() throws InterruptedException {
        cluster = InMemoryCluster.simulate(1, 1, () -> command -> new byte[0]);
        ColourClaims.Claim colour =
                cluster.node(cluster.leader()).internals().colours().add("shop", List.of(), true);
        schedule("export", job -> job.cron("10 0,3 * * * *", ZoneOffset.UTC), node -> run -> {});
        cluster.sleep(ofSeconds(170));
        colour.publish(null, true, "");
        cluster.sleep(ofSeconds(40));
        assertThat(runs).hasSize(1);
    }

    @Test
    void shouldNotMoveTheLeadershipOfAStateMachine() throws InterruptedException {
        start(Duration.ZERO);
        cluster.sleep(ofSeconds(10));
        String leader = cluster.leader();
        schedule(cluster.log(leader).group().value(), job -> job.fixedDelay(ofSeconds(1)), node -> failsIf(true));
        cluster.sleep(ofSeconds(40));

        assertThat(runs).containsOnly(leader);
    }

    @Test
    void shouldGoOnUntilTheLastInstanceCancelsItAndBeAddedAgain() throws InterruptedException {
        start(ofSeconds(10));
        schedule("poll", job -> job.fixedRate(ofSeconds(1)), node -> run -> {});
        while (!jobs.isEmpty()) {
            runs.clear();
            cluster.await("a run", () -> !runs.isEmpty());
            assertThat(jobs).containsKey(last());
            jobs.remove(last()).close();
        }
        runs.clear();
        cluster.sleep(ofSeconds(5));
        HaNode node = cluster.node(cluster.nodes().first());
        assertThat(runs).isEmpty();
        assertThat(JobBoard.of(node).jobs()).extracting(JobStatus::removed).containsExactly(true);

        Jobs.recurring(node, "poll").fixedDelay(ofSeconds(1)).execute(run -> runs.add("again"));
        cluster.await("it runs again", () -> runs.contains("again"));
    }

    @Test
    void shouldLetAReplacedJobFinishFirst() throws InterruptedException {
        start(ofSeconds(10));
        HaNode node = cluster.node(cluster.leader());
        Registration first = Jobs.recurring(node, "poll")
                .fixedDelay(ofSeconds(5))
                .execute(run -> {
                    runs.add("begins");
                    cluster.sleep(ofSeconds(10));
                    runs.add("ends");
                });
        cluster.await("a run", () -> !runs.isEmpty());
        first.close();
        Jobs.recurring(node, "poll").fixedRate(ofSeconds(6)).execute(run -> runs.add("new"));
        first.close();
        cluster.sleep(ofSeconds(20));

        assertThat(runs).containsExactly("begins", "ends", "new");
        assertThat(JobBoard.of(node).job("poll").runs())
                .extracting(RunResult::outcome)
                .containsOnly(RunResult.Outcome.SUCCEEDED);
    }

    @Test
    void shouldLetAJobCloseItsOwnNode() {
        start(ofSeconds(10));
        HaNode node = cluster.node(cluster.leader());
        Jobs.recurring(node, "last").fixedDelay(ofSeconds(5)).execute(run -> {
            node.close();
            runs.add("closed");
        });
        cluster.await("the end", () -> !runs.isEmpty());

        assertThatThrownBy(() ->
                        Jobs.recurring(node, "late").fixedDelay(ofSeconds(1)).execute(run -> {}))
                .isInstanceOf(ReplicaClosedException.class);
    }

    @Test
    void shouldNameWhatIsWrongWithAJob() {
        start(Duration.ZERO);
        Jobs.Builder job = Jobs.recurring(cluster.node(cluster.leader()), "billing");
        assertThatThrownBy(() -> job.execute(run -> {})).hasMessageContaining("has no schedule");
        assertThatThrownBy(() -> job.cron("0 2 * * *", ZoneOffset.UTC)).hasMessageContaining("such as '0 0 2 * * *'");
        assertThatThrownBy(() -> job.cron("0 0 2 30 2 *", ZoneOffset.UTC)).hasMessageContaining("no date matches");
        assertThatThrownBy(() -> job.cron("0 0 2 31W 2 *", ZoneOffset.UTC)).hasMessageContaining("no date matches");
        assertThatThrownBy(() -> job.timeLimit(Duration.ZERO)).hasMessageContaining("timeLimit of job billing");
        job.fixedDelay(ofSeconds(1)).execute(run -> {});
        assertThatThrownBy(() -> job.fixedRate(ofSeconds(1))).hasMessageContaining("has a schedule already");
        assertThatThrownBy(() -> job.execute(run -> {})).hasMessageContaining("already has a job 'billing'");
    }
}
