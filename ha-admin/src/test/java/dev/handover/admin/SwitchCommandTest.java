package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.NodeId;
import dev.handover.TestEnvironment;
import dev.handover.TestThread;
import dev.handover.Tier;
import dev.handover.event.HaEvent.SwitchStep;
import dev.handover.internal.Environment;
import dev.handover.jobs.Jobs;
import dev.handover.ops.OpsModel;
import dev.handover.replication.HaNode;
import dev.handover.replication.Latch;
import dev.handover.replication.Simulated;
import dev.handover.replication.SimulatedTests;
import dev.handover.takeover.bluegreen.BlueGreen;
import dev.handover.takeover.bluegreen.BlueGreenHooks;
import dev.handover.takeover.bluegreen.SwitchPlan;
import dev.handover.takeover.bluegreen.TrafficMonitor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Simulated
@Tag(Tier.SLOW)
class SwitchCommandTest {
    private final String voters = TestNodes.voters("a", "b", "c");

    @Test
    @SuppressWarnings("try") // the third node only votes
    void shouldControlASwitchWithThePlanOfTheApplication() throws Exception {
        Path data = SimulatedTests.directory();
        try (HaNode a = TestNodes.voter("a", voters, data.resolve("a")).start();
                HaNode b = TestNodes.voter("b", voters, data.resolve("b")).start();
                HaNode c = TestNodes.voter("c", voters, data.resolve("c")).start();
                BlueGreen blue = start(a, "blue");
                BlueGreen green = start(b, "green")) {
            Await.until(
                    "green may become live",
                    () -> blue.isLive()
                            && Await.get(blue.check("green")).isEmpty()
                            && Await.get(green.check("green")).isEmpty());

            Ran refused = ask("orders", "--to", "blue");
            assertThat(refused.code()).isEqualTo(3);
            assertThat(refused.err()).contains("blue is already live");
            assertThat(ask("order").err()).contains("there is no blue-green service order");
            assertThat(ask("orders", "--approve", "all").code()).isEqualTo(2);
            assertThat(ask("orders", "--abort", "--dry-run").code()).isEqualTo(2);

            assertThat(ask("orders", "--to", "green").out()).contains("switch to green: PREPARE");
            Await.until("it waits", () -> ask("orders").out().contains("SWITCH waits for an approval"));
            assertThat(ask("orders", "--approve", "switch").code()).isZero();
            Await.until("green is live", green::isLive);
            assertThat(ask("orders", "--abort").out()).contains("blue is live");
            assertThat(ask("orders", "--wait").code())
                    .as("it was not committed")
                    .isEqualTo(Admin.PROBLEMS);
        }
    }

    @Test
    void shouldWaitForTheEndOfASwitchKeepAStandInAndGoBack() throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            BlueGreen blue = start(cluster.node("a"), "blue");
            Await.until("blue is live", blue::isLive);
            TestThread<Ran> release = TestThread.call(() -> ask("orders", "--to", "green", "--wait"));
            TestEnvironment.current().sleep(Duration.ofSeconds(25).toNanos()); // the deployment is slow
            try (BlueGreen green = start(cluster.node("b"), "green")) {
                Await.until("it waits", () -> ask("orders").out().contains("SWITCH waits for an approval"));
                assertThat(ask("orders", "--idle").code()).isEqualTo(Admin.REFUSED);
                assertThat(ask("orders", "--approve", "switch").code()).isZero();

                Await.until("green is live", green::isLive);
                Ran released = release.get();
                assertThat(released.code()).as(released.toString()).isZero();
                assertThat(released.err()).contains("waiting: ", "BAKE, green is live", "COMMITTED, green is live");
                assertThat(ask("orders", "--idle").out().strip()).isEqualTo("blue");
            }

