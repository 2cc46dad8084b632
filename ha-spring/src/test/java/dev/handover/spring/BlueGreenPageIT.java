package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The first release of docs/guides/blue-green.md, behind an HAProxy that checks the actuator's own port. The actuator
 * begins the switches, because {@code ha-admin} and the tests of its lines are in another module.
 */
@Timeout(500)
@Tag(Tier.EXTENDED)
class BlueGreenPageIT {
    private static final String GUIDE = "guides/blue-green.md";
    private static final String SETUP = "guides/blue-green-setup.md";
    private static final Duration LIMIT = Duration.ofMinutes(3);

    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<String, Integer> ports = Map.of("blue", FreePort.next(), "green", FreePort.next());
    private final Map<String, Integer> actuators = Map.of("blue", FreePort.next(), "green", FreePort.next());
    private final int front = FreePort.next();

    @Test
    @SuppressWarnings("try") // the balancer and the customers only have to run
    void shouldRollBackTheBadVersionAndCommitTheFix(@TempDir Path data) throws Exception {
        Path classes = PageSource.compile(directory, "Orders.java", PageSource.block(GUIDE, "java", "package "));
        Files.writeString(classes.resolve("application.properties"), PageSource.block(GUIDE, "properties", "spring"));
        try (PostgresServer database = new PostgresServer(data);
                Child balancer = startBalancer();
                Child blue = start("blue", "1", database)) {
            blue.awaitLine("Started Orders");
            try (Child customers =
                    Program.bash(line("while sleep")).withoutEnv("http_proxy").start()) {
                try (Child green = start("green", "bad", database)) {
                    switchTo(green);
                    assertThat(blue.awaitLine("ROLLED_BACK")).contains("more errors in GET /orders; before: ");
                }
                try (Child green = start("green", "2", database)) {
                    switchTo(green);
                    assertThat(blue.awaitLine("COMMITTED")).contains("drained");
                    assertThat(blue.output() + green.output()).contains("not found worse; ", "compared: GET /orders");
                    awaitOnly("version 2\n");
                }
            }
        }
    }

    private String line(String part) throws IOException {
        return ProjectFiles.page(GUIDE)
                .lines()
                .filter(line -> line.contains(part))
                .findFirst()
                .orElseThrow()
                .strip()
                .replaceAll("\\b8080", ports.get("blue").toString())
                .replaceAll("\\b8090", ports.get("green").toString());
    }

    private Child start(String colour, String version, PostgresServer database) throws IOException {
        String arguments =
                line("colour=" + colour).replace("java -jar orders.jar ", "").replace("bad", version);
        String path = directory.resolve("classes") + File.pathSeparator + System.getProperty("java.class.path");
        return Program.java(
                        "-Xmx200m",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        path,
                        "shop.Orders")
                .with(arguments.split(" ", -1))
                .with(
                        "--spring.datasource.url=" + database.url(),
                        "--spring.main.web-application-type=servlet",
                        "--logging.level.shop=INFO",
                        "--logging.level.dev.handover.takeover=INFO",
                        "--server.address=127.0.0.1",
                        "--handover.transport.host=127.0.0.1",
                        "--handover.transport.advertised-host=127.0.0.1",
                        "--handover.failure-timeout=5s",
                        "--handover.blue-green.latency-slack=5s",
                        "--management.server.address=127.0.0.1",
                        "--management.server.port=" + actuators.get(colour),
                        "--management.endpoints.web.exposure.include=health,handover",
                        "--management.endpoint.handover.access=unrestricted")
                .limit(LIMIT)
                .start();
    }

    private Child startBalancer() throws IOException {
        StringBuilder settings = new StringBuilder(
                "defaults\n mode http\n timeout check 5s\nfrontend front\n bind 127.0.0.1:%d\n default_backend orders\n"
                        .formatted(front));
        settings.append(PageSource.block(SETUP, "haproxy", "backend orders").replaceAll(" +server .*\n", ""));
        for (String colour : ports.keySet()) {
            settings.append(PageSource.block(SETUP, "haproxy", "    server")
                    .replace("blue", colour)
                    .replace("port 8081", "port " + actuators.get(colour))
                    .replace("10.0.0.1:8080", "127.0.0.1:" + ports.get(colour)));
        }
        assertThat(settings).doesNotContain("10.0.0.");
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), settings);
        return Program.of("haproxy", "-db", "-n", "100", "-f", file.toString()).start();
    }

    private void switchTo(Child green) {
        green.awaitLine("Started Orders");
        awaitOnly("version 1\n");
        assertThat(send(request(actuators.get("green"), "/actuator/health/traffic"))
                        .statusCode())
                .isEqualTo(503);
        HttpRequest.Builder begin = request(actuators.get("green"), "/actuator/handover/switch")
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"subject\":\"orders\",\"confirm\":\"orders\",\"target\":\"green\"}"));
        Await.until("the switch begins", LIMIT, () -> send(begin).statusCode() == 200);
    }

    /** Two answers in a row would come from both colours if both passed the check. */
    private void awaitOnly(String answer) {
        HttpRequest.Builder orders = request(front, "/orders");
        Await.until(answer, LIMIT, () -> Stream.generate(() -> send(orders).body())
                .limit(2)
                .allMatch(answer::equals));
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(LIMIT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }
}
