package dev.handover.replication.database.internal;

import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** What the pool behind a data source offers beyond JDBC. Pools are no dependency, so this uses reflection. */
final class ApplicationPool {
    /** The settings with which Hikari, Commons DBCP and Tomcat can choose a schema. */
    private static final List<String> SETTINGS = List.of(
            "getSchema",
            "getCatalog",
            "getConnectionInitSql",
            "getDefaultSchema",
            "getDefaultCatalog",
            "getConnectionInitSqls",
            "getInitSQL");

    /** The maximum size in Hikari, Commons DBCP, Tomcat's pool, and c3p0 or Oracle's. */
    private static final List<String> SIZES =
            List.of("getMaximumPoolSize", "getMaxTotal", "getMaxActive", "getMaxPoolSize");

    private final DataSource source;

    ApplicationPool(DataSource source) {
        this.source = source;
    }

    /** Returns the pool's schema and initial statements as one text; empty if it shows none. */
    String settings() {
        Object pool = Objects.requireNonNullElse(hikari(), source);
        return SETTINGS.stream()
                .map(getter -> call(pool, getter))
                .filter(value -> value != null && !value.equals(List.of()))
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    /** Returns false also for a data source that shows neither the size of a pool nor the URL of a driver. */
    boolean allowsAtLeast(int connections) {
        Object pool = Objects.requireNonNullElse(hikari(), source);
        for (String getter : SIZES) {
            if (call(pool, getter) instanceof Integer size) {
                return size < 0 || size >= connections;
            }
        }
        // Drivers have pools of their own, too, which show only their URL.
        return call(pool, "getUrl") != null && !pool.getClass().getName().contains("Pool");
    }

    /** Returns whether the pool is Hikari, and has connections that are not in use. */
    boolean hasIdleConnections() {
        return call(call(hikari(), "getHikariPoolMXBean"), "getIdleConnections") instanceof Integer idle && idle > 0;
    }

    /** Has Hikari replace its connections, each when it is not in use. Returns false for another pool. */
    boolean replaceConnections() {
        Object running = call(hikari(), "getHikariPoolMXBean");
        call(running, "softEvictConnections");
        return running != null;
    }

    private @Nullable Object hikari() {
        ClassLoader[] loaders = {
            source.getClass().getClassLoader(), Thread.currentThread().getContextClassLoader()
        };
        for (ClassLoader loader : loaders) {
            try {
                Class<?> type = Class.forName("com.zaxxer.hikari.HikariDataSource", false, loader);
                return source.isWrapperFor(type) ? source.unwrap(type) : null;
            } catch (ClassNotFoundException | SQLException | RuntimeException e) {
                JdbcConnection.LOG.debug("the DataSource shows no Hikari pool: {}", SqlErrors.text(e));
            }
        }
        return null;
    }

    private static @Nullable Object call(@Nullable Object target, String method) {
        try {
            return target == null ? null : target.getClass().getMethod(method).invoke(target);
        } catch (ReflectiveOperationException | RuntimeException e) {
            JdbcConnection.LOG.trace("the pool does not offer {}: {}", method, SqlErrors.text(e));
            return null;
        }
    }
}
