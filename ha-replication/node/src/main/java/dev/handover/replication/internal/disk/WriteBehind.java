package dev.handover.replication.internal.disk;

import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.List;

/**
 * Lets a disposable replica acknowledge entries from memory. Its files do not outlive the process, so they are only
 * where entries go that the core no longer keeps. The disk thread writes them later, many at a time, and before it
 * reads the log. A log that has failed to write them is never opened again.
 *
 * <p>The core waits for the disk as usual for all other writes, and while too much is unwritten. A disk that stands
 * still is therefore noticed (R7). Belongs to the event loop.
 */
public final class WriteBehind {
    private final DiskWriter disk;
    private final LogWrites log;
    /** The last write that is no append. Writes complete in order, so no later one counts before it. */
    private long awaitedWriteId;

    private long completedWriteId;

    public WriteBehind(DiskWriter disk, LogWrites log) {
        this.disk = disk;
        this.log = log;
    }

    /** Passes writes and reads to the disk thread. The list must be modifiable. */
    public void submit(List<Effect> operations) {
        long bytes = 0;
        long lastWriteId = 0;
        boolean awaited = log.reportedWriteId < awaitedWriteId;
        for (int i = 0; i < operations.size(); i++) {
            Effect operation = operations.get(i);
            if (operation instanceof Effect.WriteEntries write) {
                boolean sharesMemory = false;
                for (LogEntry entry : write.entries()) {
                    bytes += entry.size();
                    sharesMemory |= entry.memory() != null;
                }
                if (sharesMemory) { // it is reused as soon as the core has finished with the entries
                    operations.set(i, withOwnPayloads(write));
                }
                lastWriteId = write.writeId();
            } else {
                awaited = true;
                awaitedWriteId = operation instanceof Effect.Write write ? write.writeId() : awaitedWriteId;
            }
        }
        if (!awaited && disk.submitForLater(log, operations, bytes)) {
            completedWriteId = lastWriteId;
        } else {
            disk.submit(log, operations);
        }
    }

    private static Effect withOwnPayloads(Effect.WriteEntries write) {
        return new Effect.WriteEntries(
                write.writeId(),
                write.entries().stream().map(LogEntry::withOwnPayload).toList());
    }

    /** Returns the last write that counts as complete, once; otherwise 0. */
    public long takeCompleted() {
        long writeId = completedWriteId;
        completedWriteId = 0;
        return writeId;
    }
}
