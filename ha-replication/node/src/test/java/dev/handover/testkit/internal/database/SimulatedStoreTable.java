package dev.handover.testkit.internal.database;

import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import dev.handover.replication.database.internal.RowSelection;
import dev.handover.replication.database.internal.StoreTable;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The statements of the configuration store in a {@link SimulatedDatabase}. */
final class SimulatedStoreTable implements StoreTable {
    private final SimulatedDatabase database;
    private final SimulatedDatabase.Session session;
    private final String cluster;

    SimulatedStoreTable(SimulatedDatabase database, SimulatedDatabase.Session session, String cluster) {
        this.database = database;
        this.session = session;
        this.cluster = cluster;
    }

    private <T> T execute(Function<SortedMap<String, Row>, T> statement) throws DatabaseException {
        return session.execute(NAME, () -> statement.apply(database.table(NAME, cluster)));
    }

    @Override
    public String host() {
        return SimulatedDatabase.HOST;
    }

    @Override
    public void create() throws DatabaseException {
        session.execute(() -> {
            database.createTable(NAME);
            return true;
        });
    }

    @Override
    public Snapshot select(RowSelection selected, RowSelection withContent) throws DatabaseException {
        return execute(rows -> {
            SortedMap<String, Row> found = new TreeMap<>();
            selected.prefixes().forEach(prefix -> found.putAll(range(rows, prefix)));
            selected.names().forEach(name -> found.computeIfAbsent(name, rows::get));
            found.replaceAll((name, row) -> {
                byte[] content = row.content();
                if (content == null || !withContent.contains(name)) {
                    return row.with(null);
                }
                database.returned(content.length);
                return row.with(content.clone());
            });
            return new Snapshot(database.nowMillis(), found);
        });
    }

    private static SortedMap<String, Row> range(SortedMap<String, Row> rows, String prefix) {
        return rows.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    private Row row(String name, int version, long stamp, byte @Nullable [] content) {
        return new Row(name, version, stamp, database.nowMillis(), content == null, content);
    }

    @Override
    public int insert(List<Write> writes) throws DatabaseException {
        return execute(rows -> {
            int before = rows.size();
            writes.forEach(
                    write -> rows.putIfAbsent(write.name(), row(write.name(), 0, write.stamp(), write.content())));
            return rows.size() - before;
        });
    }

    @Override
    public int update(List<Write> writes) throws DatabaseException {
        return execute(rows -> {
            int count = 0;
            for (Write write : writes) {
                Row base = rows.get(write.name());
                if (base != null && base.version() == write.baseVersion() && base.stamp() == write.baseStamp()) {
                    rows.put(write.name(), row(write.name(), base.version() + 1, write.stamp(), write.content()));
                    count++;
                }
            }
            return count;
        });
    }

    @Override
    public boolean writeAll(List<Write> writes) throws DatabaseException {
        return execute(rows -> {
            for (Write write : writes) {
                Row base = rows.get(write.name());
                if (base == null
                        ? write.baseVersion() >= 0
                        : base.version() != write.baseVersion() || base.stamp() != write.baseStamp()) {
                    return false;
                }
            }
            writes.forEach(write ->
                    rows.put(write.name(), row(write.name(), write.baseVersion() + 1, write.stamp(), write.content())));
            return true;
        });
    }

    @Override
    public boolean renew(String name, long stamp, int leastVersion) throws DatabaseException {
        return execute(rows -> {
            Row base = rows.get(name);
            if (base == null || base.stamp() != stamp || base.version() < leastVersion) {
                return false;
            }
            rows.put(name, row(name, base.version() + 1, stamp, base.content()));
            return true;
        });
    }

    @Override
    public boolean remove(String name, long stamp, int maxVersion) throws DatabaseException {
        return execute(rows -> {
            Row base = rows.get(name);
            return base != null && base.stamp() == stamp && base.version() <= maxVersion && rows.remove(name, base);
        });
    }

    @Override
    public int purge(String prefix, long ageMillis) throws DatabaseException {
        return execute(rows -> {
            int before = rows.size();
            range(rows, prefix)
                    .values()
                    .removeIf(row -> row.deleted() && row.writtenMillis() <= database.nowMillis() - ageMillis);
            return before - rows.size();
        });
    }

    @Override
    public boolean isUsable() {
        return session.isUsable();
    }

    @Override
    public void abort() {
        session.close();
    }

    @Override
    public void close() {
        session.close();
    }

    @Override
    public boolean put(Row row, @Nullable Row base) throws DatabaseException {
        return execute(rows -> {
            Row now = rows.get(row.name());
            boolean fits = base == null
                    ? now == null
                    : now != null && now.version() == base.version() && now.stamp() == base.stamp();
            if (fits) {
                rows.put(row.name(), row);
            }
            return fits;
        });
    }
}
