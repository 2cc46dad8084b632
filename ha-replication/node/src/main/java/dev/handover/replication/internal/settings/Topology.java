package dev.handover.replication.internal.settings;

import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.replication.protocol.internal.LeaseOptions;
import dev.handover.replication.protocol.internal.ReplicaLimit;
import dev.handover.replication.protocol.internal.SpareSetting.Wish;
import dev.handover.replication.register.internal.PolledRegisters;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster is laid out: who decides, where the data lives, how many copies count, how reads are confirmed, and
 * whether there is another site. This file refuses every forbidden combination of these settings, and the rest of the
 * node relies on that. Each message begins with the setting to change, by which Spring finds its property.
 */
public sealed interface Topology {

    Duration DEFAULT_STORE_LEASE = Duration.ofSeconds(30);

    /** The read lease of shared state on disposable nodes. A failover waits for it. */
    Duration DEFAULT_READ_LEASE = Duration.ofMillis(200);

    /** The patience of jobs, unless there is a second site. */
    Duration DEFAULT_JOB_PATIENCE = Duration.ofSeconds(10);

    /** Why a node refuses a group with state, unless it {@link #keepsState}. */
    String NO_STATE =
            "replicated data needs a place that outlives the instances, and ZooKeeper keeps only elections and"
                    + " jobs. Give each node an id and a data directory (handover.node-id and"
                    + " handover.data-directory), or use"
                    + " your database as the store (handover.store=database)";

    /** Who decides about leaders and in-sync sets. */
    enum Store {
        VOTERS,
        DATABASE,
        /** ZooKeeper, or an implementation of the application. */
        EXTERNAL;

        /** Returns the one store that the builder was given. */
        public static Store of(boolean voters, boolean database, boolean external, boolean disposable) {
            if (disposable && (voters || !database && !external)) {
                throw needsStore();
            } else if (database && (voters || external) || voters && external) {
                throw new IllegalArgumentException("both " + (database ? "database" : "voters") + " and "
                        + (database && voters ? "voters" : "configurationStore")
                        + " are set; remove one of them, on all nodes the same");
            }
            refuse(
                    !voters && !database && !external,
                    "neither voters nor configurationStore is set; call HaNode.Builder.voters(\"self\") for a single"
                            + " node, or name the voters, or call HaNode.Builder.database");
            return voters ? VOTERS : database ? DATABASE : EXTERNAL;
        }

        /** Returns the kind of a store that is open. The application may have given a database as its own store. */
        public Store opened(ConfigurationStore store) {
            return store instanceof PolledRegisters.Holder ? DATABASE : this;
        }
    }

    /** How a linearizable read is confirmed. */
    enum Reads {
        ROUND_TRIP,
        LEADER_LEASE,
        FOLLOWER_LEASES;

        static Reads of(boolean leases, boolean followers) {
            refuse(
                    followers && !leases,
                    "followerReadLeases is set without readLeases; set their period, for example 500 ms");
            return followers ? FOLLOWER_LEASES : leases ? LEADER_LEASE : ROUND_TRIP;
        }
    }

    /**
     * How many copies count for a commit.
     *
     * @param limit size of the in-sync set, beyond which replicas are standbys; or {@link ReplicaLimit#NONE}
     */
    record CommitRule(int minInSync, int limit, Wish spare) {
        public CommitRule {
            refuse(limit < 1, "replicas " + limit + " is below 1; 3 is usual");
            refuse(
                    limit < minInSync,
                    "replicas " + limit + " is below minInSync " + minInSync
                            + ", so that every write would be refused; raise it, or lower minInSync");
        }

        public boolean hasStandbys() {
            return limit != ReplicaLimit.NONE;
        }
    }

    /**
     * Nodes with fixed names, whose disks outlive them.
     *
     * @param storeLease that of elections; zero if they are ordinary groups
     */
    record Durable(
            Store store,
            CommitRule copies,
            Reads reads,
            @Nullable OtherSite otherSite,
            Duration storeLease,
            boolean electsInMemory)
            implements Topology {

        public Durable {
            refuse(
                    otherSite != null && reads == Reads.FOLLOWER_LEASES,
                    "followerReadLeases is set with otherSite, which can lead without waiting for the leases of"
                            + " followers; remove the setting");
            refuse(
                    otherSite != null && store == Store.DATABASE,
                    "otherSite does not work with a database as the store, because a node admits only peers that"
                            + " have a row in its own table. Use voters or ZooKeeper at both sites, or remove"
                            + " otherSite and copy the archive to the other site");
        }
    }

    /** Nodes with generated names and temporary directories. Their groups follow the rules D1 to D8. */
    record Disposable(Store store, CommitRule copies, Reads reads, Duration storeLease) implements Topology {
        private static final String REMEDY =
                "; remove the setting, or give the node an id (HaNode.builder(NodeId)) and a dataDirectory";

        public Disposable {
            refuse(
                    copies.spare() != Wish.NEVER,
                    "spare is 1 for a disposable node, so a single survivor would wait for a node that never returns"
                            + REMEDY);
        }

        @Override
        public boolean electsInMemory() {
            return true;
        }
    }

    Store store();

    CommitRule copies();

    Reads reads();

    /** Returns null for a cluster with one site. */
    default @Nullable OtherSite otherSite() {
        return null;
    }

    /** Returns how long elections and disposable groups serve without the store; zero if there is no such limit. */
    Duration storeLease();

    /** E1: returns whether a new replica of an election gets no directory. */
    boolean electsInMemory();

