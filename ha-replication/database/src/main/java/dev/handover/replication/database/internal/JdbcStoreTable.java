package dev.handover.replication.database.internal;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The statements of the store in SQL. */
public final class JdbcStoreTable implements StoreTable {
    private static final Duration STATEMENT_LIMIT = Duration.ofSeconds(3);
    /** Long, because a connection that outlasts a frozen server need not be replaced from an exhausted pool. */
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(30);

    private static final int ROWS_PER_STATEMENT = 32;

    /** A statement with its parameters. Strings are names. */
    private static final class Sql {
        private final StringBuilder text = new StringBuilder();
        private final List<@Nullable Object> parameters = new ArrayList<>();

        Sql add(String part) {
            text.append(part);
            return this;
        }

        /** Adds a part that has one parameter. */
        Sql add(String part, @Nullable Object parameter) {
            parameters.add(parameter);
            return add(part);
        }

        Sql add(RowSelection rows) {
            add("(1 = 0");
            for (String prefix : rows.prefixes()) {
                add(" OR name LIKE '").add(prefix).add("%'"); // a constant of the library
            }
            String before = " OR name IN (?";
            for (String name : rows.names()) {
                add(before, name);
                before = ", ?";
            }
            return add(rows.names().isEmpty() ? ")" : "))");
        }

        void bind(PreparedStatement statement, Dialect dialect) throws SQLException {
            int index = 0;
            for (Object parameter : parameters) {
                index++;
                if (parameter instanceof String name) {
                    dialect.setName(statement, index, name);
                } else if (parameter instanceof Long number) {
                    statement.setLong(index, number);
                } else if (parameter instanceof Integer number) {
                    statement.setInt(index, number);
                } else {
                    statement.setBytes(index, (byte[]) parameter);
                }
            }
        }
    }

    private final JdbcConnection connection;
    private final Dialect dialect;
    private final String cluster;
    private final TableLocation location;
    /** The name with its schema. */
    private final String table;

    private JdbcStoreTable(JdbcConnection connection, String cluster, TableLocation location) {
        this.location = location;
        table = location.schemas().storeTable();
        this.connection = connection;
        this.cluster = cluster;
        dialect = connection.dialect();
    }

    /** Returns the source of connections for a data source, which is itself one in a simulation. */
    public static Source source(JdbcSource source) {
        return source.dataSource() instanceof Source simulated
                ? simulated
                : cluster -> new JdbcStoreTable(
                        source.borrow(cluster, NAME, STATEMENT_LIMIT, SILENCE_LIMIT), cluster, source.location());
    }

    /** Returns the statement that creates the table. */
    public static String createTable(Dialect dialect, String table) {
        return "CREATE TABLE IF NOT EXISTS " + table + " (\n"
                + "    cluster_name " + dialect.nameType(256) + " NOT NULL,\n"
                + "    name " + dialect.nameType(256) + " NOT NULL,\n"
                + "    version INTEGER NOT NULL,\n"
                + "    stamp BIGINT NOT NULL,\n"
                + "    written_millis BIGINT NOT NULL,\n"
                + "    content " + dialect.bytesType() + ",\n"
                + "    PRIMARY KEY (cluster_name, name)\n"
                + ")" + dialect.tableOptions();
    }

    @Override
    public String host() {
        return connection.host();
    }

