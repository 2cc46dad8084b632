package dev.handover.takeover.bluegreen;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.CommandRejectedException;
import dev.handover.NodeId;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.replication.Command;
import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.TypedLog;
import dev.handover.replication.typed.TypedStateMachine;
import dev.handover.testkit.InMemoryCluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each colour has one command that the other cannot read. */
@Timeout(120)
class CommandVetoTest {
    private static final String BLUE = "node-1";
    private static final String GREEN = "node-2";

    private static final class Echo extends TypedStateMachine<String, String> {
        private final String colour;

        Echo(String colour) {
            super(
                    Codec.text(text -> text, text -> text.equals(colour) ? text : null),
                    Codec.text(text -> text, text -> text));
            this.colour = colour;
        }

        @Override
        public String apply(String command, Command entry) {
            return command;
        }

        @Override
        public String implementationVersion() {
            return colour;
        }
    }

    private final InMemoryCluster<Echo> cluster = InMemoryCluster.simulate(
            1, 2, List.of(new Echo("blue"), new Echo("green")).iterator()::next);
    private final BlueGreen blue = start(BLUE);
    private final BlueGreen green = start(GREEN);

    @AfterEach
    void close() {
        blue.close();
        green.close();
        cluster.nodes().forEach(cluster::kill); // a stopped replica is expected
        cluster.close();
    }

    @Test
    void shouldRefuseANewCommandUntilTheCommitAndThenCloseTheWayBack() throws Exception {
        assertRefused(GREEN);
        bake();
        assertRefused(GREEN);
        assertRefused(BLUE);

        green.approve(SwitchStep.COMMIT).get(30, SECONDS);
        cluster.await("the commit", () -> green.status().step() == SwitchStep.COMMITTED);
        cluster.await("the way back is open", () -> green.status().wayBack().isOpen());

        assertThat(submit(GREEN)).isEqualTo("green");
        cluster.await(
                "status names the stopped replica",
                () -> green.status().wayBack().obstacle().contains("has stopped"));
    }

    @Test
    void shouldLetNeitherAnUntriedColourNorItsShutdownBlockTheLiveOne() throws Exception {
        green.close();

        assertThat(submit(BLUE)).isEqualTo("blue");
    }

    @Test
    void shouldAbortASwitchToAVersionThatCannotReadTheLiveOne() throws Exception {
        cluster.await(
                "green can be switched to",
                () -> blue.check("green").get(30, SECONDS).isEmpty());
        blue.begin(SwitchPlan.to("green").withApprovalBefore(Duration.ofHours(1), SwitchStep.SWITCH))
                .get(30, SECONDS);
        cluster.await("green waits", () -> green.status().reason().contains("waits for an approval"));

        assertThat(submit(BLUE)).isEqualTo("blue");

        cluster.await("the switch ends", () -> blue.status().step() == SwitchStep.ABORTED);
    }

    @Test
    void shouldNotLetARejectedColourBlockTheLiveOne() throws Exception {
        bake();
        green.abort("wrong prices").get(30, SECONDS);
        cluster.await("the roll-back", () -> green.status().step() == SwitchStep.ROLLED_BACK);

        assertRefused(GREEN);
        assertThat(submit(BLUE)).isEqualTo("blue");
    }

    @Test
    void shouldKeepTheVetoOfTheWantedVersionWhileAnotherStandsIn() {
        SwitchRecord record = SwitchRecord.first(List.of(), "blue", NodeId.of(BLUE), new UUID(0, 1))
                .with(Versions.first("blue").wanting(Release.of("green", "2"), null));

        assertThat(CommandVeto.isHeld(record, "green", "2")).isTrue();
        assertThat(CommandVeto.isHeld(record, "green", "3")).isFalse();
    }

    private BlueGreen start(String node) {
        String colour = cluster.stateMachine(node).colour;
        BlueGreen started = BlueGreen.builder(cluster.node(node), "shop")
                .colour(colour)
                .version(colour)
                .analysis(ThresholdAnalysis.defaults().withMinRequests(0))
                .start();
        cluster.await(colour + " knows the live colour", () -> started.status().live() != null);
        return started;
    }

    private void bake() throws Exception {
        cluster.await(
                "green can be switched to",
                () -> green.check("green").get(30, SECONDS).isEmpty());
        green.begin(SwitchPlan.to("green")
                        .withBakeTime(Duration.ofSeconds(1))
                        .withApprovalBefore(Duration.ofMinutes(1), SwitchStep.COMMIT))
                .get(30, SECONDS);
        cluster.await("green bakes", () -> green.status().step() == SwitchStep.BAKE);
        assertThat(cluster.leader()).isEqualTo(GREEN);
    }

    private String submit(String node) throws Exception {
        Echo echo = cluster.stateMachine(node);
        return TypedLog.of(cluster.log(node), echo).submit(echo.colour).get(30, SECONDS);
    }

    private void assertRefused(String node) {
        assertThatThrownBy(() -> submit(node))
                .hasCauseInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("cannot read it");
    }
}
