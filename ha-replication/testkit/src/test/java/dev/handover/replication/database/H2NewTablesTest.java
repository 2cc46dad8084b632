package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.archive.internal.database.JdbcArchiveTable;
import dev.handover.fencing.JdbcFence;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.database.internal.JdbcStoreTable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** H2 adds a primary key after it has shown the table. Without the key, two instances can win the same insert. */
@Timeout(120)
class H2NewTablesTest {
    @ParameterizedTest
    @ValueSource(strings = {"HANDOVER_FENCE", "HANDOVER_STORE", "HANDOVER_ARCHIVE"})
    void shouldShowATableOnlyWithItsKeyWhileTwoInstancesCreateIt(String table) throws Exception {
        for (int round = 0; round < 100; round++) {
            JdbcDataSource source = new JdbcDataSource();
            source.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=20000");
            try (Connection observer = source.getConnection()) {
                CompletableFuture<Void> both =
                        CompletableFuture.allOf(creating(source, table), creating(source, table));
                while (!both.isDone() && !tables(observer).contains(table)) {
                    Thread.onSpinWait();
                }
                boolean hadKey = hasKey(observer, table);
                Await.get(both);

                assertThat(hadKey).as("the key in round %d", round).isTrue();
                assertThat(tables(observer)).containsExactly(table);
            }
        }
    }

    private static CompletableFuture<Void> creating(DataSource source, String table) {
        return CompletableFuture.runAsync(() -> create(source, table), task -> new Thread(task).start());
    }

    private static void create(DataSource source, String table) {
        try {
            switch (table) {
                case "HANDOVER_FENCE" -> new JdbcFence(source, "billing").prepare();
                case "HANDOVER_STORE" -> {
                    var store = JdbcStoreTable.source(new JdbcSource(source)).open("shop");
                    store.create();
                    store.close();
                }
                default -> {
                    var archive = JdbcArchiveTable.source(new JdbcSource(source), false)
                            .openArchive("shop");
                    archive.create();
                    archive.close();
                }
            }
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    private static boolean hasKey(Connection connection, String table) throws SQLException {
        try (ResultSet columns = connection.getMetaData().getPrimaryKeys(null, "PUBLIC", table)) {
            return columns.next();
        }
    }

    private static List<String> tables(Connection connection) throws SQLException {
        List<String> names = new ArrayList<>();
        try (ResultSet tables = connection.getMetaData().getTables(null, "PUBLIC", null, null)) {
            while (tables.next()) {
                names.add(tables.getString("TABLE_NAME"));
            }
        }
        return names;
    }
}
