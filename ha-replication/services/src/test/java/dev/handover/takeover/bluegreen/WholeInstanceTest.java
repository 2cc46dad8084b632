package dev.handover.takeover.bluegreen;

import static dev.handover.takeover.bluegreen.TestService.plan;
import static dev.handover.takeover.bluegreen.TestService.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.handover.Await;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.Tier;
import dev.handover.coordination.RecordStore;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.leadership.Leadership;
import dev.handover.replication.GroupLeadership;
import dev.handover.replication.HaNode;
import dev.handover.replication.Simulated;
import dev.handover.takeover.bluegreen.TestService.One;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What a colour covers, and what happens without an operator. */
@Timeout(120)
@Simulated
@Tag(Tier.SLOW)
class WholeInstanceTest {
    private final TestService service = new TestService();
    private final Logger logger = (Logger) LoggerFactory.getLogger(LiveWatch.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    WholeInstanceTest() {
        service.colourSettings = builder -> builder.tick(Duration.ofMillis(100));
    }

    @AfterEach
    void end() {
        logger.detachAppender(warnings);
        service.close();
    }

    @Test
    void shouldStillHearGreenAfterItsNeighbourHasLeft() throws Exception {
        service.startAll("b1", "b2", "g1");
        CompletableFuture<SwitchResult> result = bake(Duration.ofSeconds(20));
        service.kill("b2");
        pass(2);

        for (int i = 0; i < 100; i++) {
            one("g1").traffic.record(1000, true);
        }

        assertThat(result(result).outcome()).isEqualTo(SwitchStep.ROLLED_BACK);
        assertThat(result(result).reason()).contains("more errors");
    }

    @Test
    void shouldNotExcuseErrorsThatBothColoursHaveSinceTheSwitch() throws Exception {
        service.startAll("b1", "g1");
        CompletableFuture<SwitchResult> result = bake(Duration.ofSeconds(5));

        for (String name : List.of("b1", "g1")) {
            pass(1);
            for (int i = 0; i < 300; i++) {
                one(name).traffic.record(1000, true);
            }
        }

        assertThat(result(result).outcome()).isEqualTo(SwitchStep.ROLLED_BACK);
    }

    @Test
    void shouldNotHoldAnOutageOfTheStoreAgainstTheNewVersion() throws Exception {
        service.colourSettings = settings -> settings.tick(Duration.ofMillis(100));
        service.startAll("b1", "g1");
        var switched = service.switchTo("b1", TestService.plan("green").withBakeTime(Duration.ofSeconds(20)));
        Await.until(
                "the bake", () -> service.instances.get("b1").blueGreen.status().step() == SwitchStep.BAKE);

        service.store.reachable(false);
        TestEnvironment.current().sleep(Duration.ofSeconds(15).toNanos());
        service.store.reachable(true);

        assertThat(TestService.result(switched).reason()).isEqualTo("drained");
    }

    @ParameterizedTest
    @ValueSource(strings = {"have not reported", "no longer ready"})
    void shouldRollBackWithoutProofThatGreenServes(String why) throws Exception {
        service.startAll("b1", "g1");
        CompletableFuture<SwitchResult> result = bake(Duration.ofSeconds(3));
        pass(1);

        if (why.contains("ready")) {
            one("g1").notReady = "no database";
        } else {
            one("g1").blueGreen.close();
        }

        assertThat(result(result).outcome()).isEqualTo(SwitchStep.ROLLED_BACK);
        assertThat(result(result).reason()).contains(why);
    }

    @Test
    void shouldRollBackAFailedVersionWhenTheOldOneReturns() throws Exception {
        service.startAll("b1", "g1");
        CompletableFuture<SwitchResult> result =
                service.switchTo("g1", plan("green").withBakeTime(Duration.ofSeconds(2)));
        Await.until("green bakes", () -> one("g1").blueGreen.status().step() == SwitchStep.BAKE);
        service.kill("b1");
        pass(1);
        one("g1").notReady = "no database";
        assertThat(result(result).outcome()).isEqualTo(SwitchStep.ABORTED);
        assertThat(result(result).live()).isEqualTo("green");

        AtomicBoolean ready = new AtomicBoolean();
        service.colourSettings = builder -> builder.hooks(new BlueGreenHooks() {
            @Override
            public Optional<String> notReady() {
                return ready.get() ? Optional.empty() : Optional.of("starting");
            }
        });
        service.start("b2");
        pass(2);
        assertThat(one("b2").blueGreen.isLive()).isFalse();
        ready.set(true);

        service.awaitLive("blue");
    }

    @Test
    void shouldNotTakeANewBuildWithoutAVersionForTheOldOne() throws Exception {
        service.colourSettings = service.colourSettings.andThen(builder -> builder.version("unknown"));
        service.startAll("b1", "g1");
        bake(Duration.ofSeconds(2));
        service.kill("b1");
        pass(1);
        one("g1").notReady = "no database";
        Await.until("the switch has failed", () -> one("g1").blueGreen.status().step() == SwitchStep.ABORTED);

        service.colourSettings = service.colourSettings.andThen(builder -> builder.buildId("another"));
        service.start("b2");
        pass(3);

        assertThat(one("b2").blueGreen.status().live()).isEqualTo("green");
    }

    @ParameterizedTest
    @CsvSource({"hang,ROLLED_BACK,no answer: GET /a", "old poll,COMMITTED,drained", "new poll,COMMITTED,drained"})
    void shouldTellAHangingOperationFromALongPoll(String kind, SwitchStep outcome, String reason) throws Exception {
        service.startAll("b1", "g1");
        one("b1").overdue = Map.of(kind.equals("old poll") ? "GET /a" : "GET /b", 0);
        CompletableFuture<SwitchResult> result = bake(Duration.ofSeconds(2));

        one("b1").overdue = Map.of("GET /a", 3); // the new leader can cause this, so it is no excuse
        one("g1").overdue = Map.of("GET /a", 3);
        pass(3);
        if (kind.equals("new poll")) {
            one("g1").overdue = Map.of("GET /a", 0);
        }

        assertThat(result(result).outcome()).isEqualTo(outcome);
        assertThat(result(result).reason()).contains(reason);
    }

    @ParameterizedTest
    @CsvSource({"false,ROLLED_BACK", "true,BAKE"})
    void shouldRollBackSoonIfNothingIsAnsweredUnlessBothVersionsPoll(boolean polls, SwitchStep step) throws Exception {
        service.startAll("b1", "g1");
        for (int second = 0; second < 12; second++) {
            pass(1);
            one("b1").traffic.record(1000, false);
        }
        one("g1").overdue = Map.of("GET /a", 2, "GET /b", 1);
        one("b1").overdue = polls ? one("g1").overdue : Map.of();
        bake(Duration.ofMinutes(1));
        pass(13);

        assertThat(one("b1").blueGreen.status().step()).isEqualTo(step);
    }

    @Test
    void shouldReportAndReplaceALiveColourThatRefusesTraffic() throws Exception {
        service.colourSettings = service.colourSettings.andThen(builder -> builder.takeOver(true));
        service.startAll("b1", "g1");
        BlueGreen green = one("g1").blueGreen;
        one("b1").acceptsTraffic = false;
        pass(25);
        assertThat(green.outage()).isEmpty();
        one("g1").acceptsTraffic = false;
        pass(7);
        assertThat(green.outage().orElseThrow()).contains("check the readiness of [b1]");

        one("g1").acceptsTraffic = true;
        pass(3);
        assertThat(green.isLive()).as("blue may recover, too").isFalse();
        pass(4);

        assertThat(green.isLive()).isTrue();
        assertThat(green.outage()).isEmpty();
    }

    @Test
    void shouldRunJobsOnlyOnTheLiveColourEvenIfOneVersionLacksThem() throws Exception {
        service.startAll("b1", "g1");
        List<GroupLeadership> green = List.of(job("g1", "both"), job("g1", "added"));
        pass(2);
        List<GroupLeadership> blue = List.of(job("b1", "both"), job("b1", "dropped"));
        Await.until("blue runs its jobs", () -> blue.stream().allMatch(WholeInstanceTest::runs));
        assertThat(green).noneMatch(WholeInstanceTest::runs);
        Leadership.Leading dropped = (Leadership.Leading) blue.get(1).current();

        SwitchResult result = result(service.switchTo("b1", plan("green")));

        assertThat(result.reason()).isEqualTo("drained, but blue still has group dropped");
        assertThat(green).allMatch(WholeInstanceTest::runs);
        assertThat(blue).noneMatch(WholeInstanceTest::runs);
        assertThat(dropped.isValid()).isFalse();
    }

    @Test
    void shouldLeaveAGroupToTheServiceThatNamesIt() throws Exception {
        service.startAll("b1", "g1");
        try (BlueGreen blue = tills("b1");
                BlueGreen green = tills("g1")) {
            assertThat(result(service.switchTo("b1", plan("green"))).reason()).isEqualTo("drained");
            pass(2);

            assertThat(List.of(blue.isLive(), runs(job("b1", "tills")))).containsOnly(true);
            assertThat(List.of(green.isLive(), runs(job("g1", "tills")))).containsOnly(false);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "setting", "hook", "drain", "readiness", "rejection"})
    void shouldTakeOverOrSayThatNothingIsLive(String obstacle) throws Exception {
        service.colourSettings =
                service.colourSettings.andThen(builder -> builder.takeOver(!obstacle.equals("setting")));
        service.startAll("b1", "g1");
        One blue = one("b1");
        blue.servesAfterDrain = !obstacle.equals("hook");
        assertThat(result(service.switchTo("b1", plan("green"))).live()).isEqualTo("green");
        switch (obstacle) {
            case "drain" -> Await.get(blue.node.drain());
            case "readiness" -> blue.notReady = "no database";
            case "rejection" -> {
                blue.warmUp = () -> {
                    throw new IllegalStateException("no cache");
                };
                assertThat(result(service.switchTo("b1", plan("blue").asDryRun()))
                                .live())
                        .isEqualTo("green");
            }
            default -> {}
        }
        GroupLeadership job = job("b1", "billing");
        warnings.start();
        logger.addAppender(warnings);

        service.kill("g1");
        pass(7);

        assertThat(blue.blueGreen.isLive()).isEqualTo(obstacle.equals("nothing"));
        assertThat(blue.blueGreen.outage().isEmpty()).isEqualTo(obstacle.equals("nothing"));
        assertThat(runs(job)).isEqualTo(!obstacle.equals("rejection"));
        assertThat(warnings.list).hasSize(obstacle.matches("setting|rejection") ? 1 : 0);
        pass(10);
        assertThat(warnings.list).hasSize(obstacle.equals("nothing") ? 0 : 1);
    }

    @Test
    void shouldSwitchByItselfOnceToEachNewVersion() throws Exception {
        service.colourSettings =
                service.colourSettings.andThen(builder -> builder.autoSwitch(2).plans(TestService::plan));
        service.startAll("b1", "b2", "g1");
        BlueGreen blue = one("b1").blueGreen;
        one("g1").warmUp = () -> {
            throw new IllegalStateException("no cache");
        };
        pass(2);
        assertThat(blue.status().history()).isEmpty();

        service.start("g2");
        pass(3);
        assertThat(blue.status().history())
                .extracting(HistoryLine::step)
                .containsExactly(SwitchStep.PREPARE, SwitchStep.WARM, SwitchStep.ABORTED);

        service.kill("g1");
        service.kill("g2");
        service.colourSettings = service.colourSettings.andThen(builder -> builder.version("fixed"));
        service.start("g3");
        service.start("g4");
        service.awaitLive("green");
        pass(4);
        assertThat(blue.status().step()).isEqualTo(SwitchStep.COMMITTED);
        assertThat(blue.status().generation())
                .as("the retired version is not new")
                .isEqualTo(2);
    }

    @Test
    void shouldRefuseASecondPartInTheSameService() throws Exception {
        service.startAll("b1");

        assertThatThrownBy(BlueGreen.builder(one("b1").node, "shop")
                        .colour("green")
                        .version("2")::start)
                .hasMessageContaining("already has a BlueGreen for service shop");
    }

    @Test
    void shouldKeepBothColoursInALimitedInSyncSet() throws Exception {
        service.settings = builder -> builder.replicas(2).failureTimeout(Duration.ofMillis(300));
        service.colourSettings = service.colourSettings.andThen(builder -> builder.takeOver(true));
        service.startAll("b1", "b2", "g1");
        pass(6);

        service.kill("b1");
        service.kill("b2");

        service.awaitLedBy("green");
        service.awaitLive("green");
    }

    @Test
    void shouldWriteADeletedReportAgain() throws Exception {
        service.startAll("b1", "g1");
        pass(1);
        RecordStore records = one("b1").node.records();
        String name = InstanceReport.name("shop", NodeId.of("g1"));

        Await.get(
                records.delete(name, Await.get(records.read(name)).orElseThrow().version()));

        Await.until("the report is back", () -> Await.get(records.read(name)).isPresent());
    }

    private CompletableFuture<SwitchResult> bake(Duration time) {
        CompletableFuture<SwitchResult> result =
                service.switchTo("b1", plan("green").withBakeTime(time));
        Await.until("green bakes", () -> one("g1").blueGreen.status().step() == SwitchStep.BAKE);
        return result;
    }

    private BlueGreen tills(String name) {
        HaNode node = one(name).node;
        node.leadership("tills");
        return BlueGreen.builder(node, "tills")
                .colour(TestService.colour(name))
                .version("1")
                .initiallyLive("blue")
                .groups(node.log(GroupId.of("tills")).orElseThrow())
                .start();
    }

    private One one(String name) {
        return service.instances.get(name);
    }

    private GroupLeadership job(String instance, String name) {
        return one(instance).node.leadership(name);
    }

    private static boolean runs(GroupLeadership job) {
        return job.current() instanceof Leadership.Leading;
    }

    /** Lets simulated time pass. */
    private static void pass(int seconds) throws InterruptedException {
        TestEnvironment.current().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }
}
