package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.coordination.ConfigurationStore;
import dev.handover.coordination.Member;
import dev.handover.coordination.StoreDescription;
import dev.handover.event.EventBus;
import dev.handover.internal.Environment;
import dev.handover.replication.internal.calls.Applier;
import dev.handover.replication.internal.colours.ColourClaims;
import dev.handover.replication.internal.context.AnswerObserver;
import dev.handover.replication.internal.context.GroupLines;
import dev.handover.replication.internal.context.WantedVersions;
import dev.handover.replication.internal.disk.DiskWriter;
import dev.handover.replication.internal.history.HistorySearch;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.history.SiteStart;
import dev.handover.replication.internal.releases.CheckLog;
import dev.handover.replication.internal.releases.Vetoes;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.replica.ReplicaHost;
import dev.handover.replication.internal.runs.NodeRuns;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.OtherSite;
import dev.handover.replication.internal.slowness.SlownessMonitor;
import dev.handover.replication.internal.status.EventLog;
import dev.handover.replication.internal.store.CommitAnswers;
import dev.handover.replication.internal.store.NodeTrust;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.PauseDetector;
import dev.handover.replication.internal.threads.SnapshotThread;
import dev.handover.replication.protocol.internal.PreferredMoves;
import dev.handover.replication.storage.internal.Journals;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.storage.internal.OpeningListener;
import dev.handover.replication.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates and starts the parts that the groups of one node share, and gives access to them. Any thread. */
public final class NodeRuntime implements ReplicaHost, SlownessMonitor.Host {
    /** Opens the log of a group. */
    @FunctionalInterface
    public interface LogStores {
        LogStore open(Path directory, GroupId group, NodeId node, OpeningListener listener) throws IOException;
    }

    private final Environment environment;
    private final NodeId self;
    private final NodeOptions options;
    private final Transport transport;
    private final ConfigurationStore configurationStore;
    private final Path directory;
    private final GroupLines groupLines = new GroupLines(() -> environment().nanoTime());
    private final EventBus events;
    private final JoinedReplicas replicas = new JoinedReplicas();
    private final NodeExtensions extensions = new NodeExtensions();
    private final NodeThreads threads;
    private final NodeLoop loop;
    private final Applier applier;
    private final NodeFailure failure;
    private final NodeMembership membership;
    private final NodeIdCheck idCheck = new NodeIdCheck(this);
    private final NodeDrain drains = new NodeDrain(this);
    private final NodeShutdown shutdown;
    private final StartPhase startPhase;
    private final StoreMonitor storeWatch;
    private final PauseDetector pauses;
    private final SlownessMonitor slowness;
    private final CommitAnswers commitAnswers;
    private final PreferredMoves preferredMoves = new PreferredMoves();
    private final ColourClaims colours;
    private final @Nullable SitePeers sitePeers;
    private final @Nullable SiteStart siteStart;
    private final NodeTrust trust;
    private final Peers peers;
    private final Vetoes vetoes = new Vetoes(this::reportVetoes);
    private final CheckLog checkLog = new CheckLog();
    private final WantedVersions wantedVersions = new WantedVersions();
    private volatile @Nullable LongSupplier wallClock;
    private volatile @Nullable AnswerObserver answerObserver;

    public NodeRuntime(
            NodeId self,
            NodeOptions options,
            Transport transport,
            ConfigurationStore configurationStore,
            Path directory,
            LogStores logStores,
            Journals journals) {
        environment = Environment.of(directory);
        colours = new ColourClaims(environment);
        SharedResources.of(environment).take(transport, configurationStore);
        this.self = self;
        this.options = options;
        this.transport = transport;
        this.configurationStore = configurationStore;
        this.directory = directory;
        String name = "handover-" + self;
        events = new EventBus(name, environment);
        threads = new NodeThreads(environment, name, options, events, journals, replicas, transport);
        loop = threads.loop();
        applier = threads.applier();
        failure = new NodeFailure(self, replicas, threads);
        membership = new NodeMembership(this, replicas, directory, logStores);
        shutdown = new NodeShutdown(this);
        startPhase = new StartPhase(environment);
        storeWatch = new StoreMonitor(this);
        pauses = new PauseDetector(environment.nanoTime(), environment.currentTimeMillis());
        slowness = new SlownessMonitor(this);
        loop.observedBy(slowness);
        commitAnswers = new CommitAnswers(self, loop, replicas::committed);
        OtherSite other = options.topology().otherSite();
        sitePeers = other == null ? null : new SitePeers(environment, self, other, transport, configurationStore);
        siteStart = sitePeers == null ? null : new SiteStart(self, sitePeers, configurationStore);
        trust = new NodeTrust(self, options, configurationStore, directory);
        peers = new Peers(this);
    }

    /** Adds an extension. Call it before the start. */
    public void attach(NodeExtension extension) {
        extensions.add(extension);
    }

