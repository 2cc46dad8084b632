package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.leaderOfTwo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** When a linearizable read is confirmed (R16). */
class ReadConfirmationTest {
    private static final ProtocolOptions OPTIONS = ProtocolOptions.defaults();

    @Test
    void shouldConfirmAReadOnlyByAnswersToWhatWasSentAfterItCame() { // R16
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.forget();
        bench.step(new Event.Read(List.of(77L)));
        Message.Append asked = bench.sent(Message.Append.class).get(0);
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), asked.round() - 1));
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), asked.round()));
        assertThat(bench.last(Effect.ReadReady.class))
                .isEqualTo(new Effect.ReadReady(77, bench.core.status().commitIndex()));
    }

    @Test
    void shouldNeedEveryMemberWithoutASpareOne() { // R16
        CoreBench bench = CoreBench.leaderOfThree(OPTIONS);
        bench.step(new Event.Read(List.of(77L)));
        long round = bench.sent(Message.Append.class).get(0).round();
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), round));
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(
                C,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), round));
        assertThat(bench.all(Effect.ReadReady.class)).hasSize(1);
    }

    /** Nobody else will write or ask: all its clients wait for these reads. */
    @Test
    void shouldAnswerAReadAsSoonAsTheMemberThatItWaitedForIsRemoved() { // R7, R16; found by a soak
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.step(new Event.Read(List.of(77L)));
        bench.step(new Event.PeerDisconnected(B.node()));
        bench.step(new Event.PeerRefused(B.node()));
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.grantCas();
        bench.persist();
        assertThat(bench.last(Effect.ReadReady.class))
                .isEqualTo(new Effect.ReadReady(77, bench.core.status().commitIndex()));
    }

    @Test
    void shouldRefuseAReadThatCameBeforeItWasKnownThatTooFewAreInSync() { // R5, R16
        CoreBench bench = new CoreBench(A, RecoveredReplica.empty(), OPTIONS.withMinInSync(2));
        bench.boot(null);
        bench.grantCas();
        bench.step(new Event.Read(List.of(77L)));
        assertThat(bench.all(Effect.ReadFailed.class)).isEmpty();
        bench.persist();
        assertThat(bench.last(Effect.ReadFailed.class))
                .isEqualTo(new Effect.ReadFailed(77, Effect.Rejection.TOO_FEW_IN_SYNC));
    }

    @Test
    void shouldAnswerAReadThatCameWhileSomebodyWasProposedWhoIsNotAdmitted() { // R6, R16
        CoreBench bench = CoreBench.leaderAlone(OPTIONS);
        bench.join(B, bench.core.status().lastIndex());
        Effect.CompareAndSet asked = bench.last(Effect.CompareAndSet.class);
        assertThat(asked.next().inSync()).containsExactly(A, B);
        bench.step(new Event.Read(List.of(77L)));
        assertThat(bench.all(Effect.ReadReady.class))
                .as("B may be in sync already")
                .isEmpty();
        bench.step(new Event.PeerDisconnected(B.node()));
        VersionedConfiguration rewritten =
                new VersionedConfiguration(bench.core.status().configuration(), 99);
        bench.step(new Event.CasCompleted(asked.next().nonce(), new CasOutcome.Conflict(rewritten)));
        bench.tick(10);
        assertThat(bench.last(Effect.ReadReady.class))
                .isEqualTo(new Effect.ReadReady(77, bench.core.status().commitIndex()));
    }

    // ---- the follower that asks

    private static final Message.ReadIndexRequest CONFIRMING = Message.ReadIndexRequest.confirming(5);

    private static List<NodeId> asked(CoreBench bench) {
        return bench.all(Effect.Send.class).stream()
                .filter(send -> send.message() instanceof Message.Append)
                .map(Effect.Send::to)
                .toList();
    }

    private static void answer(CoreBench bench, ReplicaId from) {
        long round = bench.sent(Message.Append.class).get(0).round();
        bench.receive(
                from,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), round));
    }

    /** Lets all members answer one round, in this order. */
    private static CoreBench afterFirstRound(CoreBench bench, ReplicaId... order) {
        bench.forget();
        bench.step(new Event.Read(List.of(1L)));
        assertThat(asked(bench)).hasSize(order.length);
        for (ReplicaId member : order) {
            answer(bench, member);
        }
        bench.forget();
        return bench;
    }

    @Test
    void shouldAnswerAFollowerAtOnceIfBothAreAQuorum() { // R16
        for (CoreBench bench : List.of(
                afterFirstRound(leaderOfTwo(OPTIONS), B), afterFirstRound(SpareBench.leader(SpareBench.THREE), B, C))) {
            bench.receive(B, CONFIRMING);

            assertThat(bench.sent(Message.class))
                    .containsExactly(new Message.ReadIndexReply(
                            CONFIRMING.requestId(), bench.core.status().commitIndex()));
        }
    }

    @Test
    void shouldAskOnlyTheOtherMemberIfAllAreNeeded() { // R16
        CoreBench bench = afterFirstRound(CoreBench.leaderOfThree(OPTIONS), B, C);
        bench.receive(B, CONFIRMING);
        assertThat(asked(bench)).containsExactly(C.node());
        assertThat(bench.sent(Message.ReadIndexReply.class)).isEmpty();

        answer(bench, C);
        assertThat(bench.sent(Message.ReadIndexReply.class)).hasSize(1);
    }

    @Test
    void shouldNotCountAnOlderReleaseALearnerOrAnotherLogOfAMember() { // R16
        CoreBench bench = afterFirstRound(leaderOfTwo(OPTIONS), B);
        bench.receive(B, new Message.ReadIndexRequest(Long.MAX_VALUE));
        bench.receive(B, new Message.ReadIndexRequest(Long.MIN_VALUE));
        bench.receive(B, new Message.ReadIndexRequest(-1));
        bench.receive(C, CONFIRMING);
        bench.receive(new ReplicaId(B.node(), new UUID(1, 2)), CONFIRMING);

        assertThat(bench.sent(Message.ReadIndexReply.class)).isEmpty();
    }

    @Test
    void shouldNeedTheProposedMemberBesideTheOneThatAsks() { // R6, R16
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.join(C, bench.core.status().lastIndex());
        bench.acknowledge(C);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).contains(C);
        bench.receive(B, CONFIRMING);

        assertThat(bench.sent(Message.ReadIndexReply.class)).isEmpty();
    }

    @Test
    void shouldTellTheCommitIndexBeforeTheReadIndex() {
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.persist();
        bench.acknowledge(B);
        bench.forget();
        bench.receive(B, CONFIRMING);

        assertThat(bench.sent(Message.class).get(0))
                .isInstanceOfSatisfying(Message.Append.class, append -> assertThat(append.commitIndex())
                        .isEqualTo(bench.core.status().lastIndex()));
    }

    @Test
    void shouldConfirmOnlyToTheReplicaThatItHasHeardAsLeader() { // R16
        CoreBench bench = CoreBench.member(B, CoreBench.configuration(1, A, A, B), 3);
        bench.connect(A);
        bench.step(new Event.Read(List.of(1L)));
        bench.receive(A, CoreBench.append(1, 3, 1, 3));
        bench.step(new Event.Read(List.of(2L)));
        List<Message.ReadIndexRequest> requests = bench.sent(Message.ReadIndexRequest.class);
        assertThat(requests).extracting(Message.ReadIndexRequest::confirms).containsExactly(false, true);

        bench.receive(
                new ReplicaId(A.node(), new UUID(1, 2)),
                new Message.ReadIndexReply(requests.get(1).requestId(), 3));
        assertThat(bench.last(Effect.ReadFailed.class).readId()).isEqualTo(2);
    }

    // ---- whom the leader asks

    @Test
    void shouldAskTheFastestMemberAndTheOtherIfTheAnswerIsLate() {
        CoreBench bench = afterFirstRound(SpareBench.leader(SpareBench.THREE), C, B);
        bench.step(new Event.Read(List.of(2L)));
        assertThat(asked(bench)).containsExactly(C.node());

        bench.tick(5);
        assertThat(asked(bench)).contains(B.node());
        answer(bench, B);
        assertThat(bench.last(Effect.ReadReady.class).readId()).isEqualTo(2);

        bench.forget();
        bench.step(new Event.Read(List.of(3L)));
        assertThat(asked(bench)).containsExactly(B.node());
    }

    @Test
    void shouldAskAllMembersOncePerHeartbeatInterval() {
        CoreBench bench = afterFirstRound(SpareBench.leader(SpareBench.THREE), C, B);
        bench.tick(OPTIONS.heartbeatNanos() / CoreBench.MILLIS);

        afterFirstRound(bench, B, C).step(new Event.Read(List.of(2L)));
        assertThat(asked(bench)).containsExactly(B.node());
    }
}
