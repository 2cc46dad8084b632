package dev.handover.spring.session;

import dev.handover.HandoverException;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.spring.session.SessionClock.Access;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Writes last accesses in the background. A write that fails is repeated until it succeeds or its session has ended.
 * Each stored session has at most one pending access, so the budget of sessions bounds them.
 */
final class AccessWriter implements AutoCloseable {
    private static final Logger LOG = Loggers.of(AccessWriter.class);
    private static final int THREADS = 32;
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration DRAIN = Duration.ofSeconds(2);

    private final Environment environment;
    private final SessionStore store;
    private final ExecutorService pool;
    private final AtomicBoolean failing = new AtomicBoolean();

    /** The newest access of each session for which a task waits or runs. Guarded by this. */
    private final Map<String, Access> pending = new HashMap<>();

    private volatile boolean closed;

    AccessWriter(Environment environment, SessionStore store) {
        this.environment = environment;
        this.store = store;
        pool = environment.newPool("handover-sessions", THREADS, Duration.ofMinutes(1));
    }

    /** Never waits. Returns false if the caller has to write the access itself, because this is closed. */
    synchronized boolean offer(String id, Access access) {
        if (closed) {
            return false;
        }
        if (pending.put(id, access) == null) {
            pool.execute(() -> write(id, access));
        }
        return true;
    }

    private void write(String id, Access first) {
        try {
            Access access = first;
            while (true) {
                boolean written = tryWrite(id, access);
                synchronized (this) {
                    Access newest = pending.getOrDefault(id, access);
                    if (written && newest.equals(access)) {
                        pending.remove(id);
                        return;
                    }
                    access = newest;
                }
                if (!written) {
                    environment.sleep(PAUSE.toNanos());
                }
            }
        } catch (InterruptedException e) { // by close
            Thread.currentThread().interrupt();
        }
    }

    /** Returns false if the write has to be repeated. */
    private boolean tryWrite(String id, Access access) {
        try {
            store.touch(id, access);
            if (failing.compareAndSet(true, false)) {
                LOG.info("Last accesses of HTTP sessions are written again");
            }
            return true;
        } catch (RuntimeException e) {
            if (failing.compareAndSet(false, true)) {
                LOG.warn(
                        "The last access of an HTTP session cannot be written. If this lasts, sessions that are in use"
                                + " expire: {}",
                        e.toString());
            }
            return closed || !(e instanceof HandoverException known) || known.retry() == HandoverException.Retry.NEVER;
        }
    }

    /** Waits briefly for the pending writes. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        pool.shutdown();
        try {
            if (!pool.awaitTermination(DRAIN.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.warn("The last accesses of some HTTP sessions were not written within {} of the stop", DRAIN);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            pool.shutdownNow();
        }
    }
}
