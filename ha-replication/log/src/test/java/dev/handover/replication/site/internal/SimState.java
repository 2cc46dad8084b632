package dev.handover.replication.site.internal;

import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a simulated state machine: all entries that it has applied, in order. Equal states are the same object,
 * so a snapshot only has to name its state.
 */
final class SimState {
    /** An entry that is compared by its values. The sequence identifies a command. */
    record Entry(long index, long epoch, long timestamp, long sequence) {
        static Entry of(LogEntry entry) {
            return new Entry(entry.index(), entry.epoch(), entry.timestamp(), entry.sequence());
        }
    }

    final Entry last;

    private final SimState before;
    /** The states of both sites, by their positions. */
    private final Map<SnapshotPosition, SimState> all;

    private SimState(Entry last, SimState before, Map<SnapshotPosition, SimState> all) {
        this.last = last;
        this.before = before;
        this.all = all;
    }

    static SimState empty() {
        SimState empty = new SimState(new Entry(0, 0, 0, 0), null, new HashMap<>());
        empty.all.put(SnapshotPosition.NONE, empty);
        return empty;
    }

    SnapshotPosition position() {
        return new SnapshotPosition(last.index, last.epoch, last.timestamp);
    }

    /** Returns the state that a replica has had at this position. */
    SimState at(SnapshotPosition position) {
        return all.get(position);
    }

    /** Returns the next state. Fails if an entry is left out or repeated, or was applied to another state elsewhere. */
    SimState apply(LogEntry entry) {
        SimState next = new SimState(Entry.of(entry), this, all);
        SimState known = all.putIfAbsent(next.position(), next);
        if (entry.index() != last.index + 1 || known != null && known.before != this) {
            throw new AssertionError(next.last + " is applied after " + last);
        }
        return known == null ? next : known;
    }

    List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        for (SimState state = this; state.before != null; state = state.before) {
            entries.add(state.last);
        }
        Collections.reverse(entries);
        return entries;
    }
}
