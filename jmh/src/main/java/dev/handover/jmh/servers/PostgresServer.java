package dev.handover.jmh.servers;

import dev.handover.jmh.process.Directories;
import dev.handover.jmh.process.Ports;
import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A new PostgreSQL with its default settings, so that each commit is synced. */
public final class PostgresServer implements Server {
    private static final Pattern READY = Pattern.compile("(?s)starting PostgreSQL (\\S+).*ready to accept connections");

    private final Path data;
    private final Path log;
    private final Process process;

    /** Starts the server. Its data is in /var/tmp, which is on a disk and which the server's account can reach. */
    public PostgresServer(int port, Path directory) throws IOException {
        log = directory.resolve("postgres.log");
        data = Files.createTempDirectory(Path.of("/var/tmp"), "benchmark-postgres");
        // The build packs system-tests/postgres, which also launches the servers of the tests.
        try (InputStream launcher = PostgresServer.class.getResourceAsStream("postgres")) {
            Files.copy(Objects.requireNonNull(launcher, "the resource postgres"), data.resolve("launcher"));
        }
        // Six instances with 16 threads already exceed the default of 100 connections.
        process = new ProcessBuilder("bash", "launcher", "serve", Ports.HOST, Integer.toString(port), "-N", "400")
                .directory(data.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns the JDBC URL of the server at this port. */
    public static String url(int port) {
        return "jdbc:postgresql://" + Ports.HOST + ":" + port + "/postgres?user=test";
    }

    @Override
    public String awaitReady() throws IOException, InterruptedException {
        return ServerLog.await(process, log, READY);
    }

    @Override
    public List<ProcessStats> processes() {
        return Stream.concat(
                        Stream.of(new ProcessStats(process.pid())),
                        process.children().map(child -> new ProcessStats(child.pid(), true)))
                .toList();
    }

    @Override
    public void close() {
        List<ProcessHandle> children = process.children().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
        Directories.delete(data);
    }
}
