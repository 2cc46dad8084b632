package dev.handover.continuity.internal.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Clue.Cause;
import dev.handover.event.HaEvent;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ClueCollectorTest {
    @Test
    void shouldTakeTheCauseFromWhatALeaderHasSaidAboutItself() {
        UUID id = new UUID(1, 1);
        ReplicaId b = new ReplicaId(NodeId.of("b"), id);
        Instant at = Instant.EPOCH;
        Map.of(
                        "disk is slow: 1", Cause.DISK,
                        "process is slow: 1", Cause.PAUSE,
                        "network is slow: 1", Cause.CONNECTION,
                        "state machine stands still", Cause.FAULT)
                .forEach((complaint, cause) -> {
                    Configuration next = new Configuration(
                            id,
                            2,
                            b,
                            List.of(b),
                            1,
                            1,
                            id,
                            "transfer from a/0000abcd: the own " + complaint,
                            0,
                            List.of(),
                            0);
                    ClueCollector clues = new ClueCollector(b.node());
                    clues.happened(new HaEvent.ConfigurationChanged(at, b.node(), GroupId.of("g"), next), b.node());
                    assertThat(clues.between(at, at)).extracting(Clue::cause).containsExactly(cause);
                });
    }
}