            cluster.stop("b");
            Await.until(
                    "blue stands in", () -> ask("orders").out().contains("blue is live; switch to blue: COMMITTED"));
            assertThat(ask("orders", "--json").json()).containsEntry("standIn", true);
            assertThat(ask("orders", "--keep").out()).contains("wanted: blue", "wayBack: closed");

            cluster.start("b");
            try (BlueGreen green = start(cluster.node("b"), "green")) {
                Await.until(
                        "the way back opens",
                        () -> Boolean.TRUE.equals(ask("orders", "--json").json().get("wayBackOpen")));
                assertThat(ask("orders", "--back").out())
                        .contains("live: green")
                        .doesNotContain("closed");
                Await.until("green is live", green::isLive);
            }
            blue.close();
        }
    }

    @Test
    @SuppressWarnings("try") // the page only answers the tool
    void shouldSayWhyNothingServesAndWhatToDo() throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            BlueGreen blue = start(cluster.node("a"), "blue");
            Await.until("blue is live", blue::isLive);
            try (BlueGreen green = start(cluster.node("b"), "green");
                    OpsModel page = OpsModel.of(cluster.node("b"))) {
                Await.until(
                        "green is ready", () -> Await.get(green.check("green")).isEmpty());
                assertThat(ask("orders").code()).isZero();
                cluster.stop("a");
                Await.until("blue is gone", () -> green.outage().isPresent());

                String reason = "green does not stand in, because";
                String remedy = "ha-admin switch --service orders --to green";
                Ran shown = ask("orders");
                assertThat(shown.out()).contains("state: blue is live, but does not serve", reason, remedy);
                assertThat(shown.code()).isEqualTo(Admin.PROBLEMS);
                assertThat(cluster.admin("status").out())
                        .startsWith("Down. The live colour of service orders is gone")
                        .contains("raffic fail", reason, remedy);
            }
        }
    }

    @Test
    void shouldNotTakeTheReasonOfAnAbortForAnOutage() throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            BlueGreen blue = start(cluster.node("a"), "blue");
            Await.until("blue is live", blue::isLive);
            try (BlueGreen green = start(cluster.node("b"), "green")) {
                Await.until(
                        "green is ready", () -> Await.get(green.check("green")).isEmpty());
                Await.get(blue.begin(blue.plan("green").withApprovalBefore(Duration.ofHours(1), SwitchStep.SWITCH)));
                String reason = "status 500; problem: no stock";
                Await.get(blue.abort(reason));
                Await.until("the switch has ended", () -> Stream.of(blue, green)
                        .allMatch(one -> one.status().step() == SwitchStep.ABORTED));

                Ran shown = ask("orders");
                assertThat(shown.code()).isZero();
                assertThat(shown.out()).contains(reason);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10,4,ROLLED_BACK", "1000,0,COMMITTED"})
    void shouldWaitWhileNewErrorsProlongTheBake(int failsEvery, int code, String outcome) throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            BlueGreen blue = quiet(cluster.node("a"), "blue", number -> false);
            Await.until("blue is live", blue::isLive);
            quiet(cluster.node("b"), "green", number -> number % failsEvery == 2);
            TestThread<Ran> release = TestThread.call(() -> ask("orders", "--to", "green", "--wait"));
            TestEnvironment.current().sleep(Duration.ofSeconds(60).toNanos());
            assertThat(ask("orders").out()).contains("more errors in GET /pay prolong the bake, to at most 200 s");
            TestEnvironment.current().sleep(Duration.ofSeconds(150).toNanos());

            Ran released = release.get();

            assertThat(released.code()).as(released.toString()).isEqualTo(code);
            assertThat(released.err()).contains("BAKE for 190 s of at least 10 s; a doubt can prolong it to 200 s");
            assertThat(released.out()).contains(outcome);
        }
    }

    /** Starts a colour that gets a request every three seconds while it is live. */
    private static BlueGreen quiet(HaNode node, String colour, IntPredicate fails) {
        TrafficMonitor traffic = new TrafficMonitor();
        BlueGreen service = BlueGreen.builder(node, "orders")
                .colour(colour)
                .version(colour)
                .traffic(traffic)
                .tick(Duration.ofMillis(500))
                .plans(to -> SwitchPlan.to(to)
                        .withBakeTime(Duration.ofSeconds(10))
                        .withErrorTimeout(Duration.ofSeconds(200)))
                .start();
        AtomicInteger requests = new AtomicInteger();
        TestEnvironment.current().timers().every(3, TimeUnit.SECONDS, () -> {
            if (service.isLive()) {
                traffic.record("GET /pay", 1_000_000, fails.test(requests.incrementAndGet()));
            }
        });
        return service;
    }

    @Test
    void shouldTryOnlyTheReadyProcessesOfADeploymentWhateverTheirBuild() throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            Ran unknown = ask("orders", "--deploy", "false");
            assertThat(unknown.code()).isEqualTo(Admin.REFUSED);
            assertThat(unknown.err()).contains("nothing was deployed", "add --to blue");
            TestThread<Ran> first = deployment("--to", "blue");
            BlueGreen blue = deployed(cluster.node("a"), "blue", () -> true);
            assertThat(first.get().out()).contains("blue is live, without a comparison");

            assertThat(ask("order", "--deploy", "true").code()).isEqualTo(Admin.REFUSED);
            assertThat(ask("orders", "--deploy", "true", "--to", "blue").code()).isEqualTo(Admin.REFUSED);
            assertThat(ask("orders", "--deploy", "true", "--back").code()).isEqualTo(2);
            assertThat(ask("orders", "--deploy", "true", "--instances", "0").err())
                    .contains("at least 1");
            assertThat(ask("orders", "--to", "green", "--instances", "2").err()).contains("needs --deploy");
            assertThat(ask("orders", "--deploy", "false").err()).contains("'false green' ended with 1");

            TestThread<Ran> slow = deployment();
            AtomicBoolean ready = new AtomicBoolean();
            try (BlueGreen green = deployed(cluster.node("b"), "green", ready::get)) {
                TestEnvironment.current().sleep(Duration.ofSeconds(90).toNanos());
                assertThat(green.status().step()).isNull();
                ready.set(true);
                assertThat(slow.get().err()).contains("b: it is not ready", "COMMITTED, green is live");

                TestThread<Ran> settings = deployment();
                TestEnvironment.current().sleep(Duration.ofMinutes(1).toNanos());
                assertThat(green.isLive())
                        .as("the previous version still runs on blue")
                        .isTrue();
                blue.close();
                cluster.stop("a");
                cluster.start("a");
                try (BlueGreen again = deployed(cluster.node("a"), "blue", () -> true)) {
                    Ran ran = settings.get();
                    assertThat(ran.err())
                            .contains("a: it ran before; the script must replace every process", "BAKE, blue is live");
                    assertThat(ran.code()).isZero();
                    assertThat(again.status().wanted()).isEqualTo("blue");
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForTheWholeColourWithoutAdvice(boolean givesNumber) throws Exception {
        try (AdminCluster cluster = withTwoBlueInstances()) {
            TestThread<Ran> release = givesNumber ? deployment("--instances", "4") : deployment();
            List<String> nodes = givesNumber ? List.of("c", "d", "e", "f") : List.of("c", "d");
            for (String node : nodes) {
                TestEnvironment.current().sleep(Duration.ofSeconds(15).toNanos());
                assertThat(ask("orders").out()).doesNotContain("switch to green");
                if (!node.equals("c")) {
                    cluster.run(node, () -> HaNode.builder(NodeId.of(node))
                            .voters(voters)
                            .transport(TestNodes.transport())
                            .dataDirectory(cluster.data(node)));
                }
                deployed(cluster.node(node), "green", () -> true);
            }

            Ran ran = release.get();
            assertThat(ran.code()).as(ran.toString()).isZero();
            assertThat(ran.err())
                    .contains("green has 1 of " + nodes.size() + " instances ready (--instances", nodes + " in version")
                    .doesNotContain("start one", "start more", "earlier releases", "warning");
        }
    }

    @ParameterizedTest
    @Tag(Tier.EXTENDED)
    @ValueSource(booleans = {false, true})
    void shouldTryTooFewInstancesAtTheTimeLimitOnlyWithoutANumber(boolean givesNumber) throws Exception {
        try (AdminCluster cluster = withTwoBlueInstances()) {
            TestThread<Ran> release = givesNumber ? deployment("--instances", "2") : deployment();
            BlueGreen green = deployed(cluster.node("c"), "green", () -> true);
            TestEnvironment.current().sleep(Duration.ofSeconds(580).toNanos());
            assertThat(green.status().step()).isNull();

            Ran ran = release.get();
            assertThat(ran.code()).as(ran.toString()).isEqualTo(givesNumber ? 1 : 0);
            assertThat(ran.err())
                    .contains((givesNumber ? "within 10 min: " : "warning: after 10 min, ") + "green has 1 of 2");
            assertThat(green.isLive()).isEqualTo(!givesNumber);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameTheBreakerThatHasRejectedARelease(boolean hasName) throws Exception {
        try (AdminCluster cluster = withTwoBlueInstances()) {
            TestThread<Ran> release = deployment("--instances", "1");
            AtomicBoolean isOpen = new AtomicBoolean();
            BlueGreen green = BlueGreen.builder(cluster.node("c"), "orders")
                    .colour("green")
                    .version("2")
                    .plans(to -> SwitchPlan.to(to).withBakeTime(Duration.ofSeconds(1)))
                    .hooks(new BlueGreenHooks() {
                        @Override
                        public int openBreakers() {
                            return isOpen.get() ? 1 : 0;
                        }

                        @Override
                        public Set<String> openBreakerNames() {
                            return isOpen.get() && hasName ? Set.of("stock: a=b, c") : Set.of();
                        }
                    })
                    .start();
            green.onStatus(status -> isOpen.set("green".equals(status.live())));

            assertThat(release.get().out())
                    .contains("ROLLED_BACK, circuit breaker " + (hasName ? "stock: a=b, c" : "#1") + " keeps opening");
        }
    }

    private AdminCluster withTwoBlueInstances() throws Exception {
        AdminCluster cluster = new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters));
        cluster.start("a", "b", "c");
        deployed(cluster.node("a"), "blue", () -> true);
        Await.until("blue is live", deployed(cluster.node("b"), "blue", () -> true)::isLive);
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotReplaceAColourThatStillFinishesARun(boolean goesBack) throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            BlueGreen blue = deployed(cluster.node("a"), "blue", () -> true);
            Await.until("blue is live", blue::isLive);
            Latch mayEnd = new Latch();
            if (!goesBack) {
                beginRun(cluster.node("a"), mayEnd);
            }
            TestThread<Ran> release = deployment();
            BlueGreen green = deployed(cluster.node("b"), "green", () -> true);
            assertThat(release.get().out()).contains(goesBack ? "drained" : "blue still has a run of billing on a");
            if (goesBack) {
                beginRun(cluster.node("b"), mayEnd);
                assertThat(ask("orders", "--back", "--wait").code()).isZero();
            }

            TestThread<Ran> next = TestThread.call(() -> ask("orders", "--deploy", "false"));
            TestEnvironment.current().sleep(Duration.ofSeconds(40).toNanos());
            mayEnd.open();

            String idle = goesBack ? "green" : "blue";
            assertThat(next.get().err())
                    .containsSubsequence(
                            "waiting: " + idle + " still finishes a run of billing on " + (goesBack ? "b" : "a"),
                            "waiting: " + idle + " still finishes",
                            "'false " + idle + "' ended with 1");
            green.close();
            blue.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSucceedOnlyWhenTheOldColourMayBeStopped(boolean goesBack) throws Exception {
        try (AdminCluster cluster =
                new AdminCluster(SimulatedTests.directory()).withStore(List.of("--voters", voters))) {
            cluster.start("a", "b", "c");
            Await.until("blue is live", deployed(cluster.node("a"), "blue", () -> true)::isLive);
            Latch mayEnd = new Latch();
            beginRun(cluster.node("a"), mayEnd);
            TestThread<Ran> release = deployment("--wait-for-jobs");
            deployed(cluster.node("b"), "green", () -> true);
            TestEnvironment.current().sleep(Duration.ofSeconds(20).toNanos());

            try (OpsModel green = OpsModel.of(cluster.node("b"))) {
                String problem = "Jobs wait for a run on node a";
                Await.until(
                        "green shows the wait",
                        () -> String.valueOf(green.snapshot().verdict()).contains(problem));
                if (goesBack) {
                    assertThat(ask("orders", "--back", "--wait").code()).isZero();
                }
                mayEnd.open();
                Await.until(
                        "the wait ends",
                        () -> !String.valueOf(green.snapshot().verdict()).contains(problem));
            }
            assertThat(release.get().err()).contains("waiting: blue still finishes a run of billing on a");
            assertThat(release.get().err()).contains(goesBack ? "do not stop blue" : "you may stop it");
            assertThat(release.get().code()).isEqualTo(goesBack ? 4 : 0);
        }
    }

    /** The run ignores interrupts. */
    private static void beginRun(HaNode node, Latch mayEnd) throws InterruptedException {
        Latch begun = new Latch();
        Jobs.recurring(node, "billing").fixedDelay(Duration.ofDays(1)).execute(run -> {
            begun.open();
            while (!mayEnd.isOpen()) {
                TestEnvironment.current().park(Duration.ofMillis(100).toNanos());
                Thread.interrupted();
            }
        });
        begun.await();
    }

    /** The script only orders the deployment, which begins some simulated seconds later. */
    private TestThread<Ran> deployment(String... more) throws InterruptedException {
        String[] options = {"--voters", voters, "--service", "orders", "--deploy", "true"};
        TestThread<Ran> pipeline = TestThread.call(() -> Ran.command("", "switch", options, more));
        TestEnvironment.current().sleep(Duration.ofSeconds(15).toNanos());
        return pipeline;
    }

    private static BlueGreen deployed(HaNode node, String colour, BooleanSupplier ready) {
        return BlueGreen.builder(node, "orders")
                .colour(colour)
                .version(colour)
                .plans(to -> SwitchPlan.to(to).withBakeTime(Duration.ofSeconds(1)))
                .hooks(new BlueGreenHooks() {
                    @Override
                    public boolean acceptsTraffic() {
                        return ready.getAsBoolean();
                    }
                })
                .start();
    }

    private static BlueGreen start(HaNode node, String colour) {
        return BlueGreen.builder(node, "orders")
                .colour(colour)
                .version(colour)
                .traffic(requests())
                .initiallyLive("blue")
                .plans(to -> SwitchPlan.to(to)
                        .withBakeTime(Duration.ofSeconds(15))
                        .withApprovalBefore(Duration.ofMinutes(5), SwitchStep.SWITCH))
                .start();
    }

    /** Returns a monitor that sees 20 good requests a second, until the simulation ends. */
    private static TrafficMonitor requests() {
        Environment environment = TestEnvironment.current();
        TrafficMonitor traffic = new TrafficMonitor(environment::nanoTime);
        environment.timers().every(50, TimeUnit.MILLISECONDS, () -> traffic.record(1_000_000, false));
        return traffic;
    }

    private Ran ask(String service, String... more) {
        return Ran.command("", "switch", new String[] {"--voters", voters, "--service", service}, more);
    }
}
