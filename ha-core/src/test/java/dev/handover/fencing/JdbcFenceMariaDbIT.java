package dev.handover.fencing;

import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;

/** Against the MariaDB of the machine's Debian packages, started here in a directory of its own on loopback. */
@Tag(Tier.EXTENDED)
class JdbcFenceMariaDbIT extends JdbcFenceInnoDbContract {
    @TempDir
    static Path directory;

    private static int port;
    private static Child server;

    @BeforeAll
    static void startServer() throws Exception {
        port = FreePort.next();
        Path users = Files.writeString(directory.resolve("users.sql"), USERS);
        String data = "--datadir=" + directory.resolve("data");
        // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
        String temporary = "--tmpdir=" + directory;
        Program.of("/usr/bin/mariadb-install-db", "--no-defaults", data, temporary, "--skip-test-db", user())
                .in(directory)
                .succeed();
        server = Program.of(
                        "/usr/sbin/mariadbd",
                        "--no-defaults",
                        data,
                        temporary,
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

    @Override
    DataSource open(String database, String user, String options) throws SQLException {
        return new MariaDbDataSource("jdbc:mariadb://127.0.0.1:" + port + "/" + database + "?user=" + user
                + "&connectTimeout=10000" + options);
    }

    /** As servers since MariaDB 11.6 do by default: a transaction that reads what changed after its snapshot fails. */
    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_REPEATABLE_READ, Connection.TRANSACTION_SERIALIZABLE})
    void shouldRunTransactionsOneAfterTheOtherWithSnapshotIsolation(int isolation) throws Exception {
        dataSource = newDatabase("&sessionVariables=innodb_snapshot_isolation=ON");
        shouldRunTheTransactionsOfOneLeaderOneAfterTheOther(isolation);
    }
}
