package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import dev.handover.admin.AdminMain;
import dev.handover.harness.PostgresServer;
import dev.handover.harness.Program;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** The secret that the last release stores in the database serves for an upgrade, and is deleted afterwards. */
@Timeout(240)
@Tag(Tier.SYSTEM)
@Tag(Tier.BUILT_RELEASE)
class StoredSecretUpgradeTest {
    @Test
    void shouldDeleteTheSecretWhenTheLastOldNodeHasGone(@TempDir Path files, @TempDir Path directory) throws Exception {
        try (PostgresServer server = new PostgresServer(files);
                ReleasedLibraries released = new ReleasedLibraries()) {
            PGSimpleDataSource database = new PGSimpleDataSource();
            database.setURL(server.url());
            try (DatabaseInstance old = released.startDisposable(database, directory)) {
                old.write();
                try (DatabaseInstance today = new DatabaseNode(database, directory)) {
                    Await.until("both in sync", () -> old.inSync() == 2 && today.inSync() == 2);
                    today.write();
                    assertThat(old.count()).isEqualTo(2);
                    assertThat(status(server)).contains("LEADER", "FOLLOWER").doesNotContain("cannot be reached");
                    assertThat(hasSecret(database)).isTrue();

                    stop(old);

                    Await.until("the secret is deleted", () -> !hasSecret(database));
                    assertThat(status(server)).contains("LEADER");
                    assertThat(today.count()).isEqualTo(2);
                }
            }
        }
    }

    private static void stop(DatabaseInstance instance) {
        instance.close();
    }

    private static String status(PostgresServer server) {
        return Program.java(AdminMain.class)
                .with("status", "--database", server.url())
                .run()
                .output();
    }

    private static boolean hasSecret(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT name FROM handover_store WHERE name = 'secret' AND length(content) > 0")) {
            return rows.next();
        }
    }
}
