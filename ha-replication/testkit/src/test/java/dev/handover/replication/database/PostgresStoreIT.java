package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.ArchiveTable.Part;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.JdbcArchiveTable;
import dev.handover.harness.Child;
import dev.handover.harness.PostgresServer;
import dev.handover.replication.database.internal.Dialect;
import dev.handover.replication.database.internal.JdbcConnection;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.database.internal.JdbcStoreTable;
import dev.handover.replication.database.internal.SqlErrors;
import dev.handover.replication.register.internal.InDoubtException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

class PostgresStoreIT {
    @TempDir
    static Path directory;

    private static Server primary;

    private static final class Server extends TestServer {
        private final PostgresServer postgres;

        Server(PostgresServer postgres) {
            super(postgres.port());
            this.postgres = postgres;
            start();
        }

        @Override
        Child launch() {
            return postgres.start();
        }

        @Override
        DataSource dataSource(String database, String user) {
            PGSimpleDataSource source = new PGSimpleDataSource();
            source.setURL("jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?sslmode=disable&user=" + user);
            return source;
        }

        @Override
        String newDatabase() throws SQLException {
            String name = newName();
            execute(dataSource("postgres", "test"), "CREATE DATABASE " + name);
            return name;
        }
    }

    @BeforeAll
    static void startServer() throws Exception {
        primary = new Server(new PostgresServer(directory));
        TestServer.execute(
                primary.dataSource("template1", "test"),
                "CREATE ROLE limited LOGIN",
                "REVOKE CREATE ON SCHEMA public FROM PUBLIC");
    }

    @AfterAll
    static void stopServer() {
        primary.close();
    }

    @Nested
    class Contracts extends SqlContracts {
        /** A schema is created much faster than a database. */
        @Override
        DataSource newDatabase() throws SQLException {
            PGSimpleDataSource source = (PGSimpleDataSource) primary.dataSource("postgres", "test");
            String schema = TestServer.newName();
            TestServer.execute(source, "CREATE SCHEMA " + schema);
            source.setCurrentSchema(schema);
            return source;
        }

        @Override
        Dialect dialect() {
            return Dialect.POSTGRESQL;
        }
    }

    @Nested
    class Archive extends ServerArchiveContract {
        @Override
        TestServer server() {
            return primary;
        }

