package dev.handover.replication.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.Await;
import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.archive.internal.database.JdbcArchiveTable;
import dev.handover.archive.internal.store.BlockedException;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.database.internal.JdbcStoreTable;
import dev.handover.replication.database.internal.RowSelection;
import dev.handover.replication.database.internal.StoreTable;
import dev.handover.replication.register.internal.InDoubtException;
import dev.handover.replication.register.internal.RegisterChange.Decision;
import java.io.ByteArrayInputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the store does with a real server on real time: competing nodes, failures, pools and rights. */
abstract class ServerFaults {
    private final List<AutoCloseable> opened = new ArrayList<>();
    String database;
    DataSource direct;

    abstract TestServer server();

    /** Creates a tenant's schema, and returns the statement that selects it. */
    abstract String newTenant(String name) throws SQLException;

    @BeforeEach
    void createDatabase() throws SQLException {
        database = server().newDatabase();
        direct = server().dataSource(database, "test");
    }

    @AfterEach
    void closeAll() throws Exception {
        Collections.reverse(opened);
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    DatabaseStore open(DataSource source) {
        DatabaseStore store = new DatabaseStore(source, "shop");
        opened.add(store);
        return store;
    }

    ArchiveStore archive(DataSource source) {
        ArchiveStore archive = new DatabaseArchiveStore(source, "shop");
        opened.add(archive);
        return archive;
    }

    /** Begins to store an object of one byte. */
    Future<Boolean> upload(ArchiveStore archive, String name) {
        FutureTask<Boolean> upload =
                new FutureTask<>(() -> archive.putIfAbsent(name, new ByteArrayInputStream(new byte[1])));
        Thread thread = new Thread(upload, "upload");
        thread.start();
        opened.add(thread::join);
        return upload;
    }

    HikariDataSource pool(int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(direct);
        pool.setMaximumPoolSize(size);
        pool.setAutoCommit(false);
        pool.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        opened.add(pool);
        return pool;
    }

    /** Adds one to a counter, and returns the new value. */
    static CompletableFuture<Integer> count(DatabaseStore store, String name) {
        return store.registers().change(name, present -> {
            int next = present.content() == null
                    ? 1
                    : ByteBuffer.wrap(present.content()).getInt() + 1;
            return Decision.store(ByteBuffer.allocate(4).putInt(next).array(), next);
        });
    }

    List<String> column(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Connection connection = direct.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }

    /** Returns a data source whose connections have run the statements that the list has at that time. */
    DataSource after(List<String> statements) {
        return (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    Object result = method.invoke(direct, arguments);
                    if (result instanceof Connection connection) {
                        try (Statement statement = connection.createStatement()) {
                            for (String sql : statements) {
                                statement.execute(sql);
                            }
                        }
                    }
                    return result;
                });
    }

    /** Returns a data source that puts a comment before each statement, as tracers do. */
    static DataSource traced(DataSource source) {
        return traced(DataSource.class, source);
    }

