package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Network;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the first example of docs/start/spring-boot.md as pods of the Deployment of docs/operations/deploy.md, one after
 * the other, with its variables and probes. The database is an H2 file, which H2 closes at a signal while the node
 * stops.
 */
@Timeout(400)
@Tag(Tier.EXTENDED)
class DeploymentPageIT {
    private static final Duration START = Duration.ofSeconds(120);
    private static final String WAITS = "The only in-sync replica does not answer";
    private static final String APPLICATION =
            """
            package page;

            import dev.handover.shared.*;
            import dev.handover.spring.*;
            import dev.handover.spring.jackson.JacksonCodec;
            import java.math.BigDecimal;
            import org.springframework.boot.SpringApplication;
            import org.springframework.boot.autoconfigure.SpringBootApplication;
            import org.springframework.http.ResponseEntity;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.stereotype.Component;
            import org.springframework.web.bind.annotation.*;

            @SpringBootApplication
            @EnableScheduling
            public class Application {
                public static void main(String[] arguments) {
                    SpringApplication.run(Application.class, arguments);
                }
            }

            """;

    @TempDir
    Path directory;

    private String manifest;
    private Network network;

    @Test
    void shouldContinueAtOnceAfterAStopAndSoonAfterAKill() throws Exception {
        manifest = PageSource.block("operations/deploy.md", "yaml", "apiVersion: apps/v1\nkind: Deployment");
        String job = PageSource.block("java", "@Component\nclass Billing").replace("1000", "200");
        Path classes = PageSource.compile(
                directory, "Application.java", APPLICATION + job + PageSource.block("java", "record Price"));
        Files.writeString(
                classes.resolve("application.properties"), PageSource.block("properties", "spring.application.name"));
        try (Network pods = Network.isolated(List.of("a", "b", "c"))) {
            network = pods;
            try (Child pod = start("a")) {
                awaitServing("a", pod);
                String price = "{\"amount\":3.20,\"currency\":\"EUR\"}";
                curl("a", "/prices/tea")
                        .with("-X", "PUT", "-H", "Content-Type: application/json", "-d", price)
                        .succeed();
                pod.terminate();
                pod.awaitExit(Duration.ofSeconds(30));
            }
            try (Child pod = start("b")) {
                awaitServing("b", pod);
                assertThat(curl("b", "/prices/tea").succeed()).contains("3.20");
                assertThat(pod.output()).doesNotContain(" ERROR ", WAITS);
                pod.kill();
            }
            try (Child pod = start("c")) {
                assertThat(pod.awaitLine(WAITS)).contains("continues by itself");
                Await.until("the web server, which may start later", START, () -> listens("c"));
                Await.until("the pod is alive", Duration.ofSeconds(3), () -> answers("c", "livenessProbe"));
                awaitServing("c", pod);
                assertThat(curl("c", "/prices/tea").succeed()).contains("3.20");
                assertThat(pod.output()).doesNotContain(" ERROR ");
            }
        }
    }

    private Child start(String host) throws IOException {
        Program pod = PageSource.application(directory)
                .with("--handover.store-lease=5s", "--handover.temporary-directory=" + directory.resolve(host))
                .under(network.on(host))
                .in(directory)
                .limit(START)
                .env("SPRING_DATASOURCE_URL", "jdbc:h2:./shop");
        Pattern.compile("name: (HANDOVER_\\w+), value: \"?([^\"}]+)")
                .matcher(manifest.replace("value: 5s", "value: 0s"))
                .results()
                .forEach(variable -> pod.env(variable.group(1), variable.group(2)));
        Map<String, String> fields = Map.of("status.podIP", network.address(host), "spec.nodeName", host);
        Pattern.compile("name: (\\w+)\\s+valueFrom: .*fieldPath: ([\\w.]+)")
                .matcher(manifest)
                .results()
                .forEach(variable -> pod.env(variable.group(1), fields.get(variable.group(2))));
        return pod.start();
    }

    private void awaitServing(String host, Child pod) {
        pod.awaitLine("the job", "billing"::equals);
        Await.until(START, () -> "the pod is ready: " + pod, () -> answers(host, "readinessProbe"));
        assertThat(pod.awaitLine("listening on"))
                .contains("reachable at " + network.address(host))
                .endsWith(":7101");
    }

    private boolean answers(String host, String probe) {
        String path = Pattern.compile(probe + ":\\s+httpGet: \\{path: (\\S+),")
                .matcher(manifest)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        return curl(host, path).run().exitCode() == 0;
    }

    private boolean listens(String host) {
        return curl(host, "/").run().exitCode() != 7; // curl's code for a refused connection
    }

    private Program curl(String host, String path) {
        return Program.of("curl", "-fsS", "--noproxy", "*", "http://" + network.address(host) + ":8080" + path)
                .under(network.atBridge());
    }
}
