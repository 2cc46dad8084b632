package dev.handover.harness;

import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A PostgreSQL in a temporary directory, with the empty database {@code postgres}. The script
 * {@code system-tests/postgres} launches it, as it does for the benchmarks.
 */
public final class PostgresServer implements AutoCloseable {
    public static final String USER = "test";

    private static final String LAUNCHER =
            ProjectFiles.ROOT.resolve("system-tests/postgres").toString();

    private final int port = FreePort.next();
    private final Path directory;
    private final String host;
    private final List<String> network;
    private final boolean syncs;
    private Child server;

    /** Starts a server on the loopback interface that does not sync. */
    public PostgresServer(Path directory) throws IOException {
        this(directory, "127.0.0.1", List.of(), false);
    }

    private PostgresServer(Path directory, String host, List<String> network, boolean syncs) throws IOException {
        this.directory = directory.toRealPath();
        this.host = host;
        this.network = network;
        this.syncs = syncs;
        start();
    }

    /** Starts a server that syncs each commit, and listens only at this address. */
    public static PostgresServer durable(Path directory, String host) throws IOException {
        return durable(directory, host, List.of());
    }

    /** Starts such a server in another network namespace, which this prefix for {@link Program#under} enters. */
    public static PostgresServer durable(Path directory, String host, List<String> network) throws IOException {
        return new PostgresServer(directory, host, network, true);
    }

    public int port() {
        return port;
    }

    /** Returns the JDBC URL of the database {@code postgres}, which includes the user. */
    public String url() {
        return url("postgres");
    }

    /** Returns the JDBC URL of a database, which includes the user. */
    public String url(String database) {
        return "jdbc:postgresql://" + host + ":" + port + "/" + database + "?user=" + USER;
    }

    /** Starts the server unless it runs. Returns its process when it accepts connections. */
    public Child start() {
        if (server == null || !server.isAlive()) {
            server = launcher("serve", host, String.valueOf(port), "--fsync=" + syncs)
                    .start();
            server.awaitLine("ready to accept");
        }
        return server;
    }

    /** Ends all sessions, and stops the server in order. */
    public void stop() {
        try (Child stopping = server) {
            if (stopping.isAlive()) {
                stopping.signal("INT");
                stopping.awaitExit();
            }
        }
    }

    public void kill() {
        server.killTree();
    }

    /** Pauses all processes of the server. Its connections stay open. */
    public void freeze() {
        server.pauseTree();
    }

    public void thaw() {
        server.resumeTree();
    }

    /** Runs a statement in the database {@code postgres}, and returns its result without decoration. */
    public String execute(String sql) {
        return execute("postgres", sql);
    }

    /** Runs a statement, and returns its rows, or a status such as {@code DELETE 1}. */
    public String execute(String database, String sql) {
        return client("psql", "-XAt", "-c", sql, database).strip();
    }

    /** Copies a database that is in use into a new one. */
    public void backUp(String database, String copy) {
        execute("CREATE DATABASE " + copy);
        client("pg_dump", "-Fc", "-f", copy + ".dump", database);
        client("pg_restore", "-d", copy, copy + ".dump");
    }

    /** Replaces a database by its copy. */
    public void restore(String database, String copy) {
        execute("ALTER DATABASE " + database + " ALLOW_CONNECTIONS false");
        execute("DROP DATABASE " + database + " WITH (FORCE)");
        execute("ALTER DATABASE " + copy + " RENAME TO " + database);
    }

    /** Starts a standby with the present data. It follows no server, so it falls behind. */
    public PostgresServer startStandby() throws IOException {
        client("pg_basebackup", "-D", "standby/postgres", "--checkpoint=fast", "--no-sync");
        Files.createFile(directory.resolve("standby/postgres/standby.signal"));
        return new PostgresServer(directory.resolve("standby"), host, network, syncs);
    }

    /** Returns the line of the log for each statement that the server gets during the action. */
    public List<String> statements(Runnable during) {
        logStatements("all");
        int before = server.lines().size();
        during.run();
        List<String> lines = server.lines();
        logStatements("none");
        return lines.subList(before, lines.size()).stream()
                .filter(line -> line.contains("LOG:  execute") || line.contains("LOG:  statement"))
                .toList();
    }

    private void logStatements(String which) {
        execute("ALTER SYSTEM SET log_statement = '" + which + "'");
        server.signal("HUP");
        server.nextLine("the new setting", line -> line.contains("changed to \"" + which + "\""));
    }

    /** Returns a program that runs under the server's account, in its directory and network. */
    public Program program(String name) {
        return launcher("run", name);
    }

    private String client(String name, String... arguments) {
        return program(name)
                .with("-h", host, "-p", String.valueOf(port), "-U", USER)
                .with(arguments)
                .succeed();
    }

    private Program launcher(String... arguments) {
        return Program.of("bash", LAUNCHER).with(arguments).under(network).in(directory);
    }

    @Override
    public void close() {
        stop();
    }
}
