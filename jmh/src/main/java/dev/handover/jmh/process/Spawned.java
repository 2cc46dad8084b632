package dev.handover.jmh.process;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.RunningJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;

/** A child process of a benchmark, which takes commands and answers them line by line. */
public final class Spawned implements AutoCloseable {
    /** Begins each line of a child that is an answer. */
    public static final String MARK = "@ ";

    private final RunningJvm process;

    /** Starts a command of the benchmarks' jar. Its standard error is appended to the log. */
    public Spawned(List<String> jvmOptions, List<String> arguments, Path log) throws IOException {
        this(jvmOptions, List.of(), "dev.handover.jmh.Main", arguments, log);
    }

    /** Starts a class. The jars come before the class path of this process. */
    public Spawned(List<String> jvmOptions, List<Path> jars, String mainClass, List<String> arguments, Path log)
            throws IOException {
        StringJoiner classPath = new StringJoiner(File.pathSeparator);
        jars.forEach(jar -> classPath.add(jar.toString()));
        classPath.add(System.getProperty("java.class.path"));
        process = new Jvm("benchmark child", mainClass)
                .options(jvmOptions)
                .classPath(classPath.toString())
                .arguments(arguments)
                .answers(line -> line.startsWith(MARK))
                .errorsTo(log)
                .start();
    }

    public void say(String line) throws IOException {
        process.send(line);
    }

    public String answer(long seconds) throws IOException, InterruptedException {
        return process.answer(Duration.ofSeconds(seconds)).substring(MARK.length());
    }

    public String ask(String line) throws IOException, InterruptedException {
        say(line);
        return answer(60);
    }

    public ProcessStats stats() {
        return new ProcessStats(process.pid());
    }

    /** Sends SIGKILL and waits until the process has ended. */
    public void kill() throws InterruptedException {
        process.kill();
        process.awaitExit();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        process.close();
    }
}
