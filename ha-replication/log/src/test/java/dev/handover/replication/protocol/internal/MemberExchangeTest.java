package dev.handover.replication.protocol.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.NodeId;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Times are in failure timeouts. */
class MemberExchangeTest {
    private static final NodeId D = NodeId.of("d");

    private final MemberExchange exchange = new MemberExchange();
    private long now;

    private long waitFor(NodeId standby) {
        exchange.choose(null, now, 1);
        long begin = now;
        for (exchange.choose(standby, now, 1); exchange.incoming() == null; exchange.choose(standby, now, 1)) {
            now++;
        }
        return now - begin;
    }

    @Test
    void shouldWaitLongerForEachAttemptWithTheSameNodeUntilThatIsForgotten() {
        assertThat(LongStream.range(0, 10).map(attempt -> waitFor(D)))
                .containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 640L, 1280L, 2560L, 2560L);
        assertThat(waitFor(NodeId.of("e"))).isEqualTo(10);
        now += 11_000;
        assertThat(waitFor(D)).isEqualTo(10);
    }
}
