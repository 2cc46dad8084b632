package dev.handover.replication.database.internal;

import dev.handover.replication.register.internal.RegisterRecords;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Lets records survive a database that goes back. A node remembers the newest value of each record that it has used.
 * After a rollback, it writes that row back, with its version and stamp, before it uses the record again. A value that
 * was written after the rollback stays, and gets a higher version. So no caller sees a version decrease. Used on the
 * store's thread.
 */
final class RecordRepair {
    /** Beyond this, the records that were used longest ago are forgotten. */
    private static final long MAX_BYTES = 8 << 20;

    private static final long ROW_BYTES = 256;

    /** @param currentMillis a time of the database at which this was the record's value */
    private record Remembered(Row row, long currentMillis) {
        long bytes() {
            return ROW_BYTES + Objects.requireNonNull(row.content()).length;
        }
    }

    private final Map<String, Remembered> remembered = new LinkedHashMap<>();
    private final SortedMap<String, Remembered> doubted = new TreeMap<>();
    private long bytes;

    /** Takes the result of a query. */
    void read(RowSelection selected, StoreTable.Snapshot found) {
        remembered.keySet().stream()
                .filter(name -> selected.contains(name) && !found.rows().containsKey(name))
                .toList()
                .forEach(this::forget);
        found.rows().values().forEach(row -> seen(row, found.nowMillis()));
    }

    /** Takes a row that was read or written at this time of the database. */
    void seen(Row row, long nowMillis) {
        if (!row.name().startsWith(RegisterRecords.PREFIX) || !row.isComplete() || isDoubted(row.name())) {
            return;
        }
        forget(row.name());
        if (!row.deleted()) {
            remember(new Remembered(row, nowMillis));
        }
    }

    private void remember(Remembered value) {
        remembered.put(value.row.name(), value);
        bytes += value.bytes();
        while (bytes > MAX_BYTES) {
            forget(remembered.keySet().iterator().next());
        }
    }

    private void forget(String name) {
        Remembered before = remembered.remove(name);
        bytes -= before == null ? 0 : before.bytes();
    }

    /** Doubts all records, because the database has lost changes. */
    void rolledBack() {
        doubted.putAll(remembered);
        remembered.clear();
        bytes = 0;
    }

    /** Returns whether requests and listeners of this row have to wait. */
    boolean isDoubted(String name) {
        return doubted.containsKey(name);
    }

    /** Returns the record to repair next; null if there is none. */
    @Nullable
    String next() {
        return doubted.isEmpty() ? null : doubted.firstKey();
    }

    /** Returns the statements that repair a doubted record. They return false if another node was in the way. */
    KeptConnection.Call<Boolean> statements(String name, long newStamp) {
        Remembered own = Objects.requireNonNull(doubted.get(name));
        RowSelection only = new RowSelection(List.of(), new TreeSet<>(List.of(name)));
        return table -> {
            Row found = table.select(only, only).rows().get(name);
            if (found != null && (found.stamp() == own.row.stamp() || found.version() > own.row.version())) {
                return true;
            } else if (found == null
                    || found.version() < own.row.version() && found.writtenMillis() <= own.currentMillis) {
                return table.put(own.row, found);
            }
            return table.put(
                    new Row(
                            name,
                            own.row.version() + 1,
                            newStamp,
                            found.writtenMillis(),
                            found.deleted(),
                            found.content()),
                    found);
        };
    }

    /** Notes that the database has this node's value of the record, or a later one. */
    void repaired(String name) {
        remember(Objects.requireNonNull(doubted.remove(name)));
    }
}
