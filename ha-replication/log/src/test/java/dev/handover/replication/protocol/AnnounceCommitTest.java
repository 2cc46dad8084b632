package dev.handover.replication.protocol;

import static dev.handover.replication.protocol.CoreBench.A;
import static dev.handover.replication.protocol.CoreBench.B;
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
        assertThat(bench.core.announceCommit()).isEmpty();

        bench.acknowledge(B);

        assertThat(bench.core.announceCommit()).singleElement().isInstanceOfSatisfying(Effect.Send.class, send -> {
            Message.Append append = (Message.Append) send.message();
            assertThat(append.entries()).isEqualTo(List.of());
            assertThat(append.commitIndex()).isEqualTo(bench.core.lastIndex());
        });
        assertThat(bench.core.announceCommit()).isEmpty();
    }

    @Test
    void shouldAnswerTheReportOfACommitWithTheNextTickAndAHeartbeatAtOnce() {
        CoreBench bench = CoreBench.member(B, CoreBench.configuration(1, A, A, B), 1);
        bench.connect(A);
        bench.receive(A, CoreBench.append(1, 1, 1, 1, CoreBench.entry(2, 1)));
        bench.persist();
        bench.forget();

        bench.receive(A, CoreBench.append(1, 2, 1, 2));
        assertThat(bench.core.commitIndex()).isEqualTo(2);
        assertThat(bench.sent(Message.Ack.class)).isEmpty();
        bench.tick(5);
        bench.tick(5);
        assertThat(bench.sent(Message.Ack.class)).hasSize(1);

        bench.receive(A, CoreBench.append(1, 2, 1, 2));
        assertThat(bench.sent(Message.Ack.class)).hasSize(2);
    }

    @Test
    void shouldSendNothingOnAFollower() {
        assertThat(CoreBench.suspecting().core.announceCommit()).isEmpty();
    }
}
