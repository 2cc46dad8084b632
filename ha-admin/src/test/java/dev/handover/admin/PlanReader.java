package dev.handover.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.MatchResult;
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
            Pattern.compile("(?ms)^\\*\\*Step \\d+\\.\\*\\* (.*?)$|^```sh\n(?:# node (\\w+)[^\n]*\n)?(.*?)\n```$");
    private static final Pattern GIVEN = Pattern.compile("`(start|stop) (\\w+)`");

    private final AdminCluster cluster;
    private final Path work;
    private final Child shell;
    private final List<String> together = new ArrayList<>();
    private int commands;

    PlanReader(AdminCluster cluster, Path work) throws IOException {
        this.cluster = cluster;
        this.work = Files.createDirectories(work);
        writeJar();
        Files.writeString(work.resolve("archive-keys.txt"), AdminCluster.KEY + "\n");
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
        Matcher section = Pattern.compile("(?ms)^#+ " + Pattern.quote(heading) + "\n(.*?)(?=^## |\\z)")
                .matcher(plan);
        assertThat(section.find()).as(heading).isTrue();
        return section.group(1);
    }

    /** Types what the plan says to paste first. */
    void prepare(String plan) throws Exception {
        type(section(plan, PlanOverview.PREPARE).split("```(sh)?", -1)[1]);
    }

    /**
     * Follows all steps.
     *
     * @param applies whether a node is started and stopped
     */
    void follow(String section, Predicate<String> applies) throws Exception {
        int steps = 0;
        Matcher piece = PIECE.matcher(section);
        while (piece.find()) {
            if (piece.group(1) != null) {
                typeTogether();
                carryOut(piece.group(1), applies);
                steps++;
            } else if (piece.group(2) != null) {
                Files.createDirectories(cluster.data(piece.group(2))); // "on a new disk, create the empty directory"
                together.add(piece.group(3));
            } else {
                assertThat(type(piece.group(3))).as(piece.group(3)).doesNotContain("ha-admin: ");
            }
        }
        typeTogether();
        assertThat(steps).isGreaterThan(1);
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

    /** Does what the text of a step says. */
    private void carryOut(String step, Predicate<String> applies) throws Exception {
        for (MatchResult given : GIVEN.matcher(step).results().toList()) {
            if (applies.test(given.group(2)) && given.group(1).equals("start")) {
                cluster.start(given.group(2));
            } else if (applies.test(given.group(2))) {
                cluster.stop(given.group(2));
            }
        }
        if (step.startsWith("Repeat `ha-admin status`")) {
            cluster.awaitInSync();
            type("for i in $(seq 20); do ha-admin status > verdict; grep -Eq 'serves?[.] (All|Both|1 node)' verdict"
                    + " && ! grep -q '^[a-z]*: Node' verdict && break; done; cat verdict; [ $i != 20 ]");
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
        Await.until(AdminCluster.LONG, () -> command, () -> Files.exists(code) || !shell.isAlive());
        String printed = Files.readString(out);
        assertThat(code).as("%s%n%s", command, printed).hasContent("0");
        return printed;
    }

    @Override
    public void close() {
        shell.close();
    }
}
