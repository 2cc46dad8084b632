package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ReplicaId;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** How fast a leader without another copy goes (R24): events in, effects out. */
class PaceTest {
    /** More than a learner may lack that is counted in. */
    private static final int MANY = 10_000;

    /** A leads epoch 1 alone with many entries, and the others are connected. */
    private static CoreBench leaderAlone() {
        CoreBench bench = CoreBench.leaderAlone(ProtocolOptions.defaults());
        bench.connect(B);
        bench.connect(C);
        propose(bench, MANY);
        bench.persist();
        assertThat(bench.core.status().commitIndex()).isGreaterThan(MANY);
        bench.tick(500);
        bench.forget();
        return bench;
    }

    private static void propose(CoreBench bench, int count) {
        bench.propose(Collections.nCopies(count, "x").toArray(String[]::new));
    }

    /** It holds 100 entries, and then 150. */
    private static void joins(CoreBench bench, ReplicaId who, boolean learner) {
        bench.receive(who, new Message.Join(1, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, learner));
        holds(bench, who, 100);
        assertThat(bench.core.status().asksToWait()).isFalse();
        propose(bench, 400); // as fast as the leader goes when nothing waits
        bench.tick(250);
        assertThat(bench.core.status().asksToWait())
                .as("it is not known yet how fast they are")
                .isFalse();
        holds(bench, who, 150);
        bench.tick(250);
    }

    private static void holds(CoreBench bench, ReplicaId who, long index) {
        bench.receive(who, new Message.Ack(1, index, 0));
    }

    @Test
    void shouldGoHalfAsFastAsTheLearnerThatWouldBeTheOnlyOtherCopy() {
        CoreBench bench = leaderAlone();
        joins(bench, B, false);
        assertThat(bench.core.status().asksToWait())
                .as("nothing was appended since")
                .isFalse();
        propose(bench, 50);
        assertThat(bench.core.status().asksToWait()).isTrue();
        holds(bench, B, 249);
        assertThat(bench.core.status().asksToWait()).as("99 for 50").isTrue();
        holds(bench, B, 250);
        assertThat(bench.core.status().asksToWait()).as("100 for 50").isFalse();
        propose(bench, 1);
        assertThat(bench.core.status().asksToWait()).isTrue();
        holds(bench, B, 350);
        propose(bench, 1);
        bench.tick(5);
        assertThat(bench.all(Effect.Paced.class)).as("told once").containsExactly(new Effect.Paced(MANY + 451 - 249));
    }

    @Test
    void shouldAskNobodyToWaitForLongerThanAFailureTimeout() {
        CoreBench bench = leaderAlone();
        joins(bench, B, false);
        propose(bench, 1000);
        for (int i = 1; i < 50; i++) {
            bench.tick(10);
            holds(bench, B, 150 + i);
            assertThat(bench.core.status().asksToWait()).isTrue();
        }
        bench.tick(10);
        assertThat(bench.core.status().asksToWait()).isFalse();
        propose(bench, 1);
        assertThat(bench.core.status().asksToWait())
                .as("the next one waits again")
                .isTrue();
    }

    @Test
    void shouldNotWaitForWhoDoesNotComeNearer() {
        CoreBench bench = leaderAlone();
        joins(bench, B, false);
        for (int i = 0; i < 5; i++) {
            propose(bench, 1);
            assertThat(bench.core.status().asksToWait()).isTrue();
            bench.tick(49);
            holds(bench, B, 150); // it lives, and gains nothing
        }
        bench.tick(11);
        propose(bench, 1);
        assertThat(bench.core.status().asksToWait()).isFalse();
    }

    /** It would take the group down to its own speed. */
    @Test
    void shouldNotWaitForWhoIsFarSlowerThanTheLeader() {
        CoreBench bench = leaderAlone();
        joins(bench, B, false);
        holds(bench, B, 150); // it is heard all the time
        propose(bench, 1000);
        assertThat(bench.core.status().asksToWait()).isTrue();
        bench.tick(250);
        holds(bench, B, 150 + 400 / 16 - 1);
        bench.tick(250);
        assertThat(bench.core.status().asksToWait()).as("it has become slower").isFalse();
        for (int i = 1; i < 10; i++) {
            holds(bench, B, 174 + (i - 1) * (400 / 8 - 1));
            propose(bench, 400);
            assertThat(bench.core.status().asksToWait()).isFalse();
            bench.tick(250);
            holds(bench, B, 174 + i * (400 / 8 - 1));
            bench.tick(250);
        }
        holds(bench, B, 174 + 9 * (400 / 8 - 1));
        propose(bench, 400);
        bench.tick(250);
        holds(bench, B, 1000);
        bench.tick(250);
        propose(bench, 1);
        assertThat(bench.core.status().asksToWait()).as("it is well again").isTrue();
    }

    @Test
    void shouldNotWaitForALearnerByItsOwnSetting() {
        CoreBench bench = leaderAlone();
        joins(bench, B, true);
        propose(bench, 50);
        assertThat(bench.core.status().asksToWait()).isFalse();
    }

    @Test
    void shouldNotWaitForAThirdCopy() {
        CoreBench bench = leaderAlone();
        joins(bench, B, false);
        holds(bench, B, bench.core.status().lastIndex());
        bench.tick(10);
        holds(bench, B, bench.core.status().lastIndex());
        assertThat(bench.grantCas().inSync()).containsExactly(A, B);
        bench.persist();
        bench.receive(C, new Message.Join(2, bench.core.status().lineage(), 1, 1, FeatureLevels.NEWEST, false));
        for (int i = 1; i < 5; i++) {
            bench.receive(B, new Message.Ack(2, bench.core.status().lastIndex(), 0));
            bench.receive(C, new Message.Ack(2, 100L * i, 0));
            propose(bench, 50);
            assertThat(bench.core.status().asksToWait()).isFalse();
            bench.tick(250);
        }
    }
}
