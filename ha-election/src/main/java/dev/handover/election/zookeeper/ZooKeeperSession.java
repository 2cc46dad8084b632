package dev.handover.election.zookeeper;

import dev.handover.Registration;
import dev.handover.coordination.Reachability;
import dev.handover.election.zookeeper.internal.Client;
import dev.handover.election.zookeeper.internal.ConnectStrings;
import dev.handover.election.zookeeper.internal.ConnectionProbe;
import dev.handover.election.zookeeper.internal.NewZnodes;
import dev.handover.election.zookeeper.internal.Sasl;
import dev.handover.election.zookeeper.internal.Servers;
import dev.handover.election.zookeeper.internal.Uninterrupted;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connection to ZooKeeper. Curator's client replaces a lost session by a new one. Operations use its handle
 * directly, with ZooKeeper's asynchronous calls, so that the caller's thread never blocks, an uncontended write is one
 * request and one answer, and only {@link ZooKeeperOperation} decides what is repeated. Code of the application runs in
 * {@link Callbacks}.
 */
final class ZooKeeperSession implements AutoCloseable {
    private static final Logger LOG = Loggers.of(ZooKeeperSession.class);
    private static final int MAX_PENDING = 10_000;
    private static final int RETRY_MILLIS = 20;
    private static final int RECONNECT_JITTER_MILLIS = 250; // beside up to 1 s in ZooKeeper's client
    private static final int CLOSE_MILLIS = 2000;
    private static final long UNWATCH_MILLIS = 1000;

    private final String connectString;
    private final String advice;
    private final Duration sessionTimeout;
    private final Duration operationTimeout;
    private final @Nullable ZooKeeperTls tls;
    private final ConnectionProbe probe;
    private final CuratorZookeeperClient curator;
    private final ScheduledThreadPoolExecutor timer;
    private final Callbacks callbacks = new Callbacks();
    private final Set<ZooKeeperOperation<?>> pending = ConcurrentHashMap.newKeySet();
    private final Queue<ZooKeeperOperation<?>> parked = new ConcurrentLinkedQueue<>();
    private final List<Runnable> refreshers = new CopyOnWriteArrayList<>();
    private final List<LatestDelivery<Reachability>> reachabilityListeners = new CopyOnWriteArrayList<>();
    private final AtomicLong connections = new AtomicLong();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ZooKeeperAccess access;
    private final NewZnodes newZnodes;
    private volatile @Nullable Thread timerThread;
    private volatile @Nullable ZooKeeper connected;
    private volatile @Nullable Link link;
    private Reachability reachability;
    private long changes;
    private String found = ""; // by the probe, while there is no session

