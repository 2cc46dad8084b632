package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.ops.OpsVerdict;
import dev.handover.ops.OpsVerdict.Problem;
import dev.handover.ops.OpsVerdict.State;
import dev.handover.ops.internal.verdict.Finding;
import dev.handover.ops.internal.verdict.FindingsPart;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.partition.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The words of the verdict in the failures that operators meet most. {@link TrueVerdictTest} checks their truth. */
class AbilitiesShownTest {
    private final Shop shop = new Shop(1);

    @AfterEach
    void close() {
        shop.close();
    }

    private void start(String... names) {
        List.of(names).forEach(name -> shop.start(name, null));
        shop.watch(15);
    }

    private void startColours() {
        shop.start("a", "blue");
        shop.start("b", "green");
        shop.watch(15);
    }

    private Map<String, Object> release(String name) {
        return shop.cluster.model(name).snapshot().overview().get("releases").get(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSayWhatGoesOnWithoutTheDatabaseAndForHowLong(boolean hasTraffic) {
        shop.hasTraffic = hasTraffic;
        start("a", "b");
        shop.cluster.database.stop();
        shop.watch(13);

        for (String name : shop.names()) {
            assertThat(shop.verdict(name).headline())
                    .matches("Down. The database does not answer. Writes fail. Reads and jobs continue for 1[4-7] s"
                            + " more. Both nodes are up.");
        }
        int left = Integer.parseInt(shop.verdict("b").summary().replaceAll("\\D", ""));
        shop.watch(left - 1);
        assertThat(shop.within(1, shop.read("b"))).as("a read before the end").isTrue();
        shop.watch(2);
        assertThat(shop.verdict("b").summary()).startsWith("No group serves.");
        assertThat(shop.within(3, shop.read("b"))).as("a read after the end").isFalse();
    }

    @Test
    void shouldNotPromiseJobsWhileAnIdleColourCanTakeThemOver() {
        startColours();
        shop.cluster.database.cut(shop.cluster.running.get("a").process());

        assertThat(shop.within(15, () -> shop.verdict("b").summary().contains("s more")))
                .isTrue();
        assertThat(shop.verdict("b").summary()).startsWith("Writes fail. Jobs may fail. Reads continue for");
    }

    @Test
    void shouldSayThatOnlyJobsEndOnNodesWithDisks() {
        shop.cluster.disposable = false;
        start("a", "b");
        shop.cluster.database.stop();
        shop.watch(13);

        assertThat(shop.verdict("b").summary()).matches("Jobs continue for 1. s more. Writes and reads work. .*");
        shop.watch(20);
        assertThat(shop.verdict("b").summary()).startsWith("Jobs fail. Writes and reads work.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "c"})
    void shouldNameTheHostOfALostInstanceUntilItIsReplaced(String lost) {
        start("a", "b", "c");
        shop.kill(lost);

        for (int seconds : List.of(5, 120)) {
            shop.watch(seconds);
            assertThat(shop.verdict("b").headline())
                    .isEqualTo("Warning. Instance vm-" + lost + " was lost. Both groups serve. 2 of 3 nodes are up.");
        }
        start("d");
        assertThat(shop.verdict("b").headline()).isEqualTo("Healthy. Both groups serve. All 3 nodes are up.");
    }

    @Test
    void shouldSayNothingOfASwitchWhilePartitionsMove() {
        start("a", "b", "c");
        shop.names().forEach(name -> shop.cluster
                .model(name)
                .partitions(Partitions.builder(shop.node(name), "items", 4)
                        .withoutState()
                        .start()));
        shop.watch(20);
        shop.kill("a");

        assertThat(shop.within(30, () -> shop.verdict("b").toString().contains("switch")))
                .isFalse();
    }

    @Test
    void shouldSayThatOneFailureStopsAServiceWhoseOtherColourIsRejected() {
        startColours();
        assertThat(shop.verdict("a").reason()).isEqualTo("One failure stops service shop.");
        BlueGreen blue = shop.colours.get("a");
        blue.begin(blue.plan("green")).join();
        shop.watch(5);
        blue.abort("enough").join();
        shop.watch(20);

        for (String name : shop.names()) {
            assertThat(shop.verdict(name).headline()).startsWith("Warning. One failure stops service shop.");
        }
        shop.start("c", "blue");
        shop.watch(15);
        assertThat(shop.verdict("b").state()).isEqualTo(State.HEALTHY);

        shop.kill("a");
        shop.kill("c");
        shop.watch(9);
        assertGone("2 was rejected");
        shop.cluster.model("b").perform("switch", "shop", "green", "shop").join();
        assertThat(shop.within(30, shop::takesTraffic)).isTrue();
    }

    @Test
    void shouldSayWhyAColourThatWasNeverLiveDoesNotStandIn() {
        startColours();
        shop.kill("a");
        shop.watch(2);
        assertThat(shop.verdict("b").summary()).startsWith("Jobs and traffic may fail.");
        shop.watch(16);

        assertGone("2 was never live");
    }

    @Test
    void shouldTellTheLastReleaseThatTheLiveColourIsGone() {
        startColours();
        shop.kill("a");
        shop.watch(30);

        String title = "The live colour of service shop is gone";
        HaNode green = shop.node("b");
        var facts = green.continuity().profiles().internals().knownFacts().orElseThrow();
        assertThat(FindingsPart.decode(facts.profiles().get(green.id())))
                .anyMatch(one ->
                        one.kind() == Finding.Kind.CRITICAL && one.subject().equals(title));
        assertThat(shop.verdict("b").problems()).extracting(Problem::title).containsOnlyOnce(title);
    }

    @Test
    void shouldKnowTheLeaseOfAGroupThatHasRestedForLong() {
        start("a", "b");
        shop.cluster.simulator.sleep(Duration.ofMinutes(2));
        shop.cluster.database.stop();
        shop.watch(13);

        assertThat(shop.verdict("b").summary()).matches("Writes fail. Reads and jobs continue for 1. s more. .*");
    }

    @Test
    void shouldCountDownToTheLimitOfAnApprovalAndNotCallAnAbortAFailure() {
        startColours();
        BlueGreen blue = shop.colours.get("a");
        blue.begin(blue.plan("green").withApprovalBefore(Duration.ofHours(1), SwitchStep.SWITCH));
        shop.watch(10);

        for (String name : shop.names()) {
            assertThat(release(name)).containsEntry("step", "gate").containsEntry("held", true);
            assertThat((Long) release(name).get("left"))
                    .isGreaterThan(Duration.ofMinutes(59).toMillis());
        }
        blue.abort("enough").join();
        shop.watch(5);
        assertThat(release("b")).containsEntry("aborted", true).containsEntry("held", false);
        assertThat(shop.cluster.model("b").snapshot().overview().get("steps"))
                .extracting(step -> step.get("state"))
                .endsWith("aborted");
    }

    @Test
    void shouldNameTheServiceInTheRemedyForAStandIn() {
        startColours();
        BlueGreen blue = shop.colours.get("a");
        blue.begin(blue.plan("green").withBakeTime(Duration.ofSeconds(5)));
        shop.within(90, () -> blue.status().step() == SwitchStep.COMMITTED);
        shop.kill("b");
        shop.watch(15);

        assertThat(shop.verdict("a").toString()).contains("'ha-admin switch --service shop --keep'");
    }

    @Test
    void shouldEndADrainThatIsRefused() {
        start("a");
        String node = shop.node("a").id().value();

        assertThatThrownBy(shop.cluster.model("a").perform("drain", node, null, node)::join)
                .hasMessageEndingWith("the drain was ended");
        assertThat(shop.node("a").isDraining()).isFalse();
    }

    private void assertGone(String obstacle) {
        OpsVerdict verdict = shop.verdict("b");
        assertThat(verdict.headline())
                .startsWith("Down. The live colour of service shop is gone")
                .contains("Jobs and traffic fail. Writes and reads work.");
        Problem problem = verdict.problems().get(0);
        assertThat(problem.remedy()).contains("green does not stand in, because", obstacle.substring(1));
        assertThat(problem.command()).startsWith("ha-admin switch --service shop --to green --database ");
        assertThat(release("b")).containsEntry("gone", true);
        assertThat(shop.cluster.model("b").snapshot().overview().get("jobs").get(0))
                .containsEntry("state", "stopped");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAnIncidentWhoseInstancesWereAllReplaced(boolean inOrder) {
        start("a", "b", "c");
        shop.kill("a");
        shop.watch(10);
        assertThat(shop.openIncidents("b")).isNotEmpty();

        for (String name : shop.names()) {
            if (inOrder) {
                shop.node(name).close();
            }
            shop.kill(name);
        }
        start("d", "e", "f");
        shop.within(90, () -> shop.verdict("d").state() == State.HEALTHY);
        shop.watch(15);

        assertThat(shop.verdict("d").state()).isEqualTo(State.HEALTHY);
        assertThat(shop.openIncidents("d")).isEmpty();
    }
}
