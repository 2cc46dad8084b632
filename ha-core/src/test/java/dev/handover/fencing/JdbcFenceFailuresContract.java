package dev.handover.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.handover.FencedException;
import dev.handover.OutcomeUnknownException;
import dev.handover.guard.Guard;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What every database must do when something fails, or is set in another way than usual. */
abstract class JdbcFenceFailuresContract extends JdbcFenceContract {
    private final List<HikariDataSource> pools = new ArrayList<>();

    /** The same database for a user who may use its tables and create none; {@code handover_fence} may be missing. */
    abstract DataSource forUserWithoutDdl(DataSource dataSource) throws Exception;

    /** Whether a transaction reads what was committed before it got the row's lock, or fails. */
    boolean readsNothingStale(int isolation) {
        return true;
    }

    @BeforeEach
    void createTables() throws SQLException {
        execute("CREATE TABLE customer (id INT PRIMARY KEY, name VARCHAR(20))");
        execute("INSERT INTO customer VALUES (1, 'one'), (2, 'two')");
    }

    @AfterEach
    void closePools() {
        pools.forEach(HikariDataSource::close);
    }

    private HikariDataSource pool(int size, boolean autoCommit, int isolation) {
        HikariConfig config = new HikariConfig();
        config.setDataSource(dataSource);
        config.setMaximumPoolSize(size);
        config.setAutoCommit(autoCommit);
        config.setConnectionTimeout(20_000);
        config.setTransactionIsolation(String.valueOf(isolation));
        HikariDataSource pool = new HikariDataSource(config);
        pools.add(pool);
        return pool;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> E undeclared(Throwable thrown) throws E {
        throw (E) thrown;
    }

    @Test
    void shouldRollBackWhateverIsThrown() throws Exception {
        JdbcFence guarded = fence.guardedBy(Guard.named("database").build());
        for (Throwable thrown : List.of(
                new IOException("half way"), new AssertionError("half way"), new InterruptedException("half way"))) {
            for (JdbcFence each : List.of(fence, guarded)) {
                assertThat(catchThrowable(() -> each.inTransaction(5, connection -> {
                            insert(connection, "half");
                            throw JdbcFenceFailuresContract.<RuntimeException>undeclared(thrown);
                        })))
                        .isSameAs(thrown);
                assertThat(bills()).isEmpty();
            }
        }
        assertThat(fence.highest()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGiveConnectionsBackAsTheyWere(boolean autoCommit) throws Exception {
        DataSource pool = pool(1, autoCommit, Connection.TRANSACTION_READ_COMMITTED);
        JdbcFence pooled = new JdbcFence(pool, "pooled");
        assertThat(pooled.highest()).isZero();
        assertThat(autoCommit(pool)).isEqualTo(autoCommit);
        pooled.inTransaction(3, connection -> insert(connection, "a"));
        assertThat(autoCommit(pool)).isEqualTo(autoCommit);
        assertThatThrownBy(() -> pooled.inTransaction(2, connection -> insert(connection, "b")))
                .isInstanceOf(FencedException.class);
        assertThatThrownBy(() -> pooled.inTransaction(4, connection -> {
                    insert(connection, "c");
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");
        assertThat(autoCommit(pool)).isEqualTo(autoCommit);
        assertThat(new JdbcFence(dataSource, "pooled").highest()).isEqualTo(3);
        assertThat(bills()).isEqualTo("a ");
    }

    private static boolean autoCommit(DataSource pool) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return connection.getAutoCommit();
        }
    }

    /** Each reads what the one before it has written: a stale snapshot would write a number twice. */
    @ParameterizedTest
    @ValueSource(
            ints = {
                Connection.TRANSACTION_READ_COMMITTED,
                Connection.TRANSACTION_REPEATABLE_READ,
                Connection.TRANSACTION_SERIALIZABLE
            })
    void shouldRunTheTransactionsOfOneLeaderOneAfterTheOther(int isolation) throws Exception {
        execute("CREATE TABLE ticket (number INT)");
        JdbcFence pooled = new JdbcFence(pool(4, false, isolation), "tickets");
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        inParallel(4, 40, () -> (calls.incrementAndGet() % 2 == 0 ? pooled : pooled.ownedBy("shop"))
                .inTransaction(7, connection -> {
                    runs.incrementAndGet();
                    int next = number(connection, "SELECT COUNT(*) FROM ticket") + 1;
                    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO ticket VALUES (?)")) {
                        insert.setInt(1, next);
                        return insert.executeUpdate();
                    }
                }));
        assertThat(runs).as("the work ran once for each").hasValue(40);
        try (Connection connection = dataSource.getConnection()) {
            assertThat(number(connection, "SELECT COUNT(*) FROM ticket")).isEqualTo(40);
            if (readsNothingStale(isolation)) {
                assertThat(number(connection, "SELECT COUNT(DISTINCT number) FROM ticket"))
                        .isEqualTo(40);
            }
        }
    }

    private interface Call {
        Object run() throws Exception;
    }

    private static void inParallel(int threads, int calls, Call call) throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            List<Future<Object>> all = new ArrayList<>();
            for (int i = 0; i < calls; i++) {
                all.add(executor.submit(call::run));
            }
            for (Future<Object> each : all) {
                each.get(50, TimeUnit.SECONDS);
            }
        } finally {
            executor.shutdownNow();
        }
    }

    static int number(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getInt(1);
        }
    }

