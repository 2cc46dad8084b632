package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** E2 and E3. The replicas A to C have ids without a tag, as those of earlier releases have. */
class ElectionTest {

    private static final ReplicaId IN_MEMORY = new ReplicaId(NodeId.of("m"), ElectionIds.tagged(new UUID(1, 2)));

    private static CoreBench replica(ReplicaId self, Configuration found) {
        ReplicaSetup setup = new ReplicaSetup(
                Long.MAX_VALUE,
                false,
                Durability.ARCHIVE,
                SpareSetting.Wish.NEVER,
                ReplicaLimit.NONE,
                new PreferredMoves(),
                true,
                null);
        CoreBench bench = new CoreBench(self, RecoveredReplica.empty(), ProtocolOptions.defaults(), setup);
        bench.boot(found == null ? null : stored(found));
        bench.persist();
        return bench;
    }

    /** Returns the proposal of B when the leader of this configuration has ended. */
    private static Configuration failoverFrom(Configuration base) {
        CoreBench bench = replica(B, base);
        bench.connect(C);
        bench.step(new Event.PeerRefused(base.leader().node()));
        bench.tick(1000);
        bench.tick(1000);
        return bench.last(Effect.CompareAndSet.class).next();
    }

    private static LogEntry barrier(long index, long epoch) {
        return LogEntry.barrier(index, epoch, 1);
    }

    @Test
    void shouldRecordTheLeaseInANewElection() {
        assertThat(replica(A, null).grantCas()).matches(ElectionIds::isLeased);
    }

    @Test
    void shouldRecordItInAFailoverFromALeaderWithALease() {
        assertThat(failoverFrom(configuration(1, IN_MEMORY, IN_MEMORY, B))).matches(ElectionIds::isLeased);
    }

    @Test
    void shouldNotRecordItWhileAnEarlierLeaderWithoutOneMayStillServe() {
        assertThat(ElectionIds.isLeased(failoverFrom(configuration(1, A, A, B))))
                .isFalse();
    }

    @Test
    void shouldNotRecordItWithASpareMemberOrForATargetThatMayHaveNone() {
        Configuration base = configuration(1, IN_MEMORY, IN_MEMORY, B, C);

        assertThat(ElectionIds.isLeasedAfter(base, B, B)).isTrue();
        assertThat(ElectionIds.isLeasedAfter(base.withSpare(1), B, B)).isFalse();
        assertThat(ElectionIds.isLeasedAfter(base, B, IN_MEMORY)).isFalse();
    }

    @Test
    void shouldRecordItOnceTheSuccessorOfSuchALeaderServes() {
        int level = 2; // so that there is no other reason for a proposal
        CoreBench bench = replica(
                B, new Configuration(LINEAGE, 1, A, List.of(A, B), 1, level, new UUID(9, 1), "test", 0, List.of(), 0));
        bench.step(new Event.PeerRefused(A.node()));
        bench.grantCas();
        bench.step(new Event.StoreConfirmed(LINEAGE, 0, 30_000 * MILLIS, 0, Long.MAX_VALUE, 0));
        bench.persist();
        bench.tick(5);

        Configuration next = bench.last(Effect.CompareAndSet.class).next();
        assertThat(next).matches(ElectionIds::isLeased);
        assertThat(next.reason()).isEqualTo("the leader has a store lease");
    }

    @Test
    void shouldReplaceCommittedBarriersByThoseOfALeaderThatBeganWithoutThem() {
        CoreBench bench = replica(B, configuration(2, A, A, B));
        bench.receive(A, append(2, 0, 0, 2, barrier(1, 1), barrier(2, 2)));
        bench.persist();
        bench.forget();

        bench.receive(C, append(9, 0, 0, 1, barrier(1, 9)));
        bench.persist();

        assertThat(bench.all(Effect.Faulted.class)).isEmpty();
        assertThat(bench.last(Effect.Apply.class).entries())
                .extracting(LogEntry::epoch)
                .containsExactly(9L);
        assertThat(bench.sent(Message.Ack.class)).contains(new Message.Ack(9, 1, 0));
    }
}
