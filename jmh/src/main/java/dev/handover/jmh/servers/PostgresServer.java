package dev.handover.jmh.servers;

import dev.handover.jmh.process.Directories;
import dev.handover.jmh.process.Ports;
import dev.handover.jmh.process.ProcessStats;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A new PostgreSQL with its default settings, so that each commit is synced. */
public final class PostgresServer implements Server {
    private static final Pattern READY = Pattern.compile("(?s)starting PostgreSQL (\\S+).*ready to accept connections");
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");
    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final String ACCOUNT = "postgres";

    private final Path data;
    private final Path log;
    private final Process process;

    /** Starts the server. Its data is in /var/tmp, which is on a disk and which the server's account can reach. */
    public PostgresServer(int port, Path directory) throws IOException, InterruptedException {
        Path programs = programs();
        log = directory.resolve("postgres.log");
        data = Files.createTempDirectory(Path.of("/var/tmp"), "benchmark-postgres");
        if (IS_ROOT) {
            Files.setOwner(
                    data, data.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(ACCOUNT));
        }
        if (start(programs.resolve("initdb"), "-U", "bench", "-A", "trust", "--no-sync", "--no-locale")
                        .waitFor()
                != 0) {
            Directories.delete(data);
            throw new IOException("initdb has failed; see " + log);
        }
        // Six instances with 16 threads already exceed the default of 100 connections.
        process = start(
                programs.resolve("postgres"), "-h", Ports.HOST, "-p", Integer.toString(port), "-k", "", "-N", "400");
    }

    /** Returns the JDBC URL of the server at this port. */
    public static String url(int port) {
        return "jdbc:postgresql://" + Ports.HOST + ":" + port + "/postgres?user=bench";
    }

    private static Path programs() throws IOException {
        Stream<Path> path = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(Path::of);
        try (Stream<Path> versions = Files.isDirectory(DEBIAN) ? Files.list(DEBIAN) : Stream.empty()) {
            return Stream.concat(
                            path, versions.sorted(Comparator.reverseOrder()).map(one -> one.resolve("bin")))
                    .filter(directory -> Files.isExecutable(directory.resolve("initdb")))
                    .findFirst()
                    .orElseThrow(() -> new IOException("initdb is neither in the PATH nor below " + DEBIAN
                            + "; install PostgreSQL, or leave the systems that need it out of --systems"));
        }
    }

    private Process start(Path program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid", ACCOUNT, "--regid", ACCOUNT, "--clear-groups"));
        }
        command.addAll(List.of(program.toString(), "-D", data.toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(data.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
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
