package dev.handover.examples.archive;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.handover.election.zookeeper.DevelopmentZooKeeper;
import dev.handover.examples.kv.JavaProcess;
import dev.handover.examples.kv.KvCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A data centre: a network namespace with a switch, ZooKeeper and clients, and one for each kv-server. No network
 * leads out of it. What its machines have on their disks is in a directory.
 */
final class Site implements AutoCloseable {
    static final Duration SOON = Duration.ofSeconds(120);
    static final List<String> NODES = List.of("a", "b", "c");

    private static final int RESP = 7000;
    private static final int PEER = 7100;
    private static final int OPS = 9100;
    private static final String SWITCH = "198.18.0.1"; // of the range for benchmarks (RFC 2544)
    static final String ZOOKEEPER = SWITCH + ":2181";

    private final String space;
    private final Path directory;
    private final Map<String, JavaProcess> processes = new LinkedHashMap<>();
    private final List<Child> clients = new ArrayList<>();

    private Site(String space, Path directory) {
        this.space = space;
        this.directory = directory;
    }

    /** Builds its networks; skips the test where that is not permitted. */
    static Site build(String name, Path directory) throws IOException {
        Site site =
                new Site("site" + name + Long.toString(ProcessHandle.current().pid(), 36), directory);
        Files.createDirectories(directory);
        String refused = attempt(List.of("ip", "netns", "add", site.space));
        assumeTrue(refused == null, "network namespaces are not permitted here: " + refused);
        try {
            site.must("link", "add", "switch", "type", "bridge");
            site.must("addr", "add", SWITCH + "/24", "dev", "switch");
            site.must("link", "set", "lo", "up");
            site.must("link", "set", "switch", "up");
            for (String node : NODES) {
                ip("netns", "add", site.space(node));
                site.must(
                        "link", "add", "to-" + node, "type", "veth", "peer", "name", "eth0", "netns", site.space(node));
                site.must("link", "set", "to-" + node, "master", "switch", "up");
                ip("-n", site.space(node), "addr", "add", host(node) + "/24", "dev", "eth0");
                ip("-n", site.space(node), "link", "set", "lo", "up");
                ip("-n", site.space(node), "link", "set", "eth0", "up");
            }
            return site;
        } catch (IOException | RuntimeException e) {
            site.close();
            throw e;
        }
    }

    private String space(String node) {
        return space + "-" + node;
    }

    private static String host(String node) {
        return "198.18.0." + (10 + NODES.indexOf(node));
    }

    private void must(String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of("-n", space));
        all.addAll(List.of(arguments));
        ip(all.toArray(String[]::new));
    }

    private static void ip(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments));
        String failure = attempt(command);
        if (failure != null) {
            throw new IOException(command + ": " + failure);
        }
    }

    /** Null, or why it failed. */
    private static String attempt(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? null : output.strip();
        } catch (IOException e) {
            return e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        }
    }

    /** Where clients connect to, for each node. */
    static List<String> resp() {
        return NODES.stream().map(node -> host(node) + ":" + RESP).toList();
    }

    /** Where the nodes show their metrics. */
    static List<String> ops() {
        return NODES.stream().map(node -> host(node) + ":" + OPS).toList();
    }

    private static List<String> inside(String space) {
        return List.of("ip", "netns", "exec", space);
    }

    /** The command that runs another one beside the switch. */
    List<String> inside() {
        return inside(space);
    }

    private JavaProcess java(String name, List<String> prefix, List<String> arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:SharedArchiveFile=" + KvCluster.jar().resolveSibling("kv-server.jsa"))); // if there is one
        all.addAll(arguments);
        JavaProcess process = JavaProcess.start(name, directory.resolve(name + ".log"), prefix, all);
        processes.put(name, process);
        return process;
    }

    void startZooKeeper() throws IOException {
        java(
                        "zookeeper",
                        inside(),
                        List.of(
                                "-cp",
                                KvCluster.jar().toString(),
                                DevelopmentZooKeeper.class.getName(),
                                directory.resolve("zookeeper-data").toString(),
                                ZOOKEEPER))
                .awaitReady(SOON);
    }

    /** Starts kv-servers, each with the directory {@code data-NODE}; returns when they are in sync. */
    void start(String archive, List<String> nodes) throws IOException {
        List<JavaProcess> started = new ArrayList<>();
        for (String node : nodes) {
            started.add(java(
                    node,
                    inside(space(node)),
                    List.of(
                            "-jar",
                            KvCluster.jar().toString(),
                            "--id",
                            node,
                            "--group",
                            "kv",
                            "--data",
                            data(node).toString(),
                            "--resp",
                            host(node) + ":" + RESP,
                            "--peer",
                            host(node) + ":" + PEER,
                            "--ops",
                            host(node) + ":" + OPS,
                            "--zookeeper",
                            ZOOKEEPER,
                            "--archive",
                            archive)));
        }
        for (JavaProcess process : started) {
            process.awaitReady(SOON);
        }
    }

    /** A {@link SiteClient}. */
    Child startClient(String... arguments) throws IOException {
        Child client = Child.start(inside(), directory.resolve("client.log"), SiteClient.class, arguments);
        clients.add(client);
        return client;
    }

    Path data(String node) {
        return directory.resolve("data-" + node);
    }

    /** How a command ended, and what it printed. */
    record Answer(int exitCode, String output) {}

    /** Runs {@code ha-admin} here; {@code typed} is what the operator types. */
    Answer admin(String typed, String... arguments) throws IOException, InterruptedException {
        Path jar = KvCluster.jar()
                .resolveSibling(Path.of("..", "..", "..", "ha-admin", "target", "ha-admin.jar"))
                .normalize();
        List<String> command = new ArrayList<>(inside());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-jar", jar.toString()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write(typed.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Answer(process.waitFor(), output);
    }

    /** Stops the kv-servers in order, and leaves ZooKeeper. */
    void stopServers() {
        List<JavaProcess> servers = NODES.stream()
                .filter(processes::containsKey)
                .map(processes::remove)
                .toList();
        servers.forEach(JavaProcess::terminate);
        servers.forEach(server -> server.awaitExit(SOON));
    }

    /** All machines lose their power at the same moment, and the disks of the kv-servers are lost. */
    void lose() throws IOException {
        processes.values().forEach(process -> ProcessHandle.of(process.pid())
                .ifPresent(ProcessHandle::destroyForcibly));
        processes.values().forEach(JavaProcess::kill);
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
            for (String node : NODES) {
                attempt(List.of("ip", "netns", "del", space(node)));
            }
            attempt(List.of("ip", "netns", "del", space));
        }
    }
}
