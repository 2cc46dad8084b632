package dev.handover.replication.internal.node;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.Registration;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaFaultedException;
import dev.handover.archive.ArchiveSettings;
import dev.handover.archive.ArchiveStatus;
import dev.handover.archive.Archiver;
import dev.handover.continuity.FailoverRecorder;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.MemberAttributes;
import dev.handover.coordination.StoreDescription;
import dev.handover.event.EventBus;
import dev.handover.internal.ApplicationFutures;
import dev.handover.internal.Environment;
import dev.handover.internal.Mutex;
import dev.handover.io.IoErrors;
import dev.handover.logging.Loggers;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.disk.DiskWriter;
import dev.handover.replication.internal.disk.OpeningLog;
import dev.handover.replication.internal.history.HistorySearch;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.internal.replica.ArchivedReplica;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.slowness.SlownessMonitor;
import dev.handover.replication.internal.status.EventLog;
import dev.handover.replication.internal.store.CommitAnswers;
import dev.handover.replication.internal.threads.Answer;
import dev.handover.replication.internal.threads.FatalErrorReport;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.PauseDetector;
import dev.handover.replication.internal.threads.SnapshotThread;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.internal.values.NodeOptions;
import dev.handover.replication.internal.values.OtherSite;
import dev.handover.replication.internal.values.SharedResources;
import dev.handover.replication.protocol.FeatureLevels;
import dev.handover.replication.protocol.PreferredMoves;
import dev.handover.replication.recovery.CommittedPosition;
import dev.handover.replication.storage.Journals;
import dev.handover.replication.storage.LeftLog;
import dev.handover.replication.storage.LogStore;
import dev.handover.replication.storage.OpeningListener;
import dev.handover.replication.transport.Transport;
import dev.handover.replication.voters.VoterStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** What the groups of one node share: threads, transport and configuration store. Any thread. */
public final class NodeRuntime implements ReplicaHost, SlownessMonitor.Host {
    /** Opens the log of a group. */
    @FunctionalInterface
    public interface LogStores {
        LogStore open(Path directory, GroupId group, NodeId node, OpeningListener listener) throws IOException;
    }

    private static final Logger LOG = Loggers.of(NodeRuntime.class);
    /** Maximal number of bytes that a message with one command has besides the command. */
    private static final int FRAME_MARGIN = 4096;

    private final Environment environment;
    private final NodeId self;
    private final NodeOptions options;
    private final Transport transport;
    private final ConfigurationStore configurationStore;
    private final Path directory;
    private final LogStores logStores;
    private final EventBus events;
    private final NodeThreads threads;
    private final NodeLoop loop;
    private final DiskWriter disk;
    private final Applier applier;
    private final StoreMonitor storeWatch;
    private final PauseDetector pauses;
    private final CommitAnswers commitAnswers;
    private final NodeIdCheck idCheck = new NodeIdCheck(this);
    private final Peers peers;
    private final @Nullable SitePeers sitePeers;
    private final @Nullable SiteStart siteStart;
    private final FailoverRecorder recorder;
    private final @Nullable Archiver archiver;
    private final PreferredMoves preferredMoves = new PreferredMoves();
    private final NodeDrain drains = new NodeDrain(this);
    private final SlownessMonitor slowness;
    private final Map<GroupId, Replica> replicas = new ConcurrentHashMap<>();
    /** The same replicas, as an array that can be read without allocating memory. */
    private volatile Replica[] joined = {};

    /** Held while the groups or the announcement change, which includes the opening of a log. */
    private final Mutex membership;

    private final NodeShutdown shutdown;
    private final FatalErrorReport lastWords;
    private volatile boolean draining;
    private @Nullable Registration memberWatch;
    private volatile @Nullable LongSupplier wallClock;

