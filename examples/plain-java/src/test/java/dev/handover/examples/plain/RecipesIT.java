package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Does with a copy of each recipe what examples/README.md says. The copy has other ports, stays on loopback, and takes
 * its libraries from this test. {@link GettingStartedIT} builds the POM.
 */
@Timeout(240)
class RecipesIT {
    private static final Path RECIPES = ProjectFiles.ROOT.resolve("examples/recipes");
    private static final Duration LONG = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    private final Map<String, String> ports = new HashMap<>();
    private Child run;

    @AfterEach
    void end() {
        if (run != null) {
            run.close();
        }
    }

    private static String source(String recipe) throws IOException {
        return Files.readString(RECIPES.resolve("src/main/java/" + recipe + ".java"));
    }

    private String adapted(String text) {
        return Pattern.compile("\\b[789]10[12]\\b")
                .matcher(text.replace("listen()", "listen(\"127.0.0.1\", 0)"))
                .replaceAll(port -> ports.computeIfAbsent(port.group(), any -> String.valueOf(FreePort.next())));
    }

    private void start(String recipe, String... address) throws IOException {
        assertThat(RECIPES.resolveSibling("README.md")).content().contains("`recipes/run " + recipe + "`");
        String libraries = System.getProperty("java.class.path");
        Path classes = Files.createDirectories(directory.resolve("target/classes"));
        Path source =
                Files.createDirectories(directory.resolve("src/main/java")).resolve(recipe + ".java");
        Files.writeString(source, adapted(source(recipe)));
        String[] options = {"-proc:none", "-cp", libraries, "-d", classes.toString(), source.toString()};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options))
                .isZero();
        Files.writeString(
                directory.resolve("run"),
                adapted(Files.readString(RECIPES.resolve("run")))
                        .replace("mvn -q package", "")
                        .replace("target/dependency/*", libraries));
        run = Program.of("bash", "run", recipe)
                .with(address)
                .in(directory)
                .env("JAVA_HOME", System.getProperty("java.home"))
                .env("JAVA_TOOL_OPTIONS", String.join(" ", Program.SHORT_LIVED) + " -Djava.io.tmpdir=" + directory)
                .limit(LONG)
                .start();
    }

    private void signal(String signal, String name) {
        String pid = run.awaitLine(name + " is process ").replaceAll(".* ", "");
        Program.bash("kill -" + signal + " " + pid).succeed();
    }

    /** Waits for a line after those that were printed so far. */
    private String next(String pattern) {
        int before = run.lines().size();
        Await.until(LONG, () -> pattern + " in " + run.output(), () -> !lines(before, pattern)
                .isEmpty());
        return lines(before, pattern).get(0);
    }

    private List<String> lines(int from, String pattern) {
        return run.lines().stream()
                .skip(from)
                .filter(line -> line.matches(pattern))
                .toList();
    }

    private static String lastWord(String line) {
        return line.substring(line.lastIndexOf(' ') + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "Election, operations/zookeeper.md",
        "ElectionWithoutNode, operations/zookeeper.md",
        "NightlyJob, guides/jobs.md",
        "TicketCounter, guides/state-machines.md",
        "PageViews, guides/partitions.md",
        "GuardedCall, guides/guards.md",
        "BlueGreenShop, guides/blue-green-setup.md"
    })
    void shouldBeShortAndStandInItsGuide(String recipe, String page) throws IOException {
        assertThat(source(recipe).lines()).hasSizeLessThanOrEqualTo(80);
        assertThat(ProjectFiles.page(page)).contains("```java\n" + source(recipe) + "```");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldElectAnotherLeaderWithAHigherTokenAndEndAllProcesses() throws IOException {
        start("Election");
        String first = next(".: working with token \\d+");

        signal("KILL", first.substring(0, 1));

        String second = next("[^" + first.charAt(0) + "]: working with token \\d+");
        assertThat(Long.valueOf(lastWord(second))).isGreaterThan(Long.valueOf(lastWord(first)));
        List<ProcessHandle> processes = run.handle().descendants().toList();
        run.terminate();
        Await.until("all processes end", LONG, () -> processes.stream().noneMatch(ProcessHandle::isAlive));
        assertThat(run.output()).doesNotContain("Killed");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldElectWithoutANodeAfterAKillAndAtOnceAfterAStop() throws IOException {
        start("ElectionWithoutNode");
        String first = next(".: working with token \\d+");

        signal("KILL", first.substring(0, 1));

        String second = next("[^" + first.charAt(0) + "]: working with token \\d+");
        assertThat(Long.valueOf(lastWord(second))).isGreaterThan(Long.valueOf(lastWord(first)));
        long stoppedNanos = System.nanoTime();

        signal("TERM", second.substring(0, 1));

        String third = next("[^" + first.charAt(0) + second.charAt(0) + "]: working with token \\d+");
        assertThat(Long.valueOf(lastWord(third))).isGreaterThan(Long.valueOf(lastWord(second)));
        assertThat(Duration.ofNanos(System.nanoTime() - stoppedNanos))
                .as("the wait, which is shorter than any expiry of the session")
                .isLessThan(Duration.ofSeconds(6));
    }

    @Test
    void shouldFinishTheRunOnTheOtherInstance(@TempDir Path data) throws IOException {
        try (PostgresServer database = new PostgresServer(data)) {
            start("NightlyJob", database.url());
            String second = next(".: billed .*/2");

            signal("KILL", second.substring(0, 1));

            String due = lastWord(second).replaceAll("/2$", "");
            next("[^" + second.charAt(0) + "]: billed " + due + "/8");
            assertThat(lines(0, ".: billed .*")).map(RecipesIT::lastWord).doesNotHaveDuplicates();
            assertThat(database.execute("SELECT count(*) FROM recipe_bill WHERE id LIKE '" + due + "/%'")
                            .strip())
                    .isEqualTo("8");
        }
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldSellNoTicketTwice() throws IOException {
        start("TicketCounter");
        List.of("a", "b", "c").forEach(name -> next(name + ": sold ticket \\d+"));

        signal("KILL", "a");
        next("b: sold ticket \\d+");
        next("c: sold ticket \\d+");
        signal("KILL", "b");
        next("c: sold ticket \\d+");
        next("c: sold ticket \\d+");

        assertThat(lines(0, ".: sold ticket \\d+")).map(RecipesIT::lastWord).doesNotHaveDuplicates();
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldShareThePartitionsOfAKilledInstanceAndCountOn() throws IOException {
        start("PageViews");
        List.of("a", "b", "c").forEach(name -> next(name + ": leads 4, view \\d+ of /page/\\d"));

        signal("KILL", "a");

        List.of("b", "c").forEach(name -> next(name + ": leads 6, view \\d+ of /page/0"));
        assertThat(lines(0, ".: leads \\d+, view .*"))
                .map(line -> line.substring(line.indexOf("view")))
                .doesNotHaveDuplicates();
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldFallBackWhileTheDatabaseHangs() throws IOException {
        start("GuardedCall");
        next("a: price 4.50");

        signal("STOP", "H2");
        for (String cause : List.of("a call .* was given up", "guard .* breaker is OPEN")) {
            String line = next("a: list price, because " + cause + ".*");
            assertThat(ProjectFiles.page("guides/guards.md")).contains(line.replaceFirst("\\d+ ms$", "800 ms"));
        }
        signal("CONT", "H2");

        next("a: price 4.50");
    }

    @Test
    @Tag(Tier.EXTENDED)
    void shouldSwitchAndStandIn() throws IOException {
        start("BlueGreenShop");
        next("green: waits");
        next("blue: takes traffic");
        String command = "curl -X POST 127.0.0.1:8102/switch";
        assertThat(RECIPES.resolveSibling("README.md")).content().contains(command);

        Program.bash(adapted(command)).succeed();
        next("green: .*COMMITTED.*");
        next("blue: waits");
        signal("KILL", "green");

        next("blue: takes traffic");
    }
}
