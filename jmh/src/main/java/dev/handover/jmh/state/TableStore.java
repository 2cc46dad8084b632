package dev.handover.jmh.state;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Plain tables, with one connection for each thread. A lock is a row, as in ShedLock. */
final class TableStore implements Store {
    private static final String POSTGRESQL_SCHEMA =
            """
            DO $$ BEGIN
                PERFORM pg_advisory_xact_lock(1);
                CREATE TABLE IF NOT EXISTS entries (name text PRIMARY KEY, content text);
                CREATE TABLE IF NOT EXISTS counters AS SELECT 0::bigint AS total;
                CREATE TABLE IF NOT EXISTS locks (name text PRIMARY KEY);
            END $$""";

    private static final List<String> MARIADB_SCHEMA = List.of(
            "CREATE TABLE IF NOT EXISTS entries (name varchar(100) PRIMARY KEY, content longtext)",
            "CREATE TABLE IF NOT EXISTS counters (id int PRIMARY KEY, total bigint NOT NULL)",
            "INSERT IGNORE INTO counters VALUES (1, 0)",
            "CREATE TABLE IF NOT EXISTS locks (name varchar(100) PRIMARY KEY)");

    private final Database database = Database.ofThisInstance();
    private final ThreadLocal<Connection> connection;

    TableStore(Place place) {
        connection = ThreadLocal.withInitial(() -> {
            try {
                return database.at(place.serverPort()).getConnection();
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        either(List.of(POSTGRESQL_SCHEMA), MARIADB_SCHEMA).forEach(this::execute);
    }

    private <T> T either(T postgresql, T mariaDb) {
        return database == Database.MARIADB ? mariaDb : postgresql;
    }

    @Override
    public void put(String key, String value) {
        execute(
                either(
                        "INSERT INTO entries VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET content = excluded.content",
                        "INSERT INTO entries VALUES (?, ?) ON DUPLICATE KEY UPDATE content = VALUES(content)"),
                key,
                value);
    }

    @Override
    public @Nullable String get(String key) {
        return execute("SELECT content FROM entries WHERE name = ?", key);
    }

    @Override
    public long add(long delta) {
        String sql = either(
                "UPDATE counters SET total = total + ? RETURNING total",
                "INSERT INTO counters VALUES (1, 0) ON DUPLICATE KEY UPDATE total = total + ? RETURNING total");
        return Long.parseLong(Objects.requireNonNull(execute(sql, delta)));
    }

    @Override
    public void compute(String key, UnaryOperator<@Nullable String> function) {
        execute("BEGIN");
        String old = execute(
                "INSERT INTO entries VALUES (?, NULL) "
                        + either(
                                "ON CONFLICT (name) DO UPDATE SET name = excluded.name",
                                "ON DUPLICATE KEY UPDATE name = name")
                        + " RETURNING content",
                key);
        execute("UPDATE entries SET content = ? WHERE name = ?", Objects.requireNonNull(function.apply(old)), key);
        execute("COMMIT");
    }

    @Override
    public void lockAndUnlock(String name) throws InterruptedException {
        String sql = either(
                "INSERT INTO locks VALUES (?) ON CONFLICT DO NOTHING RETURNING name",
                "INSERT IGNORE INTO locks VALUES (?) RETURNING name");
        while (executeDespiteDeadlocks(sql, name) == null) {
            Thread.sleep(1);
        }
        executeDespiteDeadlocks("DELETE FROM locks WHERE name = ?", name);
    }

    /** In MariaDB, inserts that wait for a deleted row can deadlock. The statement is then rolled back. */
    private @Nullable String executeDespiteDeadlocks(String sql, String name) {
        while (true) {
            try {
                return execute(sql, name);
            } catch (IllegalStateException e) {
                if (!(e.getCause() instanceof SQLTransactionRollbackException)) {
                    throw e;
                }
            }
        }
    }

    /** Returns the first value of the result; null if there is none. The driver caches the prepared statements. */
    private @Nullable String execute(String sql, Object... arguments) {
        try (PreparedStatement statement = connection.get().prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(i + 1, arguments[i]);
            }
            if (!statement.execute()) {
                return null;
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? rows.getString(1) : null;
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
