package dev.handover.replication.database;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Membership;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreDescription;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.internal.Environment;
import dev.handover.replication.database.internal.DatabaseRegisters;
import dev.handover.replication.database.internal.JdbcSource;
import dev.handover.replication.register.internal.PolledRegisters;
import dev.handover.replication.register.internal.RegisterGroups;
import dev.handover.replication.register.internal.RegisterRecords;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * A configuration store in the application's database: PostgreSQL, MySQL, MariaDB or H2. Nodes also find each other
 * there. Commands and reads never pass through it. {@code HaNode.Builder.database} creates one; use this class for
 * tools.
 *
 * <p>It keeps one connection of the {@link DataSource}, replaces it every five minutes, and sends about one statement a
 * second. It takes part in no transaction of the application. The table {@code handover_store} is created if it is
 * missing. A request that has no answer within four seconds fails. The database must not lose what it has committed:
 * see {@code docs/operations/database.md}.
 */
public final class DatabaseStore implements ConfigurationStore, PolledRegisters.Holder, Environment.Holder {
    private static final int MAX_CLUSTER_LENGTH = 64;

    private final String cluster;
    private final DatabaseRegisters registers;
    private final RegisterGroups groups;
    private final RegisterRecords records;

    /**
     * Creates the store, and begins to connect. Does not block: requests report a database that cannot be used.
     *
     * @param dataSource of the primary server. The store does not close it
     * @param cluster 1 to 64 characters that separate applications which share the database
     * @throws IllegalArgumentException if the name of the cluster is not valid
     */
    public DatabaseStore(DataSource dataSource, String cluster) {
        Objects.requireNonNull(dataSource, "dataSource");
        if (cluster.isEmpty()
                || cluster.length() > MAX_CLUSTER_LENGTH
                || cluster.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("cluster '" + cluster + "' has " + cluster.length()
                    + " characters; use 1 to " + MAX_CLUSTER_LENGTH + ", and no control characters");
        }
        this.cluster = cluster;
        Environment environment = Environment.ofHolder(dataSource);
        registers = new DatabaseRegisters(environment, new JdbcSource(dataSource), cluster);
        groups = new RegisterGroups(registers, environment.randomUuid());
        records = new RegisterRecords(registers, registers::clockMillis);
        registers.start();
    }

    /**
     * Returns the environment of the process. Not for applications.
     *
     * @hidden
     */
    @Override
    public Environment environment() {
        return registers.environment();
    }

    /** Returns the name that separates this store's rows from those of other applications. */
    public String cluster() {
        return cluster;
    }

    /**
     * Returns the registers in which everything is stored. Not for applications.
     *
     * @hidden
     */
    @Override
    public DatabaseRegisters registers() {
        return registers;
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        return groups.read(group);
    }

    @Override
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        return groups.compareAndSet(group, expectedVersion, next);
    }

    @Override
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        return groups.watch(group, listener);
    }

    @Override
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        RegisterGroups.checkBootCounter(replica, bootCounter);
        // A process that is refused for its id must not condemn the replica of the other one.
        return registers
                .members()
                .undisputed(replica.node(), group)
                .thenCompose(allowed -> groups.recordBoot(group, replica, bootCounter));
    }

    @Override
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return groups.startedNodes(group);
    }

    @Override
    public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        return groups.bootCounters(group);
    }

    @Override
    public CompletableFuture<List<GroupId>> groups() {
        return groups.groups();
    }

    @Override
    public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        return groups.forget(group, expectedVersion);
    }

    @Override
    public StoreDescription description() {
        return new StoreDescription("the database", false, "--database JDBC_URL --cluster " + cluster);
    }

    /** Returns the host of the database under the name {@code database}; nothing if it is embedded. */
    @Override
    public CompletableFuture<SortedMap<String, String>> servers() {
        return registers.host().thenApply(host -> new TreeMap<>(host.isEmpty() ? Map.of() : Map.of("database", host)));
    }

    @Override
    public Membership membership() {
        return registers.members();
    }

    @Override
    public RecordStore records() {
        return records;
    }

    @Override
    public Registration watchReachability(Consumer<Reachability> listener) {
        return registers.watchReachability(listener);
    }

    /** Removes the announcements of this store, ends all watches, and returns the connection to the data source. */
    @Override
    public void close() {
        registers.close();
    }

    @Override
    public String toString() {
        return "DatabaseStore[cluster " + cluster + "]";
    }
}
