package dev.handover.oncall;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.guard.Guard;
import dev.handover.guard.GuardRegistry;
import dev.handover.harness.PostgresServer;
import dev.handover.ops.OpsAccess;
import dev.handover.ops.OpsModel;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A partner's maintenance, with three instances under load on PostgreSQL, and the buttons of the page in chromium. */
@Timeout(600)
@Tag(Tier.EXTENDED)
class MaintenanceIT {
    private static final String STOCK = "[data-guard=stock]";
    private static final String MARKUP = "<img src=x>";

    private final List<String> complaints = new ArrayList<>();
    private Deployment shop;
    private Page page;

    @Test
    void shouldKeepCallsFromThePartnerWhileAllInstancesAreReplaced(@TempDir Path directory, @TempDir Path data)
            throws Exception {
        PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
        try (PostgresServer database = new PostgresServer(data);
                Deployment deployment = new Deployment(directory, database.url());
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
                Browser browser = playwright
                        .chromium()
                        .launch(new BrowserType.LaunchOptions()
                                .setExecutablePath(Path.of("/usr/bin/chromium"))
                                .setArgs(List.of("--no-sandbox")))) {
            shop = deployment;
            for (int instance = 0; instance < 3; instance++) {
                shop.start(instance, "blue", "1.9");
            }
            shop.open();
            page = browser.newContext(
                            new Browser.NewContextOptions().setHttpCredentials(Deployment.USER, Deployment.PASSWORD))
                    .newPage();
            page.setDefaultTimeout(60_000);
            page.onPageError(complaints::add);
            page.navigate("http://127.0.0.1:" + shop.operations + "/actuator/handover/page");

            disableAndResume();
            wrongInput();
            openByTheManualsRequest();
            maintenance();
            foreignTexts();
            assertThat(complaints).isEmpty();
        }
    }

    private void disableAndResume() {
        press(STOCK, "disable-guard", "until-resumed");
        that(STOCK).containsText(Pattern.compile("disabled.*By ada, until it is resumed. Obeyed by 3 of 3"));
        that("#first").containsText("Breaker stock is disabled");
        that("#changes").containsText("ada: disable-guard stock");
        press(STOCK, "resume-guard", null);
        that(STOCK).containsText("all closed");
        that(STOCK + " [data-action=resume-guard]").hasCount(0);
    }

    private void wrongInput() {
        HttpResponse<String> name = post("{\"subject\":\"stok\",\"confirm\":\"stok\"}");
        assertThat(name.statusCode()).isEqualTo(400);
        assertThat(name.body()).contains("the breakers are [stock]");
        HttpResponse<String> duration = post("{\"subject\":\"stock\",\"confirm\":\"stock\",\"target\":\"soon\"}");
        assertThat(duration.statusCode()).isEqualTo(400);
        assertThat(duration.body()).contains("s, m, h or d");
        HttpResponse<String> field = post("{\"subject\":\"stock\",\"confirm\":\"stock\",\"duration\":\"5s\"}");
        assertThat(field.statusCode()).isEqualTo(400);
        assertThat(field.body()).contains("needs the field 'target'");
    }

    private void openByTheManualsRequest() throws IOException {
        String request = Deployment.block("rules/guards.md", "## Switches", "sh");
        assertThat(shop.type(request.replace("prices", "stock"))).contains("switched open by ada until 2");
        press(STOCK, "resume-guard", null);
        that(STOCK).containsText("all closed");
    }

    private HttpResponse<String> post(String json) {
        return Deployment.send(Deployment.request(shop.operations, "/actuator/handover/open-guard")
                .header("Authorization", Deployment.LOGIN)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(json)));
    }

    private void maintenance() throws Exception {
        Instant end = Instant.now().plusSeconds(60);
        press(STOCK, "open-guard", "1m");
        that(STOCK).containsText(Pattern.compile("switched open.*By ada, ends in .*Obeyed by 3 of 3"));
        Instant obeyed = Instant.now();
        screenshots();
        for (int instance = 0; instance < 3; instance++) {
            shop.start(instance, "blue", "1.9"); // waits until it is ready
            int status = shop.status(instance, "/stock");
            assertThat(status == 503 || Instant.now().isAfter(end))
                    .as("the first request is refused, and not answered with %d", status)
                    .isTrue();
        }
        System.out.println("All instances were replaced " + Duration.between(Instant.now(), end) + " before the end");

        Await.until("the customers reach the partner again", Duration.ofMinutes(2), () -> Shop.STOCK_CALLS.stream()
                .anyMatch(end::isBefore));
        assertThat(Shop.STOCK_CALLS).noneMatch(call -> call.isAfter(obeyed) && call.isBefore(end));
        page.reload();
        that(STOCK).containsText("all closed");
    }

    private void screenshots() {
        for (int width : List.of(390, 1400)) {
            page.setViewportSize(width, 900);
            page.screenshot(new Page.ScreenshotOptions()
                    .setFullPage(true)
                    .setPath(Path.of("target/screenshots/switched-breaker-" + width + ".png")));
            assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(width);
        }
    }

    private void foreignTexts() throws Exception {
        Guard.named(MARKUP).in(shop.bean(0, GuardRegistry.class)).build();
        try (OpsAccess access = shop.bean(0, OpsModel.class).allowActions("key")) {
            Await.get(access.perform("open-guard", MARKUP, "until-resumed", MARKUP, MARKUP));
        }
        String row = "[data-guard='" + MARKUP + "']";
        that(row).containsText("By " + MARKUP);
        that("#first").containsText("Breaker " + MARKUP + " is switched open");
        press(row, "resume-guard", null);
        that("img").hasCount(0);
    }

    private void press(String row, String action, String duration) {
        page.click(row + " [data-action=" + action + "]");
        if (duration != null) {
            page.getByLabel("Duration").selectOption(duration);
        }
        page.click("#go");
        that("#outcome").containsText("Done");
        page.click("#cancel");
    }

    private LocatorAssertions that(String selector) {
        return PlaywrightAssertions.assertThat(page.locator(selector));
    }
}
