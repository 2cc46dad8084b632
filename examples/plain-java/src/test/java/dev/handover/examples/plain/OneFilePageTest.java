package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Does what docs/start/one-file.md says. {@link GettingStartedIT} also builds the libraries as it says. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OneFilePageTest {
    private static final Path PAGE = ProjectFiles.ROOT.resolve("docs/start/one-file.md");
    private static final Pattern PROGRAM =
            Pattern.compile("```java\\n([^`]*?class Tickets\\b.*?)```(.*?)(?:\\n## |\\z)", Pattern.DOTALL);
    private static final Pattern COMMANDS = Pattern.compile("```sh\\n(.*?)\\n```", Pattern.DOTALL);
    private static final Pattern SEEN = Pattern.compile("(\\w) sees \\{(.*)}");
    private static final List<String> INSTANCES = List.of("a", "b", "c");
    private static final String JAR = "examples/plain-java/target/plain-java.jar";

    @Test
    void shouldHaveAProgramOfAtMostTwentyLines() throws IOException {
        assertThat(program().lines()).hasSizeLessThanOrEqualTo(20);
    }

    @Test
    @Tag(Tier.SYSTEM)
    @Tag(Tier.EXTENDED)
    void shouldSurviveAKillOfEachInstance(@TempDir Path directory) throws Exception {
        makeJar(directory.resolve(JAR));
        try (ManualShell shell = new ManualShell(directory, "exit 0")) {
            survivesKills(shell, directory, INSTANCES);
        }
    }

    /** Returns the source of {@code Tickets}. */
    static String program() throws IOException {
        return section().group(1);
    }

    /** Returns the program as group 1, and the rest of its section as group 2. */
    private static Matcher section() throws IOException {
        Matcher program = PROGRAM.matcher(Files.readString(PAGE));
        assertThat(program.find()).isTrue();
        return program;
    }

    /** Follows the page in a directory in which its first command works, and kills these instances in turn. */
    static void survivesKills(ManualShell shell, Path directory, List<String> victims) throws IOException {
        Files.writeString(directory.resolve("Tickets.java"), shell.adapted(program()));
        List<String> commands = COMMANDS.matcher(section().group(2))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(commands).hasSize(4);
        Counts counts = new Counts();

        shell.run(commands.get(0)).forEach(counts::note);
        counts.awaitProgress(shell, INSTANCES);
        for (String victim : victims) {
            shell.run(about(victim, commands.get(1))).forEach(counts::note);
            counts.awaitProgress(
                    shell,
                    INSTANCES.stream().filter(name -> !name.equals(victim)).toList());
            shell.run(about(victim, commands.get(2))).forEach(counts::note);
            counts.awaitProgress(shell, INSTANCES);
        }
        shell.run(commands.get(3)).forEach(counts::note);

        assertThat(directory.resolve("data")).doesNotExist();
    }

    /** Returns a command about instance a, for this instance. */
    private static String about(String instance, String command) {
        return command.replaceAll("\\ba\\b", instance);
    }

    /** The map that each instance has printed last. No count in it may ever decrease or vanish. */
    private static final class Counts {
        private final Map<String, Map<String, Long>> seen = new HashMap<>();

        void note(String line) {
            Matcher printed = SEEN.matcher(line);
            if (!printed.matches()) {
                assertThat(line).doesNotContain("Exception in thread");
                return;
            }
            Map<String, Long> now = new HashMap<>();
            for (String entry : printed.group(2).split(", ", -1)) {
                now.put(entry.substring(0, 1), Long.valueOf(entry.substring(2)));
            }
            for (String name : INSTANCES) {
                assertThat(now.getOrDefault(name, 0L))
                        .as("%s in '%s'", name, line)
                        .isGreaterThanOrEqualTo(count(printed.group(1), name));
            }
            seen.put(printed.group(1), now);
        }

        private long count(String viewer, String name) {
            return seen.getOrDefault(viewer, Map.of()).getOrDefault(name, 0L);
        }

        /** Waits until each of these has counted on, and sees all that any instance has printed so far. */
        void awaitProgress(ManualShell shell, List<String> running) {
            Map<String, Long> before = new HashMap<>();
            seen.values().forEach(map -> map.forEach((name, count) -> before.merge(name, count, Math::max)));
            for (String viewer : running) {
                while (count(viewer, viewer) <= before.getOrDefault(viewer, 0L)
                        || before.keySet().stream().anyMatch(name -> count(viewer, name) < before.get(name))) {
                    note(shell.readLine());
                }
            }
        }
    }

    /** Makes a jar that stands for all libraries of this test. */
    private static void makeJar(Path jar) throws IOException {
        Files.createDirectories(jar.getParent());
        List<String> entries = new ArrayList<>(
                List.of(System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                        .split(File.pathSeparator)));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        entries.stream()
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream made = new JarOutputStream(file, manifest)) {
            made.finish();
        }
    }
}
