package dev.handover.examples.demo;

import dev.handover.coordination.RecordOutcome;
import dev.handover.coordination.RecordStore;
import dev.handover.election.zookeeper.ZooKeeperConfigurationStore;
import dev.handover.examples.harness.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three kv-servers in one temporary directory, each in a process of its own. They keep the configuration of their group
 * themselves, unless a ZooKeeper is wanted.
 */
final class Cluster implements AutoCloseable {
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final int TAIL_LINES = 25;
    private static final String EXERCISE = "exercise";
    private static final int EXERCISES = 1000;

    /** Null without a ZooKeeper. */
    private final @Nullable KvNode zooKeeper;

    private final List<KvNode> nodes = new ArrayList<>();

    /**
     * Prepares the servers, which {@link #start} starts. Starts the ZooKeeper if there is one.
     *
     * @param directory existing directory for data and logs
     */
    Cluster(Path directory, Options options) throws IOException {
        List<InetSocketAddress> ports = Ports.choose(2 * IDS.size() + 1).stream()
                .map(port -> new InetSocketAddress(Ports.HOST, port))
                .toList();
        zooKeeper = options.zooKeeper()
                ? KvNode.zooKeeper(options.kvServerJar(), directory.resolve("zookeeper"), ports.get(2 * IDS.size()))
                : null;
        try {
            List<String> store = zooKeeper == null
                    ? List.of("--voters", voters(ports))
                    : List.of("--zookeeper", startZooKeeper(zooKeeper));
            for (int i = 0; i < IDS.size(); i++) {
                String id = IDS.get(i);
                nodes.add(new KvNode(
                        id,
                        options.kvServerJar(),
                        directory.resolve(id),
                        ports.get(2 * i),
                        ports.get(2 * i + 1),
                        store,
                        options.jvmOptions()));
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Returns all servers with the addresses at which they reach each other. */
    private static String voters(List<InetSocketAddress> ports) {
        return IntStream.range(0, IDS.size())
                .mapToObj(i -> IDS.get(i) + "=" + KvNode.text(ports.get(2 * i + 1)))
                .collect(Collectors.joining(","));
    }

    private static String startZooKeeper(KvNode server) throws IOException {
        server.start();
        String connectString = KvNode.text(server.resp());
        exercise(connectString);
        return connectString;
    }

    /**
     * Warms up a new ZooKeeper with the requests of a failover, so that it answers like one that has run for a long
     * time.
     */
    private static void exercise(String connectString) throws IOException {
        ZooKeeperConfigurationStore store = ZooKeeperConfigurationStore.builder(connectString)
                .operationTimeout(Duration.ofMinutes(1)) // the server is still starting
                .build();
        try {
            RecordStore records = store.records();
            byte[] like = new byte[512]; // a configuration has a few hundred bytes
            for (int version = RecordStore.NOT_EXISTING; version < EXERCISES; version++) {
                RecordOutcome outcome =
                        records.compareAndSet(EXERCISE, version, like).join();
                if (!(outcome instanceof RecordOutcome.Applied)) {
                    throw new IOException("the ZooKeeper that was just started does not take writes: " + outcome);
                }
            }
            records.delete(EXERCISE, EXERCISES).join();
        } finally {
            store.close();
        }
    }

    void start() throws IOException {
        for (KvNode node : nodes) {
            node.start();
        }
    }

    List<KvNode> nodes() {
        return List.copyOf(nodes);
    }

    KvNode node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    List<InetSocketAddress> addresses() {
        return nodes.stream().map(KvNode::resp).toList();
    }

    /** Returns the last lines of each server's log. */
    String tails() {
        StringBuilder text = new StringBuilder();
        for (KvNode node : nodes) {
            text.append("--- ")
                    .append(node.log())
                    .append(node.isAlive() ? ", running" : ", not running")
                    .append(System.lineSeparator())
                    .append(node.tail(TAIL_LINES))
                    .append(System.lineSeparator());
        }
        return text.toString();
    }

    /** Kills the servers, and stops the ZooKeeper if there is one. Closing twice has no effect. */
    @Override
    public synchronized void close() {
        nodes.forEach(KvNode::close);
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }
}
