package dev.handover.simulation;

import static dev.handover.simulation.Bank.LARGE;
import static dev.handover.simulation.Bank.SMALL;
import static dev.handover.simulation.Bank.Trait.COUNTS_REJECTIONS;
import static dev.handover.simulation.Bank.Trait.HUGE_STATE;
import static dev.handover.simulation.Bank.Trait.LIMIT;
import static dev.handover.simulation.Bank.Trait.NEW_ANSWER;
import static dev.handover.simulation.Bank.Trait.NO_RECORDS;
import static dev.handover.simulation.Bank.Trait.RANDOM_ORDER;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.simulation.Bank.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a correct application pays for the comparison of replicas: time, uploads and alarms. */
@Tag(Tier.SLOW)
class RolloutCostTest {
    private static final Duration COMMIT = ofMillis(30);

    private final Bank bank = new Bank(1, Store.DISPOSABLE);

    @AfterEach
    void end() {
        bank.close();
    }

    // ---- records

    /** One commit is that of the record, which must not wait for a timer or for another command. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 15, 45, 200})
    void shouldWriteInTwoCommits(int pauseMillis) {
        Pod leader = twoBuildsThatWriteThrough().get(0);

        Duration write = median(() -> {
            bank.simulator.sleep(ofMillis(pauseMillis));
            return timeOf(leader.log.submit(new byte[] {SMALL}));
        });

        assertThat(write).isLessThan(COMMIT.multipliedBy(2).plusMillis(1));
    }

    @Test
    void shouldWriteInOneCommitWithoutRecords() {
        Pod leader = bank.start("a", "1", NO_RECORDS).ready();
        bank.delayStore(COMMIT, List.of());

        assertThat(median(() -> timeOf(leader.log.submit(new byte[] {SMALL})))).isLessThan(COMMIT.plusMillis(1));
    }

    /** If records had commits of their own, a command and its record would each wait for another one's commit. */
    @ParameterizedTest
    @ValueSource(ints = {2, 8, 100})
    void shouldShareTheCommitOfARecordWithTheNextBatch(int callers) {
        Pod leader = twoBuildsThatWriteThrough().get(0);
        int rounds = 30;
        CompletableFuture<?>[] loops = new CompletableFuture<?>[callers];
        for (int i = 0; i < callers; i++) {
            loops[i] = leader.log.submit(new byte[] {SMALL});
            for (int round = 1; round < rounds; round++) {
                loops[i] = loops[i].thenCompose(answer -> leader.log.submit(new byte[] {SMALL}));
            }
            bank.simulator.sleep(COMMIT.multipliedBy(2).dividedBy(callers).plusMillis(1));
        }

        assertThat(timeOf(CompletableFuture.allOf(loops)).dividedBy(rounds))
                .isLessThan(COMMIT.multipliedBy(5).dividedBy(2));
    }

    @Test
    void shouldReadAWriteOnAFollowerWithoutAFurtherCommit() {
        List<Pod> pods = twoBuildsThatWriteThrough();

        Duration read = median(() -> {
            timeOf(pods.get(0).log.submit(new byte[] {SMALL}));
            return timeOf(pods.get(1).read());
        });

        assertThat(read).isLessThan(ofMillis(5));
    }

    private List<Pod> twoBuildsThatWriteThrough() {
        List<Pod> pods =
                List.of(bank.start("a", "1").ready(), bank.start("b", "2").ready());
        bank.delayStore(COMMIT, List.of());
        pods.get(0).trickle(1);
        return pods;
    }

    private Duration timeOf(CompletableFuture<?> call) {
        long begunNanos = bank.simulator.nowNanos();
        bank.simulator.world().join(call);
        return Duration.ofNanos(bank.simulator.nowNanos() - begunNanos);
    }

    private static Duration median(Supplier<Duration> measurement) {
        List<Duration> times = new ArrayList<>();
        while (times.size() < 21) {
            times.add(measurement.get());
        }
        Collections.sort(times);
        return times.get(10);
    }

