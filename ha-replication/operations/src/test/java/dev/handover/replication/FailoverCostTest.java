package dev.handover.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.handover.GroupId;
import dev.handover.Role;
import dev.handover.continuity.Availability;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Failure;
import dev.handover.continuity.GroupFigures;
import dev.handover.continuity.Proof;
import dev.handover.continuity.Targets;
import dev.handover.jobs.Jobs;
import dev.handover.metrics.HandoverMetrics;
import dev.handover.takeover.bluegreen.BlueGreen;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the cost that nodes report for a failover with the gap that a caller measures. */
class FailoverCostTest {
    /** Nodes know the last sign of life of an idle leader only to a heartbeat. */
    private static final long TOLERANCE_MILLIS = 300;

    /** The protocol learns the time from ticks, and the groups of a node fail over one after another. */
    private static final long TICK_MILLIS = 10;

    private final WatchedCluster cluster = new WatchedCluster();
    private final Map<String, BlueGreen> colours = new TreeMap<>();
    private boolean takesOver = true;

    @BeforeEach
    void useDatabase() {
        cluster.voters = null;
        cluster.disposable = true;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private HaNode node(String name) {
        return cluster.running.get(name).node();
    }

    private void paint(String name, String colour) {
        colours.put(
                name,
                BlueGreen.builder(node(name), "shop")
                        .colour(colour)
                        .takeOver(takesOver)
                        .start());
    }

    private void start(String name, String colour) {
        cluster.start(name);
        if (colour != null) {
            paint(name, colour);
        }
        Jobs.recurring(node(name), "billing").fixedDelay(Duration.ofSeconds(1)).execute(run -> {});
        cluster.simulator.sleep(Duration.ofSeconds(5));
    }

    private void fail(String name, boolean pauses) {
        if (pauses) {
            cluster.running.get(name).process().pause();
        } else {
            cluster.kill(name);
        }
    }

    /** Returns the milliseconds until callers are served, and then lets the nodes store their records. */
    private long gap(BooleanSupplier isServed) {
        long millis = 0;
        for (; !isServed.getAsBoolean(); millis += 10) {
            assertThat(millis).as("the wait for service").isLessThan(120_000);
            cluster.simulator.sleep(Duration.ofMillis(10));
        }
        cluster.simulator.sleep(Duration.ofSeconds(6));
        return millis;
    }

    private boolean leads(String name, String group) {
        return node(name).status(GroupId.of(group)).orElseThrow().role() == Role.LEADER;
    }

    private List<Map<String, Object>> failovers(String name) {
        return cluster.model(name).currentSnapshot().join().overview().getOrDefault("changes", List.of()).stream()
                .filter(change -> change.get("kind").equals("failover"))
                .toList();
    }

    private GroupFigures figures(String name, String group) {
        return Continuity.of(node(name)).groups().stream()
                .filter(figures -> figures.group().value().equals(group))
                .findFirst()
                .orElseThrow();
    }

    private void assertCost(String name, long gapMillis, long tolerance) {
        assertThat(failovers(name))
                .as("the timeline of %s", name)
                .singleElement()
                .satisfies(change -> assertThat((Long) change.get("millis")).isCloseTo(gapMillis, within(tolerance)));
        assertThat(figures(name, "billing").mean().toMillis())
                .as("the mean time to recovery on %s", name)
                .isCloseTo(gapMillis, within(tolerance));
    }

    @Test
    void shouldCountTheSilenceOfAPausedLeader() {
        start("a", null);
        start("b", null);
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        new HandoverMetrics(node("b")).bindTo(meters);

        fail("a", true);
        long gap = gap(() -> leads("b", "billing"));

        assertThat(gap).isGreaterThan(9_000);
        assertCost("b", gap, TOLERANCE_MILLIS);
        assertThat(cluster.model("b").snapshot().timeline())
                .filteredOn(event ->
                        event.kind().equals("take-over") && event.subject().equals("billing"))
                .singleElement()
                .satisfies(event -> assertThat(event.millis().longValue()).isCloseTo(gap, within(TOLERANCE_MILLIS)));
        assertThat((long) meters.get("handover.takeover")
                        .tag("group", "billing")
                        .timer()
                        .totalTime(TimeUnit.MILLISECONDS))
                .isCloseTo(gap, within(TOLERANCE_MILLIS));
    }

    /** A killed process stops serving before the system closes its connections. */
    @ParameterizedTest
    @CsvSource({"true,40", "false,40", "true,170", "false,170"})
    void shouldShowOneFigureThatIsNotBelowTheWaitOfCallers(boolean isIdle, int dyingMillis) {
        start("a", null);
        start("b", null);
        for (int write = 0; write < (isIdle ? 0 : 10); write++) {
            node("b")
                    .log(GroupId.of("orders"))
                    .orElseThrow()
                    .submit(new byte[1])
                    .join();
        }

        fail("a", true);
        long begun = cluster.simulator.nowNanos();
        cluster.simulator.sleep(Duration.ofMillis(dyingMillis));
        fail("a", false);
        while (!leads("b", "orders") || !leads("b", "billing")) {
            cluster.simulator.sleep(Duration.ofMillis(1));
        }
        long waited = (cluster.simulator.nowNanos() - begun) / 1_000_000;
        cluster.simulator.sleep(Duration.ofSeconds(6));

        long shown = (Long) failovers("b").get(0).get("millis");
        assertThat(shown).as("the timeline").isBetween(waited - TICK_MILLIS, waited + TOLERANCE_MILLIS);
        assertThat(figures("b", "orders").mean().toMillis()).as("the record").isCloseTo(shown, within(TICK_MILLIS));
    }

    @Test
    void shouldCountThePauseOfALeaderThatIsThenKilled() {
        cluster.groups = List.of();
        start("a", null);
        start("b", null);

        fail("a", true);
        cluster.simulator.sleep(Duration.ofSeconds(6));
        fail("a", false);

        assertCost("b", 6_000 + gap(() -> leads("b", "billing")), TOLERANCE_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountUntilAnotherColourTakesTraffic(boolean pauses) {
        start("a", "blue");
        start("b", "green");
        start("c", "green");

        fail("a", pauses);
        long gap = gap(() -> colours.get("b").takesTraffic() || colours.get("c").takesTraffic());

        assertThat(gap).isGreaterThan(4_500);
        for (String name : List.of("b", "c")) {
            assertCost(name, gap, TOLERANCE_MILLIS);
            assertThat(figures(name, "orders").mean().toMillis()).isCloseTo(gap, within(TOLERANCE_MILLIS));
            assertThat(failovers(name).get(0)).containsEntry("text", "leader lost, live colour lost: vm-a");
            assertThat(cluster.model(name).snapshot().timeline())
                    .filteredOn(event -> event.kind().equals("take-over"))
                    .allMatch(event -> event.millis() == null);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldChargeTheErrorBudgetOnlyIfTheLiveColourHasNoOtherInstance(boolean hasSecond) {
        cluster.settings = builder -> builder.continuityTargets(
                Targets.NONE.with(Failure.KILLED, Duration.ofSeconds(3)).withAvailability(99.9));
        start("a", "blue");
        start("b", "green");
        start("c", hasSecond ? "blue" : "green");
        cluster.simulator.sleep(Duration.ofMinutes(1));

        fail("a", false);
        long gap = gap(() -> colours.get("c").takesTraffic() && (leads("b", "billing") || leads("c", "billing")));
        cluster.simulator.sleep(Duration.ofMinutes(1));

        Continuity continuity = Continuity.of(node("b"));
        Availability measured = figures("b", "billing").availability();
        assertCost("b", gap, TOLERANCE_MILLIS);
        assertThat(measured.interrupted().toMillis()).isCloseTo(gap, within(TOLERANCE_MILLIS));
        assertThat(continuity.budgets().get(0).badEvents()).isEqualTo(hasSecond ? 0 : 1);
        assertThat(continuity.proofs())
                .filteredOn(proof -> proof.failure() == Failure.KILLED)
                .extracting(Proof::state)
                .containsExactly(hasSecond ? Proof.State.PROVEN : Proof.State.MISSED);
    }

    @Test
    void shouldCountUntilTheRestartedColourTakesTraffic() {
        takesOver = false;
        start("a", "blue");
        start("b", "green");

        fail("a", false);
        long killed = cluster.simulator.nowNanos();
        cluster.simulator.sleep(Duration.ofSeconds(10));
        start("c", null); // an application joins its groups long before it is ready
        cluster.simulator.sleep(Duration.ofSeconds(10));
        paint("c", "blue");
        long painted = (cluster.simulator.nowNanos() - killed) / 1_000_000;

        assertCost("b", painted + gap(() -> colours.get("c").takesTraffic()), 1_000);
    }

    @Test
    void shouldNotLetTheBudgetHoldBackTheSwitchThatEndsAnOutage() {
        takesOver = false;
        cluster.settings = builder -> builder.continuityTargets(Targets.NONE.withAvailability(99.9));
        start("a", "blue");
        start("b", "green");
        cluster.simulator.sleep(Duration.ofMinutes(1));
        fail("a", false);
        cluster.simulator.sleep(Duration.ofMinutes(10));
        Continuity continuity = Continuity.of(node("b"));
        assertThat(continuity.budgets().get(0).badEvents()).isGreaterThan(5);
        assertThat(continuity.automaticActionsStopped()).isEmpty();

        colours.get("b").begin(colours.get("b").plan("green"));

        gap(() -> colours.get("b").takesTraffic());
        assertThat(continuity.automaticActionsStopped()).isPresent();
    }

    @Test
    void shouldCountFromTheEndOfTheOnlyInstanceAndNotFromTheStartOfTheNext() {
        start("a", null);

        fail("a", false);
        cluster.simulator.sleep(Duration.ofSeconds(10));
        long launched = cluster.simulator.nowNanos();
        cluster.start("b");
        node("b").leadership("billing");
        long startMillis = (cluster.simulator.nowNanos() - launched) / 1_000_000;
        long gap = 10_000 + startMillis + gap(() -> leads("b", "billing") && leads("b", "orders"));

        assertThat(failovers("b")).singleElement().satisfies(change -> assertThat((Long) change.get("millis"))
                .as("from the last heartbeat in the database")
                .isBetween(gap - TOLERANCE_MILLIS, gap + 5_000));
    }

    @Test
    void shouldReportNoOutageForASwitchAndAStopOfTheOldColour() {
        start("a", "blue");
        start("b", "green");

        colours.get("a").begin(colours.get("a").plan("green")).join();
        gap(() -> colours.get("b").takesTraffic());
        colours.get("a").abort("enough").join();
        gap(() -> colours.get("a").isLive());
        node("b").close();
        cluster.simulator.sleep(Duration.ofSeconds(10));

        assertThat(failovers("a")).isEmpty();
    }
}
