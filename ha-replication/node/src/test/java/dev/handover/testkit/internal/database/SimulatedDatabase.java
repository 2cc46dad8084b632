package dev.handover.testkit.internal.database;

import dev.handover.archive.internal.database.ArchiveTable;
import dev.handover.replication.database.internal.DatabaseException;
import dev.handover.replication.database.internal.Row;
import dev.handover.testkit.internal.SimulatedProcess;
import dev.handover.testkit.internal.Simulator;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A database server in a {@link Simulator}. It understands no SQL: its data sources implement the ports behind which
 * the library keeps its statements. Its clock is that of the simulator's world.
 */
public final class SimulatedDatabase {
    /** The host of the server. */
    public static final String HOST = "database";

    /** The time after which a client gives up a connection that is silent. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long LONGEST_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The content of all tables at one moment. */
    public static final class Backup {
        private final SortedMap<String, SortedMap<String, Row>> tables;

        private Backup(SortedMap<String, SortedMap<String, Row>> tables) {
            this.tables = tables;
        }
    }

    /** What a statement does on the server. */
    @FunctionalInterface
    public interface Effect<T> {
        /** Runs the statement, without a wait. */
        T apply() throws DatabaseException;
    }

    /** One connection. */
    public final class Session {
        private final SimulatedProcess process;
        private final int start = starts;
        private final int address = moves;
        private boolean broken;

        private Session(SimulatedProcess process) {
            this.process = process;
        }

        /** Runs a statement when its table is not locked for this process. Blocks. */
        public <T> T execute(String table, Effect<T> effect) throws DatabaseException {
            if (table.equals(ArchiveTable.NAME) && lacksArchiveConnection(process)) {
                throw lost();
            }
            if (isLocked(table, process)) {
                await(this, () -> isLocked(table, process));
                if (isLocked(table, process) || !isUsable()) {
                    throw lost();
                }
            }
            return execute(effect);
        }

        /** Runs a statement with the present latency and faults. Blocks. */
        public <T> T execute(Effect<T> effect) throws DatabaseException {
            if (!awaitServer(this)) {
                if (!stopped && start == starts) {
                    applyLate(this, effect); // it is in a buffer of the network or the server
                }
                throw lost();
            }
            statements++;
            if (happens(lateShare)) {
                applyLate(this, effect);
                throw lost();
            }
            long latency = random.nextLong(leastLatencyNanos, maxLatencyNanos + 1);
            boolean early = random.nextBoolean(); // one wait instead of two, because waits are expensive
            sleep(process, early ? 0 : latency);
            if (!isUsable()) {
                throw lost();
            }
            T result = formerPrimaries.containsKey(process) ? onFormerPrimary(effect) : effect.apply();
            observer.run();
            sleep(process, early ? latency : 0);
            if (happens(lateAnswerShare)) {
                long dueNanos = simulator.nowNanos() + random.nextLong(LONGEST_DELAY_NANOS);
                await(this, () -> true, dueNanos);
            }
            if (happens(lostShare) || !awaitServer(this)) {
                throw lost();
            }
            return result;
        }

        /** Answers from the old rows. A statement that changes them waits, and never takes effect. */
        private <T> T onFormerPrimary(Effect<T> effect) throws DatabaseException {
            Backup old = Objects.requireNonNull(formerPrimaries.get(process));
            SortedMap<String, SortedMap<String, Row>> present = tables;
            tables = copy(old.tables);
            try {
                T result = effect.apply();
                if (tables.equals(old.tables)) {
                    return result;
                }
            } finally {
                tables = present;
            }
            await(this, () -> formerPrimaries.containsKey(process));
            throw lost();
        }

        /** Returns whether the server lets statements of this process on a table wait. */
        boolean isHeldUp(String table) {
            return isLocked(table, process) || formerPrimaries.containsKey(process);
        }

        private boolean isSilent() {
            return frozen || cut.contains(process) || address != moves;
        }

        /** Waits for as long as this much content takes on the connection. */
        void transfer(long bytes) {
            sleep(process, TimeUnit.SECONDS.toNanos(bytes) / narrowLinks.getOrDefault(process, bytesPerSecond));
        }

        private DatabaseException lost() {
            broken = true;
            return new DatabaseException(DatabaseException.Kind.UNAVAILABLE, "the connection to the database was lost");
        }

        /** Returns false if the connection is broken. */
        public boolean isUsable() {
            return !broken && !stopped && start == starts;
        }

        /** Closes the connection. A statement that waits for the server fails. */
        public void close() {
            broken = true;
            if (isSilent() || !formerPrimaries.isEmpty() || !locks.isEmpty() || lateAnswerShare > 0) {
                changed();
            }
        }
    }

    private final Simulator simulator;
    private final SplittableRandom random;
    private final Set<SimulatedProcess> cut = new LinkedHashSet<>();
    private final Map<String, Predicate<SimulatedProcess>> locks = new TreeMap<>();
    private final Map<SimulatedProcess, Backup> formerPrimaries = new LinkedHashMap<>();
    private final Map<String, Long> accesses = new TreeMap<>();
    private SortedMap<String, SortedMap<String, Row>> tables = new TreeMap<>();
    /** Completes when a fault begins or ends. */
    private CompletableFuture<Boolean> change = new CompletableFuture<>();

