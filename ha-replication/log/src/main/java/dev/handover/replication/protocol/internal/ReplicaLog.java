package dev.handover.replication.protocol.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

/**
 * The log as the protocol core knows it: the epoch of every index, the newest entries, and how much is durable. Writes
 * are numbered, and the disk executes them in order, so one number shows which of them are durable.
 */
public final class ReplicaLog {
    /** What is durable as soon as this write is. */
    private record Pending(long writeId, long lastIndex, long epoch) {}

    private static final LogEntry[] NO_ENTRIES = {};

    private long tailBytesLimit;
    private final EpochIndex epochs;
    private final ArrayList<LogEntry> tail = new ArrayList<>();
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final List<Effect> effects;
    /**
     * The entries that were appended or returned last. They are often requested next, for one follower after the other.
     * Must not be modified.
     */
    private List<LogEntry> given = List.of();

    /**
     * Position in {@link #tail} of the oldest entry that is kept. The entries before it are removed later, all
     * together.
     */
    private int tailHead;

    private long tailBytes;
    private long durableIndex;
    private long durableEpoch;
    private long lastWriteId;
    private long lastTimestamp;

    public ReplicaLog(RecoveredReplica recovered, long tailBytesLimit, List<Effect> effects) {
        this.tailBytesLimit = tailBytesLimit;
        this.effects = effects;
        epochs = new EpochIndex(recovered.epochs(), recovered.firstIndex(), recovered.lastIndex());
        durableIndex = recovered.lastIndex();
        durableEpoch = recovered.highestEpoch();
        lastTimestamp = recovered.lastTimestamp();
    }

    /** See {@link EpochIndex#firstIndex}. */
    public long firstIndex() {
        return epochs.firstIndex();
    }

    public long lastIndex() {
        return epochs.lastIndex();
    }

    public long lastEpoch() {
        return epochs.lastEpoch();
    }

    /** See {@link EpochIndex#epochAt}. */
    public long epochAt(long index) {
        return epochs.epochAt(index);
    }

    /** See {@link EpochIndex#lastNotAbove}. */
    public long lastNotAbove(long index, long epoch) {
        return epochs.lastNotAbove(index, epoch);
    }

    /** Returns the index up to which everything is on disk. */
    public long durableIndex() {
        return durableIndex;
    }

    /** Returns the highest epoch whose adoption is on disk (R2). */
    public long durableEpoch() {
        return durableEpoch;
    }

    public long lastTimestamp() {
        return lastTimestamp;
    }

