package dev.handover.replication.internal.disk;

import dev.handover.replication.storage.internal.LogStore;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Keeps log entries that their replica no longer needs until the archive and the other site have them, for times when
 * these are not available. All logs of a node share one limit in bytes, and nothing is kept while disk space is short.
 * Belongs to the disk thread.
 */
final class ArchiveBacklog {
    /** Most that is released at a time. Deleting gigabytes at once stops the syncs for seconds. */
    static final long STEP_BYTES = 16 << 20;

    /** A log that has more entries than its replica needs. */
    private static final class Kept {
        long wanted;
        long first;
    }

    private final long maxBytes;
    private final Map<LogWrites, Kept> kept = new LinkedHashMap<>();
    private boolean hasRoom;

    ArchiveBacklog(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the first entry to keep in a log whose replica needs it from {@code wanted} on. */
    long shorten(LogWrites log, long wanted) {
        if (log.neededFrom() >= wanted && !kept.containsKey(log) || maxBytes == 0 || !hasRoom) {
            kept.remove(log);
            return wanted;
        }
        Kept one = kept.computeIfAbsent(log, absent -> new Kept());
        one.wanted = wanted;
        one.first = first(log, one);
        if (one.first >= wanted) {
            kept.remove(log);
        }
        return one.first;
    }

    private long first(LogWrites log, Kept one) {
        if (!hasRoom) {
            return one.wanted;
        }
        LogStore store = log.store();
        long within = store.firstWithin(one.wanted - 1, maxBytes / kept.size());
        long released = step(store, Math.max(one.first, store.firstIndex()), Math.min(log.neededFrom(), one.wanted));
        return Math.min(one.wanted, Math.max(released, within));
    }

    /** Returns the index that is one step after {@code from}, or {@code to} if that is nearer. */
    private static long step(LogStore store, long from, long to) {
        long low = Math.min(from + 1, to);
        for (long high = to; low < high; ) {
            long middle = (low + high + 1) >>> 1;
            if (store.firstWithin(middle - 1, STEP_BYTES) <= from) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns the logs that can be shortened now, with the first entry that their replicas need. Call it regularly. */
    Map<LogWrites, Long> findCompactable(boolean hasRoomNow) {
        hasRoom = hasRoomNow;
        Map<LogWrites, Long> shorter = new LinkedHashMap<>();
        kept.forEach((log, one) -> {
            if (first(log, one) > one.first) {
                shorter.put(log, one.wanted);
            }
        });
        return shorter;
    }

    /** Forgets a log that was closed, or that restarts after a snapshot. */
    void forget(LogWrites log) {
        kept.remove(log);
    }
}
