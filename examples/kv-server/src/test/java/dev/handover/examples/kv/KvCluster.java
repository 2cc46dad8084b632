package dev.handover.examples.kv;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import dev.handover.harness.Child;
import dev.handover.harness.ZooKeeperProcess;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A cluster of kv-server processes, with a ZooKeeper or as their own voters, for tests that kill and pause them:
 *
 * <pre>{@code try (KvCluster cluster = KvCluster.in(directory).nodes(3).start()) { KvNode leader = cluster.leader();
 * leader.kill(); KvNode next = cluster.awaitOtherLeader(leader); leader.start(); cluster.awaitInSync(3); } }</pre>
 *
 * <p>The runnable jar is looked for in {@code examples/kv-server/target}, or where the system property {@code kv.jar}
 * says; so these tests run after {@code package}. Logs of all processes are in the directory.
 */
public final class KvCluster implements AutoCloseable {

    private final Builder options;
    private final List<KvNode> nodes = new ArrayList<>();
    private final int zooKeeperPort;
    private Child zooKeeper;

    private KvCluster(Builder options) {
        this.options = options;
        this.zooKeeperPort = FreePort.next();
        for (int i = 0; i < options.nodes; i++) {
            nodes.add(new KvNode(
                    this,
                    String.valueOf((char) ('a' + i)),
                    FreePort.next(),
                    FreePort.next(),
                    FreePort.next(),
                    FreePort.next()));
        }
    }

    /** Begins to describe a cluster that keeps everything in that directory. */
    public static Builder in(Path directory) {
        return new Builder(directory);
    }

    /** The runnable jar. */
    public static Path jar() {
        String property = System.getProperty("kv.jar");
        Path jar = property != null
                ? Path.of(property)
                : ProjectFiles.ROOT.resolve("examples/kv-server/target/kv-server.jar");
        if (!Files.isRegularFile(jar)) {
            throw new AssertionError(jar + " is missing: run 'mvn -DskipTests package' before, or set -Dkv.jar");
        }
        return jar;
    }

    public List<KvNode> nodes() {
        return List.copyOf(nodes);
    }

    public KvNode node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    /** Nodes whose process runs, paused ones too. */
    public List<KvNode> alive() {
        return nodes.stream().filter(KvNode::isAlive).toList();
    }

    public Path directory() {
        return options.directory;
    }

    public String connectString() {
        return placement().zooKeeperHost() + ":" + zooKeeperPort;
    }

    /** Returns whether the nodes are voters, so that there is no ZooKeeper. */
    public boolean hasVoters() {
        return options.voters;
    }

    /** Returns the value of {@code --voters}. */
    public String voters() {
        return nodes.stream()
                .map(node -> node.id() + "=" + placement().host(node.id()) + ":" + node.peerPort())
                .collect(Collectors.joining(","));
    }

    /** ZooKeeper's process, to be killed, paused and resumed. With voters there is none. */
    public Child zooKeeper() {
        return zooKeeper;
    }

    /** Starts ZooKeeper again after it was killed, on its old port and data. */
    public void startZooKeeper() throws IOException {
        zooKeeper = ZooKeeperProcess.alone(
                        directory().resolve("zookeeper"), placement().zooKeeperHost(), zooKeeperPort)
                .program()
                .errorsTo(directory().resolve("zookeeper.log"))
                .start();
        ZooKeeperProcess.awaitServing(zooKeeper);
    }

    /** Returns the line that a kv-server prints when it serves. */
    public static String awaitReady(Child server) {
        return server.awaitLine("'ready'", line -> line.startsWith("ready"));
    }

    /** The node that leads; waits for one. */
    public KvNode leader() {
        return awaitOtherLeader(null);
    }

    /** A node that leads and serves, another one than that. */
    public KvNode awaitOtherLeader(KvNode notThis) {
        return Await.value(
                        notThis == null ? "a leader" : "a leader other than " + notThis,
                        () -> nodes.stream()
                                .filter(node -> node != notThis && node.leads())
                                .toList(),
                        leaders -> !leaders.isEmpty())
                .get(0);
    }

    /** Waits until the leader says that so many replicas are in sync, itself included. */
    public void awaitInSync(int count) {
        Await.despiteExceptions(count + " replicas in sync", () -> saysInSync(count));
    }