    /** Returns whether groups can have state, which needs a data directory or the database. */
    default boolean keepsState() {
        return this instanceof Durable || store() == Store.DATABASE;
    }

    /** The settings of a builder that make up a topology; null where the default applies. */
    final class Settings {
        public boolean disposable;
        public @Nullable Path dataDirectory;
        public @Nullable Path temporaryDirectory;
        public @Nullable Duration storeLease;
        public @Nullable Duration jobPatience;
        public int minInSync = 1;
        public @Nullable Integer spare;
        public @Nullable Integer replicas;

        /** Whether the store is one of the application that keeps no records. */
        public boolean lacksRecords;

        public @Nullable Duration readLease;
        public @Nullable Boolean followerLeases;
        public @Nullable SortedMap<NodeId, InetSocketAddress> otherSite;
        public boolean secondSite;

        /** Returns the period of the read leases that all groups have; zero if there are none. */
        public Duration readLease() {
            return readLease == null ? Duration.ZERO : readLease;
        }

        private boolean hasDefaultLeases() {
            return disposable && readLease == null;
        }

        /** Returns the read leases of all groups except those of shared state. */
        public LeaseOptions leases(double drift) {
            return new LeaseOptions(readLease().toNanos(), drift, Boolean.TRUE.equals(followerLeases));
        }

        /**
         * Returns the read leases of shared state. Only it has them by default, because its reads are frequent, and
         * because leases delay a failover and keep a group from resting.
         */
        public LeaseOptions sharedLeases(double drift, Duration heartbeat) {
            if (!hasDefaultLeases()) {
                return leases(drift);
            }
            long nanos = Math.min(DEFAULT_READ_LEASE.toNanos(), 4 * heartbeat.toNanos());
            return new LeaseOptions(nanos, drift, !Boolean.FALSE.equals(followerLeases));
        }

        /** Returns the patience of jobs; zero if they have none. */
        public Duration jobPatience() {
            return jobPatience != null ? jobPatience : otherSite == null ? DEFAULT_JOB_PATIENCE : Duration.ZERO;
        }

        /**
         * Returns the size of the entries that stay in memory. Disposable nodes have no spare member, so only a standby
         * lacks committed entries. More would only be copied by the garbage collector, which then enlarges the heap.
         */
        public long tailBytes(long usual) {
            return disposable ? Math.min(usual, 1 << 20) : usual;
        }

        /**
         * Returns the topology with this store.
         *
         * @param announcesDisposable whether the node has that attribute, which a node with an id can also have
         * @throws IllegalArgumentException if the combination is forbidden
         */
        public Topology resolve(Store store, boolean announcesDisposable) {
            int limit = replicas != null ? replicas : announcesDisposable ? Math.max(3, minInSync) : ReplicaLimit.NONE;
            CommitRule copies = new CommitRule(minInSync, limit, wish());
            Reads reads = hasDefaultLeases()
                    ? Reads.ROUND_TRIP
                    : Reads.of(!readLease().isZero(), Boolean.TRUE.equals(followerLeases));
            refuse(
                    otherSite == null && secondSite,
                    "secondSite is set without otherSite; name the nodes of the first site");
            Duration lease = storeLease == null ? DEFAULT_STORE_LEASE : storeLease;
            NodeOptions.within("storeLease", lease, Duration.ofSeconds(5), Duration.ofHours(1));
            if (!disposable) {
                return durable(store, copies, reads, lease);
            } else if (store == Store.VOTERS || lacksRecords) {
                throw needsStore();
            }
            refuse(
                    dataDirectory != null,
                    "dataDirectory " + dataDirectory
                            + " is set for a node without an id, whose next process could not use it"
                            + Disposable.REMEDY);
            refuse(
                    otherSite != null,
                    "otherSite is set for a disposable node, and the sites name each other's nodes"
                            + Disposable.REMEDY);
            return new Disposable(store, copies, reads, lease);
        }

        private Durable durable(Store store, CommitRule copies, Reads reads, Duration lease) {
            refuse(
                    otherSite != null && !jobPatience().isZero(),
                    "jobPatience is set with otherSite, which can lead without waiting for a job; remove the"
                            + " setting");
            refuse(
                    otherSite != null && storeLease != null,
                    "storeLease is set with otherSite, whose elections have none; remove the setting");
            refuse(
                    temporaryDirectory != null,
                    "temporaryDirectory is set for a node with an id and a data directory, and only disposable nodes"
                            + " have it; remove the setting");
            if (otherSite != null || lacksRecords) {
                OtherSite other = otherSite == null ? null : new OtherSite(otherSite, secondSite);
                return new Durable(store, copies, reads, other, Duration.ZERO, false);
            }
            // Voters that all stop cannot store that an election is closed.
            return new Durable(store, copies, reads, null, lease, store != Store.VOTERS);
        }

        private Wish wish() {
            if (spare == null) {
                return disposable ? Wish.NEVER : Wish.IN_NEW_GROUPS;
            }
            refuse(
                    spare != 0 && spare != 1,
                    "spare " + spare
                            + " is neither 0 (writes wait for all in-sync replicas) nor 1 (for all but the slowest)");
            return spare == 0 ? Wish.NEVER : Wish.ALWAYS;
        }
    }

    private static IllegalArgumentException needsStore() {
        return new IllegalArgumentException("a node without an id is disposable, and needs a database or ZooKeeper as"
                + " its only store; call HaNode.Builder.database or configurationStore, or use HaNode.builder(NodeId)"
                + " with a dataDirectory");
    }

    private static void refuse(boolean forbidden, String message) {
        if (forbidden) {
            throw new IllegalArgumentException(message);
        }
    }
}
