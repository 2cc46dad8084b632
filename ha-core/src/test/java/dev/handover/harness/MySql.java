package dev.handover.harness;

import java.nio.file.Path;
import java.util.Objects;

/** The MySQL server that {@code system-tests/prerequisites} installs. Debian has none. */
public final class MySql {
    private static final String HOME = Objects.requireNonNullElse(
            System.getenv("HANDOVER_MYSQL"), System.getProperty("user.home") + "/.cache/handover/mysql-8");

    /** The line with which the server reports that it accepts connections. */
    public static final String READY = "ready for connections";

    private MySql() {}

    /** Creates the files of a server in a temporary directory. */
    public static void initialize(Path directory) {
        program(directory).with("--initialize-insecure").succeed();
    }

    /** Returns the server for these files, on the loopback interface. It does not sync. */
    public static Program server(Path directory, int port) {
        return program(directory)
                .with("--port=" + port, "--bind-address=127.0.0.1", "--mysqlx=OFF")
                .with("--socket=" + directory.resolve("socket"), "--pid-file=" + directory.resolve("pid"));
    }

    private static Program program(Path directory) {
        // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
        return Program.of(HOME + "/bin/mysqld", "--no-defaults", "--datadir=" + directory.resolve("data"))
                .with("--basedir=" + HOME, "--plugin-dir=" + HOME + "/lib/plugin", "--tmpdir=" + directory)
                .with("--user=" + System.getProperty("user.name"), "--performance-schema=OFF")
                .with("--innodb-flush-log-at-trx-commit=2", "--sync-binlog=0", "--innodb-doublewrite=OFF")
                .with("--innodb-redo-log-capacity=32M")
                .in(directory);
    }
}
