package dev.handover.harness;

import dev.handover.Await;
import dev.handover.FreePort;
import dev.handover.ProjectFiles;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A ZooKeeper process with the certificates, TLS and SASL account of the manual. It must be on the class path. */
public final class SecuredZooKeeper implements AutoCloseable {
    public static final String PAGE = "operations/zookeeper-security.md";

    /**
     * The first TLS connection of a JVM computes for almost a second, within a default time-out of 5 s. Load tests of
     * other modules can leave it less than that. A higher priority needs root, as other system tests do.
     */
    private static final List<String> HIGHER_PRIORITY = List.of("nice", "-n", "-5");

    private final Path directory;
    private final int port = FreePort.next();
    private Child server;

    /** Creates the files of the page in this directory, and starts the server. */
    public SecuredZooKeeper(Path directory) throws IOException {
        this.directory = directory;
        inside(Program.bash(block("keytool")))
                .firstInPath(Path.of(Program.JAVA).getParent())
                .succeed();
        Files.writeString(directory.resolve("jaas.conf"), block("Client {") + block("Server {"));
        startEmpty();
    }

    /** Returns a block of the page, with this server's address. */
    public String block(String words) throws IOException {
        return ProjectFiles.block(PAGE, words)
                .replace("zk1:2281,zk2:2281,zk3:2281", "127.0.0.1:2281")
                .replace("2281", String.valueOf(port));
    }

    /** Returns the page's text from these words to the end of their line or piece of code. */
    public static String setting(String begin) throws IOException {
        String page = ProjectFiles.page(PAGE);
        return page.substring(page.indexOf(begin)).split("[`\n]", 2)[0];
    }

    /** Gives a program the files, passwords and priority. Each password is the name of its placeholder. */
    public Program inside(Program program) {
        return program.under(HIGHER_PRIORITY)
                .in(directory)
                .env("STORE_PASSWORD", "STORE_PASSWORD")
                .env("ZOOKEEPER_PASSWORD", "ZOOKEEPER_PASSWORD");
    }

    /** Also gives it the SASL login. */
    public Program withSasl(Program program) throws IOException {
        return inside(program)
                .env("JDK_JAVA_OPTIONS", setting("export JDK_JAVA_OPTIONS").split("'", -1)[1]);
    }

    /** Replaces the server by one without data. */
    public void startEmpty() throws IOException {
        close();
        Files.writeString(
                directory.resolve("zoo.cfg"),
                block("secureClientPort") + setting("authProvider.")
                        + "\nsecureClientPortAddress=127.0.0.1\nadmin.enableServer=false\ndataDir="
                        + Files.createTempDirectory(directory, "zookeeper"));
        server = withSasl(Program.java("-cp", System.getProperty("java.class.path")))
                .with("org.apache.zookeeper.server.ZooKeeperServerMain", "zoo.cfg")
                .start();
        Await.despiteExceptions("ZooKeeper listens", () -> {
            new Socket("127.0.0.1", port).close();
            return true;
        });
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        if (server != null) {
            server.close();
        }
    }
}
