package dev.handover.archive.internal.database;

import dev.handover.archive.ArchiveStore.Item;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Dialect;
import dev.handover.replication.database.internal.JdbcConnection;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.database.internal.SqlErrors;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The statements of the archive in SQL. */
public final class JdbcArchiveTable implements ArchiveTable {
    private static final Duration STATEMENT_LIMIT = Duration.ofSeconds(10);
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(15);

    @FunctionalInterface
    private interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    private final JdbcConnection connection;
    private final Dialect dialect;
    private final String cluster;
    /** The name with its schema. */
    private final String table;

    private final boolean readsStandbys;

    /** The statements by their numbers of rows. */
    private final Map<Integer, String> upserts = new HashMap<>();

    /** Null before the first row is stored. */
    private @Nullable String compression;

    private JdbcArchiveTable(JdbcConnection connection, String cluster, String table, boolean readsStandbys) {
        this.table = table;
        this.readsStandbys = readsStandbys;
        this.connection = connection;
        this.cluster = cluster;
        dialect = connection.dialect();
    }

    /**
     * Returns the source of connections for a data source, which is itself one in a simulation.
     *
     * @param readsStandbys whether a read-only server may answer, although it can lack the newest rows
     */
    public static Source source(JdbcSource source, boolean readsStandbys) {
        return source(source, NAME, readsStandbys);
    }

    /** Returns the source of a further connection, which leaves a small pool to the application. */
    static Source spareSource(JdbcSource source) {
        Source open = source(source, "spare", false);
        return cluster -> {
            if (!(source.dataSource() instanceof Source) && !source.hasRoom()) {
                throw new DatabaseException(DatabaseException.Kind.UNAVAILABLE, "the pool can spare no connection");
            }
            return open.openArchive(cluster);
        };
    }

    private static Source source(JdbcSource source, String purpose, boolean readsStandbys) {
        return source.dataSource() instanceof Source simulated
                ? simulated
                : cluster -> new JdbcArchiveTable(
                        source.borrow(cluster, purpose, STATEMENT_LIMIT, SILENCE_LIMIT),
                        cluster,
                        source.archiveTable(),
                        readsStandbys);
    }

    /** Returns the statement that creates the table. */
    public static String createTable(Dialect dialect, String table) {
        return "CREATE TABLE IF NOT EXISTS " + table + " (\n"
                + "    cluster_name " + dialect.nameType(256) + " NOT NULL,\n"
                + "    name " + dialect.nameType(DatabaseArchiveStore.LONGEST_NAME) + " NOT NULL,\n"
                + "    upload BIGINT NOT NULL,\n"
                + "    part INTEGER NOT NULL,\n"
                + "    object_bytes BIGINT NOT NULL,\n"
                + "    written_millis BIGINT NOT NULL,\n"
                + "    content " + dialect.bytesType() + " NOT NULL,\n"
                + "    PRIMARY KEY (cluster_name, name)\n"
                + ")" + dialect.tableOptions();
    }

    @Override
    public void create() throws DatabaseException {
        connection.createTable(NAME, table, name -> createTable(dialect, name));
    }

    @Override
    public boolean insert(Part part) throws DatabaseException {
        askForCompression();
        String sql = "INSERT" + into() + values(1) + (dialect == Dialect.POSTGRESQL ? " ON CONFLICT DO NOTHING" : "");
        return changesUnlessInConflict(sql, parametersOf(List.of(part)));
    }

    @Override
    public void store(Collection<Part> parts) throws DatabaseException {
        askForCompression();
        int changed = change(upserts.computeIfAbsent(parts.size(), this::upsert), parametersOf(parts));
        // Only PostgreSQL can discard a row silently. The count of MySQL and MariaDB depends on the driver's options.
        if (dialect == Dialect.POSTGRESQL && changed < parts.size()) {
            throw new DatabaseException(
                    DatabaseException.Kind.REFUSED,
                    "the table " + table + " has stored " + changed + " of " + parts.size()
                            + " rows without an error; remove the trigger or rule that discards them");
        }
    }

