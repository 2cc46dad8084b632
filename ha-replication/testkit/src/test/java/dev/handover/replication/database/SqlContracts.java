package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.handover.Await;
import dev.handover.archive.internal.database.JdbcArchiveTable;
import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.fencing.JdbcFence;
import dev.handover.replication.database.internal.Dialect;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.database.internal.JdbcStoreTable;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.RowSelection;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.testkit.internal.SimulatedProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** The contracts of stores, and what the statements must do in each dialect. */
abstract class SqlContracts extends StoreContracts {
    private static final RowSelection ALL = new RowSelection(List.of(""), new TreeSet<>());
    private static final RowSelection NONE = new RowSelection(List.of(), new TreeSet<>());

    private DataSource database;

    /** Returns a new database without tables, whose sessions are not in UTC and whose collation ignores case. */
    abstract DataSource newDatabase() throws Exception;

    abstract Dialect dialect();

    DataSource database() throws Exception {
        if (database == null) {
            database = newDatabase();
        }
        return database;
    }

    @Override
    DataSource dataSource(SimulatedProcess process) throws Exception {
        return inSimulation(database(), process);
    }

    private static StoreTable.Write write(String name, int baseVersion, long baseStamp, long stamp) {
        return new StoreTable.Write(name, baseVersion, baseStamp, stamp, new byte[] {(byte) stamp, 0, -1});
    }

    private static Map<String, Integer> versions(StoreTable table) throws IOException {
        Map<String, Integer> versions = new TreeMap<>();
        table.select(ALL, NONE).rows().forEach((name, row) -> versions.put(name, row.version()));
        return versions;
    }

    @Test
    void shouldCompareNamesAsBytes() throws Exception {
        List<String> clusters = List.of("shop", "Shop", "shop ", "shöp", "sh%", "店".repeat(64));
        for (String cluster : clusters) {
            RecordStore records = open(cluster).records();
            for (String name : List.of("note", "NOTE")) {
                byte[] content = (cluster + name).getBytes(StandardCharsets.UTF_8);
                assertThat(Await.get(records.compareAndSet(name, -1, content)))
                        .as("'%s' in '%s'", name, cluster)
                        .isEqualTo(new RecordOutcome.Applied(0));
            }
            assertThat(Await.get(records.names())).containsExactly("NOTE", "note");
        }
    }

    @Test
    void shouldWriteAllRowsOrNone() throws Exception {
        StoreTable table = JdbcStoreTable.source(new JdbcSource(database())).open("shop");
        try {
            table.create();
            table.insert(List.of(write("r/z", -1, 0, 1)));
            List<StoreTable.Write> added = IntStream.range(0, 40)
                    .mapToObj(number -> write("r/" + number, -1, 0, 2))
                    .toList();
            for (StoreTable.Write last : List.of(write("r/z", 0, 9, 3), write("r/z", -1, 0, 3))) {
                assertThat(table.writeAll(
                                Stream.concat(added.stream(), Stream.of(last)).toList()))
                        .isFalse();
                assertThat(versions(table)).containsOnly(Map.entry("r/z", 0));
            }

            assertThat(table.writeAll(Stream.concat(added.stream(), Stream.of(write("r/z", 0, 1, 3)))
                            .toList()))
                    .isTrue();
            table.insert(List.of(write("r/later", -1, 0, 4)));
            assertThat(Await.get(open("shop").records().names())).hasSize(42);
        } finally {
            table.close();
        }
    }

    @Test
    void shouldChangeOnlyTheRowsThatHaveTheExpectedVersionAndStamp() throws Exception {
        StoreTable table = JdbcStoreTable.source(new JdbcSource(database())).open("shop");
        try {
            table.create();
            List<StoreTable.Write> rows = Stream.of("r/a", "r/b", "r/c", "r/d")
                    .map(name -> write(name, -1, 0, 1))
                    .toList();
            assertThat(table.insert(rows)).isEqualTo(4);
            assertThat(table.insert(List.of(write("r/a", -1, 0, 2)))).isZero();
            int added = table.insert(List.of(write("r/0", -1, 0, 2), write("r/a", -1, 0, 2)));
            assertThat(table.remove("r/0", 2, 0)).as("the number is exact").isEqualTo(added == 1);

            StoreTable.Write deletion = new StoreTable.Write("r/d", 0, 1, 5, null);
            assertThat(table.update(
                            List.of(write("r/a", 0, 1, -2), write("r/b", 0, 9, 3), write("r/c", 1, 1, 4), deletion)))
                    .isEqualTo(2);
            StoreTable.Snapshot found = table.select(ALL, new RowSelection(List.of(), new TreeSet<>(Set.of("r/a"))));
            assertThat(found.rows().get("r/a").content()).containsExactly(-2, 0, -1);
            assertThat(found.rows().get("r/b").content()).isNull();
            assertThat(found.rows().values()).extracting(Row::stamp).containsExactly(-2L, 1L, 1L, 5L);
            assertThat(found.rows().values()).extracting(Row::deleted).containsExactly(false, false, false, true);
            assertThat(List.of(found.nowMillis(), found.rows().get("r/a").writtenMillis()))
                    .allMatch(millis -> Math.abs(millis - System.currentTimeMillis()) < 60_000);

            assertThat(List.of(table.renew("r/b", 9, 0), table.renew("r/b", 1, 1), table.renew("r/b", 1, 0)))
                    .containsExactly(false, false, true);
            assertThat(List.of(table.remove("r/b", 1, 0), table.remove("r/c", 9, 0), table.remove("r/c", 1, 0)))
                    .containsExactly(false, false, true);
            assertThat(List.of(table.purge("r/", 60_000), table.purge("g/", 0), table.purge("r/", 0)))
                    .containsExactly(0, 0, 1);
            assertThat(versions(table)).isEqualTo(Map.of("r/a", 1, "r/b", 1));
        } finally {
            table.close();
        }
    }

