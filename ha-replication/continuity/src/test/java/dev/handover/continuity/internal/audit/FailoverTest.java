package dev.handover.continuity.internal.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.continuity.Failure;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a record says about lost writes. */
class FailoverTest {
    @ParameterizedTest
    @CsvSource({"STORE_AWAY, fsync, writes may be lost", "STORE_AWAY, , 0 lost", "KILLED, fsync, 0 lost"})
    void shouldNotClaimThatAnOutageOfAnUnsafeDatabaseHasLostNothing(Failure failure, String setting, String loss) {
        NodeId node = NodeId.of("a");
        Failover.Measured measured = new Failover.Measured(null, null, 1, 0, 0);
        Failover observed = new Failover(
                failure, false, GroupId.of("orders"), node, node, 0, Instant.EPOCH, measured, "seen", node);

        Failover recorded = observed.withUnsafeSetting(setting);

        assertThat(recorded.loss()).isEqualTo(loss);
        assertThat(recorded.detail()).endsWith("seen");
        assertThat(recorded.covers(observed)).as("it is recorded only once").isTrue();
    }
}
