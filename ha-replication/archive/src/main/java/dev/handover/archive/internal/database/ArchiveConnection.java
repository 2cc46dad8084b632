package dev.handover.archive.internal.database;

import dev.handover.archive.internal.database.ArchiveTable.Part;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.internal.ConnectionLife;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.DatabaseException.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one connection for the archive, so that no upload waits for a pool and none delays the configuration store.
 * Statements run in order on an {@link ArchiveWorker}, because callers may be interrupted, and an embedded database
 * then closes its file. Any thread.
 *
 * <p>Rows that are written through take turns with the other statements. If one meets a statement in progress, a
 * <i>spare</i> instance of this class opens a second connection. That takes only such rows, and only while it is open.
 *
 * <p>After a failover of the database, the connection may stay silent. So if a statement is overdue, a second worker
 * asks the server about it, and takes over if the server is not running it. The statement is not cancelled.
 */
final class ArchiveConnection {
    private static final Logger LOG = Loggers.of(ArchiveConnection.class);
    private static final long REQUEST_SECONDS = 20;
    /** Time after which a statement is overdue. It doubles after each change of workers, in case the link is slow. */
    private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** The doubling is undone when no statement was slow for this time. */
    private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long CHECK_MILLIS = 500;
    private static final int MAX_WORKERS = 3;
    /** The connection is returned when the configuration store has had none for this time. */
    private static final long YIELD_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** Time in which the pools of all nodes have connected again after an outage. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The spare connection is returned when it was not needed for this time, and requested at most once in it. */
    private static final long SPARE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long END_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** One statement. */
    @FunctionalInterface
    interface Call<T> {
        T run(ArchiveTable table) throws DatabaseException;
    }

    record Request<T>(Call<T> call, CompletableFuture<T> result) {}

    private final Environment environment;
    private final WaitingRows rows;

    /** The instance that runs all other statements; this one, unless it is the spare. */
    private final ArchiveConnection main;

    // Guarded by this. Each request has a caller that waits for it.
    private final Deque<Request<?>> requests = new ArrayDeque<>();
    /** Since when the configuration store has no connection; 0 if it has one. */
    private long storeSilentNanos;

    private boolean hasStoreAnswered;
    private boolean closed;
    private boolean connectsEarly;
    private boolean tookRows;

    /** When a row has last met another statement, and when the spare connection was last requested for that. */
    private long neededNanos;

    private long requestedNanos;
    /** All workers that may be alive. */
    private final List<ArchiveWorker> workers = new ArrayList<>();
    /** The worker that takes requests. */
    private volatile ArchiveWorker worker;

    private @Nullable Request<?> running;
    /** Since when the running request has a connection, or when it was last found overdue. */
    private long waitingNanos;

    private long overdueNanos = OVERDUE_NANOS;
    private long slowNanos;
    private volatile long steadyNanos;
    private boolean isCheckPlanned;

    /** @param main null for the main connection itself */
    ArchiveConnection(
            Environment environment,
            ArchiveTable.Source source,
            ConnectionLife life,
            String cluster,
            @Nullable ArchiveConnection main) {
        this.environment = environment;
        this.main = main == null ? this : main;
        rows = main == null ? new WaitingRows(environment) : main.rows;
        steadyNanos = environment.nanoTime();
        neededNanos = steadyNanos - SPARE_NANOS;
        requestedNanos = neededNanos;
        worker = new ArchiveWorker(this, environment, source, life, cluster);
        workers.add(worker);
    }

    void start() {
        worker.thread.start();
    }

    boolean isSpare() {
        return main != this;
    }

