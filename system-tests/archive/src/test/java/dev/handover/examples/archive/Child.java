package dev.handover.examples.archive;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A process that runs one of this module's classes, and says lines such as {@code ready} or {@code acknowledged
 * 17}.
 */
final class Child implements AutoCloseable {
    private final Process process;
    private final Thread reader;
    private final Map<String, Long> said = new ConcurrentHashMap<>();

    private Child(Process process) {
        this.process = process;
        reader = new Thread(this::read, "output");
        reader.setDaemon(true);
        reader.start();
    }

    /** Begins with these words, such as {@code ip netns exec}, which replace themselves with the rest. */
    static Child start(List<String> prefix, Path log, Class<?> program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
        command.addAll(List.of(arguments));
        return new Child(new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start());
    }

    /** Called by the program: it ends when the tests do, also if they were killed. */
    static void endWithParent() {
        ProcessHandle.current().parent().ifPresent(parent -> parent.onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1)));
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.split(" ", 2);
                long value = words.length > 1 && words[1].matches("[0-9]+") ? Long.parseLong(words[1]) : 0;
                said.merge(words[0], value, Math::max);
            }
        } catch (IOException e) {
            said.put("unreadable", 0L);
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    boolean hasSaid(String word) {
        return said.containsKey(word);
    }

    /** The greatest number that it has said after this word; 0 if none. */
    long said(String word) {
        return said.getOrDefault(word, 0L);
    }

    /** SIGKILL. Returns when it is gone and everything is known that it has said. */
    void kill() {
        process.destroyForcibly();
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                throw new AssertionError(process + " does not end");
            }
            reader.join(TimeUnit.SECONDS.toMillis(30));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while " + process + " ends", e);
        }
    }

    @Override
    public void close() {
        kill();
    }
}
