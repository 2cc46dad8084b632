package dev.handover.jmh.process;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The parent's view of a child process. */
public final class Spawned implements AutoCloseable {
    /** Begins each line of a child that is an answer. */
    public static final String MARK = "@ ";

    private static final String GONE = "gone";

    private final Process process;
    private final Path log;
    private final BufferedWriter commands;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();

    /** Starts a command of the benchmarks' jar. Its standard error is appended to the log. */
    public Spawned(List<String> jvmOptions, List<String> arguments, Path log) throws IOException {
        this(jvmOptions, List.of(), "dev.handover.jmh.Main", arguments, log);
    }

    /** Starts a class. The jars come before the class path of this process. */
    public Spawned(List<String> jvmOptions, List<Path> jars, String mainClass, List<String> arguments, Path log)
            throws IOException {
        this.log = log;
        StringJoiner classPath = new StringJoiner(File.pathSeparator);
        jars.forEach(jar -> classPath.add(jar.toString()));
        classPath.add(System.getProperty("java.class.path"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath.toString(), mainClass));
        command.addAll(arguments);
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        commands = process.outputWriter(StandardCharsets.UTF_8);
        Thread reader = new Thread(this::read, "reads " + arguments);
        reader.setDaemon(true);
        reader.start();
    }

    private void read() {
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.startsWith(MARK)) {
                    answers.add(line.substring(MARK.length()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            answers.add(GONE);
        }
    }

    public void say(String line) throws IOException {
        commands.write(line);
        commands.newLine();
        commands.flush();
    }

    public String answer(long seconds) throws IOException, InterruptedException {
        String answer = answers.poll(seconds, TimeUnit.SECONDS);
        if (answer == null || answer.equals(GONE)) {
            throw new IOException(
                    (answer == null ? "no answer within " + seconds + " s" : "the process has ended") + "; see " + log);
        }
        return answer;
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
        process.destroyForcibly();
        process.waitFor();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
