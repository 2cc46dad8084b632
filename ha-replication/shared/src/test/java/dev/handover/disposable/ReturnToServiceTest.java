package dev.handover.disposable;

import static dev.handover.disposable.Pods.JOB;
import static dev.handover.disposable.Pods.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.GroupId;
import dev.handover.NotLeaderException;
import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.disposable.Pods.Pod;
import dev.handover.event.HaEvent;
import dev.handover.replication.Consistency;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.shared.SharedState;
import dev.handover.testkit.internal.database.SimulatedDatabase;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each wait of a disposable group ends in service, whatever its callers and single instances do meanwhile. */
@Tag(Tier.SLOW)
class ReturnToServiceTest {
    private static final GroupId SHARED = GroupId.of("shared");

    private Pods pods = new Pods();

    @AfterEach
    void end() {
        pods.close();
    }

    /** Leaves a value in the group {@code shared}, whose instances are killed. The next one has the long wait. */
    private void killAfterAWrite() {
        for (Pod old : pods.start(2)) {
            old.call(() -> SharedState.join(old.node).map("m").putIfAbsent("k", "v"));
        }
        pods.pass(2);
        pods.killAll();
    }

    @Test
    void shouldWaitInOneJoinForARestartWithALongLease() {
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(90));
        killAfterAWrite();
        pods.settings = builder -> {};
        Pod next = pods.begin();

