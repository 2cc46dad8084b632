package dev.handover.archive.internal.database;

import dev.handover.archive.internal.database.ArchiveConnection.Call;
import dev.handover.archive.internal.database.ArchiveConnection.Request;
import dev.handover.archive.internal.database.ArchiveTable.Part;
import dev.handover.internal.Environment;
import dev.handover.replication.database.internal.DatabaseException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The rows that wait to be written through. They share one {@code INSERT}, so one commit serves all groups of a node.
 * Any thread.
 */
final class WaitingRows {
    /** Leaves room for small rows beside one of the largest size. */
    private static final int SHARED_BYTES = DatabaseArchiveStore.PART_BYTES + (64 << 10);

    private static final int SHARED_ROWS = 100;

    private static final class Insertion implements Call<Boolean> {
        final Map<String, Part> rows = new LinkedHashMap<>();
        final CompletableFuture<Boolean> result;
        int bytes;

        Insertion(CompletableFuture<Boolean> result) {
            this.result = result;
        }

        @Override
        public Boolean run(ArchiveTable table) throws DatabaseException {
            table.store(rows.values());
            return true;
        }
    }

    private final Environment environment;
    private final Deque<Insertion> insertions = new ArrayDeque<>();

    WaitingRows(Environment environment) {
        this.environment = environment;
    }

    /** Adds a row to the first statement with room for it. */
    synchronized CompletableFuture<Boolean> add(Part row) {
        Insertion shared = withRoomFor(row.content().length);
        shared.rows.put(row.name(), row);
        shared.bytes += row.content().length;
        // A caller that adds a stage to a common future could run those of other groups, under its own lock.
        return shared.result.copy();
    }

    private Insertion withRoomFor(int bytes) {
        for (Insertion waiting : insertions) {
            if (waiting.rows.size() < SHARED_ROWS && waiting.bytes + bytes <= SHARED_BYTES) {
                return waiting;
            }
        }
        insertions.add(new Insertion(environment.newFuture()));
        return insertions.getLast();
    }

    /** Removes the oldest statement; null if none waits. */
    synchronized @Nullable Request<?> poll() {
        Insertion next = insertions.poll();
        return next == null ? null : new Request<>(next, next.result);
    }
}
