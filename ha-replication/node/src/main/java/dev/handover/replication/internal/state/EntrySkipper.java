package dev.handover.replication.internal.state;

import dev.handover.CommandRejectedException;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.calls.MarkedAnswer;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RebuildAdvice;
import dev.handover.replication.protocol.internal.Sessions;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.recovery.internal.SkippedEntries;
import dev.handover.replication.site.internal.Turns;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Leaves out the entries that an operator has had the group skip. On the applier thread. */
final class EntrySkipper {
    private static final long NONE = Long.MAX_VALUE;

    private final ReplicaContext replica;
    private SkippedEntries skipped = SkippedEntries.NONE;
    /** The first index that is not applied yet and may have to be skipped. */
    private long nextSkipped = NONE;

    EntrySkipper(ReplicaContext replica) {
        this.replica = replica;
    }

    /** Takes a list unless it is older than the present one, and then {@linkplain #check checks} the state. */
    void update(SkippedEntries entries, SnapshotPosition position, Sessions sessions) {
        if (!entries.isOlderThan(skipped)) {
            skipped = entries;
            check(position, sessions);
        }
    }

    /**
     * Throws an exception if this state has applied an entry that the other replicas skip, because it then differs from
     * theirs. An entry from before a change of sites does not count: a take-over may have lost it.
     */
    void check(SnapshotPosition position, Sessions sessions) {
        nextSkipped = NONE;
        for (Map.Entry<Long, Long> entry : skipped.epochsByIndex().entrySet()) {
            long index = entry.getKey();
            if (index > position.index()) {
                nextSkipped = index;
                return;
            } else if (!sessions.hasSkipped(index, entry.getValue())
                    && Turns.of(position.epoch()) <= Turns.of(entry.getValue())) {
                throw new IllegalStateException("this replica has applied the entry at index " + index + " of epoch "
                        + entry.getValue()
                        + ", which an operator has had the group skip: its state is not that of the others. "
                        + RebuildAdvice.of(replica.standing().configuration(), replica.self())
                        + ". First see that another replica runs without this fault (ha-admin status): if all have"
                        + " applied the entry, keep all data directories");
            }
        }
    }

    /** Returns whether to skip this entry. Call it once for each entry, in the order of the log. */
    boolean isSkipped(LogEntry entry) {
        if (entry.index() < nextSkipped) {
            return false;
        }
        Long following = skipped.epochsByIndex().higherKey(entry.index());
        nextSkipped = following == null ? NONE : following;
        return skipped.contains(entry.index(), entry.epoch());
    }

    /** Records the entry as skipped, and returns the rejection for its caller. */
    byte @Nullable [] skip(LogEntry entry, Sessions sessions) {
        replica.publish(new HaEvent.EntrySkipped(
                replica.environment().now(), replica.self().node(), replica.group(), entry.index(), entry.epoch()));
        return sessions.skip(
                entry,
                MarkedAnswer.of(new CommandRejectedException("the command at index " + entry.index() + " of epoch "
                        + entry.epoch() + " was not applied: an operator has had the group skip it")));
    }
}