    // ---- transfers

    /** The transfer's own time-out is 2 s. */
    @ParameterizedTest
    @CsvSource({"1, 3500", "2, 3500", "2, 9000"})
    void shouldHoldCommandsOnlyBrieflyWhileTheStoreHasNotAnswered(String version, long stallMillis) {
        bank.settings = builder -> builder.writeThrough(false);
        Pod leader = bank.start("a", "1").ready();
        Pod heir = bank.start("b", version).ready();
        leader.trickle(1);
        bank.stallStore(ofMillis(stallMillis));
        CompletableFuture<?> unused = leader.log.transferTo(heir.node.id());
        bank.simulator.sleep(ofMillis(10));

        Duration write = timeOf(leader.log.submit(new byte[] {SMALL})).plusMillis(10);

        assertThat(write).isLessThan(ofMillis(600));
        bank.await("the heir leads", () -> heir.log.status().role() == Role.LEADER);
    }

    @Test
    void shouldNotCallOnLeaderOnAStoppingInstanceThatTakesOver() {
        bank.settings = builder -> builder.writeThrough(true);
        Pod leader = bank.start("a", "1").ready();
        Pod stopping = bank.start("c", "1").ready();
        stopping.beginStop(ofSeconds(30));
        bank.simulator.sleep(ofSeconds(1));
        leader.process.kill();
        bank.await("the stopping instance leads", () -> stopping.log.status().role() == Role.LEADER);
        stopping.trickle(1);

        assertThat(stopping.account.leaderships).isZero();
    }

    // ---- snapshots

    @Test
    void shouldUploadNoSnapshotWhenAnInstanceOfTheSameBuildJoins() {
        Pod first = besideAnArchivedSnapshot();
        long uploaded = bank.database.archivedBytes();

        Pod second = bank.start("b", "1", HUGE_STATE).ready();
        second.trickle(3);
        first.stop();
        second.stop();

        assertThat(bank.transcript.lines()).anyMatch(line -> line.matches(".* b .*restored the snapshot.*"));
        assertThat(bank.database.archivedBytes() - uploaded).isLessThan(Bank.HUGE_BYTES / 10);
        bank.start("c", "1", HUGE_STATE).ready().hasEverything();
    }

    /** The upload takes 25 s, and the stop gives each step 10 s without progress. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void shouldUploadTheSnapshotOfANewBuildOnce(int secondsAlone) {
        Pod next = asTheOnlyInstanceOfAStricterBuild();
        long uploaded = bank.database.archivedBytes();
        next.trickle(secondsAlone);

        next.stop();

        assertThat(bank.database.archivedBytes() - uploaded)
                .isBetween(Bank.HUGE_BYTES * 9L / 10, Bank.HUGE_BYTES * 11L / 10);
        bank.database.bandwidth(Long.MAX_VALUE);
        bank.start("c", "2", HUGE_STATE, LIMIT).ready().hasEverything();
    }

    @Test
    void shouldCloseTheGroupDuringALongOptionalUpload() {
        Pod next = asTheOnlyInstanceOfAStricterBuild();
        next.beginStop(Duration.ZERO);
        bank.simulator.sleep(ofSeconds(6));
        assertThat(next.process.isAlive()).as("the stop waits for the upload").isTrue();
        next.process.kill();
        bank.database.bandwidth(Long.MAX_VALUE);

        long begunNanos = bank.simulator.nowNanos();
        bank.start("c", "1", HUGE_STATE).ready().hasEverything();

        assertThat(Duration.ofNanos(bank.simulator.nowNanos() - begunNanos)).isLessThan(ofSeconds(1));
    }

    @Test
    void shouldEndAShortUploadBeforeTheNextInstanceContinues() {
        Pod next = asTheOnlyInstanceOfAStricterBuild();
        bank.database.bandwidth(Bank.HUGE_BYTES / 3);
        next.beginStop(Duration.ZERO);
        bank.simulator.sleep(ofMillis(200));

        bank.start("c", "2", HUGE_STATE, LIMIT).ready().hasEverything();
    }

    /** The group is idle, so the leader's periodic snapshot already has the requested index. */
    @Test
    void shouldPassARequestedSnapshotOnToAStricterSetting() {
        Pod lax = besideAnArchivedSnapshot();
        bank.simulator.sleep(ofSeconds(6));
        assertThat(lax.log.status().snapshots().index())
                .isEqualTo(lax.log.status().appliedIndex());
        lax.snapshot();
        bank.database.bandwidth(Bank.HUGE_BYTES / 25);
        Pod strict = bank.start("b", "1", HUGE_STATE, LIMIT).ready();
        lax.stop();

        strict.restart("1", HUGE_STATE, LIMIT).ready().hasEverything();
    }

