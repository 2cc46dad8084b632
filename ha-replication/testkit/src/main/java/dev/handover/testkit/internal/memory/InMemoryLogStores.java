package dev.handover.testkit.internal.memory;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.RecoveredReplica;
import dev.handover.replication.protocol.internal.RecoveredReplica.EpochStart;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.OpeningListener;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Logs in memory that survive a crash of their node as a disk does: only synced entries are kept. */
public final class InMemoryLogStores implements NodeRuntime.LogStores {
    private final class Disk {
        final UUID logId = environment.randomUuid();
        final List<LogEntry> durable = new ArrayList<>();
        final InMemorySnapshots snapshots = new InMemorySnapshots(environment);
        /** Position of the last entry before {@link #durable}. */
        SnapshotPosition before = SnapshotPosition.NONE;

        @Nullable
        UUID lineage;

        long highestEpoch;
        long boots;
        boolean open;
        volatile boolean failing;
        volatile CompletableFuture<Boolean> held = CompletableFuture.completedFuture(true);
        volatile boolean forcing;
        volatile Duration forceTime = Duration.ZERO;

        long lastIndex() {
            return before.index() + durable.size();
        }
    }

    private final Environment environment;
    private final Map<String, Disk> disks = new ConcurrentHashMap<>();

    public InMemoryLogStores(Environment environment) {
        this.environment = environment;
    }

    private Disk disk(GroupId group, NodeId node) {
        return disks.computeIfAbsent(node + "/" + group, key -> new Disk());
    }

    /** Returns the index of the first entry in the log. */
    public long firstIndex(GroupId group, NodeId node) {
        Disk disk = disk(group, node);
        synchronized (disk) {
            return disk.before.index() + 1;
        }
    }

    /** Replaces the disk by an empty one. No node may be using it. */
    public void wipe(GroupId group, NodeId node) {
        disks.remove(node + "/" + group);
    }

    /** Lets all further syncs of this log fail. */
    public void failForce(GroupId group, NodeId node) {
        disk(group, node).failing = true;
    }

    /** Blocks syncs of this log until the registration is closed. */
    public Registration holdForce(GroupId group, NodeId node) {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        disk(group, node).held = released;
        return () -> released.complete(true);
    }

    /** Sets how long each sync of this log takes. */
    public void slowForce(GroupId group, NodeId node, Duration time) {
        disk(group, node).forceTime = time;
    }

    /** Returns whether a sync of this log is in progress. */
    public boolean isForcing(GroupId group, NodeId node) {
        return disk(group, node).forcing;
    }

    /** Returns the durable entries of this log. */
    public List<LogEntry> durable(GroupId group, NodeId node) {
        Disk disk = disk(group, node);
        synchronized (disk) {
            return List.copyOf(disk.durable);
        }
    }

    @Override
    public LogStore open(Path directory, GroupId group, NodeId node, OpeningListener listener) throws IOException {
        Disk disk = disk(group, node);
        synchronized (disk) {
            if (disk.open) {
                throw new IOException("locked");
            }
            disk.open = true;
            disk.boots++;
            return new Store(disk);
        }
    }

    private final class Store implements LogStore {
        private final Disk disk;
        private final RecoveredReplica recovered;
        private final List<LogEntry> entries;

        Store(Disk disk) {
            this.disk = disk;
            entries = new ArrayList<>(disk.durable);
            SnapshotPosition snapshot = disk.snapshots.list().isEmpty()
                    ? SnapshotPosition.NONE
                    : disk.snapshots.list().get(0).position();
            if (contradicts(snapshot)) { // The snapshot was received, and the log was not reset before the crash.
                entries.clear();
                disk.durable.clear();
                disk.before = snapshot;
            }
            List<EpochStart> epochs = new ArrayList<>();
            long epoch = disk.before.epoch();
            if (!disk.before.isNone()) {
                epochs.add(new EpochStart(disk.before.index(), epoch));
            }
            for (LogEntry entry : entries) {
                if (entry.epoch() > epoch) {
                    epoch = entry.epoch();
                    epochs.add(new EpochStart(entry.index(), epoch));
                }
            }
            recovered = new RecoveredReplica(
                    disk.lineage,
                    disk.highestEpoch,
                    disk.boots,
                    disk.before.index() + 1,
                    disk.lastIndex(),
                    epochs,
                    entries.isEmpty()
                            ? disk.before.timestamp()
                            : entries.get(entries.size() - 1).timestamp(),
                    snapshot);
        }

