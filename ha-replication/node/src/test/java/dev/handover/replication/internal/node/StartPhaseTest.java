package dev.handover.replication.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.TestEnvironment;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.replication.Simulated;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@Simulated
class StartPhaseTest {
    private final Environment environment = TestEnvironment.current();
    private final StartPhase phase = new StartPhase(environment);

    private void groupHas(Redundancy.Level level) {
        NodeId node = NodeId.of("a");
        Redundancy redundancy = new Redundancy(level, List.of(node), 1, List.of());
        phase.accept(new HaEvent.RedundancyChanged(environment.now(), node, GroupId.of("g"), redundancy, 1, "test"));
    }

    private long millisUntilOver() {
        long begun = environment.nanoTime();
        environment.join(phase.over());
        return TimeUnit.NANOSECONDS.toMillis(environment.nanoTime() - begun);
    }

    @Test
    void shouldEndASecondAfterAGroupAcceptsWrites() {
        phase.begin();
        groupHas(Redundancy.Level.LAST_COPY);

        assertThat(millisUntilOver()).isBetween(990L, 1100L);
    }

    @Test
    void shouldEndAfterFiveSecondsWithoutSuchAGroup() {
        phase.begin();
        groupHas(Redundancy.Level.REFUSING);

        assertThat(millisUntilOver()).isBetween(4990L, 5100L);
    }
}
