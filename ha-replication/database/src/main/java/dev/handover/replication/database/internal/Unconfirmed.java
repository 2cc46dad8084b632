package dev.handover.replication.database.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rows for which a write of this process has failed. Such a write can become visible although no standby has it: if
 * the server shows commits before they are acknowledged, if its wait was cancelled, or after its restart. So the row is
 * {@linkplain StoreTable#confirm confirmed} before its next version is used. Used on the store's thread.
 */
final class Unconfirmed {
    private static final int MAX_ROWS = 20_000;

    /** The versions on which the writes were based, the oldest write first. */
    private final Map<String, Integer> bases = new LinkedHashMap<>();

    void failed(StoreTable.Write write) {
        bases.remove(write.name());
        bases.put(write.name(), write.baseVersion());
        if (bases.size() > MAX_ROWS) {
            bases.remove(bases.keySet().iterator().next());
        }
    }

    /** Returns a call that runs the query, and confirms the rows that have changed on the same connection. */
    KeptConnection.Call<StoreTable.Snapshot> select(RowSelection rows, RowSelection withContent) {
        SortedMap<String, Integer> doubtful = new TreeMap<>(bases);
        return table -> {
            StoreTable.Snapshot found = table.select(rows, withContent);
            for (Map.Entry<String, Integer> base : doubtful.entrySet()) {
                if (hasChanged(base, found)) {
                    if (!table.confirm(base.getKey())) {
                        throw new DatabaseException(
                                DatabaseException.Kind.CONFLICT,
                                "row '" + base.getKey() + "' was changed while an earlier change was confirmed");
                    }
                    break; // this commit follows all that the query has seen
                }
            }
            return found;
        };
    }

    /** Takes the result of a call from {@link #select}. */
    void answered(StoreTable.Snapshot found) {
        bases.entrySet().removeIf(base -> hasChanged(base, found));
    }

    private static boolean hasChanged(Map.Entry<String, Integer> base, StoreTable.Snapshot found) {
        Row row = found.rows().get(base.getKey());
        return row != null && row.version() != base.getValue();
    }
}
