package dev.handover.archive.internal.database;

import dev.handover.archive.internal.database.ArchiveConnection.Call;
import dev.handover.archive.internal.database.ArchiveConnection.Request;
import dev.handover.archive.internal.store.BlockedException;
import dev.handover.internal.Environment;
import dev.handover.internal.ManagedThread;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.database.internal.ConnectionLife;
import dev.handover.replication.database.internal.ConnectionLife.Remedy;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.DatabaseException.Kind;
import dev.handover.replication.database.internal.SqlErrors;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A thread that runs the statements of an {@link ArchiveConnection}, and keeps a connection for them. An old connection
 * is returned only when its {@link Successor} is open.
 */
final class ArchiveWorker {
    private static final Logger LOG = Loggers.of(ArchiveWorker.class);
    /** A connection that was idle for this time is checked, because a firewall may have dropped it. */
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** Time for which a table that has vanished is not created again, because a restore may be in progress. */
    private static final long RECREATE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Time for the answer of a statement that the server has just completed. */
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ArchiveConnection owner;
    private final Environment environment;
    private final ArchiveTable.Source source;
    private final ConnectionLife life;
    private final String cluster;
    final ManagedThread thread;
    /** Guarded by this. */
    private boolean isConnecting;

    // Written on the thread.
    private volatile @Nullable ArchiveTable table;
    private volatile long usedNanos;
    private @Nullable Successor successor;
    /** When a successor is to be requested. */
    private long renewalNanos;

    /** When the table was first missed; 0 if it exists or was never seen. */
    private long missedNanos;

    private volatile boolean hasSeenTable;
    /** The request of another worker, whose place this one may take. */
    private @Nullable Request<?> overdue;

    ArchiveWorker(
            ArchiveConnection owner,
            Environment environment,
            ArchiveTable.Source source,
            ConnectionLife life,
            String cluster) {
        this.owner = owner;
        this.environment = environment;
        this.source = source;
        this.life = life;
        this.cluster = cluster;
        usedNanos = environment.nanoTime();
        thread = environment.newLoop("handover-database-archive", this::turn);
    }

    /** Returns a worker that takes this one's place if the server knows nothing of the request, and else ends. */
    ArchiveWorker substitute(Request<?> unanswered) {
        ArchiveWorker next = new ArchiveWorker(owner, environment, source, life, cluster);
        next.overdue = unanswered;
        next.hasSeenTable = hasSeenTable;
        return next;
    }

    synchronized boolean isConnecting() {
        return isConnecting;
    }

    boolean isConnected() {
        return table != null;
    }

    /** Returns the time since this worker has last connected, or completed a statement. */
    long silentNanos() {
        return environment.nanoTime() - usedNanos;
    }

    private long turn() {
        if (overdue != null) {
            takeOverIfLost(overdue);
            overdue = null;
        }
        long untilYield = owner.untilYieldNanos();
        boolean ends = !owner.isInCharge(this);
        if (ends || untilYield == 0) {
            disconnect(false);
            Successor unwanted = successor;
            successor = null;
            if (unwanted != null) {
                unwanted.cancel();
            }
        }
        if (ends) {
            return ManagedThread.END;
        }
        long untilRenewal = renew();
        boolean connects = owner.takeEarlyConnection() && untilYield > 0;
        Request<?> next = owner.begin();
        if (next != null) {
            execute(next);
            return 0;
        } else if (connects && table == null) {
            connectEarly();
            return 0;
        }
        return untilYield == 0 ? Environment.FOREVER : Math.min(untilYield, untilRenewal);
    }

