package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static dev.handover.replication.protocol.internal.CoreBench.C;
import static dev.handover.replication.protocol.internal.CoreBench.LINEAGE;
import static dev.handover.replication.protocol.internal.CoreBench.append;
import static dev.handover.replication.protocol.internal.CoreBench.entry;
import static dev.handover.replication.protocol.internal.CoreBench.stored;
import static dev.handover.replication.protocol.internal.SpareBench.FIVE;
import static dev.handover.replication.protocol.internal.SpareBench.THREE;
import static dev.handover.replication.protocol.internal.SpareBench.leader;
import static dev.handover.replication.protocol.internal.SpareBench.lose;
import static dev.handover.replication.protocol.internal.SpareBench.member;
import static dev.handover.replication.protocol.internal.SpareBench.promise;
import static dev.handover.replication.protocol.internal.SpareBench.spared;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Role;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a member does for a new leader that completes its log (R26). Here, B has replaced A in epoch 6. */
class PromisesTest {
    /** Returns C, whose log holds the entries 6 to 8 of epoch 1 after a snapshot. */
    private static CoreBench compacted() {
        RecoveredReplica disk = new RecoveredReplica(
                LINEAGE, 5, 2, 6, 8, List.of(new EpochStart(5, 1)), 0, new SnapshotPosition(5, 1, 0));
        return member(C, THREE, disk, ProtocolOptions.defaults());
    }

    private static boolean suspects(CoreBench bench) {
        return bench.all(Effect.TakeOver.class).stream().anyMatch(step -> step.step() == TakeOverStep.SUSPECTED);
    }

    @Test
    void shouldPromiseAsSoonAsTheEpochIsDurableAndNotBefore() {
        CoreBench bench = member(C, THREE, 1, 1);
        bench.receive(B, new Message.Prepare(6, 3, 1));
        assertThat(bench.last(Effect.WriteState.class).highestEpoch()).isEqualTo(6);
        assertThat(bench.sent(Message.Promise.class)).isEmpty();
        bench.persist();
        assertThat(bench.sent(Message.Promise.class)).containsExactly(promise(6, 2, 1));
    }

    @Test
    void shouldNotHelpTheOldLeaderAfterItsPromise() {
        CoreBench bench = member(C, THREE, 1);
        bench.receive(B, new Message.Prepare(6, 1, 1));
        bench.persist();
        bench.receive(A, append(5, 1, 1, 1, entry(2, 5)));
        assertThat(bench.core.status().lastIndex()).isOne();
        assertThat(bench.sent(Message.Stale.class)).containsExactly(new Message.Stale(6));
    }

    @Test
    void shouldNotPromiseAnEpochThatWasOvertaken() {
        CoreBench bench = member(C, THREE, 1);
        bench.receive(B, new Message.Prepare(6, 1, 1));
        bench.step(new Event.ConfigurationSeen(stored(spared(7, A, A, B, C))));
        bench.persist();
        bench.receive(B, new Message.Prepare(6, 1, 1));
        assertThat(bench.sent(Message.Promise.class)).isEmpty();
        assertThat(bench.sent(Message.Stale.class)).containsExactly(new Message.Stale(7));
    }

    @Test
    void shouldSendWhatTheLeaderLacksFromItsDisk() {
        CoreBench bench = compacted();
        bench.receive(B, new Message.Prepare(6, 5, 1));
        bench.persist();
        Effect.Fetch fetch = bench.last(Effect.Fetch.class);
        assertThat(fetch.fromIndex()).isEqualTo(6);
        List<LogEntry> entries = List.of(entry(6, 1), entry(7, 1));
        bench.step(new Event.Fetched(fetch.fetchId(), entries));
        assertThat(bench.sent(Message.Promise.class)).containsExactly(new Message.Promise(6, 8, 1, 0, 5, 1, entries));
    }

    @Test
    void shouldReportThatWhatTheLeaderLacksIsCompacted() {
        CoreBench bench = compacted();
        bench.receive(B, new Message.Prepare(6, 4, 1));
        bench.persist();
        assertThat(bench.sent(Message.Promise.class))
                .containsExactly(new Message.Promise(6, 8, 1, 0, Message.Promise.COMPACTED, 0, List.of()));
    }

