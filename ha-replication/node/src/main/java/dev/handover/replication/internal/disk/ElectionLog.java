package dev.handover.replication.internal.disk;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.ElectionIds;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import dev.handover.replication.storage.internal.SnapshotSource;
import dev.handover.replication.storage.internal.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log of an election, which has one barrier for each leadership and ends with its process (E1). The event loop
 * writes it, so that an election never waits for a disk. Any thread may read.
 */
public final class ElectionLog implements LogStore, SnapshotStore {

    private static final int READ_BYTES = 64 << 10;

    private final GroupId group;
    private final UUID logId;
    private final List<LogEntry> entries = new ArrayList<>();

    public ElectionLog(GroupId group, UUID random) {
        this.group = group;
        logId = ElectionIds.tagged(random);
    }

    private String noState() {
        return "A node has sent a command, which this replica cannot keep: it has joined the group by"
                + " HaNode.leadership(\"" + group + "\"), without a state machine. Join it with the state machine of"
                + " the other nodes and use ReplicatedLog.leadership(), or give the election another name; then restart"
                + " the process";
    }

    /** Returns whether a log on disk has nothing that an election would not have. Blocks. */
    public static boolean hasNoData(LogStore log) throws IOException {
        RecoveredReplica found = log.recovered();
        long next = found.firstIndex();
        while (found.snapshot().isNone() && next <= found.lastIndex()) {
            List<LogEntry> some = log.read(next, found.lastIndex(), READ_BYTES);
            if (hasCommand(some)) {
                return false;
            }
            next += some.size();
        }
        return found.snapshot().isNone();
    }

    /**
     * Executes writes and reads at once.
     *
     * @return the last write; 0 if there was none, or if the replica has to stop
     */
    public synchronized long execute(List<Effect> operations, Consumer<Event> replica) {
        long writeId = 0;
        for (Effect operation : operations) {
            if (operation instanceof Effect.WriteEntries write) {
                if (hasCommand(write.entries())) {
                    replica.accept(new Event.DataLost(noState()));
                    return 0;
                }
                append(write.entries());
            } else if (operation instanceof Effect.TruncateLog truncate) {
                truncate(truncate.fromIndex());
            } else if (operation instanceof Effect.Fetch fetch) {
                replica.accept(
                        new Event.Fetched(fetch.fetchId(), read(fetch.fromIndex(), fetch.toIndex(), fetch.maxBytes())));
            }
            writeId = operation instanceof Effect.Write write ? write.writeId() : writeId;
        }
        return writeId;
    }

    private static boolean hasCommand(List<LogEntry> more) {
        for (LogEntry entry : more) { // no lambda, because this runs during a failover
            if (entry.kind() != LogEntry.Kind.BARRIER) {
                return true;
            }
        }
        return false;
    }

    @Override
    public UUID logId() {
        return logId;
    }

    @Override
    public RecoveredReplica recovered() {
        return RecoveredReplica.empty();
    }

    @Override
    public synchronized void append(List<LogEntry> more) {
        for (LogEntry entry : more) {
            entries.add(entry.withOwnPayload());
        }
    }

    @Override
    public synchronized void truncate(long fromIndex) {
        entries.subList(Math.toIntExact(fromIndex - 1), entries.size()).clear();
    }

    @Override
    public void saveState(UUID lineage, long highestEpoch) {}

    @Override
    public void force() {}

    @Override
    public synchronized List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) {
        List<LogEntry> found = new ArrayList<>();
        long bytes = 0;
        for (long index = fromIndex;
                index <= Math.min(toIndex, entries.size()) && (found.isEmpty() || bytes < maxBytes);
                index++) {
            LogEntry entry = entries.get(Math.toIntExact(index - 1));
            found.add(entry);
            bytes += entry.size();
        }
        return found;
    }

    @Override
    public long firstIndex() {
        return 1;
    }

    @Override
    public long firstWithin(long toIndex, long bytes) {
        return 1;
    }

    @Override
    public void close() {}

    // ---- it has no snapshots

    @Override
    public SnapshotStore snapshots() {
        return this;
    }

    @Override
    public List<SnapshotInfo> list() {
        return List.of();
    }

    @Override
    public void compact(long beforeIndex) {}

    @Override
    public void prune(int keep) {}

    @Override
    public void reset(SnapshotInfo installed) throws IOException {
        throw new IOException(noState());
    }

    @Override
    public SnapshotSink create(
            SnapshotPosition position, UUID lineage, @Nullable Configuration configuration, int featureLevel)
            throws IOException {
        throw new IOException(noState());
    }

    @Override
    public SnapshotSource open(SnapshotInfo snapshot) throws IOException {
        throw new IOException(noState());
    }

    @Override
    public SnapshotSink receive(SnapshotInfo remote) throws IOException {
        throw new IOException(noState());
    }
}
