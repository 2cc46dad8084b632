package dev.handover.netty.ops;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import dev.handover.Tier;
import dev.handover.continuity.Continuity;
import dev.handover.continuity.DrillKind;
import dev.handover.continuity.DrillOptions;
import dev.handover.continuity.DrillReport;
import dev.handover.continuity.Drills;
import dev.handover.continuity.Failure;
import dev.handover.continuity.Targets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Somebody does drills on a phone, in the dark. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class DrillButtonsTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final int SOON_MILLIS = 30_000;
    private static final String HOSTILE = "<img src=x onerror=alert(1)>&amp;" + "x".repeat(200);

    @TempDir
    private Path directory;

    private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());
    private Playwright playwright;
    private TwoNodes nodes;
    private Page page;

    @BeforeEach
    void open() throws Exception {
        DrillOptions drills = DrillOptions.DEFAULTS.withSettle(Duration.ZERO);
        Targets unreachable = Targets.NONE.with(Failure.HAND_OVER, Duration.ofNanos(1));
        nodes = new TwoNodes(
                directory, a -> a.drills(drills), b -> b.drills(drills).continuityTargets(unreachable));
        OpsServer server =
                nodes.keep(OpsServer.builder(nodes.modelA).actions(TOKEN).start());
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        Browser browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(CHROMIUM)
                        .setArgs(List.of("--no-sandbox"))); // tests may run as root, in a container
        BrowserContext phone = browser.newContext(new Browser.NewContextOptions()
                .setViewportSize(390, 844)
                .setIsMobile(true)
                .setHasTouch(true)
                .setColorScheme(ColorScheme.DARK));
        phone.setDefaultTimeout(SOON_MILLIS);
        page = phone.newPage();
        page.onPageError(complaints::add);
        page.onDialog(dialog -> {
            complaints.add("somebody's text was run: " + dialog.message());
            dialog.dismiss();
        });
        page.navigate("http://127.0.0.1:" + server.address().getPort() + "/#all");
    }

    @AfterEach
    void close() {
        if (playwright != null) {
            playwright.close(); // and with it the browser
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(SOON_MILLIS, TimeUnit.MILLISECONDS);
    }

    private Locator card(String key) {
        return page.locator("article[data-key='" + key + "']");
    }

    private Locator button(String key, String action) {
        return card(key).locator("button[data-action='" + action + "']");
    }

    private void sees(String key, String text) {
        PlaywrightAssertions.assertThat(card(key))
                .containsText(text, new LocatorAssertions.ContainsTextOptions().setTimeout(SOON_MILLIS));
    }

    /** Asks for it as an operator does; the outcome contains that. */
    private void asks(String key, String action, String target, String subject, String outcome) {
        button(key, action).tap();
        if (!target.isEmpty()) {
            page.locator("#target").selectOption(target);
        }
        page.locator("#token").fill(TOKEN);
        page.locator("#confirm").fill(subject);
        page.locator("#go").tap();
        PlaywrightAssertions.assertThat(page.locator("#outcome"))
                .containsText(outcome, new LocatorAssertions.ContainsTextOptions().setTimeout(SOON_MILLIS));
        assertFits();
        page.locator("#cancel").tap();
    }

    private void assertFits() {
        assertThat(page.evaluate("document.documentElement.scrollWidth <= window.innerWidth"))
                .as("nothing sticks out of a phone")
                .isEqualTo(true);
    }

    @Test
    void shouldTryDoStopAllowAndAcknowledgeDrills() throws Exception {
        String group = "group g";
        String drills = "drills drills";
        sees(drills, "allowed");
        asks(group, "dry-run", "isolate", "g", "Done: it would be refused: group g has 2 in-sync replicas");
        asks(group, "dry-run", "hand-over", "g", "Done: it would begin: transfers the leadership");
        assertThat(Continuity.of(nodes.a).drillReports())
                .as("a dry run does nothing")
                .isEmpty();

        asks(drills, "stop", "", "drills", "Done: no drill begins any more");
        sees(drills, "drills were stopped by operations page");
        PlaywrightAssertions.assertThat(button(group, "drill")).hasCount(0);
        asks(drills, "allow", "", "drills", "Done: drills may begin again");
        asks(group, "drill", "hand-over", "g", "Done: drill ");
        sees(drills, "hand-over of g passed");
        PlaywrightAssertions.assertThat(button(group, "drill")).hasCount(0); // the other node leads

        Drills own = Continuity.of(nodes.b).drills();
        get(own.stop("operator " + HOSTILE, "reason " + HOSTILE));
        sees(drills, "drills were stopped by operator " + HOSTILE);
        sees(drills, "(reason " + HOSTILE + ")");
        assertFits();
        get(own.allow("operator"));

        DrillReport missed = get(own.run(DrillKind.HAND_OVER, TwoNodes.GROUP, HOSTILE));
        assertThat(missed.outcome()).isNotEqualTo(DrillReport.Outcome.PASSED);
        sees(drills, "to be acknowledged");
        sees(drills, "a person has to acknowledge it first");
        asks(drills, "acknowledge", "", "drills", "Done: drills may begin again");
        sees(drills, "allowed");
        assertThat(page.evaluate("getComputedStyle(document.querySelector('.card')).backgroundColor"))
                .as("dark")
                .isEqualTo("rgb(27, 33, 42)");
        assertThat(complaints).isEmpty();
    }
}
