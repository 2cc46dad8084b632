package dev.handover.election.zookeeper;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.ZooKeeperProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A ZooKeeper server in a process of its own, to be killed, paused, wiped and started again on the same port and directory. */
public final class ServerProcess {
    /** The option that gives a JVM the logging of this module's tests. */
    public static final String LOGGING = "-Dlogback.configurationFile=logback-election.xml";

    private final ZooKeeperProcess server;
    private Child process;

    /** One alone; returns when it serves. */
    public ServerProcess(Path directory) {
        this(new ZooKeeperProcess(directory, 1, "127.0.0.1", FreePort.next(), List.of("tickTime=100")));
        start();
    }

    private ServerProcess(ZooKeeperProcess server) {
        this.server = server;
    }

    /** Three that know each other; returns when all serve. */
    public static List<ServerProcess> ensemble(Path directory) {
        List<ServerProcess> servers =
                ZooKeeperProcess.ensemble(directory, 200, "127.0.0.1", "127.0.0.1", "127.0.0.1").stream()
                        .map(ServerProcess::new)
                        .toList();
        servers.forEach(ServerProcess::launch);
        servers.forEach(ServerProcess::awaitServing);
        return servers;
    }

    public String connectString() {
        return server.connectString();
    }

    public int port() {
        return server.port();
    }

    /** Returns when it serves. */
    public void start() {
        launch();
        awaitServing();
    }

    private void launch() {
        process = server.program(LOGGING).start();
    }

    private void awaitServing() {
        ZooKeeperProcess.awaitServing(process);
    }

    public void kill() {
        process.close();
    }

    /** Kills it, and deletes all that it has stored. */
    public void wipe() throws Exception {
        kill();
        try (Stream<Path> files = Files.walk(server.directory())) {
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
}
