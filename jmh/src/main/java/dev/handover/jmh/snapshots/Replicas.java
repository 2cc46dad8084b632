package dev.handover.jmh.snapshots;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.archive.ArchiveStores;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import dev.handover.replication.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Replicas of one group in this JVM, with logs on disk, Netty over loopback and an embedded ZooKeeper. They take
 * snapshots on request, and keep no more log than necessary.
 */
final class Replicas implements AutoCloseable {
    static final GroupId GROUP = GroupId.of("bench");
    private static final Duration WAIT = Duration.ofMinutes(10);

    private final long stateBytes;
    private final Path directory;
    private final EmbeddedZooKeeper zooKeeper;
    private final Map<String, Replica> running = new TreeMap<>();
    private boolean archives;

    Replicas(long stateBytes) throws Exception {
        this.stateBytes = stateBytes;
        directory = Files.createTempDirectory(Path.of(""), "snapshots");
        zooKeeper = EmbeddedZooKeeper.builder()
                .dataDirectory(directory.resolve("zookeeper"))
                .start();
        zooKeeper.awaitServing(WAIT);
    }

    /** A running replica. */
    record Replica(HaNode node, ReplicatedLog log, LargeState state) {
        void awaitInSync() throws Exception {
            log.awaitInSync(WAIT).get();
        }
    }

    /**
     * Returns a state for a new replica. It is created beforehand, so that the allocation of its memory is not
     * measured.
     */
    LargeState state() {
        return new LargeState(stateBytes).filled();
    }

    /** Starts a replica with the data in its directory, and returns immediately. */
    Replica start(String id, LargeState state) throws IOException {
        HaNode.Builder builder = HaNode.builder(NodeId.of(id))
                .configurationStore(ZooKeeperConfigurationStore.builder(zooKeeper.connectString())
                        .cluster("handover")
                        .build())
                .transport(NettyTransport.listen("127.0.0.1", 0))
                .dataDirectory(data(id))
                .storage(StorageOptions.defaults().withSegmentBytes(4 << 20))
                .snapshotBytes(1L << 44)
                .snapshotInterval(Duration.ofDays(30))
                .snapshotMarginBytes(0);
        if (archives) {
            builder.archive(ArchiveStores.open(archiveLocation()));
        }
        HaNode node = builder.start();
        Replica replica = new Replica(node, node.join(GROUP, state), state);
        running.put(id, replica);
        return replica;
    }

    /** Makes replicas that are started from now on archive their group. */
    void archive() throws IOException {
        Files.createDirectories(directory.resolve("archive"));
        archives = true;
    }

    String archiveLocation() {
        return "file:" + directory.resolve("archive").toAbsolutePath();
    }

    ConfigurationStore configurations() {
        return ZooKeeperConfigurationStore.connect(zooKeeper.connectString());
    }

    /** Shuts a replica down in an orderly way. */
    void stop(String id) {
        Replica stopped = running.remove(id);
        if (stopped != null) {
            stopped.node.close();
        }
    }

    /** Deletes all data of a stopped replica. */
    void wipe(String id) throws IOException {
        delete(data(id));
    }

    Path data(String id) {
        return directory.resolve(id);
    }

    private static void delete(Path from) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Override
    public void close() throws IOException {
        running.values().forEach(replica -> replica.node.close());
        running.clear();
        zooKeeper.close();
        delete(directory);
    }
}