        assertThat(next.call(() -> SharedState.join(next.node).map("m").get("k")))
                .isEqualTo("v");
    }

    @Test
    void shouldStayInTheGroupWhenAJoinTimesOut() {
        killAfterAWrite();
        Pod next = pods.begin();
        CompletableFuture<SharedState> first = next.begin(() -> SharedState.join(next.node));
        pods.pass(30);
        pods.database.freeze();

        assertThatThrownBy(() -> pods.simulator.world().join(first)).hasCauseInstanceOf(NotLeaderException.class);
        assertThat(next.node.groups()).contains(SHARED);

        pods.database.thaw();
        // D13: the next poll ends the outage, and members then have 10 s to object.
        assertThat(pods.timeOf(() -> pods.await(Duration.ofSeconds(13), "the restart", () -> next.serves(SHARED))))
                .isGreaterThanOrEqualTo(Duration.ofSeconds(10));
        assertThat(next.call(() -> SharedState.join(next.node).map("m").get("k")))
                .isEqualTo("v");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldRestartOnADatabaseThatKeepsStalling(long seed) {
        pods.close();
        pods = new Pods(seed);
        pods.writesThrough = seed != 1;
        pods.start(2).forEach(old -> old.process.kill());
        Pod next = pods.begin();
        var random = pods.simulator.newRandom();
        for (int round = 0; round < 9; round++) {
            pods.database.lock(StoreTable.NAME, any -> true);
            pods.simulator.sleep(Duration.ofMillis(random.nextInt(4100, 6000)));
            pods.database.unlock(StoreTable.NAME);
            pods.pass(6);
        }
        assertThat(next.serves(STATE)).as("%s", pods).isTrue();
        assertThat(next.node.members()).hasSize(1);
    }

    @Test
    void shouldAnnounceARestartWhoseAnswerWasLostBeforeFurtherAttempts() {
        pods.writesThrough = false;
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(5));
        pods.start(2);
        pods.killAll();
        Pod next = pods.begin();
        pods.database.afterStatement(() -> {
            if (pods.stored(STATE).reason().startsWith("restarted")) {
                pods.database.afterStatement(() -> {});
                pods.database.lock(StoreTable.NAME, any -> true);
                pods.database.loseAnswers(1);
            }
        });
        pods.await(Duration.ofSeconds(25), "the restart", () -> pods.stored(STATE)
                .reason()
                .startsWith("restarted"));
        pods.database.loseAnswers(0);
        pods.pass(15);
        assertThat(pods.restarts).isEmpty();

        pods.database.unlock(StoreTable.NAME);

        pods.awaitServing(next, Duration.ofSeconds(10));
        assertThat(pods.restarts).extracting(HaEvent::group).containsExactly(STATE);
    }

    @Test
    void shouldNotBeginTheWaitAgainWhenTheApplicationLeavesAndJoins() {
        killAfterAWrite();
        Pod next = pods.begin();
        for (int round = 0; round < 4; round++) {
            ReplicatedLog log = next.call(() -> next.node.join(SHARED, SharedState.stateMachine()));
            pods.pass(10);
            next.call(() -> {
                log.close();
                return true;
            });
        }
        next.call(() -> next.node.join(SHARED, SharedState.stateMachine()));

        pods.await(Duration.ofSeconds(16), "the restart", () -> next.serves(SHARED));
    }

    @Test
    void shouldReplaceALeaderThatAloneHasLostTheDatabaseBeforeItsLeaseEnds() {
        List<Pod> three = pods.start(3);
        pods.pass(20);
        Pod cut = three.get(0);
        assertThat(List.of(cut.status(STATE).role(), cut.status(JOB).role())).containsOnly(Role.LEADER);
        pods.database.cut(cut.process);

        for (int second = 0; second < 60; second++) {
            three.get(second % 3).put("k", "at " + second);
            pods.pass(1);
        }

        assertThat(List.of(cut.status(STATE).role(), cut.status(JOB).role())).containsOnly(Role.FOLLOWER);
        assertThat(cut.get("k")).isEqualTo("at 59");
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldKeepItsLeaderThroughAnOutageOfAll() {
        List<Pod> three = pods.start(3);
        pods.pass(20);
        long epoch = three.get(0).status(JOB).epoch();

        pods.database.stop();
        pods.pass(24);
        pods.database.start();
        pods.pass(40);

        assertThat(three.get(0).status(JOB).epoch()).isEqualTo(epoch);
    }

    @Test
    void shouldWriteOnWhileAFollowerStopsDuringAnOutage() {
        pods.writesThrough = false;
        List<Pod> three = pods.start(3);
        pods.pass(3);
        pods.database.stop();
        CompletableFuture<Boolean> stopped = three.get(2).beginStop();

        for (int second = 0; second < 17; second++) {
            three.get(1).put("k", "at " + second);
            pods.pass(1);
        }
        pods.database.start();

        pods.await(Duration.ofSeconds(4), "the stop", stopped::isDone);
        three.get(1).put("k", "without it");
    }

    @Test
    void shouldEndAFollowersStopWithinThePlatformsGracePeriod() {
        List<Pod> three = pods.start(3);
        pods.pass(3);
        pods.database.freeze();

        pods.await(Duration.ofSeconds(28), "the stop", three.get(2).beginStop()::isDone);
    }

    @Test
    void shouldEndAReadInTimeWhileAnotherCallerWaitsLongForTheLeader() {
        pods.settings = builder -> builder.storeLease(Duration.ofSeconds(5));
        Pod only = pods.start(1).get(0);
        ReplicatedLog log = only.node.log(STATE).orElseThrow();
        pods.database.freeze();
        pods.pass(6);
        only.call(() -> log.awaitLeader(Duration.ofDays(1)));
        pods.pass(1);

        CompletableFuture<?> read = only.call(() -> log.read(Consistency.LINEARIZABLE, () -> true));

        pods.await(Duration.ofSeconds(6), "the time-out", read::isCompletedExceptionally);
    }

    @Test
    void shouldNotLeadBesideTheLeaderAfterARestoreHasUndoneItsRemoval() {
        List<Pod> two = pods.start(2);
        Pod leader = two.get(0);
        Pod removed = two.get(1);
        pods.pass(3);
        SimulatedDatabase.Backup backup = pods.database.backup();
        pods.pass(7);
        removed.cutOff(List.of(leader));
        pods.pass(5);
        leader.put("k", "after the removal");
        pods.database.cut(leader.process);
        pods.database.restore(backup);
        pods.database.mend(removed.process);

        for (int round = 0; round < 3; round++) {
            assertThatThrownBy(() -> removed.get("k")).isInstanceOf(CompletionException.class);
        }
        pods.database.mend(leader.process);

        pods.await(Duration.ofSeconds(60), "the restart", () -> !pods.restarts.isEmpty());
        assertThat(pods.restarts).extracting(HaEvent::node).containsOnly(leader.node.id());
        assertThat(leader.get("k")).isEqualTo("after the removal");
    }

    private static boolean leads(Pod pod) {
        return pod.status(STATE).role() == Role.LEADER;
    }

    /** Returns a standby that is cut off from the members, and has just seen a restore undo their last write. */
    private Pod restoreBesideAStandby(List<Pod> members) {
        Pod standby = pods.start(1).get(0);
        members.get(0).put("k", "in the backup");
        pods.pass(12);
        assertThat(standby.status(STATE).role()).isEqualTo(Role.STANDBY);
        SimulatedDatabase.Backup backup = pods.database.backup();
        pods.pass(7);
        standby.cutOff(members);
        members.get(0).put("k", "after the backup");
        members.forEach(member -> pods.database.cut(member.process));
        pods.database.restore(backup);
        pods.database.mend(standby.process);
        return standby;
    }

    @Test
    void shouldWaitForTheMembersWhenAStandbyHasSeenARestore() {
        pods.settings = builder -> builder.quickRestart(true);
        List<Pod> members = pods.start(3);
        Pod standby = restoreBesideAStandby(members);

        pods.pass(20);
        assertThat(leads(standby)).isFalse();
        members.forEach(member -> pods.database.mend(member.process));

        pods.pass(60);
        assertThat(members.get(0).get("k")).isEqualTo("after the backup");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAnnounceTheLossWhenAStandbyContinuesFromARestoredDatabase(boolean quickRestart) {
        pods.settings = builder -> builder.quickRestart(quickRestart);
        List<Pod> members = pods.start(3);
        Pod standby = restoreBesideAStandby(members);
        members.forEach(member -> member.process.kill());

        pods.await(Duration.ofSeconds(70), "the restart", () -> leads(standby));

        assertThat(standby.get("k")).isEqualTo("in the backup");
        assertThat(pods.restarts)
                .filteredOn(restart -> restart.group().equals(STATE))
                .singleElement()
                .asString()
                .contains("the database was restored");
    }

    /** The restored table still lists the leader, which has not seen the restore. */
    @ParameterizedTest
    @ValueSource(ints = {14, 28, 40})
    void shouldAnnounceTheLossWhenAStandbyHasKnownALeaderWithoutTheDatabase(int seconds) {
        List<Pod> members = pods.start(3);
        Pod standby = pods.start(1).get(0);
        members.get(0).put("k", "in the backup");
        pods.pass(12);
        SimulatedDatabase.Backup backup = pods.database.backup();
        pods.pass(7);
        members.get(0).put("k", "after the backup");
        members.forEach(member -> pods.database.cut(member.process));
        pods.database.restore(backup);
        pods.database.mend(standby.process);
        pods.pass(seconds);
        members.forEach(member -> member.process.kill());

        pods.await(Duration.ofSeconds(70), "the restart", () -> leads(standby));

        assertThat(pods.restarts)
                .filteredOn(restart -> restart.group().equals(STATE))
                .singleElement()
                .asString()
                .contains("the database was restored");
    }

    @Test
    void shouldContinueQuicklyAgainWhenALeaderHasServedAfterARestore() {
        pods.settings = builder -> builder.quickRestart(true);
        List<Pod> members = pods.start(3);
        Pod standby = pods.start(1).get(0);
        SimulatedDatabase.Backup backup = pods.database.backup();
        pods.pass(7);
        pods.database.restore(backup);
        pods.pass(45);
        members.get(0).put("k", "after the restore");
        members.forEach(member -> member.process.kill());

        pods.await(Duration.ofSeconds(10), "the restart", () -> leads(standby));

        assertThat(standby.get("k")).isEqualTo("after the restore");
        assertThat(pods.restarts).isEmpty();
    }

    @Test
    void shouldServeOnAfterARestoreThatHasLostNoConfiguration() {
        List<Pod> three = pods.start(3);
        pods.pass(3);
        SimulatedDatabase.Backup backup = pods.database.backup();
        pods.pass(7);
        pods.database.restore(backup);

        for (int second = 0; second < 20; second++) {
            three.get(second % 3).put("k", "at " + second);
            pods.pass(1);
        }
        three.get(0).process.kill();

        assertThat(three.get(1).get("k")).isEqualTo("at 19");
        assertThat(pods.restarts).isEmpty();
    }
}
