package dev.handover.replication.protocol.internal;

/**
 * Keeps track of this replica's snapshots. Decides how much of the log is kept beside them, and what a received
 * snapshot does to the log.
 */
final class SnapshotKeeping {
    private final ReplicaState state;
    private SnapshotPosition newest;
    private long olderIndex;

    SnapshotKeeping(ReplicaState state, SnapshotPosition newest) {
        this.state = state;
        this.newest = newest;
    }

    /** Returns the index up to which the newest snapshot contains everything. */
    long newestIndex() {
        return newest.index();
    }

    /**
     * Shortens the log after a new snapshot. The part after the previous snapshot stays, so that either one can be used
     * at the next start. So does a margin for followers that are slightly behind.
     *
     * @param marginFrom the margin begins at this index at the earliest, however few entries it then has
     * @param keepFrom everything from this index on is needed
     */
    void taken(SnapshotPosition position, long marginFrom, long keepFrom) {
        if (position.index() > state.apply.appliedIndex()) { // I9: a snapshot has only applied entries
            throw new InvariantViolation("a snapshot at " + position.index() + ", but applied is only what is up to "
                    + state.apply.appliedIndex());
        }
        if (position.index() <= newest.index()) {
            return; // reported late: a snapshot that was installed meanwhile contains more
        }
        if (state.log.epochAt(position.index()) != position.epoch()) {
            throw new InvariantViolation("a snapshot at " + position.index() + " of epoch " + position.epoch()
                    + ", but the log has epoch " + state.log.epochAt(position.index()) + " there");
        }
        olderIndex = newest.index();
        newest = position;
        long margin = Math.max(marginFrom, position.index() + 1 - state.options.snapshotMarginEntries());
        long first = Math.min(Math.min(olderIndex + 1, margin), keepFrom);
        if (first > state.log.firstIndex()) {
            state.log.compact(first);
        }
    }

    /**
     * Handles a snapshot from a leader. It contains only what was committed, so it is valid in whatever epoch it
     * arrives. R2 was observed before it was made durable.
     *
     * @param complete whether this replica is known to hold everything that is committed
     * @return whether everything up to the snapshot is now here, in the log or in the snapshot, and was not known
     *     to be committed before
     */
    boolean received(Event.SnapshotReceived received, boolean complete) {
        SnapshotPosition position = received.position();
        if (!received.lineage().equals(state.lineage)) { // R12: histories never mix
            throw new InvariantViolation(
                    "a snapshot of lineage " + received.lineage() + " came to a replica of lineage " + state.lineage);
        }
        if (position.index() <= state.commitIndex) {
            return false; // late or repeated
        }
        if (state.log.epochAt(position.index()) == position.epoch()) { // R3: the log holds it, and maybe more
            state.advanceCommit(position.index());
            return true;
        }
        if (complete) { // I3: a complete log never needs a snapshot
            throw new InvariantViolation("a snapshot at " + position.index() + " of epoch " + position.epoch()
                    + " contradicts the log of a member of the in-sync set, which ends at " + state.log.lastIndex()
                    + " and has epoch " + state.log.epochAt(position.index()) + " there");
        }
        state.log.reset(position);
        state.commitIndex = position.index();
        state.apply.skipTo(position.index());
        olderIndex = 0;
        newest = position;
        return true;
    }
}
