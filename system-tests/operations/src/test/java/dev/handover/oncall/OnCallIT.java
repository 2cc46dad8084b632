package dev.handover.oncall;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import dev.handover.Await;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.PostgresServer;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A day on call in Debian's chromium, behind HAProxy and with a login: a bad release, a failing job, the way back, and
 * an outage of the database. The desktop uses only its keyboard. Screenshots go to {@code target/screenshots}.
 */
@Timeout(600)
@Tag(Tier.EXTENDED)
class OnCallIT {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final String PAYOUTS = "[data-job='payouts/Shop.payOut']";
    private static final String ENDPOINT = "/actuator/handover/";

    private final List<String> complaints = new ArrayList<>();
    private Deployment shop;
    private Page desktop;
    private Page phone;

    @Test
    @SuppressWarnings("try") // the database is stopped early
    void shouldNameEachFaultAndOfferItsRemedy(@TempDir Path directory, @TempDir Path data) throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
        try (PostgresServer database = PostgresServer.durable(data, "127.0.0.1");
                Deployment deployment = new Deployment(directory, database.url());
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
                Browser browser = playwright
                        .chromium()
                        .launch(new BrowserType.LaunchOptions()
                                .setExecutablePath(Path.of("/usr/bin/chromium"))
                                .setArgs(List.of("--no-sandbox")))) {
            shop = deployment;
            shop.start(0, "blue", "1.9");
            shop.start(1, "blue", "1.9");
            shop.open();
            shop.start(2, "green", "2.0");
            desktop = open(browser, new Browser.NewContextOptions().setViewportSize(1400, 800));
            phone = open(
                    browser,
                    new Browser.NewContextOptions()
                            .setViewportSize(390, 844)
                            .setIsMobile(true)
                            .setHasTouch(true)
                            .setColorScheme(ColorScheme.DARK));
            badRelease();
            failingJob();
            dashboard();
            wayBack();
            transferThroughEachInstance();
            shop.customers.shutdown();
            database.close();
            withoutDatabase();
            foreignTexts();
            assertThat(complaints).isEmpty();
        }
    }

    private void badRelease() {
        that(desktop, "#name").hasText("shop");
        that(desktop, "[data-standing=live]").hasText(Pattern.compile("blue 1.9.*web-1, web-2"));
        that(desktop, "#restorable").containsText("Oldest state that can be restored");
        byKeyboard("#releases [data-action=switch]", "shop");
        that(desktop, ".switch").containsText("rolled back");
        that(desktop, ".signals tr:has(.bad):has-text('GET /checkout')").containsText("100 % of");
        that(desktop, "[data-standing=rejected]").containsText("green 2.0");
        that(desktop, ".way").containsText("Fix green 2.0");
        assertThat(desktop.locator("#releases [data-action=back]").count()).isZero();
        that(desktop, "#changes").containsText("ada: switch shop");
        that(desktop, "#state").containsText("Healthy");
        that(desktop, "#guard-table").containsText(Pattern.compile("stockall closed.* of 75"));
        that(desktop, "#nodes").isHidden();
        screenshots("roll-back");
    }

    private void failingJob() throws Exception {
        shop.start(2, "green", "2.1");
        that(desktop, "[data-colour=green]").hasText(new Pattern[] {Pattern.compile("green 2.1")});
        byKeyboard("#releases [data-action=switch]", "shop");
        that(desktop, ".switch").containsText(Pattern.compile("bake\\d s left"));
        screenshots("bake");
        that(desktop, ".switch").containsText("committed");
        byKeyboard(PAYOUTS + " [data-action=run-job]", "");
        for (Page page : List.of(desktop, phone)) {
            that(page, "#first").containsText("Job Shop.payOut has failed");
            that(page, PAYOUTS).containsText(Shop.ERROR);
            that(page, "img").hasCount(0);
        }
        screenshots("failing-job");
        that(desktop, PAYOUTS).isInViewport();
    }

    /** Prometheus accepts every query, and has data for each panel that is not folded away. */
    private void dashboard() throws IOException {
        Map<String, String> expected = Map.of(
                "What is live?",
                "\"version\":\"2.1\"",
                "Way back",
                "\"1\"]",
                "Failing jobs",
                "\"1\"]",
                "Open breakers",
                "\"0\"]",
                "Without a leader",
                "\"0\"]");
        JsonArray panels = JsonParser.parseString(ProjectFiles.page("grafana/handover.json"))
                .getAsJsonObject()
                .getAsJsonArray("panels");
        panels.remove(panels.size() - 1)
                .getAsJsonObject()
                .getAsJsonArray("panels")
                .forEach(this::query);
        assertThat(panels).hasSize(12);
        for (JsonElement panel : panels) {
            String title = panel.getAsJsonObject().get("title").getAsString();
            Await.until("the panel " + title, () -> query(panel).contains(expected.getOrDefault(title, "\"value\"")));
        }
    }

    private String query(JsonElement panel) {
        String query = panel.getAsJsonObject()
                .getAsJsonArray("targets")
                .get(0)
                .getAsJsonObject()
                .get("expr")
                .getAsString()
                .replace("$job", "shop")
                .replace("$group", ".*");
        var answer = Deployment.send(Deployment.request(
                shop.prometheus, "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)));
        assertThat(answer.statusCode()).as("%s: %s", query, answer.body()).isEqualTo(200);
        return answer.body();
    }

    private void wayBack() throws IOException {
        byTouch(PAYOUTS + " [data-action=pause-job]", "");
        that(desktop, PAYOUTS).containsText("Paused by ada");
        that(phone, ".way").hasText("The way back to blue 1.9 is open.");
        byTouch("#releases [data-action=back]", "shop");
        that(desktop, ".switch").containsText("green 2.1 → blue 1.9committed");
        byTouch(PAYOUTS + " [data-action=resume-job]", "");
        assertThat(shop.typeCommand()).contains("a run is requested");
        that(desktop, PAYOUTS + " .marks").hasText("✕✓");
        that(desktop, "#state").containsText("Healthy");
        desktop.locator(PAYOUTS + " .marks").press("Enter");
        that(desktop, PAYOUTS).containsText("on web-3, version 2.1");
        that(desktop, "#changes").containsText("blue 1.9 went live in place of green 2.1");
        screenshots("way-back");
        desktop.locator("#all-changes").press("Enter");
        that(desktop, "#changes").containsText("green 2.0 was rolled back to blue 1.9");
        desktop.locator("#exact").press("Enter");
        that(desktop, "#changes li:first-child time").containsText(Pattern.compile("\\d\\d:\\d\\d:\\d\\d"));
    }

    private void transferThroughEachInstance() {
        for (int port : shop.management) {
            var answer = Deployment.send(transfer(port).header("Authorization", Deployment.LOGIN));
            assertThat(answer.body()).contains("\"done\"", "leads epoch");
        }
    }

    private static HttpRequest.Builder transfer(int port) {
        return Deployment.request(port, ENDPOINT + "transfer")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"subject\":\"shared\",\"confirm\":\"shared\"}"));
    }

    private void withoutDatabase() {
        Await.until(
                "the sessions fail",
                Duration.ofMinutes(2),
                () -> Deployment.send(Deployment.request(shop.front, "/cart")).statusCode() >= 500);
        for (int instance = 0; instance < shop.management.size(); instance++) {
            desktop.reload();
            that(desktop, "#first").containsText("The database does not answer");
            that(desktop, "#changes").containsText(Pattern.compile("stopped answering.*ada"));
        }
        screenshots("no-database");
        for (String part : List.of("page", "status.json", "events")) {
            assertThat(status(Deployment.request(shop.operations, ENDPOINT + part)))
                    .isEqualTo(401);
        }
        assertThat(status(transfer(shop.operations))).isEqualTo(401);
        // Another site can make a browser send these, together with its login.
        HttpRequest.Builder forged = Deployment.request(
                        shop.operations, ENDPOINT + "transfer?subject=shared&confirm=shared")
                .header("Authorization", Deployment.LOGIN)
                .POST(BodyPublishers.noBody());
        assertThat(status(forged)).isEqualTo(415);
        assertThat(status(forged.header("Content-Type", "text/plain"))).isEqualTo(415);
    }

    /** Shows a snapshot in which every text of the first screen is markup. */
    private void foreignTexts() {
        Object found = phone.evaluate(
                """
            () => {
              const markup = '<img src=x>';
              latest.overview.signals = [{service: 'shop', name: 'GET /'}];
              for (const row of Object.values(latest.overview).flat()) {
                Object.keys(row).filter(key => typeof row[key] === 'string' && key !== 'state')
                    .forEach(key => row[key] += markup);
              }
              heard(JSON.stringify(latest));
              return [document.images.length, $('releases').textContent.includes('GET /' + markup)];
            }""");
        assertThat(found).isEqualTo(List.of(0, true));
    }

    private static int status(HttpRequest.Builder request) {
        return Deployment.send(request).statusCode();
    }

    /** The browser has a session of the shop, and sends its cookie to the page, too. */
    private Page open(Browser browser, Browser.NewContextOptions options) {
        Page page = browser.newContext(options.setHttpCredentials(Deployment.USER, Deployment.PASSWORD))
                .newPage();
        page.setDefaultTimeout(PATIENCE_MILLIS);
        page.onPageError(complaints::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") && !message.text().startsWith("Failed to load resource")) {
                complaints.add(message.text());
            }
        });
        page.navigate("http://127.0.0.1:" + shop.front + "/cart");
        assertThat(page.context().cookies()).anyMatch(cookie -> cookie.name.equals("SESSION"));
        page.navigate("http://127.0.0.1:" + shop.operations + ENDPOINT + "page");
        return page;
    }

    private void byKeyboard(String button, String confirmation) {
        tabTo(button);
        desktop.keyboard().press("Enter");
        tabTo(confirmation.isEmpty() ? "#go" : "#confirm");
        desktop.keyboard().type(confirmation + "\n");
        that(desktop, "#outcome").containsText("Done");
        desktop.keyboard().press("Escape");
    }

    private void tabTo(String selector) {
        Locator wanted = desktop.locator(selector);
        for (int presses = 0;
                !wanted.evaluate("one => one === document.activeElement").equals(true);
                presses++) {
            assertThat(presses).as("presses of Tab to reach %s", selector).isLessThan(100);
            desktop.keyboard().press("Tab");
        }
    }

    private void byTouch(String button, String confirmation) {
        phone.tap(button);
        if (!confirmation.isEmpty()) {
            phone.fill("#confirm", confirmation);
        }
        phone.tap("#go");
        that(phone, "#outcome").containsText("Done");
        phone.tap("#cancel");
    }

    private void screenshots(String name) {
        desktop.evaluate("scrollTo(0, 0)");
        desktop.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target/screenshots", name + ".png")));
        phone.screenshot(new Page.ScreenshotOptions()
                .setFullPage(true)
                .setPath(Path.of("target/screenshots", name + "-phone.png")));
        assertThat(phone.evaluate("[...document.querySelectorAll('html, .box')].every(box => box.scrollWidth <= 390)"))
                .as("nothing sticks out of a phone")
                .isEqualTo(true);
    }

    private static LocatorAssertions that(Page page, String selector) {
        return PlaywrightAssertions.assertThat(page.locator(selector));
    }
}
