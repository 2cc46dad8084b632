package dev.handover.fencing;

import dev.handover.FencedException;
import dev.handover.OutcomeUnknownException;
import dev.handover.guard.Guard;
import dev.handover.guard.ServiceStatus;
import dev.handover.internal.RefusedEpoch;
import dev.handover.internal.TestFences;
import dev.handover.internal.Timers;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Protects data in a database from former leaders. The table {@code handover_fence} has one row per resource, with the
 * highest epoch so far. {@link #inTransaction} locks and updates that row in the transaction that it protects. So the
 * transactions of one resource run one after the other, and that of a former leader is rolled back, however late it is.
 *
 * <p>If one leader writes rows in parallel, protect each row instead: {@code UPDATE job SET ..., epoch = ? WHERE id = ?
 * AND epoch <= ?}, and pass the number of updated rows to {@link #requireUpdated}.
 *
 * <p>The first use creates the table and the row if they are missing. May be used by any number of threads, at every
 * isolation level. Any data source works, with auto-commit on or off, and connections are returned as they were.
 *
 * <p><b>The table.</b> If you create it yourself, the application needs only {@code SELECT}, {@code INSERT} and {@code
 * UPDATE}. {@code docs/operations/database.md} links the statements for PostgreSQL, MySQL, MariaDB and H2. For others:
 *
 * <pre>{@code
 * -- Oracle: RESOURCE is a reserved word
 * CREATE TABLE handover_fence ("RESOURCE" VARCHAR2(200 CHAR) PRIMARY KEY, epoch NUMBER(19) NOT NULL);
 * -- SQL Server
 * CREATE TABLE handover_fence (resource NVARCHAR(200) COLLATE Latin1_General_100_BIN2 PRIMARY KEY,
 *     epoch BIGINT NOT NULL);
 * -- SQLite and others
 * CREATE TABLE handover_fence (resource VARCHAR(200) NOT NULL PRIMARY KEY, epoch BIGINT NOT NULL);
 * }</pre>
 *
 * <p>If the row is deleted while the application runs, calls fail with a {@code FencedException}. Insert the row again
 * with the highest epoch that was used.
 *
 * <p><b>Databases.</b>
 *
 * <ul>
 * <li>PostgreSQL, MySQL and MariaDB are tested at {@code READ COMMITTED}, {@code REPEATABLE READ} and {@code
 * SERIALIZABLE}. MariaDB is tested with {@code innodb_snapshot_isolation} on and off. It and MySQL are tested with
 * {@code useAffectedRows=true}, which makes {@code requireUpdated} refuse an update that changes no value.
 * <li>H2 is tested. Do not use {@code SERIALIZABLE}: its snapshot can be older than the lock, so the work may miss the
 * previous transaction.
 * <li>SQLite is tested with one writer at a time.
 * <li>Oracle and SQL Server are not tested. Serialization failures of Oracle ({@code ORA-08177}) and of SQL
 * Server's {@code SNAPSHOT} level are thrown, not retried.
 * <li>Clusters with several writable nodes (Galera, Group Replication in multi-primary mode) are not tested. Send all
 * fenced transactions to one node, because row locks are local to a node.
 * </ul>
 *
 * <p><b>Errors that roll back the whole transaction.</b> After a lost connection or one of the following errors, {@code
 * inTransaction} commits nothing, even if the work has caught the error. If you expect an error, set a savepoint before
 * the statement and roll back to it.
 *
 * <ul>
 * <li>PostgreSQL: all errors.
 * <li>MariaDB and MySQL: deadlocks, serialization failures and a full lock table. Lock time-outs count only with {@code
 * innodb_rollback_on_timeout=ON}.
 * <li>SQL Server: deadlocks and severe errors, and all run-time errors with {@code XACT_ABORT ON}.
 * <li>SQLite: conflicts with {@code ON CONFLICT ROLLBACK}, a full disk and similar errors.
 * <li>H2 and Oracle: deadlocks. Oracle rolls back only the statement, and the fence rolls back the rest.
 * </ul>
 */
public final class JdbcFence implements FencingGuard {
    /**
     * How long a transaction tries to lock the row, before its work begins, if it is rolled back in favour of
     * concurrent transactions.
     */
    private static final long ADMISSION_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long MAX_PAUSE_MILLIS = 20;

    private final DataSource dataSource;
    private final String resource;
    private final @Nullable String owner;
    private final @Nullable Guard guard;
    private final int maxRuns;
    /** The rows that are known to exist. */
    private final Set<String> prepared;

    private final boolean critical;
    private final DatabaseProbe probe;

    /**
     * Creates a fence for this resource. Does not connect.
     *
     * @param resource its name, the same in all instances: 1 to 200 characters without control characters,
     *     case-sensitive
     */
    public JdbcFence(DataSource dataSource, String resource) {
        this(
                Objects.requireNonNull(dataSource, "dataSource is null"),
                checkedName(resource),
                null,
                null,
                1,
                ConcurrentHashMap.newKeySet(),
                false,
                new DatabaseProbe(dataSource, resource, System::nanoTime, Timers.SHARED));
    }

    private JdbcFence(
            DataSource dataSource,
            String resource,
            @Nullable String owner,
            @Nullable Guard guard,
            int maxRuns,
            Set<String> prepared,
            boolean critical,
            DatabaseProbe probe) {
        this.critical = critical;
        this.probe = probe;
        this.dataSource = dataSource;
        this.resource = resource;
        this.guard = guard;
        this.maxRuns = maxRuns;
        this.prepared = prepared;
        this.owner = owner;
    }

    private static String checkedName(String resource) {
        Objects.requireNonNull(resource, "resource is null; name what the fence protects, such as \"billing\"");
        if (resource.isBlank()
                || resource.length() > FenceTable.MAX_NAME_LENGTH
                || resource.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "resource '" + resource + "' has " + resource.length() + " characters; use 1 to "
                            + FenceTable.MAX_NAME_LENGTH + ", not only blanks, and no control characters");
        }
        if (resource.endsWith(FenceTable.OWNER_SUFFIX)) {
            throw new IllegalArgumentException(
                    "resource '" + resource + "' has a reserved ending; choose another name");
        }
        return resource;
    }

    /**
     * Returns the same fence for the epochs of one cluster. The first cluster that commits a transaction owns the
     * resource. Another one gets a {@link FencedException} with the remedy, and cannot raise the epoch. This takes two
     * more statements in each transaction, three on MySQL and MariaDB. A fence without an owner checks only the epoch.
     *
     * @param cluster its name, the same in all instances and sites
     */
    public JdbcFence ownedBy(String cluster) {
        if (cluster.isBlank()) {
            throw new IllegalArgumentException("the owner of '" + resource + "' is blank; pass the cluster's name");
        }
        return new JdbcFence(dataSource, resource, cluster, guard, maxRuns, prepared, critical, probe);
    }

    /** Returns the name that was passed to {@link #ownedBy}; null if there is none. */
    public @Nullable String owner() {
        return owner;
    }

    /** Returns the row of the resource. A test's private cluster has its own. */
    private FenceTable table() {
        FenceTable table = new FenceTable(resource);
        TestFences test = TestFences.of(dataSource);
        return test == null
                ? table
                : new FenceTable(
                        test.row(dataSource, suffix -> table.beside(suffix).resource()));
    }

    private void lock(Connection connection, long epoch) throws SQLException {
        table().admit(connection, epoch, TestFences.of(dataSource) == null ? owner : null);
        probe.answered();
    }

    /**
     * Returns the same fence with a guard around each transaction and connection that it opens itself. While the
     * database is down or slow, callers are refused at once instead of waiting for connections. A {@link
     * FencedException} does not count as a failure. Pass a guard without {@code idempotent()}, because a transaction
     * must not be repeated. {@link #check} in the caller's own transaction is not guarded.
     *
     * @return throws {@link dev.handover.guard.GuardRefusedException} when the guard refuses a call
     */
    public JdbcFence guardedBy(Guard newGuard) {
        return new JdbcFence(dataSource, resource, owner, newGuard, maxRuns, prepared, critical, probe);
    }

    /**
     * Returns the same fence, whose {@link #inTransaction} runs the work again, in a new transaction, after the
     * database has rolled it back because of a deadlock or serialization failure. Use it only for work without effects
     * outside its transaction, because mail, files, calls to other services and changed fields would be repeated. By
     * default, the work runs at most once.
     *
     * @param newMaxRuns maximal number of runs, including the first; 1 or more
     */
    public JdbcFence rerunningWork(int newMaxRuns) {
        if (newMaxRuns < 1) {
            throw new IllegalArgumentException("maxRuns " + newMaxRuns + " would never run the work; use 1 or more");
        }
        return new JdbcFence(dataSource, resource, owner, guard, newMaxRuns, prepared, critical, probe);
    }

    /**
     * Returns the same fence, declaring that the instance is of no use without its database. The instance is not ready
     * while the database is {@linkplain #serviceStatus down}, if the fence is one of its dependencies ({@code
     * docs/operations/prevention.md}).
     */
    public JdbcFence critical() {
        return new JdbcFence(dataSource, resource, owner, guard, maxRuns, prepared, true, probe);
    }

    /** Returns whether this fence or its guard is {@linkplain #critical critical}. */
    public boolean isCritical() {
        return critical || (guard != null && guard.isCritical());
    }

    /** Returns the name of the resource. */
    public String resource() {
        return resource;
    }

    /**
     * Returns whether the database answers, as of the last check. Never blocks. If the database has not answered for 5
     * s (half a second if it is critical), this starts another check, which validates a connection of the data source.
     * The database is down after two failed checks in a row, after one that takes 5 s, and while the fence's guard says
     * so.
     */
    public ServiceStatus serviceStatus() {
        ServiceStatus checked = probe.status(isCritical());
        ServiceStatus guarded = guard == null ? checked : guard.serviceStatus();
        return checked.state() != ServiceStatus.State.DOWN && guarded.state() == ServiceStatus.State.DOWN
                ? guarded
                : checked;
    }

    /** An access to the database. */
    @FunctionalInterface
    private interface Question<T> {
        T ask() throws SQLException;
    }

    private <T> T guarded(Question<T> question) throws SQLException {
        if (guard == null) {
            return question.ask();
        }
        try {
            return guard.<T>call(question::ask);
        } catch (SQLException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw JdbcFence.<RuntimeException>undeclared(e);
        }
    }

    /**
     * Throws an exception without declaring it. Work that is written in Kotlin can throw undeclared checked exceptions,
     * and they must reach the caller unchanged.
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> E undeclared(Throwable thrown) throws E {
        throw (E) thrown;
    }

    /** Work inside a transaction. */
    @FunctionalInterface
    public interface Work<T> {
        /**
         * Runs with a connection whose auto-commit mode is off. It must neither commit nor close the connection. To
         * roll back, throw an exception. {@code connection.unwrap} returns the driver's own connection.
         */
        T run(Connection connection) throws SQLException;
    }

    /** Work inside a transaction that has no result. */
    @FunctionalInterface
    public interface Task {
        /** Runs with a connection whose auto-commit mode is off. To roll back, throw an exception. */
        void run(Connection connection) throws SQLException;
    }

    /** Runs work without a result in a transaction, as {@link #inTransaction} does. */
    public void runInTransaction(long epoch, Task task) throws SQLException {
        inTransaction(epoch, connection -> {
            task.run(connection);
            return epoch;
        });
    }

    /**
     * Runs the work in a transaction that commits only if no higher epoch was admitted. When this method returns, the
     * transaction is committed. An exception of the work rolls it back and reaches the caller.
     *
     * <p>Blocks while other transactions of the same resource run. Deadlocks and serialization failures before the work
     * begins are repeated for up to 30 s; later ones are thrown, see {@link #rerunningWork}.
     *
     * <p>DDL commits implicitly on MariaDB, MySQL and Oracle. The statements after it are fenced, but form a separate
     * transaction.
     *
     * @throws FencedException if a higher epoch was admitted; nothing was committed
     * @throws OutcomeUnknownException if the connection failed during the commit: the transaction may be committed or
     *     not
     * @throws SQLException if the database failed, or had rolled back after an error that the work caught; nothing was
     *     committed
     */
    public <T> T inTransaction(long epoch, Work<T> work) throws SQLException {
        return guarded(() -> {
            createIfMissing();
            try (BorrowedConnection borrowed = BorrowedConnection.of(dataSource, false)) {
                for (int run = 1; ; run++) {
                    begin(borrowed, epoch);
                    try {
                        return finish(borrowed.connection(), epoch, work);
                    } catch (Throwable e) {
                        borrowed.rollBack(e);
                        if (run >= maxRuns || SqlFailures.rollback(e) == null || !paused(run)) {
                            throw e;
                        }
                    }
                }
            }
        });
    }

    /** Locks the row. The work has not begun yet, so this can be repeated. */
    private void begin(BorrowedConnection borrowed, long epoch) throws SQLException {
        long start = System.nanoTime();
        for (int attempt = 1; ; attempt++) {
            try {
                lock(borrowed.connection(), epoch);
                return;
            } catch (Throwable e) {
                borrowed.rollBack(e);
                if (SqlFailures.rollback(e) == null
                        || System.nanoTime() - start > ADMISSION_NANOS
                        || !paused(attempt)) {
                    throw e;
                }
            }
        }
    }

    private <T> T finish(Connection connection, long epoch, Work<T> work) throws SQLException {
        T result;
        FenceDialect dialect = FenceDialect.of(connection);
        if (dialect.abortsOnError()) {
            result = work.run(connection);
        } else {
            ObservedConnection observed = new ObservedConnection(connection, dialect);
            result = work.run(observed.proxy());
            SQLException rollback = observed.rollback();
            if (rollback != null) {
                throw rolledBack(epoch, rollback);
            }
        }
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("the work for '" + resource
                    + "' has switched auto-commit on, so its statements were committed one by one; leave it off");
        }
        try {
            table().confirm(connection, epoch);
        } catch (SQLException e) {
            throw "25P02".equals(e.getSQLState()) ? rolledBack(epoch, e) : e; // in_failed_sql_transaction
        }
        commit(connection, epoch);
        return result;
    }

    private void commit(Connection connection, long epoch) throws SQLException {
        try {
            connection.commit();
        } catch (SQLException e) {
            if (SqlFailures.commitRefused(e)) {
                throw e;
            }
            OutcomeUnknownException unknown = new OutcomeUnknownException("the database failed during the commit for '"
                    + resource + "' with epoch " + epoch + " (" + e.getMessage()
                    + "): the transaction may be committed; look for what it wrote before you repeat it");
            unknown.initCause(e);
            throw unknown;
        }
    }

    private SQLException rolledBack(long epoch, SQLException e) {
        return new SQLException(
                "the transaction for '" + resource + "' with epoch " + epoch + " was rolled back, because the database"
                        + " had ended it after an error that the work caught; let such errors out, or set a savepoint"
                        + " before the statement that may fail and roll back to it (" + e.getMessage() + ")",
                e.getSQLState(),
                e.getErrorCode(),
                e);
    }

    /**
     * Waits for a short random time, so that transactions that have collided do not collide again. Returns false if the
     * thread is interrupted.
     */
    private static boolean paused(int attempt) {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextLong(Math.min(attempt, MAX_PAUSE_MILLIS)));
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Checks and remembers the epoch in the caller's own transaction. Call it as the first statement, and roll back if
     * it throws.
     *
     * <p>The first call checks whether the table and the row exist, and creates them over a second connection if they
     * do not. To avoid that, call {@link #prepare} when the application starts.
     *
     * <p>On PostgreSQL, call it again as the last statement if your code catches an {@code SQLException}, because
     * {@code COMMIT} after a failed statement rolls back without an error. On other databases, do not catch such
     * exceptions inside the transaction: after a rollback by the database, the next statement begins a new transaction,
     * which only {@code inTransaction} detects.
     *
     * @throws FencedException if a higher epoch was admitted
     * @throws IllegalStateException if the connection is in auto-commit mode, in which the row would be unlocked before
     *     the caller writes
     */
    public void check(Connection connection, long epoch) throws SQLException {
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("the connection is in auto-commit mode, so the fence of '" + resource
                    + "' would be open again before the next statement; call setAutoCommit(false) first, and commit");
        }
        FenceTable table = table();
        if (!prepared.contains(table.resource())) {
            prepareBeside(connection, table);
            prepared.add(table.resource());
        }
        lock(connection, epoch);
    }

    /** Creates the table and the row if they are missing, without an effect on the caller's transaction. */
    private void prepareBeside(Connection callers, FenceTable table) throws SQLException {
        if (!FenceDialect.of(callers).missesNewRows(callers) && table.isSeenBy(callers)) {
            return;
        }
        BorrowedConnection own;
        try {
            own = BorrowedConnection.of(dataSource, true);
        } catch (SQLException e) {
            throw new SQLException(
                    "the first use of the fence '" + resource + "' needs a second connection, to look for table "
                            + FenceDialect.TABLE + " beside the running transaction, and got none (" + e.getMessage()
                            + "); call prepare() when the application starts",
                    e.getSQLState(),
                    e.getErrorCode(),
                    e);
        }
        try (own) {
            table.create(own.connection());
        }
    }

    /**
     * Throws a {@link FencedException} unless an {@code UPDATE ... WHERE ... AND epoch <= ?} has changed at least one
     * row.
     *
     * @param rows number of updated rows, as the driver has returned it
     */
    public void requireUpdated(int rows, long epoch) {
        if (rows < 1) {
            RefusedEpoch.note(epoch);
            throw new FencedException("the update with epoch " + epoch + " of '" + resource
                    + "' has changed no row: a higher epoch is there, or the row is not"
                    + (rows == 0 ? "" : " (the driver gave " + rows + " instead of a number of rows)"));
        }
    }

    /**
     * Creates the table and the row if they are missing, in a transaction of its own. Every method does so at its first
     * use; call this when the application starts to notice missing rights early.
     *
     * @throws SQLException if they can neither be used nor created; the message has the DDL
     */
    public void prepare() throws SQLException {
        guarded(() -> {
            createIfMissing();
            return resource;
        });
    }

    private void createIfMissing() throws SQLException {
        FenceTable table = table();
        if (prepared.contains(table.resource())) {
            return;
        }
        try (BorrowedConnection own = BorrowedConnection.of(dataSource, true)) {
            table.create(own.connection());
        }
        prepared.add(table.resource());
    }

    /** Returns the data source of the table. Only transactions on connections of this data source can be protected. */
    public DataSource dataSource() {
        return dataSource;
    }

    /**
     * Remembers the epoch. This protects no later write: use {@link #inTransaction} or {@link #check} for that.
     *
     * @throws IllegalStateException if the database failed
     */
    @Override
    public void admit(long epoch) {
        try {
            inTransaction(epoch, connection -> epoch);
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "the database failed while the epoch was checked for '" + resource + "'", e);
        }
    }

    @Override
    public long highest() {
        try {
            return guarded(this::readHighest);
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "the database failed while the epoch was checked for '" + resource + "'", e);
        }
    }

    private long readHighest() throws SQLException {
        createIfMissing();
        try (BorrowedConnection own = BorrowedConnection.of(dataSource, true)) {
            Long found = table().highest(own.connection());
            if (found == null) {
                throw new IllegalStateException("the row of '" + resource + "' in table " + FenceDialect.TABLE
                        + " has been deleted; put it back with the highest epoch that was used");
            }
            return found;
        }
    }
}
