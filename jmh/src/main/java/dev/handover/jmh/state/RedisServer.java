package dev.handover.jmh.state;

import dev.handover.jmh.process.Ports;
import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A redis-server on loopback that syncs each write before it answers. */
final class RedisServer implements AutoCloseable {
    private static final Pattern READY = Pattern.compile("(?s)Redis version=([^,]+),.*Ready to accept connections");
    private static final long START_SECONDS = 60;

    private final Process process;
    private final Path log;

    RedisServer(int port, Path directory) throws IOException {
        log = directory.resolve("redis-server.log");
        ProcessBuilder builder = new ProcessBuilder(
                        "redis-server",
                        "--bind",
                        Ports.HOST,
                        "--port",
                        Integer.toString(port),
                        "--appendonly",
                        "yes",
                        "--appendfsync",
                        "always")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; install redis-server, or leave redis out of --systems", e);
        }
    }

    /** Waits until the server accepts connections, and returns its version. */
    String awaitReady() throws IOException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
        while (System.nanoTime() - end < 0 && !process.waitFor(10, TimeUnit.MILLISECONDS)) {
            Matcher ready = READY.matcher(Files.readString(log));
            if (ready.find()) {
                return ready.group(1);
            }
        }
        throw new IOException("redis-server has ended, or is not ready after " + START_SECONDS + " s; see " + log);
    }

    ProcessStats stats() {
        return new ProcessStats(process.pid());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
