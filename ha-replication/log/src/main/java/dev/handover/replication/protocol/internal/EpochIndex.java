package dev.handover.replication.protocol.internal;

import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import java.util.ArrayList;
import java.util.List;

/** Maps each index of the log to its epoch. Only the positions at which the epoch changes are stored. */
public final class EpochIndex {
    /** Result for an index after the end of the log: there is no such entry. */
    public static final long NONE = -1;
    /**
     * Result for an index before the entry that precedes the log. Unlike {@link #NONE}, it does not mean that there is
     * no such entry, only that its epoch is unknown.
     */
    public static final long UNKNOWN = -2;

    private final List<EpochStart> starts;
    private long firstIndex;
    private long lastIndex;

    /** If the log begins after index 1, the first element of {@code starts} describes the entry before the log. */
    public EpochIndex(List<EpochStart> starts, long firstIndex, long lastIndex) {
        this.starts = new ArrayList<>(starts);
        this.firstIndex = firstIndex;
        this.lastIndex = lastIndex;
    }

    /** Returns the first index that the log holds, or would hold. The epoch of the entry before it is known, too. */
    public long firstIndex() {
        return firstIndex;
    }

    public long lastIndex() {
        return lastIndex;
    }

    public long lastEpoch() {
        return starts.isEmpty() ? 0 : starts.get(starts.size() - 1).epoch();
    }

    /**
     * Returns the epoch of the entry at {@code index}. For index 0 of a log that begins at index 1, this is 0. For an
     * unknown entry it is {@link #NONE} or {@link #UNKNOWN}.
     */
    public long epochAt(long index) {
        if (index > lastIndex) {
            return NONE;
        }
        if (index < firstIndex - 1) {
            return UNKNOWN;
        }
        int begun = starts.size();
        if (begun > 0 && starts.get(begun - 1).index() > index) { // as for each entry of a replay
            begun = startsUpTo(index);
        }
        return begun == 0 ? 0 : starts.get(begun - 1).epoch();
    }

    /** Returns how many epochs start at or before the index. */
    private int startsUpTo(long index) {
        int low = 0;
        int high = starts.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (starts.get(middle).index() <= index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    public void append(long index, long epoch) {
        if (index != lastIndex + 1) {
            throw new InvariantViolation("entry " + index + " does not follow the end of the log at " + lastIndex);
        }
        if (epoch < lastEpoch()) {
            throw new InvariantViolation(
                    "epoch " + epoch + " of entry " + index + " is below that before it, " + lastEpoch());
        }
        if (epoch > lastEpoch()) {
            starts.add(new EpochStart(index, epoch));
        }
        lastIndex = index;
    }

    public void truncateFrom(long index) {
        lastIndex = Math.min(lastIndex, index - 1);
        while (!starts.isEmpty() && starts.get(starts.size() - 1).index() > lastIndex) {
            starts.remove(starts.size() - 1);
        }
    }

    /** Forgets everything before {@code newFirstIndex}, except the epoch of the entry just before it. */
    public void compact(long newFirstIndex) {
        long epoch = epochAt(newFirstIndex - 1);
        if (newFirstIndex <= firstIndex || epoch < 0) {
            throw new InvariantViolation(
                    "a log from " + firstIndex + " to " + lastIndex + " cannot be made to begin at " + newFirstIndex);
        }
        starts.removeIf(start -> start.index() < newFirstIndex);
        starts.add(0, new EpochStart(newFirstIndex - 1, epoch));
        firstIndex = newFirstIndex;
    }

    /** Forgets everything. The log continues after an entry of which only the index and epoch are known. */
    void reset(long index, long epoch) {
        starts.clear();
        starts.add(new EpochStart(index, epoch));
        firstIndex = index + 1;
        lastIndex = index;
    }

    /**
     * Returns the greatest index at or below {@code index} whose epoch is known and not above {@code epoch}; 0 if there
     * is none.
     */
    public long lastNotAbove(long index, long epoch) {
        long limit = Math.min(index, lastIndex);
        for (int i = starts.size() - 1; i >= 0; i--) {
            EpochStart start = starts.get(i);
            if (start.index() > limit) {
                continue;
            }
            if (start.epoch() <= epoch) {
                return limit;
            }
            limit = start.index() - 1;
        }
        return 0; // the beginning of the log, or no such epoch is known
    }
}
