package dev.handover.election.zookeeper;

import dev.handover.election.zookeeper.internal.Uninterrupted;
import dev.handover.io.internal.IoErrors;
import dev.handover.io.internal.PrivateDirectories;
import dev.handover.io.internal.ProcessLock;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.persistence.FileTxnLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a ZooKeeper server inside the application, for development:
 *
 * <pre>{@code
 * try (EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.builder()
 *         .dataDirectory(Path.of("/var/lib/orders/zookeeper"))
 *         .clientAddress("127.0.0.1", 2181)
 *         .start()) {
 *     zooKeeper.awaitServing(Duration.ofSeconds(10));
 *     var store = ZooKeeperConfigurationStore.builder(zooKeeper.connectString()).cluster("orders").build();
 * }
 * }</pre>
 *
 * <p>It is a single point of failure for failovers, but not for writes.
 *
 * <p>The server never ends the JVM: where ZooKeeper would call {@code System.exit}, {@link #termination()} completes
 * instead. This holds for all ZooKeeper code in the JVM from the first start on. It opens only the ports that it was
 * given, and neither an admin server nor metrics. Its transactions are synced to disk. Its threads are daemons and end
 * with {@link #close()}; afterwards a server can be started again on the same directory. TTL and container znodes are
 * not supported. Methods may be called from any thread.
 *
 * <p>The server has no TLS and no access control, so only the applications may reach its ports.
 */
public final class EmbeddedZooKeeper implements AutoCloseable {
    private static final Logger LOG = Loggers.of(EmbeddedZooKeeper.class);
    private static final AtomicInteger NUMBER = new AtomicInteger();
    private static final long START_TIMEOUT_SECONDS = 60;
    private static final long CLOSE_TIMEOUT_MILLIS = 10_000;
    private static final long POLL_MILLIS = 10;
    private static final long PURGE_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int SNAPSHOTS_KEPT = 3; // the minimum that ZooKeeper allows
    private static final long PREALLOCATED_BYTES = 1 << 20;

    static {
        // NIOServerCnxnFactory sets the JVM's default handler of uncaught exceptions when it is first used. That
        // handler belongs to the application, so it is restored here.
        Thread.UncaughtExceptionHandler applications = Thread.getDefaultUncaughtExceptionHandler();
        ServerCnxnFactory first = new NIOServerCnxnFactory();
        LOG.trace("{} has been initialized", first.getClass());
        Thread.setDefaultUncaughtExceptionHandler(applications);
    }

    private final Path dataDirectory;
    private final ProcessLock lock;
    private final StandaloneServer server;
    private final InetSocketAddress clientAddress;
    private final ThreadGroup group;
    private final Thread caretaker;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private final CompletableFuture<Void> serving = new CompletableFuture<>();
    private final CompletableFuture<Void> termination = new CompletableFuture<>();
    private final CompletableFuture<Void> stopRequested = new CompletableFuture<>();
    private volatile @Nullable String exitRequest;

    private EmbeddedZooKeeper(Builder builder, Path dataDirectory) throws IOException {
        this.dataDirectory = dataDirectory;
        PrivateDirectories.createIfMissing(dataDirectory);
        PrivateDirectories.close(Files.createDirectories(dataDirectory.resolve("version-2"))); // has ZooKeeper's files
        lock = lock(dataDirectory);
        try {
            if (System.getProperty("zookeeper.preAllocSize") == null) {
                FileTxnLog.setPreallocSize(PREALLOCATED_BYTES); // the default of 64 MiB makes every start slow
            }
            clientAddress = builder.clientAddress;
            server = new StandaloneServer(
                    dataDirectory.toFile(),
                    clientAddress,
                    builder.maxClientConnections,
                    Math.toIntExact(builder.tickTime.toMillis()),
                    Math.toIntExact(builder.maxSessionTimeout.toMillis()));
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
        String name = "embedded-zookeeper-" + NUMBER.incrementAndGet();
        group = new ServerThreads(name);
        caretaker = new Thread(group, this::run, name);
        caretaker.setDaemon(true); // inherited by all threads that ZooKeeper starts
    }

    /** Returns a builder. Only the data directory has no default. */
    public static Builder builder() {
        return new Builder();
    }

    @Override
    public String toString() {
        return "EmbeddedZooKeeper[" + connectString() + ", data in " + dataDirectory
                + (termination.isDone() ? ", ended" : "") + "]";
    }

    /** Returns {@code host:port} of this server, for {@code ZooKeeperConfigurationStore.builder}. */
    public String connectString() {
        boolean wildcard =
                clientAddress.getAddress() != null && clientAddress.getAddress().isAnyLocalAddress();
        String host = wildcard ? "localhost" : clientAddress.getHostString();
        return (host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + clientPort();
    }

    /** Returns the port to which clients of this server connect. */
    public int clientPort() {
        return server.clientPort();
    }

    /** Returns whether the server answers clients now. */
    public boolean isServing() {
        return !stopRequested.isDone() && server.isServing();
    }

    /**
     * Blocks until the server answers clients for the first time.
     *
     * @throws TimeoutException if it does not answer in time
     * @throws IOException if the server has failed or was closed meanwhile
     */
    public void awaitServing(Duration timeout) throws IOException, InterruptedException, TimeoutException {
        try {
            serving.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS); // at most 292 years
        } catch (ExecutionException e) {
            throw new IOException(IoErrors.reason(cause(e)), e);
        } catch (TimeoutException e) {
            throw new TimeoutException(
                    "The embedded ZooKeeper at " + connectString() + " does not serve after " + timeout);
        }
    }

    /**
     * Completes when the server has stopped: normally after {@link #close()}, and with an {@link IOException} that has
     * the reason if it has failed. Dependent stages do not delay {@link #close()}.
     */
    public CompletableFuture<Void> termination() {
        if (termination.isDone()) {
            return termination.copy();
        }
        CompletableFuture<Void> theirs = new CompletableFuture<>();
        termination.whenCompleteAsync(
                (done, failure) -> {
                    if (failure == null) {
                        theirs.complete(null);
                    } else {
                        theirs.completeExceptionally(failure);
                    }
                },
                this::runApart);
        return theirs;
    }

    private void runApart(Runnable task) {
        Thread apart = new Thread(group.getParent(), task, group.getName() + "-termination");
        apart.setDaemon(true);
        apart.start();
    }

    /**
     * Stops the server and waits for its threads, for up to about ten seconds. Its ports are closed on return. Closing
     * twice has no effect.
     */
    @Override
    public void close() {
        stopRequested.complete(null);
        if (Thread.currentThread().getThreadGroup() == group) {
            return;
        }
        Uninterrupted.run(this::awaitTermination);
    }

    private void awaitTermination() {
        try {
            termination.handle((done, failure) -> 0).get(CLOSE_TIMEOUT_MILLIS + 1000, TimeUnit.MILLISECONDS);
            caretaker.join(1000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("The embedded ZooKeeper in {} has not stopped within {} ms", dataDirectory, CLOSE_TIMEOUT_MILLIS);
        }
    }

    /** Returns the group of the server's threads, for tests. */
    ThreadGroup threadGroup() {
        return group;
    }

    private EmbeddedZooKeeper startUp() throws IOException {
        ExitGuard.watch(group, reason -> {
            exitRequest = reason;
            LOG.error("The embedded ZooKeeper in {} stops: {}", dataDirectory, reason);
        });
        caretaker.start();
        try {
            started.get(START_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return this;
        } catch (ExecutionException e) {
            close();
            throw new IOException(
                    "Cannot start ZooKeeper at " + clientAddress + " in " + dataDirectory + ": "
                            + IoErrors.reason(cause(e)),
                    cause(e));
        } catch (TimeoutException e) {
            close();
            throw new IOException("ZooKeeper at " + clientAddress + " in " + dataDirectory + " has not started within "
                    + START_TIMEOUT_SECONDS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
            throw new IOException("Interrupted while starting ZooKeeper in " + dataDirectory, e);
        }
    }

    /** Starts, watches and stops the server, all on one thread. */
    private void run() {
        Throwable failure = null;
        try {
            purge();
            server.start();
            started.complete(null);
            failure = watch();
        } catch (InterruptedException e) {
            failure = new IOException("interrupted", e);
        } catch (IOException | RuntimeException | Error e) {
            failure = e;
        }
        if (failure != null) {
            started.completeExceptionally(failure);
        }
        stop(failure);
    }

    private @Nullable IOException watch() throws InterruptedException {
        long purgedAt = System.nanoTime();
        while (!stopRequested.isDone()) {
            String death = exitRequest == null ? server.death() : exitRequest;
            if (death != null) {
                return new IOException("The embedded ZooKeeper in " + dataDirectory + " has died: " + death);
            }
            if (!serving.isDone() && server.isServing()) {
                serving.complete(null);
            }
            if (System.nanoTime() - purgedAt > PURGE_INTERVAL_NANOS) {
                purge();
                purgedAt = System.nanoTime();
            }
            try {
                stopRequested.get(serving.isDone() ? 10 * POLL_MILLIS : POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                continue;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        return null;
    }

    private void stop(@Nullable Throwable failure) {
        try {
            server.stop();
        } catch (IOException | RuntimeException e) {
            LOG.warn("The embedded ZooKeeper in {} did not stop cleanly", dataDirectory, e);
        }
        awaitThreads();
        ExitGuard.forget(group);
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("Cannot release the lock of {}", dataDirectory, e);
        }
        serving.completeExceptionally(
                failure != null
                        ? failure
                        : new IOException("The embedded ZooKeeper in " + dataDirectory + " is closed"));
        if (failure == null) {
            termination.complete(null);
        } else {
            termination.completeExceptionally(failure);
        }
    }

    /** Waits for the server's threads, because ZooKeeper asks some of them to end without waiting for them. */
    private void awaitThreads() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS / 2);
        List<Thread> left = threadsLeft();
        boolean interrupted = false;
        while (!left.isEmpty() && System.nanoTime() < deadline) {
            long halfTime = deadline - TimeUnit.MILLISECONDS.toNanos(CLOSE_TIMEOUT_MILLIS / 4);
            if (!interrupted && System.nanoTime() > halfTime) {
                left.forEach(Thread::interrupt);
                interrupted = true;
            }
            try {
                left.get(0).join(POLL_MILLIS);
            } catch (InterruptedException e) {
                LOG.debug("Interrupted while stopping; going on, the time is bounded", e);
            }
            left = threadsLeft();
        }
        if (!left.isEmpty()) {
            LOG.warn("Threads of the embedded ZooKeeper in {} do not end: {}", dataDirectory, left);
        }
    }

    private List<Thread> threadsLeft() {
        Thread[] threads = new Thread[group.activeCount() + 16];
        int count = group.enumerate(threads);
        List<Thread> left = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (threads[i] != caretaker) {
                left.add(threads[i]);
            }
        }
        return left;
    }

    private void purge() throws InterruptedException {
        try {
            PurgeTxnLog.purge(dataDirectory.toFile(), dataDirectory.toFile(), SNAPSHOTS_KEPT);
        } catch (IOException | RuntimeException e) {
            LOG.warn("Cannot remove old snapshots and logs in {}; trying again in an hour", dataDirectory, e);
        }
    }

    private static Throwable cause(ExecutionException e) {
        Throwable cause = e.getCause();
        return cause == null ? e : cause;
    }

    private static ProcessLock lock(Path directory) throws IOException {
        ProcessLock lock = ProcessLock.tryAcquire(directory, "embedded.lock");
        if (lock == null) {
            throw new IOException("Another embedded ZooKeeper uses the data directory " + directory
                    + "; close it first, or give this one a directory of its own");
        }
        return lock;
    }

    /** Options of an embedded server. */
    public static final class Builder {
        private @Nullable Path dataDirectory;
        private InetSocketAddress clientAddress = new InetSocketAddress("127.0.0.1", 0);
        private Duration tickTime = Duration.ofMillis(500);
        private Duration maxSessionTimeout = Duration.ofSeconds(60);
        private int maxClientConnections = 1000;

        private Builder() {}

        /** Sets the directory of its data; required, and created if missing. Only one server at a time can use it. */
        public Builder dataDirectory(Path directory) {
            dataDirectory = directory;
            return this;
        }

        /**
         * Sets the address for clients; default 127.0.0.1 and a free port. Port 0 means any free
         * port.
         */
        public Builder clientAddress(String host, int port) {
            clientAddress = new InetSocketAddress(host, port);
            return this;
        }

        /**
         * Sets ZooKeeper's unit of time; default 500 ms. Sessions last at least two ticks.
         */
        public Builder tickTime(Duration newTickTime) {
            tickTime = newTickTime;
            return this;
        }

        /** Sets the longest session time-out that a client can get; default 60 s. */
        public Builder maxSessionTimeout(Duration newTimeout) {
            maxSessionTimeout = newTimeout;
            return this;
        }

        /**
         * Sets how many connections are accepted from one address; default 1000. Too small: nodes cannot connect; too
         * big: there is no protection.
         */
        public Builder maxClientConnections(int newMaximum) {
            maxClientConnections = newMaximum;
            return this;
        }

        /**
         * Starts the server. Its ports are open on return, but it may not answer yet: see {@link #awaitServing}.
         *
         * @throws IllegalArgumentException if an option is out of range; the message names the value
         * @throws IOException if a port or the directory cannot be used; the message says which
         */
        public EmbeddedZooKeeper start() throws IOException {
            Path directory = dataDirectory;
            if (directory == null) {
                throw new IllegalArgumentException("no data directory; set dataDirectory(...)");
            }
            if (tickTime.compareTo(Duration.ofMillis(10)) < 0 || tickTime.compareTo(Duration.ofMinutes(1)) > 0) {
                throw new IllegalArgumentException("tick time " + tickTime + " is out of range; use 10 ms to 60 s");
            }
            if (maxSessionTimeout.compareTo(tickTime.multipliedBy(2)) < 0
                    || maxSessionTimeout.compareTo(Duration.ofHours(24)) > 0) {
                throw new IllegalArgumentException("max session time-out " + maxSessionTimeout
                        + " is out of range; use two ticks (" + tickTime.multipliedBy(2) + ") to 24 h");
            }
            if (maxClientConnections < 1) {
                throw new IllegalArgumentException("max client connections " + maxClientConnections + " is below 1");
            }
            return new EmbeddedZooKeeper(this, directory).startUp();
        }
    }

    /**
     * The threads of one server. An exception that ends one of them is logged, whatever default handler the application
     * has.
     */
    private static final class ServerThreads extends ThreadGroup {
        ServerThreads(String name) {
            super(name);
        }

        @Override
        public void uncaughtException(Thread thread, Throwable failure) {
            LOG.error("Thread {} of an embedded ZooKeeper has died", thread.getName(), failure);
        }
    }
}