    /** Appends entries, also on disk. */
    public void append(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            epochs.append(entry.index(), entry.epoch());
            tail.add(entry);
            tailBytes += entry.size();
        }
        given = entries;
        lastTimestamp = entries.get(entries.size() - 1).timestamp();
        effects.add(new Effect.WriteEntries(nextWrite(), entries));
    }

    /** Removes the entry at {@code fromIndex} and everything after it, also on disk. */
    public void truncateFrom(long fromIndex) {
        epochs.truncateFrom(fromIndex);
        while (tail.size() > tailHead && tail.get(tail.size() - 1).index() >= fromIndex) {
            tailBytes -= tail.remove(tail.size() - 1).size();
        }
        durableIndex = Math.min(durableIndex, fromIndex - 1);
        List<Pending> cut = new ArrayList<>(pending.size());
        for (Pending write : pending) {
            cut.add(new Pending(write.writeId, Math.min(write.lastIndex, fromIndex - 1), write.epoch));
        }
        pending.clear();
        pending.addAll(cut);
        effects.add(new Effect.TruncateLog(nextWrite(), fromIndex));
    }

    /** Removes the entries before {@code firstIndex}, which a snapshot contains, also on disk. */
    public void compact(long firstIndex) {
        epochs.compact(firstIndex);
        while (tailHead < tail.size() && tail.get(tailHead).index() < firstIndex) {
            tailBytes -= tail.get(tailHead).size();
            tailHead++;
        }
        tail.subList(0, tailHead).clear();
        tailHead = 0;
        effects.add(new Effect.CompactLog(nextWrite(), firstIndex));
    }

    /** Replaces the whole log by a snapshot that lies after its end or contradicts it, also on disk. */
    public void reset(SnapshotPosition position) {
        epochs.reset(position.index(), position.epoch());
        tail.clear();
        given = List.of();
        tailHead = 0;
        tailBytes = 0;
        durableIndex = 0; // nothing of the new log is durable until this write is
        lastTimestamp = position.timestamp();
        List<Pending> cut = new ArrayList<>(pending.size());
        for (Pending write : pending) {
            cut.add(new Pending(write.writeId, 0, write.epoch));
        }
        pending.clear();
        pending.addAll(cut);
        effects.add(new Effect.InstallSnapshot(nextWrite(), position));
    }

    /** Requests that the adopted epoch is written to disk. */
    public void writeState(UUID lineage, long highestEpoch) {
        lastWriteId++;
        pending.add(new Pending(lastWriteId, lastIndex(), highestEpoch));
        effects.add(new Effect.WriteState(lastWriteId, lineage, highestEpoch));
    }

    private long nextWrite() {
        lastWriteId++;
        Pending last = pending.peekLast();
        pending.add(new Pending(lastWriteId, lastIndex(), last == null ? durableEpoch : last.epoch));
        return lastWriteId;
    }

    /** Returns the number of the oldest write that is not durable; 0 if all are. */
    long firstPendingWrite() {
        Pending first = pending.peekFirst();
        return first == null ? 0 : first.writeId;
    }

    public void persisted(long writeId) {
        while (!pending.isEmpty() && pending.getFirst().writeId <= writeId) {
            Pending write = pending.removeFirst();
            durableIndex = Math.max(durableIndex, write.lastIndex);
            durableEpoch = Math.max(durableEpoch, write.epoch);
        }
    }

    /**
     * Returns entries from memory.
     *
     * @return at least one entry, up to {@code toIndex} and about {@code maxBytes}; empty if the one at
     *     {@code fromIndex} is no longer in memory
     */
    public List<LogEntry> entries(long fromIndex, long toIndex, long maxBytes) {
        int size = tail.size();
        if (tailHead == size || tail.get(tailHead).index() > fromIndex) {
            return List.of();
        }
        int from = tailHead + Math.toIntExact(fromIndex - tail.get(tailHead).index());
        long bytes = 0;
        int to = from;
        while (to < size
                && tail.get(to).index() <= toIndex
                && (to == from || bytes + tail.get(to).size() <= maxBytes)) {
            bytes += tail.get(to).size();
            to++;
        }
        if (given.size() == to - from
                && given.get(0) == tail.get(from)
                && given.get(to - from - 1) == tail.get(to - 1)) {
            return given;
        }
        given = Collections.unmodifiableList(
                Arrays.asList(tail.subList(from, to).toArray(NO_ENTRIES)));
        return given;
    }

    /**
     * Sets how many bytes of entries may stay in memory. What exceeds this is removed if it is durable and not after
     * {@code index}.
     */
    public void limitTail(long bytes, long index) {
        tailBytesLimit = bytes;
        forgetUpTo(index);
        if (tail.isEmpty()) {
            tail.trimToSize();
            given = List.of();
        }
    }

    /**
     * Removes the oldest entries from memory while there are too many. Only durable entries up to {@code index} are
     * removed.
     */
    public void forgetUpTo(long index) {
        long limit = Math.min(index, durableIndex);
        while (tailBytes > tailBytesLimit
                && tailHead < tail.size()
                && tail.get(tailHead).index() <= limit) {
            tailBytes -= tail.get(tailHead).size();
            tailHead++;
        }
        if (tailHead > tail.size() / 2) {
            tail.subList(0, tailHead).clear();
            tailHead = 0;
        }
    }

    /**
     * Returns the index up to which the core keeps no entry in memory and the disk has completed the writes of all
     * entries.
     */
    public long forgottenIndex() {
        long kept = tailHead < tail.size() ? tail.get(tailHead).index() : lastIndex() + 1;
        return Math.min(kept - 1, durableIndex);
    }

    /** Returns whether fetched entries are those of this log, from {@code fromIndex} on. */
    public boolean matches(long fromIndex, List<LogEntry> entries) {
        long index = fromIndex;
        for (LogEntry entry : entries) {
            if (entry.index() != index || entry.epoch() != epochAt(index)) {
                return false;
            }
            index++;
        }
        return !entries.isEmpty();
    }
}
