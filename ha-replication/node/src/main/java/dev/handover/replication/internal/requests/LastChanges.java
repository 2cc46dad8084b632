package dev.handover.replication.internal.requests;

import dev.handover.replication.internal.OwnCopy;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntConsumer;

/**
 * The index of the last entry in this replica's log that may change a key, whether it is committed or not. Keys share
 * slots, so an index can be too high, but never too low. Written by the event loop, and read by any thread.
 */
final class LastChanges {
    private static final int SLOTS = 1 << 12;

    private final OwnCopy.Keys keys;
    private final IntConsumer changed = this::changedByLast;
    private final AtomicLongArray byKey = new AtomicLongArray(SLOTS);

    /** The last entry that may change every key. */
    private volatile long ofAllKeys;

    private volatile long last;

    /** @param lastIndex end of the log at the start, whose entries are not examined */
    LastChanges(OwnCopy.Keys keys, long lastIndex) {
        this.keys = keys;
        ofAllKeys = lastIndex;
        last = lastIndex;
    }

    private static int slot(int key) {
        return (key ^ key >>> 12 ^ key >>> 24) & (SLOTS - 1);
    }

    /** Returns the index up to which the log must be applied before the key is read. */
    long indexOf(int key) {
        return key < 0 ? last : Math.max(ofAllKeys, byKey.get(slot(key)));
    }

    /** Notes a change of the log. Call it before the change can be acknowledged. */
    void written(Effect.Write write) {
        if (write instanceof Effect.WriteEntries written) {
            for (LogEntry entry : written.entries()) {
                appended(entry);
            }
        } else if (write instanceof Effect.TruncateLog truncated) {
            endsAt(truncated.fromIndex() - 1);
        } else if (write instanceof Effect.InstallSnapshot installed) {
            ofAllKeys = installed.position().index();
            endsAt(installed.position().index());
        }
    }

    private void appended(LogEntry entry) {
        last = entry.index();
        if (entry.kind() == LogEntry.Kind.COMMAND) {
            keys.keysOf(entry.payloadArray(), entry.payloadOffset(), entry.payloadLength(), changed);
        }
    }

    private void changedByLast(int key) {
        if (key >= 0) {
            byKey.set(slot(key), last);
        } else {
            ofAllKeys = last;
        }
    }

    /** Lowers the indexes of entries that were removed, because the log might not reach them again for long. */
    private void endsAt(long index) {
        last = index;
        ofAllKeys = Math.min(ofAllKeys, index);
        for (int slot = 0; slot < SLOTS; slot++) {
            byKey.set(slot, Math.min(byKey.get(slot), index));
        }
    }
}
