package dev.handover.harness;

import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The output of a process, which a thread collects. */
final class Output {

    /** A descendant can keep the pipe open after the process has ended. */
    private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StringBuilder text = new StringBuilder();
    private final List<String> lines = new ArrayList<>();
    private int lineStart;
    private boolean ended;

    /** Starts the thread. It appends a copy to the log, unless that is null. */
    static Output collect(Process process, Path log) {
        Output output = new Output();
        Thread reader = new Thread(() -> output.read(process, log), "output-of-" + process.pid());
        reader.setDaemon(true);
        reader.start();
        return output;
    }

    private void read(Process process, Path log) {
        try (Reader in = process.inputReader(StandardCharsets.UTF_8);
                Writer copy = log == null
                        ? Writer.nullWriter()
                        : Files.newBufferedWriter(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            char[] buffer = new char[8192];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                copy.write(buffer, 0, count);
                copy.flush();
                append(new String(buffer, 0, count));
            }
        } catch (IOException e) {
            append("\ncannot collect further output: " + e + "\n");
        } finally {
            end();
        }
    }

    private synchronized void append(String more) {
        int from = text.length();
        text.append(more);
        for (int end = text.indexOf("\n", from); end >= 0; end = text.indexOf("\n", lineStart)) {
            lines.add(text.substring(lineStart, end > lineStart && text.charAt(end - 1) == '\r' ? end - 1 : end));
            lineStart = end + 1;
        }
        notifyAll();
    }

    private synchronized void end() {
        ended = true;
        notifyAll();
    }

    synchronized String text() {
        return text.toString();
    }

    synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    synchronized String line(int index) {
        return lines.get(index);
    }

    synchronized boolean hasEnded() {
        return ended;
    }

    /** Returns whether the line exists before the deadline and the end of the output. */
    synchronized boolean awaitLine(int index, long deadlineNanos) {
        try {
            while (System.nanoTime() - deadlineNanos < 0) {
                if (index < lines.size() || ended) {
                    return index < lines.size();
                }
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted while waiting for output", e);
        }
    }

    /** Returns when the output of a process that has ended is collected. */
    void awaitEnd() {
        awaitLine(Integer.MAX_VALUE, System.nanoTime() + DRAIN_NANOS);
    }
}
