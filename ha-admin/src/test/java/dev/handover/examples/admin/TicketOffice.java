package dev.handover.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Three processes that draw numbered tickets all the time. It is their supervisor, too: a process that ends is started
 * again.
 */
final class TicketOffice implements AutoCloseable {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Path directory;
    private final String zooKeeper;
    private final Map<String, Process> processes = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> draws = new ConcurrentHashMap<>();
    private final Map<String, AtomicInteger> starts = new ConcurrentHashMap<>();
    private final List<Integer> exitCodes = new CopyOnWriteArrayList<>();
    private final Set<Long> drawn = ConcurrentHashMap.newKeySet();
    private final List<String> complaints = new CopyOnWriteArrayList<>();
    private final List<Thread> supervisors = new ArrayList<>();
    private volatile boolean closed;

    TicketOffice(Path directory, String zooKeeper, String... nodes) {
        this.directory = directory;
        this.zooKeeper = zooKeeper;
        for (String node : nodes) {
            draws.put(node, new AtomicInteger());
            starts.put(node, new AtomicInteger());
            Thread supervisor = new Thread(() -> supervise(node), "supervisor-" + node);
            supervisor.setDaemon(true);
            supervisors.add(supervisor);
            supervisor.start();
        }
    }

    private void supervise(String node) {
        try {
            while (!closed) {
                Process process = start(node);
                processes.put(node, process);
                starts.get(node).incrementAndGet();
                if (closed) {
                    process.destroyForcibly();
                }
                try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                    lines.lines().forEach(line -> said(node, line));
                }
                exitCodes.add(process.waitFor());
            }
        } catch (IOException | UncheckedIOException e) {
            complaints.add(node + ": " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Process start(String node) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx128m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        TicketProcess.class.getName(),
                        node,
                        directory.resolve(node).toString(),
                        zooKeeper)
                .redirectError(ProcessBuilder.Redirect.appendTo(log(node).toFile()))
                .start();
    }

    private Path log(String node) {
        return directory.resolve(node + ".log");
    }

    private void said(String node, String line) {
        if (line.startsWith("drew ")) {
            draws.get(node).incrementAndGet();
            if (!drawn.add(Long.valueOf(line.substring(5)))) {
                complaints.add(node + " " + line + ", which was drawn before: an acknowledged command was lost");
            }
        } else if (line.startsWith("failed: ")) {
            complaints.add(node + " " + line);
        }
    }

    /** The process that runs as this node now. */
    Process process(String node) {
        return processes.get(node);
    }

    /** How often this node was started. */
    int starts(String node) {
        return starts.get(node).get();
    }

    /** With which the processes that have ended did so. */
    List<Integer> exitCodes() {
        return List.copyOf(exitCodes);
    }

    /** Waits until each node has drawn some more; nothing may have been lost or have failed until then. */
    void awaitDraws() throws Exception {
        for (AtomicInteger count : draws.values()) {
            int before = count.get();
            await("each draws", () -> count.get() >= before + 5);
        }
        assertThat(complaints).isEmpty();
    }

    /** Waits until the condition holds; what it throws means "not yet". */
    void await(String what, Condition condition) throws Exception {
        long deadline = System.nanoTime() + LONG.toNanos();
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                StringBuilder logs = new StringBuilder();
                for (String node : draws.keySet()) {
                    logs.append(Files.readString(log(node)));
                }
                throw new AssertionError("not within " + LONG + ": " + what + "; " + complaints + "\n" + logs);
            }
            Thread.sleep(5);
        }
    }

    /** Something that will be so. */
    interface Condition {
        boolean holds() throws Exception;
    }

    @Override
    public void close() {
        closed = true;
        try {
            for (Thread supervisor : supervisors) {
                while (supervisor.isAlive()) { // one may just be starting another
                    processes.values().forEach(Process::destroyForcibly);
                    supervisor.join(100);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