    public NodeRuntime(
            NodeId self,
            NodeOptions options,
            Transport transport,
            ConfigurationStore configurationStore,
            Path directory,
            LogStores logStores,
            Journals journals) {
        environment = Environment.of(directory);
        SharedResources.of(environment).take(transport, configurationStore);
        ArchiveSettings archive = options.archive();
        if (archive != null) {
            SharedResources.of(environment).share(archive.store());
        }
        this.self = self;
        this.options = options;
        this.transport = transport;
        this.configurationStore = configurationStore;
        this.directory = directory;
        this.logStores = logStores;
        membership = new Mutex(environment);
        pauses = new PauseDetector(environment.nanoTime(), environment.currentTimeMillis());
        storeWatch = new StoreMonitor(this);
        slowness = new SlownessMonitor(this);
        shutdown = new NodeShutdown(this);
        lastWords = new FatalErrorReport(self);
        String name = "handover-" + self;
        events = new EventBus(name, environment);
        recorder = new FailoverRecorder(self, options.continuityTargets(), directory);
        archiver = archive == null ? null : new Archiver(self, directory, archive, events::publish);
        threads = new NodeThreads(
                environment,
                name,
                options,
                events,
                journals,
                this::driver,
                transport::execute,
                this::lookAtSnapshots,
                this::lookAtTransfers);
        threads.whenFailed(this::threadFailed, this::stopWithoutMemory);
        loop = threads.loop();
        loop.observedBy(slowness);
        disk = threads.disk();
        applier = threads.applier();
        commitAnswers = new CommitAnswers(self, loop, this::committed);
        OtherSite other = options.otherSite();
        sitePeers = other == null ? null : new SitePeers(environment, self, other, transport, configurationStore);
        siteStart = sitePeers == null ? null : new SiteStart(self, sitePeers, configurationStore);
        peers = new Peers(this);
    }

    private @Nullable ReplicaDriver driver(GroupId group) {
        Replica replica = replica(group);
        return replica == null ? null : replica.driver();
    }

    @Override
    public void storeRolledBack(GroupId group, boolean back) {
        storeWatch.rolledBack(group, back);
    }

    @Override
    public boolean transfersToPreferred() {
        return peers.transfersToPreferred();
    }

    @Override
    public SortedMap<NodeId, Integer> ranks(GroupId group, Set<NodeId> favoured, @Nullable NodeId leader) {
        return peers.ranks(group, favoured, leader);
    }

    @Override
    public @Nullable SitePeers sitePeers() {
        return sitePeers;
    }

    @Override
    public @Nullable SiteStart siteStart() {
        return siteStart;
    }

    private @Nullable CommittedPosition committed(GroupId group) {
        Replica replica = replica(group);
        return replica == null ? null : replica.driver().committed();
    }

    /** For tests: replaces the system's clock. Call it before the start. */
    public void wallClock(@Nullable LongSupplier millis) {
        wallClock = millis;
    }

    /** Returns the time that a leader assigns to entries, in milliseconds since 1970. Any thread. */
    @Override
    public long wallClockMillis() {
        LongSupplier given = wallClock;
        return given == null ? environment.currentTimeMillis() : given.getAsLong();
    }

    /**
     * Stops all replicas, because no group can continue without this thread. It is called again if there was not enough
     * memory.
     */
    private void threadFailed(Worker worker, Throwable e) {
        String reason = lastWords.reason(worker.thread(), e);
        refuseAll(reason);
        for (Replica replica : replicas()) {
            if (worker == applier) {
                // Immediately, because entries may have been left out, and later ones must not be applied.
                replica.appliedState().stop(new ReplicaFaultedException(replica.label() + " " + reason));
            }
            if (worker == loop) {
                replica.shutdown().nodeFailed(reason);
            } else {
                loop.run(() -> replica.shutdown().nodeFailed(reason));
            }
        }
    }

    /** Refuses all requests, and reports the reason on the standard error output. Needs no memory. */
    private void stopWithoutMemory() {
        refuseAll(FatalErrorReport.NO_MEMORY);
        lastWords.say();
    }

    /** Refuses all requests. Needs no memory. The replicas are stopped properly as soon as there is some. */
    private void refuseAll(String reason) {
        loop.silence();
        for (Replica replica : joined) {
            replica.refuseAll(reason);
        }
    }

