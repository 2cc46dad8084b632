package dev.handover.replication.protocol;

import static dev.handover.replication.protocol.CoreBench.A;
import static dev.handover.replication.protocol.CoreBench.B;
import static dev.handover.replication.protocol.CoreBench.C;
import static dev.handover.replication.protocol.CoreBench.leaderOfTwo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import java.util.List;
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
        bench.receive(B, new Message.Ack(bench.core.epoch(), bench.core.lastIndex(), asked.round() - 1));
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(B, new Message.Ack(bench.core.epoch(), bench.core.lastIndex(), asked.round()));
        assertThat(bench.last(Effect.ReadReady.class)).isEqualTo(new Effect.ReadReady(77, bench.core.commitIndex()));
    }

    @Test
    void shouldNeedEveryMemberWithoutASpareOne() { // R16
        CoreBench bench = CoreBench.leaderOfThree(OPTIONS);
        bench.step(new Event.Read(List.of(77L)));
        long round = bench.sent(Message.Append.class).get(0).round();
        bench.receive(B, new Message.Ack(bench.core.epoch(), bench.core.lastIndex(), round));
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(C, new Message.Ack(bench.core.epoch(), bench.core.lastIndex(), round));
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
        assertThat(bench.last(Effect.ReadReady.class)).isEqualTo(new Effect.ReadReady(77, bench.core.commitIndex()));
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
        bench.join(B, bench.core.lastIndex());
        Effect.CompareAndSet asked = bench.last(Effect.CompareAndSet.class);
        assertThat(asked.next().inSync()).containsExactly(A, B);
        bench.step(new Event.Read(List.of(77L)));
        assertThat(bench.all(Effect.ReadReady.class))
                .as("B may be in sync already")
                .isEmpty();
        bench.step(new Event.PeerDisconnected(B.node()));
        VersionedConfiguration rewritten = new VersionedConfiguration(bench.core.configuration(), 99);
        bench.step(new Event.CasCompleted(asked.next().nonce(), new CasOutcome.Conflict(rewritten)));
        bench.tick(10);
        assertThat(bench.last(Effect.ReadReady.class)).isEqualTo(new Effect.ReadReady(77, bench.core.commitIndex()));
    }
}