    private void askForCompression() throws DatabaseException {
        try {
            compression = compression == null ? connection.quickCompression() : compression;
        } catch (SQLException e) {
            throw SqlErrors.of(e, NAME, createTable(dialect, table));
        }
    }

    private String upsert(int rows) {
        String confirm = " written_millis = " + NAME + ".written_millis + 1";
        return switch (dialect) {
            case POSTGRESQL ->
                "INSERT" + into() + values(rows) + " ON CONFLICT (cluster_name, name) DO UPDATE SET" + confirm;
            case MARIADB, MYSQL -> "INSERT" + into() + values(rows) + " ON DUPLICATE KEY UPDATE" + confirm;
            case H2 -> "MERGE" + into() + "KEY (cluster_name, name) " + values(rows);
        };
    }

    private String into() {
        return " INTO " + table + " (cluster_name, name, upload, part, object_bytes, written_millis, content) ";
    }

    private String values(int rows) {
        String row = "(?, ?, ?, ?, ?, " + dialect.nowMillis() + connection.showsWritable() + ", ?)";
        String values = "VALUES " + String.join(", ", Collections.nCopies(rows, row));
        return dialect == Dialect.POSTGRESQL
                ? "SELECT * FROM (" + values + ") added WHERE " + dialect.writeSettings() + compression
                : values;
    }

    private Object[] parametersOf(Collection<Part> parts) {
        List<Object> all = new ArrayList<>();
        for (Part part : parts) {
            Collections.addAll(all, cluster, part.name(), part.upload(), part.part(), part.bytes(), part.content());
        }
        return all.toArray();
    }

    @Override
    public @Nullable Part select(String name) throws DatabaseException {
        List<Part> found = query(
                "upload, part, object_bytes, content",
                " FROM " + table + " WHERE cluster_name = ? AND name = ?",
                row -> new Part(name, row.getLong(1), row.getInt(2), row.getLong(3), row.getBytes(4)),
                cluster,
                name);
        return found.isEmpty() ? null : found.get(0);
    }

    @Override
    public List<Item> list(String from, String before, int limit) throws DatabaseException {
        return query(
                "name, object_bytes",
                range(limit),
                row -> new Item(Objects.requireNonNull(dialect.getName(row, 1)), row.getLong(2)),
                cluster,
                from,
                before);
    }

    @Override
    public List<Part> selectAll(String from, String before, int limit) throws DatabaseException {
        return query(
                "name, upload, part, object_bytes, content",
                range(limit),
                row -> new Part(
                        Objects.requireNonNull(dialect.getName(row, 1)),
                        row.getLong(2),
                        row.getInt(3),
                        row.getLong(4),
                        row.getBytes(5)),
                cluster,
                from,
                before);
    }

    private String range(int limit) {
        return " FROM " + table + " WHERE cluster_name = ? AND name >= ? AND name < ? ORDER BY cluster_name, name "
                + (dialect.isMySqlFamily() ? "LIMIT " + limit : "FETCH FIRST " + limit + " ROWS ONLY");
    }

    @Override
    public boolean publish(String name, int laterParts, String newName, long bytes) throws DatabaseException {
        String count = "SELECT COUNT(*) AS found FROM " + table
                + " parts WHERE parts.cluster_name = ? AND parts.name > ? AND parts.name < ?";
        if (dialect == Dialect.MYSQL) { // it reads the table that it updates only through a derived table
            count = "SELECT found FROM (" + count + ") counted";
        }
        return changesUnlessInConflict(
                "UPDATE " + table + " SET name = ?, object_bytes = ?" + where() + "name = ? AND ? = (" + count + ")",
                newName,
                bytes,
                cluster,
                name,
                laterParts,
                cluster,
                name,
                name + DatabaseArchiveStore.HIDDEN);
    }

