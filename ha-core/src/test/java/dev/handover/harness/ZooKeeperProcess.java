package dev.handover.harness;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.handover.Await;
import dev.handover.FreePort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * ZooKeeper's own server, from the test's class path. Each start of {@link #program} uses the same port and data.
 *
 * @param settings further lines of its configuration file
 */
public record ZooKeeperProcess(Path directory, int id, String host, int port, List<String> settings) {
    /** Describes a server without an ensemble. */
    public static ZooKeeperProcess alone(Path directory, String host, int port) {
        return new ZooKeeperProcess(directory, 1, host, port, List.of("tickTime=500"));
    }

    /** Describes an ensemble with one server on each host, on free ports. */
    public static List<ZooKeeperProcess> ensemble(Path directory, int tickMillis, String... hosts) {
        List<String> settings = new ArrayList<>(List.of("tickTime=" + tickMillis, "initLimit=40", "syncLimit=8"));
        int[] ports = new int[hosts.length];
        for (int i = 0; i < hosts.length; i++) {
            ports[i] = FreePort.next();
            settings.add("server.%d=%s:%d:%d;%s:%d"
                    .formatted(i + 1, hosts[i], FreePort.next(), FreePort.next(), hosts[i], ports[i]));
        }
        return IntStream.range(0, hosts.length)
                .mapToObj(i -> new ZooKeeperProcess(
                        directory.resolve("zookeeper-" + (i + 1)), i + 1, hosts[i], ports[i], settings))
                .toList();
    }

    public String connectString() {
        return host + ":" + port;
    }

    /** Returns the server's program, which ends with the test. */
    public Program program(String... jvmOptions) {
        List<String> options = new ArrayList<>(List.of("-Xmx128m", "-Dzookeeper.preAllocSize=1024"));
        options.addAll(List.of(jvmOptions));
        return Program.java(ZooKeeperProcess.class, options.toArray(String[]::new))
                .with(directory.toString(), String.valueOf(id), host, String.valueOf(port))
                .with(settings);
    }

    /** Waits until the server has begun to serve. A member of an ensemble needs a quorum for that. */
    public static void awaitServing(Child server) {
        server.awaitLine("'serving'", "serving"::equals);
    }

    /** Runs the server. The arguments are the components of this record. */
    public static void main(String[] arguments) throws Exception {
        Child.endWithParent();
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        String host = arguments[2];
        int port = Integer.parseInt(arguments[3]);
        List<String> lines = new ArrayList<>(List.of(arguments).subList(4, arguments.length));
        lines.addAll(List.of(
                "dataDir=" + directory.toString().replace('\\', '/'),
                "clientPortAddress=" + host,
                "clientPort=" + port));
        lines.addAll(List.of("admin.enableServer=false", "maxClientCnxns=1000", "maxSessionTimeout=60000"));
        Files.writeString(directory.resolve("myid"), arguments[1]);
        String[] file = {Files.write(directory.resolve("zoo.cfg"), lines).toString()};
        new Thread(() -> {
                    Await.despiteExceptions("the server serves", () -> serves(host, port));
                    System.out.println("serving");
                })
                .start();
        // This module has no ZooKeeper. Without members in the file, the class runs a standalone server.
        Class.forName("org.apache.zookeeper.server.quorum.QuorumPeerMain")
                .getMethod("main", String[].class)
                .invoke(null, (Object) file);
    }

    private static boolean serves(String host, int port) throws IOException {
        try (Socket socket = new Socket(host, port)) {
            socket.setSoTimeout(5000);
            socket.getOutputStream().write("srvr".getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII).contains("Mode: ");
        }
    }
}
