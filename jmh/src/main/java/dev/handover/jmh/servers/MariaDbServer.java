package dev.handover.jmh.servers;

import dev.handover.jmh.process.Ports;
import dev.handover.jmh.process.ProcessStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A new MariaDB with its default settings, so that each commit is synced. */
public final class MariaDbServer implements Server {
    private static final Pattern READY = Pattern.compile("ready for connections\\.\\s+Version: '([0-9.]+)");

    /** A starting server deletes all temporary tables in its tmpdir, also those of other servers. */
    private static final String LAUNCHER =
            """
            set -e
            own=(--no-defaults --datadir="$PWD/mariadb" --tmpdir="$PWD" --user="$(id -un)")
            mariadb-install-db "${own[@]}" --skip-test-db
            printf '%s;\\n' "CREATE DATABASE test" "FLUSH PRIVILEGES" "CREATE USER test@'$0'" \\
                "GRANT ALL ON test.* TO test@'$0'" > users.sql
            PATH=$PATH:/usr/sbin exec mariadbd "${own[@]}" --bind-address="$0" --port="$1" --socket=socket \\
                --init-file="$PWD/users.sql" --skip-name-resolve --max-connections=400
            """;

    private final Path log;
    private final Process process;

    public MariaDbServer(int port, Path directory) throws IOException {
        log = directory.resolve("mariadb.log");
        process = new ProcessBuilder("bash", "-c", LAUNCHER, Ports.HOST, Integer.toString(port))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** Returns the JDBC URL of the server at this port. */
    public static String url(int port) {
        return "jdbc:mariadb://" + Ports.HOST + ":" + port + "/test?user=test";
    }

    @Override
    public String awaitReady() throws IOException, InterruptedException {
        return ServerLog.await(process, log, READY);
    }

    @Override
    public List<ProcessStats> processes() {
        return List.of(new ProcessStats(process.pid()));
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly); // those of an unfinished installation
        process.destroyForcibly().onExit().join();
    }
}
