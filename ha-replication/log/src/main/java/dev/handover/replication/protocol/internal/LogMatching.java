package dev.handover.replication.protocol.internal;

import java.util.ArrayList;
import java.util.List;

/** Merges entries of another replica's log into this one, after the two logs were found to agree before them (R3). */
final class LogMatching {
    private LogMatching() {}

    /**
     * Skips entries that the log already holds, truncates what conflicts, and appends the rest. Returns whether
     * anything was appended.
     *
     * @param epoch of the message that contains the entries
     */
    static boolean take(ReplicaState state, long epoch, long prevIndex, List<LogEntry> entries) {
        long expected = prevIndex + 1;
        int first = 0;
        while (first < entries.size() && isHere(state.log, entries.get(first))) {
            first++;
        }
        for (LogEntry entry : entries) {
            if (entry.index() != expected++ || entry.epoch() > epoch) {
                throw new InvariantViolation("append of epoch " + epoch + " after " + prevIndex + " holds " + entry);
            }
        }
        if (first == entries.size()) {
            return false;
        }
        long cut = entries.get(first).index();
        if (cut <= state.log.lastIndex()) {
            if (cut <= state.commitIndex && state.isElection) {
                state.forgetCommitsFrom(cut); // E3: a leader may have begun without them
            }
            if (cut <= state.commitIndex) { // R3: committed entries are never truncated
                throw new InvariantViolation("the leader of epoch " + epoch + " would cut the log at " + cut
                        + ", but everything up to " + state.commitIndex + " is committed");
            }
            state.log.truncateFrom(cut);
        }
        state.log.append(new ArrayList<>(entries.subList(first, entries.size())));
        state.log.forgetUpTo(state.apply.handedIndex());
        return true;
    }

    /** Returns whether the log holds this entry, or a snapshot its effect. */
    private static boolean isHere(ReplicaLog log, LogEntry entry) {
        return entry.index() < log.firstIndex() - 1 || log.epochAt(entry.index()) == entry.epoch();
    }

    /** R26: returns whether a log that ends at the first position is more recent than one that ends at the second. */
    static boolean isAfter(long epoch, long index, long otherEpoch, long otherIndex) {
        return epoch != otherEpoch ? epoch > otherEpoch : index > otherIndex;
    }
}
