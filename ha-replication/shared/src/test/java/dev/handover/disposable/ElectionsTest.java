package dev.handover.disposable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Role;
import dev.handover.Tier;
import dev.handover.disposable.Fleet.Instance;
import dev.handover.disposable.Fleet.Kind;
import dev.handover.leadership.Leadership;
import dev.handover.replication.HaNode;
import dev.handover.shared.SharedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An election never waits for a disk or for a node that is gone, and never has two leaders (E1 to E4). */
@Tag(Tier.SLOW)
class ElectionsTest {

    private Fleet fleet;

    @AfterEach
    void close() {
        fleet.close();
    }

    private void begin(Kind kind) {
        fleet = new Fleet(kind, Long.getLong("seed", 1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldContinueAtOnceOnANewInstanceAfterAllHaveStopped(Kind kind) {
        begin(kind);
        fleet.start(2).forEach(Instance::stop);

        fleet.start();

        fleet.leaderWithin(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldContinueAfterTheShortLeaseIfTheOnlyInstanceIsKilled(Kind kind) {
        begin(kind);
        Instance only = fleet.start(1).get(0);
        fleet.pass(1);
        only.kill();

        fleet.restart(only, false);

        fleet.leaderWithin(12);
    }

    @ParameterizedTest
    @EnumSource
    void shouldWaitForTheStoreLeaseOfInstancesThatAreCutOffTogether(Kind kind) {
        begin(kind);
        List<Instance> old = fleet.start(2);
        for (Instance one : old) {
            fleet.database.cut(one.process);
            fleet.network.cutOneWay(one.host, "pod-2");
            fleet.network.cutOneWay("pod-2", one.host);
        }

        Instance next = fleet.start();

        fleet.pass(20);
        assertThat(fleet.working()).containsExactly(old.get(0));
        fleet.await(Duration.ofSeconds(20), "the new instance leads", () -> next.working != null);
    }

    @ParameterizedTest
    @EnumSource
    void shouldContinueTheWaitOfInstancesThatWereKilledDuringIt(Kind kind) {
        begin(kind);
        List<Instance> old = fleet.start(2);
        for (Instance one : old) {
            fleet.database.cut(one.process);
            for (int later = 2; later < 9; later++) {
                fleet.network.cutOneWay(one.host, "pod-" + later);
                fleet.network.cutOneWay("pod-" + later, one.host);
            }
        }

        crashTwice();
        assertThat(fleet.working()).isEmpty();
        fleet.start();

        fleet.leaderWithin(12);
    }

    @Test
    void shouldContinueThatWaitWithVoters() {
        begin(Kind.OTHER_STORE_WITH_DISKS);
        fleet.voters = "pod-0=pod-0:7101,pod-1=pod-1:7101,pod-2=pod-2:7101";
        Stream.generate(fleet::start).limit(3).forEach(voter -> fleet.pass(1));
        List<Instance> old = fleet.start(2);
        fleet.pass(2);
        old.forEach(Instance::kill);

        crashTwice();
        fleet.start();

        fleet.leaderWithin(12);
    }

    /** Runs three instances for 16 s, and then three others. None of them may lead. */
    private void crashTwice() {
        for (int life = 0; life < 2; life++) {
            List<Instance> waiters = Stream.generate(fleet::start).limit(3).toList();
            fleet.pass(16);
            assertThat(waiters).allMatch(one -> one.working == null);
            waiters.forEach(Instance::kill);
        }
    }

    @Test
    void shouldKeepARunWhoseInstanceRegistersLastAfterAnOutageOfTheStore() {
        begin(Kind.OTHER_STORE);
        Instance leader = fleet.start(3).get(0);
        Leadership.Leading run = leader.working;
        fleet.database.stop();
        fleet.pass(20);

        Runnable registration = fleet.unlist(leader);
        fleet.database.start();
        fleet.pass(8);
        registration.run();
        fleet.pass(15);

        assertThat(leader.working).isSameAs(run);
    }

    @Test
    void shouldLetMembersObjectAfterAnOutageThatHasCoveredTheWait() {
        begin(Kind.DATABASE);
        List<Instance> old = fleet.start(2);
        for (Instance one : old) {
            fleet.database.cut(one.process);
            fleet.network.cutOneWay(one.host, "pod-2");
            fleet.network.cutOneWay("pod-2", one.host);
        }
        Instance waiter = fleet.start();
        fleet.pass(5);
        fleet.database.stop();
        fleet.pass(40);

        fleet.database.start();
        fleet.pass(3);
        old.forEach(one -> fleet.database.mend(one.process));
        fleet.pass(15);

        assertThat(waiter.working).isNull();
        assertThat(fleet.working()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldTakeBackAnInstanceThatHasMoreBarriersThanItsSuccessor(Kind kind) {
        begin(kind);
        List<Instance> first = fleet.start(3);
        first.get(0).stop();
        first.get(1).stop();
        Instance old = fleet.leaderWithin(2);
        fleet.pass(1);
        old.pause();
        Instance next = fleet.start();
        fleet.leaderWithin(14);

        old.resume();
        fleet.awaitInSync(old);
        next.stop();

        assertThat(fleet.leaderWithin(1)).isSameAs(old);
        old.stop();
        fleet.start();
        fleet.leaderWithin(1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepARunThroughAPauseOfTwoSeconds(Kind kind) {
        begin(kind);
        Instance leader = fleet.start(2).get(0);
        Leadership.Leading run = leader.working;

        leader.process.pause();
        fleet.pass(2);
        leader.process.resume();
        fleet.pass(15);

        assertThat(leader.working).isSameAs(run);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void shouldRemoveAMemberOnlyAfterAFifthOfItsPledge(int delayMillis) {
        begin(Kind.OTHER_STORE);
        fleet.network.delay("pod-0", "pod-1", Duration.ofMillis(delayMillis));
        List<Instance> pair = fleet.start(2);
        Instance leader = pair.get(0);
        fleet.pass(2);
        Leadership.Leading run = leader.working;
        long epoch = leader.status().epoch();

        pair.get(1).pause();
        fleet.pass(Duration.ofMillis(1500));
        assertThat(leader.status().epoch()).isEqualTo(epoch);

        fleet.pass(Duration.ofMillis(1500));
        assertThat(leader.status().configuration().inSync()).hasSize(1);
        fleet.pass(15);
        assertThat(leader.working).isSameAs(run);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldNotTransferToASilentMemberThatStillRests(int silent) {
        begin(Kind.OTHER_STORE);
        List<Instance> three = fleet.start(3);
        fleet.pass(2);
        long epoch = three.get(0).status().epoch();
        Instance heard = three.get(3 - silent);
        three.get(silent).pause();
        fleet.pass(1);

        three.get(0).begin(three.get(0).node::close);

        fleet.await(
                Duration.ofSeconds(1),
                "a transfer",
                () -> heard.status().configuration().epoch() > epoch);
        assertThat(heard.status().configuration().leader().node()).isEqualTo(heard.node.id());
        assertThat(fleet.leaderWithin(2)).isSameAs(heard);
    }

    @ParameterizedTest
    @EnumSource
    void shouldMoveAJobWhoseLeaderAloneHasLostTheStore(Kind kind) {
        begin(kind);
        List<Instance> pair = fleet.start(2);

        fleet.database.cut(pair.get(0).process);

        fleet.await(Duration.ofSeconds(35), "the other one leads", () -> pair.get(1).working != null);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepNoFilesForAnElection(Kind kind) throws IOException {
        begin(kind);
        Instance only = fleet.start(1).get(0);
        fleet.pass(5);

        try (Stream<Path> files = Files.walk(only.root)) {
            assertThat(files.map(Path::toString)).noneMatch(name -> name.contains(Fleet.JOB));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldContinueWithAHigherTokenWhenTheStoreIsRestored(Kind kind) {
        begin(kind);
        List<Instance> pods = fleet.start(3);
        var backup = fleet.database.backup();
        pods.get(0).stop();
        long token = fleet.leaderWithin(2).working.epoch();
        fleet.pass(3);

        fleet.database.restore(backup);

        fleet.await(Duration.ofSeconds(60), "a new term", () -> fleet.working().stream()
                .anyMatch(one -> one.working.epoch() > token + 1000));
        fleet.running().forEach(fleet::awaitInSync);
    }

    @Test
    void shouldNameBothRemediesForStateWithoutDisksOrDatabase() {
        begin(Kind.OTHER_STORE);
        HaNode node = fleet.start(1).get(0).node;

        assertThatThrownBy(() -> SharedState.join(node))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("handover.data-directory", "handover.store=database");
    }

    // ---- beside earlier releases

    @Test
    void shouldNeverReplaceALeaderWithoutALease() {
        begin(Kind.OTHER_STORE_WITH_DISKS);
        Instance old = fleet.startUnleased();
        fleet.leaderWithin(1);
        fleet.cutOff(old);

        Instance next = fleet.start();
        fleet.pass(120);

        assertThat(fleet.working()).containsExactly(old);
        assertThat(next.status().leaderless()).contains("earlier release", "ha-admin group forget billing");
    }

    @Test
    void shouldContinueOnAnyInstanceOnceTheLastEarlierOneHasLeft() {
        begin(Kind.OTHER_STORE_WITH_DISKS);
        Instance old = fleet.awaitInSync(fleet.startUnleased());
        Instance upgraded = fleet.awaitInSync(fleet.start());
        old.kill();
        fleet.leaderWithin(2);
        fleet.pass(1);
        upgraded.kill();

        fleet.start();

        fleet.leaderWithin(12);
    }

    @Test
    void shouldUseTheLogOfAnEarlierReleaseOnceMoreAndThenRemoveIt() throws IOException {
        begin(Kind.OTHER_STORE_WITH_DISKS);
        Instance old = fleet.awaitInSync(fleet.startUnleased());
        old.stop();

        Instance upgraded = fleet.restart(old, false);
        fleet.leaderWithin(1);
        fleet.pass(1);
        upgraded.call(upgraded.node::close);

        assertThat(Files.exists(upgraded.root.resolve(Fleet.JOB))).isFalse();
        upgraded.kill();
        fleet.start();
        fleet.leaderWithin(1);
    }

    @Test
    void shouldGoBackToAnEarlierReleaseWhoseLogIsOfAnEarlierBeginning() {
        begin(Kind.OTHER_STORE_WITH_DISKS);
        Instance old = fleet.awaitInSync(fleet.startUnleased());
        Instance upgraded = fleet.awaitInSync(fleet.start());
        old.stop();
        fleet.leaderWithin(2);
        upgraded.stop();
        Instance next = fleet.awaitInSync(fleet.start());

        Instance back = fleet.awaitInSync(fleet.restart(old, true));
        next.stop();

        assertThat(fleet.leaderWithin(2)).isSameAs(back);
    }

    // ---- random faults

    static Stream<Arguments> seeds() {
        long first = Long.getLong("elections.first", 1);
        return LongStream.range(first, first + Long.getLong("elections.seeds", 8))
                .mapToObj(seed -> Arguments.of(Kind.values()[(int) (seed % Kind.values().length)], seed));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldHaveAtMostOneLeaderAndGetOneAfterAnyFaults(Kind kind, long seed) {
        fleet = new Fleet(kind, seed);
        Random random = new Random(seed * 0x9e3779b97f4a7c15L);
        fleet.start(1 + random.nextInt(3));

        for (int step = 0; step < 12; step++) {
            disturb(random);
            fleet.pass(Duration.ofMillis(
                    random.nextInt(List.of(50, 3_000, 12_000, 40_000).get(random.nextInt(4)))));
        }
        heal();
        fleet.start();

        fleet.leaderWithin(60);
        fleet.await(Duration.ofSeconds(60), "all take part", () -> fleet.running().stream()
                .allMatch(one -> one.isInSync() || one.status().role() == Role.STANDBY));
    }

    private void disturb(Random random) {
        List<Instance> running = fleet.running();
        if (running.isEmpty()) {
            fleet.start();
            return;
        }
        Instance one = running.get(random.nextInt(running.size()));
        switch (random.nextInt(8)) {
            case 0 -> one.kill();
            case 1 -> {
                if (!one.isPaused) {
                    one.stop();
                }
            }
            case 2 -> one.pause();
            case 3 -> fleet.cutOff(one);
            case 4 -> fleet.database.cut(one.process);
            case 5 -> heal();
            default -> fleet.start();
        }
    }

    private void heal() {
        fleet.network.heal();
        fleet.running().forEach(one -> fleet.database.mend(one.process));
        fleet.running().stream().filter(one -> one.isPaused).forEach(Instance::resume);
    }
}
