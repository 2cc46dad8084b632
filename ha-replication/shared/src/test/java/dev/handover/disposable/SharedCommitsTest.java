package dev.handover.disposable;

import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.disposable.Pods.Pod;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.StateMachine;
import dev.handover.shared.SharedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The groups of a node share their commits, and wait neither for each other nor for the archive. */
class SharedCommitsTest {
    private static final Duration COMMIT = Duration.ofMillis(20);
    private static final int GROUPS = 16;
    private static final int WRITES = 60;

    private static final Pattern BATCH = Pattern.compile("~w/state/\\w{16}\\.(\\w{16})\\..*");

    private final Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    private static List<SharedState> join(Pod pod) {
        return pod.call(() -> {
            List<SharedState> groups = new ArrayList<>();
            List<ReplicatedLog> logs = new ArrayList<>();
            for (int i = 0; i < GROUPS; i++) {
                StateMachine machine = SharedState.stateMachine();
                logs.add(pod.node.join(GroupId.of("part-" + i), machine));
                groups.add(SharedState.of(logs.get(i), machine));
            }
            logs.forEach(log -> log.awaitReady(Duration.ofMinutes(1)).join());
            groups.forEach(group -> group.counter("opens the session").add(1));
            return groups;
        });
    }

    /** Counts in all groups at once, and returns the longest time of a write. */
    private Duration count(Pod pod, List<SharedState> groups) {
        List<CompletableFuture<Long>> longest = groups.stream()
                .map(group -> pod.begin(() -> LongStream.range(0, WRITES)
                        .map(any -> pods.timeOf(() -> group.counter("c").add(1)).toNanos())
                        .max()
                        .orElseThrow()))
                .toList();
        return Duration.ofNanos(
                longest.stream().mapToLong(pods.simulator.world()::join).max().orElseThrow());
    }

    private Pod startWithSlowCommits(List<SharedState> groups) {
        Pod pod = pods.start(1).get(0);
        pods.database.latency(COMMIT, COMMIT);
        groups.addAll(join(pod));
        count(pod, groups); // opens the spare connection
        return pod;
    }

    /** At worst, a write waits for the statement that has just begun. */
    @Test
    void shouldServeAllGroupsWithOneCommit() {
        List<SharedState> groups = new ArrayList<>();
        Pod pod = startWithSlowCommits(groups);

        assertThat(count(pod, groups)).isLessThan(COMMIT.multipliedBy(2).plusMillis(5));
    }

    @Test
    void shouldNotLetAWriteWaitForThePreviousOneOfItsGroup() {
        List<SharedState> groups = new ArrayList<>();
        Pod pod = startWithSlowCommits(groups);
        pods.pass(5);

        pod.begin(() -> groups.get(0).counter("c").add(1));
        pods.simulator.sleep(Duration.ofMillis(3));
        Duration second =
                pods.timeOf(() -> pod.call(() -> groups.get(0).counter("c").add(1)));

        assertThat(second).isLessThan(COMMIT.plusMillis(5));
    }

    /** The second batch begins where the first one does, and the archive may get the first one alone. */
    @Test
    void shouldKeepABatchUntilTheArchiveHasItsLastEntry() {
        pods.database.latency(Duration.ofMillis(1), Duration.ofMillis(2));
        Pod pod = pods.start(1).get(0);
        pods.database.latency(Duration.ofMillis(1), Duration.ofMillis(800));
        pod.put("k", "v");
        pods.pass(5);
        List<Long> missing = new ArrayList<>();
        pods.database.afterStatement(() -> {
            long firstKept = pods.database.rowNames(ArchiveTable.NAME, "shop").stream()
                    .map(BATCH::matcher)
                    .filter(Matcher::matches)
                    .mapToLong(batch -> Long.parseLong(batch.group(1), 16))
                    .min()
                    .orElse(pod.status(STATE).commitIndex() + 1);
            missing.add(
                    firstKept - 1 - pod.node.archiveStatus(STATE).orElseThrow().archivedIndex());
        });
        Random random = new Random(1);

        for (int write = 0; write < 2_000; write++) {
            pod.begin(() -> pod.shared.counter("c").add(1));
            pods.simulator.sleep(Duration.ofMillis(random.nextInt(write % 2 == 0 ? 100 : 1_200)));
        }

        assertThat(missing).isNotEmpty().filteredOn(entries -> entries > 0).isEmpty();
    }

    /** Four callers of one group make batches that overlap, and that arrive in any order. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldInheritBatchesThatOverlap(int seed) {
        try (Pods own = new Pods(seed)) {
            own.database.latency(Duration.ofMillis(1), Duration.ofMillis(2)); // far from the first write on
            Pod pod = own.start(1).get(0);
            own.database.latency(Duration.ofMillis(2), COMMIT.multipliedBy(10));
            AtomicLong acknowledged = new AtomicLong();
            for (int i = 0; i < 4; i++) {
                pod.begin(() -> {
                    while (true) {
                        acknowledged.accumulateAndGet(pod.shared.counter("c").add(1), Math::max);
                    }
                });
            }
            own.simulator.sleep(Duration.ofMillis(5_000 + 370L * seed));
            own.killAll();
            own.database.latency(Duration.ofMillis(1), Duration.ofMillis(2));

            Pod next = own.awaitServing(own.begin(), Duration.ofSeconds(50));

            assertThat(next.call(() -> next.shared.counter("c").get())).isGreaterThanOrEqualTo(acknowledged.get());
            assertThat(own.restarts).isEmpty();
        }
    }

    @Test
    void shouldWriteBesideALargeValueAndItsUpload() {
        assertThat(countBesideLargeValues(1)).isLessThan(COMMIT.multipliedBy(2).plusMillis(5));
    }

    /** Each group announces its room in a command of its own, which takes two commits and is not overtaken. */
    @Test
    void shouldWaitForOneCommandAtMostBesideAStateThatGrows() {
        assertThat(countBesideLargeValues(10)).isLessThan(COMMIT.multipliedBy(4).plusMillis(5));
    }

    private Duration countBesideLargeValues(int keys) {
        List<SharedState> groups = new ArrayList<>();
        Pod pod = startWithSlowCommits(groups);
        CompletableFuture<Boolean> large = pod.begin(() -> {
            for (int i = 0; i < 10; i++) {
                pod.shared.map("m").put("k" + i % keys, String.valueOf(i).repeat(900_000));
            }
            return true;
        });
        Duration slowest = count(pod, groups);
        assertThat(pods.simulator.world().join(large)).isTrue();
        return slowest;
    }

    @Test
    void shouldKeepEachWriteWhenAStatementIsRepeatedWithOtherRows() {
        Pod pod = pods.start(1).get(0);
        List<SharedState> groups = join(pod);
        pods.database.loseAnswers(0.05);
        count(pod, groups);
        pods.killAll();
        pods.database.heal();

        Pod next = pods.begin();

        assertThat(join(next))
                .allMatch(group -> next.call(() -> group.counter("c").get()) == WRITES);
        assertThat(pods.restarts).isEmpty();
    }
}
