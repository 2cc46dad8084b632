package dev.handover.replication.protocol.internal;

import static dev.handover.replication.protocol.internal.CoreBench.A;
import static dev.handover.replication.protocol.internal.CoreBench.B;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The pledge that a restarted member assumes (R32). */
class PledgesTest {
    private static final long PATIENCE = 1000;

    private long now;
    private final Pledges pledges = new Pledges(() -> now, (to, message) -> {});

    @BeforeEach
    void restart() {
        pledges.patience(PATIENCE);
        pledges.restarted(B, CoreBench.configuration(1, A, A, B), Set.of());
    }

    @Test
    void shouldOutlastARefusalOfALeaderThatThisProcessHasNeverHeard() {
        pledges.holderEnded(A.node());
        assertThat(pledges.haveEnded()).isFalse();

        now = PATIENCE;
        assertThat(pledges.haveEnded()).isTrue();
    }

    @Test
    void shouldEndWithAHolderThatHasConnectedAndRequestedNothing() {
        pledges.connected(A.node());
        assertThat(pledges.haveEnded()).isFalse();

        pledges.holderEnded(A.node());

        assertThat(pledges.haveEnded()).isTrue();
    }

    @Test
    void shouldEndWithAHolderThatWasConnectedBeforeTheConfigurationWasRead() {
        pledges.restarted(B, CoreBench.configuration(1, A, A, B), Set.of(A.node()));

        pledges.holderEnded(A.node());

        assertThat(pledges.haveEnded()).isTrue();
    }

    @Test
    void shouldEndWithItsHolderOnceThatHasRenewedIt() {
        pledges.received(A, new Message.LeaseRequest(1, 0, -PATIENCE), 1);

        pledges.holderEnded(A.node());

        assertThat(pledges.haveEnded()).isTrue();
    }
}
