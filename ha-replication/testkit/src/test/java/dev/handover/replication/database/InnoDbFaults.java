package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.handover.Await;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.JdbcArchiveTable;
import dev.handover.replication.database.internal.JdbcConnection;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.register.internal.InDoubtException;
import java.io.ByteArrayInputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the store does with MariaDB and with MySQL, through the drivers of both. */
abstract class InnoDbFaults extends ServerFaults {
    /** Returns the database through the other product's driver, with statements that the server prepares. */
    abstract DataSource otherDriver() throws SQLException;

    /** Returns the beginning of the names of the variables for semi-synchronous replication. */
    abstract String semiSync();

    @Override
    String newTenant(String name) throws SQLException {
        TestServer.execute(direct, "CREATE DATABASE " + name);
        return "USE " + name;
    }

    @Test
    void shouldKeepToItsTablesOnAUsedConnection() throws Exception {
        assertKeepsToItsTablesAfter(
                newTenant(TestServer.newName()), "SET sql_select_limit = 1, autocommit = 0", "BEGIN");
    }

    @Test
    void shouldFindAQueryToWhichTheDriverAddsItsTimeLimit() throws Exception {
        JdbcSource source = new JdbcSource(direct);
        Duration limit = Duration.ofMinutes(1);
        try (JdbcConnection first = source.borrow("shop", "any", limit, limit);
                JdbcConnection second = source.borrow("shop", "any", limit, limit);
                PreparedStatement query = first.query("SELECT GET_LOCK(DATABASE(), 60)")) {
            FutureTask<Boolean> waiting = new FutureTask<>(query::execute);
            try (Connection holder = direct.getConnection()) {
                holder.createStatement().execute("SELECT GET_LOCK(DATABASE(), 60)");
                assertThat(second.runsEarlierStatement()).isFalse();
                new Thread(waiting, "query").start();

                Await.despiteExceptions("the query is found", second::runsEarlierStatement);
            }
            assertThat(waiting.get()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveOnlyOneCommitWaitingForAReplica(boolean isTraced) throws Exception {
        archive(direct).list("", "");
        try {
            waitForAbsentReplica("AFTER_SYNC");
            assertLeavesOneCommitWaiting(isTraced ? traced(direct) : direct);
        } finally {
            TestServer.execute(direct, "SET GLOBAL " + semiSync() + "enabled = OFF");
        }
    }

    @Test
    void shouldRefuseAReadOnlyServerEvenIfTheUserCouldWrite() throws Exception {
        DatabaseStore store = open(pool(2));
        awaitCount(store);
        ArchiveStore archive = archive(direct);
        assertThat(upload(archive, "stored").get()).isTrue();
        TestServer.execute(direct, "SET GLOBAL read_only = ON");
        try {
            assertRefused(store.registers().read("g/orders"), "read-only", "primary server");
            assertThatThrownBy(() -> archive.list("stored", "")).hasMessageContaining("read-only");
            assertThatThrownBy(() -> archive.list("absent", "")).hasMessageContaining("read-only");
            assertThatThrownBy(upload(archive, "a")::get).hasMessageContaining("read-only");
            assertThatThrownBy(() -> archive.list("", "")).hasMessageContaining("read-only");
            try (ArchiveStore ofTool = new DatabaseArchiveStore(new JdbcSource(direct), "shop", true)) {
                assertThat(ofTool.list("b", "").items()).isEmpty();
                assertThat(ofTool.list("stored", "").items()).hasSize(1);
            }
        } finally {
            TestServer.execute(direct, "SET GLOBAL read_only = OFF");
        }
        awaitCount(store);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldInsertWithOneStatementUntilTheServerIsReadOnly(boolean hasOtherDriver) throws Exception {
        ArchiveTable table = JdbcArchiveTable.source(new JdbcSource(hasOtherDriver ? otherDriver() : direct), false)
                .openArchive("shop");
        String selects = "SHOW GLOBAL STATUS WHERE Variable_name = 'Com_select' AND Value = ";
        try (Connection other = direct.getConnection();
                Statement statement = other.createStatement()) {
            table.create();
            ResultSet before = statement.executeQuery("SHOW GLOBAL STATUS LIKE 'Com_select'");
            before.next();
            String unchanged = selects + "'" + before.getString(2) + "'";

            table.store(rows("a"));
            table.store(rows("b", "c"));

            assertThat(statement.executeQuery(unchanged).next()).as("no query").isTrue();
            statement.execute("SET GLOBAL read_only = ON");
            assertThatThrownBy(() -> table.store(rows("c", "d"))).hasMessageContaining("read-only");
        } finally {
            TestServer.execute(direct, "SET GLOBAL read_only = OFF");
            table.close();
        }
    }

    @Test
    void shouldWorkWithTheOtherProductsDriver() throws Exception {
        byte[] content = new byte[3 * DatabaseArchiveStore.PART_BYTES];
        for (int i = 0; i < content.length; i++) {
            content[i] = (byte) i;
        }
        DatabaseStore store = open(otherDriver());
        for (int version = -1; version < 1; version++) {
            Await.get(store.records().compareAndSet("note", version, new byte[] {-1, 0, (byte) (-128 - version)}));
        }
        assertThat(Await.get(open(direct).records().read("note")).orElseThrow().content())
                .containsExactly(-1, 0, -128);
        assertThat(archive(otherDriver()).putIfAbsent("a", new ByteArrayInputStream(content)))
                .isTrue();
        assertThat(archive(otherDriver()).get("a").readAllBytes()).isEqualTo(content);
    }

    @Test
    void shouldNotEndTheWaitForAReplica() throws Exception {
        List<DatabaseStore> stores = List.of(open(direct), open(otherDriver()));
        stores.forEach(ServerFaults::awaitCount);
        DatabaseStore reader = open(direct);
        try {
            waitForAbsentReplica("AFTER_SYNC");

            for (CompletableFuture<Integer> change :
                    List.of(count(stores.get(0), "g/a"), count(stores.get(1), "g/b"))) {
                assertThatThrownBy(() -> Await.get(change)).cause().isInstanceOf(InDoubtException.class);
            }
            stores.forEach(DatabaseStore::close);
            assertThat(Await.get(reader.registers().names("g/"))).containsExactly("g/orders");
        } finally {
            TestServer.execute(direct, "SET GLOBAL " + semiSync() + "enabled = OFF");
        }
    }

    @Test
    void shouldNotTakeAVisibleChangeForOneThatAReplicaHas() throws Exception {
        DatabaseStore store = open(direct);
        awaitCount(store);
        ArchiveStore archive = archive(direct);
        archive.list("", "");
        Future<Boolean> again;
        try {
            waitForAbsentReplica("AFTER_COMMIT");
            upload(archive(direct), "a");
            Await.despiteExceptions(
                    "the object is visible", () -> !archive.list("", "").items().isEmpty());
            again = upload(archive, "a");

            assertThatThrownBy(() -> Await.get(count(store, "g/orders")))
                    .cause()
                    .isInstanceOf(InDoubtException.class);
            assertThat(again).isNotDone();
        } finally {
            TestServer.execute(direct, "SET GLOBAL " + semiSync() + "enabled = OFF");
        }
        assertThat(again.get()).isFalse();
        awaitCount(store);
    }

    private void waitForAbsentReplica(String waitPoint) throws SQLException {
        TestServer.execute(
                direct,
                "SET GLOBAL " + semiSync() + "wait_point = " + waitPoint,
                "SET GLOBAL " + semiSync() + "timeout = 600000",
                "SET GLOBAL " + semiSync() + "enabled = ON");
    }
}
