package dev.handover.election.zookeeper.internal;

import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.ProcessLock;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The server in the process of a {@link DevelopmentZooKeeper}. */
@SuppressWarnings("deprecation") // it is a part of DevelopmentZooKeeper
final class DevelopmentServer {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(50);
    private static final long LOCK_MILLIS = 2000;
    private static final long POLL_MILLIS = 100;

    private final DevelopmentFiles files;
    private final InetSocketAddress address;
    private final Duration idleTimeout;

    /**
     * Creates a server; {@link #run} starts it.
     *
     * @param idleTimeout time without any client after which the server ends
     */
    DevelopmentServer(DevelopmentFiles files, InetSocketAddress address, Duration idleTimeout) {
        this.files = files;
        this.address = address;
        this.idleTimeout = idleTimeout;
    }

    /** Serves until it is stopped, has had no clients for too long, or fails. */
    void run() throws IOException, InterruptedException, TimeoutException {
        Files.createDirectories(files.directory());
        ProcessLock lock = lock();
        try (lock;
                EmbeddedZooKeeper server = start()) {
            server.awaitServing(START_TIMEOUT);
            files.announce(server.connectString());
            System.out.println(
                    "ready: ZooKeeper for development at " + server.connectString() + ", data in " + files.directory());
            serve(server);
            System.out.println("The ZooKeeper at " + server.connectString() + " ends");
        }
    }

    private ProcessLock lock() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOCK_MILLIS);
        while (true) {
            ProcessLock lock = files.tryServe();
            if (lock != null) {
                return lock;
            }
            if (System.nanoTime() - deadline > 0) { // until then, a process that looks for a server may hold the lock
                DevelopmentFiles.Announcement other = files.announced();
                throw new IOException("a ZooKeeper already uses " + files.directory()
                        + (other == null ? "" : ": process " + other.pid() + " at " + other.address())
                        + "; use that one, end it, or name another directory");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /**
     * Starts the server. If it may use any free port, it prefers the last one, because clients that still run look for
     * it there.
     */
    private EmbeddedZooKeeper start() throws IOException {
        DevelopmentFiles.Announcement last = files.announced();
        if (address.getPort() == 0 && last != null) {
            try {
                return start(last.port());
            } catch (IOException e) {
                if (!(e.getCause() instanceof BindException)) {
                    throw e;
                }
                System.out.println("Port " + last.port() + " is in use now, taking another one");
            }
        }
        return start(address.getPort());
    }

    private EmbeddedZooKeeper start(int port) throws IOException {
        return EmbeddedZooKeeper.builder()
                .dataDirectory(files.directory())
                .clientAddress(address.getHostString(), port)
                .start();
    }

    private void serve(EmbeddedZooKeeper server) throws IOException, InterruptedException {
        CompletableFuture<Void> end = server.termination();
        long busyAt = System.nanoTime();
        while (isAnnounced() && System.nanoTime() - busyAt < idleTimeout.toNanos()) {
            try {
                end.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (server.connections() > 0) {
                    busyAt = System.nanoTime();
                }
            } catch (ExecutionException e) {
                throw new IOException(IoErrors.reason(e), e);
            }
        }
    }

    /** Returns false if the server was asked to end, or its directory was deleted. */
    private boolean isAnnounced() {
        try {
            DevelopmentFiles.Announcement last = files.announced();
            return last != null && last.pid() == ProcessHandle.current().pid();
        } catch (IOException e) { // for example too many open files
            System.err.println("Cannot tell whether this server is to end: " + IoErrors.reason(e));
            return true;
        }
    }
}
