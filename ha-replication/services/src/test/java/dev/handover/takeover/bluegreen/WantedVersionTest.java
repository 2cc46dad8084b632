package dev.handover.takeover.bluegreen;

import static dev.handover.takeover.bluegreen.TestService.plan;
import static dev.handover.takeover.bluegreen.TestService.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VersionedRecord;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.leadership.Leadership;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.Simulated;
import dev.handover.takeover.bluegreen.TestService.One;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The way back, stand-ins, and what counts as a new version. */
@Timeout(120)
@Simulated
@Tag(Tier.SLOW)
class WantedVersionTest {
    private final TestService service = new TestService();

    WantedVersionTest() {
        service.colourSettings =
                builder -> builder.tick(Duration.ofMillis(200)).takeOver(true).buildId("1");
    }

    @AfterEach
    void end() {
        service.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGoBackWithoutATrialOrHelpFromTheBadVersion(boolean bySwitch) throws Exception {
        service.startAll("b1", "g1");
        assertThat(status("b1").wayBack().obstacle()).contains("no previous version");
        release();
        one("g1").throwsWhen = "drained";
        one("g1").notReady = "broken";
        assertThat(status("g1").wayBack()).isEqualTo(new SwitchStatus.WayBack("blue", "blue-1@1", ""));

        CompletableFuture<SwitchResult> back = bySwitch
                ? service.switchTo(
                        "g1", SwitchPlan.to("blue").withApprovalBefore(Duration.ofHours(1), SwitchStep.SWITCH))
                : one("b1").blueGreen.rollBack();
        pass(1);

        assertThat(back)
                .isCompletedWithValueMatching(end ->
                        end.outcome() == SwitchStep.COMMITTED && end.live().equals("blue"));
        assertThat(one("g1").leads()).isFalse();
        assertThatThrownBy(() -> result(one("b1").blueGreen.rollBack()))
                .as("a second press")
                .hasMessageContaining("is closed");
        one("g1").notReady = "";
        service.kill("b1");
        pass(15);
        assertThat(status("g1").live()).as("green is rejected").isEqualTo("blue");
    }

    @ParameterizedTest
    @CsvSource({"BAKE,ROLLED_BACK", "DRAIN,COMMITTED"})
    void shouldGoBackFromAnOpenSwitch(SwitchStep step, SwitchStep outcome) throws Exception {
        service.startAll("b1", "g1");
        one("b1").whenDrained = () -> {
            pass(15);
            return null;
        };
        CompletableFuture<SwitchResult> trial =
                service.switchTo("b1", plan("green").withBakeTime(Duration.ofSeconds(3)));
        Await.until("the step", () -> status("b1").step() == step);

        assertThat(result(one("b1").blueGreen.rollBack()).live()).isEqualTo("blue");

        assertThat(result(trial).outcome()).isEqualTo(outcome);
        assertThat(status("b1").wanted()).isEqualTo("blue");
    }

    @Test
    void shouldSayWhyTheWayBackIsClosed() throws Exception {
        service.startAll("b1", "g1");
        release();
        one("b1").notReady = "no database";
        pass(2);
        assertThat(status("g1").wayBack().obstacle()).contains("b1: it is not ready: no database");
        assertThatThrownBy(() -> result(service.switchTo("g1", plan("blue")))).hasMessageContaining("no database");
        service.kill("b1");
        pass(5);
        assertThat(status("g1").wayBack().obstacle()).contains("no instance of blue blue-1@1", "start one");
        with(builder -> builder.buildId("2"));
        service.start("b2");
        pass(1);
        assertThat(status("g1").wayBack().obstacle()).contains("b2 runs blue-1@2 instead");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWarmADrainedInstanceUpAndKeepTheOrderIfThatFails(boolean fails) throws Exception {
        service.startAll("b1", "g1");
        one("b1").servesAfterDrain = false;
        release();
        one("b1").notReady = "closed by the drain";
        one("b1").warmUp = () -> {
            assertThat(fails || status("b1").isLive()).isFalse();
            one("b1").notReady = "";
            return null;
        };

        assertThat(result(one("g1").blueGreen.rollBack()).live()).isEqualTo(fails ? "green" : "blue");

        if (fails) {
            service.kill("b1");
            service.start("b2");
            pass(2);
            assertThat(status("b2").isLive()).isTrue();
        } else {
            assertThat(one("b1").notReady).isEmpty();
        }
    }

    @Test
    void shouldWaitLongerAfterEachCrashOfTheWantedVersion() throws Exception {
        service.startAll("b0", "g1");
        int number = 0;
        for (int seconds : new int[] {10, 30, 90}) {
            service.kill("b" + number);
            service.awaitLive("green");
            service.start("b" + ++number);
            pass(seconds - 2);
            assertThat(status("g1").standIn()).startsWith("green green-1@1 stands in for the wanted version blue");
            pass(4);
            assertThat(status("g1").live() + status("g1").standIn()).isEqualTo("blue");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2,1,,false,false",
        "1,2,,false,false",
        "1,1,,true,true",
        "2,1,true,true,true",
        "2,1,false,false,false",
        "1,1,false,false,true"
    })
    void shouldGiveWorkToAVersionThatWasNeverLiveOnlyIfThatIsSet(
            String name, String build, Boolean takeOver, boolean takesTraffic, boolean runsJobs) throws Exception {
        start("b1", "1", "1");
        if (takeOver != null) {
            with(builder -> builder.takeOver(takeOver));
        }
        with(builder -> builder.version(name).buildId(build));
        GroupLeadership job = service.start("g1").node.leadership("billing");
        pass(2);

        service.kill("b1");
        pass(12);

        assertThat(one("g1").blueGreen.takesTraffic()).isEqualTo(takesTraffic);
        assertThat(job.current() instanceof Leadership.Leading).isEqualTo(runsJobs);
        assertThat(one("g1").blueGreen.outage().orElse("").contains("was never live"))
                .isEqualTo(!runsJobs);
        if (!takesTraffic) {
            assertThat(result(service.switchTo("g1", plan("green"))).outcome()).isEqualTo(SwitchStep.COMMITTED);
        }
    }

    @ParameterizedTest
    @CsvSource({"1,false,true", "1,true,true", "2,false,true", "2,true,true", "3,false,true", "4,false,false"})
    void shouldLetAnyVersionStandInThatWasLive(String name, boolean isOldRecord, boolean standsIn) throws Exception {
        start("b0", "1", "1");
        start("g0", "2", "1");
        result(service.switchTo("b0", plan("green")));
        service.kill("b0");
        start("b1", "3", "1");
        result(service.switchTo("b1", plan("blue")));
        service.kill("g0");
        start("g1", name, "1");
        assertThat(result(service.switchTo("b1", plan("green").asDryRun())).outcome())
                .isEqualTo(SwitchStep.REHEARSED);
        if (isOldRecord) {
            dropFields("versions.served");
        }

        service.kill("b1");
        pass(12);

        assertThat(status("g1").isLive()).isEqualTo(standsIn);
    }

    @Test
    void shouldLetABuildStandInThatBecameLiveWithoutASwitch() throws Exception {
        start("b1", "1", "1");
        start("b2", "1", "2");
        service.kill("b1");
        pass(2);
        start("g1", "1", "2");

        service.kill("b2");

        service.awaitLive("green");
    }

    @Test
    void shouldNotLetARejectedVersionStandInUnderAnotherColour() throws Exception {
        start("b1", "1", "1");
        start("g1", "2", "1");
        release();
        result(one("b1").blueGreen.rollBack());
        service.kill("g1");
        start("g2", "3", "1");
        release();
        service.kill("b1");
        start("b2", "2", "1");

        service.kill("g2");
        pass(12);

        assertThat(status("b2").isLive()).isFalse();
    }

    @Test
    void shouldNotMakeAnUntriedVersionLiveThatSharesTheColourOfAStandIn() throws Exception {
        start("b1", "1", "1");
        start("g1", "1", "1");
        start("g2", "2", "1");

        service.kill("b1");
        pass(12);
        assertThat(status("g2").isLive()).isFalse();

        service.kill("g2");
        service.awaitLive("green");
    }

    /** Starts an instance with the default for take-overs. */
    private void start(String instance, String version, String build) throws Exception {
        service.colourSettings =
                builder -> builder.tick(Duration.ofMillis(200)).version(version).buildId(build);
        service.start(instance);
        pass(3);
    }

    @Test
    void shouldWarnOfAnUpdateWithoutASwitchUntilItIsKept() throws Exception {
        service.startAll("b1");
        assertThatThrownBy(() -> Await.get(one("b1").blueGreen.keepStandIn()))
                .hasMessageContaining("already the wanted");
        with(builder -> builder.buildId("2"));
        service.start("b2");
        service.kill("b1");
        Await.until("the warning", () -> status("b2").standIn().contains("blue-1@2 stands in"));

        SwitchStatus kept = Await.get(one("b2").blueGreen.keepStandIn());

        assertThat(kept.wantedVersion() + kept.standIn()).isEqualTo("blue-1@2");
    }

    @Test
    void shouldTryANewBuildOfAFixedVersionButNoRestart() throws Exception {
        with(builder -> builder.version("1.0-SNAPSHOT").autoSwitch(1).plans(TestService::plan));
        service.startAll("b1");
        with(builder -> builder.buildId("2"));
        service.start("g1");
        Await.until("the commit", () -> status("g1").step() == SwitchStep.COMMITTED);
        result(one("b1").blueGreen.rollBack());
        service.kill("g1");
        service.start("g2");
        pass(5);
        assertThat(status("b1").generation()).isEqualTo(3);

        service.kill("g2");
        with(builder -> builder.buildId("3"));
        service.start("g3");
        service.awaitLive("green");
    }

    @Test
    void shouldJudgeANewProcessIfReleasesDifferOnlyInSettings() throws Exception {
        with(builder -> builder.version("1"));
        service.startAll("b1", "g1");
        release();
        service.kill("b1");
        service.start("b2").warmUp = () -> {
            throw new IllegalStateException("a wrong key");
        };
        pass(5);

        assertThat(result(service.switchTo("g1", plan("blue"))).outcome()).isEqualTo(SwitchStep.ABORTED);
        assertThat(status("g1").wayBack().isOpen()).isFalse();
    }

    @Test
    void shouldKnowTheWantedVersionAfterAnEarlierReleaseHasWrittenTheRecord() throws Exception {
        service.startAll("b1", "g1");
        release();
        dropNewFields();
        assertThat(status("b1").wayBack()).isEqualTo(new SwitchStatus.WayBack("blue", "blue-1@1", ""));
        service.kill("g1");
        service.awaitLive("blue");
        dropNewFields();

        service.start("g2");

        service.awaitLive("green");
    }

    private void dropNewFields() throws Exception {
        dropFields("wanted|previous|switch.trial|versions.served");
    }

    private void dropFields(String keys) throws Exception {
        RecordStore records = one("b1").node.records();
        VersionedRecord stored = Await.get(records.read("blue-green:shop")).orElseThrow();
        String old = new String(stored.content(), StandardCharsets.UTF_8).replaceAll("(?m)^(" + keys + ").*\n", "");
        Await.get(records.compareAndSet("blue-green:shop", stored.version(), old.getBytes(StandardCharsets.UTF_8)));
        pass(1);
    }

    @Test
    void shouldLetOnlyADrainHookPreventATakeOver() {
        BlueGreenHooks warms = new BlueGreenHooks() {
            @Override
            public void warmUp(Duration time) {}
        };
        BlueGreenHooks drains = new BlueGreenHooks() {
            @Override
            public void drain(Duration time) {}
        };

        assertThat(List.of(warms.servesAfterDrain(), drains.servesAfterDrain())).containsExactly(true, false);
    }

    @Test
    void shouldKeepTheOldColourInServiceForTheBalancersDelay() throws Exception {
        with(builder -> builder.balancerDelay(Duration.ofSeconds(5)));
        service.startAll("b1", "g1");
        pass(1);
        Supplier<List<Boolean>> takes = () ->
                List.of(one("b1").blueGreen.takesTraffic(), one("g1").blueGreen.takesTraffic());
        assertThat(takes.get()).containsExactly(true, false);
        one("g1").traffic.declareJob("nightly");
        CompletableFuture<SwitchResult> end = service.switchTo("b1", plan("green"));
        service.awaitLive("green");
        pass(4);
        assertThat(takes.get()).containsExactly(true, true);
        pass(4);
        assertThat(takes.get()).containsExactly(false, true);
        assertThat(one("b1").drains).hasValue(0);
        assertThat(result(end).reason()).isEqualTo("drained");
        assertThat(result(end).comparison()).startsWith("not compared").endsWith("did not run: job nightly");
    }

    private void with(Consumer<BlueGreen.Builder> more) {
        service.colourSettings = service.colourSettings.andThen(more);
    }

    private void release() throws Exception {
        assertThat(result(service.switchTo("b1", plan("green"))).outcome()).isEqualTo(SwitchStep.COMMITTED);
        pass(1);
    }

    private One one(String name) {
        return service.instances.get(name);
    }

    private SwitchStatus status(String name) {
        return one(name).blueGreen.status();
    }

    /** Lets simulated time pass. */
    private static void pass(int seconds) throws InterruptedException {
        TestEnvironment.current().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }
}
