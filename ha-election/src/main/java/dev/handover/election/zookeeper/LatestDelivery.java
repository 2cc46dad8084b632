package dev.handover.election.zookeeper;

import dev.handover.logging.internal.Loggers;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes the newest value to a listener, one call at a time, and never an older value after a newer one. Values may
 * come from several threads, because a new session has a new event thread. A value that comes during a call is
 * delivered afterwards. Only the newest waiting value is kept, so values do not accumulate if a listener is slow. The
 * calls are made by the given executor.
 */
final class LatestDelivery<T> {
    private static final Logger LOG = Loggers.of(LatestDelivery.class);

    private final String what;
    private final Consumer<? super T> listener;
    private final Executor executor;
    private long newest = Long.MIN_VALUE;
    private @Nullable T waiting;
    private boolean delivering;
    private boolean closed;

    LatestDelivery(String what, Consumer<? super T> listener, Executor executor) {
        this.what = what;
        this.listener = listener;
        this.executor = executor;
    }

    /** Delivers the value, unless one of the same or a greater order was offered before. */
    void offer(long order, T value) {
        synchronized (this) {
            if (closed || order <= newest) {
                return;
            }
            newest = order;
            waiting = value;
            if (delivering) {
                return;
            }
            delivering = true;
        }
        executor.execute(this::deliver);
    }

    private void deliver() {
        for (T next = next(); next != null; next = next()) {
            try {
                listener.accept(next);
            } catch (RuntimeException | Error e) {
                LOG.warn("The listener of {} failed on {}", what, next, e);
            }
            if (Thread.interrupted()) {
                LOG.debug("The listener of {} left its thread interrupted", what);
            }
        }
    }

    synchronized void close() {
        closed = true;
        waiting = null;
    }

    private synchronized @Nullable T next() {
        T next = waiting;
        waiting = null;
        delivering = next != null;
        return next;
    }
}
