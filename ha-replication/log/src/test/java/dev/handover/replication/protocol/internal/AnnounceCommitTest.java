package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A shell can have the commit index sent without waiting for a tick. */
class AnnounceCommitTest {
    @Test
    void shouldSendEachCommitOnceAndNothingBeforeIt() {
        CoreBench bench = CoreBench.leaderOfTwo(ProtocolOptions.defaults());
        bench.propose("x");
        bench.persist();
        assertThat(bench.core.step(new Event.AnnounceCommit())).isEmpty();
        bench.tick(2);

        bench.acknowledge(B);

        assertThat(bench.core.step(new Event.AnnounceCommit()))
                .singleElement()
                .isInstanceOfSatisfying(Effect.Send.class, send -> {
                    Message.Append append = (Message.Append) send.message();
                    assertThat(append.entries()).isEqualTo(List.of());
                    assertThat(append.commitIndex())
                            .isEqualTo(bench.core.status().lastIndex());
                });
        assertThat(bench.core.step(new Event.AnnounceCommit())).isEmpty();
    }

    @Test
    void shouldLeaveCommitsInQuickSuccessionToTheNextEntriesUnlessACallerWaits() {
        CoreBench bench = CoreBench.leaderOfTwo(ProtocolOptions.defaults());
        assertThat(commit(bench, false)).hasSize(1);
        assertThat(commit(bench, false)).isEmpty();
        assertThat(commit(bench, true)).hasSize(1);
        assertThat(commit(bench, false)).isEmpty();

        bench.forget();
        bench.tick(5);
        assertThat(bench.sent(Message.Append.class))
                .singleElement()
                .returns(bench.core.status().lastIndex(), Message.Append::commitIndex);
    }

    private static List<Effect> commit(CoreBench bench, boolean isAwaited) {
        bench.propose("x");
        if (isAwaited) {
            bench.core.step(new Event.AwaitedOn(B.node()));
        }
        bench.persist();
        bench.acknowledge(B);
        return bench.core.step(new Event.AnnounceCommit());
    }

    @Test
    void shouldAnswerTheReportOfACommitWithTheNextTickAndAHeartbeatAtOnce() {
        CoreBench bench = CoreBench.member(B, CoreBench.configuration(1, A, A, B), 1);
        bench.connect(A);
        bench.receive(A, CoreBench.append(1, 1, 1, 1, CoreBench.entry(2, 1)));
        bench.persist();
        bench.forget();

        bench.receive(A, CoreBench.append(1, 2, 1, 2));
        assertThat(bench.core.status().commitIndex()).isEqualTo(2);
        assertThat(bench.sent(Message.Ack.class)).isEmpty();
        bench.tick(5);
        bench.tick(5);
        assertThat(bench.sent(Message.Ack.class)).hasSize(1);

        bench.receive(A, CoreBench.append(1, 2, 1, 2));
        assertThat(bench.sent(Message.Ack.class)).hasSize(2);
    }

    @Test
    void shouldSendNothingOnAFollower() {
        assertThat(CoreBench.suspecting().core.step(new Event.AnnounceCommit())).isEmpty();
    }
}