    @Override
    public DatabaseIdentity identity() throws DatabaseException {
        try {
            return DatabaseIdentity.of(connection, location.schemas());
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public void create() throws DatabaseException {
        connection.createTable(NAME, table, name -> createTable(dialect, name));
        if (dialect == Dialect.POSTGRESQL) {
            try (PreparedStatement statement = connection.query(EarlierTables.mark(table))) {
                statement.execute();
            } catch (SQLException e) {
                throw failure(e);
            }
        }
    }

    @Override
    public Snapshot select(RowSelection rows, RowSelection withContent) throws DatabaseException {
        Sql sql = new Sql()
                .add("SELECT now_millis, refuses, name, version, stamp, written_millis,")
                .add(" CASE WHEN content IS NULL THEN 1 ELSE 0 END, CASE WHEN ")
                .add(withContent)
                .add(" THEN content END FROM (SELECT ")
                .add(dialect.nowMillis())
                .add(" AS now_millis, CASE WHEN ")
                .add(dialect.isReadOnly())
                .add(" THEN 1 ELSE 0 END AS refuses") // the join returns these even if there is no row
                .add(dialect == Dialect.POSTGRESQL ? " OFFSET 0" : "") // computes them once instead of for each row
                .add(") here LEFT JOIN " + table + " ON cluster_name = ? AND ", cluster)
                .add(rows);
        try (PreparedStatement statement = connection.query(sql.text.toString())) {
            sql.bind(statement, dialect);
            try (ResultSet found = connection.rows(statement)) {
                return snapshot(found);
            }
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private Snapshot snapshot(ResultSet found) throws SQLException, DatabaseException {
        SortedMap<String, Row> rows = new TreeMap<>();
        long nowMillis = 0;
        while (found.next()) {
            nowMillis = found.getLong(1);
            if (found.getInt(2) != 0) {
                throw SqlErrors.readOnly();
            }
            String name = dialect.getName(found, 3);
            if (name != null) {
                boolean deleted = found.getInt(7) != 0;
                rows.put(
                        name,
                        new Row(name, found.getInt(4), found.getLong(5), found.getLong(6), deleted, found.getBytes(8)));
            }
        }
        return new Snapshot(nowMillis, rows);
    }

    @Override
    public int insert(List<Write> writes) throws DatabaseException {
        claim();
        return insertRows(writes);
    }

    private void claim() throws DatabaseException {
        if (location.needsClaim()) {
            insertRows(List.of(new Write(TableLocation.CLAIM, -1, 0, 1, new byte[1])));
            try {
                location.claimed(connection, cluster);
            } catch (SQLException e) {
                throw failure(e);
            }
        }
    }

    @Override
    public boolean put(Row row, @Nullable Row base) throws DatabaseException {
        if (base == null) {
            claim();
            return insertRows(
                            List.of(new Write(row.name(), row.version() - 1, 0, row.stamp(), row.content())),
                            Long.toString(row.writtenMillis()))
                    == 1;
        }
        Sql sql = new Sql()
                .add("UPDATE " + table + " SET version = ?", row.version())
                .add(", stamp = ?", row.stamp())
                .add(", written_millis = ?", row.writtenMillis())
                .add(", content = ?", row.content());
        where(sql).add("name = ?", row.name()).add(" AND version = ?", base.version());
        return change(sql.add(" AND stamp = ?", base.stamp())) == 1;
    }

    private int insertRows(List<Write> writes) throws DatabaseException {
        return insertRows(writes, dialect.nowMillis());
    }

    private int insertRows(List<Write> writes, String writtenMillis) throws DatabaseException {
        Sql sql = new Sql()
                .add("INSERT INTO " + table + " (cluster_name, name, version, stamp, written_millis, content) ")
                .add(dialect == Dialect.POSTGRESQL ? "SELECT * FROM (VALUES " : "VALUES ");
        String before = "(?";
        for (Write write : writes) {
            sql.add(before, cluster)
                    .add(", ?", write.name())
                    .add(", " + (write.baseVersion() + 1) + ", ?, ", write.stamp());
            sql.add(writtenMillis).add(", ?)", write.content());
            before = ", (?";
        }
        if (dialect == Dialect.POSTGRESQL) {
            sql.add(") added WHERE ").add(dialect.writeSettings()).add(" ON CONFLICT (cluster_name, name) DO NOTHING");
        }
        return change(sql);
    }

    @Override
    public int update(List<Write> writes) throws DatabaseException {
        boolean casts = dialect == Dialect.H2; // it does not infer the types of parameters here
        Sql sql = raiseVersion().add(", stamp = CASE");
        for (Write write : writes) {
            sql.add(" WHEN name = ?", write.name()).add(casts ? " THEN CAST(? AS BIGINT)" : " THEN ?", write.stamp());
        }
        sql.add(" END, content = CASE");
        for (Write write : writes) {
            sql.add(" WHEN name = ?", write.name())
                    .add(casts ? " THEN CAST(? AS VARBINARY)" : " THEN ?", write.content());
        }
        where(sql.add(" END")).add("(1 = 0");
        for (Write write : writes) {
            sql.add(" OR (name = ?", write.name())
                    .add(" AND version = ?", write.baseVersion())
                    .add(" AND stamp = ?)", write.baseStamp());
        }
        return change(sql.add(")"));
    }

    @Override
    public boolean writeAll(List<Write> writes) throws DatabaseException {
        claim();
        boolean isComplete = false;
        try {
            connection.beginTransaction();
            try {
                isComplete = writeEach(writes);
            } finally {
                connection.endTransaction(isComplete);
            }
        } catch (SQLException e) {
            throw failure(e);
        }
        return isComplete && confirm(writes.get(0).name()); // only a single statement checks the standbys
    }

    private boolean writeEach(List<Write> writes) throws DatabaseException {
        for (int from = 0; from < writes.size(); from += ROWS_PER_STATEMENT) {
            Map<Boolean, List<Write>> byInsertion =
                    writes.subList(from, Math.min(writes.size(), from + ROWS_PER_STATEMENT)).stream()
                            .collect(Collectors.partitioningBy(write -> write.baseVersion() < 0));
            List<Write> added = byInsertion.getOrDefault(true, List.of());
            List<Write> changed = byInsertion.getOrDefault(false, List.of());
            if ((!added.isEmpty() && insertRows(added) != added.size())
                    || (!changed.isEmpty() && update(changed) != changed.size())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean renew(String name, long stamp, int leastVersion) throws DatabaseException {
        Sql sql = where(raiseVersion()).add("name = ?", name).add(" AND stamp = ?", stamp);
        return change(sql.add(" AND version >= ?", leastVersion)) == 1;
    }

    @Override
    public boolean confirm(String name) throws DatabaseException {
        Sql sql = new Sql().add("UPDATE " + table + " SET written_millis = written_millis + 1");
        return change(where(sql).add("name = ?", name)) == 1;
    }

    @Override
    public boolean remove(String name, long stamp, int maxVersion) throws DatabaseException {
        Sql sql = delete().add("name = ?", name).add(" AND stamp = ?", stamp);
        return change(sql.add(" AND version <= ?", maxVersion)) == 1;
    }

    @Override
    public int purge(String prefix, long ageMillis) throws DatabaseException {
        return change(delete().add(new RowSelection(List.of(prefix), new TreeSet<>()))
                .add(" AND content IS NULL AND written_millis <= ")
                .add(dialect.nowMillis())
                .add(" - ?", ageMillis));
    }

    private Sql raiseVersion() {
        return new Sql()
                .add("UPDATE " + table + " SET version = version + 1, written_millis = ")
                .add(dialect.nowMillis());
    }

    private Sql delete() {
        return where(new Sql().add("DELETE FROM " + table));
    }

    private Sql where(Sql sql) {
        return sql.add(" WHERE ").add(dialect.writeSettings()).add(" AND cluster_name = ? AND ", cluster);
    }

    /** Returns the number of changed rows. */
    private int change(Sql sql) throws DatabaseException {
        try (PreparedStatement statement = connection.change(sql.text.toString())) {
            sql.bind(statement, dialect);
            return connection.commit(statement);
        } catch (SQLException e) {
            DatabaseException failure = failure(e);
            if (failure.kind() == DatabaseException.Kind.CONFLICT) {
                return 0;
            }
            throw failure;
        }
    }

    private DatabaseException failure(SQLException error) {
        return SqlErrors.of(error, NAME, createTable(dialect, table));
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
