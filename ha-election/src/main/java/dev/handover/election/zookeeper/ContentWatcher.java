package dev.handover.election.zookeeper;

import dev.handover.Registration;
import dev.handover.election.zookeeper.internal.MalformedContentException;
import dev.handover.logging.internal.Loggers;
import java.util.function.Consumer;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies a listener of every change of a znode's content. A read sets the watch, and the watch causes the next read.
 * Whatever is lost on the way, such as a session or an event, is recovered by the session's refresh. The order of
 * contents is that of the transactions that wrote them, so a server that lags behind never causes a step back. The
 * listener is notified of a missing znode only if it asks for that, and, if there was content before, only after a sync
 * has confirmed it.
 */
final class ContentWatcher<T> implements Watcher, Registration {
    private static final Logger LOG = Loggers.of(ContentWatcher.class);

    private final ZooKeeperSession session;
    private final String path;
    private final Decoder<T> decoder;
    private final @Nullable T absent;
    private final LatestDelivery<T> delivery;
    private final Registration refreshing;
    private final long delayMillis;
    private final ZooKeeperOperation.@Nullable Gate gate;
    private volatile long unreadable = -1;
    private volatile long newest;
    private volatile boolean closed;

    // Guarded by this:
    private @Nullable Stat newestStat;
    private long lostTransactions;

    /**
     * Begins to watch.
     *
     * @param absent passed to the listener when there is no znode; null if the listener is not notified then
     * @param delayMillis time between a change and the read
     * @param gate repairs a record after a restore of ZooKeeper; null for other znodes
     */
    ContentWatcher(
            ZooKeeperSession session,
            String path,
            Decoder<T> decoder,
            @Nullable T absent,
            Consumer<T> listener,
            long delayMillis,
            ZooKeeperOperation.@Nullable Gate gate) {
        this.gate = gate;
        this.session = session;
        this.path = path;
        this.decoder = decoder;
        this.absent = absent;
        this.delayMillis = delayMillis;
        delivery = new LatestDelivery<>(path, listener, session.callbacks());
        refreshing = session.onRefresh(this::read);
        read();
    }

    @Override
    public void process(WatchedEvent event) {
        if (event.getType() != Event.EventType.None) { // None: a state of the connection, which the session handles
            if (delayMillis > 0) {
                session.later(delayMillis, this::read);
            } else {
                read();
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        refreshing.close();
        delivery.close();
        session.unwatch(path, this, WatcherType.Data);
    }

    private void read() {
        if (!closed) {
            session.submit(new Read().behind(gate));
        }
    }

    private void found(byte @Nullable [] data, Stat stat) {
        try {
            T content = decoder.decode(path, data, stat);
            delivery.offer(2 * order(stat), content);
        } catch (MalformedContentException e) {
            if (unreadable != stat.getMzxid()) {
                unreadable = stat.getMzxid();
                LOG.error("What was read before stays as it was: {}", e.getMessage());
            }
        }
    }

    /** Returns the place of a content. A restored ZooKeeper uses the numbers of lost transactions again. */
    private synchronized long order(Stat stat) {
        Stat last = newestStat;
        if (gate != null
                && last != null
                && stat.getVersion() > last.getVersion()
                && stat.getMtime() > last.getMtime()) {
            lostTransactions = Math.max(lostTransactions, newest + 1 - stat.getMzxid());
        }
        long order = stat.getMzxid() + lostTransactions;
        if (order > newest) {
            newest = order;
            newestStat = stat;
        }
        return order;
    }

    /** Reads the content and sets the watch. If nothing is stored yet, the watch is for the creation. */
    private final class Read extends ZooKeeperOperation<Boolean> {
        Read() {
            super("watch of " + path);
        }

        @Override
        void attempt(ZooKeeper zooKeeper) {
            zooKeeper.getData(
                    path,
                    ContentWatcher.this,
                    (rc, p, context, data, stat) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK) {
                            found(data, stat);
                            complete(true);
                        } else if (code == Code.NONODE) {
                            nothingThere(zooKeeper);
                        } else {
                            trouble(code);
                        }
                    },
                    null);
        }

        /**
         * Reports the missing znode before it sets the watch for the creation, so that content that is created
         * meanwhile is reported later.
         */
        private void nothingThere(ZooKeeper zooKeeper) {
            long before = newest;
            if (absent == null) {
                awaitCreation(zooKeeper);
            } else if (before == 0) {
                delivery.offer(1, absent);
                awaitCreation(zooKeeper);
            } else {
                ZooKeeperRequests.syncAndRead(zooKeeper, path, (rc, p, context, data, stat) -> {
                    Code code = Code.get(rc);
                    if (code == Code.OK) {
                        attempt(zooKeeper); // created meanwhile, or the server had lagged behind
                    } else if (code == Code.NONODE) {
                        decoder.missing(path);
                        delivery.offer(2 * before + 1, absent); // after the last content, before the next
                        awaitCreation(zooKeeper);
                    } else {
                        trouble(code);
                    }
                });
            }
        }

        private void awaitCreation(ZooKeeper zooKeeper) {
            zooKeeper.exists(
                    path,
                    ContentWatcher.this,
                    (rc, p, context, stat) -> {
                        Code code = Code.get(rc);
                        if (code == Code.OK) {
                            attempt(zooKeeper); // created meanwhile
                        } else if (code == Code.NONODE) {
                            complete(false);
                        } else {
                            trouble(code);
                        }
                    },
                    null);
        }

        private void trouble(Code code) {
            if (retryOrFail(session, code, path)) {
                LOG.warn(
                        "Cannot watch {}: ZooKeeper refuses with {}; check this process's credentials (handover.zookeeper.password, ZooKeeperAccess) and the ACL of this path",
                        path,
                        code);
            }
        }
    }
}
