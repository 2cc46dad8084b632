package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.FencedException;
import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;

/** Against the MariaDB of the machine's Debian packages, started here in a directory of its own on loopback. */
class JdbcFenceMariaDbIT extends JdbcFenceFailuresContract {
    @TempDir
    static Path directory;

    private static int port;
    private static Child server;

    @BeforeAll
    static void startServer() throws Exception {
        port = FreePort.next();
        Path users = Files.writeString(
                directory.resolve("users.sql"),
                """
                CREATE USER test@localhost;
                GRANT ALL ON *.* TO test@localhost WITH GRANT OPTION;
                CREATE USER limited@localhost;
                """); // one statement a line
        String data = "--datadir=" + directory.resolve("data");
        Program.of("/usr/bin/mariadb-install-db", "--no-defaults", data, "--skip-test-db", user())
                .in(directory)
                .succeed();
        server = Program.of(
                        "/usr/sbin/mariadbd",
                        "--no-defaults",
                        data,
                        user(),
                        "--port=" + port,
                        "--bind-address=127.0.0.1",
                        "--socket=" + directory.resolve("socket"),
                        "--pid-file=" + directory.resolve("pid"),
                        "--init-file=" + users,
                        "--innodb-flush-log-at-trx-commit=0",
                        "--innodb-rollback-on-timeout=ON",
                        "--innodb-lock-wait-timeout=40")
                .in(directory)
                .start();
        server.awaitLine("ready for connections");
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    private static String user() {
        return "--user=" + System.getProperty("user.name");
    }

    private static MariaDbDataSource open(String database, String options) throws SQLException {
        return new MariaDbDataSource(
                "jdbc:mariadb://127.0.0.1:" + port + "/" + database + "?user=test&connectTimeout=10000" + options);
    }

    @Override
    DataSource dataSource() throws Exception {
        return newDatabase("");
    }

    private static MariaDbDataSource newDatabase(String options) throws SQLException {
        String database = "t" + UUID.randomUUID().toString().replace("-", "");
        try (Connection connection = open("mysql", "").getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + database);
        }
        return open(database, options);
    }

    @Override
    DataSource forUserWithoutDdl(DataSource dataSource) throws Exception {
        String url = ((MariaDbDataSource) dataSource).getUrl();
        execute("GRANT SELECT, INSERT, UPDATE ON * TO limited@localhost");
        return new MariaDbDataSource(url.replace("user=test", "user=limited"));
    }

    /** As servers since MariaDB 11.6 do by default: a transaction that reads what changed after its snapshot fails. */
    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_REPEATABLE_READ, Connection.TRANSACTION_SERIALIZABLE})
    void shouldRunTransactionsOneAfterTheOtherWithSnapshotIsolation(int isolation) throws Exception {
        dataSource = newDatabase("&sessionVariables=innodb_snapshot_isolation=ON");
        shouldRunTheTransactionsOfOneLeaderOneAfterTheOther(isolation);
    }

    /** The server is set up so that a lock time-out rolls back everything, as deadlocks do. */
    @Test
    void shouldCommitNothingAfterALockTimeOutThatTheWorkCaught() throws Exception {
        execute("CREATE TABLE locked (id INT PRIMARY KEY) ENGINE=InnoDB");
        execute("INSERT INTO locked VALUES (1)");
        fence.prepare();
        try (Connection holder = dataSource.getConnection();
                Statement lock = holder.createStatement()) {
            holder.setAutoCommit(false);
            lock.execute("SELECT * FROM locked WHERE id = 1 FOR UPDATE");
            assertThatThrownBy(() -> fence.inTransaction(3, connection -> {
                        insert(connection, "first half");
                        try (Statement waiting = connection.createStatement()) {
                            waiting.execute("SET innodb_lock_wait_timeout = 1");
                            waiting.execute("DELETE FROM locked WHERE id = 1");
                        } catch (SQLException timeout) {
                            return insert(connection, "second half");
                        }
                        return 0;
                    }))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("was rolled back, because the database had ended it");
            holder.rollback();
        }
        assertThat(bills()).isEmpty();
    }

    /** Updates that change nothing count no rows then. */
    @Test
    void shouldTakeTheSameEpochAgainIfOnlyChangedRowsCount() throws Exception {
        JdbcFence affected = new JdbcFence(newDatabase("&useAffectedRows=true"), "billing");
        for (int i = 0; i < 2; i++) {
            assertThat(affected.<String>inTransaction(3, connection -> "billed"))
                    .isEqualTo("billed");
        }
        assertThatThrownBy(() -> affected.inTransaction(2, connection -> 1)).isInstanceOf(FencedException.class);
        assertThat(affected.highest()).isEqualTo(3);
    }

    @Test
    void shouldRefuseNamesThatAnOlderTableCannotTellApart() throws Exception {
        execute("CREATE TABLE handover_fence (resource VARCHAR(200) PRIMARY KEY, epoch BIGINT NOT NULL)");
        fence.admit(9);
        assertThatThrownBy(() -> new JdbcFence(dataSource, "Billing").admit(2))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("'Billing' and 'billing'")
                .hasMessageContaining("COLLATE utf8mb4_bin");
    }

    /** DDL commits here. */
    @Test
    void shouldKeepTheFenceAroundWorkThatCreatesTables() throws Exception {
        fence.inTransaction(3, connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE created_by_the_leader (id INT)");
            }
            return insert(connection, "a");
        });
        assertThat(bills()).isEqualTo("a ");
        assertThatThrownBy(() -> fence.inTransaction(3, connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute("CREATE TABLE created_by_a_deposed_leader (id INT)");
                    }
                    new JdbcFence(dataSource, "billing").admit(4);
                    return insert(connection, "late");
                }))
                .isInstanceOf(FencedException.class);
        assertThat(bills()).isEqualTo("a ");
    }
}
