package dev.handover.election.zookeeper;

import dev.handover.Configuration;
import dev.handover.Expiring;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaId;
import dev.handover.coordination.CasOutcome;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Membership;
import dev.handover.coordination.Reachability;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.StoreRefusedException;
import dev.handover.coordination.VersionedConfiguration;
import dev.handover.election.zookeeper.internal.ConnectStrings;
import dev.handover.election.zookeeper.internal.CuratorSettings;
import dev.handover.election.zookeeper.internal.ZooKeeperInternals;
import dev.handover.election.zookeeper.internal.ZooKeeperInternals.ClusterNaming;
import dev.handover.logging.internal.Libraries;
import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.AddWatchMode;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the configurations of groups in ZooKeeper, with one znode per group that has readable text:
 *
 * <pre>
 * [zk] get /handover/groups/orders/config
 * format=1
 * lineage=5f0c2d4e-...
 * epoch=7
 * leader=b/91aa07c3-...
 * inSync=b/91aa07c3-...,c/07d2e611-...
 * minInSync=1
 * featureLevel=1
 * nonce=c0de4f10-...
 * reason=a does not answer
 * </pre>
 *
 * <p>Creating a store neither waits for ZooKeeper nor fails when it is not available. Operations wait for the
 * connection up to the operation time-out. Watches, announcements and ephemeral znodes are established when the
 * connection is. A compare-and-set without contention is one request and its answer.
 *
 * <p>Methods may be called from any thread, and none blocks but {@link #close()}. Futures complete, and listeners are
 * called, on threads of the store. A callback that blocks, throws or is interrupted delays only the next calls of its
 * own listener, unless sixteen callbacks block at the same time.
 */
public final class ZooKeeperConfigurationStore implements ConfigurationStore, Expiring {
    private static final Logger LOG = Loggers.of(ZooKeeperConfigurationStore.class);
    private static final long READ_AFTER_MILLIS = 30;

    private final ZooKeeperSession session;
    private final Paths paths;
    private final String connectString;
    private final String cluster;
    private final boolean isNamedByApplication;
    private final boolean isNameless;
    private final @Nullable ZooKeeperTls tls;
    private final @Nullable NamespaceClaim namespace;
    private final UUID instance = UUID.randomUUID();
    private final ZooKeeperMembership membership;
    private final ZooKeeperRecords records;
    private final Map<NodeId, NodeStore> nodes = new HashMap<>();
    /** The names with which the default cluster is still to be claimed; empty afterwards, and for a named cluster. */
    private volatile List<String> unclaimed;

    private boolean closed;
    private volatile CompletableFuture<Boolean> tidying = CompletableFuture.completedFuture(false);

    private ZooKeeperConfigurationStore(Builder builder, String connectString, ZooKeeperAccess access) {
        this.connectString = connectString;
        cluster = builder.cluster;
        isNamedByApplication = builder.naming.isNamedByApplication;
        isNameless = !builder.namesCluster && builder.naming.application.isEmpty();
        unclaimed = builder.namesCluster ? List.of() : builder.naming.application;
        tls = builder.tls;
        namespace = builder.naming.namespace == null
                ? null
                : new NamespaceClaim(builder.naming.namespace, cluster, builder.namesCluster && !isNamedByApplication);
        paths = Paths.ofCluster(ConnectStrings.chroot(connectString), builder.cluster);
        // The session starts a thread, so every option must have been checked by now.
        session = new ZooKeeperSession(
                connectString,
                namespace == null ? "" : ". " + CuratorSettings.TRACKER_ADVICE,
                builder.sessionTimeout,
                builder.operationTimeout,
                builder.watchRefreshInterval,
                builder.tls,
                access,
                paths);
        membership = new ZooKeeperMembership(session, paths, instance);
        records = new ZooKeeperRecords(session, paths);
    }

    /**
     * Returns a store of the cluster {@code handover} for tools, which begins to connect in the background. A node
     * refuses it, because it needs {@link Builder#cluster}.
     *
     * @param connectString {@code host:port} of ZooKeeper's servers, separated by commas; then a chroot if there is
     *     one, as in {@code zk1:2181,zk2:2181/shop}, which is created if it does not exist
     * @throws IllegalArgumentException if the connect string is malformed; the message names the part
     */
    public static ZooKeeperConfigurationStore connect(String connectString) {
        return builder(connectString).build();
    }

    /** Returns a builder for the store of a node or a tool; the connect string is the same as for {@link #connect}. */
    public static Builder builder(String connectString) {
        return new Builder(connectString, null);
    }

    /**
     * Returns a builder for a store with the servers, chroot, credentials and access list of the application's client.
     * The store opens a session of its own, and leaves the client open. Its znodes are not below the client's
     * namespace, so separate applications and environments with {@link Builder#cluster}. Two namespaces that name the
     * same cluster share it, with a warning. If the client uses TLS, set {@link Builder#tls}.
     *
     * @param client a started client from {@code CuratorFrameworkFactory}
     */
    public static Builder builder(CuratorFramework client) {
        return new Builder("", Objects.requireNonNull(client, "client"));
    }

    @Override
    public CompletableFuture<Optional<VersionedConfiguration>> read(GroupId group) {
        return theirs(readDirectly(group));
    }

    /**
     * Reads the configuration as {@link #read} does. The future completes on ZooKeeper's event thread, as do those of
     * the other {@code Directly} methods. They are for callers that only pass the answer on.
     */
    CompletableFuture<Optional<VersionedConfiguration>> readDirectly(GroupId group) {
        return session.submit(new ReadContent<>(session, paths.configuration(group), ZooKeeperRequests::configuration));
    }

    /** Returns the groups of the cluster, sorted by name, for operators. Fails as {@link #read} does. */
    @Override
    public CompletableFuture<List<GroupId>> groups() {
        return theirs(session.submit(new ListChildren(session, paths.groups()))).thenApply(this::groupsOf);
    }

    private List<GroupId> groupsOf(List<String> names) {
        List<GroupId> groups = new ArrayList<>();
        for (String name : names) {
            try {
                groups.add(GroupId.of(name));
            } catch (IllegalArgumentException e) {
                LOG.warn("{} is left out: {}", paths.groups() + "/" + name, e.getMessage());
            }
        }
        groups.sort(null);
        return groups;
    }

    /**
     * {@inheritDoc}
     *
     * <p>If there are more than 500 former replicas, the oldest are forgotten.
     */
    @Override
    public CompletableFuture<SortedSet<NodeId>> startedNodes(GroupId group) {
        return theirs(session.submit(new ListStartedNodes(session, paths, group)));
    }

    @Override
    public CompletableFuture<Map<ReplicaId, Long>> bootCounters(GroupId group) {
        return theirs(new BootCounters(session, paths, group).read());
    }

    /**
     * {@inheritDoc}
     *
     * <p>Fails only if ZooKeeper refuses the operation (access control), or if the znode has another version and
     * content that cannot be read.
     *
     * @throws IllegalArgumentException if the expected version is below {@link #NOT_EXISTING}, or the configuration
     *     takes more than 256 KiB as text
     */
    @Override
    public CompletableFuture<CasOutcome> compareAndSet(GroupId group, int expectedVersion, Configuration next) {
        return theirs(compareAndSetDirectly(group, expectedVersion, next));
    }

    CompletableFuture<CasOutcome> compareAndSetDirectly(GroupId group, int expectedVersion, Configuration next) {
        if (expectedVersion < NOT_EXISTING) {
            throw new IllegalArgumentException("expected version " + expectedVersion + " of group " + group
                    + " is below " + NOT_EXISTING + "; use the version that was read, or NOT_EXISTING");
        }
        return session.submit(
                new ConfigurationCompareAndSet(session, paths.configuration(group), expectedVersion, next));
    }

    /**
     * {@inheritDoc}
     *
     * <p>The order is that of the writes in ZooKeeper: an older configuration is never delivered after a newer one.
     * Content that cannot be read is logged as an error and not delivered; {@link #read} reports it.
     *
     * <p>A change is read 30 ms after it was made, because the node that has made it informs the others itself, and
     * needs the processors meanwhile.
     */
    @Override
    public Registration watch(GroupId group, Consumer<VersionedConfiguration> listener) {
        return new ContentWatcher<>(
                session,
                paths.configuration(group),
                ZooKeeperRequests::configuration,
                null,
                listener,
                READ_AFTER_MILLIS,
                null);
    }

    /**
     * {@inheritDoc}
     *
     * <p>May be repeated on the same store after a failure: the same counter recorded by the same store is recognized,
     * and the answer is the one of the first time. Afterwards the records of replicas that are neither in sync nor
     * running are moved into one znode, where they count as before.
     *
     * @throws IllegalArgumentException if the boot counter is below 1
     */
    @Override
    public CompletableFuture<Long> recordBoot(GroupId group, ReplicaId replica, long bootCounter) {
        return theirs(recordBootDirectly(group, replica, bootCounter));
    }

    CompletableFuture<Long> recordBootDirectly(GroupId group, ReplicaId replica, long bootCounter) {
        if (bootCounter < 1) {
            throw new IllegalArgumentException(
                    "boot counter " + bootCounter + " of replica " + replica + " is below 1; the first start is 1");
        }
        CompletableFuture<Long> before =
                session.submit(new RecordBoot(session, paths, group, replica, bootCounter, instance));
        CompletableFuture<Long> answer = new CompletableFuture<>();
        before.whenComplete((counter, failure) -> {
            if (failure == null) {
                tidying = session.submit(new ArchiveBoots(session, paths, group, replica));
                answer.complete(counter);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    CompletableFuture<Boolean> commit() {
        return session.submit(new Commit(session, paths.beat()));
    }

    /** Returns the end of the work that follows a boot record, for tests. */
    CompletableFuture<Boolean> tidying() {
        return tidying;
    }

    @Override
    public CompletableFuture<List<String>> forget(GroupId group, int expectedVersion) {
        return theirs(session.submit(
                new ForgetGroup(session, paths.group(group), paths.configuration(group), expectedVersion)));
    }

    @Override
    public String adminOptions() {
        return "--zookeeper " + connectString + (cluster.equals("handover") ? "" : " --cluster " + cluster);
    }

    @Override
    public CompletableFuture<SortedMap<String, String>> servers() {
        return theirs(EnsembleList.read(session, connectString));
    }

    @Override
    public List<Expiry> expiries() {
        return tls == null ? List.of() : tls.expiries();
    }

    @Override
    public Membership membership() {
        return membership;
    }

    /**
     * {@inheritDoc}
     *
     * <p>Each record is a persistent znode, {@code /handover/records/NAME}, that has its bytes and nothing else.
     */
    @Override
    public RecordStore records() {
        return records;
    }

    @Override
    public Registration watchReachability(Consumer<Reachability> listener) {
        return session.watchReachability(listener);
    }

    /**
     * {@inheritDoc}
     *
     * <p>Several nodes of this process may share the store. A replica that starts with a group of another cluster is
     * refused; its messages say so until one of the two has changed.
     */
    @Override
    public ConfigurationStore forNode(NodeId node, String cluster) {
        if (isNameless) {
            throw new IllegalArgumentException("the ZooKeeper store of node " + node + " needs the name of a cluster,"
                    + " or all applications on this ZooKeeper would share their jobs and state. Use"
                    + " ZooKeeperConfigurationStore.builder(...).cluster(\"NAME\").build() with a name of its own. An"
                    + " application that has run without a name keeps its state and leaders with"
                    + " cluster(\"handover\") there. Do not change HaNode.Builder.cluster");
        }
        synchronized (nodes) {
            if (closed) {
                throw new IllegalStateException("the configuration store for node " + node
                        + " is closed; it closes with the last node that uses it: give this node a new one");
            }
            NodeStore own = new NodeStore(this, node, cluster);
            if (nodes.putIfAbsent(node, own) != null) {
                throw new IllegalStateException("a node " + node
                        + " uses this configuration store already; close that one first, or give this one another id");
            }
            return own;
        }
    }

    /** Ends the watches and announcements of this node. The last node closes the session. */
    void release(NodeId node, NodeStore own) {
        boolean last;
        synchronized (nodes) {
            if (!nodes.remove(node, own)) {
                return;
            }
            last = nodes.isEmpty();
            closed |= last;
        }
        if (last) {
            close();
        } else {
            membership.withdraw(node);
        }
    }

    private <T> CompletableFuture<T> theirs(CompletableFuture<T> future) {
        return session.callbacks().handOver(future);
    }

    /**
     * Claims the group for the cluster. Fails if another process runs under the name of the node and has joined the
     * group.
     */
    CompletableFuture<Boolean> claim(GroupId group, ReplicaId replica, String cluster, boolean isElection) {
        return claimCluster()
                .thenAccept(ZooKeeperConfigurationStore::requireAdmitted)
                .thenCompose(admitted -> unlessInDefaultCluster(group))
                .thenCompose(own -> session.submit(new ClaimGroup(session, paths, group, replica, cluster, isElection)))
                .thenCompose(claimed -> membership
                        .undisputed(replica.node(), group)
                        .thenCompose(alone -> claimApplication(true))
                        .thenAccept(ZooKeeperConfigurationStore::requireAdmitted)
                        .thenApply(admitted -> claimed));
    }

    private static void requireAdmitted(String refusal) {
        if (!refusal.isEmpty()) {
            throw new CompletionException(new StoreRefusedException(refusal));
        }
    }

    /** A refused application must leave no claim. So if there are groups, one of them must admit it first. */
    private CompletableFuture<String> claimCluster() {
        return claimApplication(false)
                .thenCompose(refusal -> refusal.isEmpty() && namespace != null
                        ? namespace.make(records)
                        : CompletableFuture.completedFuture(refusal))
                .thenCompose(refusal -> refusal.isEmpty() && !unclaimed.isEmpty()
                        ? session.submit(new ListChildren(session, paths.groups()))
                                .thenCompose(groups -> claimApplication(groups.isEmpty()))
                        : CompletableFuture.completedFuture(refusal));
    }

    private CompletableFuture<String> claimApplication(boolean creates) {
        List<String> names = unclaimed;
        if (names.isEmpty()) {
            return CompletableFuture.completedFuture("");
        }
        return session.submit(new ClaimApplication(session, paths, names, creates))
                .thenApply(refusal -> {
                    if (creates && refusal.isEmpty()) {
                        unclaimed = List.of();
                    }
                    return refusal;
                });
    }

    /** An application that gives up its disks must not elect a second leader for its jobs under a new path. */
    private CompletableFuture<Boolean> unlessInDefaultCluster(GroupId group) {
        if (!isNamedByApplication || cluster.equals("handover")) {
            return CompletableFuture.completedFuture(true);
        }
        Paths usual = Paths.ofCluster(ConnectStrings.chroot(connectString), "handover");
        return session.submit(new ListChildren(session, usual.group(group)))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(new StoreRefusedException(usual.root()
                                + " in this ZooKeeper already has a group "
                                + group + ", and this application would elect another leader below " + paths.root()
                                + ". If the group is its own, set handover.cluster=handover. Otherwise set"
                                + " handover.cluster="
                                + cluster)));
    }

    /**
     * Returns what Spring and {@code ha-admin} need of this store. Not for applications.
     *
     * @hidden
     */
    public ZooKeeperInternals internals() {
        return new ZooKeeperInternals() {
            @Override
            public CompletableFuture<String> claimCluster() {
                return ZooKeeperConfigurationStore.this.claimCluster();
            }

            @Override
            public CompletableFuture<SortedMap<String, String>> clusters() {
                return theirs(new ClusterSearch(session, ConnectStrings.chroot(connectString)).find());
            }

            @Override
            public CompletableFuture<Boolean> adoptAccessList() {
                return theirs(session.adoptAcl(paths.groups()));
            }
        };
    }

    /**
     * {@inheritDoc}
     *
     * <p>Blocks for a few seconds at most, also when ZooKeeper does not answer. The ephemeral znodes are deleted at
     * once if it does, and otherwise when the session expires.
     */
    @Override
    public void close() {
        synchronized (nodes) {
            closed = true;
        }
        membership.close();
        session.close();
    }

    @Override
    public String toString() {
        return "ZooKeeperConfigurationStore[" + paths.root() + ", " + session + "]";
    }

    /** Options of a store. A node needs {@link #cluster}, and all others have a default. */
    public static final class Builder {
        private static final Duration SHORTEST = Duration.ofMillis(100);
        private static final Duration LONGEST = Duration.ofHours(1);

        private final String connectString;
        private boolean namesCluster;
        private final ClusterNaming naming = new ClusterNaming();
        private String cluster = "handover";
        private Duration sessionTimeout = Duration.ofSeconds(10);
        private Duration operationTimeout = Duration.ofSeconds(5);
        private Duration watchRefreshInterval = Duration.ofSeconds(30);
        private @Nullable ZooKeeperTls tls;
        private @Nullable ZooKeeperAccess access;
        private final @Nullable CuratorFramework client;

        private Builder(String connectString, @Nullable CuratorFramework client) {
            this.client = client;
            naming.namespace = client == null ? null : client.getNamespace();
            this.connectString = connectString;
        }

        /**
         * Sets the znode below which everything is stored; required for a node. Several names may be joined by
         * slashes. Applications that share a ZooKeeper need different ones, or connect strings with different chroots;
         * {@code HaNode.Builder.cluster} does not separate them here. A tool without a name uses {@code handover}.
         */
        public Builder cluster(String newCluster) {
            cluster = newCluster;
            namesCluster = true;
            return this;
        }

        /**
         * Sets after how long without a sign of this process ZooKeeper deletes its ephemeral znodes; default 10 s.
         * Servers limit it to between 2 and 20 ticks. It has no effect on the detection of a failed leader. Too short:
         * pauses of the JVM cause new sessions; too long: a failed node stays listed as a member for that time.
         */
        public Builder sessionTimeout(Duration newTimeout) {
            sessionTimeout = newTimeout;
            return this;
        }

        /**
         * Sets how long an operation waits for an answer, including connection and repetitions; default 5 s. Too short:
         * while ZooKeeper elects a new leader of its own, for a second or two, the outcome of every operation is
         * unknown; too long: callers wait in vain.
         */
        public Builder operationTimeout(Duration newTimeout) {
            operationTimeout = newTimeout;
            return this;
        }

        /**
         * Sets how often, on average, watched znodes are read without an event; default 30 s. This is only a safeguard,
         * because watches normally report changes. Too short: unnecessary reads; too long: a lost event is noticed
         * late.
         */
        public Builder watchRefreshInterval(Duration newInterval) {
            watchRefreshInterval = newInterval;
            return this;
        }

        /**
         * Sets TLS for the connection to ZooKeeper; default none, unless ZooKeeper's system properties enable it. The
         * connect string must then name the secure port.
         */
        public Builder tls(ZooKeeperTls how) {
            tls = Objects.requireNonNull(how, "how");
            return this;
        }

        /**
         * Sets the credentials for ZooKeeper, and the access list of new znodes and their new parents. All nodes of the
         * cluster need the same. Default {@link ZooKeeperAccess#OPEN}, or that of the application's client.
         */
        public Builder access(ZooKeeperAccess newAccess) {
            access = Objects.requireNonNull(newAccess, "newAccess");
            return this;
        }

        /**
         * Returns what Spring knows about the name of the cluster. Not for applications.
         *
         * @hidden
         */
        public ClusterNaming internals() {
            return naming;
        }

        /**
         * Builds the store, which begins to connect in the background.
         *
         * @throws IllegalArgumentException if an option is malformed or out of range; the message names the value
         */
        public ZooKeeperConfigurationStore build() {
            Libraries.require("ZooKeeper's client 3.6", "org.apache.zookeeper", () -> AddWatchMode.class);
            check("session time-out", sessionTimeout);
            check("operation time-out", operationTimeout);
            check("watch refresh interval", watchRefreshInterval);
            String servers = ConnectStrings.check(
                    client == null ? connectString : CuratorSettings.connectString(client, tls != null));
            ZooKeeperAccess chosen = access;
            if (chosen == null) {
                chosen = client == null ? ZooKeeperAccess.OPEN : CuratorSettings.access(client, "/" + cluster);
            }
            ZooKeeperConfigurationStore store = new ZooKeeperConfigurationStore(this, servers, chosen);
            try {
                store.session.start();
            } catch (IOException e) {
                store.close();
                throw new UncheckedIOException(e);
            }
            return store;
        }

        private static void check(String what, Duration value) {
            if (value.compareTo(SHORTEST) < 0 || value.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException(
                        what + " " + value + " is out of range; use " + SHORTEST + " to " + LONGEST);
            }
        }
    }
}