    /** Runs a statement. If it fails, the statement may still take effect. */
    <T> T run(Call<T> call) throws IOException {
        Request<T> request = enqueue(call);
        try {
            return environment.get(request.result, REQUEST_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException(silence(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for the database was interrupted");
        } finally {
            synchronized (this) {
                requests.remove(request);
            }
        }
    }

    /**
     * Runs a statement without blocking. The result arrives on the connection's thread, and has no time limit while
     * the data source provides no connection, so callers submit one statement at a time.
     */
    <T> CompletableFuture<T> submit(Call<T> call) {
        return enqueue(call).result;
    }

    private <T> Request<T> enqueue(Call<T> call) {
        Request<T> request = new Request<>(call, environment.newFuture());
        synchronized (this) {
            if (closed) {
                request.result.completeExceptionally(new IOException("the archive was closed"));
            } else {
                requests.add(request);
            }
        }
        worker.thread.wake();
        return request;
    }

    /** Inserts a row with those of other groups, on either connection, as {@link #submit} runs a statement. */
    CompletableFuture<Boolean> write(Part row, ArchiveConnection spare) {
        CompletableFuture<Boolean> result;
        synchronized (this) {
            if (closed) {
                return CompletableFuture.failedFuture(new IOException("the archive was closed"));
            }
            result = rows.add(row);
        }
        boolean isSpareFree = spare.isConnected() && !spare.isBusy();
        if (isBusy() || spare.isBusy()) {
            spare.request();
        }
        (isSpareFree ? spare : this).worker.thread.wake();
        return result;
    }

    private synchronized void request() {
        neededNanos = environment.nanoTime();
        if (!isConnected() && neededNanos - requestedNanos >= SPARE_NANOS) {
            requestedNanos = neededNanos;
            connectsEarly = true;
            worker.thread.wake();
        }
    }

    /** Called when a worker has given up its connection, because a row may have been left to it. */
    void disconnected() {
        main.worker.thread.wake();
    }

    boolean isConnected() {
        return worker.isConnected();
    }

    synchronized boolean isBusy() {
        return running != null && !running.result.isDone();
    }

    long silentNanos() {
        return worker.silentNanos();
    }

    /** Notes that this node has failed to use the database. */
    void noteTrouble() {
        main.steadyNanos = environment.nanoTime() + RETURN_NANOS;
    }

    /** D13: returns whether other nodes have had the time to return from an outage that this one has had, too. */
    synchronized boolean isSteady() {
        return storeSilentNanos == 0 && environment.nanoTime() - steadyNanos >= 0;
    }

    private String silence() {
        return worker.isConnecting()
                ? "the DataSource has provided no connection for the archive within " + REQUEST_SECONDS
                        + " s; check that the database runs and accepts the credentials,"
                        + " and that the pool has two connections for Handover"
                : "the database has not answered within " + REQUEST_SECONDS + " s";
    }

    /**
     * Takes whether the configuration store reaches the database. If so, the connection is opened before the pool can
     * be exhausted. If not, this may be the only connection that the pool can spare, and a failover needs it more.
     */
    synchronized void storeAnswers(boolean answers) {
        if (answers) {
            if (hasStoreAnswered && storeSilentNanos != 0) {
                noteTrouble();
            }
            hasStoreAnswered = true;
            storeSilentNanos = 0;
            connectsEarly = true;
        } else if (storeSilentNanos == 0) {
            storeSilentNanos = environment.nanoTime();
        }
        worker.thread.wake();
    }

    /** Returns the time until the connection is left to others; 0 if it is now. */
    synchronized long untilYieldNanos() {
        if (isSpare()) {
            long untilIdle = isBusy() ? SPARE_NANOS : neededNanos + SPARE_NANOS - environment.nanoTime();
            return storeSilentNanos != 0 ? 0 : Math.max(0, untilIdle);
        }
        return storeSilentNanos == 0
                ? Environment.FOREVER
                : Math.max(0, storeSilentNanos + YIELD_NANOS - environment.nanoTime());
    }

    synchronized boolean isInCharge(ArchiveWorker asking) {
        return !closed && asking == worker;
    }

    /** Returns, once, whether a connection is to be opened without a request. */
    synchronized boolean takeEarlyConnection() {
        boolean connects = connectsEarly;
        connectsEarly = false;
        return connects;
    }

    synchronized void checkMayConnect() throws DatabaseException {
        if (closed || untilYieldNanos() == 0) {
            throw new DatabaseException(
                    Kind.UNAVAILABLE,
                    closed ? "the archive was closed" : "the configuration store has no connection to the database");
        }
    }

    /** Returns the next request, which the worker in charge must complete; null if there is none. */
    synchronized @Nullable Request<?> begin() {
        boolean takesRows = isSpare() ? isConnected() : !tookRows || requests.isEmpty();
        running = takesRows ? rows.poll() : null;
        tookRows = running != null;
        if (running == null) {
            running = requests.poll();
        }
        if (running != null) {
            waitingNanos = environment.nanoTime();
            if (waitingNanos - slowNanos > CALM_NANOS) {
                overdueNanos = OVERDUE_NANOS;
            }
            planCheck();
        }
        return running;
    }

    private void planCheck() {
        if (!isCheckPlanned) {
            isCheckPlanned = true;
            environment.timers().after(CHECK_MILLIS, TimeUnit.MILLISECONDS, this::checkRunning);
        }
    }

    private synchronized void checkRunning() {
        isCheckPlanned = false;
        Request<?> request = running;
        if (closed || request == null || request.result.isDone()) {
            return;
        }
        planCheck();
        long now = environment.nanoTime();
        if (worker.isConnecting()) {
            waitingNanos = now;
        } else if (now - waitingNanos >= OVERDUE_NANOS / 2) {
            slowNanos = now;
        }
        workers.removeIf(one -> !one.thread.isAlive());
        if (now - waitingNanos >= overdueNanos && workers.size() < MAX_WORKERS) {
            waitingNanos = now;
            noteTrouble();
            ArchiveWorker substitute = worker.substitute(request);
            substitute.thread.start();
            workers.add(substitute);
        }
    }

    /** Puts another worker in charge and fails the request, unless that has ended. */
    void takeOver(ArchiveWorker substitute, Request<?> lost) {
        synchronized (this) {
            if (running != lost || lost.result.isDone()) {
                return;
            }
            running = null;
            worker = substitute;
            overdueNanos = Math.min(2 * overdueNanos, CALM_NANOS);
        }
        LOG.info("the archive's connection to the database does not answer, and was replaced");
        lost.result.completeExceptionally(
                new DatabaseException(Kind.UNAVAILABLE, "the connection to the database has not answered"));
    }

    /** Fails the requests that wait, and returns the connections. Waits only for a moment. */
    void close() {
        List<Request<?>> waiting;
        List<ArchiveWorker> all;
        synchronized (this) {
            closed = true;
            for (Request<?> next = rows.poll(); next != null; next = rows.poll()) {
                requests.add(next);
            }
            waiting = List.copyOf(requests);
            requests.clear();
            all = List.copyOf(workers);
        }
        waiting.forEach(request -> request.result.completeExceptionally(new IOException("the archive was closed")));
        all.forEach(one -> one.thread.wake());
        try {
            if (!haveEnded(all)) {
                all.forEach(ArchiveWorker::abort);
                haveEnded(all);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the threads end on their own
        }
    }

    private boolean haveEnded(List<ArchiveWorker> all) throws InterruptedException {
        long endNanos = environment.nanoTime() + END_NANOS;
        boolean ended = true;
        for (ArchiveWorker one : all) {
            ended &= one.thread.join(Math.max(1, endNanos - environment.nanoTime()));
        }
        return ended;
    }
}