    @Test
    void shouldCommitOnAConnectionOfAnySettingsAndRestoreThem() throws Exception {
        try (Connection connection = database().getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            connection.setReadOnly(true);
            connection.setAutoCommit(false);
            List<Object> before = settings(connection);

            StoreTable table = JdbcStoreTable.source(new JdbcSource(alwaysReturning(connection)))
                    .open("shop");
            table.create();
            table.insert(List.of(write("r/note", -1, 0, 1)));
            assertThat(Await.get(open("shop").records().read("note"))).isPresent();
            table.close();

            assertThat(settings(connection)).isEqualTo(before);
        }
    }

    private static List<Object> settings(Connection connection) throws SQLException {
        return List.of(
                connection.getAutoCommit(),
                connection.isReadOnly(),
                connection.getTransactionIsolation(),
                connection.getNetworkTimeout());
    }

    /** Returns a pool that restores nothing by itself. */
    private static DataSource alwaysReturning(Connection connection) {
        ClassLoader loader = SqlContracts.class.getClassLoader();
        Object borrowed = java.lang.reflect.Proxy.newProxyInstance(
                loader,
                new Class<?>[] {Connection.class},
                (self, method, arguments) ->
                        method.getName().equals("close") ? null : method.invoke(connection, arguments));
        return (DataSource) java.lang.reflect.Proxy.newProxyInstance(
                loader, new Class<?>[] {DataSource.class}, (self, method, arguments) -> borrowed);
    }

    @Test
    void shouldWorkWithTheTableOfTheMigrationFile() throws Exception {
        String file =
                "/dev/handover/replication/database/store-" + dialect().name().toLowerCase(Locale.ROOT) + ".sql";
        String script;
        try (InputStream in = DatabaseStore.class.getResourceAsStream(file)) {
            script = new String(in.readAllBytes(), StandardCharsets.UTF_8).replace("\r", "");
        }
        assertThat(script)
                .contains(JdbcStoreTable.createTable(dialect(), "handover_store") + ";\n")
                .contains(JdbcArchiveTable.createTable(dialect(), "handover_archive") + ";\n");

        try (Connection open = database().getConnection(); // H2 in memory ends with its last connection
                Statement statement = open.createStatement()) {
            TestServer.execute(database(), script.split(";\n"));
            statement.execute("INSERT INTO handover_fence (resource, epoch) VALUES ('billing', 7)");

            new JdbcFence(database(), "billing").ownedBy("shop").admit(8);
            assertThat(new JdbcFence(database(), "billing").highest()).isEqualTo(8);
            assertThat(Await.get(open("shop").records().compareAndSet("note", -1, new byte[1])))
                    .isEqualTo(new RecordOutcome.Applied(0));
        }
    }

    @Test
    void shouldPutARowBackAsItWas() throws Exception {
        StoreTable table = JdbcStoreTable.source(new JdbcSource(database())).open("shop");
        try {
            table.create();
            Row base = null;
            for (Row row : List.of(
                    new Row("r/a", 7, 70, 1_800_000_000_000L, false, new byte[] {1}),
                    new Row("r/a", 9, 90, 1_800_000_000_009L, false, new byte[] {2}),
                    new Row("r/a", 10, 100, 1_800_000_000_010L, true, null))) {
                assertThat(table.put(row, base)).isTrue();
                assertThat(table.put(row, base)).isFalse();
                assertThat(table.select(ALL, ALL).rows().get("r/a"))
                        .usingRecursiveComparison()
                        .isEqualTo(row);
                base = row;
            }
        } finally {
            table.close();
        }
    }
}
