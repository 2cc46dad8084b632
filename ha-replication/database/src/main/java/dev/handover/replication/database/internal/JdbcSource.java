package dev.handover.replication.database.internal;

import dev.handover.internal.Environment;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Borrows the connections of one node from the application's {@link DataSource}. All of them use the same tables.
 * Borrow on a thread of the library: on a thread of the application, a data source may return the connection of a
 * transaction.
 */
public final class JdbcSource {
    /** Hikari hands out a connection without a check if it was returned less than 500 ms ago. */
    private static final long UNCHECKED_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    /** A pool that has idle connections and takes this long is checking one that does not answer. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);
    /** Least interval at which a slow pool is made to replace its connections. */
    private static final long REPLACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final DataSource dataSource;
    private final Environment environment;
    private final ApplicationPool pool;
    private final TableLocation location;
    private final CommitSafety safety = new CommitSafety();
    private final Map<String, OwnStatements> statements = new ConcurrentHashMap<>();

    // Guarded by this.
    /** When the calls began that wait for the pool, the oldest first. */
    private final Deque<Long> waits = new ArrayDeque<>();

    private long replacedNanos;

    /** Creates the source for one cluster. It opens no connection yet. */
    public JdbcSource(DataSource dataSource) {
        this.dataSource = dataSource;
        environment = Environment.ofHolder(dataSource);
        pool = new ApplicationPool(dataSource);
        location = new TableLocation(pool);
        replacedNanos = environment.nanoTime() - REPLACE_NANOS;
    }

    /** Returns the application's data source. */
    public DataSource dataSource() {
        return dataSource;
    }

    TableLocation location() {
        return location;
    }

    CommitSafety safety() {
        return safety;
    }

    /** Returns the qualified name of the archive's table. Call it after a connection was borrowed. */
    public String archiveTable() {
        return location.schemas().archiveTable();
    }

    /** Returns whether a node may keep a third connection. May block. */
    public boolean hasRoom() {
        return pool.allowsAtLeast(6);
    }

    /**
     * Borrows a connection. Blocks for as long as the data source does.
     *
     * @param purpose the same for a connection and those that replace it
     * @param statementLimit after which the server is to end a query, in whole seconds
     * @param silenceLimit after which a connection is given up whose server does not answer at all
     */
    public JdbcConnection borrow(String cluster, String purpose, Duration statementLimit, Duration silenceLimit)
            throws DatabaseException {
        OwnStatements own = statements.computeIfAbsent(purpose, any -> new OwnStatements(environment.randomUuid()));
        try {
            while (true) { // the location asks for only a few connections
                JdbcConnection connection = JdbcConnection.of(valid(), own, statementLimit, silenceLimit);
                boolean isReady = false;
                try {
                    connection.adjust();
                    safety.check(connection);
                    isReady = location.enter(connection, cluster);
                } finally {
                    if (!isReady) {
                        connection.close();
                    }
                }
                if (isReady) {
                    return connection;
                }
            }
        } catch (SQLException | RuntimeException e) {
            throw SqlErrors.ofConnecting(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlErrors.ofConnecting(e);
        }
    }

    /** A pool does not know every error that ends a connection. */
    private Connection valid() throws SQLException, InterruptedException {
        Connection connection = take();
        if (!JdbcConnection.isValidOrClose(connection)) {
            environment.sleep(UNCHECKED_NANOS);
            connection = take();
            if (!JdbcConnection.isValidOrClose(connection)) {
                throw new SQLException("the DataSource provides connections that do not answer;"
                        + " check that the database runs, and that the pool validates its connections");
            }
        }
        return connection;
    }

    private Connection take() throws SQLException {
        Long begunNanos = environment.nanoTime();
        // After the server's address has moved, Hikari would wait 5 s for each idle connection before it opens one.
        if (isSlow(begunNanos) && pool.hasIdleConnections() && mayReplace(begunNanos)) {
            JdbcConnection.LOG.info("the idle connections of the pool do not answer, and are being replaced");
            pool.replaceConnections();
        }
        synchronized (this) {
            waits.add(begunNanos);
        }
        try {
            return dataSource.getConnection();
        } finally {
            synchronized (this) {
                waits.remove(begunNanos);
            }
        }
    }

    private synchronized boolean isSlow(long nowNanos) {
        return !waits.isEmpty() && nowNanos - waits.getFirst() >= SLOW_NANOS;
    }

    private synchronized boolean mayReplace(long nowNanos) {
        if (nowNanos - replacedNanos < REPLACE_NANOS) {
            return false;
        }
        replacedNanos = nowNanos;
        return true;
    }
}
