package dev.handover.spring.internal.zookeeper;

import dev.handover.NodeId;
import dev.handover.election.zookeeper.EmbeddedZooKeeper;
import dev.handover.io.internal.FileSystemRules;
import dev.handover.io.internal.PrivateDirectories;
import dev.handover.io.internal.ProcessLock;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.internal.properties.InvalidPropertyException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.core.NestedExceptionUtils;

/**
 * The embedded ZooKeeper of a directory. The first instance that opens the directory runs the server and publishes its
 * port there; further instances on this host connect to it. The port stays the same over restarts if it is still free,
 * so that the other instances find the server again.
 */
public final class LocalZooKeeper implements AutoCloseable {
    private static final Logger LOG = Loggers.of(LocalZooKeeper.class);
    private static final String HOST = "127.0.0.1";
    private static final String PORT_FILE = "instance.port";
    private static final int CONNECT_MILLIS = 1000;
    private static final long POLL_MILLIS = 50;

    private final String connectString;
    private final @Nullable EmbeddedZooKeeper server;
    private final @Nullable ProcessLock serverLock;
    private final ProcessLock nodeLock;

    private LocalZooKeeper(
            String connectString,
            @Nullable EmbeddedZooKeeper server,
            @Nullable ProcessLock serverLock,
            ProcessLock nodeLock) {
        this.connectString = connectString;
        this.server = server;
        this.serverLock = serverLock;
        this.nodeLock = nodeLock;
    }

    /**
     * Starts the server, or connects to that of another instance.
     *
     * @param port port of the server; 0 for any free one
     * @param node name of this instance
     * @param timeout longest time until the server answers
     * @throws InvalidPropertyException if a running instance has the same name, because two nodes with one name
     *     would disturb each other
     */
    public static LocalZooKeeper open(Path directory, int port, NodeId node, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        PrivateDirectories.createIfMissing(directory);
        ProcessLock nodeLock = ProcessLock.tryAcquire(directory, "node-" + node.value() + ".lock");
        if (nodeLock == null) {
            throw new InvalidPropertyException(
                    "handover.node-id",
                    "another instance that is named '" + node + "' runs, and uses the embedded ZooKeeper in "
                            + directory,
                    "End it, or give this one a name of its own, for example --handover.node-id=two.");
        }
        try {
            return open(directory, port, nodeLock, timeout);
        } catch (IOException | InterruptedException | TimeoutException | RuntimeException e) {
            nodeLock.close();
            throw e;
        }
    }

    private static LocalZooKeeper open(Path directory, int port, ProcessLock nodeLock, Duration timeout)
            throws IOException, InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            ProcessLock serverLock = ProcessLock.tryAcquire(directory, "instance.lock");
            if (serverLock != null) {
                return serve(directory, port, timeout, serverLock, nodeLock);
            }
            int published = publishedPort(directory);
            if (published != 0 && answers(published)) {
                LOG.info("Uses the embedded ZooKeeper of another instance, at {}:{} in {}", HOST, published, directory);
                return new LocalZooKeeper(HOST + ":" + published, null, null, nodeLock);
            }
            if (System.nanoTime() - deadline > 0) {
                throw new TimeoutException("another instance uses " + directory
                        + " for its embedded ZooKeeper, which has not answered within " + timeout
                        + "; restart that instance, or set handover.zookeeper.data-directory to another directory");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static LocalZooKeeper serve(
            Path directory, int port, Duration timeout, ProcessLock serverLock, ProcessLock nodeLock)
            throws IOException, InterruptedException, TimeoutException {
        EmbeddedZooKeeper server = null;
        try {
            int former = publishedPort(directory);
            // the port is not valid until the new server answers
            FileSystemRules.current().deleteIfExists(directory.resolve(PORT_FILE));
            server = port == 0 && former != 0 ? startAtFormer(directory, former) : start(directory, port);
            server.awaitServing(timeout);
            String connectString = server.connectString();
            publish(directory, connectString.substring(connectString.lastIndexOf(':') + 1));
            return new LocalZooKeeper(connectString, server, serverLock, nodeLock);
        } catch (IOException | InterruptedException | TimeoutException | RuntimeException e) {
            if (server != null) {
                server.close();
            }
            serverLock.close();
            throw e;
        }
    }

    private static EmbeddedZooKeeper startAtFormer(Path directory, int port) throws IOException {
        try {
            return start(directory, port);
        } catch (IOException e) {
            if (NestedExceptionUtils.getMostSpecificCause(e) instanceof BindException) {
                LOG.info("The embedded ZooKeeper in {} gets another port: {} is in use now", directory, port);
                return start(directory, 0);
            }
            throw e;
        }
    }

    private static EmbeddedZooKeeper start(Path directory, int port) throws IOException {
        return EmbeddedZooKeeper.builder()
                .dataDirectory(directory)
                .clientAddress(HOST, port)
                .start();
    }

    private static void publish(Path directory, String port) throws IOException {
        Path written = Files.writeString(directory.resolve(PORT_FILE + ".new"), port);
        FileSystemRules.current().rename(written, directory.resolve(PORT_FILE));
    }

    /** Returns the published port; 0 if there is none. */
    private static int publishedPort(Path directory) throws IOException {
        Path file = directory.resolve(PORT_FILE);
        String port = Files.exists(file) ? Files.readString(file).strip() : "";
        return port.matches("[1-9][0-9]{0,4}") && Integer.parseInt(port) < 65536 ? Integer.parseInt(port) : 0;
    }

    private static boolean answers(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(HOST, port), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            LOG.debug("No embedded ZooKeeper answers at port {} yet", port, e);
            return false;
        }
    }

    public String connectString() {
        return connectString;
    }

    /** Returns the server; null if another instance runs it. */
    public @Nullable EmbeddedZooKeeper server() {
        return server;
    }

    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
        }
        if (serverLock != null) {
            serverLock.close();
        }
        nodeLock.close();
    }
}
