package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.configuration;
import static dev.handover.replication.protocol.internal.CoreBench.entry;
import static dev.handover.replication.protocol.internal.CoreBench.leaderOfTwo;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** How a log is copied, acknowledged and committed (R1 to R5). */
class EpochsAndLogTest {
    private static final ProtocolOptions OPTIONS = ProtocolOptions.defaults();

    @Test
    void shouldMakeANewGroupAndLeadItAloneOnceTheBarrierIsDurable() {
        CoreBench bench = new CoreBench(A, RecoveredReplica.empty(), OPTIONS);
        bench.boot(null);
        Configuration made = bench.grantCas();
        assertThat(made.epoch()).isEqualTo(1);
        assertThat(made.inSync()).containsExactly(A);
        assertThat(bench.core.status().role()).isEqualTo(Role.RECONCILING);
        bench.persist();
        assertThat(bench.core.status().role()).isEqualTo(Role.LEADER);
        assertThat(bench.core.status().commitIndex()).isEqualTo(1);
    }

    @Test
    void shouldCommitOnlyWhatEveryInSyncReplicaHoldsDurably() { // R5
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.persist();
        long index = bench.core.status().lastIndex();
        assertThat(bench.core.status().commitIndex()).isLessThan(index);
        bench.receive(B, new Message.Ack(bench.core.status().epoch(), index, 0));
        assertThat(bench.core.status().commitIndex()).isEqualTo(index);
    }

    @Test
    void shouldTellACommitWithTheNextEntriesAndAloneOnlyWhenNoneCome() {
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.persist();
        long index = bench.core.status().lastIndex();
        bench.receive(B, new Message.Ack(bench.core.status().epoch(), index, 0));
        bench.forget();
        bench.tick(1);
        assertThat(bench.sent(Message.Append.class)).isEmpty();
        bench.propose("y");
        assertThat(bench.sent(Message.Append.class)).singleElement().satisfies(append -> {
            assertThat(append.entries()).hasSize(1);
            assertThat(append.commitIndex()).isEqualTo(index);
        });
        bench.persist();
        bench.receive(B, new Message.Ack(bench.core.status().epoch(), index + 1, 0));
        bench.forget();
        bench.tick(5);
        assertThat(bench.sent(Message.Append.class)).singleElement().satisfies(append -> {
            assertThat(append.entries()).isEmpty();
            assertThat(append.commitIndex()).isEqualTo(index + 1);
        });
    }

    @Test
    void shouldNotCountAnAcknowledgementOfAnotherEpochOrAnotherLog() { // R4
        CoreBench bench = leaderOfTwo(OPTIONS);
        bench.propose("x");
        bench.persist();
        long index = bench.core.status().lastIndex();
        long commit = bench.core.status().commitIndex();
        bench.receive(B, new Message.Ack(bench.core.status().epoch() - 1, index, 0));
        bench.receive(
                new ReplicaId(B.node(), new UUID(5, 5)),
                new Message.Ack(bench.core.status().epoch(), index, 0));
        assertThat(bench.core.status().commitIndex()).isEqualTo(commit);
    }

    @Test
    void shouldSendNothingInAnEpochBeforeTheEpochIsDurable() { // R2
        CoreBench bench = CoreBench.member(B, configuration(1, A, A, B), 3);
        bench.connect(A);
        bench.forget();
        bench.receive(A, append(5, 3, 1, 3, entry(4, 5)));
        assertThat(bench.sent(Message.Ack.class)).isEmpty();
        bench.persist();
        assertThat(bench.sent(Message.Ack.class)).contains(new Message.Ack(5, 4, 0));
    }

    @Test
    void shouldAnswerAnOlderEpochWithItsOwnAndTakeNothing() { // R2
        CoreBench bench = CoreBench.member(B, configuration(4, A, A, B), 3);
        bench.receive(C, append(3, 3, 1, 3, entry(4, 3)));
        assertThat(bench.sent(Message.Stale.class)).containsExactly(new Message.Stale(4));
        assertThat(bench.core.status().lastIndex()).isEqualTo(3);
    }

