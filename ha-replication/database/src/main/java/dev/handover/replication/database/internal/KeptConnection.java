package dev.handover.replication.database.internal;

import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one connection, so that a failover does not wait for a pool, and runs one statement at a time on it.
 *
 * <p>A statement that takes too long is given up, and its result is dropped, so that results stay in order. Its
 * connection is kept while another one is requested, and the first of the two that is ready is used. So neither a
 * connection that leads nowhere nor an exhausted pool causes a longer wait than necessary.
 *
 * <p>An old connection is returned only when its successor is open. One that the database refuses is returned first,
 * because the pool may have no other.
 *
 * <p>Used on the store's thread, except for {@link #awaitEnd}.
 */
final class KeptConnection {
    private static final Logger LOG = Loggers.of(KeptConnection.class);
    private static final int MAX_THREADS = 3;
    private static final long END_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A statement with a result. */
    @FunctionalInterface
    interface Call<T> {
        T run(StoreTable table) throws DatabaseException;
    }

    private final Environment environment;
    private final StoreTable.Source source;
    private final ConnectionLife life;
    private final String cluster;
    private final Consumer<Runnable> storeThread;
    private final Consumer<DatabaseException> notConnected;
    private final List<ConnectionThread> threads = new CopyOnWriteArrayList<>();
    private final ConnectionThread.Listener events = new Events();
    private @Nullable ConnectionThread idle;
    /** The thread that is connecting or runs a statement, unless that was given up. */
    private @Nullable ConnectionThread awaited;

    private long awaitedUntilNanos;
    /** Takes the failure of the statement in progress; null if there is none. */
    private @Nullable Consumer<DatabaseException> running;

    /** The thread that is to replace an old connection, until it has done so. */
    private @Nullable ConnectionThread successor;

    private boolean isSuccessorOpen;
    /** When a successor was last requested. */
    private long renewedNanos;

    /** The result of the last attempt to connect that has ended, if the database has refused it. */
    private @Nullable DatabaseException refusal;

    private String host = "";
    private @Nullable ConnectionThread lastUsed;
    private long generation;

    KeptConnection(
            Environment environment,
            StoreTable.Source source,
            ConnectionLife life,
            String cluster,
            Consumer<Runnable> storeThread,
            Consumer<DatabaseException> notConnected) {
        this.environment = environment;
        this.source = source;
        this.life = life;
        this.cluster = cluster;
        renewedNanos = environment.nanoTime();
        this.storeThread = storeThread;
        this.notConnected = notConnected;
    }

    /** Returns the host of the last connection; empty if there was none, or the database is embedded. */
    String host() {
        return host;
    }

    /** Returns a number that changes whenever statements go to another connection. */
    long generation() {
        return generation;
    }

    /** Gives up the statement or the attempt to connect if it has taken too long. */
    void expire(long nowNanos) {
        if (awaited == null || nowNanos - awaitedUntilNanos < 0) {
            return;
        }
        awaited = null;
        Consumer<DatabaseException> statement = running;
        running = null;
        String time = TimeUnit.NANOSECONDS.toMillis(Timing.STATEMENT_NANOS) + " ms";
        if (statement != null) {
            statement.accept(unavailable("the database has not answered within " + time));
        } else if (refusal != null) {
            notConnected.accept(refusal); // a pool reports its cause only at the end of its own, longer wait
        } else {
            notConnected.accept(unavailable("the DataSource has provided no connection within " + time
                    + "; check that the database runs and accepts the credentials,"
                    + " and that the pool has a free connection"));
        }
    }

    private static DatabaseException unavailable(String reason) {
        return new DatabaseException(DatabaseException.Kind.UNAVAILABLE, reason);
    }

    /** Returns the time until {@link #expire} has something to do. */
    long nanosUntilDue(long nowNanos) {
        return awaited == null ? Environment.FOREVER : awaitedUntilNanos - nowNanos;
    }

