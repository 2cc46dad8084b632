package dev.handover.disposable;

import dev.handover.archive.ArchiveStore;
import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.archive.internal.database.DatabaseArchiveStore;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import java.util.List;
import java.util.SortedMap;

/** The rows of the shared state in the archive's table, as an administrator of the database can change them. */
record TableRows(Pods pods) {
    static final String BATCHES = "~w/state/\\p{XDigit}+\\.\\p{XDigit}{16}\\..*";
    static final String MARKS = "~w/state/\\p{XDigit}+\\.[mn]\\..*";
    static final String CHUNKS = "state/.*/log/.*";
    static final String SNAPSHOTS = "state/.*/snapshot/.*";

    SortedMap<String, Row> all() {
        try {
            return pods.database.table(ArchiveTable.NAME, "shop");
        } catch (DatabaseException e) {
            throw new AssertionError(e);
        }
    }

    List<String> names(String pattern) {
        return all().keySet().stream().filter(name -> name.matches(pattern)).toList();
    }

    String last(String pattern) {
        return names(pattern).get(names(pattern).size() - 1);
    }

    /** Changes one byte, in the header or near the end. */
    void damage(String name, boolean inHeader) {
        Row row = all().get(name);
        byte[] content = row.content().clone();
        content[inHeader ? 20 : content.length - 14] ^= 1;
        all().put(name, row.with(content));
    }

    /** Opens the table as a tool does. */
    ArchiveStore open() {
        return new DatabaseArchiveStore(pods.database.dataSource(pods.simulator.world()), "shop");
    }
}
