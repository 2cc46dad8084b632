package dev.handover.compatibility;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.netty.NettyTransport;
import dev.handover.replication.HaNode;
import dev.handover.replication.ReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Uses only what the last release has, too: {@link ReleasedLibraries} runs it with those classes. */
final class NodeInstance implements Instance {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Numbers numbers = new Numbers();
    private final BreakableTransport connections = new BreakableTransport(NettyTransport.listen("127.0.0.1", 0));
    private final HaNode node;
    private final ReplicatedLog log;

    /** @param maxFeatureLevel as in {@link HaNode.Builder#maxFeatureLevel}; 0 for the default */
    NodeInstance(String name, String group, String zooKeeper, Path directory, int maxFeatureLevel) {
        HaNode.Builder builder = HaNode.builder(NodeId.of(name))
                .configurationStore(ZooKeeperConfigurationStore.builder(zooKeeper)
                        .cluster("handover")
                        .build())
                .transport(connections.transport())
                .dataDirectory(directory)
                .commandTimeout(LIMIT);
        if (maxFeatureLevel > 0) {
            builder.maxFeatureLevel(maxFeatureLevel);
        }
        node = builder.start();
        log = node.join(GroupId.of(group), numbers);
    }

    @Override
    public String name() {
        return node.id().value();
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] command) {
        return log.submit(command);
    }

    @Override
    public void awaitReady() throws Exception {
        log.awaitInSync(LIMIT).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public boolean isLeader() {
        return log.status().role() == Role.LEADER;
    }

    @Override
    public int featureLevel() {
        Configuration configuration = log.status().configuration();
        return Objects.requireNonNull(configuration, "configuration").featureLevel();
    }

    @Override
    public List<Integer> applied() {
        return numbers.applied();
    }

    @Override
    public void disconnect() {
        connections.disconnect();
    }

    @Override
    public void close() {
        node.close();
    }
}
