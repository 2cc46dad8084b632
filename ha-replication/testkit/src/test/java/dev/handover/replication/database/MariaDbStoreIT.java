package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import dev.handover.replication.database.internal.Dialect;
import dev.handover.replication.database.internal.JdbcSource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mariadb.jdbc.MariaDbDataSource;
import org.mariadb.jdbc.MariaDbPoolDataSource;

@Tag(Tier.EXTENDED)
class MariaDbStoreIT {
    @TempDir
    static Path directory;

    private static Server server;

    private static final class Server extends TestServer {
        @Override
        Child launch() {
            Child child = program("/usr/sbin/mariadbd")
                    .with("--port=" + port, "--bind-address=127.0.0.1", "--default-time-zone=+09:00")
                    .with("--max-allowed-packet=4M", "--log-bin=binlog")
                    .with("--socket=" + directory.resolve("socket"), "--pid-file=" + directory.resolve("pid"))
                    .with("--init-file=" + directory.resolve("users.sql"), "--innodb-flush-log-at-trx-commit=2")
                    .start();
            child.awaitLine("ready for connections");
            return child;
        }

        @Override
        DataSource dataSource(String database, String user) throws SQLException {
            return new MariaDbDataSource("jdbc:mariadb://127.0.0.1:" + port + "/" + database + "?user=" + user);
        }

        @Override
        String newDatabase() throws SQLException {
            String name = newName();
            execute(
                    dataSource("mysql", "test"),
                    "CREATE DATABASE " + name,
                    "GRANT SHOW VIEW ON " + name + ".* TO limited"); // any right lets it connect
            return name;
        }
    }

    private static Program program(String file) {
        // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
        return Program.of(file, "--no-defaults", "--datadir=" + directory.resolve("data"), "--tmpdir=" + directory)
                .with("--user=" + System.getProperty("user.name"), "--skip-name-resolve", "--innodb-log-file-size=8M")
                .in(directory);
    }

    @BeforeAll
    static void startServer() throws Exception {
        Files.writeString(
                directory.resolve("users.sql"),
                """
                CREATE USER IF NOT EXISTS test, limited;
                GRANT ALL ON *.* TO test WITH GRANT OPTION;
                """);
        program("/usr/bin/mariadb-install-db").with("--skip-test-db").succeed();
        server = new Server();
        server.start();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Nested
    class Contracts extends SqlContracts {
        @Override
        DataSource newDatabase() throws SQLException {
            return server.dataSource(server.newDatabase(), "test");
        }

        @Override
        Dialect dialect() {
            return Dialect.MARIADB;
        }
    }

    @Nested
    class Archive extends ServerArchiveContract {
        @Override
        TestServer server() {
            return server;
        }
    }

    @Nested
    class Faults extends InnoDbFaults {
        @Test
        void shouldKeepNoThirdConnectionFromTheDriversOwnPool() throws SQLException {
            String url = ((MariaDbDataSource) direct).getUrl();
            try (MariaDbPoolDataSource pool = new MariaDbPoolDataSource(url + "&maxPoolSize=3")) {
                assertThat(new JdbcSource(pool).hasRoom()).isFalse();
            }
        }

        @Override
        TestServer server() {
            return server;
        }

        @Override
        DataSource otherDriver() {
            MysqlDataSource source = new MysqlDataSource();
            source.setURL(
                    "jdbc:mysql://127.0.0.1:" + server.port + "/" + database + "?user=test&useServerPrepStmts=true");
            return source;
        }

        @Override
        String semiSync() {
            return "rpl_semi_sync_master_";
        }
    }
}