    private static void update(Connection connection, int customer) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("UPDATE customer SET name = 'new' WHERE id = " + customer))
                    .isEqualTo(1);
        }
    }

    /** Two transactions lock two rows in opposite order, and both go on after an error as if nothing had happened. */
    private List<Throwable> deadlock(int maxRuns, boolean catching) throws Exception {
        CyclicBarrier both = new CyclicBarrier(2);
        ExecutorService executor = Executors.newFixedThreadPool(2);
        try {
            List<Future<Object>> all = new ArrayList<>();
            for (int i = 1; i <= 2; i++) {
                int first = i;
                AtomicInteger runs = new AtomicInteger();
                JdbcFence each = new JdbcFence(dataSource, "deadlock" + i).rerunningWork(maxRuns);
                each.prepare();
                all.add(executor.submit(() -> each.inTransaction(1, connection -> {
                    insert(connection, "before" + first);
                    update(connection, first);
                    if (runs.incrementAndGet() == 1) {
                        meet(both);
                    }
                    try {
                        update(connection, 3 - first);
                    } catch (SQLException e) {
                        if (!catching) {
                            throw e;
                        }
                        ignoringErrors(() -> insert(connection, "after" + first));
                    }
                    return first;
                })));
            }
            List<Throwable> failures = new ArrayList<>();
            for (Future<Object> each : all) {
                Throwable failure = catchThrowable(() -> each.get(50, TimeUnit.SECONDS));
                if (failure != null) {
                    failures.add(failure.getCause());
                }
            }
            return failures;
        } finally {
            executor.shutdownNow();
        }
    }

    private static void ignoringErrors(Call call) {
        assertThat(catchThrowable(call::run))
                .satisfiesAnyOf(e -> assertThat(e).isNull(), e -> assertThat(e).isInstanceOf(SQLException.class));
    }

    private static void meet(CyclicBarrier both) {
        try {
            both.await(20, TimeUnit.SECONDS);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportADeadlockAlsoIfTheWorkCaughtIt(boolean catching) throws Exception {
        assertThat(deadlock(1, catching)).singleElement().isInstanceOf(SQLException.class);
        assertThat(bills()).as("the other transaction, and nothing of this one").matches("before[12] ");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRunTheWorkAgainAfterADeadlockIfItMay(boolean catching) throws Exception {
        assertThat(deadlock(3, catching)).isEmpty();
        assertThat(bills()).isEqualTo("before1 before2 ");
    }

    @Test
    void shouldLetTheWorkRollBackByItself() throws Exception {
        assertThat(fence.<Boolean>inTransaction(5, connection -> {
                    insert(connection, "a");
                    connection.rollback();
                    return false;
                }))
                .isFalse();
        assertThat(bills()).isEmpty();
        assertThatThrownBy(() -> fence.inTransaction(5, connection -> {
                    connection.setAutoCommit(true);
                    return 1;
                }))
                .hasMessageContaining("auto-commit");
    }

    /** A commit that is carried out, and whose answer is lost. */
    @Test
    void shouldSayThatTheOutcomeIsUnknownWhereItIs() throws Exception {
        fence.prepare();
        DataSource losing = proxy(DataSource.class, dataSource, (name, result) -> {
            if (!name.equals("getConnection")) {
                return result;
            }
            return proxy(Connection.class, (Connection) result, (called, answer) -> {
                if (called.equals("commit")) {
                    throw new SQLException("connection reset", "08006");
                }
                return answer;
            });
        });
        AtomicInteger runs = new AtomicInteger();
        assertThatExceptionOfType(OutcomeUnknownException.class)
                .isThrownBy(
                        () -> new JdbcFence(losing, "billing").rerunningWork(5).inTransaction(5, connection -> {
                            runs.incrementAndGet();
                            return insert(connection, "a");
                        }))
                .withMessageContaining("'billing'")
                .withMessageContaining("may be committed")
                .withCauseInstanceOf(SQLException.class);
        assertThat(runs).hasValue(1);
        assertThat(bills()).isEqualTo("a ");
    }

    private interface After {
        Object change(String method, Object result) throws SQLException;
    }

    private static <T> T proxy(Class<T> type, T target, After after) {
        return type.cast(Proxy.newProxyInstance(
                JdbcFenceFailuresContract.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return after.change(method.getName(), method.invoke(target, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_SERIALIZABLE})
    void shouldCheckInARunningTransactionWithoutBeingPrepared(int isolation) throws Exception {
        DataSource pool = pool(2, true, isolation);
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            new JdbcFence(pool, "first").check(connection, 4);
            insert(connection, "a");
            connection.commit();
            new JdbcFence(pool, "first").check(connection, 5);
            insert(connection, "b");
            connection.rollback();
        }
        assertThat(bills()).isEqualTo("a ");
        assertThat(new JdbcFence(dataSource, "first").highest()).isEqualTo(4);
    }

    @Test
    void shouldKeepWhatTheRunningTransactionDidBeforeTheFirstCheck() throws Exception {
        try (Connection connection = dataSource.getConnection()) {
            connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
            connection.setAutoCommit(false);
            insert(connection, "a");
            fence.check(connection, 4);
            assertThat(bills()).as("nothing was committed on the way").isEmpty();
            connection.commit();
        }
        assertThat(bills()).isEqualTo("a ");
        assertThat(fence.highest()).isEqualTo(4);
    }

    @Test
    void shouldNeedNoSecondConnectionWhereTheRowIsThere() throws Exception {
        fence.prepare();
        DataSource pool = pool(1, true, Connection.TRANSACTION_READ_COMMITTED);
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            new JdbcFence(pool, "billing").check(connection, 4);
            connection.commit();
        }
        assertThat(fence.highest()).isEqualTo(4);
    }

    @Test
    void shouldRefuseToCheckWithoutATransaction() throws Exception {
        try (Connection connection = dataSource.getConnection()) {
            assertThatThrownBy(() -> fence.check(connection, 4))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("setAutoCommit(false)");
        }
    }

    @Test
    void shouldSayWhatToDoWithoutTheRightToCreateTables() throws Exception {
        DataSource limited = forUserWithoutDdl(dataSource);
        JdbcFence poor = new JdbcFence(limited, "billing");
        Throwable refusal = catchThrowable(poor::prepare);
        assertThat(refusal)
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("handover_fence")
                .hasMessageContaining("grant this user SELECT, INSERT and UPDATE");
        try (Connection connection = limited.getConnection()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> poor.check(connection, 1)).hasMessageContaining("CREATE TABLE handover_fence");
            assertThat(number(connection, "SELECT COUNT(*) FROM customer"))
                    .as("the transaction goes on")
                    .isEqualTo(2);
        }
        String message = refusal.getMessage();
        execute(message.substring(message.indexOf("CREATE TABLE"), message.lastIndexOf(';')));
        forUserWithoutDdl(dataSource);
        assertThat(poor.<String>inTransaction(1, connection -> "billed")).isEqualTo("billed");
    }

    @Test
    void shouldUseTheTableOfEarlierVersions() throws Exception {
        execute("CREATE TABLE IF NOT EXISTS handover_fence (resource VARCHAR(200) PRIMARY KEY, epoch BIGINT NOT NULL)");
        execute("INSERT INTO handover_fence (resource, epoch) VALUES ('billing', 6)");
        assertThatThrownBy(() -> fence.inTransaction(5, connection -> 1)).isInstanceOf(FencedException.class);
        assertThat(fence.<Integer>inTransaction(6, connection -> 1)).isEqualTo(1);
        assertThat(fence.highest()).isEqualTo(6);
    }

    @Test
    void shouldRefuseAnotherClusterUntilItsRemedyIsRun() throws Exception {
        for (String resource : List.of("billing", "Anna's \\ bills", "ö".repeat(200))) {
            new JdbcFence(dataSource, resource).admit(5); // without an owner, as the last release does
            JdbcFence plain = new JdbcFence(forUserWithoutDdl(dataSource), resource);
            JdbcFence shop = plain.ownedBy("shop");
            JdbcFence laptop = plain.ownedBy("laptop");
            assertThatThrownBy(() -> laptop.admit(1)).hasMessageContaining("seen 5"); // and claims nothing

            shop.admit(6);
            plain.admit(7);
            assertThatThrownBy(() -> shop.admit(6)).hasMessageContaining("seen 7");
            shop.admit(1_000_000_001); // the second site
            assertThatThrownBy(() -> plain.admit(7)).hasMessageContaining("seen 1000000001");
            Throwable refusal = catchThrowable(() -> laptop.admit(2_000_000_000));
            assertThat(refusal)
                    .isInstanceOf(FencedException.class)
                    .hasMessageContaining("another cluster than 'laptop'");
            assertThat(plain.highest()).isEqualTo(1_000_000_001);

            String transfer =
                    refusal.getMessage().substring(refusal.getMessage().indexOf("UPDATE"));
            execute(transfer);
            assertThatThrownBy(() -> shop.admit(1_000_000_001)).hasMessageContaining("another cluster than 'shop'");
            laptop.admit(2);
            execute(transfer); // a second time changes nothing
            assertThatThrownBy(() -> laptop.admit(1)).hasMessageContaining("seen 2");
        }
    }

    @Test
    void shouldChangeNothingForAnotherClusterThatCommitsAfterItsRefusal() throws Exception {
        fence.prepare();
        DataSource pool = pool(1, false, Connection.TRANSACTION_READ_COMMITTED); // a claim needs no second connection
        try (Connection connection = pool.getConnection()) {
            new JdbcFence(pool, "billing").ownedBy("shop").check(connection, 3);
            connection.commit();
            assertThatThrownBy(() -> fence.ownedBy("laptop").check(connection, 9))
                    .isInstanceOf(FencedException.class);
            connection.commit();
        }
        assertThat(fence.highest()).isEqualTo(3);
    }

    @Test
    void shouldKeepNoClaimThatWasRefusedOrRolledBack() throws Exception {
        fence.admit(5);
        try (Connection connection = dataSource.getConnection()) {
            connection.setAutoCommit(false);
            JdbcFence laptop = fence.ownedBy("laptop");
            laptop.check(connection, 9);
            connection.rollback();
            assertThatThrownBy(() -> laptop.check(connection, 1)).hasMessageContaining("seen 5");
            connection.commit();
        }
        fence.ownedBy("shop").admit(6);
        assertThatThrownBy(() -> fence.ownedBy("laptop").admit(9)).hasMessageContaining("another cluster");
    }

    @Test
    void shouldClaimAgainAfterARestoreOfAnEarlierBackup() throws Exception {
        JdbcFence shop = fence.ownedBy("shop");
        shop.admit(8);
        execute("DELETE FROM handover_fence WHERE epoch < 0");
        execute("UPDATE handover_fence SET epoch = 2");

        shop.admit(9);

        assertThatThrownBy(() -> shop.admit(8)).hasMessageContaining("seen 9");
        assertThatThrownBy(() -> fence.ownedBy("laptop").admit(10)).hasMessageContaining("another cluster");
    }

    @ParameterizedTest
    @ValueSource(ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
    void shouldGiveEachResourceToOneOfTheClustersThatClaimItAtOnce(int isolation) throws Exception {
        DataSource pool = pool(6, false, isolation);
        CyclicBarrier start = new CyclicBarrier(6);
        ExecutorService threads = Executors.newFixedThreadPool(6);
        try {
            List<Future<Boolean>> claims = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                JdbcFence claiming = new JdbcFence(pool, "rows-" + i / 3).ownedBy("cluster-" + i % 3);
                claims.add(threads.submit(() -> {
                    start.await(30, TimeUnit.SECONDS);
                    try {
                        return claiming.inTransaction(1, connection -> true);
                    } catch (FencedException refused) {
                        return false;
                    }
                }));
            }
            int owners = 0;
            for (Future<Boolean> claim : claims) {
                owners += claim.get(30, TimeUnit.SECONDS) ? 1 : 0;
            }
            assertThat(owners).isEqualTo(10);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldTellNamesOfUpperAndLowerCaseApart() throws Exception {
        fence.admit(9);
        new JdbcFence(dataSource, "Billing").admit(2);
        new JdbcFence(dataSource, "BILLING").admit(3);
        assertThat(new JdbcFence(dataSource, "Billing").highest()).isEqualTo(2);
        assertThat(fence.highest()).isEqualTo(9);
        String longest = "ö".repeat(200);
        new JdbcFence(dataSource, longest).admit(3);
        assertThat(new JdbcFence(dataSource, longest).highest()).isEqualTo(3);
    }
}
