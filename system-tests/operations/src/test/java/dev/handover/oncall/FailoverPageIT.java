package dev.handover.oncall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page in chromium while processes are killed and paused. The cost that it shows for a failover is compared with
 * the gap that this test measures. Screenshots go to {@code target/screenshots}.
 */
@Timeout(600)
@Tag(Tier.EXTENDED)
class FailoverPageIT {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final String JOB = "[data-job='billing/Orders.bill']";
    private static final String GUARD = "[data-guard=" + Orders.GUARD + "]";

    /** The page rounds to whole seconds from 10 s on, and the gap of a job includes its interval. */
    private static final double TOLERANCE_SECONDS = 1.5;

    private static final double ROUNDING_SECONDS = 0.1;

    private record Instance(Child process, int port) {}

    @TempDir
    Path directory;

    private final List<Child> processes = new ArrayList<>();
    private final List<String> complaints = new ArrayList<>();
    private Class<?> application = Orders.class;
    private PostgresServer database;
    private Browser browser;

    @AfterEach
    void endProcesses() {
        processes.forEach(Child::close);
    }

    private void withBrowser(Path data, Executable story) throws Throwable {
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
        try (PostgresServer server = new PostgresServer(data);
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            database = server;
            browser = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions()
                            .setExecutablePath(Path.of("/usr/bin/chromium"))
                            .setArgs(List.of("--no-sandbox")));
            story.execute();
            assertThat(complaints).isEmpty();
        }
    }

    @Test
    void shouldShowWhatCallersHaveSeen(@TempDir Path data) throws Throwable {
        withBrowser(data, () -> {
            Instance blue = start("web-1", "blue", false);
            Instance green = start("web-2", "green", true);

            withoutLogin(blue);
            Page page = open(green, Deployment.USER + ":" + Deployment.PASSWORD + "@");
            runNow(page);
            lateAnswer(page);
            killOfTheLiveColour(page, blue, green);
            page.close();

            Instance next = start("web-3", "green", false);
            page = open(next, "");
            pauseOfTheLeader(page, green, next);
            outageOfTheDatabase(page, next);
        });
    }

    @Test
    void shouldSayWhatCallersCanDoAndHowLongTheyHaveWaited(@TempDir Path data) throws Throwable {
        application = Counter.class;
        withBrowser(data, () -> {
            Instance leader = start("web-1", "blue", false);
            Instance second = start("web-2", "blue", false);
            start("web-3", "blue", false);
            Page page = open(second, "");
            that(page, "#summary").containsText(Pattern.compile("groups serve. All 3 nodes are up"));

            killOfTheLeader(page, leader, second);
            outageWithoutTraffic(page, second);
        });
    }

    private void killOfTheLeader(Page page, Instance leader, Instance next) {
        assertThat(succeeds(next, "/write")).isTrue();
        that(page, JOB).containsText("led by web-1");
        long killed = System.nanoTime();
        leader.process().kill();
        Await.until("a write succeeds", () -> succeeds(next, "/write"));
        double gap = (System.nanoTime() - killed) / 1e9;

        that(page, "#summary").containsText(Pattern.compile("Instance web-1 was lost.* 2 of 3 nodes are up"));
        Locator cost = page.locator("#changes li:has-text('leader lost: web-1') .millis");
        PlaywrightAssertions.assertThat(cost).hasText(Pattern.compile("\\d m?s$"));
        page.evaluate("$('replication').open = true");
        page.click("[data-topic=interruptions]");
        String record = page.locator("[data-key='interruptions shared'] .detail")
                .textContent()
                .replaceFirst("(?s).*mean time to recovery (\\S+ \\S+) .*", "$1");
        double shown = seconds(cost.textContent());
        System.out.println(
                "the timeline shows " + shown + " s and the record " + record + " for a gap of " + gap + " s");
        assertThat(shown).as("the timeline").isCloseTo(gap, within(TOLERANCE_SECONDS));
        assertThat(seconds(record))
                .as("one of the groups that the timeline covers")
                .isLessThanOrEqualTo(shown + ROUNDING_SECONDS);
        page.setViewportSize(390, 844);
        that(page, "#nodes .narrow:has-text('web-1')").isVisible();
    }

    private void outageWithoutTraffic(Page page, Instance instance) {
        database.stop();
        that(page, "#summary")
                .containsText(Pattern.compile(
                        "The database does not answer.* Writes fail. Reads and jobs continue for \\d+ s more."));
        that(page, "#state").containsText("Down");
        assertThat(succeeds(instance, "/read")).isTrue();
        int runs = allRuns();
        Await.until("the job runs", () -> allRuns() > runs);
        screenshots(page, "only-reads");
        assertThat(succeeds(instance, "/write")).isFalse();

        that(page, "#summary").containsText("No group serves");
        assertThat(succeeds(instance, "/read")).isFalse();
    }

    private int allRuns() {
        return processes.stream()
                .mapToInt(process -> runs(new Instance(process, 0)).size())
                .sum();
    }

    private static boolean succeeds(Instance instance, String path) {
        return Deployment.send(Deployment.request(instance.port(), path)).statusCode() == 200;
    }

    private void withoutLogin(Instance instance) {
        try (Page page = open(instance, "")) {
            that(page, JOB).containsText("led by web-1");
            that(page, "#read-only").containsText(Pattern.compile("no buttons.*handover.operators.role"));
            that(page, "[data-action]").hasCount(0);
            that(page, ".way").hasText("There is no earlier version to go back to.");
            screenshots(page, "no-login");
        }
    }

    /** This page is not that of the job's leader, and has the login in its address. */
    private void runNow(Page page) {
        that(page, "#summary").containsText("Both nodes are up");
        that(page, "#read-only").isHidden();
        press(page, JOB + " [data-action=pause-job]");
        that(page, JOB).containsText("Paused by ada");
        Instant asked = Instant.now();
        press(page, JOB + " [data-action=run-job]");
        page.click(JOB + " .marks");
        Locator newest =
                page.locator(JOB + " .below p:has-text('succeeded') time").first();
        Await.until("the run is shown", Duration.ofSeconds(20), () -> Instant.parse(newest.getAttribute("datetime"))
                .isAfter(asked));
        page.click(JOB + " .marks");
        press(page, JOB + " [data-action=resume-job]");
    }

    private void lateAnswer(Page page) {
        List<Route> held = new ArrayList<>();
        page.route("**/open-guard", held::add);
        page.click(GUARD + " [data-action=open-guard]");
        page.getByLabel("Duration").selectOption("until-resumed");
        page.click("#go");
        page.waitForCondition(() -> !held.isEmpty());
        page.click("#cancel");
        page.click(JOB + " [data-action=pause-job]");

        page.waitForResponse("**/open-guard", held.get(0)::resume).finished();
        that(page, GUARD).containsText("Obeyed by 2 of 2");

        assertThat(page.textContent("#outcome")).isEmpty();
        assertThat(page.isEnabled("#go")).isTrue();
        page.click("#cancel");
        screenshots(page, "switched-guard");
        page.setViewportSize(390, 844);
        assertThat(
                        page.locator(GUARD + " th")
                                .evaluate(
                                        """
                        name => {
                          const text = document.createRange();
                          text.selectNodeContents(name);
                          return text.getClientRects().length;
                        }"""))
                .as("the lines of the guard's name on a phone")
                .isEqualTo(1);
        press(page, GUARD + " [data-action=resume-guard]");
    }

    private void killOfTheLiveColour(Page page, Instance blue, Instance green) {
        assertThat(health(blue, "traffic")).isTrue();
        assertThat(health(green, "traffic")).isFalse();

        long killed = System.nanoTime();
        blue.process().kill();
        Await.until("green takes traffic", () -> health(green, "traffic"));
        double gap = (System.nanoTime() - killed) / 1e9;

        assertThat(page.textContent("#summary"))
                .as("the database still lists the killed node")
                .contains("1 of 2 nodes is up");
        assertThat(page.textContent("#problems")).doesNotContain("learner");
        assertThat(gap).isGreaterThan(4.5);
        assertCost(page, "leader lost, live colour lost: web-1", gap);
        page.evaluate("$('replication').open = true");
        page.click("[data-topic=interruptions]");
        Locator recovery = page.locator("[data-key='interruptions billing'] .detail");
        assertThat(seconds(recovery.textContent().replaceFirst("(?s).*mean time to recovery (\\S+ \\S+) .*", "$1")))
                .as("the mean time to recovery")
                .isCloseTo(gap, within(TOLERANCE_SECONDS));
        screenshots(page, "killed-colour");
    }

    private void pauseOfTheLeader(Page page, Instance leader, Instance next) {
        that(page, "#summary").containsText("Both nodes are up");
        that(page, JOB).containsText("led by web-2");
        that(page, "#changes").containsText("live colour lost: web-1");

        leader.process().pause();
        that(page, JOB).containsText("No leader reports");
        assertThat(page.textContent("#summary")).doesNotContain("Both nodes are up");
        screenshots(page, "paused-leader");
        next.process().awaitLine(Orders.RUN);

        List<Long> before = runs(leader);
        double gap = (runs(next).get(0) - before.get(before.size() - 1)) / 1e3;
        assertThat(gap).isGreaterThan(8);
        assertCost(page, "leader lost: web-2", gap);
        leader.process().kill();
    }

    private void outageOfTheDatabase(Page page, Instance last) {
        that(page, JOB).containsText("led by web-3");
        database.stop();
        that(page, JOB + " .badge").hasText("stopped");
        that(page, "#jobs h2 .old").isVisible();

        int runs = runs(last).size();
        for (int look = 0; look < 8; look++) {
            page.waitForFunction("seen => latest.version !== seen", page.evaluate("latest.version"));
            assertThat(page.textContent(JOB)).contains("stopped").doesNotContain("began");
        }
        assertThat(runs(last)).hasSize(runs);
        screenshots(page, "stopped-job");
    }

    private static void assertCost(Page page, String text, double gapSeconds) {
        Locator cost = page.locator("#changes li:has-text('" + text + "') .millis");
        PlaywrightAssertions.assertThat(cost).hasText(Pattern.compile("\\d s$"));
        Await.until(
                text + " has cost " + gapSeconds + " s",
                () -> Math.abs(seconds(cost.textContent()) - gapSeconds) < TOLERANCE_SECONDS);
        System.out.println(text + ": the page shows " + cost.textContent() + " for a gap of " + gapSeconds + " s");
    }

    private static double seconds(String shown) {
        return Double.parseDouble(shown.split(" ")[0]) / (shown.endsWith(" ms") ? 1000 : 1);
    }

    private static List<Long> runs(Instance instance) {
        return instance.process().lines().stream()
                .filter(line -> line.startsWith(Orders.RUN))
                .map(line -> Long.valueOf(line.substring(Orders.RUN.length())))
                .toList();
    }

    /** @param hasLogin whether it has the login of the manual, and not only the settings of the README */
    private Instance start(String host, String colour, boolean hasLogin) throws IOException {
        int port = FreePort.next();
        Properties settings = Deployment.manualsLogin(port);
        settings.keySet().removeIf(key -> !hasLogin && key.toString().startsWith("handover.operators."));
        Child process = Program.java(
                        application,
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djava.io.tmpdir=" + directory)
                .with(settings.entrySet().stream()
                        .map(one -> "--" + one.getKey() + "=" + one.getValue())
                        .toList())
                .with(
                        "--spring.application.name=orders",
                        "--spring.datasource.url=" + database.url(),
                        "--server.address=127.0.0.1",
                        "--server.port=" + port,
                        "--handover.store=database",
                        "--handover.host=" + host,
                        "--handover.transport.host=127.0.0.1",
                        "--handover.failure-timeout=3s",
                        "--handover.blue-green.colour=" + colour)
                .limit(Duration.ofMinutes(2))
                .start();
        processes.add(process);
        Instance instance = new Instance(process, port);
        process.awaitLine("Started " + application.getSimpleName());
        Await.until(host + " is in sync", () -> health(instance, "in-sync"));
        return instance;
    }

    private static boolean health(Instance instance, String check) {
        return succeeds(instance, "/actuator/health/" + check);
    }

    private Page open(Instance instance, String login) {
        Page page = browser.newContext().newPage();
        page.setDefaultTimeout(PATIENCE_MILLIS);
        page.onPageError(complaints::add);
        page.navigate("http://" + login + "127.0.0.1:" + instance.port() + "/actuator/handover/page");
        return page;
    }

    private static void press(Page page, String button) {
        page.click(button);
        page.click("#go");
        that(page, "#outcome").containsText("Done");
        page.click("#cancel");
    }

    private static void screenshots(Page page, String name) {
        for (int width : List.of(390, 1400)) {
            page.setViewportSize(width, 900);
            page.screenshot(new Page.ScreenshotOptions()
                    .setFullPage(true)
                    .setPath(Path.of("target/screenshots", name + "-" + width + ".png")));
            assertThat(page.evaluate(
                            "[...document.querySelectorAll('html, .box')].every(box => box.scrollWidth <= innerWidth)"))
                    .as("nothing sticks out")
                    .isEqualTo(true);
        }
    }

    private static LocatorAssertions that(Page page, String selector) {
        return PlaywrightAssertions.assertThat(page.locator(selector));
    }
}
