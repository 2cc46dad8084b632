package dev.handover.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.Tier;
import java.nio.file.Files;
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

/** Previews up to 12 have stored a secret in the database, which no reader of the table should find any more. */
@Timeout(240)
@Tag(Tier.SYSTEM)
class StoredSecretTest {
    @Test
    void shouldDeleteTheSecretAndKeepTheState(@TempDir Path directory) throws Exception {
        DataSource database = StoredDatabase.newDatabase();
        SparseArchive.unpack(Release.preview(12).file("stored-database.zip"), directory);
        StoredDatabase.execute(database, "RUNSCRIPT FROM", directory.resolve(StoredDatabase.CLOSED));
        assertThat(hasSecret(database)).isTrue();

        try (DatabaseInstance today = new DatabaseNode(database, Files.createDirectory(directory.resolve("host")))) {
            Await.until("the secret is deleted", () -> !hasSecret(database));
            assertThat(today.entry(1)).isEqualTo("value 1");
        }
    }

    private static boolean hasSecret(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT name FROM handover_store WHERE name = STRINGTOUTF8('secret') AND content <> X''")) {
            return rows.next();
        }
    }
}
