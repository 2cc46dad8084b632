package dev.handover.examples.archive;

import dev.handover.ProjectFiles;
import dev.handover.examples.kv.KvCluster;
import dev.handover.harness.Child;
import dev.handover.harness.Network;
import dev.handover.harness.Program;
import dev.handover.harness.ZooKeeperProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A data centre: a network namespace with a switch, ZooKeeper and clients, and one for each kv-server. No network
 * leads out of it. What its machines have on their disks is in a directory.
 */
final class Site implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(120);
    static final List<String> NODES = List.of("a", "b", "c");

    static final int RESP = 7000;
    static final int OPS = 9100;

    /** The system property in which a {@link SiteClient} gets the addresses of the nodes. */
    static final String HOSTS = "site.hosts";

    private static final int PEER = 7100;

    private final Path directory;
    private final Network network;
    private final Map<String, Child> processes = new LinkedHashMap<>();
    private final List<Child> clients = new ArrayList<>();

    Site(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
        network = Network.isolated(NODES);
    }

    String zooKeeper() {
        return network.bridgeAddress() + ":2181";
    }

    private static Program java(List<String> prefix) {
        Path classes = KvCluster.jar().resolveSibling("kv-server.jsa"); // used if it exists
        return Program.of(Program.JAVA, "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:SharedArchiveFile=" + classes)
                .under(prefix)
                .limit(SOON);
    }

    private void start(String name, Program program) {
        processes.put(name, program.errorsTo(directory.resolve(name + ".log")).start());
    }

    void startZooKeeper() {
        String[] address = zooKeeper().split(":", -1);
        start(
                "zookeeper",
                ZooKeeperProcess.alone(directory.resolve("zookeeper-data"), address[0], Integer.parseInt(address[1]))
                        .program()
                        .under(network.atBridge())
                        .limit(SOON));
        ZooKeeperProcess.awaitServing(processes.get("zookeeper"));
    }

    /** Starts kv-servers, each with the directory {@code data-NODE}; returns when they are in sync. */
    void start(String archive, List<String> nodes) {
        for (String node : nodes) {
            String host = network.address(node) + ":";
            start(
                    node,
                    java(network.on(node))
                            .with("-jar", KvCluster.jar().toString())
                            .with(
                                    "--id",
                                    node,
                                    "--group",
                                    "kv",
                                    "--data",
                                    data(node).toString())
                            .with("--resp", host + RESP, "--peer", host + PEER, "--ops", host + OPS)
                            .with("--zookeeper", zooKeeper(), "--archive", archive));
        }
        nodes.forEach(node -> KvCluster.awaitReady(processes.get(node)));
    }

    /** A {@link SiteClient}. */
    Child startClient(String... arguments) {
        String hosts = NODES.stream().map(network::address).collect(Collectors.joining(","));
        Child client = Program.java(SiteClient.class, "-Xmx256m", "-D" + HOSTS + "=" + hosts)
                .with(arguments)
                .under(network.atBridge())
                .errorsTo(directory.resolve("client.log"))
                .start();
        clients.add(client);
        return client;
    }

    Path data(String node) {
        return directory.resolve("data-" + node);
    }

    /** Runs {@code ha-admin} here; {@code typed} is what the operator types. */
    Program.Result admin(String typed, String... arguments) {
        Path jar = ProjectFiles.ROOT.resolve("ha-admin/target/ha-admin.jar");
        return Program.java("-jar", jar.toString())
                .with(arguments)
                .under(network.atBridge())
                .input(typed)
                .limit(SOON)
                .run();
    }

    /** Stops the kv-servers in order, and leaves ZooKeeper. */
    void stopServers() {
        List<Child> servers = NODES.stream()
                .filter(processes::containsKey)
                .map(processes::remove)
                .toList();
        servers.forEach(Child::terminate);
        servers.forEach(Child::awaitExit);
    }

    /** All machines lose their power at the same moment, and the disks of the kv-servers are lost. */
    void lose() throws IOException {
        processes.values().forEach(process -> process.handle().destroyForcibly());
        processes.values().forEach(Child::kill);
        processes.clear();
        for (Child client : clients) {
            client.kill();
        }
        for (String node : NODES) {
            delete(data(node));
        }
    }

    static void delete(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            lose();
        } finally {
            network.close();
        }
    }
}
