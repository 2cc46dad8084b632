package dev.handover.examples.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A child process that {@link Jvm} has started. Its standard input ends when this process does. */
public final class RunningJvm implements AutoCloseable {
    private static final long EXIT_SECONDS = 10;

    private final String name;
    private final Process process;
    private final String errors;
    /** An empty element marks the end of the output. */
    private final BlockingQueue<Optional<String>> answers = new LinkedBlockingQueue<>();

    private volatile @Nullable IOException readFailure;

    RunningJvm(String name, Process process, Predicate<String> isAnswer, String errors) {
        this.name = name;
        this.process = process;
        this.errors = errors;
        Thread reader = new Thread(() -> read(isAnswer), "reads " + name);
        reader.setDaemon(true);
        reader.start();
    }

    private void read(Predicate<String> isAnswer) {
        try (BufferedReader in = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (isAnswer.test(line)) {
                    answers.add(Optional.of(line));
                }
            }
        } catch (IOException e) {
            readFailure = e;
        } finally {
            answers.add(Optional.empty());
        }
    }

    /** Writes a line to its standard input. */
    public void send(String line) throws IOException {
        Writer input = process.outputWriter(StandardCharsets.UTF_8);
        input.write(line + System.lineSeparator());
        input.flush();
    }

    /**
     * Waits for the next {@linkplain Jvm#answers answer}.
     *
     * @throws IOException if the process has ended, or does not answer in time
     */
    public String answer(Duration timeout) throws IOException, InterruptedException {
        Optional<String> answer = answers.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (answer == null) {
            throw new IOException(name + ": no answer within " + timeout.toSeconds() + " s; see " + errors);
        }
        if (answer.isEmpty()) {
            answers.add(answer); // for later calls
            throw new IOException(name + ": the process has ended; see " + errors, readFailure);
        }
        return answer.get();
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGKILL and returns immediately. */
    public void kill() {
        process.destroyForcibly();
    }

    /** Sends SIGTERM and returns immediately. */
    public void terminate() {
        process.toHandle().destroy(); // Process.destroy also closes standard input, at which a child may halt
    }

    /** Sends a signal such as STOP or CONT. This needs the program {@code kill}. */
    public void signal(String signal) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("kill", "-" + signal, String.valueOf(pid()))
                .inheritIO()
                .start();
        if (!kill.waitFor(EXIT_SECONDS, TimeUnit.SECONDS) || kill.exitValue() != 0) {
            throw new IOException("kill -" + signal + " " + pid() + " failed");
        }
    }

    /** Waits until the process has ended, and throws an {@link IllegalStateException} after ten seconds. */
    public void awaitExit() throws InterruptedException {
        if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException(
                    name + ", process " + pid() + ", has not ended within " + EXIT_SECONDS + " s; see " + errors);
        }
    }

    /** Kills the process, and waits for its end for up to ten seconds. Closing twice has no effect. */
    @Override
    public void close() {
        kill();
        try {
            awaitExit();
        } catch (IllegalStateException e) {
            System.err.println(e.getMessage()); // not thrown, so that the caller still ends its other processes
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
