package dev.handover.replication.database;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;

/** A database server on loopback and with a directory of its own. */
abstract class TestServer implements AutoCloseable {
    final int port;
    private Child process;

    TestServer() {
        this(FreePort.next());
    }

    TestServer(int port) {
        this.port = port;
    }

    /** Starts the process, and returns when it accepts connections. */
    abstract Child launch();

    /** Returns a data source without a pool. */
    abstract DataSource dataSource(String database, String user) throws SQLException;

    /** Creates a database, on which the user {@code limited} can create no table, and returns its name. */
    abstract String newDatabase() throws SQLException;

    static String newName() {
        return "t" + UUID.randomUUID().toString().replace("-", "");
    }

    static void execute(DataSource source, String... statements) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    void start() {
        process = launch();
    }

    void freeze() {
        process.pauseTree();
    }

    void thaw() {
        process.resumeTree();
    }

    void kill() {
        process.killTree();
    }

    @Override
    public void close() {
        kill();
    }
}
