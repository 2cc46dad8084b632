package dev.handover.testkit.internal.database;

import dev.handover.archive.ArchiveStore.Item;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The statements of the archive in a {@link SimulatedDatabase}. The stamp of a row is its upload. Its version is the
 * length of the object in a first part, and the negative number of any other part.
 */
final class SimulatedArchiveTable implements ArchiveTable {
    private final SimulatedDatabase database;
    private final SimulatedDatabase.Session session;
    private final String cluster;

    SimulatedArchiveTable(SimulatedDatabase database, SimulatedDatabase.Session session, String cluster) {
        this.database = database;
        this.session = session;
        this.cluster = cluster;
    }

    private <T> T execute(Function<SortedMap<String, Row>, T> statement) throws DatabaseException {
        return session.execute(NAME, () -> statement.apply(database.table(NAME, cluster)));
    }

    private Row rowOf(Part part) {
        int version = part.part() == 0 ? Math.toIntExact(part.bytes()) : -part.part();
        return new Row(part.name(), version, part.upload(), database.nowMillis(), false, part.content());
    }

    private static Part partOf(Row row) {
        return new Part(
                row.name(),
                row.stamp(),
                Math.max(0, -row.version()),
                Math.max(0, row.version()),
                Objects.requireNonNull(row.content()));
    }

    @Override
    public void create() throws DatabaseException {
        session.execute(() -> {
            database.createTable(NAME);
            return true;
        });
    }

    @Override
    public boolean insert(Part part) throws DatabaseException {
        database.checkObject(part.name());
        send(part);
        return execute(rows -> rows.putIfAbsent(part.name(), rowOf(part)) == null);
    }

    @Override
    public void store(Collection<Part> parts) throws DatabaseException {
        parts.forEach(this::send);
        execute(rows -> {
            parts.forEach(part -> rows.putIfAbsent(part.name(), rowOf(part)));
            return true;
        });
    }

    private void send(Part part) {
        session.transfer(part.content().length);
        database.archivedBytes += part.content().length;
    }

    @Override
    public @Nullable Part select(String name) throws DatabaseException {
        Part found = execute(rows -> Optional.ofNullable(rows.get(name)))
                .map(SimulatedArchiveTable::partOf)
                .orElse(null);
        session.transfer(found == null ? 0 : found.content().length);
        return found;
    }

    @Override
    public List<Item> list(String from, String before, int limit) throws DatabaseException {
        return range(from, before, limit).stream()
                .map(part -> new Item(part.name(), part.bytes()))
                .toList();
    }

    @Override
    public List<Part> selectAll(String from, String before, int limit) throws DatabaseException {
        List<Part> found = range(from, before, limit);
        session.transfer(found.stream().mapToLong(part -> part.content().length).sum());
        return found;
    }

    private List<Part> range(String from, String before, int limit) throws DatabaseException {
        return execute(rows -> rows.tailMap(from).values().stream()
                .takeWhile(row -> row.name().compareTo(before) < 0)
                .limit(limit)
                .map(SimulatedArchiveTable::partOf)
                .toList());
    }

    @Override
    public boolean publish(String name, int laterParts, String newName, long bytes) throws DatabaseException {
        database.checkLargeObject();
        return execute(rows -> {
            Row first = rows.get(name);
            if (first == null
                    || rows.containsKey(newName)
                    || rows.subMap(name, name + Character.MAX_VALUE).size() != 1 + laterParts) {
                return false;
            }
            rows.remove(name);
            rows.put(
                    newName,
                    new Row(
                            newName,
                            Math.toIntExact(bytes),
                            first.stamp(),
                            first.writtenMillis(),
                            false,
                            first.content()));
            return true;
        });
    }

    @Override
    public boolean delete(String name, long upload) throws DatabaseException {
        return execute(rows -> {
            Row row = rows.get(name);
            return row != null && row.stamp() == upload && rows.remove(name, row);
        });
    }

    @Override
    public void deleteAll(String first, String last) throws DatabaseException {
        execute(rows -> rows.tailMap(first).keySet().removeIf(name -> name.compareTo(last) <= 0));
    }

    @Override
    public List<Leftover> leftovers(String before, long ageMillis) throws DatabaseException {
        return execute(rows -> {
            SortedMap<Long, List<Row>> uploads = new TreeMap<>();
            rows.values().stream().filter(row -> row.stamp() != 0).forEach(row -> uploads.computeIfAbsent(
                            row.stamp(), any -> new ArrayList<>())
                    .add(row));
            return uploads.values().stream()
                    .filter(parts -> parts.stream()
                            .allMatch(row -> row.name().compareTo(before) >= 0
                                    && row.writtenMillis() <= database.nowMillis() - ageMillis))
                    .map(parts -> new Leftover(
                            parts.get(0).stamp(),
                            partOf(parts.get(0)).part() == 0,
                            partOf(parts.get(parts.size() - 1)).part()))
                    .toList();
        });
    }

    @Override
    public boolean runsEarlierStatement() throws DatabaseException {
        return session.execute(() -> session.isHeldUp(NAME));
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
}
