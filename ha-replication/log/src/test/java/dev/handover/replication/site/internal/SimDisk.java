package dev.handover.replication.site.internal;

import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;

/** What is durable in the data directory of a simulated node. */
final class SimDisk {
    /** The complete snapshots, the newest first. */
    final List<SnapshotInfo> snapshots = new ArrayList<>();

    UUID lineage;
    /** A snapshot of the other site that has arrived up to {@link #partialBytes}; null if there is none. */
    SnapshotInfo partial;

    long partialBytes;

    private final List<LogEntry> log = new ArrayList<>();
    /** The entry before the log. */
    private SnapshotPosition base = SnapshotPosition.NONE;

    private long highestEpoch;

    long firstIndex() {
        return base.index() + 1;
    }

    long lastIndex() {
        return base.index() + log.size();
    }

    private SnapshotPosition at(long index) {
        if (index == base.index()) {
            return base;
        }
        LogEntry entry = log.get((int) (index - firstIndex()));
        return new SnapshotPosition(index, entry.epoch(), entry.timestamp());
    }

    List<LogEntry> read(long from, long to, int most) {
        long last = Math.min(Math.min(to, lastIndex()), from - 1 + most);
        return List.copyOf(log.subList((int) (from - firstIndex()), (int) (last - base.index())));
    }

    void write(Effect.Write effect) {
        if (effect instanceof Effect.WriteEntries write) {
            log.addAll(write.entries());
        } else if (effect instanceof Effect.TruncateLog truncate) {
            log.subList((int) (truncate.fromIndex() - firstIndex()), log.size()).clear();
        } else if (effect instanceof Effect.WriteState state) {
            lineage = state.lineage();
            highestEpoch = state.highestEpoch();
        } else if (effect instanceof Effect.InstallSnapshot install) {
            if (snapshots.stream().noneMatch(each -> each.position().equals(install.position()))) {
                throw new AssertionError("the snapshot at " + install.position() + " is gone");
            }
            reset(install.position());
        }
    }

    private void reset(SnapshotPosition position) {
        log.clear();
        base = position;
    }

    void compact(long first) {
        if (first > firstIndex()) {
            SnapshotPosition before = at(first - 1);
            log.subList(0, (int) (first - firstIndex())).clear();
            base = before;
        }
    }

    void add(SnapshotInfo snapshot) {
        if (!snapshots.contains(snapshot)) {
            snapshots.add(0, snapshot);
            snapshots.sort(Comparator.comparingLong(each -> -each.position().index()));
        }
    }

    void prune() {
        snapshots.subList(Math.min(2, snapshots.size()), snapshots.size()).clear();
    }

    /** Chooses a snapshot as {@code SnapshotChoice} does. One that was received before a crash replaces the log. */
    RecoveredReplica recover(long boots) {
        SnapshotPosition chosen = SnapshotPosition.NONE;
        for (SnapshotInfo snapshot : snapshots) {
            SnapshotPosition position = snapshot.position();
            if (position.index() < base.index()) {
                break;
            }
            long epoch =
                    position.index() > lastIndex() ? -1 : at(position.index()).epoch();
            if (epoch < position.epoch()) {
                reset(position);
            }
            if (epoch <= position.epoch()) {
                chosen = position;
                break;
            }
        }
        List<EpochStart> epochs = new ArrayList<>();
        for (long index = Math.max(1, base.index()); index <= lastIndex(); index++) {
            if (epochs.isEmpty()
                    || epochs.get(epochs.size() - 1).epoch() != at(index).epoch()) {
                epochs.add(new EpochStart(index, at(index).epoch()));
            }
        }
        long timestamp = at(lastIndex()).timestamp();
        return new RecoveredReplica(lineage, highestEpoch, boots, firstIndex(), lastIndex(), epochs, timestamp, chosen);
    }

    /** Returns the entries of the log, after those that were compacted. */
    List<SimState.Entry> entries(SimState any) {
        List<SimState.Entry> entries = any.at(base).entries();
        log.forEach(entry -> entries.add(SimState.Entry.of(entry)));
        return entries;
    }
}
