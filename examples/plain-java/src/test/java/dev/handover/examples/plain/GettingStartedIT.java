package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Does what the README and then docs/getting-started.md say, as a reader does: in one copy of this project, so that the
 * libraries are compiled once. Only the ports are others.
 */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class GettingStartedIT {
    private static final Pattern STEP = Pattern.compile(
            "(?:Save this as `([^`]+)`[^\\n]*:\\n\\n)?```(?:sh|xml|java|properties)\\n(.*?)```", Pattern.DOTALL);
    /** What the page says that a command prints. */
    private static final Pattern ANSWER = Pattern.compile("^(?:buy|java) .*# (seat.*)", Pattern.MULTILINE);

    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private ManualShell shell;

    @BeforeEach
    void begin() throws IOException {

        Path copy = Files.createDirectories(directory.resolve("handover"));
        copyProject(copy);
        shell = new ManualShell(copy, "exec mvn -Dmaven.repo.local='" + repository() + "' \"$@\"");
    }

    private static void copyProject(Path copy) throws IOException {
        try (Stream<Path> found = Files.walk(ProjectFiles.ROOT, 1)) {
            for (Path part : found.filter(path -> path.getFileName().toString().matches("pom.xml|\\.mvn|ha-.*"))
                    .toList()) {
                copy(part, copy.resolve(part.getFileName()));
            }
        }
        for (String module : List.of("examples", "jmh")) { // Maven reads their POMs
            copy(ProjectFiles.ROOT.resolve(module), copy.resolve(module));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path relative = from.relativize(file);
                if (Stream.of("target", "test").noneMatch(name -> contains(relative, name))) {
                    Path target = to.resolve(relative.toString());
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                }
            }
        }
    }

    private static boolean contains(Path path, String name) {
        for (Path part : path) {
            if (part.toString().equals(name)) {
                return true;
            }
        }
        return false;
    }

    /** What was downloaded for this build, but with a place of its own for Handover. */
    private Path repository() throws IOException {
        Path repository = directory.resolve("repository");
        Path everything = Path.of(System.getProperty("maven.repository"));
        link(everything, "dev", repository);
        link(everything.resolve("dev"), "handover", repository.resolve("dev"));
        return repository;
    }

    private static void link(Path from, String without, Path to) throws IOException {
        Files.createDirectories(to);
        if (Files.isDirectory(from)) {
            try (Stream<Path> parts = Files.list(from)) {
                for (Path part : parts.filter(path -> !path.endsWith(without)).toList()) {
                    Files.createSymbolicLink(to.resolve(part.getFileName()), part);
                }
            }
        }
    }

    @AfterEach
    void end() throws Exception {
        if (shell == null) {
            return;
        }
        shell.close();
        try (Stream<Path> files = Files.walk(directory.resolve("repository"), 2)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
            }
        }
    }

    @Test
    void shouldDoWhatTheReadmeAndGettingStartedSay() throws Exception {
        ReadmeSnippetTest.survivesKills(shell, directory.resolve("handover"), List.of("a"));
        followGettingStarted();
    }

    private void followGettingStarted() throws Exception {
        Path tickets = directory.resolve("tickets");
        Matcher step = STEP.matcher(ProjectFiles.page("getting-started.md"));
        int answers = 0;
        while (step.find()) {
            String text = step.group(2);
            if (step.group(1) != null) {
                Files.writeString(tickets.resolve(step.group(1)), shell.adapted(text));
                continue;
            }
            List<String> expected = ANSWER.matcher(text)
                    .results()
                    .map(answer -> answer.group(1))
                    .toList();
            List<String> printed = shell.run(text);
            assertThat(printed.stream().filter(line -> line.startsWith("seat")))
                    .as("%s%s", text, printed)
                    .containsExactlyElementsOf(expected);
            answers += expected.size();
            if (expected.size() == 3) {
                assertThat(page(shell.port("9102"))).contains("\"shared\"");
            }
        }
        assertThat(answers).as("answers that the page shows").isEqualTo(6);
        assertThat(tickets.resolve("data")).as("deleted at the end").doesNotExist();
    }

    private static String page(String port) throws Exception {
        HttpResponse<String> status = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/status.json"))
                                .timeout(LONG)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return status.body();
    }
}
