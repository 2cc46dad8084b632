package dev.handover.election.zookeeper;

import dev.handover.FreePort;
import dev.handover.election.zookeeper.internal.EmbeddedZooKeeper;
import dev.handover.election.zookeeper.internal.EnsembleMember;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A ZooKeeper server in a process of its own, to be killed, paused, wiped and started again on the same port and directory. */
public final class ServerProcess {
    /** The option that gives a JVM the logging of this module's tests. */
    public static final String LOGGING = "-Dlogback.configurationFile=logback-election.xml";

    private final Path directory;
    private final int port;
    private final List<String> ensemble;
    private Child process;

    /** One alone; returns when it serves. */
    public ServerProcess(Path directory) {
        this.directory = directory;
        port = FreePort.next();
        ensemble = List.of();
        start();
    }

    private ServerProcess(Path directory, EnsembleMember self, List<EnsembleMember> all) {
        this.directory = directory;
        port = self.clientAddress().getPort();
        ensemble = new ArrayList<>(List.of(String.valueOf(self.id())));
        for (EnsembleMember member : all) {
            for (InetSocketAddress address :
                    List.of(member.clientAddress(), member.quorumAddress(), member.electionAddress())) {
                ensemble.add(String.valueOf(address.getPort()));
            }
        }
    }

    /** Three that know each other; returns when all serve. */
    public static List<ServerProcess> ensemble(Path directory) {
        List<EnsembleMember> members = EnsembleOfThree.members();
        List<ServerProcess> servers = new ArrayList<>();
        for (EnsembleMember member : members) {
            ServerProcess server = new ServerProcess(directory.resolve(String.valueOf(member.id())), member, members);
            server.launch();
            servers.add(server);
        }
        for (ServerProcess server : servers) {
            server.awaitServing();
        }
        return servers;
    }

    public String connectString() {
        return "127.0.0.1:" + port;
    }

    public int port() {
        return port;
    }

    /** Returns when it serves. */
    public void start() {
        launch();
        awaitServing();
    }

    private void launch() {
        process = Program.java(ServerProcess.class, LOGGING)
                .with(directory.toString(), String.valueOf(port))
                .with(ensemble)
                .start();
    }

    private void awaitServing() {
        process.awaitLine("'serving'", "serving"::equals);
    }

    public void kill() {
        process.close();
    }

    /** Kills it, and deletes all that it has stored. */
    public void wipe() throws Exception {
        kill();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    public void pause() {
        process.pause();
    }

    public void resume() {
        process.resume();
    }

    /** The server's own process: ends with the test that started it, whose end closes standard input. */
    public static void main(String[] arguments) throws Exception {
        EmbeddedZooKeeper.Builder builder =
                EmbeddedZooKeeper.builder().dataDirectory(Path.of(arguments[0])).tickTime(Duration.ofMillis(100));
        if (arguments.length > 2) {
            List<EnsembleMember> members = new ArrayList<>();
            for (int i = 3; i < arguments.length; i += 3) {
                members.add(EnsembleMember.of(
                        i / 3,
                        "127.0.0.1",
                        Integer.parseInt(arguments[i]),
                        Integer.parseInt(arguments[i + 1]),
                        Integer.parseInt(arguments[i + 2])));
            }
            builder.ensemble(Integer.parseInt(arguments[2]), members).tickTime(Duration.ofMillis(200));
        } else {
            builder.clientAddress("127.0.0.1", Integer.parseInt(arguments[1]));
        }
        try (EmbeddedZooKeeper server = builder.start()) {
            server.awaitServing(Duration.ofSeconds(60));
            System.out.println("serving");
            int end = System.in.read();
            System.out.println("ends after " + end);
        }
    }
}
