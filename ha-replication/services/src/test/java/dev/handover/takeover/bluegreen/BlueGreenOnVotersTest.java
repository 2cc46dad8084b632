package dev.handover.takeover.bluegreen;

import static dev.handover.replication.VotingNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.replication.VotingNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A switch without another service. The voters belong to no colour, because they outlive both. */
@Timeout(120)
@Simulated
class BlueGreenOnVotersTest {
    private static final GroupId GROUP = GroupId.of("orders");

    @Test
    void shouldSwitchAndEndTheOldColour() throws Exception {
        Path directory = SimulatedTests.directory();
        List<BlueGreen> instances = new ArrayList<>();
        try (VotingNodes nodes = new VotingNodes(directory)) {
            nodes.startVoters(builder -> {});
            for (String colour : List.of("blue", "green")) {
                HaNode node = nodes.start(colour, builder -> {});
                ReplicatedLog log = node.join(GROUP, command -> command.payload());
                log.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                instances.add(BlueGreen.builder(node, "shop")
                        .colour(colour)
                        .version(colour + "-1")
                        .groups(log)
                        .analysis(ThresholdAnalysis.defaults().withMinRequests(0))
                        .tick(Duration.ofMillis(10))
                        .start());
            }
            BlueGreen blue = instances.get(0);
            Await.until(
                    "blue is live and sees green",
                    () -> blue.isLive()
                            && blue.check("green").get(20, TimeUnit.SECONDS).isEmpty());

            SwitchResult result = blue.switchTo(SwitchPlan.to("green").withBakeTime(Duration.ofMillis(100)))
                    .get(60, TimeUnit.SECONDS);
            assertThat(result.outcome()).as(result.reason()).isEqualTo(SwitchStep.COMMITTED);
            assertThat(result.live()).isEqualTo("green");

            nodes.crash("blue");
            ReplicatedLog left = nodes.node("green").log(GROUP).orElseThrow();
            assertThat(left.submit(new byte[] {1}).get(20, TimeUnit.SECONDS)).containsExactly(1);
        } finally {
            instances.forEach(BlueGreen::close);
        }
    }
}
