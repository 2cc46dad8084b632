package dev.handover.harness;

import dev.handover.Await;
import dev.handover.Tier;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A program with its arguments and environment. Its stdout and stderr are read as one text, unless {@link #errorsTo}
 * separates them. A program that is missing fails the test.
 */
public final class Program {

    /** The launcher of the JDK that runs the tests. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** Options that halve the processor time of a JVM that runs for seconds. */
    public static final List<String> SHORT_LIVED = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    /** The exit code and the output of a process that has ended. */
    public record Result(int exitCode, String output) {}

    private final ProcessBuilder builder;
    private Duration limit = Await.LIMIT;
    private String input = "";
    private Path log;

    private Program(List<String> words) {
        builder = new ProcessBuilder(new ArrayList<>(words)).redirectErrorStream(true);
    }

    public static Program of(String... words) {
        return new Program(List.of(words));
    }

    public static Program of(List<String> words) {
        return new Program(words);
    }

    public static Program bash(String script) {
        return of("bash", "--norc", "-c", script);
    }

    /** Returns {@code java} with {@link #SHORT_LIVED} and these arguments. */
    public static Program java(String... arguments) {
        return of(JAVA).with(SHORT_LIVED).with(arguments);
    }

    /** Returns a JVM that runs a class on the class path of the tests. */
    public static Program java(Class<?> main, String... jvmOptions) {
        return java(jvmOptions).with("-cp", System.getProperty("java.class.path"), main.getName());
    }

    /** Appends arguments. */
    public Program with(String... arguments) {
        return with(List.of(arguments));
    }

    /** Appends arguments. */
    public Program with(List<String> arguments) {
        builder.command().addAll(arguments);
        return this;
    }

    /** Prepends a command that replaces itself with the rest, such as {@link Network#on}. */
    public Program under(List<String> prefix) {
        builder.command().addAll(0, prefix);
        return this;
    }

    public Program in(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    public Program env(String name, String value) {
        builder.environment().put(name, value);
        return this;
    }

    /** Chooses a collector and a heap in the environment, as a user's shell may. They suit none of the small JVMs. */
    public Program withConflictingJvmOptions() {
        builder.command().removeAll(SHORT_LIVED);
        List.of("MAVEN_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .forEach(name -> env(name, "-XX:+UseG1GC -Xms512m"));
        return this;
    }

    public Program withoutEnv(String name) {
        builder.environment().remove(name);
        return this;
    }

    /** Puts a directory at the front of the {@code PATH} of the process. */
    public Program firstInPath(Path directory) {
        builder.environment().merge("PATH", directory.toString(), (path, first) -> first + File.pathSeparator + path);
        return this;
    }

    /** Appends stderr to a file instead of the output. A failure shows the end of the file. */
    public Program errorsTo(Path file) {
        builder.redirectErrorStream(false).redirectError(ProcessBuilder.Redirect.appendTo(file.toFile()));
        return this;
    }

    /** Appends a copy of the output to a file. */
    public Program logTo(Path file) {
        log = file;
        return this;
    }

    /** Sets the limit of each wait for the process. The default is {@link Await#LIMIT}. */
    public Program limit(Duration eachWait) {
        limit = eachWait;
        return this;
    }

    /** Sets the text that {@link #run} writes to stdin. */
    public Program input(String text) {
        input = text;
        return this;
    }

    /** Starts the process, and returns at once. */
    public Child start() {
        String program = builder.command().get(0);
        if (Tier.isFirst() && !Path.of(program).startsWith(System.getProperty("java.home"))) {
            throw new AssertionError("mvn verify needs only a JDK, but this test starts " + program
                    + ". Give it the tag Tier.SYSTEM, or a name that ends in IT");
        }
        File errors = builder.redirectError().file();
        try {
            if (errors != null) {
                Files.createDirectories(errors.toPath().toAbsolutePath().getParent());
            }
            if (log != null) {
                Files.createDirectories(log.toAbsolutePath().getParent());
            }
            return new Child(toString(), builder.start(), limit, errors == null ? null : errors.toPath(), log);
        } catch (IOException e) {
            throw new AssertionError(
                    "cannot start " + this + ". Run system-tests/prerequisites to see what is missing", e);
        }
    }

    /** Runs the process to its end. Kills it and fails if it exceeds the limit. */
    public Result run() {
        try (Child child = start()) {
            child.endInput(input);
            return new Result(child.awaitExit(), child.output());
        }
    }

    /** Runs the process to its end, and returns its output. Fails unless the exit code is 0. */
    public String succeed() {
        try (Child child = start()) {
            child.endInput(input);
            int exitCode = child.awaitExit();
            if (exitCode != 0) {
                throw new AssertionError("exit code " + exitCode + " of " + child);
            }
            return child.output();
        }
    }

    @Override
    public String toString() {
        return String.join(" ", builder.command()).replace(System.getProperty("java.class.path"), "<class path>");
    }
}