    /** For tests: replaces the system's clock. Call it before the start. */
    public void wallClock(@Nullable LongSupplier millis) {
        wallClock = millis;
    }

    public void answerObserver(@Nullable AnswerObserver observer) {
        answerObserver = observer;
    }

    @Override
    public @Nullable AnswerObserver answerObserver() {
        return answerObserver;
    }

    @Override
    public GroupLines groupLines() {
        return groupLines;
    }

    public void start() throws IOException {
        FrameLimits.check(options, transport, configurationStore);
        trust.guard(transport);
        transport.storeServers(configurationStore::servers);
        events.subscribe(new EventLog(groupLines));
        events.subscribe(drains::happened);
        events.subscribe(slowness::happened);
        events.subscribe(startPhase);
        threads.start();
        transport.start(self, peers);
        trust.start();
        peers.start();
        membership.start();
        storeWatch.start();
        commitAnswers.start(configurationStore);
        extensions.start();
        startPhase.over().thenRun(threads::rehearse);
        startPhase.begin();
    }

    /** Stops watching for other nodes and answering tools. */
    void unwatch() {
        startPhase.cancel();
        commitAnswers.close();
        trust.close();
        if (sitePeers != null) {
            sitePeers.close();
        }
        membership.unwatch();
    }

    private void reportVetoes() {
        loop.tryRun(() -> replicas.all()
                .forEach(replica -> replica.calls().checks().responder().greetAll()));
    }

    // ---- the parts

    public Collection<Replica> replicas() {
        return replicas.all();
    }

    public @Nullable Replica replica(GroupId group) {
        return replicas.of(group);
    }

    public NodeMembership membership() {
        return membership;
    }

    public Peers peers() {
        return peers;
    }

    public NodeIdCheck idCheck() {
        return idCheck;
    }

    public NodeDrain drains() {
        return drains;
    }

    /** Returns a future that completes when work that no caller waits for may begin; see {@link StartPhase}. */
    @Override
    public CompletableFuture<?> started() {
        return startPhase.over();
    }

    public NodeShutdown shutdown() {
        return shutdown;
    }

    public StoreMonitor storeWatch() {
        return storeWatch;
    }

    public SlownessMonitor slowness() {
        return slowness;
    }

    NodeTrust trust() {
        return trust;
    }

    JoinedReplicas joined() {
        return replicas;
    }

    NodeThreads threads() {
        return threads;
    }

    NodeFailure failure() {
        return failure;
    }

    NodeExtension extensions() {
        return extensions;
    }

    // ---- what replicas use of their node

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
    public InetSocketAddress address() {
        return transport.address();
    }

    @Override
    public int maxMessageBytes() {
        return FrameLimits.maxMessageBytes(transport);
    }

    @Override
    public Path directoryOf(GroupId group) {
        return directory.resolve(group.value()).toAbsolutePath();
    }

    @Override
    public long wallClockMillis() {
        LongSupplier given = wallClock;
        return given == null ? environment.currentTimeMillis() : given.getAsLong();
    }

    @Override
    public PauseDetector pauses() {
        return pauses;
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
        return threads.disk();
    }

    @Override
    public Applier applier() {
        return applier;
    }

    @Override
    public SnapshotThread snapshotThread() {
        return threads.snapshots();
    }

    @Override
    public SnapshotThread transferThread() {
        return threads.transfers();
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
    public String storeTrouble() {
        return storeWatch.trouble();
    }

    @Override
    public void storeRolledBack(GroupId group, boolean back) {
        storeWatch.rolledBack(group, back);
    }

    @Override
    public boolean hasUniqueId() {
        return idCheck.isUnique();
    }

    @Override
    public List<Member> members() {
        return peers.members();
    }

    @Override
    public List<NodeId> connected() {
        return peers.connected();
    }

    @Override
    public List<NodeId> partners() {
        return connected().stream().filter(peers::sharesGroupWith).toList();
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
    public @Nullable Member memberOf(NodeId peer) {
        return peers.memberOf(peer);
    }

    @Override
    public boolean hasEnded(NodeId peer) {
        return peers.hasEnded(peer);
    }

    @Override
    public Vetoes vetoes() {
        return vetoes;
    }

    @Override
    public WantedVersions wantedVersions() {
        return wantedVersions;
    }

    @Override
    public CheckLog checkLog() {
        return checkLog;
    }

    @Override
    public Executor checkThreads() {
        return threads.checks();
    }

    @Override
    public HistorySearch histories() {
        return peers.histories();
    }

    @Override
    public PreferredMoves preferredMoves() {
        return preferredMoves;
    }

    public ColourClaims colours() {
        return colours;
    }

    @Override
    public NodeRuns runs() {
        return colours.runs();
    }

    @Override
    public boolean allowsAutomaticTransfers() {
        return peers.allowsAutomaticTransfers();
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
}
