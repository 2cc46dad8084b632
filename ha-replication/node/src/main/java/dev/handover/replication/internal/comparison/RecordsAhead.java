package dev.handover.replication.internal.comparison;

import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads committed entries before they are applied, and keeps the records among them (O3). On the applier thread. */
public final class RecordsAhead {
    /** Set in the mark of a leader that tells only recorded outcomes (O1). Previews 11 and 12 told them at once. */
    static final long RECORDS_FIRST = 1L << 33;

    private final Deque<OutcomeRecord> records = new ArrayDeque<>();
    private long readIndex;
    private long decidedIndex;
    private long exposedIndex;

    /** The epoch of the last entry whose leader has no record to come when it answers. */
    private final AtomicLong finalAnswersEpoch = new AtomicLong();

    // The last entry that the event loop has passed on.
    private long committedIndex;
    private long committedEpoch;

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
                if (!hasFinalAnswers(leaderMark)) {
                    finalAnswersEpoch.set(0);
                }
            }
            readIndex++;
            if (entry.kind() == LogEntry.Kind.BARRIER || (leaderMark & RECORDS_FIRST) == 0) {
                exposedIndex = readIndex;
            }
            if (leaderMark == 0) { // this leader records nothing, and neither does a later one for it
                decidedIndex = readIndex;
            }
            noteAnswers(hasFinalAnswers(leaderMark), entry);
        }
    }

    /** Follows the leader into later epochs, so that its answers do not wait for a busy applier. On the event loop. */
    void committed(List<LogEntry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            boolean wereFinal = entry.index() == committedIndex + 1 && committedEpoch == finalAnswersEpoch.get();
            noteAnswers(entry.kind() == LogEntry.Kind.BARRIER ? hasFinalAnswers(entry.sequence()) : wereFinal, entry);
            committedIndex = entry.index();
            committedEpoch = entry.epoch();
        }
    }

    private static boolean hasFinalAnswers(long mark) {
        return mark == 0 || (mark & RECORDS_FIRST) != 0;
    }

    private void noteAnswers(boolean areFinal, LogEntry entry) {
        long known = finalAnswersEpoch.get();
        if (areFinal && known < entry.epoch()) {
            finalAnswersEpoch.compareAndSet(known, entry.epoch()); // after a lost race, the next entry sets it
        }
    }

    /** O1: returns whether the leader of this epoch may answer before its record, or is not known yet. Any thread. */
    boolean mayAnswerEarly(long epoch) {
        return finalAnswersEpoch.get() < epoch;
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
