package dev.handover.oncall;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;

/** Three instances of the shop with the login and the balancer of the manual, a Prometheus, and customers. */
final class Deployment implements AutoCloseable {
    static final String USER = "ada";
    static final String PASSWORD = "correct-horse";
    static final String LOGIN =
            "Basic " + Base64.getEncoder().encodeToString((USER + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8));

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final int front = FreePort.next();
    final int operations = FreePort.next();
    final int prometheus = FreePort.next();
    final List<Integer> management = List.of(FreePort.next(), FreePort.next(), FreePort.next());
    final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();

    private final List<Integer> ports = List.of(FreePort.next(), FreePort.next(), FreePort.next());
    private final Map<Integer, ConfigurableApplicationContext> instances = new TreeMap<>();
    private final List<Child> servers = new ArrayList<>();
    private final Path directory;
    private final String database;

    Deployment(Path directory, String database) {
        this.directory = directory;
        this.database = database;
    }

    private static String block(String language) throws IOException {
        return block("operations/monitor.md", "### A login", language);
    }

    static String block(String name, String heading, String language) throws IOException {
        String page = ProjectFiles.page(name);
        int start = page.indexOf("```" + language + "\n", page.indexOf(heading)) + language.length() + 4;
        return page.substring(start, page.indexOf("```", start));
    }

    /** Returns the properties of the manual, with the variable that they need. */
    static Properties manualsLogin(int managementPort) throws IOException {
        Properties manual = new Properties();
        manual.load(new StringReader(block("properties").replace("8081", String.valueOf(managementPort))));
        manual.put("ADA_HASH", new BCryptPasswordEncoder(4).encode(PASSWORD));
        return manual;
    }

    /** Starts an instance, in place of the one that has this number. */
    void start(int number, String colour, String version) throws Exception {
        Optional.ofNullable(instances.remove(number)).ifPresent(ConfigurableApplicationContext::close);
        Properties manual = manualsLogin(management.get(number));
        var application = new SpringApplication(Shop.class);
        application.setDefaultProperties(manual);
        application.setRegisterShutdownHook(false);
        instances.put(
                number,
                application.run(
                        "--spring.application.name=shop",
                        "--spring.application.version=" + version,
                        "--spring.datasource.url=" + database,
                        "--server.address=127.0.0.1",
                        "--server.port=" + ports.get(number),
                        "--management.server.address=127.0.0.1",
                        "--management.endpoints.web.exposure.include=prometheus,"
                                + manual.get("management.endpoints.web.exposure.include"),
                        "--handover.store=database",
                        "--handover.host=web-" + (number + 1),
                        "--handover.transport.host=127.0.0.1",
                        "--handover.transport.advertised-host=127.0.0.1",
                        "--handover.transport.port=0",
                        "--handover.failure-timeout=5s",
                        "--handover.store-lease=12s",
                        "--handover.drain-timeout=500ms",
                        "--handover.job-grace-period=500ms",
                        "--handover.archive.store=file:" + Files.createDirectories(directory.resolve("backup")),
                        "--handover.blue-green.colour=" + colour,
                        "--handover.blue-green.build-id=a41f" + version.replace(".", "c"),
                        "--handover.blue-green.bake-time=6s",
                        "--handover.blue-green.min-requests=15",
                        "--handover.blue-green.latency-slack=5s",
                        "--handover.blue-green.balancer-delay=1s"));
        Await.until(
                "readiness",
                () -> send(request(management.get(number), "/actuator/health/readiness"))
                                .statusCode()
                        == 200);
    }

    void open() throws IOException {
        String balancer =
                """
            defaults
                mode http
                timeout connect 5s
                timeout check 5s
                timeout client 1m
                timeout server 1m
                option redispatch 1
            %s
            listen customers
                bind 127.0.0.1:%d
                option httpchk GET /actuator/health/traffic
                default-server check inter 300ms fall 1 rise 1
            """
                        .formatted(block("haproxy").replace("10.0.0.100:8081", "127.0.0.1:" + operations), front);
        for (int i = 0; i < ports.size(); i++) {
            balancer = balancer.replace("10.0.0." + (i + 1) + ":8081", "127.0.0.1:" + management.get(i))
                    + "    server s%d 127.0.0.1:%d port %d\n".formatted(i, ports.get(i), management.get(i));
        }
        assertThat(balancer).doesNotContain("10.0.0.");
        servers.add(Program.of(
                        "haproxy",
                        "-db",
                        "-n",
                        "200",
                        "-f",
                        Files.writeString(directory.resolve("haproxy.cfg"), balancer)
                                .toString())
                .start());
        Path scrapes = Files.writeString(
                directory.resolve("prometheus.yml"),
                """
            global: {scrape_interval: 3s}
            scrape_configs: [{job_name: shop, metrics_path: /actuator/prometheus, static_configs: [{targets: %s}]}]
            """
                        .formatted(management.stream()
                                .map(port -> "'127.0.0.1:" + port + "'")
                                .toList()));
        servers.add(Program.of(
                        "prometheus",
                        "--config.file=" + scrapes,
                        "--storage.tsdb.path=" + directory.resolve("series"),
                        "--web.listen-address=127.0.0.1:" + prometheus)
                .start());
        Await.despiteExceptions(
                "the balancer", () -> send(request(front, "/stock")).statusCode() == 200);
        customers.scheduleWithFixedDelay(
                () -> List.of("/stock", "/checkout").forEach(path -> send(request(front, path))),
                0,
                80,
                TimeUnit.MILLISECONDS);
    }

    /** Returns the status with which an instance answers a customer who bypasses the balancer. */
    int status(int number, String path) {
        return send(request(ports.get(number), path)).statusCode();
    }

    /** Returns a bean of an instance. */
    <T> T bean(int number, Class<T> type) {
        return instances.get(number).getBean(type);
    }

    /** Runs the manual's command for scripts. */
    String typeCommand() throws IOException {
        return type(block("sh"));
    }

    /** Runs a command of the manual on this deployment. */
    String type(String command) {
        return Program.of("sh", "-c", command.replace("10.0.0.100:8081", "127.0.0.1:" + operations))
                .env("PASSWORD", PASSWORD)
                .succeed();
    }

    static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(40));
    }

    static HttpResponse<String> send(HttpRequest.Builder request) {
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    @Override
    public void close() {
        customers.shutdownNow();
        servers.forEach(Child::close);
        instances.values().stream()
                .map(instance -> CompletableFuture.runAsync(instance::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
