package dev.handover.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows a section of a plan: types its commands into bash as they stand. Only {@code start NODE} and {@code stop
 * NODE}, which the test has given to the plan, are done in this process.
 */
final class PlanReader implements AutoCloseable {
    static final String[] OPTIONS = {"--start", "start {node}", "--stop", "stop {node}"};

    private static final Pattern PIECE =
            Pattern.compile("(?ms)^\\*\\*Step \\d+\\.\\*\\* (.*?)$|^For node `(.*?)`|^```sh\n(.*?)\n```$");

    private final PlannedCluster cluster;
    private final Path work;
    private final Child shell;
    private final List<String> together = new ArrayList<>();
    private int commands;

    PlanReader(PlannedCluster cluster, Path work) throws IOException {
        this.cluster = cluster;
        this.work = Files.createDirectories(work);
        writeJar();
        Files.writeString(work.resolve("archive-keys.txt"), PlannedCluster.KEY + "\n");
        shell = Program.of("bash")
                .in(work)
                .firstInPath(Path.of(Program.JAVA).getParent())
                .env("JAVA_TOOL_OPTIONS", String.join(" ", Program.SHORT_LIVED))
                .start();
    }

    /** The real jar is built after the tests. This one refers to the same classes. */
    private void writeJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, AdminMain.class.getName());
        manifest.getMainAttributes()
                .put(
                        Attributes.Name.CLASS_PATH,
                        Stream.of(System.getProperty("java.class.path").split(":", -1))
                                .map(entry -> Path.of(entry).toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(work.resolve("ha-admin.jar")), manifest).close();
    }

    /** Returns the text from a heading to the next one. */
    static String section(String plan, String heading) {
        Matcher section = Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "\n(.*?)(?=^#+ |\\z)")
                .matcher(plan);
        assertThat(section.find()).as(heading).isTrue();
        return section.group(1);
    }

    /**
     * Follows all steps.
     *
     * @param applies whether a command applies, by the text of its step and its node
     */
    void follow(String section, BiPredicate<String, String> applies) throws Exception {
        String step = "";
        String node = "";
        List<String> done = new ArrayList<>();
        Matcher piece = PIECE.matcher(section);
        while (piece.find()) {
            if (piece.group(1) != null) {
                typeTogether();
                step = piece.group(1);
                node = "";
            } else if (piece.group(2) != null) {
                node = piece.group(2);
            } else if (node.isEmpty() || applies.test(step, node)) {
                if (step.contains("create the empty directory")) {
                    Files.createDirectories(cluster.data(node));
                }
                carryOut(piece.group(3), step);
                done.add(piece.group(3));
            }
        }
        typeTogether();
        assertThat(done).hasSizeGreaterThan(2);
    }

    /** Runs the commands for several hosts at the same time, and answers the question. */
    private void typeTogether() throws Exception {
        if (!together.isEmpty()) {
            String all =
                    together.stream().map(one -> "echo yes | " + one + " &\n").collect(Collectors.joining());
            assertThat(type(all + "wait")).contains("Done.").doesNotContain("ha-admin: ");
            together.clear();
        }
    }

    private void carryOut(String command, String step) throws Exception {
        if (command.startsWith("start ")) {
            cluster.start(command.substring("start ".length()));
        } else if (command.startsWith("stop ")) {
            cluster.stop(command.substring("stop ".length()));
        } else if (step.contains("at the same time")) {
            together.add(command);
        } else if (step.contains("exit code is 4")) {
            type(command + "; [[ $? = [04] ]]");
        } else if (step.startsWith("Repeat")) {
            cluster.awaitInSync();
            type("well=no; for i in $(seq 20); do " + command + " && well=yes && break; done; [ $well = yes ]");
        } else {
            assertThat(type(command)).as(command).doesNotContain("ha-admin: "); // a loop has only its last exit code
        }
    }

    /** Runs a command, which must succeed, and returns what it has printed. */
    String type(String command) throws Exception {
        String name = "command-" + ++commands;
        Path code = work.resolve(name + ".code");
        Path out = Files.createFile(work.resolve(name + ".out"));
        shell.writeLine(
                "mkfifo %1$s.in; {\n%2$s\n} 0<> %1$s.in >> %1$s.out 2>&1; echo $? > %1$s.new; mv %1$s.new %1$s.code"
                        .formatted(name, command));
        Await.until(PlannedCluster.LONG, () -> command, () -> Files.exists(code) || !shell.isAlive());
        String printed = Files.readString(out);
        assertThat(code).as("%s%n%s", command, printed).hasContent("0");
        return printed;
    }

    @Override
    public void close() {
        shell.close();
    }
}
