package dev.handover.archive;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.archive.internal.source.ArchiveSource;
import dev.handover.archive.internal.source.EntryBuffer;
import dev.handover.replication.protocol.internal.LogEntry;
import dev.handover.replication.protocol.internal.SnapshotPosition;
import dev.handover.replication.storage.internal.SnapshotInfo;
import dev.handover.replication.storage.internal.SnapshotSink;
import dev.handover.replication.storage.internal.SnapshotSource;
import dev.handover.replication.storage.internal.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** A replica of which the test says what it has. */
public final class FakeSource implements ArchiveSource, SnapshotStore {
    public static final GroupId GROUP = GroupId.of("orders");
    public static final UUID LINEAGE = UUID.fromString("6f1c2f3e-0000-4000-8000-000000000001");

    private static final byte[] CONTENT = new byte[1_000];

    private final List<LogEntry> log = new ArrayList<>();
    private final List<SnapshotInfo> snapshots = new ArrayList<>();
    private final ReplicaId self;
    private final EntryBuffer newest = new EntryBuffer();
    private volatile List<ReplicaId> inSync;

    /** Whether the replica knows no configuration yet. */
    public volatile boolean isStarting;

    public volatile long epoch = 5;
    public volatile UUID lineage = LINEAGE;
    /** The lineage in the configuration store; null if it is that of the replica. */
    public volatile @Nullable UUID storedLineage;

    public volatile boolean isDisposable;
    /** Whether the configuration store does not answer. */
    public volatile boolean isCutOff;

    public volatile boolean knowsNoLeader;

    private volatile ReplicaId leader;
    private long firstIndex = 1;
    /** Entries that the replica does not know to be committed, though they may be. */
    public volatile int uncommitted;

    private long timeMillis = 1_700_000_000_000L;

    public FakeSource(String node) {
        self = replica(node);
        leader = self;
        inSync = List.of(self);
    }

    static ReplicaId replica(String node) {
        return new ReplicaId(NodeId.of(node), UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8)));
    }

    /** Of these nodes, the first one leads. */
    public void inSync(String... nodes) {
        List<ReplicaId> all = new ArrayList<>();
        for (String node : nodes) {
            all.add(replica(node));
        }
        leader = all.get(0);
        inSync = all;
    }

    public static String text(long index) {
        return "command " + index;
    }

    public synchronized void commit(int count) {
        for (int i = 0; i < count; i++) {
            long index = log.size() + 1L;
            byte[] payload = text(index).getBytes(StandardCharsets.UTF_8);
            log.add(new LogEntry(index, 3, timeMillis, LogEntry.Kind.COMMAND, 0, 0, 0, payload));
        }
        newest.add(log.subList(log.size() - count, log.size()));
    }

    public synchronized long timeMillis() {
        return timeMillis;
    }

    public synchronized void sleepDays(int days) {
        timeMillis += days * 86_400_000L;
    }

    /** Takes one of everything committed. */
    public synchronized void snapshot() {
        CRC32C checksum = new CRC32C();
        checksum.update(CONTENT);
        snapshots.add(
                0,
                new SnapshotInfo(
                        UUID.randomUUID(),
                        new SnapshotPosition(log.size(), 3, timeMillis),
                        lineage,
                        null,
                        1,
                        timeMillis,
                        CONTENT.length,
                        (int) checksum.getValue()));
    }

    /** The entries before this one are gone. */
    public synchronized void compact(long first) {
        firstIndex = first;
    }

    @Override
    public GroupId group() {
        return GROUP;
    }

    @Override
    public ReplicaId self() {
        return self;
    }

    @Override
    public Configuration configuration() {
        return isStarting
                ? null
                : new Configuration(lineage, epoch, leader, inSync, 1, 1, new UUID(1, 1), "test", 0, List.of(), 0);
    }

    @Override
    public boolean isDisposable() {
        return isDisposable;
    }

    @Override
    public UUID storedLineage() throws IOException {
        if (isCutOff) {
            throw new IOException("the configuration store does not answer");
        }
        UUID other = storedLineage;
        return other == null ? lineage : other;
    }

    @Override
    public synchronized long commitIndex() {
        return log.size();
    }

    @Override
    public synchronized long lastIndex() {
        return knowsNoLeader ? Long.MAX_VALUE : log.size() + uncommitted;
    }

    @Override
    public synchronized long firstIndex() {
        return firstIndex;
    }

    @Override
    public synchronized List<LogEntry> read(long fromIndex, int maxBytes) throws IOException {
        if (fromIndex < firstIndex) {
            throw new IOException("entry " + fromIndex + " is gone");
        }
        return List.copyOf(log.subList((int) fromIndex - 1, (int) Math.min(log.size(), fromIndex + 99)));
    }

    @Override
    public EntryBuffer newest() {
        return newest;
    }

    @Override
    public SnapshotStore snapshots() {
        return this;
    }

    @Override
    public synchronized List<SnapshotInfo> list() {
        return List.copyOf(snapshots);
    }

    @Override
    public SnapshotSource open(SnapshotInfo snapshot) {
        return new SnapshotSource() {
            @Override
            public SnapshotInfo info() {
                return snapshot;
            }

            @Override
            public int read(long position, ByteBuffer target) {
                int count = (int) Math.min(target.remaining(), snapshot.bytes() - position);
                target.put(new byte[Math.max(0, count)]);
                return count <= 0 ? -1 : count;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public SnapshotSink create(
            SnapshotPosition position, UUID lineage, @Nullable Configuration configuration, int featureLevel) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SnapshotSink receive(SnapshotInfo remote) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void prune(int keep) {
        throw new UnsupportedOperationException();
    }
}
