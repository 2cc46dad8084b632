package dev.handover.replication.database.internal;

import dev.handover.Registration;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Reachability;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.Register;
import dev.handover.replication.register.internal.RegisterChange;
import dev.handover.replication.register.internal.Registers;
import dev.handover.replication.register.internal.TurnThread;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Registers in a table. Takes requests from any thread, and handles them on the store's thread. */
public final class DatabaseRegisters extends TurnThread implements PolledRegisters, Registers {
    private static final Logger LOG = Loggers.of(DatabaseRegisters.class);
    private static final int MAX_REQUESTS = 20_000;
    private static final int MAX_NAME_LENGTH = 256;
    private static final long CLOSE_MILLIS = 2000;
    private static final String CLOSED = "the store is closed";

    private final PendingStatements requests = new PendingStatements();
    private final Watchers watchers = new Watchers();
    private final AtomicInteger open = new AtomicInteger();
    private final JdbcSource source;
    private final KnownRows known;
    private final KeptConnection connection;
    private final DatabaseMembers members;
    private final Dispatcher dispatcher;

    /** Creates the registers of a cluster. Nothing is connected before {@link #start}. */
    public DatabaseRegisters(Environment environment, JdbcSource source, String cluster) {
        super(environment, "handover-database");
        known = new KnownRows(watchers::isWatched);
        this.source = source;
        ConnectionLife life = new ConnectionLife(source.dataSource());
        connection = new KeptConnection(
                environment, JdbcStoreTable.source(source), life, cluster, this::run, this::notConnected);
        members = new DatabaseMembers(this, known);
        dispatcher = new Dispatcher(environment, requests, watchers, known, connection, members.rows());
    }

    /** Returns the registers of a {@code DatabaseStore}. */
    public static DatabaseRegisters of(PolledRegisters.Holder store) {
        return (DatabaseRegisters) store.registers();
    }

    /**
     * Returns the name of the setting with which a store's database can lose commits. It is null for a safe database,
     * for other stores, and before the first answer of the database.
     */
    public static @Nullable String unsafeSetting(ConfigurationStore store) {
        return store instanceof PolledRegisters.Holder database
                ? of(database).source.safety().unsafeSetting()
                : null;
    }

    private void notConnected(DatabaseException failure) {
        dispatcher.failedForAll(failure);
    }

    /** Returns the source of further connections to the same tables. */
    public JdbcSource source() {
        return source;
    }

    /** Returns the registry of nodes in the same table. */
    public DatabaseMembers members() {
        return members;
    }

    // ---- requests

    private <T> CompletableFuture<T> submit(Consumer<CompletableFuture<T>> enqueue) {
        CompletableFuture<T> future = environment.newFuture();
        future.whenComplete((result, failure) -> open.decrementAndGet());
        if (open.incrementAndGet() > MAX_REQUESTS) {
            future.completeExceptionally(
                    new IOException(MAX_REQUESTS + " requests already wait for the database; try again later"));
            return future;
        }
        run(() -> {
            requests.limit(future, environment.nanoTime() + Timing.REQUEST_NANOS);
            enqueue.accept(future);
        });
        if (isClosed()) {
            future.completeExceptionally(new IOException(CLOSED));
        }
        return future;
    }

