package dev.handover.takeover.bluegreen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.recovery.internal.FirstEpochs;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GenerationTest {
    @Test
    void shouldRaiseTheGenerationOnceAfterARestartOfAllInstances() {
        Instant now = Instant.parse("2027-01-04T08:00:00Z");
        long epoch = FirstEpochs.floor(now);
        SwitchRecord old = SwitchRecord.first(List.of(GroupId.of("g")), "blue", NodeId.of("a"), new UUID(0, 0));

        SwitchRecord raised = Conductor.afterRestart(old, epoch, now.plusSeconds(30));
        assertThat(raised.generation()).isEqualTo(epoch);
        assertThat(Conductor.afterRestart(raised, epoch + 5, now.plusSeconds(60)))
                .isNull();
        assertThat(Conductor.afterRestart(raised, epoch + 500, now.plusSeconds(86_400)))
                .isNull();
        assertThat(Conductor.afterRestart(old, 500, now)).isNull();
    }
}
