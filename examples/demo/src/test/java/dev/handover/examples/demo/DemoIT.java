package dev.handover.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real thing in a process of its own: its jar, with real servers, real kills. */
@Timeout(180)
class DemoIT {
    private static final Path JAR = Path.of("target", "demo.jar").toAbsolutePath();
    private static final Pattern SUMMARY =
            Pattern.compile("\\{\"rounds\":(\\d+),\"acknowledged\":(\\d+),\"lost\":(\\d+),\"duplicated\":(\\d+),"
                    + "\"takeover_ms\":\\{\"median\":([0-9.]+),\"max\":([0-9.]+)},"
                    + "\"client_gap_ms\":\\{\"median\":([0-9.]+),\"max\":([0-9.]+)}}");

    @TempDir
    Path directory;

    private final List<Child> started = new ArrayList<>();

    @AfterEach
    void killWhatIsLeft() {
        started.forEach(Child::close);
    }

    @Test
    void shouldLoseNothingInOneRoundAndLeaveNothingBehind() throws Exception {
        Child demo = demo("--rounds", "1", "--writers", "8", "--plain");
        assertThat(demo.awaitExit()).as("%s", demo).isZero();
        List<String> lines = demo.lines();
        Matcher summary = SUMMARY.matcher(lines.get(lines.size() - 1));
        assertThat(summary.matches()).as(lines.get(lines.size() - 1)).isTrue();
        assertThat(summary.group(1)).isEqualTo("1");
        assertThat(Long.parseLong(summary.group(2))).isPositive();
        assertThat(summary.group(3)).isEqualTo("0");
        assertThat(summary.group(4)).isEqualTo("0");
        assertThat(Double.parseDouble(summary.group(6))).isPositive();
        assertThat(Double.parseDouble(summary.group(8))).isPositive();
        assertThat(lines).anySatisfy(line -> assertThat(line).startsWith("round 1: leader "));
        assertThat(leftInTemporaryDirectory()).isEmpty();
    }

    @Test
    @Tag(Tier.LONG)
    void shouldAlsoRunWithZooKeeper() throws Exception {
        Child demo = demo("--zookeeper", "--transfer", "--rounds", "1", "--writers", "2", "--plain");
        assertThat(demo.awaitExit()).as("%s", demo).isZero();
        List<String> lines = demo.lines();
        assertThat(lines.get(0)).contains("Three kv-servers, one ZooKeeper, 3 writers");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--transfer", "--stop"})
    @Tag(Tier.LONG)
    void shouldFailNoRequestWhenTheLeaderGoesAsPlanned(String kind) throws Exception {
        Child demo = demo(kind, "--rounds", "1", "--writers", "8", "--plain");
        assertThat(demo.awaitExit()).as("%s", demo).isZero();
        List<String> lines = demo.lines();
        assertThat(lines.get(lines.size() - 1))
                .as(String.join("\n", lines))
                .startsWith("{\"kind\":\"" + kind.substring(2) + "\",\"rounds\":1,\"acknowledged\":")
                .contains(",\"failed\":0,\"unknown\":0,")
                .contains(",\"lost\":0,\"duplicated\":0,\"pause_ms\":{\"median\":");
        assertThat(lines).anySatisfy(line -> assertThat(line).startsWith("round 1: "));
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldLeaveNothingBehindWhenItIsInterrupted() throws Exception {
        Child demo = demo("--rounds", "1000", "--writers", "2", "--plain");
        demo.awaitLine("leader ");
        List<ProcessHandle> servers = demo.handle().descendants().toList();
        assertThat(servers).isNotEmpty();
        demo.terminate(); // SIGTERM; Ctrl-C takes the same way
        assertThat(demo.awaitExit()).isNotZero();
        for (ProcessHandle server : servers) {
            Await.get(server.onExit());
        }
        assertThat(leftInTemporaryDirectory()).isEmpty();
        assertThat(demo.output()).doesNotContain("demo: ");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldTakeItsServersAlongWhenItIsKilled() throws Exception {
        Child demo = demo("--rounds", "1000", "--writers", "0", "--plain");
        demo.awaitLine("leader ");
        List<ProcessHandle> children = demo.handle().descendants().toList();
        assertThat(children).as("the servers need no other process").hasSize(3);
        demo.kill();
        for (ProcessHandle server : children) {
            Await.get(server.onExit());
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldExplainWrongOptions() throws Exception {
        Child demo = demo("--rounds", "many");
        assertThat(demo.awaitExit()).isEqualTo(2);
        assertThat(demo.output()).contains("--rounds 'many'", "usage: demo");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldSayWhyItFailed() throws Exception {
        Path jar = directory.resolve("no-server.jar");
        Files.copy(JAR, jar); // its main class does not know a server's options
        Child demo = demo("--kv-server", jar.toString(), "--plain");
        assertThat(demo.awaitExit()).isEqualTo(1);
        assertThat(demo.output())
                .contains("ended by itself before it served", "unknown option '--id'", "data and logs are in ");
        assertThat(leftInTemporaryDirectory()).hasSize(1);
    }

    private Child demo(String... arguments) throws IOException {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));
        Child demo = Program.java("-Xmx256m", "-Djava.io.tmpdir=" + temporary, "-jar", JAR.toString())
                .with(arguments)
                .limit(Duration.ofMinutes(2))
                .start();
        started.add(demo);
        return demo;
    }

    private List<Path> leftInTemporaryDirectory() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("tmp"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("handover-demo-"))
                    .toList();
        }
    }
}