    /**
     * Whether the leader says at the moment that so many replicas are in sync, itself included. One that was replaced
     * without knowing it yet still calls itself the leader: whoever is in a later epoch shows it.
     */
    public boolean saysInSync(int count) {
        List<Map<String, String>> infos = nodes.stream()
                .filter(KvNode::isAlive)
                .map(KvCluster::infoOf)
                .filter(info -> info.containsKey("epoch"))
                .toList();
        long newest = infos.stream().mapToLong(KvCluster::epoch).max().orElse(0);
        return infos.stream()
                .anyMatch(info -> epoch(info) == newest
                        && "LEADER".equals(info.get("state"))
                        && Integer.toString(count).equals(info.get("in_sync_count")));
    }

    private static long epoch(Map<String, String> info) {
        return Long.parseLong(info.get("epoch"));
    }

    private static Map<String, String> infoOf(KvNode node) {
        try {
            return node.info();
        } catch (IOException e) {
            return Map.of(); // it does not answer: another may lead
        }
    }

    /** Kills whatever still runs. */
    @Override
    public void close() {
        for (KvNode node : nodes) {
            if (node.isAlive()) {
                node.kill();
            }
        }
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }

    Placement placement() {
        return options.placement;
    }

    List<String> jvmOptions() {
        return options.jvmOptions;
    }

    boolean hasSideGroups() {
        return options.sideGroups;
    }

    /** What a node's process runs. */
    List<String> program() {
        return hasSideGroups()
                ? List.of("-cp", jar() + File.pathSeparator + location(SideMain.class), SideMain.class.getName())
                : List.of("-jar", jar().toString());
    }

    boolean hasOpsPorts() {
        return options.opsPorts;
    }

    List<String> serverOptions() {
        return options.serverOptions;
    }

    /** Returns the option that names the configuration store. */
    List<String> store() {
        if (options.voters) {
            return List.of("--voters", voters());
        }
        return List.of("--zookeeper", connectString());
    }

    Path opsToken() {
        return directory().resolve("token");
    }

    private void startAll() throws IOException {
        if (!options.voters) {
            startZooKeeper();
        }
        if (options.opsPorts) {
            Files.writeString(opsToken(), KvNode.OPS_TOKEN); // once: a node may be reading it
        }
        for (KvNode node : nodes) {
            node.start();
        }
        for (KvNode node : nodes) {
            node.awaitReady();
        }
        awaitInSync(nodes.size());
    }

    private static Path location(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        try {
            return Path.of(source.getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new AssertionError(e);
        }
    }

    /** Describes a cluster. */
    public static final class Builder {
        private final Path directory;
        private int nodes = 3;
        private boolean voters;
        private boolean opsPorts;
        private boolean sideGroups;
        private Placement placement = Placement.LOOPBACK;
        private List<String> jvmOptions = List.of(
                "-Xmx256m",
                "-XX:+UseTransparentHugePages",
                "-XX:TieredStopAtLevel=1", // processes of tests live for seconds, and the second compiler would take
                // most of them
                "-XX:+ExitOnOutOfMemoryError");
        private List<String> serverOptions = List.of();

        private Builder(Path directory) {
            this.directory = directory;
        }

        /** How many, named a, b, c and so on; default 3. */
        public Builder nodes(int count) {
            nodes = count;
            return this;
        }

        /** Nodes live elsewhere than on the loop-back interface. */
        public Builder placement(Placement newPlacement) {
            placement = newPlacement;
            return this;
        }

        /** Every node has an operations port, with the token {@link KvNode#OPS_TOKEN}. */
        public Builder opsPorts() {
            opsPorts = true;
            return this;
        }

        /** Every node carries small groups as well, see {@link SideGroups}. */
        public Builder sideGroups() {
            sideGroups = true;
            return this;
        }

        /** Whether all nodes are voters instead of using a ZooKeeper; default false. */
        public Builder voters(boolean allVote) {
            voters = allVote;
            return this;
        }

        /** Options of the nodes' JVMs instead of small heaps. */
        public Builder jvmOptions(String... options) {
            jvmOptions = List.of(options);
            return this;
        }

        /** Further options of the nodes, such as {@code --timeout 2s}. */
        public Builder serverOptions(String... options) {
            serverOptions = List.of(options);
            return this;
        }

        /** Starts everything and waits until all nodes are in sync. */
        public KvCluster start() throws IOException {
            Files.createDirectories(directory);
            KvCluster cluster = new KvCluster(this);
            try {
                cluster.startAll();
                return cluster;
            } catch (IOException | RuntimeException | Error e) {
                cluster.close();
                throw e;
            }
        }
    }
}