    /** Stops all replicas, because a node without transport would lead groups that no other node can use. */
    public void transportLost(String why) {
        try {
            String reason = "the transport has ended: " + why + ". It has stopped itself; restart the process";
            refuseAll(reason);
            for (Replica replica : replicas()) {
                loop.run(() -> replica.shutdown().nodeFailed(reason));
            }
            LOG.error("[{}] {}", self, reason); // the events of the replicas are lost if the heap is full
        } catch (OutOfMemoryError | LinkageError | InternalError e) {
            stopWithoutMemory();
            throw e; // the transport calls again after an OutOfMemoryError
        }
    }

    /** Stops all replicas, because this process must not take part in any group. */
    void stopReplicas(String reason) {
        transport.connectTo(Map.of());
        for (Replica replica : replicas()) {
            loop.run(() -> replica.shutdown().nodeFailed(reason));
        }
    }

    private boolean lookAtSnapshots() {
        applier.run(() ->
                replicas().forEach(replica -> replica.appliedState().snapshots().look()));
        return true;
    }

    private boolean lookAtTransfers() {
        boolean any = false;
        for (Replica replica : replicas()) {
            any |= replica.snapshots().transfer().look();
        }
        return any;
    }

    @Override
    public NodeId self() {
        return self;
    }

    @Override
    public Environment environment() {
        return environment;
    }

