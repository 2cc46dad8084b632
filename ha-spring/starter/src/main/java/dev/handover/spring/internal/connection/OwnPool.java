package dev.handover.spring.internal.connection;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import com.zaxxer.hikari.util.Credentials;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.internal.ConnectionLife;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A small pool for the node, with the settings of the application's Hikari pool. The node keeps its connections. In the
 * application's pool, they would be reported as leaks, and a broken one could not be replaced while that is exhausted.
 * Loaded only with Hikari.
 */
final class OwnPool {
    private static final Logger LOG = Loggers.of(OwnPool.class);

    /** One for the configuration store, two for the archive, and a successor for each if it hangs. */
    private static final int CONNECTIONS = 6;

    private static final long CLOSE_MILLIS = 2_000;

    private final HikariDataSource pool;

    private OwnPool(HikariDataSource original) {
        pool = new Copy(original);
        original.copyStateTo(pool);
        pool.setPoolName("handover");
        pool.setMaximumPoolSize(CONNECTIONS);
        pool.setMinimumIdle(0);
        pool.setLeakDetectionThreshold(0);
        pool.setRegisterMbeans(false);
        pool.setHealthCheckRegistry(null);
    }

    /**
     * Returns a pool like this one; null unless it is Hikari's own class. A wrapper, proxy or subclass may change
     * connections, or replace the pool, in ways that a copy would miss.
     */
    static @Nullable OwnPool beside(DataSource source) {
        return source.getClass() == HikariDataSource.class ? new OwnPool((HikariDataSource) source) : null;
    }

    DataSource dataSource() {
        return pool;
    }

    /**
     * Closes the pool. Hikari waits 30 s for a server that is frozen, which is all that a platform allows for a stop.
     */
    void close() {
        Thread closer = new Thread(pool::close, "handover-pool-closer");
        closer.setDaemon(true);
        closer.start();
        try {
            closer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (closer.isAlive()) {
            LOG.warn("The database does not answer, so the node's connections are closed in the background");
        }
    }

    /** Asks the original for the credentials of each new connection, because applications rotate passwords there. */
    private static final class Copy extends HikariDataSource implements ConnectionLife.Limited {
        private final HikariDataSource original;

        Copy(HikariDataSource original) {
            this.original = original;
        }

        /** Returns a new connection. The node returns one only when it has failed, was refused, or is old. */
        @Override
        public Connection getConnection() throws SQLException {
            HikariPoolMXBean started = getHikariPoolMXBean();
            if (started != null) {
                started.softEvictConnections(); // those in use are closed when they are returned
            }
            return super.getConnection();
        }

        @Override
        public long longestLifeNanos() {
            return TimeUnit.MILLISECONDS.toNanos(original.getMaxLifetime());
        }

        @Override
        public @Nullable String getCatalog() {
            return original.getCatalog();
        }

        @Override
        public Credentials getCredentials() {
            return original.getCredentials();
        }

        @Override
        public @Nullable String getUsername() {
            return original.getUsername();
        }

        @Override
        public @Nullable String getPassword() {
            return original.getPassword();
        }
    }
}
