package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.suspecting;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.VersionedConfiguration;
import org.junit.jupiter.api.Test;

/** When the leader admits a learner to the in-sync set (R8). */
class AdmissionToInSyncSetTest {
    private static final ProtocolOptions OPTIONS = ProtocolOptions.defaults();

    @Test
    void shouldAdmitOnlyWhoReachesTheEndInTime() { // R8: however few entries are missing
        CoreBench bench = CoreBench.leaderAlone(OPTIONS);
        bench.propose("2", "3");
        bench.persist();
        bench.forget();
        bench.join(B, 1);
        for (int millis = 0; millis < 600; millis += 50) { // large ones, over a slow link
            bench.tick(50);
            bench.receive(B, new Message.Ack(bench.core.status().epoch(), 2, 0));
        }
        bench.receive(B, new Message.Ack(bench.core.status().epoch(), 3, 0));
        bench.tick(5);
        assertThat(bench.all(Effect.CompareAndSet.class))
                .as("took 600 ms for it")
                .isEmpty();
        bench.receive(B, new Message.Ack(bench.core.status().epoch(), 3, 0));
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).containsExactly(A, B);
    }

    @Test
    void shouldAdmitNobodyBeforeItsOwnBarrierHasCommitted() { // R8
        CoreBench bench = suspecting();
        bench.connect(C);
        bench.grantCas();
        bench.persist();
        // the in-sync set is {B} alone, so the barrier is committed now; the same with C in sync and silent:
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);

        CoreBench waiting = CoreBench.member(B, configuration(1, A, A, B, C), 3);
        waiting.connect(C);
        waiting.step(new Event.PeerRefused(A.node()));
        waiting.grantCas();
        waiting.persist();
        assertThat(waiting.core.status().role()).isEqualTo(Role.RECONCILING);
        waiting.forget();
        ReplicaId learner = CoreBench.replica("d");
        waiting.connect(learner);
        waiting.receive(learner, new Message.Join(2, LINEAGE, 3, 1, FeatureLevels.NEWEST, false));
        waiting.receive(learner, new Message.Ack(2, 4, 0));
        waiting.tick(10);
        assertThat(waiting.all(Effect.CompareAndSet.class)).isEmpty();
        waiting.receive(C, new Message.Ack(2, 4, 0));
        waiting.receive(learner, new Message.Ack(2, 4, 0));
        assertThat(waiting.last(Effect.CompareAndSet.class).next().inSync()).contains(learner);
    }

    @Test
    void shouldNotBelieveALateGoodbyeOfAnEarlierProcess() { // R8; found by the simulator
        CoreBench bench = CoreBench.leaderAlone(OPTIONS);
        bench.connect(B);
        bench.receive(B, new Message.Join(1, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, false));
        bench.receive(B, new Message.Goodbye(bench.core.status().epoch()));
        bench.receive(
                B,
                new Message.Ack(bench.core.status().epoch(), bench.core.status().lastIndex(), 0));
        bench.tick(10);
        assertThat(bench.last(Effect.CompareAndSet.class).next().inSync()).contains(B);
    }

    @Test
    void shouldNotAdmitALearnerThatLacksWhatWasCommittedAMomentAgo() { // R8; found by the simulator, seed 505677
        CoreBench bench = CoreBench.leaderAlone(OPTIONS);
        bench.propose("2", "3");
        bench.persist();
        bench.join(B, 1); // has to reach 3 first
        bench.propose("4", "5");
        bench.persist();
        assertThat(bench.core.status().commitIndex()).isEqualTo(5);
        bench.receive(
                B,
                new Message.Ack(
                        bench.core.status().epoch(), 3, 0)); // counted from now on, so nothing commits without it
        bench.join(CoreBench.replica("d"), 5); // ready, so a proposal is under way and nobody else is counted
        Effect.CompareAndSet cas = bench.last(Effect.CompareAndSet.class);
        bench.join(C, 5);
        bench.propose("6");
        bench.persist();
        assertThat(bench.core.status().commitIndex()).isEqualTo(5);
        Configuration same = bench.core.status().configuration();
        bench.step(new Event.CasCompleted(
                cas.next().nonce(), new CasOutcome.Conflict(new VersionedConfiguration(same, 99))));
        bench.step(new Event.PeerDisconnected(NodeId.of("d")));
        bench.forget();
        bench.tick(600); // B has been waited for long enough: 6 is committed, and C has 5
        assertThat(bench.core.status().commitIndex()).isEqualTo(6);
        assertThat(bench.all(Effect.CompareAndSet.class)).isEmpty();
        bench.receive(C, new Message.Ack(bench.core.status().epoch(), 6, 0));
        Effect.CompareAndSet next = bench.last(Effect.CompareAndSet.class);
        assertThat(next.next().inSync()).containsExactly(A, C);
        assertThat(next.expectedVersion()).as("of the node as it is now").isEqualTo(99);
    }

    @Test
    void shouldExpandBelowMinInSyncAlthoughNothingCanCommitThere() { // R5, R8: else such a group would never come back
        CoreBench bench = CoreBench.leaderAlone(OPTIONS.withMinInSync(2));
        assertThat(bench.core.status().role()).isEqualTo(Role.RECONCILING);
        bench.propose("x");
        assertThat(bench.last(Effect.Rejected.class).reason()).isEqualTo(Effect.Rejection.TOO_FEW_IN_SYNC);
        bench.admit(B);
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
        bench.propose("x");
        assertThat(bench.all(Effect.Accepted.class)).hasSize(1);
    }
}
