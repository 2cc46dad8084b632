package dev.handover.continuity.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.TakeOverStep;
import dev.handover.internal.Environment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ColourOutagesTest implements ColourOutages.Listener {
    private static final GroupId GROUP = GroupId.of("orders");
    private static final NodeId BLUE = NodeId.of("blue");
    private static final NodeId GREEN = NodeId.of("green");
    private static final Duration SILENCE = Duration.ofHours(8);

    private final ColourOutages outages = new ColourOutages(Environment.SYSTEM, this);
    private final List<String> reported = new ArrayList<>();

    @Override
    public void began(String service, NodeId last, Duration silence) {
        reported.add(silence == null ? "unready" : "silent for " + silence.toHours() + " h");
    }

    @Override
    public void ended(String service) {
        reported.add("ended");
    }

    @BeforeEach
    void suspectBlue() {
        ReplicaId leader = new ReplicaId(BLUE, new UUID(0, 1));
        UUID id = new UUID(0, 2);
        Configuration first = new Configuration(id, 1, leader, List.of(leader), 1, 1, id, "created", 0, List.of(), 0);
        outages.accept(new HaEvent.ConfigurationChanged(Instant.EPOCH, GREEN, GROUP, first));
        outages.liveInstances("shop", GROUP::equals, Set.of(BLUE));
        step(TakeOverStep.SUSPECTED, 1);
    }

    private void step(TakeOverStep step, long epoch) {
        long now = Environment.SYSTEM.nanoTime();
        outages.accept(new HaEvent.TakeOver(
                Instant.EPOCH, GREEN, GROUP, step, epoch, now, "blue: its process is gone", SILENCE));
    }

    @Test
    void shouldForgetAFalseAlarm() {
        step(TakeOverStep.LOST, 1);

        outages.liveInstances("shop", GROUP::equals, Set.of());

        assertThat(reported).containsExactly("unready");
    }

    @Test
    void shouldCountTheSilenceIfAnotherCandidateHasWon() {
        step(TakeOverStep.LOST, 2);

        outages.liveInstances("shop", GROUP::equals, Set.of());

        assertThat(reported).containsExactly("silent for 8 h");
    }

    @Test
    void shouldEndTheOutageOfAServiceThatIsWithdrawn() {
        outages.liveInstances("shop", GROUP::equals, Set.of());
        assertThat(outages.whenReachable(GROUP)).isNotDone();

        outages.closed("shop");

        assertThat(outages.whenReachable(GROUP)).isDone();
        assertThat(reported).endsWith("ended");
    }
}
