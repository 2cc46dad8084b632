package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The limit of silence follows the delays that have proved harmless (R34), and the bytes in flight (R35). */
class SlowPeerTest {
    private FailureDetector detector = new FailureDetector(500 * MILLIS, 3000 * MILLIS);

    private CoreBench replica(ReplicaId self, RecoveredReplica recovered) {
        return new CoreBench(
                self,
                recovered,
                ProtocolOptions.defaults(),
                new ReplicaSetup(
                        500 * MILLIS,
                        false,
                        Durability.DISK,
                        SpareSetting.Wish.NEVER,
                        ReplicaLimit.NONE,
                        new PreferredMoves(),
                        false,
                        detector));
    }

    private CoreBench follower() {
        CoreBench bench = replica(
                B, new RecoveredReplica(CoreBench.LINEAGE, 1, 2, 1, List.of(new RecoveredReplica.EpochStart(1, 1)), 0));
        bench.boot(CoreBench.stored(CoreBench.configuration(1, A, A, B)));
        bench.persist();
        bench.connect(A);
        heartbeatAfter(bench, 0);
        return bench;
    }

    private CoreBench leaderOf(ReplicaId... followers) {
        CoreBench bench = replica(A, RecoveredReplica.empty());
        bench.boot(null);
        bench.grantCas();
        bench.persist();
        List.of(followers).forEach(bench::admit);
        return bench;
    }

    /** Returns a leader whose followers have just answered after 390 ms. */
    private CoreBench leaderOfSlow(ReplicaId... followers) {
        CoreBench bench = leaderOf(followers);
        pass(bench, 390);
        List.of(followers).forEach(bench::acknowledge);
        bench.forget();
        return bench;
    }

