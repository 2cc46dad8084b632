package dev.handover.oncall;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import dev.handover.Await;
import dev.handover.Tier;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.security.authentication.event.AbstractAuthenticationEvent;

/** The operators' login beside the application's own, on Spring MVC and WebFlux, for scripts and in chromium. */
@Timeout(300)
@ExtendWith(OutputCaptureExtension.class)
class OperatorLoginIT {
    private static final int PATIENCE_MILLIS = 60_000;
    private static final String ENDPOINT = "/actuator/handover";
    private static final String ADA = Deployment.USER + ":" + Deployment.PASSWORD;
    private static final String WARNING = "its actions need no role";
    private static final String PAUSE = "{\"subject\":\"%1$s\",\"confirm\":\"%1$s\"}".formatted(LoginShop.JOB);

    private static Playwright playwright;
    private static Browser browser;

    @TempDir
    Path directory;

    @BeforeAll
    static void startBrowser() {
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MILLIS);
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(Path.of("/usr/bin/chromium"))
                        .setArgs(List.of("--no-sandbox")));
    }

    @AfterAll
    static void stopBrowser() {
        playwright.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void shouldAdmitOnlyOperatorsBesideAFormLogin(WebApplicationType type, CapturedOutput log) throws Exception {
        try (LoginShop shop = LoginShop.start(type, directory, manual -> {})) {
            Page page = loggedIn(
                    shop,
                    "carl",
                    new Browser.NewContextOptions().setHttpCredentials(Deployment.USER, Deployment.PASSWORD));
            pauseInBrowser(shop, page, "ada");
            assertThat(page.navigate(url(shop.port(), "/cart")).text()).isEqualTo("the cart");

            for (String login : List.of("", "ada:wrong", "carl:tea", "olga:tea")) {
                for (String part : List.of("", "/page", "/status.json", "/events")) {
                    assertChallenge(get(shop.actuator(), ENDPOINT + part, login));
                }
                assertChallenge(post(shop, login, "application/json", PAUSE));
            }
            // Another site can make a browser send these, together with its login.
            for (String content : List.of("", "text/plain", "application/x-www-form-urlencoded")) {
                assertThat(post(shop, ADA, content, "").statusCode())
                        .as(content)
                        .isEqualTo(415);
            }
            assertThat(post(shop, ADA, "application/json", "{}").statusCode()).isEqualTo(400);
            assertThat(get(shop.actuator(), ENDPOINT, ADA).body()).contains("\"verdict\"");
            assertThat(status(shop.actuator(), "/actuator/health/liveness", "")).isEqualTo(200);
            assertThat(status(shop.actuator(), "/actuator/health/traffic", "carl:tea"))
                    .isEqualTo(200);
            assertThat(status(shop.actuator(), "/actuator/health", "")).isEqualTo(302);
            assertThat(status(shop.port(), "/cart", ADA)).isEqualTo(302);
            assertThat(log).doesNotContain(WARNING);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    @Tag(Tier.EXTENDED)
    void shouldUseTheApplicationsUsersAndKeepTheDefaultChain(WebApplicationType type) throws Exception {
        try (LoginShop shop = LoginShop.start(type, directory, manual -> {
            onOnePortWithoutUsers(manual);
            manual.put("shop.chain", "false");
        })) {
            assertChallenge(post(shop, "carl:tea", "application/json", PAUSE));
            Await.until(
                    "the pause",
                    () -> post(shop, "olga:tea", "application/json", PAUSE).statusCode() == 200);
            assertThat(status(shop.port(), "/cart", "")).isEqualTo(302);
            assertThat(status(shop.port(), "/cart", "carl:tea")).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    @Tag(Tier.EXTENDED)
    void shouldCheckTheRoleBehindTheApplicationsOwnLogin(WebApplicationType type) throws Exception {
        try (LoginShop shop = LoginShop.start(type, directory, manual -> {
            onOnePortWithoutUsers(manual);
            manual.put("handover.operators.basic-login", "false");
        })) {
            pauseInBrowser(shop, loggedIn(shop, "olga", new Browser.NewContextOptions()), "olga");

            Page customer = loggedIn(shop, "carl", new Browser.NewContextOptions());
            for (String part : List.of("", "/status.json", "/events", "/page")) {
                assertThat(customer.request()
                                .get(url(shop.port(), ENDPOINT + part))
                                .status())
                        .as(part)
                        .isEqualTo(403);
            }
            Object action = customer.evaluate(
                    """
                    body => fetch('/actuator/handover/resume-job',
                        {method: 'POST', headers: {'Content-Type': 'application/json'}, body}).then(one => one.text())""",
                    PAUSE);
            assertThat(action).asString().contains("refused", "handover.operators.role");
        }
    }

    /** On WebFlux, Spring Security publishes no such events for any login. */
    @Test
    @Tag(Tier.EXTENDED)
    void shouldPublishOneEventForEachLoginOnMvc() throws Exception {
        try (LoginShop shop = LoginShop.start(WebApplicationType.SERVLET, directory, manual -> {})) {
            List<String> logins = new CopyOnWriteArrayList<>();
            shop.context().addApplicationListener(event -> {
                if (event instanceof AbstractAuthenticationEvent login) {
                    logins.add(login.getAuthentication().getName() + " "
                            + login.getClass().getSimpleName());
                }
            });

            assertChallenge(get(shop.actuator(), ENDPOINT, "ada:wrong"));
            assertChallenge(get(shop.actuator(), ENDPOINT, "carl:tea"));
            assertThat(status(shop.actuator(), ENDPOINT, ADA)).isEqualTo(200);

            assertThat(logins)
                    .containsExactly(
                            "ada AuthenticationFailureBadCredentialsEvent",
                            "carl AuthenticationFailureBadCredentialsEvent",
                            "ada AuthenticationSuccessEvent");
        }
    }

    @ParameterizedTest(name = "{index}: {2}")
    @Tag(Tier.EXTENDED)
    @CsvSource({
        "handover.operators.users.ada, hunter2, is no hash",
        "handover.operators.users.ada, {bcrypt}hunter2, is no hash",
        "handover.operators.users.ada, {bycrpt}hunter2, is no hash",
        "handover.operators.users.ada, {noop}, has an empty password",
        "handover.operators.users.ada, {noop}${UNSET_PASSWORD}, has a placeholder without a value",
        "handover.operators.role, 'OPERATOR,ADMIN', is not the name of one role",
        "handover.operators.basic-login, false, has no effect"
    })
    void shouldRefuseALoginThatCannotWork(String key, String value, String problem, CapturedOutput log) {
        assertThatThrownBy(
                        () -> LoginShop.start(WebApplicationType.SERVLET, directory, manual -> manual.put(key, value))
                                .close())
                .hasStackTraceContaining(problem);
        assertThat(log).contains(key).doesNotContain("hunter2");
    }

    private static void onOnePortWithoutUsers(Properties manual) {
        manual.keySet()
                .removeAll(
                        List.of("handover.operators.users.ada", "management.server.port", "management.server.address"));
    }

    /** Returns a browser in which a user has filled in the application's form. */
    private static Page loggedIn(LoginShop shop, String user, Browser.NewContextOptions options) {
        Page page = browser.newContext(options).newPage();
        page.setDefaultTimeout(PATIENCE_MILLIS);
        page.navigate(url(shop.port(), "/cart"));
        page.fill("[name=username]", user);
        page.fill("[name=password]", "tea");
        page.click("[type=submit]");
        PlaywrightAssertions.assertThat(page.locator("body")).hasText("the cart");
        return page;
    }

    private static void pauseInBrowser(LoginShop shop, Page page, String user) {
        page.navigate(url(shop.actuator(), ENDPOINT + "/page"));
        page.click("[data-action=pause-job]");
        page.click("#go");
        PlaywrightAssertions.assertThat(page.locator("#outcome")).containsText("Done");
        PlaywrightAssertions.assertThat(page.locator("[data-job]")).containsText("Paused by " + user);
        PlaywrightAssertions.assertThat(page.locator("#summary")).containsText("is paused");
    }

    private static void assertChallenge(HttpResponse<String> answer) {
        assertThat(answer.statusCode()).as("%s", answer.request()).isEqualTo(401);
        assertThat(answer.headers().firstValue("WWW-Authenticate"))
                .get()
                .asString()
                .startsWith("Basic ");
        assertThat(answer.headers().firstValue("Set-Cookie")).isEmpty();
    }

    private static String url(int port, String path) {
        return "http://127.0.0.1:" + port + path;
    }

    private static int status(int port, String path, String login) {
        return get(port, path, login).statusCode();
    }

    private static HttpResponse<String> get(int port, String path, String login) {
        return send(Deployment.request(port, path).header("Accept", "text/html,*/*;q=0.8"), login);
    }

    private static HttpResponse<String> post(LoginShop shop, String login, String type, String body) {
        String query = body.isEmpty() ? "?subject=%1$s&confirm=%1$s".formatted(LoginShop.JOB) : "";
        HttpRequest.Builder request = Deployment.request(shop.actuator(), ENDPOINT + "/pause-job" + query)
                .POST(BodyPublishers.ofString(body));
        return send(type.isEmpty() ? request : request.header("Content-Type", type), login);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request, String login) {
        String header = "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
        return Deployment.send(login.isEmpty() ? request : request.header("Authorization", header));
    }
}
