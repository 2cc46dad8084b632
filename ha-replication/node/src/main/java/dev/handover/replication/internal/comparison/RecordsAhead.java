package dev.handover.replication.internal.comparison;

import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads committed entries before they are applied, and keeps the records among them (O3). On the applier thread. */
public final class RecordsAhead {
    /** Set in the mark of a leader's barrier. Without it, a follower of the last release would hold its answers. */
    static final long RECORDS_FIRST = 1L << 33;

    private final Deque<OutcomeRecord> records = new ArrayDeque<>();
    private long readIndex;
    private long decidedIndex;
    private long exposedIndex;

    // The last barrier that was read.
    private long leaderMark;
    private long leaderEpoch;

    /** Continues after this entry, whose leader has this mark. */
    void restart(long index, long mark) {
        records.clear();
        readIndex = index;
        decidedIndex = index;
        exposedIndex = index;
        leaderMark = mark;
        leaderEpoch = 0;
    }

    /** Reads those of the entries that follow the ones that it has read. */
    public void read(List<LogEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            if (entry.index() != readIndex + 1) {
                continue;
            } else if (entry.kind() == LogEntry.Kind.BARRIER) {
                leaderMark = entry.sequence();
                leaderEpoch = entry.epoch();
            } else if (entry.isOutcomeRecord()) {
                records.add(OutcomeRecord.of(entry));
                leaderMark = leaderMark != 0
                        ? leaderMark
                        : records.getLast().release().mark(); // a snapshot may lack it
                decidedIndex = Math.max(decidedIndex, entry.sequence());
            }
            readIndex++;
            if (entry.kind() == LogEntry.Kind.BARRIER || leaderMark == 0) {
                exposedIndex = readIndex;
            }
            if (leaderMark == 0) { // this leader records nothing, and neither does a later one for it
                decidedIndex = readIndex;
            }
        }
    }

    public long readIndex() {
        return readIndex;
    }

    /** Returns the index up to which every command has a known record, or never gets one. */
    public long decidedIndex() {
        return decidedIndex;
    }

    /** Gives up the wait for a record of what was read, because the log ends there or the record is overdue. */
    public void endReached() {
        decidedIndex = readIndex;
    }

    /** Returns the index up to which callers may know the outcome of a command that has no record in this log. */
    public long exposedIndex() {
        return exposedIndex;
    }

    long leaderMark() {
        return leaderMark;
    }

    long leaderEpoch() {
        return leaderEpoch;
    }

    /** Returns the record of this entry, if it is known. The indexes of consecutive calls must not fall. */
    @Nullable
    OutcomeRecord of(long index) {
        OutcomeRecord next = records.peek();
        while (next != null && next.last() < index) {
            records.remove();
            next = records.peek();
        }
        return next != null && next.first() <= index ? next : null;
    }
}
