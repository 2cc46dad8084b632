package dev.handover.shared;

import dev.handover.shared.LockTable.Process;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides which owners of locks are silent. Only time during which a sign of life could have been written counts. So a
 * member writes probes while a sign is overdue. If one fails or stalls, or the member was paused itself, it counts
 * again from the next one that is written. Every member counts, so that a change of the leader or of the in-sync set
 * loses no time. That is safe because no replica sees a sign before the owner has sent it, which is when the owner's
 * lease begins. Not thread-safe.
 */
final class SilenceDetector {
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(3500);
    /** A longer time between two looks, or for a probe, may have hidden a sign of life. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Allows for the time between two looks, before the first probe and after the last one. */
    private static final long LOOKS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The last sign of life of a process, and since when its silence counts, unless that was interrupted. */
    private record Sign(long index, long nanos, boolean counts) {}

    private final Map<String, Sign> signs = new HashMap<>();
    private long lookedNanos;

    /**
     * Returns for how much longer no member takes a process for silent, if nothing was committed for this time. A probe
     * has then failed or stalled, or the first one was sent only just now.
     */
    static long sparedNanos(long quietNanos) {
        if (quietNanos >= OVERDUE_NANOS + GAP_NANOS + LOOKS_NANOS) {
            return SILENCE_NANOS;
        }
        return quietNanos >= GAP_NANOS + LOOKS_NANOS ? SILENCE_NANOS - OVERDUE_NANOS - GAP_NANOS - LOOKS_NANOS / 2 : 0;
    }

    /** Notes the signs of life that this replica has now. Returns whether a probe is needed. */
    boolean needsProbe(Trie<Process> processes, long nanos) {
        if (nanos - lookedNanos > GAP_NANOS) {
            interrupt();
        }
        lookedNanos = nanos;
        signs.keySet().removeIf(id -> processes.get(id) == null);
        processes.forEach((id, owner) -> {
            Sign before = signs.get(id);
            if (before == null || before.index != owner.seen()) {
                signs.put(id, new Sign(owner.seen(), nanos, true));
            }
        });
        return signs.values().stream().anyMatch(sign -> !sign.counts || nanos - sign.nanos >= OVERDUE_NANOS);
    }

    /** Notes the end of a probe. */
    void probed(boolean written, long sentNanos, long nanos) {
        if (!written || nanos - sentNanos > GAP_NANOS) {
            interrupt();
        } else {
            signs.replaceAll((id, sign) -> sign.counts ? sign : new Sign(sign.index, nanos, true));
        }
    }

    private void interrupt() {
        signs.replaceAll((id, sign) -> new Sign(sign.index, sign.nanos, false));
    }

    /** Returns whether a process was silent for too long when a probe was sent that has just been written. */
    boolean isSilent(String id, Process owner, long sentNanos) {
        Sign sign = signs.get(id);
        return sign != null && sign.counts && sign.index == owner.seen() && sentNanos - sign.nanos >= SILENCE_NANOS;
    }

    /** Forgets everything, because this replica is not in sync. */
    void clear() {
        signs.clear();
    }
}