    @Override
    public boolean confirm(String name) throws DatabaseException {
        return change(
                        "UPDATE " + table + " SET written_millis = written_millis + 1" + where() + "name = ?",
                        cluster,
                        name)
                > 0;
    }

    @Override
    public boolean delete(String name, long upload) throws DatabaseException {
        return change("DELETE FROM " + table + where() + "name = ? AND upload = ?", cluster, name, upload) > 0;
    }

    @Override
    public void deleteAll(String first, String last) throws DatabaseException {
        change("DELETE FROM " + table + where() + "name >= ? AND name <= ?", cluster, first, last);
    }

    @Override
    public List<Leftover> leftovers(String before, long ageMillis) throws DatabaseException {
        return query(
                "upload, MIN(part), MAX(part)",
                " FROM " + table + " WHERE cluster_name = ? AND upload <> 0"
                        + " GROUP BY upload HAVING MIN(name) >= ? AND MAX(written_millis) <= " + dialect.nowMillis()
                        + " - ?",
                row -> new Leftover(row.getLong(1), row.getInt(2) == 0, row.getInt(3)),
                cluster,
                before,
                ageMillis);
    }

    private String where() {
        return " WHERE " + dialect.writeSettings() + " AND cluster_name = ? AND ";
    }

    /** Each row says whether its server is read-only, so only an empty result needs a second statement for that. */
    private <T> List<T> query(String columns, String from, Reader<T> reader, Object... parameters)
            throws DatabaseException {
        String sql =
                "SELECT " + columns + ", CASE WHEN " + dialect.isReadOnly() + " THEN 1 ELSE 0 END AS refuses" + from;
        try (PreparedStatement statement = connection.query(sql)) {
            bind(statement, parameters);
            List<T> all = new ArrayList<>();
            boolean isReadOnly = false;
            try (ResultSet found = connection.rows(statement)) {
                while (found.next()) {
                    all.add(reader.read(found));
                    isReadOnly |= found.getInt("refuses") != 0;
                }
            }
            if (!readsStandbys && (all.isEmpty() ? connection.isReadOnly() : isReadOnly)) {
                throw SqlErrors.readOnly();
            }
            return all;
        } catch (SQLException e) {
            throw SqlErrors.of(e, NAME, createTable(dialect, table));
        }
    }

    private boolean changesUnlessInConflict(String sql, Object... parameters) throws DatabaseException {
        try {
            return change(sql, parameters) > 0;
        } catch (DatabaseException e) {
            if (e.kind() == DatabaseException.Kind.CONFLICT) {
                return false;
            }
            throw e;
        }
    }

    private int change(String sql, Object... parameters) throws DatabaseException {
        try (PreparedStatement statement = connection.change(sql)) {
            bind(statement, parameters);
            return connection.commit(statement);
        } catch (SQLException e) {
            throw SqlErrors.of(e, NAME, createTable(dialect, table));
        }
    }

    /** Strings are names. */
    private void bind(PreparedStatement statement, Object[] parameters) throws SQLException {
        for (int i = 0; i < parameters.length; i++) {
            if (parameters[i] instanceof String name) {
                dialect.setName(statement, i + 1, name);
            } else if (parameters[i] instanceof Long number) {
                statement.setLong(i + 1, number);
            } else if (parameters[i] instanceof Integer number) {
                statement.setInt(i + 1, number);
            } else {
                statement.setBytes(i + 1, (byte[]) parameters[i]);
            }
        }
    }

    @Override
    public boolean runsEarlierStatement() throws DatabaseException {
        try {
            return connection.runsEarlierStatement();
        } catch (SQLException e) {
            throw SqlErrors.of(e, NAME, createTable(dialect, table));
        }
    }

    @Override
    public boolean isUsable() {
        return connection.isUsable();
    }

    @Override
    public void abort() {
        connection.abort();
    }

    @Override
    public void close() {
        connection.close();
    }
}
