package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The program and the commands of the blue-green guides, as they stand there, on PostgreSQL. */
@Timeout(400)
@Tag(Tier.SYSTEM)
@Tag(Tier.EXTENDED)
class ReleasePipelineTest {
    private static final Path GUIDE = Path.of("../docs/guides/blue-green.md");
    private static final String CLASSES = System.getProperty("java.class.path");
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Map<String, Instance> instances = new ConcurrentHashMap<>();
    private String url;

    private record Instance(Child process, int port, int operations) {
        boolean takesTraffic() {
            return status(operations, "/traffic") == 200;
        }
    }

    @Test
    void shouldReleaseGoBackAndKeepAStandIn(@TempDir Path data) throws Exception {
        Path source = Files.writeString(
                directory.resolve("BlueGreenShop.java"), block(GUIDE.resolveSibling("blue-green-setup.md"), "java"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", CLASSES, source.toString()))
                .isZero();
        ScheduledExecutorService balancer = Executors.newSingleThreadScheduledExecutor();
        try (PostgresServer server = new PostgresServer(data)) {
            url = server.url();
            try (Child pipeline = pipeline("")) {
                assertThat(pipeline.awaitExit()).as(pipeline::output).isEqualTo(3);
                assertThat(pipeline.output()).contains("add --to blue").doesNotContain("deploying");
            }
            try (Child pipeline = release("blue", "1")) {
                assertThat(pipeline.awaitExit()).as(pipeline::output).isZero();
            }
            Await.until("blue serves", LIMIT, instances.get("blue")::takesTraffic);
            balancer.scheduleWithFixedDelay(
                    () -> instances.values().stream()
                            .filter(Instance::takesTraffic)
                            .forEach(one -> IntStream.range(0, 5).forEach(number -> status(one.port, "/orders"))),
                    0,
                    50,
                    TimeUnit.MILLISECONDS);

            try (Child pipeline = release("green", "bad")) {
                assertThat(pipeline.awaitExit()).as(pipeline::output).isEqualTo(4);
                assertThat(pipeline.output())
                        .contains(
                                "BAKE, green is live",
                                "ROLLED_BACK, blue is live",
                                "more errors",
                                "lastRejected: [green:bad@");
            }
            try (Child pipeline = release("green", "2")) {
                pipeline.awaitLine("BAKE, green is live");
                assertThat(admin("--idle").code()).isEqualTo(3);
                deploy("blue", "1"); // the wait needs none of the old processes
                assertThat(pipeline.awaitExit()).as(pipeline::output).isZero();
                assertThat(pipeline.output()).contains("comparison: ", "GET /orders");
            }

            instances.get("green").process.terminate();
            Await.until("blue stands in", LIMIT, instances.get("blue")::takesTraffic);
            assertThat(admin("--json").out()).contains("\"live\":\"blue\"", "\"wanted\":\"green\"", "\"standIn\":true");
            assertThat(typed("--keep").out()).contains("wanted: blue", "wayBack: closed: no instance of green 2@");

            deploy("green", "2");
            Await.until("the way back opens", LIMIT, () -> admin("--json").out().contains("\"wayBackOpen\":true"));
            assertThat(typed("--back").out()).contains("live: green");
            assertThat(admin("--wait", "--json").out()).contains("\"outcome\":\"COMMITTED\"", "way back requested");
        } finally {
            balancer.shutdownNow();
            instances.values().forEach(one -> one.process.close());
        }
    }

    /** The deployment returns before its instance runs, as {@code kubectl apply} does. */
    private Child release(String colour, String version) throws IOException {
        Child pipeline = pipeline(instances.isEmpty() ? " --to blue" : "");
        pipeline.awaitLine("deploying " + colour);
        deploy(colour, version);
        return pipeline;
    }

    private Child pipeline(String more) throws IOException {
        Path script = Files.writeString(directory.resolve("deploy.sh"), "#!/bin/sh\necho \"deploying $1\"\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        String given = "ha-admin() { \"$JAVA\" -XX:TieredStopAtLevel=1 " + AdminMain.class.getName()
                + " \"$@\"; }; cd '" + directory + "'\n";
        return Program.bash(given + block(GUIDE, "sh").strip().replace("--instances 2", "--instances 1") + more)
                .env("JAVA", Program.JAVA)
                .env("CLASSPATH", CLASSES)
                .env("HA_ADMIN_DATABASE", url)
                .limit(LIMIT)
                .start();
    }

    private void deploy(String colour, String version) {
        Instance old = instances.remove(colour);
        if (old != null) {
            old.process.close();
        }
        int port = FreePort.next();
        int operations = FreePort.next();
        instances.put(
                colour,
                new Instance(
                        Program.java(
                                        "-Xmx128m",
                                        "-Djava.io.tmpdir=" + directory,
                                        "-cp",
                                        directory + File.pathSeparator + CLASSES,
                                        "BlueGreenShop")
                                .with(url, colour, version, String.valueOf(port), String.valueOf(operations))
                                .start(),
                        port,
                        operations));
    }

    private Ran typed(String option) throws IOException {
        assertThat(Files.readAllLines(GUIDE)).contains("    ha-admin switch --service orders " + option);
        Ran ran = admin(option);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran;
    }

    private Ran admin(String... options) {
        return Ran.with(
                Map.of("HA_ADMIN_DATABASE", url),
                "",
                Stream.concat(Stream.of("switch", "--service", "orders"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String block(Path page, String language) throws IOException {
        return Files.readString(page).split("```" + language + "\n", -1)[1].split("```", -1)[0];
    }

    /** Returns 0 while the port is closed. */
    private static int status(int port, String path) {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
            connection.setReadTimeout(10_000);
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return 0;
        }
    }
}
