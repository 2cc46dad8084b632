package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.jdbc.MysqlDataSource;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.Tier;
import dev.handover.harness.Child;
import dev.handover.harness.MySql;
import dev.handover.harness.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** On real servers, a release and today's code continue from each other's marks and written-through rows. */
@Timeout(240)
@Tag(Tier.OLD_RELEASES)
class WrittenThroughUpgradeTest {
    @TempDir
    Path directory;

    private final List<String> sessions = new ArrayList<>();
    private final List<String> rowsAfterKills = new ArrayList<>();

    @Test
    void shouldLoseNothingOnMySql(@TempDir Path files) throws Exception {
        int port = FreePort.next();
        MySql.initialize(files);
        try (Child server = MySql.server(files, port).start()) {
            server.awaitLine(MySql.READY);
            MysqlDataSource database = new MysqlDataSource();
            database.setURL("jdbc:mysql://127.0.0.1:" + port
                    + "/shop?user=root&sslMode=DISABLED&createDatabaseIfNotExist=true");
            upgradeAndGoBack(database);
        }
    }

    @Test
    void shouldLoseNothingOnPostgres(@TempDir Path files) throws Exception {
        try (PostgresServer server = new PostgresServer(files)) {
            PGSimpleDataSource database = new PGSimpleDataSource();
            database.setURL(server.url());
            upgradeAndGoBack(database);
        }
    }

    private void upgradeAndGoBack(DataSource database) throws Exception {
        try (ReleasedLibraries released = new ReleasedLibraries()) {
            SeverableDatabase first = new SeverableDatabase(database);
            writeAndKill(released.startDisposable(first.source(), newHost()), first, database);
            SeverableDatabase second = new SeverableDatabase(database);
            writeAndKill(new DatabaseNode(second.source(), newHost()), second, database);
            assertThat(rowsAfterKills)
                    .as("marks and batches")
                    .anyMatch(name -> name.matches(".*\\.[mn]\\..*"))
                    .anyMatch(name -> name.matches(".*(\\.\\p{XDigit}{16}){4}"));

            try (DatabaseInstance earlier = released.startDisposable(database, newHost());
                    DatabaseInstance today = new DatabaseNode(database, newHost())) {
                Await.until("both in sync", () -> earlier.inSync() == 2 && today.inSync() == 2);
                checkAndWrite(earlier);
                checkAndWrite(today);
                checkAndWrite(earlier);
            }
        }
    }

    private void writeAndKill(DatabaseInstance instance, SeverableDatabase access, DataSource database)
            throws SQLException {
        try (instance) {
            checkAndWrite(instance);
            access.sever();
        }
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT name FROM handover_archive WHERE name LIKE '~w/shared/%'")) {
            while (rows.next()) {
                rowsAfterKills.add(rows.getString(1));
            }
        }
    }

    private void checkAndWrite(DatabaseInstance instance) {
        assertThat(instance.count()).isEqualTo(sessions.size());
        for (int number = 1; number <= sessions.size(); number++) {
            assertThat(instance.entry(number)).isEqualTo("value " + number);
            assertThat(instance.session(sessions.get(number - 1))).isEqualTo("value " + number);
        }
        for (int i = 0; i < 5; i++) {
            sessions.add(instance.write());
        }
    }

    private Path newHost() throws IOException {
        return Files.createTempDirectory(directory, "host");
    }
}