    @Override
    public NodeOptions options() {
        return options;
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public ConfigurationStore configurationStore() {
        return configurationStore;
    }

    @Override
    public StoreDescription store() {
        return configurationStore.description();
    }

    @Override
    public EventBus events() {
        return events;
    }

    @Override
    public NodeLoop loop() {
        return loop;
    }

    @Override
    public DiskWriter disk() {
        return disk;
    }

    @Override
    public Applier applier() {
        return applier;
    }

    public StoreMonitor storeWatch() {
        return storeWatch;
    }

    @Override
    public PauseDetector pauses() {
        return pauses;
    }

    /** Returns the record of the groups' leaders and failovers. */
    @Override
    public FailoverRecorder recorder() {
        return recorder;
    }

    /**
     * Returns the release of the group's state machine; empty if it has none, or if this node has not joined the group.
     */
    public String releaseOf(GroupId group) {
        Replica replica = replicas.get(group);
        return replica == null ? "" : replica.appliedState().release();
    }

    /** Returns the directory of the group's log. */
    @Override
    public Path directoryOf(GroupId group) {
        return directory.resolve(group.value()).toAbsolutePath();
    }

    /** Writes snapshots. */
    @Override
    public SnapshotThread snapshotThread() {
        return threads.snapshots();
    }

    /** Sends and receives snapshots. */
    @Override
    public SnapshotThread transferThread() {
        return threads.transfers();
    }

    public Collection<Replica> replicas() {
        return replicas.values();
    }

    public @Nullable Replica replica(GroupId group) {
        return replicas.get(group);
    }

    /** Returns the registered nodes, as they were last read. */
    @Override
    public List<Member> members() {
        return peers.members();
    }

    @Override
    public HistorySearch histories() {
        return peers.histories();
    }

    @Override
    public boolean hasUniqueId() {
        return idCheck.isUnique();
    }

    /** Returns the check for processes that use the same node id. */
    public NodeIdCheck idCheck() {
        return idCheck;
    }

    /** Returns the connections to the other nodes, and what is known of them. */
    public Peers peers() {
        return peers;
    }

    /** Returns what compares the speed of this node with that of the others. */
    public SlownessMonitor slowness() {
        return slowness;
    }

    @Override
    public List<NodeId> partners() {
        return connected().stream().filter(peers::sharesGroupWith).toList();
    }

    @Override
    public boolean allowsAutomaticTransfers() {
        return peers.allowsAutomaticTransfers();
    }

    @Override
    public PreferredMoves preferredMoves() {
        return preferredMoves;
    }

    /** Returns whether the process of that node has certainly ended. Any thread. */
    public boolean hasEnded(NodeId peer) {
        return peers.hasEnded(peer);
    }

    @Override
    public List<NodeId> connected() {
        return peers.connected();
    }

    @Override
    public @Nullable InetSocketAddress addressOf(NodeId peer) {
        return peers.addressOf(peer);
    }

    @Override
    public String refusalOf(@Nullable NodeId peer) {
        return peers.refusalOf(peer);
    }

    @Override
    public String storeTrouble() {
        return storeWatch.trouble();
    }

    @Override
    public int maxMessageBytes() {
        return transport.maxFrameBytes() - FRAME_MARGIN;
    }

    @Override
    public InetSocketAddress address() {
        return transport.address();
    }

    /** Returns whether any group has the node in its in-sync set. */
    boolean countsOn(NodeId peer) {
        for (Replica replica : replicas()) {
            Configuration configuration = replica.standing().configuration();
            if (configuration != null
                    && configuration.inSync().stream().anyMatch(id -> id.node().equals(peer))) {
                return true;
            }
        }
        return false;
    }

    // ---- start, groups and end

    public void start() throws IOException {
        if (options.maxCommandBytes() > maxMessageBytes()) {
            throw new IllegalArgumentException("maxCommandBytes " + options.maxCommandBytes()
                    + " does not fit into the transport's frames of at most " + transport.maxFrameBytes()
                    + " bytes with "
                    + FRAME_MARGIN + " to spare; lower it, or raise maxFrameBytes of the transport on every node");
        }
        if (configurationStore.voterStatus().isPresent()
                && transport.maxFrameBytes() < VoterStore.MAX_MESSAGE_BYTES + FRAME_MARGIN) {
            throw new IllegalArgumentException("maxFrameBytes " + transport.maxFrameBytes()
                    + " of the transport is too small for the messages between voters; use at least "
                    + (VoterStore.MAX_MESSAGE_BYTES + FRAME_MARGIN) + " on every node");
        }
        events.subscribe(new EventLog());
        events.subscribe(drains::happened);
        events.subscribe(slowness::happened);
        threads.start();
        transport.start(self, peers);
        peers.start();
        membership.lock();
        try {
            announce();
            memberWatch = configurationStore.membership().watch(peers::members);
        } finally {
            membership.unlock();
        }
        storeWatch.start();
        commitAnswers.start(configurationStore);
        if (options.recordsFailovers()) {
            events.subscribe(recorder);
            recorder.clock(this::wallClockMillis);
            recorder.start(configurationStore::records);
        } else {
            recorder.off("failovers are not recorded: HaNode.Builder.recordFailovers(false) has switched it off");
        }
        threads.rehearse();
        if (archiver != null) {
            archiver.start();
        }
    }

    /** Announces to all nodes whether this one drains. */
    public CompletableFuture<Void> drain(boolean wanted) {
        membership.lock();
        try {
            if (shutdown.hasBegun()) {
                return Answer.failed(applier, new ReplicaClosedException("node " + self + " is closed; start another"));
            }
            draining = wanted;
            return ApplicationFutures.of(environment, announce());
        } finally {
            membership.unlock();
        }
    }

    /** Returns the callers that wait for the end of draining. */
    public NodeDrain drains() {
        return drains;
    }

    public boolean isDraining() {
        return draining;
    }

    private SortedMap<String, String> attributes() {
        TreeMap<String, String> all = new TreeMap<>(options.attributes());
        if (draining) {
            all.put(MemberAttributes.DRAINING, "true");
        }
        return all;
    }

    private CompletableFuture<Void> announce() {
        Map<GroupId, UUID> logs = new TreeMap<>();
        for (Replica replica : replicas()) {
            logs.put(replica.group(), replica.self().logId());
        }
        InetSocketAddress address = transport.address();
        CompletableFuture<Void> visible = idCheck.announce(new Member(
                self,
                address.getHostString(),
                address.getPort(),
                transport.protocolVersion(),
                FeatureLevels.readable(options.protocol().featureLevel()),
                logs,
                attributes()));
        visible.whenComplete((done, failure) -> {
            if (failure != null && !shutdown.hasBegun() && idCheck.refusal() == null) {
                LOG.warn(
                        "[{}] could not announce itself in the configuration store, other nodes may not find it: {}",
                        self,
                        String.valueOf(failure));
            }
        });
        return visible;
    }

    public Replica join(GroupId group, StateMachine stateMachine) {
        membership.lock();
        try {
            if (shutdown.hasBegun()) {
                throw new ReplicaClosedException("[" + group + " " + self + "] the node is closed; start another");
            }
            if (replicas.containsKey(group)) {
                throw new IllegalStateException("node " + self + " has joined group " + group
                        + " already; keep and use what the first join returned. A log can be closed and joined again");
            }
            String refusal = idCheck.refusal();
            if (refusal != null) {
                throw new IllegalStateException("[" + group + " " + self + "] " + refusal);
            }
            LogStore store;
            try {
                store = open(group);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "[" + group + " " + self + "] cannot open the log in " + directory.resolve(group.value()) + ": "
                                + IoErrors.reason(e),
                        e);
            }
            Replica replica = new Replica(this, group, store, stateMachine);
            replicas.put(group, replica);
            joined = replicas.values().toArray(new Replica[0]);
            if (archiver != null) {
                archiver.add(new ArchivedReplica(
                        replica, replica.forArchive(), replica.board()::commitIndex, replica.board()::lastIndex));
            }
            ReplicaSite site = replica.site();
            replica.logWrites()
                    .keepFrom(() -> Math.min(
                            archiver == null ? Long.MAX_VALUE : archiver.neededFrom(group),
                            site == null ? Long.MAX_VALUE : site.neededFrom()));
            // Announced first, because the store lets a replica start only if no other process has announced the group
            // under this id.
            announce();
            loop.run(() -> {
                loop.add(replica.driver());
                recorder.connected(connected()); // the replica is notified of later connections
                replica.driver().start(peers.connected());
                replica.ranks().tellRanks();
                String refusedMeanwhile = idCheck.refusal();
                if (refusedMeanwhile != null) {
                    replica.shutdown().nodeFailed(refusedMeanwhile);
                }
            });
            return replica;
        } finally {
            membership.unlock();
        }
    }

