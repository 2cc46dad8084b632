package dev.handover.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Tier;
import dev.handover.fencing.JdbcFence;
import dev.handover.replication.ReplicatedLog;
import dev.handover.shared.SharedState;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.util.ReflectionTestUtils;

/** The manual's Spring examples for shared state, locks and outboxes, in one application with a test's cluster. */
@Timeout(120)
@Tag(Tier.SYSTEM)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedPageTest {
    private static final String SURROUNDINGS =
            """
            package sharedpage;

            import static java.nio.charset.StandardCharsets.UTF_8;

            import dev.handover.fencing.JdbcFence;
            import dev.handover.replication.*;
            import dev.handover.shared.*;
            import dev.handover.spring.*;
            import dev.handover.spring.integration.SharedLockRegistry;
            import dev.handover.spring.jackson.JacksonCodec;
            import jakarta.servlet.*;
            import jakarta.servlet.http.*;
            import java.io.IOException;
            import java.math.BigDecimal;
            import java.sql.SQLException;
            import java.time.Duration;
            import java.util.concurrent.*;
            import javax.sql.DataSource;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.boot.test.context.SpringBootTest;
            import org.springframework.context.annotation.*;
            import org.springframework.http.ResponseEntity;
            import org.springframework.stereotype.Component;
            import org.springframework.web.bind.annotation.*;
            import org.springframework.web.filter.OncePerRequestFilter;

            @SpringBootApplication
            class Application {
                @Bean
                BlockingQueue<String> sent() {
                    return new LinkedBlockingQueue<>();
                }

                @Bean
                Mailer mailer(BlockingQueue<String> sent) {
                    return (id, address) -> sent.add(address);
                }
            }

            @SpringBootTest(
                    webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
                    properties = {"handover.voters=self", "spring.datasource.url=jdbc:h2:mem:sharedpage"})
            @HandoverTest
            class ApplicationTest {}

            """;

    private static ClassLoader before;
    private static URLClassLoader loader;
    private static ConfigurableApplicationContext context;
    private static HandoverCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Path classes = PageSource.compile(
                directory,
                "Application.java",
                SURROUNDINGS
                        + PageSource.block("java", "record Price")
                        + PageSource.block("java", "@Component\nclass RateLimitFilter")
                        + PageSource.block("java", "@Configuration\nclass Locks")
                        + PageSource.block("java", "interface Mailer"));
        before = Thread.currentThread().getContextClassLoader();
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, before);
        Thread.currentThread().setContextClassLoader(loader);
        context =
                (ConfigurableApplicationContext) new TestContextManager(loader.loadClass("sharedpage.ApplicationTest"))
                        .getTestContext()
                        .getApplicationContext();
        cluster = context.getBean(HandoverCluster.class);
    }

    @AfterAll
    static void end() throws Exception {
        Thread.currentThread().setContextClassLoader(before);
        if (context != null) {
            context.close();
        }
        loader.close();
    }

    private static HttpRequest.Builder price(String article) {
        int port = ((WebServerApplicationContext) context).getWebServer().getPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/prices/" + article));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldKeepAPriceWhenTheLeaderIsKilled() throws Exception {
        String json = "{\"amount\":3.20,\"currency\":\"EUR\"}";
        cluster.transfer("shared", "peer-1");
        assertThat(send(price("tea")
                                .header("Content-Type", "application/json")
                                .PUT(HttpRequest.BodyPublishers.ofString(json)))
                        .statusCode())
                .isEqualTo(200);
        cluster.kill("peer-1");
        assertThat(send(price("tea")).body()).isEqualTo(json);
        assertThat(send(price("milk")).statusCode()).isEqualTo(404);
        cluster.restart("peer-1");
        cluster.awaitInSync();
    }

    /** Runs last, because it uses up the permits of this address. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldAnswerTooManyRequestsWithATimeThatIsEnough() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = price("coffee").build();
        int passed = 0;
        HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
        for (; response.statusCode() == 404; passed++) {
            response = client.send(request, HttpResponse.BodyHandlers.ofString());
        }
        assertThat(response.statusCode()).isEqualTo(429);
        assertThat(passed).as("at least a page's requests").isGreaterThanOrEqualTo(20);

        long seconds = response.headers().firstValueAsLong("Retry-After").orElseThrow();
        assertThat(seconds).isBetween(1L, 2L);
        SECONDS.sleep(seconds); // as a client does
        assertThat(client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(404);
    }

    @Test
    void shouldWriteUnderTheLockAndItsToken() {
        DataSource database = context.getBean(DataSource.class);
        JdbcClient jdbc = JdbcClient.create(database);
        jdbc.sql("CREATE TABLE invoice (token BIGINT)").update();
        JdbcFence.Task work = connection -> {
            try (var insert = connection.prepareStatement("INSERT INTO invoice VALUES (?)")) {
                insert.setLong(
                        1,
                        context.getBean(SharedState.class).status().locks().stream()
                                .filter(lock -> lock.name().equals("invoices"))
                                .findFirst()
                                .orElseThrow()
                                .token());
                insert.executeUpdate();
            }
        };
        cluster.transfer("shared", "app"); // so that the status has the lock at once
        ReflectionTestUtils.invokeMethod(context.getBean("invoices"), "write", work);
        assertThat(jdbc.sql("SELECT token FROM invoice").query(Long.class).single())
                .isEqualTo(new JdbcFence(database, "invoices").highest());
    }

    @Test
    void shouldSendAMailWhileAPeerLeads() throws Exception {
        cluster.transfer("signups", "peer-2");
        context.getBean(ReplicatedLog.class)
                .submit("customer@example.org".getBytes(UTF_8))
                .get(30, SECONDS);
        BlockingQueue<?> sent = context.getBean("sent", BlockingQueue.class);
        assertThat(sent.poll(30, SECONDS)).isEqualTo("customer@example.org");
    }
}
