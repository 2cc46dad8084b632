package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.leaderOfTwo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When the leader removes a member of the in-sync set, or gives way itself (R6, R7). */
class RemovalFromInSyncSetTest {
    private static final ProtocolOptions OPTIONS = ProtocolOptions.defaults();

    @Test
    void shouldRemoveADeadFollowerAndCommitOnlyAfterTheStoreConfirmed() { // R6, R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.persist();
        long index = bench.core.status().lastIndex();
        bench.step(new Event.PeerDisconnected(B.node()));
        bench.step(new Event.PeerRefused(B.node()));
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A);
        bench.persist();
        assertThat(bench.core.status().commitIndex())
                .as("in doubt: the old set is needed")
                .isLessThan(index);
        bench.grantCas();
        bench.persist();
        assertThat(bench.core.status().commitIndex()).isEqualTo(index);
    }

    @Test
    void shouldNotWaitAnotherTimeOutForTheSecondOfTwoFollowersLostTogether() { // R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        ReplicaId well = CoreBench.replica("d");
        bench.admit(C);
        bench.admit(well);
        bench.tick(100);
        bench.acknowledge(B);
        bench.tick(50);
        bench.acknowledge(C);
        bench.forget();
        for (int millis = 0; millis < 400; millis += 50) {
            bench.tick(50);
            bench.acknowledge(well);
        }
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A, C, well);
        bench.grantCas();
        bench.tick(20);
        bench.persist(); // the disk has taken 20 ms: so much more is given to C
        bench.forget();
        bench.tick(50);
        bench.acknowledge(well);
        bench.tick(50);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A, well);
    }

    @Test
    void shouldLetTheOthersTakeOverIfItLosesThemOneAfterTheOther() { // R7
        assertThat(untilSecondIsRemoved(false)).isBetween(1400L, 1450L);
    }

    @Test
    void shouldNotWaitForAFormerMemberThatHasEnded() { // R7
        assertThat(untilSecondIsRemoved(true)).isBetween(400L, 450L);
    }

    private static long untilSecondIsRemoved(boolean firstHasEnded) {
        CoreBench bench = CoreBench.leaderOfThree(OPTIONS);
        untilRemoved(bench, false, B);
        assertThat(bench.grantCas().inSync()).containsExactly(A, B);
        bench.persist();
        bench.step(new Event.PeerDisconnected(C.node()));
        if (firstHasEnded) {
            bench.step(new Event.PeerRefused(C.node()));
        }
        return untilRemoved(bench, false);
    }

    /**
     * R7: from the first tick without an answer of B and C on, in milliseconds, until the leader proposes an in-sync
     * set; {@code alive} answers.
     */
    private static long untilRemoved(CoreBench bench, boolean writesWait, ReplicaId... alive) {
        for (ReplicaId member : List.of(B, C)) {
            bench.acknowledge(member);
        }
        if (writesWait) {
            bench.propose("waits");
            bench.persist();
        }
        bench.forget();
        for (long millis = 10; millis < 5000; millis += 10) {
            bench.tick(10);
            for (ReplicaId member : alive) {
                bench.acknowledge(member);
            }
            if (!bench.all(Effect.ReadConfiguration.class).isEmpty()) {
                answerTheLook(bench);
            }
            if (!bench.all(Effect.CompareAndSet.class).isEmpty()) {
                return millis;
            }
        }
        throw new AssertionError("never");
    }

    @Test
    void shouldRemoveASilentMemberOfThreeAtOnceWhileWritesWait() { // R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.admit(C);
        assertThat(untilRemoved(bench, true, B)).isBetween(100L, 150L);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A, B);
    }

    @Test
    void shouldGiveAMemberItsTimeThatWasRemovedForSilenceBefore() { // R7: it may only be slow
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.admit(C);
        assertThat(untilRemoved(bench, true, B)).isBetween(100L, 150L);
        bench.grantCas();
        bench.persist();
        for (int millis = 0; millis < 1500; millis += 50) {
            bench.tick(50);
            bench.acknowledge(B);
            bench.acknowledge(C);
        }
        bench.admit(C);
        assertThat(untilRemoved(bench, true, B)).isBetween(400L, 420L);
    }

    @Test
    void shouldGiveASilentMemberOfThreeItsTimeWhileNothingWaits() { // R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.admit(C);
        assertThat(untilRemoved(bench, false, B)).isBetween(400L, 420L);
    }

    @Test
    void shouldNotTakeItsOwnPauseForTheSilenceOfAMember() { // R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.admit(C);
        bench.tick(10);
        bench.acknowledge(C);
        bench.propose("waits");
        bench.persist();
        bench.forget();
        bench.tick(150); // the process was paused
        bench.acknowledge(B);
        for (int millis = 0; millis < 250; millis += 10) { // R34: C now gets the whole 400 ms
            bench.tick(10);
            bench.acknowledge(B);
        }
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        bench.tick(10);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A, B);
    }

    @Test
    void shouldLetTheOthersGoOnFirstWhenItHearsNoneOfThem() { // R7: they take over within 500 ms
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.admit(C);
        assertThat(untilRemoved(bench, true)).isBetween(900L, 920L);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A);
    }

    @Test
    void shouldLetTheOthersGoOnFirstWhenNothingThatItSendsArrives() { // R7: they are heard, and come no further
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.admit(C);
        long durable = bench.core.status().lastIndex();
        bench.propose("does not arrive");
        bench.persist();
        bench.forget();
        for (long millis = 10; bench.all(Effect.CompareAndSet.class).isEmpty(); millis += 10) {
            assertThat(millis).isLessThan(1000);
            bench.tick(10);
            for (ReplicaId member : List.of(B, C)) {
                bench.receive(member, new Message.Ack(bench.core.status().epoch(), durable, 0));
            }
            if (millis < 890) {
                assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
            }
        }
    }

    /** Who hears nobody asks the store before it removes everybody. */
    private static void answerTheLook(CoreBench bench) {
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        assertThat(bench.all(Effect.ReadConfiguration.class)).hasSize(1);
        bench.step(new Event.ConfigurationRead(null));
        bench.tick(5);
    }

    @Test
    void shouldFallSilentRatherThanRemoveEverybodyWhenItHearsNeitherThemNorTheStore() { // R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.forget();
        for (int millis = 0; millis < 1_000; millis += 50) {
            bench.tick(50);
        }
        bench.forget();
        bench.tick(100);
        bench.tick(100);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        assertThat(bench.all(Effect.Send.class)).as("so that B takes over").isEmpty();

        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), 0));
        bench.tick(100);
        assertThat(bench.all(Effect.Send.class)).as("it hears B again").isNotEmpty();
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
    }

    @Test
    void shouldRemoveASilentMemberWithoutTheStoreWhenItHearsALearner() { // R7: then it is not the one that is deaf
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.join(C, 0);
        bench.forget();
        for (int millis = 0; millis <= 500; millis += 50) {
            bench.tick(50);
            bench.receive(C, new Message.Ack(bench.core.status().epoch(), 0, 0));
        }
        assertThat(bench.all(Effect.ReadConfiguration.class)).isEmpty();
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A);
    }

    @Test
    void shouldSpeakAgainWhenALearnerThatWasNotKnownIsHeard() { // R7
        CoreBench bench = leaderOfTwo(OPTIONS);
        for (int millis = 0; millis <= 1_100; millis += 50) {
            bench.tick(50);
        }
        bench.connect(C);
        bench.forget();
        bench.receive(C, new Message.Join(0, new UUID(0, 0), 0, 0, FeatureLevels.NEWEST, false));
        assertThat(bench.sent(Message.Append.class)).isNotEmpty();
    }

    @Test
    void shouldRemoveTheOnlyOtherAtOnceWhenItRefusesConnections() { // R7: a refusal was heard
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.step(new Event.PeerDisconnected(B.node()));
        bench.step(new Event.PeerRefused(B.node()));
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A);
    }

    /** What A proposes when its disk does nothing any more; B acknowledges all the time. */
    private static Configuration whenTheDiskStalls(int minInSync) {
        CoreBench bench = leaderOfTwo(OPTIONS.withMinInSync(minInSync));
        bench.propose("stalls");
        long last = bench.core.status().lastIndex();
        bench.forget();
        for (int millis = 0; millis <= 600; millis += 50) {
            bench.tick(50);
            bench.receive(B, new Message.Ack(bench.core.status().epoch(), last, 0));
        }
        return bench.last(Effect.CompareAndSet.class).next();
    }

    @Test
    void shouldGiveTheLeadershipAwayWhenItsOwnDiskStalls() { // R7
        Configuration next = whenTheDiskStalls(1);
        assertThat(next.leader()).isEqualTo(B);
        assertThat(next.inSync()).as("B need not wait for that disk").containsExactly(B);
    }

    @Test
    void shouldStayInSyncWhenItsOwnDiskStallsAndTooFewWouldBeLeft() { // R7
        Configuration next = whenTheDiskStalls(2);
        assertThat(next.leader()).isEqualTo(B);
        assertThat(next.inSync()).containsExactly(A, B);
    }

    @Test
    void shouldLetSomebodyWaitLongerEachTimeItIsRemoved() { // R7, R8: hysteresis
        CoreBench bench = leaderOfTwo(OPTIONS);
        assertThat(millisUntilBack(bench)).isBetween(900L, 1_100L);
        assertThat(millisUntilBack(bench)).isBetween(1_900L, 2_100L);
        assertThat(millisUntilBack(bench)).isBetween(3_900L, 4_100L);
        assertThat(millisUntilBack(bench)).isBetween(7_900L, 8_100L);
        assertThat(millisUntilBack(bench)).as("at most").isBetween(7_900L, 8_100L);
    }

    /** B falls silent, is removed, and answers from then on. */
    private static long millisUntilBack(CoreBench bench) {
        bench.forget();
        for (int millis = 0; millis <= 500; millis += 50) {
            bench.tick(50);
        }
        answerTheLook(bench);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A);
        bench.grantCas();
        bench.persist();
        bench.forget();
        long waited = 0;
        while (bench.all(Effect.CompareAndSet.class).isEmpty()) {
            bench.tick(50);
            waited += 50;
            bench.receive(
                    B,
                    new Message.Ack(
                            bench.core.status().epoch(), bench.core.status().lastIndex(), 0));
            assertThat(waited).isLessThan(20_000);
        }
        bench.grantCas();
        bench.persist();
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), 0));
        return waited;
    }
}
