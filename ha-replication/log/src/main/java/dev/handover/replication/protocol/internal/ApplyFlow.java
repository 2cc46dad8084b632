package dev.handover.replication.protocol.internal;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Passes committed entries to the state machine in order and exactly once, and limits how many bytes wait there. */
final class ApplyFlow {
    private record Handed(long lastIndex, long bytes) {}

    private final ReplicaState state;
    private final Deque<Handed> unapplied = new ArrayDeque<>();
    private long unappliedBytes;
    private long handedIndex;
    private long appliedIndex;
    private long fetchId;
    private long lastFetchId;

    /** Starts after the snapshot from which the state machine was restored. */
    ApplyFlow(ReplicaState state, long snapshotIndex) {
        this.state = state;
        handedIndex = snapshotIndex;
        appliedIndex = snapshotIndex;
    }

    long handedIndex() {
        return handedIndex;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    /** Returns a new number for an {@link Effect.Fetch}. */
    long nextFetchId() {
        return ++lastFetchId;
    }

    boolean isFull() {
        return unappliedBytes >= state.options.maxUnappliedBytes();
    }

    void advance() {
        while (handedIndex < state.commitIndex && !isFull() && fetchId == 0) {
            List<LogEntry> entries =
                    state.log.entries(handedIndex + 1, state.commitIndex, state.options.maxAppendBytes());
            if (entries.isEmpty()) {
                fetchId = nextFetchId();
                state.effects.add(
                        new Effect.Fetch(fetchId, handedIndex + 1, state.commitIndex, state.options.maxAppendBytes()));
            } else {
                hand(entries);
            }
        }
    }

    /** Handles entries that were read from disk. Returns false if another class has requested them. */
    boolean fetched(Event.Fetched event) {
        if (event.fetchId() != fetchId) {
            return false;
        }
        fetchId = 0;
        if (!state.log.matches(handedIndex + 1, event.entries())) {
            throw new InvariantViolation("the log on disk does not hold the committed entries from " + (handedIndex + 1)
                    + " on that it should: " + event.entries());
        }
        hand(event.entries());
        advance();
        return true;
    }

    /** Continues after a snapshot that was installed. The answer to a pending fetch will be ignored. */
    void skipTo(long snapshotIndex) {
        state.applier.installs();
        handedIndex = snapshotIndex;
        fetchId = 0;
    }

    /** E3: passes on later entries again, because they were replaced. They are barriers, which change no state. */
    void continueAfter(long index) {
        handedIndex = Math.min(handedIndex, index);
        fetchId = 0;
    }

    void applied(long index) {
        appliedIndex = Math.max(appliedIndex, index);
        state.applier.applied(index);
        while (!unapplied.isEmpty() && unapplied.getFirst().lastIndex <= index) {
            unappliedBytes -= unapplied.removeFirst().bytes;
        }
        advance();
    }

    private void hand(List<LogEntry> entries) {
        long bytes = 0;
        for (LogEntry entry : entries) {
            bytes += entry.size();
        }
        handedIndex = entries.get(entries.size() - 1).index();
        if (handedIndex > appliedIndex) { // O4: otherwise, the state has skipped them with a snapshot
            unapplied.add(new Handed(handedIndex, bytes));
            unappliedBytes += bytes;
        }
        state.effects.add(new Effect.Apply(entries));
    }
}
