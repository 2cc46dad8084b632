package dev.handover.takeover.bluegreen;

import static dev.handover.event.HaEvent.SwitchStep.ABORTED;
import static dev.handover.event.HaEvent.SwitchStep.BAKE;
import static dev.handover.event.HaEvent.SwitchStep.COMMIT;
import static dev.handover.event.HaEvent.SwitchStep.COMMITTED;
import static dev.handover.event.HaEvent.SwitchStep.DRAIN;
import static dev.handover.event.HaEvent.SwitchStep.GATE;
import static dev.handover.event.HaEvent.SwitchStep.PREPARE;
import static dev.handover.event.HaEvent.SwitchStep.REHEARSED;
import static dev.handover.event.HaEvent.SwitchStep.ROLLED_BACK;
import static dev.handover.event.HaEvent.SwitchStep.ROLL_BACK;
import static dev.handover.event.HaEvent.SwitchStep.SWITCH;
import static dev.handover.event.HaEvent.SwitchStep.WARM;
import static dev.handover.takeover.bluegreen.TestService.plan;
import static dev.handover.takeover.bluegreen.TestService.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.ReplicaClosedException;
import dev.handover.SwitchRefusedException;
import dev.handover.TestEnvironment;
import dev.handover.continuity.Clue;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.Trouble;
import dev.handover.event.HaEvent;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.replication.internal.SharedStateLevel;
import dev.handover.takeover.bluegreen.TestService.One;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Switches of whole nodes. */
@Timeout(120)
@Simulated
class BlueGreenTest {
    private final Environment environment = TestEnvironment.current();
    private final TestService service = new TestService();
    private final TestClients clients = new TestClients(service);

    @AfterEach
    void end() throws Exception {
        clients.stop();
        service.close();
    }

