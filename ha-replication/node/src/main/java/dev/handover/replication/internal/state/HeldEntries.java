package dev.handover.replication.internal.state;

import dev.handover.replication.internal.calls.Origin;
import dev.handover.replication.internal.comparison.AnswerComparison;
import dev.handover.replication.internal.comparison.RecordsAhead;
import dev.handover.replication.protocol.internal.LogEntry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds committed commands back until their outcomes are known (O3). The protocol core limits how much is held. On the
 * applier thread, except where noted.
 */
public final class HeldEntries {
    /** The state to which the entries are applied. */
    interface Owner {
        long appliedIndex();

        boolean hasEnded();

        void answerReads();

        /** Applies the entries from one position of the list up to another one, which is not included. */
        void apply(List<LogEntry> entries, @Nullable Origin @Nullable [] waiting, int from, int to);
    }

    private record Batch(List<LogEntry> entries, @Nullable Origin @Nullable [] waiting) {}

    private final Owner owner;
    private final AnswerComparison comparison;
    private final RecordsAhead ahead;
    private final Deque<Batch> batches = new ArrayDeque<>();
    private volatile long awaitedIndex;

    HeldEntries(Owner owner, AnswerComparison comparison) {
        this.owner = owner;
        this.comparison = comparison;
        ahead = comparison.outcomes().ahead();
    }

    void add(List<LogEntry> entries, @Nullable Origin @Nullable [] waiting) {
        batches.add(new Batch(entries, waiting));
        readAhead(entries);
    }

    /** Looks for records in these committed entries, and applies what they decide. */
    public void readAhead(List<LogEntry> entries) {
        ahead.read(entries);
        release();
    }

    /** Reads the held entries again, after a snapshot has replaced the state. */
    void readAgain() {
        batches.forEach(batch -> ahead.read(batch.entries));
    }

    /** Applies the commands at the end of a restored log, which have no record. */
    public void applyEnd() {
        ahead.endReached();
        release();
    }

    /**
     * Applies commands whose record is overdue, if the leader has the same build. A command that is slow everywhere
     * would otherwise let this replica look ready, and the leader would hand over in vain (R7).
     */
    public void applyOverdue() {
        if (comparison.followsOwnBuild()) {
            applyEnd();
        }
    }

    /** Applies the entries that need not wait any longer. */
    void release() {
        awaitedIndex = 0;
        for (Batch batch = batches.peek(); batch != null && !owner.hasEnded(); batch = batches.peek()) {
            List<LogEntry> entries = batch.entries;
            long first = entries.get(0).index();
            int from = (int) Math.min(entries.size(), owner.appliedIndex() + 1 - first);
            long limit = comparison.applicableIndex();
            int to = limit >= first + entries.size() ? entries.size() : from;
            while (to < entries.size()
                    && (first + to <= limit || !entries.get(to).isCommand())) {
                to++;
            }
            if (from < to) {
                owner.apply(entries, batch.waiting, from, to);
            }
            if (owner.hasEnded()) {
                return; // a snapshot may let the replica continue with the rest
            } else if (to < entries.size()) {
                awaitedIndex = ahead.readIndex() + 1;
                owner.answerReads();
                return;
            }
            batches.remove();
        }
    }

    /** Returns the first entry that may be the record for which a command waits; 0 if none waits. Any thread. */
    public long awaitedIndex() {
        return awaitedIndex;
    }
}