    /** Opens the log of a group, or a new one if its site has given way to the other one. */
    private LogStore open(GroupId group) throws IOException {
        Path place = directory.resolve(group.value());
        LogStore store = logStores.open(place, group, self, new OpeningLog(environment, group, self, events::publish));
        String left = siteStart == null ? null : siteStart.siteReturn().whyLeft(group, store.recovered(), place);
        if (left == null) {
            return store;
        }
        store.endInOrder();
        store.close();
        LOG.warn("[{} {}] {}. It is kept in {}", group, self, left, LeftLog.setAside(place, left));
        return logStores.open(place, group, self, new OpeningLog(environment, group, self, events::publish));
    }

    /**
     * Removes the replica from this node's groups, and notifies the other nodes. Returns false if it was removed
     * before.
     */
    boolean remove(Replica replica) {
        membership.lock();
        try {
            if (!replicas.remove(replica.group(), replica)) {
                return false;
            }
            joined = replicas.values().toArray(new Replica[0]);
            if (!shutdown.hasBegun()) {
                announce();
            }
            return true;
        } finally {
            membership.unlock();
        }
    }

    /** Returns what stops groups, and the node. */
    public NodeShutdown shutdown() {
        return shutdown;
    }

    @Override
    public @Nullable Archiver archiver() {
        return archiver;
    }

    NodeThreads threads() {
        return threads;
    }

    void closeArchive() {
        ArchiveSettings archive = options.archive();
        if (archiver != null && archive != null) {
            archiver.close();
            if (SharedResources.of(environment).release(archive.store())) {
                archiver.closeStore();
            }
        }
    }

    /** Returns the state of a group's archive; empty if nothing is archived. */
    public Optional<ArchiveStatus> archiveStatus(GroupId group) {
        return archiver == null ? Optional.empty() : archiver.status(group);
    }

    /** Stops watching for other nodes and answering tools. */
    void unwatch() {
        commitAnswers.close();
        if (sitePeers != null) {
            sitePeers.close();
        }
        membership.lock();
        try {
            Registration watch = memberWatch;
            if (watch != null) {
                memberWatch = null;
                watch.close();
            }
        } finally {
            membership.unlock();
        }
    }
}
