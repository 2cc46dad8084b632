package dev.handover.examples.plain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.ProjectFiles;
import dev.handover.Tier;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/start/one-file.md and then plain-java.md, as a reader does. Both use one copy of this project, so that
 * the libraries are compiled once. Only the ports differ.
 */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag(Tier.LONG)
class GettingStartedIT {
    private static final Pattern STEP = Pattern.compile(
            "(?:Save this as `([^`]+)`[^\\n]*:\\n\\n)?```(?:sh|xml|java|properties)\\n(.*?)```", Pattern.DOTALL);
    /** What the page says that a command prints. */
    private static final Pattern ANSWER = Pattern.compile("^(?:buy|java) .*# (seat.*)", Pattern.MULTILINE);

    /** A further step in the format of the page: a typed state machine runs in the project of the tutorial. */
    private static final String STATE_MACHINE =
            """
            Save this as `src/main/java/Theatre.java`:

            ```java
            import dev.handover.GroupId;
            import dev.handover.NodeId;
            import dev.handover.netty.NettyTransport;
            import dev.handover.replication.Command;
            import dev.handover.replication.HaNode;
            import dev.handover.replication.StateSnapshot;
            import dev.handover.replication.typed.TypedLog;
            import dev.handover.replication.typed.TypedStateMachine;
            import java.io.InputStream;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.List;
            import java.util.TreeMap;

            public class Theatre {
                public record Booking(String customer, List<Integer> seats) {
                    public Booking {
                        seats = List.copyOf(seats); // a command without seats is rejected here, before it is applied
                    }
                }

                public static class Owners extends TreeMap<Integer, String> {}

                static class Seats extends TypedStateMachine<Booking, Boolean> {
                    private Owners owners = new Owners();

                    Seats() {
                        super(new Json<>(Booking.class), new Json<>(Boolean.class));
                    }

                    @Override
                    public Boolean apply(Booking booking, Command entry) { // no clock, no random numbers, no I/O
                        if (booking.seats().stream().anyMatch(owners::containsKey)) {
                            return false;
                        }
                        booking.seats().forEach(seat -> owners.put(seat, booking.customer()));
                        return true;
                    }

                    @Override
                    public StateSnapshot snapshot() { // so that the log can be shortened
                        byte[] json = Json.MAPPER.writeValueAsBytes(owners);
                        return (StateSnapshot.Handle) out -> out.write(json);
                    }

                    @Override
                    public void restore(InputStream in) {
                        owners = Json.MAPPER.readValue(in, Owners.class);
                    }
                }

                public static void main(String[] args) throws Exception {
                    try (HaNode node = HaNode.builder(NodeId.of("a"))
                            .voters("self")
                            .transport(NettyTransport.listen())
                            .dataDirectory(Path.of("data"))
                            .start()) {
                        Seats seats = new Seats();
                        TypedLog<Booking, Boolean> log = TypedLog.of(node.join(GroupId.of("seats"), seats), seats);
                        log.log().awaitInSync(Duration.ofMinutes(1)).get();
                        boolean anna = log.submit(new Booking("anna", List.of(12, 13))).get();
                        boolean ben = log.submit(new Booking("ben", List.of(13, 14))).get();
                        System.out.println("seats for anna: " + anna + ", for ben: " + ben);
                    }
                }
            }
            ```

            ```sh
            javac -cp 'target/classes:target/dependency/*' -d target/classes src/main/java/Theatre.java
            java @jvm.options Theatre 2> theatre.log # seats for anna: true, for ben: false
            rm -r data
            ```
            """;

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
    void shouldDoWhatBothPagesSay() throws Exception {
        OneFilePageTest.survivesKills(shell, directory.resolve("handover"), List.of("a"));
        followGettingStarted();
        assertThat(directory.resolve("repository/dev/handover/ha-core"))
                .isDirectoryRecursivelyContaining("glob:**-sources.jar");
        shell.run("cp -r ../handover/examples/recipes .. && cd ../recipes && mvn -q package");
        assertThat(directory.resolve("recipes/target/classes/Election.class")).exists();
    }

    private void followGettingStarted() throws Exception {
        Path tickets = directory.resolve("tickets");
        Matcher step = STEP.matcher(ProjectFiles.page("start/plain-java.md") + STATE_MACHINE);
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
        assertThat(answers).as("answers that the steps show").isEqualTo(7);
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