    private static void check(String name) {
        if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
            throw new IllegalArgumentException(
                    "register name '" + name + "' does not have 1 to " + MAX_NAME_LENGTH + " characters");
        }
    }

    @Override
    public CompletableFuture<Register> read(String name) {
        check(name);
        return submit(future -> requests.reads.add(new PendingStatements.Read(name, future)));
    }

    @Override
    public <T> CompletableFuture<T> change(String name, RegisterChange<T> change) {
        check(name);
        return submit(future -> requests.changes.add(new PendingChange<>(environment, name, change, future)));
    }

    @Override
    public CompletableFuture<SortedSet<String>> names(String prefix) {
        return list(prefix).thenApply(found -> found.rows().values().stream()
                .filter(row -> !row.deleted() && row.name().startsWith(prefix))
                .map(Row::name)
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    /** Lists at least the rows with this prefix, which is a constant of the library. Contents may be left out. */
    public CompletableFuture<StoreTable.Snapshot> list(String prefix) {
        return submit(future -> requests.listings.add(new PendingStatements.Listing(prefix, future)));
    }

    /** Makes all writes or none, and returns whether it has made them. A failure leaves the outcome unknown. */
    public CompletableFuture<Boolean> writeAll(List<StoreTable.Write> writes) {
        return execute(table -> table.writeAll(writes), done -> {});
    }

    /** Returns the database's time, in milliseconds since 1970. */
    public CompletableFuture<Long> clockMillis() {
        return list("").thenApply(StoreTable.Snapshot::nowMillis);
    }

    /** Returns the host of the database, after a connection if there was none; empty if it is embedded. */
    public CompletableFuture<String> host() {
        return this.<String>submit(future -> future.complete(connection.host()))
                .thenCompose(host -> host.isEmpty()
                        ? list("").thenCompose(found -> submit(future -> future.complete(connection.host())))
                        : CompletableFuture.completedFuture(host));
    }

    /** Sends a statement once. */
    <T> CompletableFuture<T> execute(KeptConnection.Call<T> call, Consumer<T> beforeNextStatement) {
        return submit(future -> requests.chores.add(new PendingStatements.Chore(
                future,
                failed -> connection.run(
                        call,
                        result -> {
                            beforeNextStatement.accept(result);
                            future.complete(result);
                        },
                        failure -> {
                            failed.accept(failure);
                            future.completeExceptionally(failure);
                        }))));
    }

    // ---- listeners

    @Override
    public Registration watch(String name, Consumer<Register> listener) {
        return add(name, new Watchers.Watch((register, begunNanos) -> listener.accept(register), Watchers.Kind.VALUES));
    }

    @Override
    public Registration observe(String name, Observer observer) {
        return add(name, new Watchers.Watch(observer, Watchers.Kind.READS));
    }

    @Override
    public Registration observeForLease(String name, LeaseObserver observer) {
        Observer withCommit = (found, begunNanos) -> observer.read(found, begunNanos, dispatcher.committedNanos());
        return add(name, new Watchers.Watch(withCommit, Watchers.Kind.LEASE));
    }

    private Registration add(String name, Watchers.Watch watch) {
        check(name);
        run(() -> {
            watchers.add(name, watch);
            requests.news.put(name, environment.nanoTime());
        });
        return () -> {
            watch.close();
            run(() -> watchers.remove(name, watch));
        };
    }

    @Override
    public Registration watchRollbacks(Consumer<String> listener) {
        watchers.rollbacks.add(listener);
        return () -> watchers.rollbacks.remove(listener);
    }

    /** Calls the listener with whether the database answers, now and after every change. */
    public Registration watchReachability(Consumer<Reachability> listener) {
        run(() -> {
            watchers.reachability.add(listener);
            listener.accept(reachability());
        });
        return () -> run(() -> watchers.reachability.remove(listener));
    }

    /** Returns whether the last query was answered. */
    boolean isReachable() {
        return reachability().reachable();
    }

    Reachability reachability() {
        return dispatcher.availability().state();
    }

    /** Calls the listener with the name of each row that this process has changed, to be passed to other nodes. */
    public Registration watchOwnChanges(Consumer<String> listener) {
        watchers.changes.add(listener);
        return () -> watchers.changes.remove(listener);
    }

    /** Reports a row that this process has removed. On the store's thread. */
    void removed(String name) {
        Watchers.report(watchers.changes, name);
    }

    /** Reads a row soon if it is of interest, because another node has changed it. */
    public void changedElsewhere(String name) {
        receive(() -> {
            if (watchers.isWatched(name) || (name.startsWith(KnownRows.MEMBERS) && name.length() <= MAX_NAME_LENGTH)) {
                requests.news.putIfAbsent(name, environment.nanoTime() + Timing.NEWS_NANOS);
            }
        });
    }

    /** Polls at once. On the store's thread. */
    void pollNow() {
        dispatcher.pollNow();
    }

    // ---- the thread

    @Override
    protected long timeoutNanos() {
        long nowNanos = environment.nanoTime();
        return Math.max(0, Math.min(dispatcher.nanosUntilDue(nowNanos), members.nanosUntilDue(nowNanos)));
    }

    @Override
    protected void endTurn() {
        if (!isClosed()) {
            members.turn(environment.nanoTime());
            dispatcher.turn(environment.nanoTime());
        }
    }

    @Override
    protected void failed(Throwable e) {
        LOG.error("the client of the database has a defect; please report this", e);
    }

    @Override
    protected void ended() {
        IOException closed = new IOException(CLOSED);
        connection.close();
        members.close(closed);
        requests.failAll(closed);
    }

    /** Removes the rows of this process's nodes, fails all requests, and returns the connection. */
    public void close() {
        if (isClosed()) {
            return;
        }
        members.leaveAll();
        close(CLOSE_MILLIS);
        try {
            if (!isCurrent()) {
                connection.awaitEnd();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
