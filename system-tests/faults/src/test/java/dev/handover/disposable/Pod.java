package dev.handover.disposable;

import dev.handover.GroupId;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The process of an {@link Instance} on a host of the network, and what it has printed. */
final class Pod implements AutoCloseable {
    /** Longer than the return of a group whose instances were all killed. */
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final String host;
    private final Path log;
    private final Child child;
    private long leftNanos = Long.MAX_VALUE;

    Pod(String host, Program program, Path log) {
        this.host = host;
        this.log = log;
        child = program.errorsTo(log).limit(TIMEOUT).start();
    }

    String host() {
        return host;
    }

    /** Returns the address that its node announces. */
    String address() {
        return child.awaitLine("its node", line -> line.startsWith("node ")).split(" ", -1)[2];
    }

    /** Returns when its first write was acknowledged. */
    Pod awaitServing() {
        child.awaitLine("a write", line -> line.startsWith("put "));
        return this;
    }

    /** Returns when a write that began after this call was acknowledged. */
    void awaitWrite() {
        long since = System.nanoTime();
        awaitWrites(1, since);
    }

    /** Returns when this many writes that began after that time were acknowledged. It does not poll. */
    void awaitWrites(int count, long sinceNanos) {
        for (int i = 0; i < count; i++) {
            child.nextLine(
                    "a write",
                    line -> line.startsWith("put ")
                            && Ledger.Entry.of(this, line).begun() > sinceNanos);
        }
    }

    boolean hasWritten(long sinceNanos) {
        List<String> lines = child.lines();
        for (int i = lines.size() - 1; i >= 0; i--) {
            if (lines.get(i).startsWith("put ")) {
                return Ledger.Entry.of(this, lines.get(i)).begun() > sinceNanos;
            }
        }
        return false;
    }

    /** Returns its acknowledged writes, in their order. */
    List<Ledger.Entry> writes() {
        return child.lines().stream()
                .filter(line -> line.startsWith("put "))
                .map(line -> Ledger.Entry.of(this, line))
                .toList();
    }

    String ask(String command) {
        child.writeLine(command);
        return child.nextLine("an answer to " + command, line -> line.startsWith("answer "))
                .substring("answer ".length());
    }

    boolean leads(GroupId group) {
        return Boolean.parseBoolean(ask("leads " + group));
    }

    /** Returns whether the platform would leave it running. */
    boolean isLive() {
        return child.isAlive() && Boolean.parseBoolean(ask("live"));
    }

    /** Stops the process while the action runs. */
    void pauseDuring(Runnable action) {
        child.pause();
        try {
            action.run();
        } finally {
            child.resume();
        }
    }

    /** Sends SIGTERM. */
    void terminate() {
        leftNanos = System.nanoTime();
        child.terminate();
    }

    /** Sends SIGKILL, and does not wait, so that several can end at once. */
    void kill() {
        leftNanos = System.nanoTime();
        child.handle().destroyForcibly();
    }

    void awaitExit() {
        child.awaitExit();
    }

    /** Returns when it was sent a signal to end; the greatest value if it was not. */
    long leftNanos() {
        return leftNanos;
    }

    List<String> lines() {
        return child.lines();
    }

    List<String> log() {
        try {
            return Files.readAllLines(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String name() {
        return log.getFileName().toString();
    }

    @Override
    public void close() {
        child.close();
    }

    @Override
    public String toString() {
        return name() + ": " + child;
    }
}
