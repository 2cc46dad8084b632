package dev.handover.shared;

import dev.handover.shared.SharedContent.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last part of the room for the locks of jobs, which are entries of maps. The caller's instance refuses other
 * entries, because the replicas of earlier releases would accept them. Writes that are under way together can therefore
 * use some of it. Any thread.
 */
final class Reserve {
    private static final int LARGEST_PART = 16;
    /** An entry takes at most this many times the bytes that it has in a command. */
    private static final int MAX_GROWTH = 8;

    /** Null while this instance has no jobs. */
    private volatile @Nullable String prefix;

    void keepFor(String maps) {
        prefix = maps;
    }

    boolean isKept() {
        return prefix != null;
    }

    /** Returns how many bytes the maps may have without the reserve. */
    long limitOf(SharedContent content) {
        long limit = content.limit();
        return prefix == null ? limit : limit - Math.min(Quota.GUARANTEED_BYTES, Math.max(0, limit) / LARGEST_PART);
    }

    /** Returns whether the request would use the reserve in this state, and has no right to it. */
    boolean refuses(Request request, int commandBytes, SharedContent now) {
        String favoured = prefix;
        if (favoured == null || now.bytes() + (long) MAX_GROWTH * commandBytes <= limitOf(now)) {
            return false;
        }
        SharedContent after = now;
        for (Batch.Change change : changesOf(request, now)) {
            if (change instanceof Batch.Put put && !put.map().startsWith(favoured)) {
                after = after.with(put.map(), put.key(), new Entry(put.value(), 0, Trie.Timed.NEVER));
            } else if (change instanceof Batch.Remove remove) {
                after = after.with(remove.map(), remove.key(), null);
            }
        }
        return after.bytes() > now.bytes() && after.bytes() > limitOf(now);
    }

    private static List<Batch.Change> changesOf(Request request, SharedContent now) {
        if (request instanceof Request.Atomic atomic) {
            return atomic.batch().changes();
        }
        if (request instanceof Request.Set set && set.value() != null) {
            boolean conflicts = set.condition() == Request.Condition.ABSENT
                    && now.map(set.map()).get(set.key()) != null;
            return conflicts ? List.of() : List.of(new Batch.Put(set.map(), set.key(), 0, set.value()));
        }
        return List.of();
    }
}
