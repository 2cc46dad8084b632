package dev.handover.replication.protocol;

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
    void shouldSendNothingOnAFollower() {
        assertThat(CoreBench.suspecting().core.announceCommit()).isEmpty();
    }
}