    /** Returns whether a statement can be run now. Begins to connect if that is needed. */
    boolean prepare(long nowNanos) {
        ConnectionThread next = successor;
        if (next != null && isSuccessorOpen && running == null) {
            if (idle != null) {
                idle.retire();
            }
            successor = null;
            use(next);
        }
        if (awaited == null && threads.size() < MAX_THREADS) {
            if (idle == null) {
                await(connect(), nowNanos);
            } else if (successor == null
                    && nowNanos - idle.openedNanos() >= life.longestNanos()
                    && nowNanos - renewedNanos >= life.retryNanos()) {
                renewedNanos = nowNanos;
                isSuccessorOpen = false;
                successor = connect();
            }
        }
        return idle != null;
    }

    private ConnectionThread connect() {
        ConnectionThread thread = new ConnectionThread(environment, source, cluster, events);
        thread.start();
        threads.add(thread);
        return thread;
    }

    private void use(ConnectionThread thread) {
        idle = thread;
        awaited = null;
        refusal = null;
        if (thread != lastUsed) {
            lastUsed = thread;
            generation++;
            host = thread.host();
        }
    }

    /** Returns whether a statement can be run now. */
    boolean isIdle() {
        return idle != null;
    }

    private void await(ConnectionThread thread, long nowNanos) {
        awaited = thread;
        awaitedUntilNanos = nowNanos + Timing.STATEMENT_NANOS;
    }

    /** Runs a statement after {@link #prepare} has allowed it. Exactly one of the two callbacks is called later. */
    <T> void run(Call<T> call, Consumer<T> succeeded, Consumer<DatabaseException> failed) {
        ConnectionThread thread = Objects.requireNonNull(idle);
        idle = null;
        running = failed;
        await(thread, environment.nanoTime());
        thread.run(table -> {
            DatabaseException failure;
            try {
                T result = call.run(table);
                life.worked();
                complete(thread, () -> succeeded.accept(result));
                return true;
            } catch (DatabaseException e) {
                failure = e;
            } catch (RuntimeException e) {
                failure = unavailable("the database's driver has failed: " + SqlErrors.text(e));
            }
            ConnectionLife.Remedy remedy = life.failed(failure, environment.nanoTime());
            DatabaseException cause = remedy == ConnectionLife.Remedy.RETRY
                    ? unavailable("the connection is being replaced, because " + failure.reason())
                    : failure;
            complete(thread, () -> failed.accept(cause));
            return remedy == ConnectionLife.Remedy.NONE
                    && failure.kind() != DatabaseException.Kind.READ_ONLY // a new one may reach a new primary server
                    && table.isUsable();
        });
    }

    private void complete(ConnectionThread thread, Runnable callback) {
        storeThread.accept(() -> {
            if (awaited == thread && running != null) {
                running = null;
                callback.run();
            }
        });
    }

    /** Lets all threads return their connections. */
    void close() {
        threads.forEach(ConnectionThread::retire);
    }

    /** Waits for the threads after {@link #close}, and aborts those that wait for the database. Any thread. */
    void awaitEnd() throws InterruptedException {
        if (!haveEnded()) {
            threads.forEach(ConnectionThread::abort);
            haveEnded();
        }
    }

    private boolean haveEnded() throws InterruptedException {
        long endNanos = environment.nanoTime() + END_NANOS;
        boolean all = true;
        for (ConnectionThread thread : threads) {
            all &= thread.join(Math.max(1, endNanos - environment.nanoTime()));
        }
        return all;
    }

    /** Passes the events of the connections to the store's thread. */
    private final class Events implements ConnectionThread.Listener {
        @Override
        public void ready(ConnectionThread thread) {
            storeThread.accept(() -> {
                if (thread == successor) {
                    isSuccessorOpen = true;
                } else if (idle != null || running != null) {
                    thread.retire(); // another one was faster
                } else {
                    use(thread);
                }
            });
        }

        @Override
        public void notConnected(ConnectionThread thread, DatabaseException failure) {
            storeThread.accept(() -> {
                if (thread == successor) {
                    LOG.debug("the old connection stays in use: {}", failure.reason());
                } else if (idle == null && running == null) {
                    refusal = failure.kind() == DatabaseException.Kind.REFUSED ? failure : null;
                    notConnected.accept(failure);
                }
            });
        }

        @Override
        public void ended(ConnectionThread thread) {
            storeThread.accept(() -> {
                threads.remove(thread);
                if (thread == successor) {
                    successor = null;
                }
                if (awaited == thread && running == null) {
                    awaited = null;
                }
            });
        }
    }
}