        @Override
        public UUID logId() {
            return disk.logId;
        }

        @Override
        public RecoveredReplica recovered() {
            return recovered;
        }

        private boolean contradicts(SnapshotPosition snapshot) {
            int at = at(snapshot.index());
            return at >= entries.size() || (at >= 0 && entries.get(at).epoch() != snapshot.epoch());
        }

        /** Returns the position of an index in {@link #entries}. */
        private int at(long index) {
            return Math.toIntExact(index - disk.before.index() - 1);
        }

        @Override
        public synchronized long firstWithin(long toIndex, long bytes) {
            long sum = 0;
            int at = at(toIndex);
            while (at >= 0 && at < entries.size() && sum + entries.get(at).size() <= bytes) {
                sum += entries.get(at--).size();
            }
            return disk.before.index() + 2 + at;
        }

        @Override
        public synchronized void append(List<LogEntry> more) {
            for (LogEntry entry : more) {
                if (at(entry.index()) != entries.size()) {
                    throw new IllegalStateException(
                            "entry " + entry + " behind " + entries.size() + " entries from " + firstIndex() + " on");
                }
                entries.add(entry.withOwnPayload());
            }
        }

        @Override
        public synchronized void truncate(long fromIndex) {
            entries.subList(at(fromIndex), entries.size()).clear();
            synchronized (disk) {
                if (disk.lastIndex() >= fromIndex) {
                    disk.durable.subList(at(fromIndex), disk.durable.size()).clear();
                }
            }
        }

        @Override
        public void saveState(UUID lineage, long highestEpoch) {
            synchronized (disk) {
                disk.lineage = lineage;
                disk.highestEpoch = highestEpoch;
            }
        }

        @Override
        public void force() throws IOException {
            if (!disk.forceTime.isZero()) {
                environment.park(disk.forceTime.toNanos());
            }
            awaitRelease();
            forceNow();
        }

        private void awaitRelease() throws IOException {
            disk.forcing = true;
            try {
                environment.get(disk.held, 30, TimeUnit.SECONDS);
            } catch (TimeoutException | ExecutionException e) {
                throw new IOException("the test held this force for too long", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException(e);
            } finally {
                disk.forcing = false;
            }
        }

        private synchronized void forceNow() throws IOException {
            if (disk.failing) {
                throw new IOException("the test lets this force fail");
            }
            synchronized (disk) {
                disk.durable.addAll(entries.subList(disk.durable.size(), entries.size()));
            }
        }

        @Override
        public synchronized List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) {
            List<LogEntry> result = new ArrayList<>();
            long bytes = 0;
            for (long i = fromIndex; i <= toIndex && (result.isEmpty() || bytes < maxBytes); i++) {
                LogEntry entry = entries.get(at(i));
                result.add(entry);
                bytes += entry.size();
            }
            return result;
        }

        @Override
        public SnapshotStore snapshots() {
            return disk.snapshots;
        }

        @Override
        public synchronized long firstIndex() {
            return disk.before.index() + 1;
        }

        @Override
        public synchronized void compact(long beforeIndex) {
            if (disk.snapshots.list().stream().noneMatch(one -> one.position().index() >= beforeIndex - 1)) {
                throw new IllegalArgumentException("no snapshot holds everything before " + beforeIndex);
            }
            synchronized (disk) {
                int count = Math.min(at(beforeIndex), disk.durable.size());
                if (count <= 0) {
                    return;
                }
                LogEntry last = disk.durable.get(count - 1);
                disk.before = new SnapshotPosition(last.index(), last.epoch(), last.timestamp());
                disk.durable.subList(0, count).clear();
                entries.subList(0, count).clear();
            }
        }

        @Override
        public synchronized void reset(SnapshotInfo installed) {
            if (!disk.snapshots.list().contains(installed)) {
                throw new IllegalArgumentException("not there: " + installed);
            }
            synchronized (disk) {
                disk.before = installed.position();
                disk.durable.clear();
                entries.clear();
            }
        }

        @Override
        public void close() {
            synchronized (disk) {
                disk.open = false;
            }
        }
    }
}