    @Test
    void shouldStayBlueWhenGreenThrowsOrHangsInItsWarmUpOrIsNeverReady() throws Exception {
        service.startAll("b1", "g1");
        One green = service.instances.get("g1");
        green.warmUp = () -> {
            throw new IllegalStateException("no cache at redis://:tea@cache");
        };
        SwitchResult thrown = result(service.switchTo("b1", plan("green")));
        assertThat(thrown.outcome()).isEqualTo(ABORTED);
        assertThat(thrown.reason()).contains("g1: the warm-up threw").contains("no cache at redis://:***@cache");

        CountDownLatch interrupted = new CountDownLatch(1);
        green.warmUp = () -> {
            try {
                environment.sleep(Environment.FOREVER);
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
            return null;
        };
        SwitchResult hung = result(service.switchTo("b1", plan("green").withTimeout(WARM, Duration.ofMillis(300))));
        assertThat(hung.outcome()).isEqualTo(ABORTED);
        assertThat(hung.reason()).contains("g1");
        Await.open("the warm-up is interrupted", interrupted);

        green.warmUp = () -> null;
        green.notReady = "the database does not answer";
        SwitchResult refused = result(service.switchTo("g1", plan("green").withTimeout(GATE, Duration.ofMillis(600))));
        assertThat(refused.outcome()).isEqualTo(ABORTED);
        assertThat(refused.reason()).contains("g1: the database does not answer");
        assertStillBlue(1);
        green.notReady = "";
        assertThat(result(service.switchTo("g1", plan("green").asDryRun())).outcome())
                .isEqualTo(REHEARSED);
        assertStillBlue(1);
    }

    @Test
    void shouldRollBackWhenGreenIsThreeTimesSlower() throws Exception {
        service.analysis = ThresholdAnalysis.defaults();
        service.startAll("b1", "g1");
        service.instances.get("b1").toldMillis = 10;
        service.instances.get("g1").toldMillis = 30;
        clients.start(8, Duration.ofMillis(20), false);
        Await.until("there is something to compare with", () -> clients.served.get() > 200);
        SwitchResult result = result(service.switchTo("b1", plan("green").withBakeTime(Duration.ofSeconds(3))));
        assertThat(result.outcome()).isEqualTo(ROLLED_BACK);
        assertThat(result.reason()).contains("slower than before");
        clients.stop();
        assertThat(clients.failures).isEmpty();
        assertStillBlue(3);
    }

    @Test
    void shouldRollBackWhenGreenMakesErrors() throws Exception {
        service.analysis = ThresholdAnalysis.defaults();
        service.startAll("b1", "g1");
        service.instances.get("g1").failsEvery = 10;
        clients.start(8, Duration.ofMillis(20), true);
        Await.until("there is something to compare with", () -> clients.served.get() > 200);
        SwitchResult result = result(service.switchTo("b1", plan("green").withBakeTime(Duration.ofSeconds(3))));
        assertThat(result.outcome()).isEqualTo(ROLLED_BACK);
        assertThat(result.reason()).contains("more errors than before");
        assertRollBackIsAnIncident(service.instances.get("b1").node);
        assertStillBlue(3);
        clients.stop();
        assertThat(clients.failures).allSatisfy(failure -> assertThat(failure).contains("a mistake of this version"));
    }

    private static void assertRollBackIsAnIncident(HaNode node) throws Exception {
        Await.until("the incident is over", () -> Continuity.of(node).incidents().stream()
                .anyMatch(incident -> !incident.isOpen()));
        assertThat(Continuity.of(node).incidents()).singleElement().satisfies(incident -> {
            assertThat(incident.troubles()).extracting(Trouble::kind).containsOnly(Trouble.Kind.ROLLED_BACK);
            assertThat(incident.troubles().get(0).subject()).isEqualTo("shop");
            assertThat(incident.clues()).extracting(Clue::evidence).contains("shop was switched from blue to green");
        });
        assertThat(Continuity.of(node).switches()).singleElement().satisfies(shop -> {
            assertThat(shop.failureRate()).isEqualTo(1);
            assertThat(shop.longestRestore()).isPositive();
        });
    }

    @ParameterizedTest
    @EnumSource(
            value = SwitchStep.class,
            names = {"PREPARE", "WARM", "GATE", "SWITCH", "BAKE"})
    void shouldEndWithBlueLiveWhenGreenIsKilledInAnyStep(SwitchStep step) throws Exception {
        service.startAll("b1", "g1");
        One green = service.instances.get("g1");
        if (step == WARM) {
            green.warmUp = () -> {
                environment.sleep(TimeUnit.MILLISECONDS.toNanos(500));
                return null;
            };
        } else if (step == GATE) {
            green.notReady = "not yet";
        }
        killWhenItBegins("b1", step, "g1");
        SwitchResult result = result(service.switchTo(
                "b1", plan("green").withTimeout(PREPARE, Duration.ofSeconds(1)).withBakeTime(Duration.ofSeconds(3))));
        assertThat(result.live()).as(result.reason()).isEqualTo("blue");
        assertThat(result.outcome()).isIn(ABORTED, ROLLED_BACK);
        service.awaitLedBy("blue");
        service.instances.get("b1").serve(0);
        service.instances.get("b1").serve(1);
    }

    @ParameterizedTest
    @EnumSource(
            value = SwitchStep.class,
            names = {"PREPARE", "WARM", "GATE", "SWITCH", "BAKE", "COMMIT", "DRAIN"})
    void shouldGoOnWhenWhoeverConductsIsKilledInAnyStep(SwitchStep step) throws Exception {
        service.startAll("b1", "b2", "g1");
        AtomicBoolean once = killWhenItBegins("b1", step, "b1");
        SwitchResult result = result(service.switchTo("g1", plan("green")));
        assertThat(result.outcome()).as(result.reason()).isEqualTo(COMMITTED);
        awaitKill(once);
        service.awaitLedBy("green");
    }

    @Test
    void shouldRollBackToTheEndWhenWhoeverConductsIsKilledMeanwhile() throws Exception {
        service.startAll("b1", "b2", "g1");
        One green = service.instances.get("g1");
        CompletableFuture<SwitchResult> result =
                service.switchTo("g1", plan("green").withApprovalBefore(Duration.ofSeconds(60), COMMIT));
        Await.until("green bakes", () -> green.blueGreen.status().step() == BAKE);
        service.awaitLedBy("green");
        AtomicBoolean once = killWhenItBegins("b1", ROLL_BACK, "b1");
        green.blueGreen.abort("enough seen").get(20, TimeUnit.SECONDS);
        assertThat(result(result).outcome()).isEqualTo(ROLLED_BACK);
        awaitKill(once);
        service.awaitLive("blue");
        service.awaitLedBy("blue");
        service.instances.get("b2").serve(0);
    }

    /**
     * Then there is no way back by itself: the one that is left serves, whatever its colour, until somebody switches to
     * it.
     */
    @ParameterizedTest
    @EnumSource(
            value = SwitchStep.class,
            names = {"COMMIT", "DRAIN"})
    void shouldGoOnAndBeSwitchedBackByHandWhenGreenIsKilledAfterTheCommit(SwitchStep step) throws Exception {
        service.startAll("b1", "g1");
        AtomicBoolean once = killWhenItBegins("b1", step, "g1");
        SwitchResult result = result(service.switchTo("b1", plan("green").withTimeout(COMMIT, Duration.ofSeconds(2))));
        awaitKill(once);
        assertThat(result.outcome()).as(result.reason()).isEqualTo(COMMITTED);
        assertThat(result.live()).isEqualTo("green");
        service.awaitLedBy("blue");
        One blue = service.instances.get("b1");
        blue.serve(0);
        blue.serve(1);
        SwitchResult back = result(service.switchTo("b1", plan("blue")));
        assertThat(back.outcome()).as(back.reason()).isEqualTo(COMMITTED);
        service.awaitLive("blue");
        blue.serve(0);
    }

    /** An instance hears of every step, though perhaps only when the others have ended the switch. */
    private static void awaitKill(AtomicBoolean once) throws Exception {
        Await.until("the step is reported, and an instance is killed", once::get);
    }

    private AtomicBoolean killWhenItBegins(String heardBy, SwitchStep step, String victim) {
        AtomicBoolean once = new AtomicBoolean();
        service.instances.get(heardBy).node.events().subscribe(event -> {
            if (event instanceof HaEvent.ColourSwitch begun
                    && begun.step() == step
                    && once.compareAndSet(false, true)) {
                service.kill(victim);
            }
        });
        return once;
    }

    @Test
    void shouldComeBackToTheLiveColourAfterATakeOver() throws Exception {
        service.startAll("b1", "g1", "g2");
        assertThat(result(service.switchTo("b1", plan("green"))).outcome()).isEqualTo(COMMITTED);
        service.awaitLedBy("green");
        String leader = service.instances.get("g1").leads() ? "g1" : "g2";
        service.kill(leader);
        service.awaitLedBy("green");
        One other = service.instances.get(leader.equals("g1") ? "g2" : "g1");
        assertThat(other.blueGreen.isLive()).isTrue();
        other.serve(0);
    }

    @Test
    void shouldNotRaiseTheFeatureLevelBeforeTheCommitAlsoWhenNobodyOldIsLeft() throws Exception {
        service.settings = builder -> builder.maxFeatureLevel(1);
        service.startAll("b1");
        service.settings = builder -> builder.maxFeatureLevel(2);
        service.startAll("g1");
        CompletableFuture<SwitchResult> result =
                service.switchTo("g1", plan("green").withApprovalBefore(Duration.ofSeconds(30), COMMIT));
        One green = service.instances.get("g1");
        Await.until("green bakes", () -> green.blueGreen.status().step() == BAKE);
        service.awaitLedBy("green");
        service.kill("b1");
        Await.until("blue is gone", () -> TestService.GROUPS.stream()
                .allMatch(group -> service.store
                                .configuration(group)
                                .orElseThrow()
                                .inSync()
                                .size()
                        == 1));
        Await.until(
                "it waits for the approval",
                () -> green.blueGreen.status().reason().contains("COMMIT waits"));
        for (int i = 0; i < 20; i++) { // each is a chance to raise it
            green.serve(i);
        }
        assertThat(level()).isEqualTo(1);
        green.blueGreen.approve(COMMIT).get(20, TimeUnit.SECONDS);
        assertThat(result(result).outcome()).isEqualTo(COMMITTED);
        Await.until("the level is raised after the commit", () -> {
            green.serve(0);
            green.serve(1);
            return level() == 2;
        });
    }

    @Test
    void shouldLetTheNewVersionRaiseTheFeatureLevelIfTheOldOneCanReadIt() throws Exception {
        service.startAll("b1", "g1");
        service.switchTo("g1", plan("green").withApprovalBefore(Duration.ofSeconds(30), COMMIT));
        One green = service.instances.get("g1");
        Await.until("green bakes", () -> green.blueGreen.status().step() == BAKE);

        Await.get(
                ((SharedStateLevel.Holder) green.logs.get(0)).sharedStateLevel().reach("a cache"));

        assertThat(level()).isEqualTo(4);
        assertThat(green.blueGreen.status().step()).isEqualTo(BAKE);
    }

    @Test
    void shouldRefuseInWordsWhatCannotBe() throws Exception {
        service.settings = builder -> builder.minInSync(2);
        service.startAll("b1", "b2", "g1");
        One blue = service.instances.get("b1");
        Await.until(
                "it is known what stands against it",
                () -> blue.blueGreen.check("green").get(20, TimeUnit.SECONDS).stream()
                        .anyMatch(problem -> problem.contains("minInSync is 2")));
        SwitchResult thin = result(service.switchTo("b1", plan("green").withTimeout(PREPARE, Duration.ofMillis(300))));
        assertThat(thin.outcome()).isEqualTo(ABORTED);
        assertThat(thin.reason()).contains("1 green replicas in sync, and minInSync is 2");
        assertRefused(blue.blueGreen.switchTo(plan("blue")), "already live");
        assertRefused(blue.blueGreen.switchTo(plan("red")), "no in-sync instance has the colour red");
        assertRefused(blue.blueGreen.abort("no"), "no switch is open");
        service.start("g2");
        CompletableFuture<SwitchResult> open =
                service.switchTo("b1", plan("green").withApprovalBefore(Duration.ofSeconds(30), SWITCH));
        Await.until("it waits", () -> blue.blueGreen.status().reason().contains("SWITCH waits for an approval"));
        assertRefused(blue.blueGreen.switchTo(plan("green")), "is open, in step GATE");
        assertRefused(blue.blueGreen.approve(DRAIN), "only of [SWITCH]");
        service.instances.get("g2").blueGreen.approve(SWITCH).get(20, TimeUnit.SECONDS);
        assertThat(result(open).outcome()).isEqualTo(COMMITTED);
        BlueGreen closed = blue.blueGreen;
        closed.close();
        closed.close();
        assertThatThrownBy(() -> closed.switchTo(plan("blue")).get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(ReplicaClosedException.class);
    }

    // ---- helpers

    private static void assertRefused(CompletableFuture<?> future, String why) {
        assertThatThrownBy(() -> future.get(20, TimeUnit.SECONDS))
                .hasCauseInstanceOf(SwitchRefusedException.class)
                .hasMessageContaining(why);
    }

    private void assertStillBlue(long generation) throws Exception {
        service.awaitLive("blue");
        service.awaitLedBy("blue");
        assertThat(service.instances.get("b1").blueGreen.status().generation()).isEqualTo(generation);
        assertThat(service.instances.get("b1").drains.get()).isZero();
    }

    private int level() {
        return service.store
                .configuration(TestService.GROUPS.get(0))
                .orElseThrow()
                .featureLevel();
    }
}
