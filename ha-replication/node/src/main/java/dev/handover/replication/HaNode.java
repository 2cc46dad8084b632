package dev.handover.replication;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaClosedException;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.continuity.Continuity;
import dev.handover.coordination.Member;
import dev.handover.coordination.RecordStore;
import dev.handover.coordination.VoterStatus;
import dev.handover.event.EventBus;
import dev.handover.internal.Mutex;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.extensions.ArchiveExtension;
import dev.handover.replication.internal.extensions.ContinuityExtension;
import dev.handover.replication.internal.node.NodeInternals;
import dev.handover.replication.internal.node.NodeRuntime;
import dev.handover.replication.internal.node.TestHooks;
import dev.handover.replication.internal.replica.LeaderContact;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.state.NoStateMachine;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.FeatureLevels;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Runs one node of a cluster in this process: its transport, its disk, and its replicas of the groups that it has
 * joined.
 *
 * <pre>{@code
 * try (HaNode node = HaNode.builder(NodeId.of("a"))
 *         .voters("a=10.0.0.1:7101,b=10.0.0.2:7101,c=10.0.0.3:7101")
 *         .transport(NettyTransport.listen())
 *         .dataDirectory(Path.of("/var/lib/orders"))
 *         .start()) {
 *     ReplicatedLog orders = node.join(GroupId.of("orders"), new OrderBook());
 *     byte[] receipt = orders.submit(command).get(2, SECONDS);
 * }
 * }</pre>
 *
 * <p>Methods may be called from any thread. All groups of a node share its threads: one each for the protocol, disk
 * writes, state machines, writing snapshots, transferring snapshots, and event listeners. Stages of futures run on
 * further threads, and may block. {@code docs/rules/state-machines.md} has the rules for each kind of callback.
 *
 * <p>These are daemon threads, so let {@code main} wait as long as the node is to serve ({@link #awaitClosed}). Two
 * more threads serve all nodes of the process: one watches for callbacks that block, the other asks the configuration
 * store every two seconds whether it answers. The node owns its configuration store and its transport, and closes them.
 */
public final class HaNode implements AutoCloseable, Continuity.Source {
    private final NodeRuntime runtime;
    private final NodeInternals internals;
    private final ContinuityExtension continuity;
    private final @Nullable ArchiveExtension archive;
    private final Map<GroupId, LocalLog> logs = new ConcurrentHashMap<>();
    /** Lets only one of several callers of {@link #leadership} join its group. */
    private final Mutex joining;

    HaNode(NodeRuntime runtime, ContinuityExtension continuity, @Nullable ArchiveExtension archive) {
        this.runtime = runtime;
        internals = new NodeInternals(runtime);
        this.continuity = continuity;
        this.archive = archive;
        joining = new Mutex(runtime.environment());
    }

    /**
     * Returns a builder for a node with this name.
     *
     * @throws IllegalArgumentException if the name begins with {@code ha-admin.}, which is reserved for operators'
     *     tools
     */
    public static Builder builder(NodeId node) {
        return new Builder(Objects.requireNonNull(node, "node"));
    }

    /**
     * Returns a builder for a <em>disposable</em> node, which has a generated id and a temporary directory. Use it for
     * instances that come and go:
     *
     * <pre>{@code
     * HaNode node = HaNode.builder().database(dataSource, "orders").transport(NettyTransport.listen()).start();
     * }</pre>
     *
     * <p>With ZooKeeper as its {@link Builder#configurationStore}, it has elections, jobs and blue-green, but no
     * replicated data.
     *
     * <p>Each write is stored in the database before it is acknowledged, and the next instance continues from there
     * when all have ended or were killed. See {@code docs/start/guarantees.md}.
     */
    public static Builder builder() {
        return new Builder(null);
    }

    /**
     * Joins a group with this state machine and returns this node's replica. Blocks while the log on disk is opened and
     * verified, which takes longer for a long log. The replica then recovers and catches up in the background, see
     * {@link ReplicatedLog#awaitInSync}.
     *
     * @throws IllegalStateException if this node is disposable and has no database, has already joined the group, or
     *     another running process has the id and a group of this node. If that becomes known later, the replica stops
     *     itself, see {@link Builder#start}
     * @throws UncheckedIOException if the log cannot be opened; the message has the reason
     * @throws dev.handover.ReplicaClosedException if the node is closed
     */
    public ReplicatedLog join(GroupId group, StateMachine stateMachine) {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(stateMachine, "stateMachine");
        Outbox outbox = stateMachine.outbox();
        if (outbox != null) {
            outbox.internals().state().checkFree();
        }
        if (stateMachine.unwrap() instanceof HostedStateMachine hosted) {
            hosted.runIn(runtime.environment());
        }
        Replica replica = runtime.membership().join(group, stateMachine);
        replica.shutdown().leaderWork().holdBackWhile(() -> runtime.colours().whyJobWaits(group));
        replica.shutdown().leaderWork().delayTasksWhile(internals().jobs().lingering()::isAnywhere);
        replica.shutdown().leaderWork().setContactAge(new LeaderContact(replica)::ageNanos);
        LocalLog log = new LocalLog(runtime, replica, stateMachine);
        replica.appliedState().outbox().connect(new OutboxLink(replica, log.leadership()));
        logs.values().removeIf(LocalLog::hasEnded);
        logs.put(group, log);
        return log;
    }

    /**
     * Returns the leadership of a group, for work that only one instance does. The group needs no state machine: if
     * this node has not joined it, it joins it now. It stays a member until it is closed.
     *
     * <pre>{@code
     * node.leadership("billing").runWhileLeading(leading -> {
     *     while (leading.isValid()) {
     *         sendNextInvoice();
     *     }
     * });
     * }</pre>
     *
     * @param group name of the group; it must not be that of a group which any instance joins with a state machine.
     *     This node's replica of such a group stops at the first command
     * @throws IllegalArgumentException if this is no valid name of a group
     */
    public GroupLeadership leadership(String group) {
        GroupId id = GroupId.of(group);
        joining.lock();
        try {
            return log(id).orElseGet(() -> join(id, new NoStateMachine())).leadership();
        } finally {
            joining.unlock();
        }
    }

    /** Returns this node's replica of the group; empty if the node has not joined it, or has left it. */
    public Optional<ReplicatedLog> log(GroupId group) {
        LocalLog log = logs.get(group);
        return log == null || log.hasEnded() ? Optional.empty() : Optional.of(log);
    }

    /**
     * Checks that the threads of the protocol and of the state machines still process tasks. A restore counts as long
     * as it has read from its snapshot within the last 10 s.
     *
     * @return completes at once if they do, and never if one of them hangs; fails if the node is closed
     */
    public CompletableFuture<Void> alive() {
        CompletableFuture<Void> turned = new CompletableFuture<>();
        Runnable last = () -> turned.complete(null);
        boolean posted = runtime.loop().tryRun(() -> {
            if (!runtime.applier().whenAlive(last)) {
                turned.completeExceptionally(closed());
            }
        });
        if (!posted) {
            turned.completeExceptionally(closed());
        }
        return internals().deliver(turned);
    }

    private ReplicaClosedException closed() {
        return new ReplicaClosedException("node " + id() + " was closed; start another one");
    }

    /**
     * Returns whether this node keeps nothing beyond its process, so that a restart replaces it with an empty one.
     */
    public boolean isDisposable() {
        return runtime.options().isDisposable();
    }

    /** Returns the name of this node. */
    public NodeId id() {
        return runtime.self();
    }

    /** Returns the address at which other nodes connect to this one. */
    public InetSocketAddress address() {
        return runtime.address();
    }

    /**
     * Returns the nodes that are registered in the configuration store, including this one, sorted by name, as they
     * were last read. Empty before the first read. This is a hint and no proof that a node is alive: a failed node
     * stays registered for some seconds.
     */
    public List<Member> members() {
        return runtime.members();
    }

    /**
     * Returns the node ids under which two running processes have connected during the last 30 s, as far as this node
     * has seen it, with both addresses in words. Such processes disturb each other: give one of them another id.
     * A process with this node's own id is only logged if it is not authenticated, or the store is a database, of
     * which it may use a copy.
     */
    public SortedMap<NodeId, String> duplicateNodes() {
        return runtime.idCheck().duplicates();
    }

    /** Returns the groups that this node has joined and not left. */
    public SortedSet<GroupId> groups() {
        SortedSet<GroupId> all = new TreeSet<>();
        runtime.replicas().forEach(replica -> all.add(replica.group()));
        return all;
    }

    /** Returns the present state of this node's replica of the group; empty if the node has not joined it. */
    public Optional<GroupStatus> status(GroupId group) {
        return Optional.ofNullable(runtime.replica(group)).map(Replica::status);
    }

    /**
     * Returns the state machine with which this node has joined the group; empty if it has not joined it. Commands
     * change its state on the node's thread, so read that with {@link ReplicatedLog#read}.
     */
    public Optional<StateMachine> stateMachine(GroupId group) {
        return Optional.ofNullable(runtime.replica(group))
                .map(replica -> replica.appliedState().stateMachine());
    }

    /**
     * Returns what waits in the outbox of a group's state machine; empty if the node has not joined the group, or its
     * state machine has no {@link Outbox}.
     */
    public Optional<Outbox.Backlog> outboxBacklog(GroupId group) {
        return Optional.ofNullable(runtime.replica(group))
                .map(replica -> replica.appliedState().outbox().outbox())
                .map(Outbox::backlog);
    }

    /**
     * Returns the state of a group's archive; empty if the node has not joined the group, or archives nothing ({@link
     * Builder#archive(ArchiveSettings)}).
     */
    public Optional<ArchiveStatus> archiveStatus(GroupId group) {
        return archive == null ? Optional.empty() : archive.status(group);
    }

    /**
     * Returns whether this node leads the group or is connected to the node that does. If not, {@link #status} has the
     * last known leader and in-sync replicas, which may be out of date.
     */
    public boolean isConnectedWithLeader(GroupId group) {
        Replica replica = runtime.replica(group);
        if (replica == null) {
            return false;
        }
        Standing now = replica.board().standing();
        ReplicaSite site = replica.site();
        if (site != null && now.followsOtherSite()) {
            return site.status().otherLeader() != null;
        }
        return now.role().leads() || now.leader() != null && runtime.connected().contains(now.leader());
    }

    /** Returns the records of the configuration store, over this node's connection. */
    public RecordStore records() {
        return runtime.configurationStore().records();
    }

    /**
     * Returns the state of a group between two sites; empty without {@link Builder#otherSite}, or if this node has not
     * joined the group. Does not block.
     */
    public Optional<SiteStatus> siteStatus(GroupId group) {
        return Optional.ofNullable(runtime.replica(group)).map(Replica::site).map(ReplicaSite::status);
    }

    /** Returns which failures the groups of this cluster have survived, as recorded by the nodes. */
    @Override
    public Continuity continuity() {
        return continuity.continuity();
    }

    /**
     * Returns what this node knows about its configuration store: whether it answers, and whether it was restored from
     * an older state.
     */
    public StoreStatus storeStatus() {
        return runtime.storeWatch().status();
    }

    /**
     * Returns how slow this node is, compared with the other nodes of its groups, and why. It is updated five times a
     * second. Does not block.
     */
    public NodeScore score() {
        return runtime.slowness().score();
    }

    /**
     * Returns which of the voters answer; empty if the configurations are not stored on nodes ({@link Builder#voters}).
     */
    public Optional<VoterStatus> voterStatus() {
        return runtime.configurationStore().voterStatus();
    }

    /**
     * Returns the highest entry format that this node can read. It writes that format when all nodes of a group can
     * read it ({@link Builder#maxFeatureLevel}).
     */
    public int featureLevel() {
        return FeatureLevels.readable(runtime.options().protocol().featureLevel());
    }

    /**
     * Keeps the group's feature level unchanged while this node leads, even if all replicas support a higher one, so
     * that an older release can take part again. This is in effect until it is called with false or the node ends. Call
     * it on every node that may lead.
     *
     * @throws IllegalStateException if this node has not joined the group
     */
    public void holdFeatureLevel(GroupId group, boolean hold) {
        joined(group).post(new Event.HoldFeatureLevel(hold));
    }

    /**
     * Sets the nodes that should lead the group before all others. Priorities and zones only decide among them. {@code
     * BlueGreen} uses it for the live colour. Like a priority, it is a preference: it lets other nodes wait, or causes
     * a transfer. It is in effect until another set is given (an empty one for none) or the node ends. Call it with the
     * same set on every node, because each node acts on its own.
     *
     * @throws IllegalStateException if this node has not joined the group
     */
    public void favour(GroupId group, Set<NodeId> nodes) {
        joined(group).ranks().favour(nodes, !runtime.colours().isEmpty());
    }

    /**
     * Returns the rank of each registered node as a leader of the group, computed from priorities, zones and
     * {@linkplain #favour favoured} nodes. The highest rank should lead. A {@linkplain #score slow} node ranks after
     * the others in the groups that it does not lead.
     *
     * @return a copy; empty if this node has not joined the group
     */
    public SortedMap<NodeId, Integer> leaderRanks(GroupId group) {
        Replica replica = runtime.replica(group);
        return replica == null ? new TreeMap<>() : replica.ranks().known();
    }

    /**
     * Lets other nodes lead instead of this one, which continues to follow, acknowledge and answer. All nodes rank it
     * after those that are not {@linkplain #favour favoured}. It still leads a group that no other in-sync
     * replica can lead. Its present groups are transferred four at a time, each when another replica has been in sync
     * for ten times {@link Builder#failureTimeout} (see {@link Builder#transferToPreferred}). To transfer a group
     * immediately, call {@link ReplicatedLog#transferTo}. To learn when no group is left, use {@link #drain(Duration)}.
     * Draining lasts until {@link #resume} or the end of this node, and is announced as {@link
     * dev.handover.coordination.MemberAttributes#DRAINING}. Does not block. Calling it again has no effect.
     *
     * @return completes when the other nodes can see it; fails with {@link dev.handover.ReplicaClosedException} if the
     *     node is closed
     */
    public CompletableFuture<Void> drain() {
        return runtime.membership().drain(true);
    }

    /**
     * Does the same as {@link #drain()}, and completes when this node leads none of its groups. It may still take over
     * a group later if no other in-sync replica can.
     *
     * @param timeout maximal time until this node leads no group, 1 ms to 1 day. It must be longer than ten failure
     *     time-outs, for which another replica has to be in sync before a transfer
     * @return completes when the other nodes can see it and this node
     *     leads no group. Fails with {@link dev.handover.TransferRefusedException}, which names the remaining groups
     *     and the reasons, if the time is over (draining continues) or the node is resumed; and with {@link
     *     dev.handover.ReplicaClosedException} if the node is closed
     */
    public CompletableFuture<Void> drain(Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "drain of " + id() + ": timeout " + timeout + " is not between 1 ms and 1 day");
        }
        return internals().deliver(runtime.drains().begin(timeout));
    }

    /**
     * Ends {@link #drain()}, so that this node may lead again.
     *
     * @return completes when the other nodes can see it; fails with {@link dev.handover.ReplicaClosedException} if the
     *     node is closed
     */
    public CompletableFuture<Void> resume() {
        return internals().deliver(runtime.drains().resume());
    }

    /** Returns whether {@link #drain()} was called, and {@link #resume} was not called since. */
    public boolean isDraining() {
        return runtime.membership().isDraining();
    }

    private Replica joined(GroupId group) {
        Replica replica = runtime.replica(group);
        if (replica == null) {
            throw new IllegalStateException("node " + id() + " has not joined group " + group + "; join it first");
        }
        return replica;
    }

    /** Returns the events of this node and its groups. */
    public EventBus events() {
        return runtime.events();
    }

    /**
     * Begins an orderly stop while callers are still served: this node ends its leader tasks, transfers what it leads
     * as soon as another one can take it, and begins no work as a leader again. If no node that stays can replace a
     * failed leader of an election or of disposable instances, it leads only until it can hand over. The stop cannot be
     * undone. Call this first in programs that have more to stop than this node, such as a server with clients; then
     * stop the rest, then call {@link #close}.
     *
     * @param timeout how long to wait for another node that can lead, 1 ms to 1 day
     * @return completes when this node leads no group, no other node can lead, or the
     *     time is over; never exceptionally
     */
    public CompletableFuture<Void> prepareClose(Duration timeout) {
        return prepareClose(timeout, group -> true);
    }

    /**
     * Does the same as {@link #prepareClose(Duration)} for some groups only. If all nodes stop at the same time, a
     * prepared group ends with its leader. Any other group goes on until the last node is closed.
     */
    public CompletableFuture<Void> prepareClose(Duration timeout, Predicate<GroupId> groups) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "prepareClose of " + id() + ": timeout " + timeout + " is not between 1 ms and 1 day");
        }
        return internals().deliver(runtime.shutdown().prepareClose(timeout, groups));
    }

    /**
     * Ends the jobs and leader tasks, and closes what was built on this node: blue-green, partitions, metrics, and the
     * operations model and port. It releases the shared locks, leaves all groups, then closes the transport and the
     * configuration store. A leader transfers its group to the best of the other replicas, or announces its end if
     * there is none, and submitted commands are answered. This blocks for at most five times {@link
     * Builder#drainTimeout}, and for {@link Builder#jobPatience} if a job ignores its interrupt. The last disposable
     * node also completes the archive, while that advances and for up to ten minutes. This method also closes the last
     * in-sync copy of a group, unlike {@link #stop}. All futures complete, and no thread remains. Closing twice has no
     * effect. On one of the node's own threads (in a state machine or a listener) it begins the closing and returns.
     *
     * <p>Before those times, the run of a scheduled job has the {@link Builder#jobGracePeriod}, by default 20 s. With
     * {@linkplain Builder#replicas standbys}, a leader waits up to ten times the drain time-out if its only successor
     * is still catching up. So does a disposable follower while the database is away.
     *
     * <p>If a run or a leader task has not returned by then, this method still returns. The node keeps its port, its
     * data directory, its store and that election on daemon threads, so that no other instance begins the same work.
     * It releases them when the work returns.
     *
     * <p>This is the usual way to end a node. Call {@link #prepareClose} before it if a server must finish its requests
     * in between. To keep the node running while others lead, call {@link #drain()} instead.
     */
    @Override
    public void close() {
        runtime.shutdown().close();
    }

    /**
     * Closes the node as {@link #close} does, but refuses unless forced if a group would be left without an in-sync
     * replica, and therefore be unavailable until this node returns.
     *
     * @throws dev.handover.LastCopyException if it refuses; nothing was closed
     */
    public void stop(boolean force) {
        runtime.shutdown().stop(force);
    }

    /**
     * Blocks until this node is closed by any thread. For a {@code main} method that has nothing else to do, usually
     * with {@link Builder#closeOnShutdown}. It waits up to 2 s more for work that outlasts the close.
     *
     * @throws IllegalStateException on a thread of the node, such as that of a state machine, because the node could
     *     not be closed then
     */
    public void awaitClosed() throws InterruptedException {
        runtime.shutdown().awaitEnd();
    }

    @Override
    public String toString() {
        return "HaNode[" + id() + " at " + address() + ", groups " + groups() + "]";
    }

    /**
     * Returns what Handover's other modules need of this node. Not for applications.
     *
     * @hidden
     */
    public NodeInternals internals() {
        return internals;
    }

    /** Settings of a node. {@link #start} checks all of them. A builder starts one node. */
    public static final class Builder extends NodeSettings {
        /** Null for a disposable node. */
        final @Nullable NodeId id;

        @Nullable
        DataSource database;

        boolean closesOnShutdown;

        final TestHooks hooks = new TestHooks();

        private Builder(@Nullable NodeId node) {
            super(node == null);
            id = node;
            if (node != null && node.isTool()) {
                throw new IllegalArgumentException("node id '" + node + "' begins with '" + NodeId.TOOL
                        + ".', as those of operators' tools do; choose another");
            }
        }

        @Override
        Builder self() {
            return this;
        }

        /**
         * Keeps the groups' configurations in the application's database, instead of on {@link #voters} or in a {@link
         * #configurationStore}. The nodes also find each other there. PostgreSQL, MySQL, MariaDB and H2 work. The
         * node keeps one connection until it is closed (a disposable one two), and sends about one statement a second.
         * It does not close the data source. See {@code docs/operations/database.md}.
         *
         * @param dataSource of the primary server
         * @param clusterName sets {@link #cluster}; applications that share a database need different names
         */
        public Builder database(DataSource dataSource, String clusterName) {
            database = Objects.requireNonNull(dataSource, "dataSource");
            return cluster(Objects.requireNonNull(clusterName, "cluster"));
        }

        /**
         * Closes the node when the process ends in order: at SIGTERM, Ctrl-C or {@code System.exit}. Another node then
         * leads at once. Without this or a call of {@link HaNode#close}, the others see a crash. The shutdown hook is
         * removed when the node is closed.
         *
         * <p>The JVM runs all hooks at the same time. A program that must first answer its clients needs a hook of its
         * own instead, see {@link HaNode#prepareClose}.
         */
        public Builder closeOnShutdown() {
            closesOnShutdown = true;
            return this;
        }

        /**
         * Returns the parts that the test kit replaces. Not for applications.
         *
         * @hidden
         */
        public TestHooks internals() {
            return hooks;
        }

        @Override
        public String toString() {
            return id == null
                    ? "HaNode.Builder[disposable, cluster " + cluster + "]"
                    : "HaNode.Builder[" + id + ", cluster " + cluster + ", data in " + layout.dataDirectory + "]";
        }

        /**
         * Checks the settings, opens the transport's port, begins to register the node and returns it. If another
         * running process has the same id and has joined a group of this node before, this one stops its replicas.
         * Calls then fail with a {@link dev.handover.ReplicaFaultedException} that names the address of the other
         * process. Two applications that share a ZooKeeper and have no group in common both run, with a warning.
         *
         * @throws IllegalArgumentException if a setting is missing or invalid; the message names the value and the
         *     remedy
         * @throws UncheckedIOException if the transport cannot listen, or the data directory cannot hold logs, belongs
         *     to another node or is used by another process. The message names the remedy, and no file has changed
         */
        public HaNode start() {
            return new NodeAssembly(this).start();
        }
    }
}