    private static void pass(CoreBench bench, int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            bench.tick(10);
        }
    }

    private static void heartbeatAfter(CoreBench bench, int millis) {
        pass(bench, millis);
        bench.receive(A, new Message.Append(1, 1, 1, List.of(), 1, 0));
    }

    /** Returns the last time in milliseconds at which the replica has neither suspected another nor asked the store. */
    private static long limit(CoreBench bench) {
        bench.forget();
        for (int millis = 0; millis < 10_000; millis += 10) {
            bench.tick(10);
            if (!bench.all(Effect.TakeOver.class).isEmpty()
                    || !bench.all(Effect.ReadConfiguration.class).isEmpty()) {
                return millis;
            }
        }
        throw new AssertionError("it waits for ever");
    }

    @Test
    void shouldKeepTheFailureTimeoutAfterAShortDelay() {
        CoreBench bench = follower();
        heartbeatAfter(bench, 120);

        assertThat(limit(bench)).isEqualTo(500);
    }

    @Test
    void shouldWaitLongerInAllGroupsForALeaderThatWasLateInOne() {
        CoreBench other = follower();
        heartbeatAfter(follower(), 250);

        assertThat(limit(other)).isEqualTo(1500);
    }

    @Test
    void shouldWaitLongerAfterItWasLateItself() {
        CoreBench bench = follower();
        bench.tick(300);

        assertThat(limit(bench)).isEqualTo(1900);
    }

    @Test
    void shouldStopAtTheCeiling() {
        CoreBench bench = follower();
        heartbeatAfter(bench, 450);
        heartbeatAfter(bench, 2900);

        assertThat(limit(bench)).isEqualTo(3000);
    }

    @Test
    void shouldReturnToTheFailureTimeout() {
        CoreBench bench = follower();
        heartbeatAfter(bench, 490);
        for (int millis = 0; millis < 30_000; millis += 50) {
            heartbeatAfter(bench, 50);
        }

        assertThat(limit(bench)).isEqualTo(500);
    }

    @Test
    void shouldKeepAFixedFailureTimeout() {
        detector = new FailureDetector(500 * MILLIS, 500 * MILLIS);
        CoreBench bench = follower();
        heartbeatAfter(bench, 450);

        assertThat(limit(bench)).isEqualTo(500);
    }

    @Test
    void shouldReplaceASlowLeaderAtOnceWhenItsPortRefuses() {
        CoreBench bench = follower();
        heartbeatAfter(bench, 450);

        bench.step(new Event.PeerDisconnected(A.node()));
        bench.step(new Event.PeerRefused(A.node()));

        assertThat(bench.last(Effect.CompareAndSet.class).next().leader()).isEqualTo(B);
    }

    @Test
    void shouldNotTakeOneFailedReplicaForASlowNode() {
        CoreBench failed = follower();
        CoreBench sound = follower();
        for (int millis = 0; millis < 550; millis += 50) {
            pass(failed, 50);
            heartbeatAfter(sound, 50);
        }

        assertThat(failed.last(Effect.CompareAndSet.class).next().leader()).isEqualTo(B);
    }

    @Test
    void shouldKeepASilentMemberLongerAfterItWasLateItself() {
        CoreBench bench = leaderOf(B);
        bench.tick(260);
        bench.acknowledge(B);

        assertThat(limit(bench)).isEqualTo(1400);
    }

    @Test
    void shouldRemoveASlowMemberBeforeTheLeadersTasksEnd() {
        assertThat(limit(leaderOfSlow(B))).isEqualTo(1400);
    }

    @Test
    void shouldRemoveASlowMemberBeforeItsShortPledgeEnds() {
        CoreBench bench = leaderOfSlow(B);
        bench.step(new Event.JobPatience(1000 * MILLIS));

        assertThat(limit(bench)).isEqualTo(500);
    }

    @Test
    void shouldKeepASilentMemberOnlyAsLongAsTheBytesInFlightExplain() {
        assertThat(limitBehind(100)).isEqualTo(400);
        assertThat(limitBehind(160)).isEqualTo(400);
        assertThat(limitBehind(401)).isEqualTo(800);
        assertThat(limitBehind(1000)).isEqualTo(1400);
        assertThat(limitBehind(16_000)).isEqualTo(1400);
    }

    private long limitBehind(int kilobytes) {
        detector = new FailureDetector(500 * MILLIS, 3000 * MILLIS);
        CoreBench bench = leaderOf(B);
        bench.propose("x".repeat(kilobytes * 1000));
        return limit(bench);
    }

    @Test
    void shouldNotWaitLongerForALeaderThatHasSentALongMessage() {
        CoreBench bench = follower();
        detector.carriesLongMessage(A.node(), 1_000_000, 0);

        assertThat(limit(bench)).isEqualTo(500);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(B);
    }

    @Test
    void shouldSendMoreAtOnceOnlyAfterAQuickAcknowledgement() {
        assertSentAfterAcknowledgement(10, 2);
        assertSentAfterAcknowledgement(200, 1);
    }

    private void assertSentAfterAcknowledgement(int millis, int messages) {
        detector = new FailureDetector(500 * MILLIS, 3000 * MILLIS);
        CoreBench bench = leaderOf(B);
        bench.propose("small");
        bench.acknowledge(B);
        long first = bench.core.status().lastIndex() + 1;
        for (int i = 0; i < 5; i++) {
            bench.propose("x".repeat(600_000));
        }
        pass(bench, millis);
        bench.forget();

        bench.receive(B, new Message.Ack(bench.core.status().epoch(), first, 0));

        assertThat(bench.sent(Message.Append.class))
                .filteredOn(append -> !append.entries().isEmpty())
                .hasSize(messages);
    }

    @Test
    void shouldLetSlowFollowersGoFirstWhenItIsCutOff() {
        long theirs = 2620;

        assertThat(limit(leaderOfSlow(B, C))).isEqualTo(theirs + 400);
    }

    /** The others may learn of the removal only when they try, and then wait for their own limit once more. */
    @Test
    void shouldLeaveSlowFollowersTheTimeToTakeOverIfItLosesThemOneAfterTheOther() { // R7
        CoreBench bench = leaderOfSlow(B, C);
        while (bench.all(Effect.CompareAndSet.class).isEmpty()) {
            bench.tick(10);
            bench.acknowledge(B);
        }
        assertThat(bench.grantCas().inSync()).containsExactly(A, B);
        bench.persist();
        bench.acknowledge(B);
        long ours = limit(bench);

        CoreBench follower = follower();
        heartbeatAfter(follower, 390);
        assertThat(ours).isEqualTo(2 * limit(follower) + 400);
    }

    @Test
    void shouldSendFewerHeartbeatsToASlowFollowerAndRestAfterItsLateAnswer() {
        CoreBench bench = leaderOfSlow(B);
        pass(bench, 900);

        bench.receive(
                B,
                new Message.Resting(
                        bench.core.status().epoch(), bench.core.status().lastIndex()));

        assertThat(bench.sent(Message.Append.class)).hasSize(6);
        assertThat(bench.sent(Message.Rest.class)).hasSize(6);
        assertThat(bench.core.status().rests()).isTrue();
    }
}
