package dev.handover.netty.ops;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import dev.handover.GroupId;
import dev.handover.Tier;
import dev.handover.guard.Guard;
import dev.handover.replication.MailMachine;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedLock;
import dev.handover.shared.SharedState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An open page shows the shared state and the outbox that its node joins. */
@Timeout(120)
class SharedStatePageTest {
    private static final Path CHROMIUM = Path.of("/usr/bin/chromium");
    private static final String HOSTILE = "<img src=x onerror=alert(1)>&amp;</script>";

    private static void shows(Page page, String card, String text) {
        PlaywrightAssertions.assertThat(page.locator("article[data-key='" + card + "']"))
                .containsText(text, new LocatorAssertions.ContainsTextOptions().setTimeout(30_000));
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldShowNamesAsTextOnAPhone(@TempDir Path directory) throws Exception {
        try (TwoNodes nodes = new TwoNodes(directory);
                Playwright playwright = Playwright.create(
                        new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))) {
            OpsServer server = nodes.keep(OpsServer.builder(nodes.modelA).start());
            Page page = playwright
                    .chromium()
                    .launch(new BrowserType.LaunchOptions()
                            .setExecutablePath(CHROMIUM)
                            .setArgs(List.of("--no-sandbox"))) // tests may run as root, in a container
                    .newPage(new Browser.NewPageOptions().setViewportSize(390, 844));
            List<String> complaints = new CopyOnWriteArrayList<>();
            page.onPageError(complaints::add);
            page.onDialog(dialog -> complaints.add(dialog.message()));
            page.navigate("http://127.0.0.1:" + server.address().getPort() + "/#all");
            shows(page, "group g", "leader here");
            shows(page, "speed this node", "times slower than others");

            SharedState here = SharedState.join(nodes.a);
            here.map("prices").put("tea", "3.20");
            here.map(HOSTILE + "x".repeat(60_000)).put("key", "value");
            here.counter("invoices").add(1234);
            here.limit("payments", 100, Duration.ofSeconds(1)).tryAcquire();
            SharedState there = SharedState.join(nodes.b);
            SharedLock lock = there.tryLock("billing", Duration.ZERO);
            assertThat(here.tryLock(HOSTILE + "\nreports", Duration.ZERO)).isNotNull();
            ReplicatedLog orders = nodes.a.join(GroupId.of("orders"), new MailMachine());
            orders.awaitInSync(Duration.ofSeconds(30)).get();
            orders.submit("one two".getBytes(UTF_8)).get();

            shows(page, "shared state shared: maps", "prices: 1 entry, 110 B");
            shows(page, "shared state shared: maps", HOSTILE);
            shows(page, "shared state shared: counters", "invoices: 1,234");
            shows(page, "shared state shared: locks", "billing: held by b");
            shows(page, "shared state shared: locks", HOSTILE + "\\nreports: held by a");
            shows(page, "outboxes orders", "134 B of 64.0 MiB");
            nodes.modelA.dependencies().add(Guard.named("payments").critical().build(), HOSTILE);
            shows(page, "dependencies guard payments", "stops without it: " + HOSTILE);
            assertThat(page.locator("a[href='dependencies.mmd']").count()).isOne();
            assertThat(page.locator("img").count()).isZero();
            assertThat(page.evaluate("document.documentElement.scrollWidth <= window.innerWidth"))
                    .as("nothing sticks out")
                    .isEqualTo(true);
            page.setViewportSize(1280, 800);
            page.screenshot(new Page.ScreenshotOptions().setFullPage(true).setPath(Path.of("target/shared-state.png")));

            lock.close();
            shows(page, "shared state shared: locks", "1 held");
            assertThat(complaints).isEmpty();
        }
    }
}
