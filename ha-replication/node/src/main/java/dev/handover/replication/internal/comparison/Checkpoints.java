package dev.handover.replication.internal.comparison;

import dev.handover.event.HaEvent.Difference;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The latest digests of one replica. Two replicas can be compared at the indexes that both have. One thread. */
final class Checkpoints {
    static final int KEPT = 64;

    /**
     * The digests after an entry.
     *
     * @param answers a sum since the replica's last restore, so only its growth between two indexes is comparable
     */
    record Checkpoint(long index, long answers, OptionalLong state) {
        boolean hasOtherState(Checkpoint other) {
            return state.isPresent() && other.state.isPresent() && !state.equals(other.state);
        }
    }

    /** A difference, with the entries in which it has appeared. */
    record Mismatch(long first, long last, Difference what) {}

    private final NavigableMap<Long, Checkpoint> byIndex = new TreeMap<>();

    void add(Checkpoint point) {
        byIndex.put(point.index, point);
        if (byIndex.size() > KEPT) {
            byIndex.pollFirstEntry();
        }
    }

    boolean has(long index) {
        return byIndex.containsKey(index);
    }

    List<Checkpoint> from(long index) {
        return List.copyOf(byIndex.tailMap(index, true).values());
    }

    /** Returns the first index that the witness has, too, and at which the states differ; -1 if there is none. */
    long firstOtherState(Checkpoints other, Checkpoints witness) {
        for (Checkpoint ours : byIndex.values()) {
            Checkpoint theirs = other.byIndex.get(ours.index);
            if (theirs != null && witness.has(ours.index) && ours.hasOtherState(theirs)) {
                return ours.index;
            }
        }
        return -1;
    }

    boolean hasOtherState(Checkpoints other) {
        return firstOtherState(other, other) >= 0;
    }

    @Nullable
    Mismatch firstMismatch(Checkpoints other) {
        long previous = -1;
        long offset = 0;
        for (Map.Entry<Long, Checkpoint> entry : byIndex.entrySet()) {
            Checkpoint ours = entry.getValue();
            Checkpoint theirs = other.byIndex.get(entry.getKey());
            if (theirs == null) {
                continue;
            } else if (previous >= 0 && ours.answers - theirs.answers != offset) {
                return new Mismatch(previous + 1, ours.index, Difference.ANSWERS);
            } else if (ours.hasOtherState(theirs)) {
                return new Mismatch(previous + 1, ours.index, Difference.STATE);
            }
            previous = ours.index;
            offset = ours.answers - theirs.answers;
        }
        return null;
    }
}