    private static <T> T traced(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                ServerFaults.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")) {
                        arguments[0] = "/*traceparent='00-1'*/ " + arguments[0];
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getName().equals("getConnection")
                                ? traced(Connection.class, (Connection) result)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    /** Checks that both tables are read and written in their place, over connections that were used like this. */
    void assertKeepsToItsTablesAfter(String... use) throws Exception {
        List<String> statements = new CopyOnWriteArrayList<>();
        DatabaseStore store = open(after(statements));
        Await.get(count(store, "g/a"));
        statements.addAll(List.of(use));

        StoreTable next = JdbcStoreTable.source(store.registers().source()).open("shop");
        opened.add(next::close);
        next.insert(List.of(new StoreTable.Write("g/b", -1, 0, 1, new byte[1])));
        RowSelection all = new RowSelection(List.of("g/"), new TreeSet<>());
        assertThat(next.select(all, all).rows()).containsOnlyKeys("g/a", "g/b");
        try (ArchiveStore archive = DatabaseArchiveStore.settings(store).store()) {
            assertThat(upload(archive, "a").get()).isTrue();
        }

        assertThat(column("SELECT version FROM handover_store")).hasSize(2);
        assertThat(column("SELECT part FROM handover_archive")).hasSize(1);
    }

    /** Checks that a node sends no further change while its first one waits for a standby. */
    void assertLeavesOneCommitWaiting(DataSource source) throws Exception {
        JdbcSource connections = new JdbcSource(source);
        ArchiveStore first = new DatabaseArchiveStore(connections, "shop", false);
        opened.add(first);
        ArchiveTable second = JdbcArchiveTable.source(connections, false).openArchive("shop");
        opened.add(second::close);
        upload(first, "waits"); // the schema is decided now, so this is the only statement to be found
        Await.despiteExceptions("the commit waits", second::runsEarlierStatement);

        assertThatThrownBy(() -> second.insert(new ArchiveTable.Part("next", 0, 0, 1, new byte[1])))
                .hasMessageContaining("has not committed an earlier change");
        assertThat(second.select("next")).isNull();
    }

    static void awaitCount(DatabaseStore store) {
        Await.despiteExceptions("a change is stored", () -> Await.get(count(store, "g/orders")) > 0);
    }

    static void assertRefused(CompletableFuture<?> request, String... parts) {
        assertThatThrownBy(() -> Await.get(request))
                .cause()
                .isInstanceOf(StoreRefusedException.class)
                .hasMessageContainingAll(parts);
    }

    /** Returns rows whose content is their name. */
    static List<ArchiveTable.Part> rows(String... names) {
        return Stream.of(names)
                .map(name -> new ArchiveTable.Part(name, 0, 0, name.length(), name.getBytes(StandardCharsets.UTF_8)))
                .toList();
    }

    @Test
    void shouldKeepAThirdConnectionOnlyFromASourceThatShowsRoom() {
        assertThat(new JdbcSource(direct).hasRoom()).isTrue();
        assertThat(new JdbcSource(pool(6)).hasRoom()).isTrue();
        assertThat(new JdbcSource(pool(5)).hasRoom()).isFalse();
        assertThat(new JdbcSource(traced(direct)).hasRoom())
                .as("it may hide a pool")
                .isFalse();
    }

    @Test
    void shouldStoreSeveralRowsAlsoIfOneExists() throws Exception {
        ArchiveTable table =
                JdbcArchiveTable.source(new JdbcSource(direct), false).openArchive("shop");
        opened.add(table::close);
        table.create();

        table.store(rows("a", "bb"));
        table.store(rows("bb", "ccc"));

        assertThat(table.selectAll("a", "d", 10)).usingRecursiveComparison().isEqualTo(rows("a", "bb", "ccc"));
    }

    @Test
    void shouldGiveEachValueToOneOfTheNodesThatStartTogether() throws Exception {
        HikariDataSource serializable = pool(2);
        List<DatabaseStore> stores = List.of(open(direct), open(direct), open(serializable), open(serializable));
        Map<String, List<CompletableFuture<Integer>>> counts = new TreeMap<>();
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 20; i++) {
                String name = "g/" + i % 5;
                counts.computeIfAbsent(name, any -> new ArrayList<>()).add(count(stores.get(i % 4), name));
            }
            counts.values()
                    .forEach(all ->
                            all.forEach(one -> one.exceptionally(failure -> 0).join()));
        }

