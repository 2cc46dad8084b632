package dev.handover.harness;

import dev.handover.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A process that a test has started with {@link Program#start}. A thread collects its output, so the process never
 * blocks on a full pipe, and the test never blocks on a read. A wait that fails shows the last lines of the output.
 */
public final class Child implements AutoCloseable {

    private static final int LINES_IN_FAILURES = 40;
    private static final Set<Child> OPEN = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> OPEN.forEach(Child::killAll), "kill-children"));
    }

    private final String name;
    private final Process process;
    private final Duration limit;
    private final Path errors;
    private final Output output;
    private int linesTaken;

    Child(String name, Process process, Duration limit, Path errors, Path log) {
        this.name = name;
        this.process = process;
        this.limit = limit;
        this.errors = errors;
        OPEN.add(this);
        output = Output.collect(process, log);
    }

    /** Halts the calling JVM when its parent ends. A child calls it to end also if the tests are killed. */
    public static void endWithParent() {
        ProcessHandle.current().parent().ifPresent(parent -> parent.onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1)));
    }

    /** Returns the output so far. It is complete after {@link #awaitExit} or {@link #kill}. */
    public String output() {
        return output.text();
    }

    /** Returns the lines so far, without a last one that has no line break. */
    public List<String> lines() {
        return output.lines();
    }

    /** Returns the first line of the whole output that contains the text. Fails if the output ends without one. */
    public String awaitLine(String text) {
        return awaitLine("'" + text + "'", line -> line.contains(text));
    }

    /** Returns the first line of the whole output that is wanted. Fails if the output ends without one. */
    public String awaitLine(String what, Predicate<String> wanted) {
        return output.line(find(0, what, wanted));
    }

    /** Returns the line after the one that a {@code nextLine} returned last. */
    public String nextLine() {
        return nextLine("further text", line -> true);
    }

    /** Skips lines until one is wanted, and returns it. Begins after the line that a {@code nextLine} returned last. */
    public String nextLine(String what, Predicate<String> wanted) {
        int index = find(linesTaken, what, wanted);
        linesTaken = index + 1;
        return output.line(index);
    }

    private int find(int first, String what, Predicate<String> wanted) {
        long deadline = System.nanoTime() + limit.toNanos();
        for (int index = first; output.awaitLine(index, deadline); index++) {
            if (wanted.test(output.line(index))) {
                return index;
            }
        }
        String when = output.hasEnded() ? " before the end of " : " within " + limit + " from ";
        throw new AssertionError("no line with " + what + when + this);
    }

    /** Writes a line to stdin. */
    public void writeLine(String line) {
        try {
            process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new AssertionError("cannot write to " + this, e);
        }
    }

    /** Writes the text to stdin, and closes it. */
    public void endInput(String text) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new AssertionError("cannot write to " + this, e);
        }
    }

    public long pid() {
        return process.pid();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM, and returns at once. Unlike with {@link Process#destroy}, later output is still collected. */
    public void terminate() {
        handle().destroy();
    }

    /** Sends SIGKILL, and returns when the process has ended. Processes that it has started keep running. */
    public void kill() {
        handle().destroyForcibly();
        awaitExit();
    }

    /** Sends SIGSTOP. The connections of the process stay open. */
    public void pause() {
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    /** Pauses the process and its descendants. */
    public void pauseTree() {
        pause(); // first, so that it starts no further process
        signalDescendants("STOP");
    }

    /** Resumes the process and its descendants. */
    public void resumeTree() {
        signalDescendants("CONT");
        resume();
    }

    /** Kills the process and its descendants, and returns when all of them have ended. */
    public void killTree() {
        List<ProcessHandle> descendants = new ArrayList<>();
        if (isAlive()) {
            pause(); // so that it starts no further process
            process.descendants().forEach(descendants::add);
        }
        close();
        // A process that has ended and was not reaped has no command.
        Await.until("the end of " + descendants, () -> descendants.stream()
                .noneMatch(one -> one.isAlive() && one.info().command().isPresent()));
    }

    /** The process itself is paused meanwhile, so its children keep their ids. */
    private void signalDescendants(String signal) {
        List<String> ids =
                process.descendants().map(one -> String.valueOf(one.pid())).toList();
        if (!ids.isEmpty()) {
            Program.of("sh", "-c", "kill -" + signal + " " + String.join(" ", ids))
                    .succeed();
        }
    }

    /** Sends a signal, such as {@code INT}. */
    public void signal(String signal) {
        Program.of("sh", "-c", "kill -" + signal + " " + pid()).succeed();
    }

    /** Returns the exit code when the process has ended. */
    public int awaitExit() {
        return awaitExit(limit);
    }

    /** Returns the exit code when the process has ended, which must be within this time. */
    public int awaitExit(Duration within) {
        try {
            if (!process.waitFor(within.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new AssertionError("no exit within " + within + " of " + this);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for the exit of " + this, e);
        }
        output.awaitEnd();
        return process.exitValue();
    }

    /** Kills the process and its descendants, and returns when the process has ended. */
    @Override
    public void close() {
        killAll();
        OPEN.remove(this);
        boolean interrupted = Thread.interrupted(); // after a test's time-out, the process must still end
        try {
            awaitExit(Duration.ofMinutes(1));
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void killAll() {
        if (process.isAlive()) { // afterwards, its id can belong to another process
            List<ProcessHandle> descendants = process.descendants().toList();
            handle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Returns the command and the last lines of its output. */
    @Override
    public String toString() {
        String described = name + "\n" + lastLines(output());
        if (errors == null) {
            return described;
        }
        try {
            return described + "\n" + lastLines(new String(Files.readAllBytes(errors), StandardCharsets.UTF_8));
        } catch (IOException e) {
            return described + "\ncannot read " + errors + ": " + e;
        }
    }

    private static String lastLines(String text) {
        List<String> lines = text.lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES_IN_FAILURES), lines.size()));
    }
}
