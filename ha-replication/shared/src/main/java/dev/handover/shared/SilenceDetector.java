package dev.handover.shared;

import dev.handover.shared.LockTable.Process;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides which owners of locks are silent. Only time during which a sign of life could have been written counts. So a
 * member writes probes while a sign is overdue, and begins to count again if one fails or stalls, or if it was paused
 * itself. Every member counts, so that a change of the leader or of the in-sync set loses no time. That is safe because
 * no replica sees a sign before the owner has sent it, which is when the owner's lease begins. Not thread-safe.
 */
final class SilenceDetector {
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(3500);
    /** A longer time between two looks, or for a probe, may have hidden a sign of life. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The last sign of life of a process, and when this replica has seen it first. */
    private record Sign(long index, long nanos) {}

    private final Map<String, Sign> signs = new HashMap<>();
    private long lookedNanos;

    /** Notes the signs of life that this replica has now. Returns whether a probe is needed. */
    boolean needsProbe(Trie<Process> processes, long nanos) {
        if (nanos - lookedNanos > GAP_NANOS) {
            signs.clear();
        }
        lookedNanos = nanos;
        signs.keySet().removeIf(id -> processes.get(id) == null);
        processes.forEach((id, owner) -> {
            Sign before = signs.get(id);
            if (before == null || before.index != owner.seen()) {
                signs.put(id, new Sign(owner.seen(), nanos));
            }
        });
        return signs.values().stream().anyMatch(sign -> nanos - sign.nanos >= OVERDUE_NANOS);
    }

    /** Notes the end of a probe. */
    void probed(boolean written, long sentNanos, long nanos) {
        if (!written || nanos - sentNanos > GAP_NANOS) {
            signs.clear();
        }
    }

    /** Returns whether a process was silent for too long when a probe was sent that has just been written. */
    boolean isSilent(String id, Process owner, long sentNanos) {
        Sign sign = signs.get(id);
        return sign != null && sign.index == owner.seen() && sentNanos - sign.nanos >= SILENCE_NANOS;
    }

    /** Forgets everything, because this replica is not in sync. */
    void clear() {
        signs.clear();
    }
}
