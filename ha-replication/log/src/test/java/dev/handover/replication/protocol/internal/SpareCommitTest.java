package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static dev.handover.replication.protocol.internal.SpareBench.D;
import static dev.handover.replication.protocol.internal.SpareBench.E;
import static dev.handover.replication.protocol.internal.SpareBench.FIVE;
import static dev.handover.replication.protocol.internal.SpareBench.THREE;
import static dev.handover.replication.protocol.internal.SpareBench.acknowledge;
import static dev.handover.replication.protocol.internal.SpareBench.commit;
import static dev.handover.replication.protocol.internal.SpareBench.elected;
import static dev.handover.replication.protocol.internal.SpareBench.leader;
import static dev.handover.replication.protocol.internal.SpareBench.member;
import static dev.handover.replication.protocol.internal.SpareBench.promise;
import static dev.handover.replication.protocol.internal.SpareBench.proposals;
import static dev.handover.replication.protocol.internal.SpareBench.spared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Commits, reads and pace with a spare member (R5, R6, R16, R24). The leader's barrier is at index 2. */
class SpareCommitTest {
    /** Starts a read, and returns the answer that confirms it. */
    private static Message.Ack read(CoreBench bench) {
        bench.forget();
        bench.step(new Event.Read(List.of(9L)));
        return new Message.Ack(6, 2, bench.sent(Message.Append.class).get(0).round());
    }

    @Test
    void shouldCommitWithWhicheverFollowerIsFaster() {
        CoreBench bench = leader(THREE);
        commit(bench);
        assertThat(bench.core.status().commitIndex()).as("on the leader alone").isEqualTo(2);
        bench.acknowledge(C);
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
        commit(bench, B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(4);
        assertThat(bench.core.status().heldByMembers()).isEqualTo(Map.of(A, 4L, B, 4L, C, 3L));
    }

    @Test
    void shouldNeverCommitWithoutItsOwnDisk() {
        CoreBench bench = leader(THREE);
        bench.propose("k");
        bench.acknowledge(B);
        bench.acknowledge(C);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        bench.persist();
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
    }

    @Test
    void shouldNeedAllButOneOfFiveAndNotAMajority() {
        CoreBench bench = leader(FIVE);
        commit(bench, B, E);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        bench.acknowledge(C);
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
    }

    @Test
    void shouldNeedBothOfTwo() {
        CoreBench bench = leader(spared(5, A, A, B));
        commit(bench);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        bench.acknowledge(B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
    }

    @Test
    void shouldNeedAllIfMinInSyncDoes() {
        CoreBench bench =
                leader(new Configuration(LINEAGE, 5, A, List.of(A, B, C), 3, 1, new UUID(9, 5), "test", 0, List.of(), 0)
                        .withSpare(1));
        commit(bench, B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        bench.acknowledge(C);
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
    }

    @Test
    void shouldNotCountALearnerForAMember() {
        CoreBench bench = leader(THREE);
        bench.connect(D);
        bench.receive(D, new Message.Join(6, LINEAGE, 2, 6, 1, true));
        commit(bench, D);
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
    }

    /** A member that lacks these entries may have a more recent tail, and would replace them. */
    @Test
    void shouldCommitEntriesOfEarlierLeadersOnlyWithItsBarrier() {
        CoreBench bench = elected(THREE, 1, 1, 1);
        bench.receive(C, promise(6, 1, 1));
        bench.persist();
        acknowledge(bench, C, 3);
        assertThat(bench.core.status().commitIndex()).isZero();
        acknowledge(bench, C, 4);
        assertThat(bench.core.status().commitIndex()).isEqualTo(4);
    }

    @Test
    void shouldNeedTheQuorumOfTheSmallerSetWhileARemovalIsInDoubt() {
        CoreBench bench = leader(THREE);
        bench.receive(C, new Message.Goodbye(6));
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B);
        commit(bench, C);
        assertThat(bench.core.status().commitIndex())
                .as("B may take over alone")
                .isEqualTo(2);

        Message.Ack answer = read(bench);
        bench.receive(C, answer);
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(B, answer);
        assertThat(bench.all(Effect.ReadReady.class)).hasSize(1);
        bench.acknowledge(B);
        assertThat(bench.core.status().commitIndex())
                .as("the store has not answered")
                .isEqualTo(3);
    }

    @Test
    void shouldNeedTheQuorumOfTheOldSetWhileAnAdmissionIsInDoubt() {
        CoreBench bench = leader(spared(5, A, A, B));
        bench.join(C, 2);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B, C);
        commit(bench, C);
        assertThat(bench.core.status().commitIndex())
                .as("B may take over alone")
                .isEqualTo(2);
        commit(bench, B);
        assertThat(bench.core.status().commitIndex()).as("without C").isEqualTo(4);
    }

    @Test
    void shouldConfirmAReadByTheFasterFollower() {
        CoreBench bench = leader(THREE);
        Message.Ack answer = read(bench);
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(C, answer);
        assertThat(bench.all(Effect.ReadReady.class)).containsExactly(new Effect.ReadReady(9, 2));
    }

    @Test
    void shouldConfirmAReadByAllButOneOfFive() {
        CoreBench bench = leader(FIVE);
        Message.Ack answer = read(bench);
        bench.receive(B, answer);
        bench.receive(E, answer);
        assertThat(bench.all(Effect.ReadReady.class)).isEmpty();
        bench.receive(D, answer);
        assertThat(bench.all(Effect.ReadReady.class)).hasSize(1);
    }

    @Test
    void shouldRemoveASilentSpareMemberWithoutHasteAndWithoutWaitingForIt() {
        CoreBench bench = leader(THREE);
        for (int millis = 40; millis <= 400; millis += 40) {
            bench.propose("k");
            bench.tick(40);
            bench.persist();
            bench.acknowledge(B);
            assertThat(bench.core.status().commitIndex())
                    .isEqualTo(bench.core.status().lastIndex());
            assertThat(proposals(bench)).as("after %d ms", millis).isEmpty();
        }
        bench.tick(1);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B);
        assertThat(bench.core.status().awaited()).isEmpty();
    }

    /** Returns after how many milliseconds of 1,000 commands wait for C, which gains this share; -1 if never. */
    private static int pacedAfter(int percent) {
        ProtocolOptions narrow = new ProtocolOptions(
                50 * MILLIS,
                500 * MILLIS,
                100 * MILLIS,
                2000 * MILLIS,
                1,
                1,
                false,
                200,
                200,
                1 << 26,
                1 << 24,
                1 << 23,
                4096,
                0,
                LeaseOptions.OFF);
        RecoveredReplica disk = new RecoveredReplica(LINEAGE, 5, 2, 1, List.of(new EpochStart(1, 1)), 0);
        CoreBench bench = leader(member(A, THREE, disk, narrow));
        for (int round = 1; round <= 25; round++) {
            bench.propose(Collections.nCopies(100, "k").toArray(String[]::new));
            if (bench.core.status().asksToWait()) {
                return 40 * round;
            }
            bench.persist();
            bench.acknowledge(B);
            acknowledge(bench, C, 2 + (long) percent * round);
            bench.tick(40);
        }
        return -1;
    }

    @Test
    void shouldSlowDownForASpareMemberThatFallsBehindSlowly() {
        assertThat(pacedAfter(70)).isBetween(500, 600);
    }

    @Test
    void shouldNotSlowDownForASpareMemberThatKeepsUpOrIsFarSlower() {
        assertThat(pacedAfter(100)).isNegative();
        assertThat(pacedAfter(30)).isNegative();
        assertThat(pacedAfter(0)).isNegative();
    }
}