    @Test
    void shouldAcknowledgeTheLastOfSeveralWritesWithoutAnotherMessage() { // R4
        CoreBench bench = CoreBench.member(B, configuration(2, A, A, B), 3);
        bench.receive(A, append(2, 3, 1, 3, entry(4, 2)));
        bench.receive(A, append(2, 4, 2, 3, entry(5, 2)));
        List<Effect.Write> writes = bench.all(Effect.Write.class);
        bench.receive(A, append(2, 4, 2, 3, entry(5, 2))); // again: nothing new to write
        bench.forget();
        bench.step(new Event.Persisted(writes.get(writes.size() - 2).writeId()));
        bench.step(new Event.Persisted(writes.get(writes.size() - 1).writeId()));
        assertThat(bench.sent(Message.Ack.class))
                .as("no commit waits for a tick")
                .containsExactly(new Message.Ack(2, 4, 0), new Message.Ack(2, 5, 0));
        bench.tick(5);
        assertThat(bench.sent(Message.Ack.class)).hasSize(2);
    }

    @Test
    void shouldLetALargeOverlappingWriteWaitForTheNextAcknowledgementOrTick() { // R4
        CoreBench bench = CoreBench.member(B, configuration(2, A, A, B), 3);
        for (int index = 4; index <= 13; index++) {
            bench.receive(A, append(2, index - 1, index == 4 ? 1 : 2, 3, entry(index, 2)));
        }
        List<Effect.Write> writes = bench.all(Effect.Write.class);
        bench.forget();
        bench.step(new Event.Persisted(writes.get(writes.size() - 10).writeId()));
        bench.step(new Event.Persisted(writes.get(writes.size() - 1).writeId()));
        assertThat(bench.sent(Message.Ack.class)).containsExactly(new Message.Ack(2, 4, 0));
        bench.tick(5);
        assertThat(bench.sent(Message.Ack.class)).contains(new Message.Ack(2, 13, 0));
    }

    @Test
    void shouldAcknowledgeOnlyWhatMatchesTheLeadersLogAndNotItsOwnEnd() { // R4
        CoreBench bench = CoreBench.member(B, configuration(2, A, A, B), 7);
        bench.receive(A, append(2, 4, 1, 4));
        assertThat(bench.sent(Message.Ack.class)).containsExactly(new Message.Ack(2, 4, 0));
    }

    @Test
    void shouldCutAConflictingSuffixAndSayWhereTheLogsMayAgree() { // R3
        CoreBench bench = CoreBench.member(B, configuration(3, A, A, B), 7);
        bench.receive(A, append(3, 9, 2, 0));
        assertThat(bench.sent(Message.Mismatch.class)).containsExactly(new Message.Mismatch(3, 9, 7, 1, 0));
        bench.receive(A, append(3, 5, 1, 0, entry(6, 3)));
        assertThat(bench.last(Effect.TruncateLog.class).fromIndex()).isEqualTo(6);
        assertThat(bench.core.status().lastIndex()).isEqualTo(6);
    }

    @Test
    void shouldSayWhereTheLogsMayAgreeAsSoonAsTheEpochIsDurable() { // R2, R3
        CoreBench bench = CoreBench.member(B, configuration(1, A, A, B, C), 7);
        bench.receive(C, append(2, 8, 1, 0, entry(9, 2)));
        assertThat(bench.sent(Message.Mismatch.class)).isEmpty();
        bench.persist();
        assertThat(bench.sent(Message.Mismatch.class)).containsExactly(new Message.Mismatch(2, 8, 7, 1, 0));
        bench.forget();
        bench.receive(C, append(2, 7, 1, 0, entry(8, 1), entry(9, 2)));
        bench.persist();
        assertThat(bench.sent(Message.Mismatch.class)).isEmpty();
        assertThat(bench.sent(Message.Ack.class)).containsExactly(new Message.Ack(2, 9, 0));
    }

    @Test
    void shouldFaultRatherThanCutWhatIsCommitted() { // R3
        CoreBench bench = CoreBench.member(B, configuration(2, A, A, B), 7);
        bench.receive(A, append(2, 7, 1, 6));
        bench.receive(A, append(3, 4, 1, 0, entry(5, 3)));
        assertThat(bench.core.status().role()).isEqualTo(Role.FAULTED);
        assertThat(bench.last(Effect.Faulted.class).reason()).contains("cut the log at 5", "6 is committed");
    }
}
