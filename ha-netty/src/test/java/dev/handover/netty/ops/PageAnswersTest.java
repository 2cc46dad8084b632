package dev.handover.netty.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.handover.Tier;
import dev.handover.ops.OpsAction;
import dev.handover.ops.OpsItem;
import dev.handover.ops.OpsLevel;
import dev.handover.ops.OpsPage;
import dev.handover.ops.OpsSnapshot;
import dev.handover.ops.OpsVerdict;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the operations page says when something else than the node answers an action: a login, a proxy, or nobody. */
@Timeout(120)
@Tag(Tier.SYSTEM)
class PageAnswersTest {
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final String HOSTILE = "<img src=x onerror=alert(1)>&amp;" + "x".repeat(200);
    private static final String LOGIN = "<html><form>Done: please log in</form></html>";

    private static Playwright playwright;
    private static Browser browser;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private HttpServer server;
    private Page page;
    private volatile Answer answer = exchange -> {};

    private volatile OpsVerdict.State state = OpsVerdict.State.CRITICAL;

    private interface Answer {
        void to(HttpExchange exchange) throws IOException;
    }

    @BeforeAll
    static void launch() {
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(CHROMIUM)
                        .setArgs(List.of("--no-sandbox"))); // tests may run as root, in a container
    }

    @AfterAll
    static void quit() {
        if (playwright != null) {
            playwright.close(); // and with it the browser
        }
    }

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            switch (exchange.getRequestURI().getPath()) {
                case "/form/", "/json/" -> answer(exchange, 200, "text/html; charset=utf-8", page(exchange));
                case "/form/status.json", "/json/status.json" ->
                    answer(exchange, 200, "application/json", snapshot().toJson());
                case "/form/actions/transfer", "/json/transfer" -> answer.to(exchange);
                case "/login" -> answer(exchange, 200, "text/html", LOGIN);
                default -> answer(exchange, 404, "text/plain", "");
            }
        });
        server.start();
    }

    @AfterEach
    void end() {
        if (page != null) {
            page.close();
        }
        server.stop(0);
        threads.shutdownNow();
    }

    /** As OpsServer serves it, or the actuator. */
    private static String page(HttpExchange exchange) {
        return exchange.getRequestURI().getPath().equals("/form/")
                ? OpsPage.html()
                : OpsPage.html().replaceFirst("<head>", "<head><meta name=\"handover-actions\" content=\"json\">");
    }

    private OpsSnapshot snapshot() {
        return new OpsSnapshot(
                Instant.now(),
                "a",
                1,
                List.of(),
                List.of(),
                List.of(),
                List.of(new OpsItem(
                        "incidents",
                        HOSTILE,
                        OpsLevel.WARN,
                        "open",
                        new TreeMap<>(Map.of("age of the copy ms", 87_700.0)),
                        "disk\n" + HOSTILE)),
                List.of(new OpsAction("transfer", "orders", List.of("b"), "gives the leadership away")),
                0,
                new OpsVerdict(
                        HOSTILE,
                        List.of(new OpsVerdict.Problem(state, HOSTILE, HOSTILE, HOSTILE, HOSTILE, HOSTILE)),
                        List.of(new OpsVerdict.Node(
                                "a", "up", true, HOSTILE, new TreeMap<>(Map.of("leads", List.of("g".repeat(64))))))),
                Map.of());
    }

    private static void answer(HttpExchange exchange, int status, String type, String body) throws IOException {
        exchange.getRequestBody().readAllBytes();
        byte[] bytes = body.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private static void redirect(HttpExchange exchange, int status) throws IOException {
        exchange.getResponseHeaders().set("Location", "/login");
        answer(exchange, status, "text/html", "");
    }

    private static void byNode(HttpExchange exchange, int status, String outcome, String words) throws IOException {
        if (exchange.getRequestURI().getPath().startsWith("/json/")) {
            answer(exchange, status, "application/json", "{\"" + outcome + "\":\"" + words + "\"}");
        } else {
            exchange.getResponseHeaders().set(OpsPage.OUTCOME, outcome);
            answer(exchange, status, "text/plain", words + "\n");
        }
    }

    /** Asks for a transfer on each kind of page, and expects these words at the beginning of what is said. */
    private void says(Answer given, String expected) {
        answer = given;
        List<String> errors = new ArrayList<>();
        if (page == null) {
            page = browser.newPage(); // takes longer than all the rest
        }
        page.onPageError(errors::add);
        for (String kind : List.of("form", "json")) {
            page.navigate("http://127.0.0.1:" + server.getAddress().getPort() + "/" + kind + "/");
            page.locator("button[data-topic='actions']").click();
            page.locator("button[data-action='transfer']").click();
            page.locator("#confirm").fill("orders");
            page.locator("#go").click();
            PlaywrightAssertions.assertThat(page.locator("#outcome"))
                    .containsText(expected, new LocatorAssertions.ContainsTextOptions().setTimeout(20_000));
            assertThat(page.locator("#outcome").textContent()).as(kind).startsWith(expected);
            assertThat(errors).isEmpty();
        }
    }

    @Test
    void shouldShowWhatOthersHaveWrittenAsText() {
        page = browser.newPage(new Browser.NewPageOptions()
                .setViewportSize(390, 844)
                .setIsMobile(true)
                .setColorScheme(ColorScheme.DARK));
        List<String> errors = new ArrayList<>();
        page.onPageError(errors::add);
        page.onDialog(dialog -> errors.add(dialog.message()));
        page.navigate("http://127.0.0.1:" + server.getAddress().getPort() + "/form/#all");

        Locator incident = page.locator("article").filter(new Locator.FilterOptions().setHasText("open"));
        PlaywrightAssertions.assertThat(incident.locator(".detail"))
                .containsText(HOSTILE, new LocatorAssertions.ContainsTextOptions().setTimeout(20_000));

        assertThat(incident.locator(".name").textContent()).isEqualTo(HOSTILE);
        assertThat(incident.locator(".value").textContent()).isEqualTo("88 s");
        assertThat(page.locator("#state").textContent()).endsWith("Critical");
        assertThat(page.locator("#first code").textContent()).isEqualTo(HOSTILE);
        assertThat(page.locator("img").count()).isZero();
        assertThat(page.evaluate("document.documentElement.scrollWidth <= window.innerWidth"))
                .as("nothing sticks out of a phone")
                .isEqualTo(true);
        assertThat(errors).isEmpty();
    }

    @Test
    void shouldNotStayHealthyWhenTheNodeFallsSilent() {
        state = OpsVerdict.State.NOTICE;
        page = browser.newPage();
        page.clock().install();
        page.navigate("http://127.0.0.1:" + server.getAddress().getPort() + "/form/");
        LocatorAssertions.ContainsTextOptions soon = new LocatorAssertions.ContainsTextOptions().setTimeout(20_000);
        PlaywrightAssertions.assertThat(page.locator("#state")).containsText("Healthy", soon);
        assertThat(page.locator("article, #first .problem").count())
                .as("details are closed")
                .isZero();

        server.stop(0);
        page.clock().runFor(10_000);
        PlaywrightAssertions.assertThat(page.locator("#state")).containsText("Unknown", soon);
    }

    @Test
    void shouldSayDoneOnlyIfTheNodeSaysSo() {
        says(exchange -> byNode(exchange, 200, "done", "b leads epoch 4"), "Done: b leads epoch 4");
        says(exchange -> byNode(exchange, 409, "refused", "b is not in sync"), "Not done (409): b is not in sync");
        says(exchange -> byNode(exchange, 504, "unknown", "not known yet"), "Unknown (504): not known yet");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldNotTakeALoginForSuccess() {
        says(exchange -> answer(exchange, 200, "text/html", LOGIN), "Unknown (200): the answer is not from this node");
        says(
                exchange -> answer(exchange, 200, "text/plain", "Done"),
                "Unknown (200): the answer is not from this node");
        says(exchange -> redirect(exchange, 302), "Not done: the request was redirected");
        says(exchange -> redirect(exchange, 307), "Not done: the request was redirected");
        says(exchange -> answer(exchange, 401, "text/html", LOGIN), "Not done (401): ");
        says(
                exchange -> answer(exchange, 403, "application/json", "{\"error\":\"Forbidden\"}"),
                "Not done (403): you may not do this, or your login has expired");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldNotTakeAProxysErrorOrALostConnectionForAnAnswer() {
        says(exchange -> answer(exchange, 502, "text/html", "<h1>Bad gateway</h1>"), "Unknown (502): ");
        says(exchange -> answer(exchange, 200, "text/html", "<h1>Sorry, we are down</h1>"), "Unknown (200): ");
        says(HttpExchange::close, "Unknown: the answer did not arrive");
        says(
                exchange -> { // cut off in the middle
                    exchange.getResponseHeaders().set(OpsPage.OUTCOME, "done");
                    exchange.sendResponseHeaders(200, 1000);
                    exchange.getResponseBody().write("{\"done\":\"b".getBytes(UTF_8));
                    exchange.getResponseBody().flush();
                    exchange.close();
                },
                "Unknown: the answer did not arrive");
    }
}