        @Test
        void shouldHaveLargeRowsCompressedWithLz4() throws Exception {
            ArchiveTable table =
                    JdbcArchiveTable.source(new JdbcSource(dataSource()), false).openArchive("shop");
            try {
                table.create();
                table.store(List.of(new Part("a", 0, 0, 1, new byte[50_000])));
                table.insert(new Part("b", 0, 0, 1, new byte[50_000]));
            } finally {
                table.close();
            }

            try (Connection connection = dataSource().getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery(
                            "SELECT string_agg(pg_column_compression(content), ' ') FROM handover_archive")) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getString(1)).isEqualTo("lz4 lz4");
            }
        }

        @Test
        void shouldRefuseAWriteThatATriggerDiscards() throws Exception {
            ArchiveTable table =
                    JdbcArchiveTable.source(new JdbcSource(dataSource()), false).openArchive("shop");
            try {
                table.create();
                TestServer.execute(
                        dataSource(),
                        "CREATE FUNCTION discard() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
                        "CREATE TRIGGER filter BEFORE INSERT ON handover_archive FOR EACH ROW WHEN (NEW.name = 'b')"
                                + " EXECUTE FUNCTION discard()");
                List<Part> rows = List.of(new Part("a", 0, 0, 1, new byte[1]), new Part("b", 0, 0, 1, new byte[1]));

                assertThatThrownBy(() -> table.store(rows)).hasMessageContainingAll("1 of 2 rows", "trigger");
            } finally {
                table.close();
            }
        }
    }

    @Nested
    class Faults extends ServerFaults {
        @Override
        TestServer server() {
            return primary;
        }

        @Test
        void shouldRefuseAStandbyAndNoticeWhatItLacksWhenItIsPromoted() throws Exception {
            PGSimpleDataSource moving = (PGSimpleDataSource) primary.dataSource(database, "test");
            DatabaseStore store = open(moving);
            List<String> rollbacks = new CopyOnWriteArrayList<>();
            store.registers().watchRollbacks(rollbacks::add);
            awaitCount(store);
            assertThat(upload(archive(direct), "stored").get()).isTrue();
            try (Server standby = new Server(primary.postgres.startStandby())) {
                awaitCount(store);
                ArchiveStore behind = archive(standby.dataSource(database, "test"));
                assertThatThrownBy(() -> behind.list("stored", "")).hasMessageContaining("read-only");
                assertThatThrownBy(() -> behind.list("absent", "")).hasMessageContaining("read-only");

                moving.setPortNumbers(new int[] {standby.port});
                TestServer.execute(
                        direct,
                        "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity"
                                + " WHERE datname = current_database() AND pid <> pg_backend_pid()");
                assertRefused(store.registers().read("g/orders"), "read-only", "primary server");
                assertThat(rollbacks).isEmpty();

                TestServer.execute(moving, "SELECT pg_promote()");
                awaitCount(store);
                assertThat(rollbacks).singleElement().asString().contains("'g/orders'");
                store.close();
            }
        }

        private PGSimpleDataSource with(PGProperty property, String value) {
            PGSimpleDataSource source = (PGSimpleDataSource) primary.dataSource(database, "test");
            source.setProperty(property, value);
            return source;
        }

        @Test
        void shouldNotReportAChangeThatTheSynchronousStandbyLacks() throws Exception {
            List<DataSource> sources = List.of(
                    with(PGProperty.OPTIONS, "-c synchronous_commit=off"),
                    with(PGProperty.OPTIONS, "-c synchronous_commit=local"),
                    with(PGProperty.QUERY_TIMEOUT, "1"));
            List<DatabaseStore> stores = sources.stream().map(this::open).toList();
            stores.forEach(ServerFaults::awaitCount);
            archive(direct).list("", "");
            List<CompletableFuture<Integer>> changes = new ArrayList<>();
            List<Future<Boolean>> uploads = new ArrayList<>();
            try {
                synchronousStandby("absent");
                for (int i = 0; i < sources.size(); i++) {
                    changes.add(count(stores.get(i), "g/" + i));
                    uploads.add(upload(archive(sources.get(i)), "a" + i));
                }

                assertThat(changes).allSatisfy(change -> assertThatThrownBy(() -> Await.get(change))
                        .cause()
                        .isInstanceOf(InDoubtException.class));
                assertThat(uploads).noneMatch(Future::isDone);
                assertThat(Await.get(open(direct).registers().names("g/"))).containsExactly("g/orders");
            } finally {
                synchronousStandby("");
            }
            stores.forEach(ServerFaults::awaitCount);
        }

        @Test
        void shouldNotReportAChangeWhoseWaitForTheStandbyWasCancelled() throws Exception {
            DataSource quiet = with(PGProperty.OPTIONS, "-c client_min_messages=error");
            DatabaseStore store = open(quiet);
            awaitCount(store);
            ArchiveStore archive = archive(quiet);
            archive.list("", "");
            try {
                synchronousStandby("absent");
                CompletableFuture<Integer> change = count(store, "g/orders");
                Future<Boolean> upload = upload(archive, "a");
                Await.until("both have failed", () -> cancelWaits() && change.isDone() && upload.isDone());

                assertThatThrownBy(change::join).cause().isInstanceOf(InDoubtException.class);
                assertThatThrownBy(upload::get).hasMessageContaining("no synchronous standby");
                CompletableFuture<Object> list =
                        CompletableFuture.supplyAsync(() -> catchThrowable(() -> archive.list("", "")));
                Await.until("the list is complete", () -> cancelWaits() && list.isDone());
                assertThat(list.join()).asString().contains("no synchronous standby");
            } finally {
                synchronousStandby("");
            }
            awaitCount(store);
            assertThat(archive.list("", "").items()).hasSize(1);
        }

        private boolean cancelWaits() {
            try {
                TestServer.execute(
                        direct, "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
                return true;
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"", "; CREATE TABLE public.unfinished (id INTEGER)"})
        void shouldKeepTheSettingsButNoChangesOfThePoolsFirstTransaction(String change) throws Exception {
            TestServer.execute(direct, "CREATE SCHEMA live AUTHORIZATION limited");
            HikariDataSource pool = pool(2);
            pool.setSchema("live");
            pool.setConnectionInitSql("SELECT 1" + change + "; SET ROLE limited");

            awaitCount(open(pool));
            archive(pool).list("", "");

            assertThat(column("SELECT schemaname || ' ' || tablename || ' ' || tableowner FROM pg_tables"
                            + " WHERE schemaname IN ('live', 'public')"))
                    .containsExactlyInAnyOrder("live handover_store limited", "live handover_archive limited");
        }

        @Test
        void shouldStartBesideAnInstallationInThePublicSchema() throws Exception {
            awaitCount(open(direct));
            TestServer.execute(direct, "CREATE SCHEMA demo");
            HikariDataSource pool = pool(2);
            pool.setSchema("demo");

            assertThat(Await.get(count(open(pool), "g/orders"))).isEqualTo(1);
        }

        @Test
        void shouldFoundNoSecondClusterBesideTheTablesOfAnEarlierRelease() throws Exception {
            TestServer.execute(
                    direct, JdbcStoreTable.createTable(Dialect.POSTGRESQL, "handover_store"), "CREATE SCHEMA live");
            DatabaseStore earlier = open(direct);
            assertThat(Await.get(count(earlier, "g/orders"))).isEqualTo(1);
            assertThat(upload(archive(direct), "a").get()).isTrue();
            HikariDataSource pool = pool(2);
            pool.setSchema("live");

            DatabaseStore store = open(pool);
            Throwable refusal =
                    count(store, "g/orders").handle((done, failure) -> failure).join();
            assertThat(refusal).hasMessageContainingAll("public.handover_store", "another cluster name");
            TestServer.execute(direct, refusal.getMessage().split("user: ")[1]);

            assertThat(Await.get(count(open(pool), "g/other"))).isEqualTo(1);
            assertThat(Await.get(count(earlier, "g/other"))).isEqualTo(2);
            store.close();
            ArchiveStore archive = archive(pool);
            assertThat(List.of(upload(archive, "a").get(), upload(archive, "b").get()))
                    .containsExactly(false, true);
        }

        @Override
        String newTenant(String name) throws SQLException {
            TestServer.execute(direct, "CREATE SCHEMA " + name);
            return "SET search_path = " + name;
        }

        @Test
        void shouldKeepToItsTablesOnAUsedConnection() throws Exception {
            assertKeepsToItsTablesAfter(newTenant("north"), "SET ROLE limited", "BEGIN");
        }

        @Test
        void shouldNotCreateTheArchiveInATenantsSchemaThatIsFirstInTheSearchPath() throws Exception {
            awaitCount(open(direct));

            archive(after(List.of(newTenant("north") + ", public"))).list("", "");

            assertThat(column("SELECT schemaname FROM pg_tables WHERE tablename = 'handover_archive'"))
                    .containsExactly("public");
        }

        @Test
        void shouldRefuseToChooseBetweenTwoCopiesOfATable() throws Exception {
            awaitCount(open(direct));
            archive(direct).list("", "");
            DataSource used = after(List.of(newTenant("north") + ", public"));

            TestServer.execute(direct, "CREATE TABLE north.handover_archive AS TABLE handover_archive");
            assertThatThrownBy(() -> JdbcStoreTable.source(new JdbcSource(used)).open("shop"))
                    .hasMessageContainingAll("north", "handover_archive", "JDBC URL");

            TestServer.execute(direct, "CREATE TABLE north.handover_store AS TABLE handover_store");
            assertThatThrownBy(() -> JdbcStoreTable.source(new JdbcSource(used)).open("shop"))
                    .hasMessageContainingAll("both in 'north' and in 'public'", "JDBC URL");
        }

        @Test
        void shouldRefuseAConnectionToAnotherDatabase() throws Exception {
            PGSimpleDataSource routing = (PGSimpleDataSource) primary.dataSource(database, "test");
            DatabaseStore store = open(routing);
            awaitCount(store);
            routing.setDatabaseName("postgres");

            assertThatThrownBy(() ->
                            JdbcStoreTable.source(store.registers().source()).open("shop"))
                    .hasMessageContainingAll("'postgres'", database);
        }

        @Test
        void shouldIgnoreTheSchemasOfTenantsIfAllNewConnectionsHaveOne() throws Exception {
            List<DataSource> tenants = List.of(after(List.of(newTenant("north"))), after(List.of(newTenant("south"))));
            AtomicInteger borrowed = new AtomicInteger();
            try (HikariDataSource busy = new HikariDataSource() {
                @Override
                public Connection getConnection() throws SQLException {
                    super.getConnection().close();
                    return tenants.get(borrowed.getAndIncrement() % 2).getConnection();
                }
            }) {
                pool(1).copyStateTo(busy);
                awaitCount(open(busy));
            }

            assertThat(column("SELECT schemaname FROM pg_tables WHERE tablename = 'handover_store'"))
                    .containsExactly("public");
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void shouldLeaveOnlyOneCommitWaitingForAStandby(boolean isTraced) throws Exception {
            archive(direct).list("", "");
            TestServer.execute(direct, "GRANT ALL ON handover_archive TO limited");
            try {
                synchronousStandby("absent");
                DataSource used = after(List.of("SET ROLE limited"));
                assertLeavesOneCommitWaiting(isTraced ? traced(used) : used);
            } finally {
                synchronousStandby("");
            }
        }

        @Test
        void shouldNotTakeASchemaThatTheOldUserHasLostForLostChanges() throws Exception {
            TestServer.execute(direct, "CREATE SCHEMA live", "GRANT ALL ON SCHEMA live TO limited");
            PGSimpleDataSource rotated = with(PGProperty.CURRENT_SCHEMA, "live");
            rotated.setUser("limited");
            ArchiveStore archive = archive(rotated);
            DatabaseStore store = open(rotated);
            List<String> rollbacks = new CopyOnWriteArrayList<>();
            store.registers().watchRollbacks(rollbacks::add);
            awaitCount(store);
            archive.list("", "");

            rotated.setUser("test");
            TestServer.execute(direct, "REVOKE ALL ON SCHEMA live FROM limited");

            assertThat(Await.get(count(store, "g/orders"))).isEqualTo(2);
            assertThat(upload(archive, "a").get()).isTrue();
            assertThat(rollbacks).isEmpty();
        }

        private Child startPgBouncer(int port, int sessions) throws IOException {
            Path users = Files.writeString(directory.resolve("users"), "\"test\" \"\"\n");
            Path settings = Files.writeString(
                    directory.resolve("pgbouncer.ini"),
                    String.join(
                            "\n",
                            "[databases]",
                            "* = host=127.0.0.1 port=" + primary.port,
                            "[pgbouncer]",
                            "listen_addr = 127.0.0.1",
                            "listen_port = " + port,
                            "unix_socket_dir =",
                            "auth_type = trust",
                            "auth_file = " + users,
                            "pool_mode = transaction",
                            "default_pool_size = " + sessions,
                            "ignore_startup_parameters = extra_float_digits\n"));
            return primary.postgres
                    .program("/usr/sbin/pgbouncer")
                    .with(settings.toString())
                    .start();
        }

        private PGSimpleDataSource through(Child pooler, int port) {
            pooler.awaitLine("process up");
            PGSimpleDataSource pooled = (PGSimpleDataSource) primary.dataSource(database, "test");
            pooled.setPortNumbers(new int[] {port});
            return pooled;
        }

        @Test
        void shouldNeitherNeedNorChangeTheRoleOfASessionBehindPgBouncer() throws Exception {
            String owner = "\"o'w\\n?er;\"";
            TestServer.execute(direct, "CREATE ROLE " + owner, "GRANT ALL ON SCHEMA public TO " + owner);
            int port = FreePort.next();
            try (Child pooler = startPgBouncer(port, 1)) {
                direct = through(pooler, port);
                TestServer.execute(direct, "SET ROLE " + owner);
                try (DatabaseStore store = open(direct);
                        ArchiveStore archive =
                                DatabaseArchiveStore.settings(store).store()) {
                    awaitCount(store);
                    archive.list("", "");
                    TestServer.execute(direct, "SET ROLE limited");

                    assertThat(Await.get(count(store, "g/other"))).isOne();
                    assertThat(upload(archive, "a").get()).isTrue();
                    assertThat(archive.list("", "").items()).hasSize(1);
                    assertThat(column("SELECT current_user")).containsExactly("limited");
                }
            }
        }

        @Test
        void shouldNoticeCommitsThatWaitOrWereCancelledBehindPgBouncer() throws Exception {
            archive(direct).list("", "");
            int port = FreePort.next();
            try (Child pooler = startPgBouncer(port, 4)) {
                DataSource pooled = traced(through(pooler, port));
                try {
                    synchronousStandby("absent");
                    Future<Boolean> upload = upload(archive(pooled), "a");
                    Await.until("it has failed", () -> cancelWaits() && upload.isDone());
                    assertThatThrownBy(upload::get).hasMessageContaining("no synchronous standby");

                    assertLeavesOneCommitWaiting(pooled);
                } finally {
                    synchronousStandby("");
                }
            }
        }

        @ParameterizedTest
        @ValueSource(strings = {"extended", "simple"})
        void shouldWorkBehindPgBouncerInTransactionMode(String queryMode) throws Exception {
            int port = FreePort.next();
            try (Child pooler = startPgBouncer(port, 1)) {
                PGSimpleDataSource pooled = through(pooler, port);
                pooled.setProperty(PGProperty.PREFER_QUERY_MODE, queryMode);
                for (int node = 0; node < 2; node++) {
                    HikariDataSource pool = pool(2);
                    pool.setDataSource(pooled);
                    pool.setAutoCommit(true);
                    pool.setTransactionIsolation(null);
                    try (DatabaseStore store = open(pool);
                            ArchiveStore archive = archive(pool)) {
                        for (int i = 0; i < 10; i++) {
                            assertThat(Await.get(count(store, "g/" + node))).isEqualTo(i + 1);
                            assertThat(upload(archive, node + "/" + i).get()).isTrue();
                        }
                    }
                }
                direct = pooled;
                assertThat(column("SELECT statement FROM pg_prepared_statements"))
                        .isEmpty();

                String named = "PREPARE named AS SELECT 1";
                SQLException taken =
                        catchThrowableOfType(SQLException.class, () -> TestServer.execute(pooled, named, named));
                assertThat(SqlErrors.of(taken, "handover_store", ""))
                        .hasMessageContaining("prepareThreshold=0")
                        .hasMessageNotContaining("rights");
            }
        }

        @Test
        void shouldLetTheDriverPrepareStatementsWithoutAPooler() throws Exception {
            try (JdbcConnection connection =
                    new JdbcSource(direct).borrow("shop", "any", Duration.ofSeconds(5), Duration.ofSeconds(10))) {
                int prepared = 0;
                for (int i = 0; i < 10; i++) {
                    try (PreparedStatement count = connection.query("SELECT count(*) FROM pg_prepared_statements");
                            ResultSet row = count.executeQuery()) {
                        row.next();
                        prepared = row.getInt(1);
                    }
                }
                assertThat(prepared).isPositive();
            }
        }

        /** Returns when commits wait for this standby, or for none. */
        private void synchronousStandby(String name) throws SQLException {
            TestServer.execute(
                    direct, "ALTER SYSTEM SET synchronous_standby_names = '" + name + "'", "SELECT pg_reload_conf()");
            TestServer.execute(direct, "CHECKPOINT", "CHECKPOINT"); // the checkpointer applies this setting
        }
    }
}