    @Test
    void shouldPromiseAgainAfterItHasLedWhileItsDiskWasRead() {
        CoreBench bench = member(C, THREE, 1, 1);
        bench.receive(B, new Message.Prepare(6, 1, 1));
        bench.persist();
        Effect.Fetch first = bench.last(Effect.Fetch.class);
        bench.step(new Event.ConfigurationSeen(stored(spared(7, C, A, B, C))));
        bench.step(new Event.Fetched(first.fetchId(), List.of(entry(2, 1))));
        bench.forget();

        bench.receive(B, new Message.Prepare(8, 1, 1));
        bench.persist();
        bench.step(new Event.Fetched(bench.last(Effect.Fetch.class).fetchId(), List.of(entry(2, 1))));
        assertThat(bench.sent(Message.Promise.class).get(0).entries()).hasSize(1);
    }

    /** The shell reuses that memory when the entries are applied, which may be before the promise is on the wire. */
    @Test
    void shouldNotSendPayloadsInTheMemoryThatItUsedAsLeader() {
        byte[] shared = {1, 2, 3};
        CoreBench bench = leader(THREE);
        bench.step(new Event.Propose(List.of(new InSharedMemory(shared))));
        bench.receive(B, new Message.Prepare(7, 2, 6));
        bench.persist();
        Arrays.fill(shared, (byte) 0);
        assertThat(bench.sent(Message.Promise.class).get(0).entries().get(0).payload())
                .containsExactly(1, 2, 3);
    }

    @Test
    void shouldKnowItsLeaderByTheQuestionBeforeItHasReadTheConfiguration() {
        CoreBench bench = member(C, FIVE, 1);
        bench.receive(B, new Message.Prepare(6, 1, 1));
        lose(bench, A);
        assertThat(suspects(bench)).as("A does not lead any more").isFalse();
        lose(bench, B);
        assertThat(suspects(bench)).isTrue();
    }

    @Test
    void shouldWaitForALeaderWhoseCopyAdvancesButNotForOneThatRepeatsItself() {
        CoreBench bench = member(C, THREE, 1);
        for (long index = 1; index <= 10; index++) {
            bench.receive(B, new Message.Prepare(6, index, 1));
            bench.persist();
            bench.tick(100);
        }
        assertThat(suspects(bench)).isFalse();
        for (int i = 0; i < 5; i++) {
            bench.receive(B, new Message.Prepare(6, 10, 1));
            bench.tick(100);
        }
        assertThat(suspects(bench)).isTrue();
    }

    @Test
    void shouldInstallASnapshotAsAMember() {
        CoreBench bench = member(C, THREE, 1);
        bench.receive(A, append(5, 1, 1, 1));
        bench.step(new Event.SnapshotReceived(new SnapshotPosition(40, 5, 0), LINEAGE));
        bench.persist();
        assertThat(bench.core.status().role()).isEqualTo(Role.FOLLOWER);
        assertThat(bench.sent(Message.Ack.class)).last().isEqualTo(new Message.Ack(5, 40, 0));
    }

    private static final class InSharedMemory extends PayloadMemory implements Proposed {
        private final byte[] bytes;

        InSharedMemory(byte[] bytes) {
            this.bytes = bytes;
        }

        @Override
        public byte[] bytes() {
            return bytes;
        }

        @Override
        public long tag() {
            return 1;
        }

        @Override
        public LogEntry.Kind kind() {
            return LogEntry.Kind.COMMAND;
        }

        @Override
        public long sessionId() {
            return 0;
        }

        @Override
        public long sequence() {
            return 0;
        }

        @Override
        public long answeredBelow() {
            return 0;
        }

        @Override
        public byte[] payload() {
            return bytes.clone();
        }

        @Override
        public PayloadMemory memory() {
            return this;
        }

        @Override
        public int payloadPlace() {
            return place(0, bytes.length);
        }
    }
}
