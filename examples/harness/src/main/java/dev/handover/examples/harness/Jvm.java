package dev.handover.examples.harness;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Describes a child JVM. By default, it has the class path and the standard error of this process. */
public final class Jvm {
    private final String name;
    private final String mainClass;
    private final List<String> options = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();
    private final ProcessBuilder builder = new ProcessBuilder().redirectError(Redirect.INHERIT);
    private String classPath = System.getProperty("java.class.path");
    private Predicate<String> isAnswer = line -> false;
    private String errors = "its error output above";

    /** Describes a JVM without options. Error messages use the name. */
    public Jvm(String name, String mainClass) {
        this.name = name;
        this.mainClass = mainClass;
        builder.environment().put(LocalSecret.VARIABLE, LocalSecret.VALUE);
    }

    /** Describes a small JVM that starts quickly, for an instance with the JDK's HTTP server. */
    public static Jvm instance(String name, Class<?> mainClass) {
        return new Jvm("instance " + name, mainClass.getName())
                .options(List.of(
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dsun.net.httpserver.nodelay=true")); // otherwise answers wait 40 ms for a TCP acknowledgement
    }

    /** Adds options for the JVM. */
    public Jvm options(List<String> more) {
        options.addAll(more);
        return this;
    }

    /** Adds arguments for the main class, each as its {@code toString()}. */
    public Jvm arguments(List<?> more) {
        more.forEach(argument -> arguments.add(String.valueOf(argument)));
        return this;
    }

    /** Replaces the class path. */
    public Jvm classPath(String classPath) {
        this.classPath = classPath;
        return this;
    }

    /** Selects the lines of standard output that {@link RunningJvm#answer} returns. Other lines are discarded. */
    public Jvm answers(Predicate<String> isAnswer) {
        this.isAnswer = isAnswer;
        return this;
    }

    /** Appends standard error to a file. */
    public Jvm errorsTo(Path log) {
        builder.redirectError(Redirect.appendTo(log.toFile()));
        errors = log.toString();
        return this;
    }

    /** Appends standard output and standard error to a file. Such a process gives no answers. */
    public Jvm allOutputTo(Path log) {
        builder.redirectErrorStream(true).redirectOutput(Redirect.appendTo(log.toFile()));
        errors = log.toString();
        return this;
    }

    /** Starts a new process with each call, and returns immediately. */
    public RunningJvm start() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", classPath, mainClass));
        command.addAll(arguments);
        // A collector or heap size from the shell would conflict with the options above.
        List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS").forEach(builder.environment()::remove);
        return new RunningJvm(name, builder.command(command).start(), isAnswer, errors);
    }
}