        counts.forEach((name, all) -> assertThat(all.stream()
                        .filter(one -> !one.isCompletedExceptionally()) // in doubt, after a batch that others followed
                        .map(CompletableFuture::join))
                .as(name)
                .doesNotHaveDuplicates()
                .hasSizeGreaterThan(20));
        assertThat(Await.get(stores.get(0).servers())).isEqualTo(Map.of("database", "127.0.0.1"));
    }

    @Test
    void shouldKeepItsConnectionThroughAFrozenServerWhileThePoolIsExhausted() throws Exception {
        HikariDataSource pool = pool(2);
        DatabaseStore store = open(pool);
        awaitCount(store);
        opened.add(pool.getConnection());
        awaitCount(store);

        server().freeze();
        try {
            long begunNanos = System.nanoTime();
            assertThatThrownBy(() -> Await.get(count(store, "g/frozen")))
                    .cause()
                    .isInstanceOf(InDoubtException.class);
            assertThat(Duration.ofNanos(System.nanoTime() - begunNanos)).isLessThan(Duration.ofSeconds(8));
        } finally {
            server().thaw();
        }

        awaitCount(store);
    }

    @Test
    void shouldContinueAfterTheServerWasKilled() throws Exception {
        DatabaseStore store = open(pool(2));
        List<String> rollbacks = new CopyOnWriteArrayList<>();
        store.registers().watchRollbacks(rollbacks::add);
        AtomicReference<Reachability> state = new AtomicReference<>();
        store.watchReachability(state::set);
        awaitCount(store);

        server().kill();
        try {
            store.registers().read("g/orders");
            Await.until("the outage is reported", () -> !state.get().reachable());
        } finally {
            server().start();
        }

        awaitCount(store);
        assertThat(Await.get(count(store, "g/orders"))).isGreaterThanOrEqualTo(3);
        assertThat(rollbacks).isEmpty();
    }

    @Test
    void shouldNameTheStatementForAUserWhoMayNotCreateTheTable() throws Exception {
        DatabaseStore store = open(server().dataSource(database, "limited"));
        Throwable refusal =
                count(store, "g/orders").handle((done, failure) -> failure).join();
        assertThat(refusal).isInstanceOf(StoreRefusedException.class).hasMessageContaining("create it with: ");

        TestServer.execute(
                direct,
                refusal.getMessage().split("create it with: ")[1],
                "GRANT SELECT, INSERT, UPDATE, DELETE ON handover_store TO limited");

        awaitCount(store);
        Await.get(store.membership().announce(DatabaseScenario.member("a", 7101)));
        store.close();
        assertThat(Await.get(open(direct).registers().names("m/"))).isEmpty();
    }

    @Test
    void shouldBlameNeitherRightsNorAnOutageForAStatementThatTheServerRejects() throws Exception {
        DatabaseStore store = open(direct);
        ArchiveStore archive = archive(direct);
        Await.get(store.registers().read("g/orders"));
        archive.list("", "");
        TestServer.execute(
                direct,
                "ALTER TABLE handover_store ADD tenant INTEGER NOT NULL",
                "ALTER TABLE handover_archive ADD tenant INTEGER NOT NULL");

        assertRefused(count(store, "g/orders"), "handover_store", "tenant", "SQLSTATE");
        assertThatThrownBy(() -> archive.putIfAbsent("a", new ByteArrayInputStream(new byte[1])))
                .isInstanceOf(BlockedException.class)
                .hasMessageContainingAll("handover_archive", "tenant", "SQLSTATE");

        TestServer.execute(direct, "ALTER TABLE handover_archive DROP object_bytes");
        assertThatThrownBy(() -> archive.list("", ""))
                .isInstanceOf(BlockedException.class)
                .hasMessageContaining("SQLSTATE 42")
                .hasMessageNotContaining("rights");
    }

    @Test
    void shouldServeOtherGroupsWhileATransactionLocksOneRow() throws Exception {
        DatabaseStore store = open(direct);
        Await.get(count(store, "g/locked"));
        try (Connection other = direct.getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute(
                    "SELECT 1 FROM handover_store WHERE cluster_name = 'shop' AND name = 'g/locked' FOR UPDATE");

            CompletableFuture<Integer> blocked = count(store, "g/locked");
            assertThat(Await.get(store.registers().read("g/locked")).version()).isZero();
            awaitCount(store);
            assertThat(blocked.isDone() && !blocked.isCompletedExceptionally()).isFalse();
            other.rollback();
        }
    }

    @Test
    void shouldBeginAndContinueOutsideTheSchemaThatATenantHasLeftInThePool() throws Exception {
        String select = newTenant(TestServer.newName());
        for (int node = 1; node <= 2; node++) {
            HikariDataSource pool = pool(1);
            pool.setAutoCommit(true);
            TestServer.execute(pool, select);

            assertThat(Await.get(count(open(pool), "g/orders"))).isEqualTo(node);
        }
        assertThat(column("SELECT version FROM handover_store")).containsExactly("1");
    }

    @Test
    void shouldBeginNoSecondClusterWhereNoSettingNamesTheSchema() throws Exception {
        String cluster = TestServer.newName(); // the tests share the databases of one MySQL server
        String north = TestServer.newName();
        DataSource inNorth = after(List.of(newTenant(north)));
        DataSource inSouth = after(List.of(newTenant(TestServer.newName())));
        for (int node = 1; node <= 2; node++) {
            try (DatabaseStore store = new DatabaseStore(inNorth, cluster)) {
                assertThat(Await.get(count(store, "g/orders"))).isEqualTo(node);
            }
        }

        for (DataSource other : List.of(direct, inSouth)) {
            try (DatabaseStore store = new DatabaseStore(other, cluster)) {
                assertRefused(count(store, "g/orders"), "is in '" + north + "'", "Name the schema");
            }
        }
    }
}
