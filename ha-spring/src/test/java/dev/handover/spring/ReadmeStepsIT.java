package dev.handover.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the README from its properties to its last command. {@code .ci/try-release --readme} runs the steps before. */
@Timeout(300)
class ReadmeStepsIT {
    private static final String APPLICATION =
            """
            package page;
            import dev.handover.spring.*;
            import org.springframework.http.client.JdkClientHttpRequestFactory;
            import org.springframework.scheduling.annotation.*;
            import org.springframework.stereotype.Component;
            import org.springframework.web.bind.annotation.*;
            import org.springframework.web.client.RestClient;

            @org.springframework.boot.autoconfigure.SpringBootApplication
            @EnableScheduling
            public class Application {
                public static void main(String[] arguments) {
                    org.springframework.boot.SpringApplication.run(Application.class, arguments);
                }
            }

            @Component
            class Nightly {
                @LeaderOnly("billing") %s
                public void bill() {}
            }
            """;

    /** Runs the compiled classes in place of the jar, with a log for each colour. */
    private static final String FUNCTIONS =
            """
            java() { exec "$JAVA" -Xmx200m -XX:TieredStopAtLevel=1 page.Application "${@:3}" > "${4#*=}.log" 2>&1; }
            bills() { before=$(grep -cx billing $1.log); until (($(grep -cx billing $1.log) > before)); do sleep 1; done; }
            """;

    @TempDir
    Path directory;

    private String readme;

    @BeforeEach
    void read() throws IOException {
        Map<String, Integer> ports = new HashMap<>();
        readme = Pattern.compile("8081|8082|9099")
                .matcher(ProjectFiles.section("../README.md", "Use it"))
                .replaceAll(port -> String.valueOf(ports.computeIfAbsent(port.group(), any -> FreePort.next())));
    }

    private List<String> find(String pattern) {
        return Pattern.compile(pattern, Pattern.DOTALL)
                .matcher(readme)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private Path compile() throws IOException {
        return PageSource.compile(
                directory,
                "Application.java",
                APPLICATION.formatted(find("`(@Scheduled.*?)`").get(0)) + String.join("", find("```java\n(.*?)```")));
    }

    @Test
    void shouldOpenTheBreakerAndMoveTheJobToGreenAndBack() throws IOException {
        follow(find("```properties\n(.*?)```"));
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldDoTheSameOnZooKeeperWithOnlyTheStoreChanged() throws Exception {
        try (EmbeddedZooKeeper server = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start()) {
            server.awaitServing(Await.LIMIT);
            String store = find("`(handover.zookeeper.connect-string=.*?)`")
                    .get(0)
                    .replaceAll("=.*", "=" + server.connectString());

            follow(find("```properties\n(.*?)```").stream()
                    .filter(lines -> !lines.startsWith("spring.datasource"))
                    .map(lines -> lines.replace("handover.store=database", store))
                    .toList());
        }
    }

    private void follow(List<String> properties) throws IOException {
        Path classes = compile();
        Files.write(classes.resolve("application.properties"), properties);
        List<String> commands = find("```sh\n(.*?)```");
        List<String> kills = find("`(kill .*?)`");
        String script = String.join(
                "\n",
                FUNCTIONS,
                commands.get(1),
                "bills blue; echo \"green billed $(grep -cx billing green.log)\"",
                commands.get(2),
                commands.get(3),
                "bills green; until grep -q COMMITTED blue.log; do sleep 1; done",
                kills.get(0),
                "bills blue",
                kills.get(1),
                "wait");

        String printed = Program.bash(script)
                .in(directory)
                .env("JAVA", Program.JAVA)
                .env("JAVA_TOOL_OPTIONS", "-Dh2.bindAddress=127.0.0.1 -Dhandover.transport.host=127.0.0.1")
                .env("CLASSPATH", classes + File.pathSeparator + System.getProperty("java.class.path"))
                .limit(Duration.ofMinutes(4))
                .succeed();

        assertThat(printed).contains("green billed 0", "status 500\n".repeat(10) + "status 503\n");
    }
}