    private void takeOverIfLost(Request<?> request) {
        try {
            if (!connect().runsEarlierStatement()) {
                environment.sleep(ANSWER_NANOS);
                owner.takeOver(this, request);
            }
        } catch (DatabaseException | RuntimeException e) {
            LOG.debug("the archive keeps waiting on its old connection: {}", SqlErrors.text(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the archive is being closed
        }
    }

    /** Requests or takes a successor if it is time, and returns the time until that is due again. */
    private long renew() {
        Successor next = successor;
        if (next != null && next.isDone()) {
            successor = null;
            try {
                ArchiveTable open = next.take();
                disconnect(false);
                use(open);
            } catch (DatabaseException e) {
                LOG.debug("the archive's old connection stays in use: {}", e.reason());
                renewalNanos = environment.nanoTime() + life.retryNanos();
            }
        }
        if (table == null || successor != null) {
            return Environment.FOREVER;
        }
        long untilRenewal = renewalNanos - environment.nanoTime();
        if (untilRenewal > 0) {
            return untilRenewal;
        }
        successor = Successor.request(environment, source, cluster, thread::wake);
        return Environment.FOREVER;
    }

    private ArchiveTable use(ArchiveTable open) {
        table = open;
        usedNanos = environment.nanoTime();
        renewalNanos = usedNanos + life.longestNanos();
        return open;
    }

    private void connectEarly() {
        try {
            connect();
        } catch (DatabaseException e) {
            LOG.debug("the archive connects again for its next statement: {}", e.reason());
        }
    }

    private <T> void execute(Request<T> request) {
        try {
            request.result().complete(execute(request.call()));
        } catch (DatabaseException e) {
            // The main connection repeats a write that the spare was refused, and meets a general refusal itself.
            boolean isSpareRefused = owner.isSpare() && (e.kind() == Kind.REFUSED || e.kind() == Kind.NO_TABLE);
            if (!isSpareRefused && e.kind() != Kind.CONFLICT) { // the two connections can be in each other's way
                owner.noteTrouble();
            }
            ArchiveTable open = table;
            if (open != null && (isSpareRefused || e.kind() == Kind.READ_ONLY || !open.isUsable())) {
                disconnect(true); // a new connection may reach a new primary server
            }
            request.result().completeExceptionally(e.kind() == Kind.REFUSED ? new BlockedException(e.reason()) : e);
        } catch (RuntimeException | OutOfMemoryError e) {
            disconnect(true);
            request.result()
                    .completeExceptionally(new IOException("the database's driver has failed: "
                            + (e instanceof RuntimeException failure ? SqlErrors.text(failure) : e.toString())));
        }
    }

    private <T> T execute(Call<T> call) throws DatabaseException {
        ArchiveTable open = table;
        if (open != null && environment.nanoTime() - usedNanos > STALE_NANOS && !open.isUsable()) {
            disconnect(true);
            open = null;
        }
        open = open == null ? connect() : open;
        T result = owner.isSpare() ? call.run(open) : runOrCreate(call, open);
        life.worked();
        usedNanos = environment.nanoTime();
        hasSeenTable = true;
        missedNanos = 0;
        return result;
    }

    /** Runs a statement, and again after creating the table if that is missing. */
    private <T> T runOrCreate(Call<T> call, ArchiveTable open) throws DatabaseException {
        try {
            return runOrReplace(call, open);
        } catch (DatabaseException e) {
            ArchiveTable present = table;
            if (present == null || e.kind() != Kind.NO_TABLE || !mayCreate()) {
                throw e;
            }
            present.create();
            return call.run(present);
        }
    }

    /** Runs a statement, and again on a new connection if the refusal may concern only this one. */
    private <T> T runOrReplace(Call<T> call, ArchiveTable open) throws DatabaseException {
        try {
            return call.run(open);
        } catch (DatabaseException e) {
            if (life.failed(e, environment.nanoTime()) == Remedy.NONE) {
                throw e;
            }
            LOG.debug("the archive's connection is being replaced, because {}", e.reason());
            disconnect(true);
            return call.run(connect());
        }
    }

    private boolean mayCreate() {
        long now = environment.nanoTime();
        missedNanos = missedNanos == 0 ? now : missedNanos;
        return !hasSeenTable || now - missedNanos >= RECREATE_NANOS;
    }

    private ArchiveTable connect() throws DatabaseException {
        owner.checkMayConnect();
        synchronized (this) {
            isConnecting = true;
        }
        try {
            Successor requested = successor; // it is first in the pool's queue
            successor = null;
            return use(requested == null ? source.openArchive(cluster) : requested.take());
        } finally {
            synchronized (this) {
                isConnecting = false;
            }
        }
    }

    private void disconnect(boolean isBroken) {
        ArchiveTable open = table;
        if (open != null) {
            table = null;
            owner.disconnected();
            if (isBroken) {
                open.abort();
            }
            open.close();
        }
    }

    /** Ends the wait for a connection or an answer. Does not block. */
    synchronized void abort() {
        ArchiveTable open = table;
        if (isConnecting) {
            thread.interrupt(); // no statement follows
        } else if (open != null) {
            environment.newThread("handover-database-abort", open::abort).start();
        }
    }
}
