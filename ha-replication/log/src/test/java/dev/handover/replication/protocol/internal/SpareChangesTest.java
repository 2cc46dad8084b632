package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.MILLIS;
import static dev.handover.replication.protocol.internal.CoreBench.entry;
import static dev.handover.replication.protocol.internal.SpareBench.D;
import static dev.handover.replication.protocol.internal.SpareBench.E;
import static dev.handover.replication.protocol.internal.SpareBench.FIVE;
import static dev.handover.replication.protocol.internal.SpareBench.FOUR;
import static dev.handover.replication.protocol.internal.SpareBench.THREE;
import static dev.handover.replication.protocol.internal.SpareBench.acknowledge;
import static dev.handover.replication.protocol.internal.SpareBench.commit;
import static dev.handover.replication.protocol.internal.SpareBench.elected;
import static dev.handover.replication.protocol.internal.SpareBench.leader;
import static dev.handover.replication.protocol.internal.SpareBench.lose;
import static dev.handover.replication.protocol.internal.SpareBench.promise;
import static dev.handover.replication.protocol.internal.SpareBench.proposals;
import static dev.handover.replication.protocol.internal.SpareBench.spared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A leader's changes of the in-sync set with a spare member (R8, R27). The barrier of {@code leader} is at index 2. */
class SpareChangesTest {
    @Test
    void shouldRemoveAMemberOnlyWhenTheOtherHoldsWhatIsCommitted() {
        CoreBench bench = leader(THREE);
        commit(bench, C);
        lose(bench, C);
        assertThat(proposals(bench))
                .as("B would take over alone, without index 3")
                .isEmpty();
        bench.acknowledge(B);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B);
    }

    @Test
    void shouldRemoveOneOfFourOnlyWhenTwoOfTheRestHoldWhatIsCommitted() {
        CoreBench bench = leader(FOUR);
        commit(bench, C, D);
        lose(bench, D);
        assertThat(bench.grantCas().inSync()).as("B may still lack it").containsExactly(A, B, C);
        bench.persist();
        bench.forget();
        lose(bench, C);
        acknowledge(bench, B, 2);
        assertThat(proposals(bench)).isEmpty();
        acknowledge(bench, B, 3);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B);
    }

    @Test
    void shouldContinueAloneWhateverTheOthersHold() {
        CoreBench bench = leader(THREE);
        commit(bench, C);
        lose(bench, C);
        lose(bench, B);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A);
    }

    /** A new leader's commit index is 0, so it says nothing about what earlier leaders have committed. */
    @Test
    void shouldRemoveTheOldLeaderOnlyWhenTheOtherMemberHoldsTheBarrier() {
        CoreBench bench = elected(THREE, 1, 1, 1);
        bench.forget();
        bench.receive(C, promise(6, 1, 1));
        bench.persist();
        acknowledge(bench, C, 3);
        assertThat(proposals(bench)).isEmpty();
        acknowledge(bench, C, 4);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(B, C);
    }

    @Test
    void shouldContinueAloneAfterAPromiseOnceItsCopyIsDurable() {
        CoreBench bench = elected(THREE, 1);
        bench.forget();
        bench.receive(C, new Message.Promise(6, 2, 1, 0, 1, 1, List.of(entry(2, 1))));
        lose(bench, C);
        assertThat(proposals(bench)).isEmpty();
        bench.persist();
        assertThat(bench.grantCas().inSync()).containsExactly(B);
        bench.persist();
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
    }

    @Test
    void shouldLetTwoSurvivorsOfFiveShrinkBeforeAnythingIsCommitted() {
        CoreBench bench = elected(FIVE, 1);
        lose(bench, D);
        lose(bench, E);
        bench.receive(C, promise(6, 1, 1));
        bench.persist();
        bench.acknowledge(C);
        assertThat(bench.core.status().commitIndex()).isZero();
        assertThat(bench.grantCas().inSync()).containsExactly(B, C);
        bench.persist();
        bench.acknowledge(C);
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
    }

    /** Otherwise the commit index would stay ahead of the slower follower for ever. */
    @Test
    void shouldLetCommitsWaitForTheMembersThatRemainAfterAnOperatorsRemoval() {
        CoreBench bench = leader(THREE);
        commit(bench, C);
        bench.step(new Event.ChangeMembers(1, C.node(), true, 1000 * MILLIS));
        commit(bench, C);
        assertThat(proposals(bench)).isEmpty();
        assertThat(bench.core.status().commitIndex()).isEqualTo(3);
        acknowledge(bench, B, 3);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B);
    }

    @Test
    void shouldCommitWithoutTheSlowestAgainWhenTheChangeIsGivenUp() {
        CoreBench bench = leader(THREE);
        commit(bench, C);
        bench.step(new Event.ChangeMembers(1, C.node(), true, 20 * MILLIS));
        commit(bench, C);
        bench.tick(20);
        assertThat(bench.last(Effect.MembersChanged.class).outcome()).isEqualTo(Effect.MembersOutcome.REFUSED);
        bench.tick(100);
        assertThat(bench.core.status().commitIndex()).isEqualTo(4);
    }

    @Test
    void shouldAdmitAThirdMemberThatLacksCommittedEntriesWithoutWaitingForIt() {
        CoreBench bench = leader(spared(5, A, A, B));
        commit(bench, B);
        bench.join(C, 2);
        commit(bench, B);
        assertThat(bench.core.status().commitIndex()).isEqualTo(4);
        acknowledge(bench, C, 3);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B, C);
    }

    /** Of the spare member and the learner, one must hold everything: a new leader may ask only these two. */
    @Test
    void shouldAdmitAFourthMemberOnlyWhenThreeHoldWhatIsCommitted() {
        CoreBench bench = leader(THREE);
        commit(bench, C);
        bench.join(D, 2);
        commit(bench, C);
        acknowledge(bench, D, 3);
        assertThat(proposals(bench)).isEmpty();
        bench.acknowledge(B);
        assertThat(proposals(bench).get(0).inSync()).containsExactly(A, B, C, D);
    }
}
