package dev.handover.archive.internal.database;

import dev.handover.archive.internal.database.ArchiveTable.Part;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds out whether this node can commit to the table, before it replaces a leader that cannot (L7). It inserts a row
 * of the largest size, so that a database which is slow for all nodes moves no leadership. One probe serves all groups.
 * Any thread.
 */
final class TableProbe {
    private static final Logger LOG = Loggers.of(TableProbe.class);

    /** Clearly less than the time after which a leader asks to be replaced. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(750);
    /** Time in which a leader stops asking, if the same stall has ended for both. */
    private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final Environment environment;
    private final ArchiveConnection connection;

    // Guarded by this.
    private long endedNanos;
    private boolean hasCommitted;
    private boolean isRunning;

    TableProbe(Environment environment, ArchiveConnection connection) {
        this.environment = environment;
        this.connection = connection;
        endedNanos = environment.nanoTime() - VALID_NANOS;
    }

    /**
     * Returns whether a probe has just succeeded, and otherwise begins one. Call it for each request of the leader.
     *
     * @param name of the row, which is deleted at once
     */
    synchronized boolean canStore(String name) {
        long nanos = environment.nanoTime();
        if (isRunning || !connection.isSteady()) {
            return false;
        } else if (nanos - endedNanos < VALID_NANOS) {
            return hasCommitted && nanos - endedNanos >= CONFIRM_NANOS;
        }
        isRunning = true;
        byte[] content = new byte[DatabaseArchiveStore.PART_BYTES];
        connection
                .submit(table -> table.insert(new Part(name, 0, 0, content.length, content)) && table.delete(name, 0))
                .whenComplete((stored, failure) -> ended(nanos, Boolean.TRUE.equals(stored), failure));
        return false;
    }

    private synchronized void ended(long begunNanos, boolean isStored, @Nullable Throwable failure) {
        LOG.debug("the probe of the archive's table was {}", isStored ? "stored" : "not stored", failure);
        isRunning = false;
        endedNanos = environment.nanoTime();
        hasCommitted = isStored && endedNanos - begunNanos < SLOW_NANOS;
    }
}