    private long leastLatencyNanos = TimeUnit.MICROSECONDS.toNanos(200);
    private long maxLatencyNanos = TimeUnit.MILLISECONDS.toNanos(2);
    private long bytesPerSecond = Long.MAX_VALUE;
    private final Map<SimulatedProcess, Long> narrowLinks = new HashMap<>();
    private boolean refusesObjects;
    private double lostShare;
    private double lateShare;
    private double lateAnswerShare;
    private @Nullable String refusal;
    private Predicate<SimulatedProcess> withoutArchive = any -> false;
    private Runnable observer = () -> {};
    private boolean frozen;
    private boolean stopped;
    private int starts;
    private int moves;
    private long aheadMillis;
    private long statements;
    private long contentBytes;
    long archivedBytes;

    /** Creates a server that runs and has no tables. */
    public SimulatedDatabase(Simulator simulator) {
        this.simulator = simulator;
        random = simulator.newRandom();
    }

    /** Returns the data source through which a process reaches this server. */
    public SimulatedDataSource dataSource(SimulatedProcess process) {
        return new SimulatedDataSource(this, process);
    }

    // ---- faults

    /** Sets the range of the time that a statement takes; by default 0.2 to 2 ms. */
    public void latency(Duration least, Duration most) {
        leastLatencyNanos = least.toNanos();
        maxLatencyNanos = most.toNanos();
    }

    /** Limits the archive's content on each connection, in both directions; by default, there is no limit. */
    public void bandwidth(long limitBytesPerSecond) {
        bytesPerSecond = limitBytesPerSecond;
    }

    /** Does the same for the connections of one process. */
    public void bandwidth(SimulatedProcess process, long limitBytesPerSecond) {
        narrowLinks.put(process, limitBytesPerSecond);
    }

    /** Refuses the archive's objects, but not the rows that are written through. */
    public void refuseObjects(boolean value) {
        refusesObjects = value;
    }

    void checkObject(String name) throws DatabaseException {
        if (refusesObjects && !name.startsWith("~w/")) {
            throw new DatabaseException(DatabaseException.Kind.REFUSED, "a trigger has refused the object");
        }
    }

    /** Lets this share of the statements take effect, and then fail with a broken connection. */
    public void loseAnswers(double share) {
        lostShare = share;
    }

    /** Lets this share of the statements fail with a broken connection, and take effect up to 10 s later. */
    public void delayStatements(double share) {
        lateShare = share;
    }

    /** Lets this share of the statements take effect at once, and be answered up to 10 s later. */
    public void delayAnswers(double share) {
        lateAnswerShare = share;
    }

    /** Lets the statements of these processes on one table wait, while all others are answered. */
    public void lock(String table, Predicate<SimulatedProcess> affected) {
        locks.put(table, affected);
    }

    /** Breaks the archive's connections of these processes and refuses new ones, while the store keeps its own. */
    public void denyArchiveConnections(Predicate<SimulatedProcess> affected) {
        withoutArchive = affected;
    }

    boolean lacksArchiveConnection(SimulatedProcess process) {
        return withoutArchive.test(process);
    }

    /** Ends {@link #lock}. */
    public void unlock(String table) {
        locks.remove(table);
        changed();
    }

    private boolean isLocked(String table, SimulatedProcess process) {
        return locks.getOrDefault(table, any -> false).test(process);
    }

    /** Refuses to complete large objects of the archive, with this message; null ends that. */
    public void refuseLargeObjects(@Nullable String message) {
        refusal = message;
    }

    void checkLargeObject() throws DatabaseException {
        if (refusal != null) {
            throw new DatabaseException(DatabaseException.Kind.REFUSED, refusal);
        }
    }

    /** Stops the server as SIGSTOP does: connections stay, and statements wait. */
    public void freeze() {
        frozen = true;
    }

    /** Ends {@link #freeze}. */
    public void thaw() {
        frozen = false;
        changed();
    }

    /** Ends the server: connections break, and new ones are refused. What was committed stays. */
    public void stop() {
        stopped = true;
        starts++;
        changed();
    }

    /** Ends {@link #stop} and {@link #freeze}. */
    public void start() {
        stopped = false;
        thaw();
    }

    /** Lets nothing pass between the process and the server. */
    public void cut(SimulatedProcess process) {
        cut.removeIf(earlier -> !earlier.isAlive());
        cut.add(process);
    }

    /** Ends {@link #cut}. */
    public void mend(SimulatedProcess process) {
        cut.remove(process);
        changed();
    }

    /**
     * Leaves the process with a primary that has lost its quorum: it answers queries with the rows of this moment, and
     * commits nothing. Other processes reach the new primary.
     */
    public void stopCommits(SimulatedProcess process) {
        formerPrimaries.putIfAbsent(process, backup());
    }

    /** Ends {@link #stopCommits}. */
    public void resumeCommits(SimulatedProcess process) {
        formerPrimaries.remove(process);
        changed();
    }

