package dev.handover.spring.internal.connection;

import com.zaxxer.hikari.HikariDataSource;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.internal.ConnectionLife;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Borrows from a data source that hides a Hikari pool, so that the node gets what the application gets. The pool that
 * is behind it at that time is enlarged by the connections that the node keeps. Loaded only with Hikari.
 */
final class HiddenPool implements DataSource, ConnectionLife.Limited {
    private static final Logger LOG = Loggers.of(HiddenPool.class);
    private static final int HIKARI_DEFAULT_SIZE = 10;

    private final DataSource source;
    private final Set<HikariDataSource> enlarged = Collections.newSetFromMap(new WeakHashMap<>());

    private HiddenPool(DataSource source) {
        this.source = source;
    }

    /** Returns the node's view of this data source; null if it shows no Hikari pool. */
    static @Nullable DataSource behind(DataSource source) {
        return NodeDatabase.unwrap(source, HikariDataSource.class) == null ? null : new HiddenPool(source);
    }

    @Override
    public long longestLifeNanos() {
        HikariDataSource pool = NodeDatabase.unwrap(source, HikariDataSource.class);
        return pool == null ? 0 : TimeUnit.MILLISECONDS.toNanos(pool.getMaxLifetime());
    }

    @Override
    public Connection getConnection() throws SQLException {
        HikariDataSource pool = NodeDatabase.unwrap(source, HikariDataSource.class);
        if (pool != null) {
            enlarge(pool);
        }
        return source.getConnection();
    }

    private synchronized void enlarge(HikariDataSource pool) {
        if (enlarged.add(pool)) {
            int size = pool.getMaximumPoolSize() < 1 ? HIKARI_DEFAULT_SIZE : pool.getMaximumPoolSize(); // not started
            pool.setMaximumPoolSize(size + NodeDatabase.MOST_CONNECTIONS);
            LOG.info(
                    "The node keeps up to {} connections of the application's pool, whose maximum size is now {}",
                    NodeDatabase.MOST_CONNECTIONS,
                    pool.getMaximumPoolSize());
        }
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return source.getConnection(user, password);
    }

    @Override
    public @Nullable PrintWriter getLogWriter() throws SQLException {
        return source.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter writer) throws SQLException {
        source.setLogWriter(writer);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return source.getLoginTimeout();
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        source.setLoginTimeout(seconds);
    }

    @Override
    public java.util.logging.Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return source.getParentLogger();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return source.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return source.isWrapperFor(type);
    }
}