    /** @param advice follows the reason why no server is reached */
    ZooKeeperSession(
            String connectString,
            String advice,
            Duration sessionTimeout,
            Duration operationTimeout,
            Duration refreshInterval,
            @Nullable ZooKeeperTls tls,
            ZooKeeperAccess access,
            Paths paths) {
        this.connectString = connectString;
        this.advice = advice;
        this.sessionTimeout = sessionTimeout;
        this.operationTimeout = operationTimeout;
        this.tls = tls;
        this.access = access;
        newZnodes = new NewZnodes(access, paths.root());
        probe = new ConnectionProbe(connectString, this::clientConfig, this::found);
        reachability = new Reachability(false, "connecting to ZooKeeper at " + connectString);
        timer = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, "handover-zookeeper");
                    thread.setDaemon(true);
                    timerThread = thread;
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy()); // tasks after close have no effect
        timer.setRemoveOnCancelPolicy(true);
        int timeoutMillis = Math.toIntExact(sessionTimeout.toMillis());
        curator = new CuratorZookeeperClient(
                this::newHandle,
                new FixedEnsembleProvider(ConnectStrings.servers(connectString)), // the chroot is part of each path
                timeoutMillis,
                timeoutMillis,
                null,
                (retries, elapsedMillis, sleeper) -> false,
                false);
        scheduleRefresh(refreshInterval);
    }

    /** Returns the session time-out that is requested from the servers. */
    Duration sessionTimeout() {
        return sessionTimeout;
    }

    /** Returns how long an operation may take. */
    Duration operationTimeout() {
        return operationTimeout;
    }

    /** Begins to connect. Does not wait for the connection. */
    void start() throws IOException {
        try {
            curator.start();
            probe.disconnected();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("Cannot start the ZooKeeper client for " + connectString, e);
        }
    }

    /** Carries the operation out. Its result completes within the operation time-out. */
    <T> CompletableFuture<T> submit(ZooKeeperOperation<T> operation) {
        if (pending.size() >= MAX_PENDING) {
            operation.unanswered(MAX_PENDING + " operations are under way already; wait for some of them");
            return operation.result();
        }
        pending.add(operation);
        operation.result().whenComplete((value, failure) -> {
            pending.remove(operation);
            parked.remove(operation);
            operation.cancelTimeout();
        });
        run(operation);
        if (!operation.isDone() && !closed.get()) {
            operation.timeout(timer.schedule(
                    () -> operation.unanswered("waited " + operationTimeout.toMillis() + " ms for ZooKeeper at "
                            + connectString + ", last because " + operation.trouble() + whatWasFound()),
                    operationTimeout.toNanos(),
                    TimeUnit.NANOSECONDS));
        }
        if (closed.get()) {
            operation.unanswered("the store is closed");
        }
        return operation.result();
    }

    /**
     * Starts another attempt of an operation whose last attempt has ended, after a short delay and when there is a
     * connection.
     */
    void again(ZooKeeperOperation<?> operation, String trouble) {
        again(operation, trouble, RETRY_MILLIS / 2);
    }

    /** Does the same after a longer delay. */
    void again(ZooKeeperOperation<?> operation, String trouble, long millis) {
        operation.note(trouble);
        later(millis + ThreadLocalRandom.current().nextInt(RETRY_MILLIS), () -> run(operation));
    }

    /**
     * Removes the watch after a delay, whether or not it still exists. If everything is closed, the session has ended
     * by then, and the removal takes no processor time from processes that continue.
     */
    void unwatch(String path, Watcher watcher, Watcher.WatcherType type) {
        later(UNWATCH_MILLIS, () -> {
            ZooKeeper zooKeeper = connected;
            if (zooKeeper != null) {
                zooKeeper.removeWatches(path, watcher, type, true, (rc, p, context) -> {}, null);
            }
        });
    }

    /** Runs the task on the timer's thread; drops it if the session is closed. */
    void later(long millis, Runnable task) {
        if (!closed.get()) {
            timer.schedule(guarded(task), millis, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Registers a task that runs whenever something may have been missed: after each connection, and periodically. It
     * runs on the timer's thread.
     */
    Registration onRefresh(Runnable refresher) {
        refreshers.add(refresher);
        return () -> refreshers.remove(refresher);
    }

    Registration watchReachability(Consumer<Reachability> listener) {
        LatestDelivery<Reachability> delivery = new LatestDelivery<>("reachability", listener, callbacks);
        reachabilityListeners.add(delivery);
        later(0, () -> offerReachability(delivery));
        return () -> {
            reachabilityListeners.remove(delivery);
            delivery.close();
        };
    }

    /** Returns a number that is different for each connection. */
    long connections() {
        return connections.get();
    }

    /** Returns the access list of znodes that are created. */
    List<ACL> acl() {
        return newZnodes.acl();
    }

    /** Gives new znodes the access list of this one if it is readable, and returns whether it is. */
    CompletableFuture<Boolean> adoptAcl(String path) {
        return submit(new ZooKeeperOperation<>("read of the access list of " + path) {
            @Override
            void attempt(ZooKeeper zooKeeper) {
                zooKeeper.getACL(path, null, (rc, p, context, acl, stat) -> answered(Code.get(rc), acl), null);
            }

            private void answered(Code code, List<ACL> found) {
                if (code != Code.OK && code != Code.NONODE && code != Code.NOAUTH) {
                    retryOrFail(ZooKeeperSession.this, code, path);
                    return;
                }
                complete(newZnodes.adopt(code, found));
            }
        });
    }

    /** Returns the threads on which listeners are called. */
    Callbacks callbacks() {
        return callbacks;
    }

    /**
     * Closes the session. Waits a few seconds at most for the server's answer, for callbacks and for the end of the
     * threads. Does not wait on one of its own threads.
     */
    @Override
    public void close() {
        Uninterrupted.run(this::closeNow);
    }

    /** Returns for operators where it connects, and whether it is connected. */
    @Override
    public synchronized String toString() {
        return closed.get() ? "closed" : reachability.detail();
    }

    private void closeNow() {
        if (closed.compareAndSet(false, true)) {
            connected = null;
            for (ZooKeeperOperation<?> operation : pending) {
                operation.unanswered("the store is closed");
            }
            reachabilityListeners.forEach(LatestDelivery::close);
            timer.shutdownNow();
            probe.close();
            boolean own = onOwnThread();
            curator.close(own ? 0 : CLOSE_MILLIS);
            callbacks.close();
            closing.countDown();
        }
        if (!onOwnThread()) {
            awaitClosed();
        }
    }

    private boolean onOwnThread() {
        Link last = link;
        Thread current = Thread.currentThread();
        return callbacks.isOwnThread() || current == timerThread || (last != null && last.eventThread == current);
    }

    private void awaitClosed() {
        try {
            if (!closing.await(3L * CLOSE_MILLIS, TimeUnit.MILLISECONDS)
                    || !timer.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS)) {
                LOG.warn("A listener of the ZooKeeper store for {} has not returned at close", connectString);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(ZooKeeperOperation<?> operation) {
        if (operation.isDone()) {
            return;
        }
        ZooKeeper zooKeeper = connected;
        if (zooKeeper == null) {
            parked.add(operation);
            if (operation.isDone()) {
                parked.remove(operation); // completed meanwhile, so nothing else would remove it
            }
            if (connected != null) {
                resumeParked();
            }
            return;
        }
        try {
            operation.passAndAttempt(zooKeeper);
        } catch (RuntimeException e) {
            operation.fail(e);
        }
    }

    private void resumeParked() {
        for (ZooKeeperOperation<?> operation = parked.poll(); operation != null; operation = parked.poll()) {
            run(operation);
            if (connected == null) {
                return;
            }
        }
    }

    private ZooKeeper newHandle(String servers, int timeoutMillis, Watcher curatorWatcher, boolean readOnly)
            throws IOException {
        Link next = new Link(curatorWatcher);
        Link before;
        synchronized (this) {
            if (closed.get()) {
                throw new IOException("the store is closed");
            }
            before = link;
            link = next;
            connected = null;
        }
        return next.open(servers, timeoutMillis, before == null ? 0 : before.attempts());
    }

    private void stateChanged(Link from, KeeperState state) {
        if (state == KeeperState.SyncConnected) {
            newZnodes.decide(from.handle(), () -> enter(from, state));
        } else if (state != KeeperState.SaslAuthenticated) {
            enter(from, state);
        }
    }

    private void enter(Link from, KeeperState state) {
        boolean wasFirst;
        synchronized (this) {
            if (from != link || closed.get()) {
                return;
            }
            wasFirst = changes++ == 0;
            connections.incrementAndGet();
            connected = state == KeeperState.SyncConnected ? from.handle() : null;
            if (connected != null) {
                found = "";
            }
            reachability = describe(state);
        }
        if (connected == null) {
            probe.disconnected();
        } else {
            probe.connected();
            resumeParked();
            // R14: wait a random time before a refresh, because all nodes reconnect at the same moment. The first
            // connection needs no such wait.
            later(wasFirst ? 0 : ThreadLocalRandom.current().nextInt(RECONNECT_JITTER_MILLIS), this::refresh);
        }
        reachabilityListeners.forEach(this::offerReachability);
    }

    private void offerReachability(LatestDelivery<Reachability> delivery) {
        long order;
        Reachability now;
        synchronized (this) {
            order = changes;
            now = reachability;
        }
        delivery.offer(order, now);
    }

    private Reachability describe(KeeperState state) {
        return switch (state) {
            case SyncConnected -> new Reachability(true, "connected to ZooKeeper at " + connectString);
            case Expired ->
                new Reachability(
                        false, "the ZooKeeper session at " + connectString + " has expired; a new one is opened");
            case AuthFailed ->
                new Reachability(
                        false, "ZooKeeper at " + connectString + " refused the authentication of this process");
            default ->
                new Reachability(
                        false,
                        found.isEmpty()
                                ? "the connection to ZooKeeper at " + connectString + " is lost"
                                : "no session with ZooKeeper: " + found);
        };
    }

    private void found(String what) {
        synchronized (this) {
            if (connected != null || closed.get()) {
                return;
            }
            found = what + advice;
            changes++;
            reachability = describe(KeeperState.Disconnected);
        }
        reachabilityListeners.forEach(this::offerReachability);
    }

    private synchronized String whatWasFound() {
        return found.isEmpty() ? "" : ": " + found;
    }

    private ZKClientConfig clientConfig() {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, String.valueOf(CLOSE_MILLIS));
        Sasl.disableUnlessConfigured(config); // SASL would need a reverse DNS lookup before every connection
        if (tls != null) {
            tls.apply(config);
        }
        return config;
    }

    private void scheduleRefresh(Duration interval) {
        long half = interval.toMillis() / 2;
        later(half + ThreadLocalRandom.current().nextLong(half + 1), () -> {
            scheduleRefresh(interval);
            replaceDeadHandle();
            refresh();
        });
    }

    /**
     * Replaces a dead handle. Curator replaces expired sessions, but a handle that is dead for another reason
     * (authentication, a failed replacement) would stay.
     */
    private void replaceDeadHandle() {
        Link current = link;
        if (current != null && !closed.get() && !current.isAlive()) {
            try {
                LOG.warn("The ZooKeeper client for {} is dead; opening a new session", connectString);
                curator.reset();
            } catch (Exception e) {
                LOG.warn("Cannot open a new ZooKeeper session at {}; trying again later", connectString, e);
            }
        }
    }

    /**
     * Opens a new session if the servers refuse the old one. Servers that were restored from an older state always
     * refuse a client that has seen later transactions. They accept a new client, which reads the present state.
     */
    private void replaceRefused(Link refused) {
        if (refused == link && connected == null && !closed.get()) {
            try {
                LOG.warn(
                        "ZooKeeper at {} accepts connections and does not resume the session; opening a new one. Was ZooKeeper restored from an older state?",
                        connectString);
                curator.reset();
            } catch (Exception e) {
                LOG.warn("Cannot open a new ZooKeeper session at {}; trying again later", connectString, e);
            }
        }
    }

    private void refresh() {
        if (connected != null) {
            refreshers.forEach(refresher -> guarded(refresher).run());
        }
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("A task of the ZooKeeper store failed; this is a defect of Handover", e);
            }
        };
    }

    /**
     * One ZooKeeper handle, and the default watcher that receives its state. Events of a replaced handle are ignored.
     */
    private final class Link implements Watcher {
        private final Watcher curatorWatcher;
        private @Nullable ZooKeeper handle;
        private @Nullable Servers servers;
        private volatile @Nullable Thread eventThread;

        Link(Watcher curatorWatcher) {
            this.curatorWatcher = curatorWatcher;
        }

        /** Opens the handle under the lock, because the first event may come before the constructor has returned. */
        synchronized ZooKeeper open(String connectTo, int timeoutMillis, int attempts) throws IOException {
            ZKClientConfig config = clientConfig();
            Servers tried = new Servers(
                    connectTo,
                    config.getBoolean(ZKClientConfig.SECURE_CLIENT),
                    timeoutMillis,
                    attempts,
                    ZooKeeperSession.this::found,
                    () -> later(0, () -> replaceRefused(this)));
            ZooKeeper opened = new Client(connectTo, timeoutMillis, this, false, tried, config);
            access.credentials().forEach(each -> opened.addAuthInfo(each.getScheme(), each.getAuth()));
            servers = tried;
            handle = opened;
            return opened;
        }

        /** Returns the number of attempts since the last session, which may have been that of an earlier handle. */
        synchronized int attempts() {
            return servers == null ? 0 : servers.attempts();
        }

        synchronized boolean isAlive() {
            return handle != null && handle.getState().isAlive();
        }

        synchronized ZooKeeper handle() {
            ZooKeeper opened = handle;
            if (opened == null) {
                throw new IllegalStateException("the ZooKeeper handle for " + connectString + " was never opened");
            }
            return opened;
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getType() == Event.EventType.None) {
                eventThread = Thread.currentThread();
                stateChanged(this, event.getState());
            }
            curatorWatcher.process(event);
        }
    }
}
