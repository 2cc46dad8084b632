package dev.handover.election.zookeeper;

import dev.handover.FreePort;
import dev.handover.harness.Child;
import dev.handover.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** ZooKeeper itself, in a process of its own with a configuration file as its documentation has it: clients come over TLS, and show a certificate. */
final class SecureServer {
    private final Path directory;
    private final int port;
    private Child process;

    SecureServer(Path directory) throws Exception {
        this.directory = directory;
        port = FreePort.next();
        start();
    }

    int port() {
        return port;
    }

    /** A store of {@code src/test/resources/tls}: keytool made them, with a password that is no secret; they are valid until 2126. */
    static Path store(String name) throws Exception {
        return Path.of(SecureServer.class.getResource("/tls/" + name + ".p12").toURI());
    }

    /** Does not wait until it serves. */
    void start() throws Exception {
        Path settings = Files.writeString(
                directory.resolve("zoo.cfg"),
                String.join(
                        "\n",
                        "tickTime=100",
                        "dataDir=" + directory.resolve("data"),
                        "secureClientPort=" + port,
                        "secureClientPortAddress=127.0.0.1",
                        "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                        "ssl.keyStore.location=" + store("server"),
                        "ssl.keyStore.password=secret",
                        "ssl.trustStore.location=" + store("ca"),
                        "ssl.trustStore.password=secret",
                        "admin.enableServer=false",
                        ""));
        process = Program.java(ZooKeeperServerMain.class, ServerProcess.LOGGING)
                .with(settings.toString())
                .start();
    }

    void kill() {
        process.close();
    }
}