    /** Returns a leader whose periodic snapshot is newer than that of the table, and includes a large amount. */
    private Pod besideAnArchivedSnapshot() {
        Pod earlier = bank.start("z", "1", HUGE_STATE).ready();
        earlier.book(SMALL);
        earlier.snapshot();
        earlier.stop();
        bank.settings = builder -> builder.snapshotInterval(ofSeconds(2));
        Pod first = bank.start("a", "1", HUGE_STATE).ready();
        first.book(LARGE);
        first.trickle(5);
        return first;
    }

    private Pod asTheOnlyInstanceOfAStricterBuild() {
        Pod old = besideAnArchivedSnapshot();
        bank.settings = builder -> {};
        Pod next = bank.start("b", "2", HUGE_STATE, LIMIT).ready();
        bank.database.bandwidth(Bank.HUGE_BYTES / 25);
        old.stop();
        return next;
    }

    // ---- alarms

    @Test
    void shouldOnlyWarnIfALoneInstanceEncodesItsAnswersInAnotherOrderAfterARestart() {
        Pod pod = bank.start("a", "1", RANDOM_ORDER).ready();
        for (int restarts = 0; restarts < 6; restarts++) {
            pod.trickle(1);
            pod = pod.restart("1", RANDOM_ORDER).ready();
        }

        assertThat(bank.hasFoundADifference()).isFalse();
        assertThat(warnings("with other bytes")).hasSizeBetween(1, 6);
    }

    @Test
    void shouldStillReportRunningReplicasOfOneBuildThatAnswerDifferently() {
        Pod leader = bank.start("a", "1").ready();
        bank.start("b", "1", NEW_ANSWER).ready();
        leader.trickle(2);

        assertThat(bank.hasFoundADifference()).isTrue();
    }

    @Test
    void shouldWarnOnceOfAStateMachineThatChangesItsStateAndThenRejects() {
        bank.start("a", "1", COUNTS_REJECTIONS).ready().trickle(20);

        assertThat(warnings("and then rejected")).singleElement().asString().contains("Bank$Account", "lost");
    }

    @Test
    void shouldWarnOfASeriesOfSuchRejectionsBetweenTwoCheckpoints() {
        Pod pod = bank.start("a", "1", COUNTS_REJECTIONS).ready();
        for (int amount : List.of(SMALL, -1, SMALL, -1)) {
            CompletableFuture<?> unused = pod.log.submit(new byte[] {(byte) amount});
        }
        pod.book(SMALL);

        assertThat(warnings("and then rejected")).hasSize(1);
    }

    @Test
    void shouldNotWarnOfRejectionsThatChangeNothing() {
        bank.start("a", "1").ready().trickle(20);

        assertThat(warnings("reject")).isEmpty();
    }

    private List<String> warnings(String text) {
        return bank.transcript.lines().stream()
                .filter(line -> line.contains(" WARN ") && line.contains(text))
                .toList();
    }
}
