package dev.handover.examples.demo;

import dev.handover.examples.harness.Jvm;
import dev.handover.examples.harness.RunningJvm;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * A kv-server in its own JVM, which can be killed and started again with the same data. One thread calls its methods;
 * any thread may call {@link #close()}.
 */
final class KvNode implements AutoCloseable {
    /**
     * JVM options of the servers. The heap is small, because after a SIGKILL the kernel frees the memory before it
     * closes the sockets. Only the fast JIT compiler is used, because a restarted JVM shares two cores with all other
     * processes.
     */
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms96m",
            "-Xmx96m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "--enable-native-access=ALL-UNNAMED", // for Netty; newer Java runtimes warn without it
            "-Dlogback.configurationFile=demo-server-logback.xml"); // logs microseconds, for the timeline

    private final String id;
    private final InetSocketAddress resp;
    private final Path directory;
    private final Jvm jvm;
    private volatile @Nullable RunningJvm process;
    private volatile boolean closed;

    /**
     * Creates a node without starting it.
     *
     * @param directory directory for its data and logs
     * @param store options that say who keeps the group's configuration
     */
    KvNode(
            String id,
            Path kvServerJar,
            Path directory,
            InetSocketAddress resp,
            InetSocketAddress peer,
            List<String> store,
            List<String> moreJvmOptions)
            throws IOException {
        this(id, kvServerJar, directory, resp, moreJvmOptions);
        jvm.arguments(List.of(mainClass(kvServerJar)));
        jvm.arguments(List.of("--id", id, "--group", "demo"));
        jvm.arguments(List.of("--data", directory.resolve("data").toString()));
        jvm.arguments(List.of("--resp", text(resp), "--peer", text(peer)));
        jvm.arguments(store);
    }

    private KvNode(String id, Path kvServerJar, Path directory, InetSocketAddress resp, List<String> moreJvmOptions) {
        this.id = id;
        this.resp = resp;
        this.directory = directory;
        jvm = new Jvm("node " + id, Tether.class.getName())
                .options(jvmOptions(System.getProperty("os.name")))
                .options(moreJvmOptions.stream()
                        .map(option -> option.replace("{id}", id))
                        .toList())
                .classPath(kvServerJar + File.pathSeparator + ownClasses())
                .arguments(List.of(ProcessHandle.current().pid()))
                .allOutputTo(log());
    }

    /** Returns a process for ZooKeeper's own server, which the same jar contains. */
    static KvNode zooKeeper(Path kvServerJar, Path directory, InetSocketAddress address) throws IOException {
        Properties settings = new Properties();
        settings.setProperty("dataDir", directory.toAbsolutePath().toString());
        settings.setProperty("clientPortAddress", address.getAddress().getHostAddress());
        settings.setProperty("clientPort", String.valueOf(address.getPort()));
        settings.setProperty("admin.enableServer", "false");
        Path file = Files.createDirectories(directory).resolve("zoo.cfg");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        KvNode server = new KvNode("zookeeper", kvServerJar, directory, address, List.of());
        server.jvm.arguments(List.of("org.apache.zookeeper.server.ZooKeeperServerMain", file.toString()));
        return server;
    }

    /**
     * Returns the JVM options of the servers on this operating system. Linux frees huge pages faster after a SIGKILL.
     * On other systems, a JVM does not start with that option.
     */
    static List<String> jvmOptions(String osName) {
        List<String> options = new ArrayList<>(JVM_OPTIONS);
        if (osName.equals("Linux")) {
            options.add("-XX:+UseTransparentHugePages");
        }
        return options;
    }

    String id() {
        return id;
    }

    InetSocketAddress resp() {
        return resp;
    }

    boolean isAlive() {
        RunningJvm running = process;
        return running != null && running.isAlive();
    }

    long pid() {
        RunningJvm running = process;
        return running == null ? -1 : running.pid();
    }

    /** Returns the file with its standard output and error since the first start. */
    Path log() {
        return directory.resolve("server.log");
    }

    /** Starts the process, without waiting until it serves. */
    synchronized void start() throws IOException {
        if (closed) {
            throw new IOException("node " + id + " is closed");
        }
        if (isAlive()) {
            throw new IllegalStateException("node " + id + " is running as process " + pid());
        }
        Files.createDirectories(directory);
        process = jvm.start();
    }

    /** Sends SIGKILL and returns immediately. */
    void kill() {
        running().kill();
    }

    /** Sends SIGTERM and returns immediately. */
    void terminate() {
        running().terminate();
    }

    private RunningJvm running() {
        RunningJvm running = process;
        if (running == null || !running.isAlive()) {
            throw new IllegalStateException("node " + id + " is not running");
        }
        return running;
    }

    /** Waits until the process has ended. */
    void awaitExit() throws InterruptedException {
        RunningJvm running = process;
        if (running != null) {
            running.awaitExit();
        }
    }

    /** Kills the process, waits until it has ended, and prevents further starts. Closing twice has no effect. */
    @Override
    public synchronized void close() {
        closed = true;
        RunningJvm running = process;
        if (running != null) {
            running.close();
        }
    }

    /** Returns the last lines of the log. */
    String tail(int lines) {
        try {
            List<String> all = Files.exists(log()) ? Files.readAllLines(log()) : List.of("(no log)");
            return String.join(System.lineSeparator(), all.subList(Math.max(0, all.size() - lines), all.size()));
        } catch (IOException e) {
            return "(cannot read " + log() + ": " + e + ")";
        }
    }

    static String text(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    private static Path ownClasses() {
        try {
            return Path.of(KvNode.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }

    private static String mainClass(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            String main = file.getManifest() == null
                    ? null
                    : file.getManifest().getMainAttributes().getValue("Main-Class");
            if (main == null) {
                throw new IOException(jar
                        + " names no Main-Class; build it with: mvn -pl examples/kv-server -am -DskipTests package");
            }
            return main;
        }
    }
}
