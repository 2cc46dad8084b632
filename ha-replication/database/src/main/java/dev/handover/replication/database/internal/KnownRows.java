package dev.handover.replication.database.internal;

import dev.handover.replication.register.internal.GroupRecord;
import dev.handover.replication.register.internal.RegisterRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rows as this process has last seen them. They save reads before changes and the transfer of unchanged content,
 * and show when the database has lost changes. Used on the store's thread.
 */
final class KnownRows {
    /** The beginning of the names of the nodes' rows. */
    static final String MEMBERS = "m/";

    /** Larger content is kept only while it is watched. */
    private static final int SMALL_BYTES = 16 * 1024;

    /**
     * A row.
     *
     * @param seenNanos when the statement began that has last returned or written it
     * @param ownNanos when this process has last begun a successful change of it; 0 if it is another's value
     */
    private record Known(Row row, long seenNanos, long ownNanos) {}

    private final Predicate<String> isWatched;
    private final NavigableMap<String, Known> rows = new TreeMap<>();

    KnownRows(Predicate<String> isWatched) {
        this.isWatched = isWatched;
    }

    /** Returns the last known row; null if there was none. */
    @Nullable
    Row get(String name) {
        Known known = rows.get(name);
        return known == null ? null : known.row;
    }

    /** Returns the last known rows with this prefix, sorted by name. */
    List<Row> withPrefix(String prefix) {
        return range(prefix).values().stream().map(Known::row).toList();
    }

    private SortedMap<String, Known> range(String prefix) {
        return rows.subMap(prefix, prefix + Character.MAX_VALUE);
    }

    /** Returns whether a row is known that is never removed, or one of this process. */
    boolean expectsTable() {
        return !range(GroupRecord.prefix()).isEmpty() || rows.values().stream().anyMatch(known -> known.ownNanos != 0);
    }

    /** Forgets everything, because the database has lost changes. */
    void clear() {
        rows.clear();
    }

    /** Notes that this process is about to remove its row, so that its absence is no loss. */
    void disown(String name) {
        rows.computeIfPresent(name, (any, known) -> new Known(known.row, known.seenNanos, 0));
    }

    /** Forgets a row that this process has removed. */
    void remove(String name) {
        rows.remove(name);
    }

    /** Notes a row that this process has written with a statement that began at this time. */
    void written(Row row, long begunNanos) {
        rows.put(row.name(), new Known(kept(row), begunNanos, begunNanos));
    }

    private Row kept(Row row) {
        byte[] content = row.content();
        boolean keeps = content == null
                || content.length <= SMALL_BYTES
                || row.name().startsWith(MEMBERS)
                || isWatched.test(row.name());
        return keeps ? row : row.with(null);
    }

    /** Returns a description of a change that the database has lost according to this result; null if there is none. */
    @Nullable
    String loss(RowSelection selected, StoreTable.Snapshot found, long nowNanos) {
        List<Known> expected = new ArrayList<>();
        selected.prefixes().forEach(prefix -> expected.addAll(range(prefix).values()));
        selected.names().stream().map(rows::get).filter(Objects::nonNull).forEach(expected::add);
        for (Known known : expected) {
            Row before = known.row;
            Row now = found.rows().get(before.name());
            if (now == null ? mustExist(known, nowNanos) : isOlder(now, known, nowNanos)) {
                return "row '" + before.name() + "' of the table " + StoreTable.NAME + " had version "
                        + before.version() + ", and now "
                        + (now == null
                                ? "is missing"
                                : now.version() == before.version()
                                        ? "has other content with this version"
                                        : "has version " + now.version());
            }
        }
        return null;
    }

    private boolean isOlder(Row now, Known known, long nowNanos) {
        Row before = known.row;
        if (now.stamp() == before.stamp()) {
            return now.version() < before.version();
        }
        // A row that was removed and inserted again begins at version 0, but was written later.
        return now.version() <= before.version()
                && (mustExist(known, nowNanos) || now.writtenMillis() < before.writtenMillis() - Timing.EXPIRY_MILLIS);
    }

    /** Returns whether no node can have removed this row since it was seen. */
    private boolean mustExist(Known known, long nowNanos) {
        String name = known.row.name();
        if (name.startsWith(MEMBERS)) {
            return known.ownNanos != 0 && nowNanos - known.ownNanos < Timing.RETAINED_NANOS;
        }
        if (name.startsWith(RegisterRecords.PREFIX)) {
            return !known.row.deleted() && nowNanos - known.seenNanos < Timing.RETAINED_NANOS;
        }
        return true;
    }

    /** Takes the result of a query, and adds the known content to its rows where that is still the same. */
    void merge(RowSelection selected, StoreTable.Snapshot found, long begunNanos) {
        SortedMap<String, Row> present = found.rows();
        selected.prefixes().forEach(prefix -> range(prefix).keySet().retainAll(present.keySet()));
        selected.names().stream().filter(name -> !present.containsKey(name)).forEach(rows::remove);
        for (Map.Entry<String, Row> entry : present.entrySet()) {
            Row row = entry.getValue();
            Known before = rows.get(row.name());
            long ownNanos = 0;
            if (before != null && before.row.stamp() == row.stamp()) {
                ownNanos = before.ownNanos;
                row = row.isComplete() ? row : row.with(before.row.content());
                entry.setValue(row);
            }
            rows.put(row.name(), new Known(kept(row), begunNanos, ownNanos));
        }
    }

    /** Forgets the records that have not been used for long. */
    void prune(long nowNanos) {
        range(RegisterRecords.PREFIX).values().removeIf(known -> nowNanos - known.seenNanos > Timing.RETAINED_NANOS);
    }
}
