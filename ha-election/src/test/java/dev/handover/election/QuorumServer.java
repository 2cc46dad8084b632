package dev.handover.election;

import dev.handover.Await;
import dev.handover.election.zookeeper.ServerProcess;
import dev.handover.harness.Child;
import dev.handover.harness.Network;
import dev.handover.harness.Program;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** ZooKeeper's own server in a process, with a configuration file as its documentation has it. */
final class QuorumServer {
    private static final int CLIENT_PORT = 2181;
    private final Child process;

    /**
     * Starts it.
     *
     * @param prefix of the command, such as {@link Network#on}
     * @param lines of the configuration beside directory and port
     */
    QuorumServer(List<String> prefix, Path directory, int id, String host, List<String> lines) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("myid"), String.valueOf(id));
        List<String> configuration = new ArrayList<>(lines);
        configuration.add("dataDir=" + directory);
        configuration.add("clientPort=" + (CLIENT_PORT + id));
        configuration.add("admin.enableServer=false");
        configuration.add("4lw.commands.whitelist=srvr");
        Path file = Files.write(directory.resolve("zoo.cfg"), configuration);
        process = Program.java(QuorumServer.class, "-Xmx128m", ServerProcess.LOGGING)
                .with(file.toString(), host, String.valueOf(CLIENT_PORT + id))
                .under(prefix)
                .start();
    }

    static String connectString(int id, String host) {
        return host + ":" + (CLIENT_PORT + id);
    }

    /** Waits until it serves; {@code leader} or {@code follower}. */
    String awaitMode() {
        return process.awaitLine("the mode", line -> line.startsWith("Mode: ")).substring("Mode: ".length());
    }

    void kill() {
        process.close();
    }

    /** The server's own process: says its mode, and ends with the test that started it. */
    public static void main(String[] arguments) throws Exception {
        Thread server = new Thread(() -> QuorumPeerMain.main(new String[] {arguments[0]}), "server");
        server.setDaemon(true);
        server.start();
        int port = Integer.parseInt(arguments[2]);
        System.out.println(Await.value("the server serves", () -> mode(arguments[1], port), mode -> !mode.isEmpty()));
        int end = System.in.read();
        System.exit(end < 0 ? 0 : 1);
    }

    private static String mode(String host, int port) {
        try (Socket socket = new Socket(host, port)) {
            socket.setSoTimeout(5000);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            return ""; // it does not serve yet
        }
    }
}