    /** Moves the server's address, as a managed failover does: open connections stay silent, and new ones work. */
    public void moveAddress() {
        moves++;
    }

    /** Ends all faults except for the latency, the bandwidth and the shift of the clock. */
    public void heal() {
        cut.clear();
        formerPrimaries.clear();
        lostShare = 0;
        lateShare = 0;
        lateAnswerShare = 0;
        locks.clear();
        withoutArchive = any -> false;
        refusal = null;
        start();
    }

    /** Moves the server's clock forward, or back with a negative time. */
    public void shiftClock(Duration time) {
        aheadMillis += time.toMillis();
    }

    /** Returns a copy of all tables. */
    public Backup backup() {
        return new Backup(copy(tables));
    }

    /** Replaces all tables by those of a backup. Connections stay, unless the server is also stopped and started. */
    public void restore(Backup backup) {
        tables = copy(backup.tables);
    }

    /** Drops all tables. */
    public void dropTables() {
        tables = new TreeMap<>();
    }

    private static SortedMap<String, SortedMap<String, Row>> copy(SortedMap<String, SortedMap<String, Row>> tables) {
        SortedMap<String, SortedMap<String, Row>> copy = new TreeMap<>();
        tables.forEach((name, rows) -> copy.put(name, new TreeMap<>(rows)));
        return copy;
    }

    // ---- counts

    /** Sets what runs after each statement that has taken effect. It must not wait. */
    public void afterStatement(Runnable action) {
        observer = action;
    }

    /** Returns the number of statements that have reached the server. */
    public long statements() {
        return statements;
    }

    /** Returns how often the rows of a table were accessed. */
    public long statements(String table) {
        return accesses.getOrDefault(table, 0L);
    }

    /** Returns the number of bytes of content that queries of the configuration store have returned. */
    public long contentBytes() {
        return contentBytes;
    }

    /** Returns the number of bytes of content that were sent to the archive's table. */
    public long archivedBytes() {
        return archivedBytes;
    }

    /** Returns the number of rows in all tables. */
    public int rows() {
        return tables.values().stream().mapToInt(Map::size).sum();
    }

    /** Returns the names of a cluster's rows in a table, sorted. */
    public List<String> rowNames(String table, String cluster) {
        return List.copyOf(
                tables.getOrDefault(table + "/" + cluster, new TreeMap<>()).keySet());
    }

    // ---- for the ports

    /** Creates a table unless it exists. */
    public void createTable(String table) {
        tables.putIfAbsent(table, new TreeMap<>());
    }

    /** Returns a cluster's rows in a table by their names, to be used within an {@link Effect}. */
    public SortedMap<String, Row> table(String table, String cluster) throws DatabaseException {
        accesses.merge(table, 1L, Long::sum);
        if (!tables.containsKey(table)) {
            throw new DatabaseException(DatabaseException.Kind.NO_TABLE, "the table " + table + " does not exist");
        }
        return tables.computeIfAbsent(table + "/" + cluster, any -> new TreeMap<>());
    }

    /** Returns the time of the server's clock. */
    public long nowMillis() {
        return simulator.world().currentTimeMillis() + aheadMillis;
    }

    void returned(int bytes) {
        contentBytes += bytes;
    }

    Session connect(SimulatedProcess process) throws DatabaseException {
        Session session = new Session(process);
        if (!awaitServer(session)) {
            throw new DatabaseException(DatabaseException.Kind.UNAVAILABLE, "no connection to the database");
        }
        return session;
    }

    private boolean happens(double share) {
        return share > 0 && random.nextDouble() < share;
    }

    private void changed() {
        CompletableFuture<Boolean> waited = change;
        change = new CompletableFuture<>();
        waited.complete(true);
    }

    /** Waits while the server is silent; returns whether the connection works. */
    private boolean awaitServer(Session session) {
        if (session.isSilent()) {
            await(session, session::isSilent);
        }
        return session.isUsable() && !session.isSilent();
    }

    private void await(Session session, BooleanSupplier waits) {
        await(session, waits, simulator.nowNanos() + SILENCE_NANOS);
    }

    private void await(Session session, BooleanSupplier waits, long endNanos) {
        try {
            while (waits.getAsBoolean() && !session.broken && simulator.nowNanos() < endNanos) {
                session.process.beforeGet(change, endNanos - simulator.nowNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void sleep(SimulatedProcess process, long nanos) {
        try {
            if (nanos > 0) {
                process.sleep(nanos);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Applies a statement whose client has given up, unless the server ends before. */
    private void applyLate(Session session, Effect<?> effect) {
        simulator.world().timers().after(random.nextLong(LONGEST_DELAY_NANOS), TimeUnit.NANOSECONDS, () -> {
            if (session.start == starts && frozen) {
                applyLate(session, effect);
            } else if (session.start == starts) {
                try {
                    effect.apply();
                    observer.run();
                } catch (DatabaseException e) {
                    // The server refuses the statement, and its client is no longer there to learn that.
                }
            }
        });
    }
}
