package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower commits what all members have acknowledged to it (R33). */
class DirectCommitTest {

    private static final long PERIOD = 400 * MILLIS;
    private static final ProtocolOptions OPTIONS =
            ProtocolOptions.defaults().withLeases(new LeaseOptions(PERIOD, 0.25, true));

    private static final long B_WAITS = 0b010;
    private static final long C_WAITS = 0b100;

    // ---- the follower

    /** Returns B of three in epoch 2, with a lease and the uncommitted entry 2. */
    private static CoreBench follower() {
        RecoveredReplica disk =
                new RecoveredReplica(LINEAGE, 2, 2, 1, List.of(new RecoveredReplica.EpochStart(1, 1)), 0);
        CoreBench bench = new CoreBench(B, disk, OPTIONS);
        bench.boot(CoreBench.stored(CoreBench.configuration(2, A, A, B, C).withLeaseNanos(PERIOD)));
        bench.receive(A, CoreBench.append(2, 1, 1, 1, CoreBench.entry(2, 2)));
        bench.receive(A, new Message.LeaseRequest(2, 0, PERIOD));
        long request = bench.sent(Message.LeaseWanted.class).get(0).requestId();
        bench.receive(A, new Message.LeaseLent(request, 100 * MILLIS));
        return bench;
    }

    @Test
    void shouldCommitOnlyWhenEveryMemberHoldsTheEntry() {
        for (int last = 0; last < 3; last++) {
            CoreBench bench = follower();
            List<Runnable> holders = List.of(
                    () -> bench.receive(A, new Message.Ack(2, 2, B_WAITS)),
                    bench::persist,
                    () -> bench.receive(C, new Message.Ack(2, 2, 0)));

            holders.get((last + 1) % 3).run();
            holders.get((last + 2) % 3).run();
            assertThat(bench.core.status().commitIndex()).isEqualTo(1);

            holders.get(last).run();
            assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        }
    }

    @Test
    void shouldCountNeitherAnotherEpochNorAnotherLog() {
        CoreBench bench = follower();
        bench.persist();
        bench.receive(A, new Message.Ack(2, 2, B_WAITS));

        bench.receive(C, new Message.Ack(1, 2, 0));
        bench.receive(C, new Message.Ack(3, 2, 0));
        bench.receive(new ReplicaId(C.node(), LINEAGE), new Message.Ack(2, 2, 0));

        assertThat(bench.core.status().commitIndex()).isEqualTo(1);
    }

    @Test
    void shouldNotCommitAfterItsLease() {
        CoreBench bench = follower();
        bench.persist();
        bench.receive(A, new Message.Ack(2, 2, B_WAITS));

        bench.tick(100);
        bench.receive(C, new Message.Ack(2, 2, 0));

        assertThat(bench.core.status().commitIndex()).isEqualTo(1);
    }

    @Test
    void shouldSendOneCopyOfItsAcknowledgementToAFollowerThatWaits() {
        CoreBench bench = follower();

        bench.receive(A, new Message.Ack(2, 2, C_WAITS));
        bench.persist();
        bench.persist();

        assertThat(bench.all(Effect.Send.class))
                .filteredOn(send -> send.to().equals(C.node()))
                .containsExactly(new Effect.Send(C.node(), new Message.Ack(2, 2, 0)));
    }

    // ---- the leader

    /** Returns A of two, which has lent B a lease. */
    private static CoreBench leader() {
        CoreBench bench = CoreBench.leaderOfTwo(OPTIONS);
        bench.forget();
        bench.tick(60);
        Message.LeaseRequest request = bench.sent(Message.LeaseRequest.class).get(0);
        bench.receive(B, new Message.LeaseGranted(request.epoch(), request.sentNanos()));
        bench.receive(B, new Message.LeaseWanted(request.epoch(), request.sentNanos(), 7));
        bench.forget();
        return bench;
    }

    /** Appends an entry for B, and returns whether B may commit it. */
    private static boolean releases(CoreBench bench) {
        bench.propose("x");
        bench.persist();
        bench.step(new Event.AcknowledgeTo(List.of(B.node())));
        return bench.sent(Message.Ack.class)
                .contains(new Message.Ack(
                        bench.core.status().epoch(), bench.core.status().lastIndex(), B_WAITS));
    }

    @Test
    void shouldAnswerNoKindOfReadBeforeWhatAFollowerMayHaveCommitted() {
        CoreBench bench = leader();
        assertThat(releases(bench)).isTrue();
        long index = bench.core.status().lastIndex();

        bench.step(new Event.ReadLeased(List.of(1L)));
        bench.step(new Event.Read(List.of(2L)));
        bench.receive(C, new Message.ReadIndexRequest(3));
        bench.receive(B, new Message.Ack(bench.core.status().epoch(), index - 1, 1));
        assertThat(bench.all(Effect.ReadLeased.class)).isEmpty();
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        assertThat(bench.sent(Message.ReadIndexReply.class)).isEmpty();

        bench.acknowledge(B);
        assertThat(bench.last(Effect.ReadLeased.class).index()).isEqualTo(index);
        assertThat(bench.last(Effect.ReadReady.class).index()).isEqualTo(index);
        assertThat(bench.sent(Message.ReadIndexReply.class)).containsExactly(new Message.ReadIndexReply(3, index));
    }

    @Test
    void shouldFailSuchAReadWithTheLeadership() {
        CoreBench bench = leader();
        assertThat(releases(bench)).isTrue();
        bench.step(new Event.ReadLeased(List.of(1L)));

        bench.receive(B, CoreBench.append(bench.core.status().epoch() + 1, 0, 0, 0));

        assertThat(bench.last(Effect.ReadFailed.class).readId()).isEqualTo(1);
    }

    @Test
    void shouldAdmitOnlyALearnerThatHoldsWhatAFollowerMayHaveCommitted() {
        CoreBench bench = leader();
        long committed = bench.core.status().commitIndex();
        assertThat(releases(bench)).isTrue();

        bench.join(C, committed);
        bench.receive(C, new Message.Ack(bench.core.status().epoch(), committed, 0));
        assertThat(bench.sent(Message.LeaseRecall.class))
                .as("precedes a proposal")
                .isEmpty();

        bench.acknowledge(C);
        assertThat(bench.sent(Message.LeaseRecall.class)).isNotEmpty();
        assertThat(releases(bench)).as("while the admission is in doubt").isFalse();
    }

    @Test
    void shouldTakeTheLongWayWithoutTheStoreLease() {
        CoreBench bench = leader();
        new CoreSettings(bench.core).needsStoreLease();

        assertThat(releases(bench)).isFalse();
    }

    /** D5: the next replica would continue without that entry, and report no loss. */
    @Test
    void shouldNotCloseTheGroupBeforeWhatAFollowerMayHaveCommitted() {
        CoreBench bench = leader();
        assertThat(releases(bench)).isTrue();

        bench.tick(PERIOD / MILLIS);

        assertThat(bench.core.status().servedIndex())
                .isEqualTo(bench.core.status().commitIndex() + 1);
    }
}
