package dev.handover.replication.internal.replica;

import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaId;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.GroupExtension;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.context.ReplicaContext;
import dev.handover.replication.internal.context.SnapshotBoard;
import dev.handover.replication.internal.disk.LogWrites;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.requests.LevelRequests;
import dev.handover.replication.internal.requests.Refusals;
import dev.handover.replication.internal.runs.ElectionRuns;
import dev.handover.replication.internal.runs.Move;
import dev.handover.replication.internal.settings.Guarantees;
import dev.handover.replication.internal.settings.NodeOptions;
import dev.handover.replication.internal.settings.Topology;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.status.StatusBoard;
import dev.handover.replication.internal.status.StatusListeners;
import dev.handover.replication.internal.store.ConfigurationStoreClient;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.internal.transfer.SnapshotExchange;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.internal.values.StoreProblem;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.LeaseOptions;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ProtocolOptions;
import dev.handover.replication.protocol.internal.ReplicaProtocol;
import dev.handover.replication.protocol.internal.ReplicaSetup;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.protocol.internal.SpareSetting;
import dev.handover.replication.protocol.internal.WriteThroughIds;
import dev.handover.replication.storage.internal.LogStore;
import dev.handover.replication.transport.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One group on one node. It creates the parts, connects them as their {@link ReplicaContext}, and ends them. {@link
 * ReplicaDriver} runs them on the event loop. Any thread, except where noted.
 */
public final class Replica implements ReplicaContext, LogWrites.Owner, ReplicaShutdown.Owner {
    /** An event that another thread has posted. */
    private static final class Happened extends Task {
        private final Replica replica;
        private final Event event;

        Happened(Replica replica, Event event) {
            this.replica = replica;
            this.event = event;
        }

        @Override
        public void run() {
            replica.step(event);
        }
    }

    private final class LevelOwner implements LevelRequests.Owner {
        @Override
        public boolean requestLevel() {
            return driver.requestLevel();
        }

        @Override
        public @Nullable HandoverException refusal() {
            HandoverException ended = endReason();
            HandoverException own = ended != null ? ended : removal();
            return own != null || site == null ? own : site.refusal();
        }

        @Override
        public List<NodeId> olderNodesOfOtherSite() {
            return site == null ? List.of() : site.olderNodes();
        }
    }

    private final ReplicaHost node;
    private final GroupId group;
    private final ReplicaId self;
    private final String label;
    private final LogStore store;
    private final ProtocolOptions options;
    private final @Nullable HostedStateMachine hosted;
    private final ConfigurationStoreClient storeClient;
    private final LogWrites logWrites;
    private final GroupApplier applied;
    private final SnapshotExchange snapshots;
    private final ReplicaCalls calls;
    private final Refusals refusals;
    private final StatusBoard board;
    private final StatusListeners news;
    private final Guarantees guarantees;
    private final ReplicaRanks ranks;
    private final ReplicaShutdown shutdown;
    private final LevelRequests levelRequests;
    private final ReplicaDriver driver;
    private final @Nullable ReplicaSite site;
    private volatile GroupExtension extensions = GroupExtension.NONE;

    public Replica(
            ReplicaHost node, GroupId group, LogStore store, StateMachine stateMachine, Guarantees.Content content) {
        this.node = node;
        this.group = group;
        this.store = store;
        guarantees = node.options().guarantees(group, content);
        boolean writesThrough = guarantees.writes() == Guarantees.Writes.DATABASE;
        self = new ReplicaId(
                node.self(),
                writesThrough ? WriteThroughIds.logId(store.logId(), !guarantees.restartsQuickly()) : store.logId());
        label = "[" + group + " " + node.self() + "]";
        hosted = stateMachine.unwrap() instanceof HostedStateMachine own ? own : null;
        options = node.options().protocol().withLeases(guarantees.leases());
        ReplicaProtocol protocol = newCore(node, group, options, self, store, guarantees);
        ReplicaStatus core = protocol.status();
        CoreSteps steps = new CoreSteps(protocol, node, hosted);
        storeClient = new ConfigurationStoreClient(this, new StoreFeedback(node, this), node.configurationStore());
        logWrites = new LogWrites(this, store);
        applied = new GroupApplier(this, new ApplierFeedback(this, steps), stateMachine);
        steps.step(new Event.RecordsOutcomes(applied.comparison().barrierMark(), Set.of()));
        snapshots = new SnapshotExchange(this, core, applied.restores());
        calls = new ReplicaCalls(node, this, core, steps, applied);
        refusals = new Refusals(this, storeClient);
        board = new StatusBoard(this, calls.completions(), calls.reads()::ask);
        news = new StatusListeners(this, board);
        store.snapshots().list().stream().findFirst().ifPresent(board.snapshots()::found);
        ranks = new ReplicaRanks(node, this, core, steps);
        StopSequence stopping = new StopSequence(this, core, calls.admission());
        Duration patience = guarantees.hasState()
                ? Duration.ZERO
                : node.options().timeouts().jobPatience();
        steps.step(new Event.JobPatience(patience.toNanos()));
        ElectionRuns runs = node.runs().of(group);
        runs.setHasState(guarantees.hasState());
        shutdown = new ReplicaShutdown(this, news, stopping, new LeaderWork(node.environment(), patience, runs));
        levelRequests = new LevelRequests(this, new LevelOwner());
        driver = new ReplicaDriver(node, this, core, steps, stopping);
        driver.reportOlderNodes();
        SitePeers others = node.sitePeers();
        site = others == null // last, because it gets messages at once
                ? null
                : ReplicaSite.of(
                        this,
                        new SiteFeedback(this, core, steps),
                        protocol,
                        others,
                        node.configurationStore(),
                        node.maxMessageBytes());
    }

    @Override
    public Guarantees guarantees() {
        return guarantees;
    }

    private static ReplicaProtocol newCore(
            ReplicaHost node,
            GroupId group,
            ProtocolOptions own,
            ReplicaId self,
            LogStore store,
            Guarantees guarantees) {
        NodeOptions options = node.options();
        Topology topology = options.topology();
        boolean isPatient =
                !guarantees.hasState() && !options.timeouts().jobPatience().isZero();
        // R32: a read must not confirm a job without every member
        ReplicaSetup setup = new ReplicaSetup(
                // No command follows in an election. Each heartbeat asks, so that a late answer still counts (R21).
                guarantees.isElection() ? 0 : options.timeouts().failure().toNanos(),
                true,
                guarantees.durability(),
                isPatient || guarantees.isElection()
                        ? SpareSetting.Wish.NEVER
                        : topology.copies().spare(),
                topology.copies().limit(),
                node.preferredMoves().unless(() -> node.runs().of(group).delays(Move.PREFERENCE, 0)),
                guarantees.isElection(),
                node.loop().detector());
        return new ReplicaProtocol(own, setup, self, store.recovered(), node.environment()::randomUuid);
    }

    /** Sets what gets the reports of this replica, and may keep entries in its log. Call it before the start. */
    public void extendWith(GroupExtension value) {
        extensions = value;
        logWrites.keepFrom(() -> Math.min(value.neededFrom(), site == null ? Long.MAX_VALUE : site.neededFrom()));
    }

    // ---- the parts

    @Override
    public LeaseOptions leases() {
        return options.leases();
    }

    public ReplicaDriver driver() {
        return driver;
    }

    public ReplicaCalls calls() {
        return calls;
    }

    public LevelRequests levelRequests() {
        return levelRequests;
    }

    public ReplicaRanks ranks() {
        return ranks;
    }

    public SnapshotExchange snapshots() {
        return snapshots;
    }

    public ConfigurationStoreClient storeClient() {
        return storeClient;
    }

    /** Returns the state machine if it is one of the library. */
    public @Nullable HostedStateMachine hosted() {
        return hosted;
    }

    public GroupApplier appliedState() {
        return applied;
    }

    public StatusBoard board() {
        return board;
    }

    /** Returns the part that notifies listeners of changes. */
    public StatusListeners news() {
        return news;
    }

    /** Returns the part that ends this replica. On the event loop, except where noted. */
    public ReplicaShutdown shutdown() {
        return shutdown;
    }

    /** Returns the link to the other site; null if there is none. */
    public @Nullable ReplicaSite site() {
        return site;
    }

    @Override
    public GroupExtension extensions() {
        return extensions;
    }

    @Override
    public LogStore store() {
        return store;
    }

    @Override
    public LogWrites logWrites() {
        return logWrites;
    }

    // ---- what the parts use of each other

    @Override
    public GroupId group() {
        return group;
    }

    @Override
    public ReplicaId self() {
        return self;
    }

    @Override
    public String label() {
        return label;
    }

    @Override
    public NodeContext node() {
        return node;
    }

    @Override
    @Nullable
    public UUID lineage() {
        return driver.lineage();
    }

    @Override
    public GroupStatus status() {
        return board.status(applied.appliedIndex());
    }

    @Override
    public Standing standing() {
        return board.standing();
    }

    @Override
    public SnapshotBoard snapshotBoard() {
        return board.snapshots();
    }

    @Override
    public boolean isStopping(NodeId peer) {
        return news.departures().isStopping(peer);
    }

    @Override
    public String situation() {
        return refusals.situation();
    }

    @Override
    public String awaited() {
        String restart = extensions.awaited();
        if (restart.isEmpty() && site != null && standing().followsOtherSite()) {
            return site.awaited();
        }
        String why = restart.isEmpty() ? board.awaited() : restart;
        return why.isEmpty() ? "" : why + board.dialled();
    }

    @Override
    public @Nullable StoreProblem storeProblem() {
        return refusals.storeProblem();
    }

    @Override
    public NotLeaderException notLeader(String message) {
        return refusals.notLeader(message);
    }

    /**
     * Returns the exception for callers if this node was removed from the group, see {@code Refusals.removal}. Any
     * thread.
     */
    public @Nullable HandoverException removal() {
        return refusals.removal();
    }

    @Override
    public void post(Event event) {
        node.loop().post(new Happened(this, event));
    }

    /** Posts an event without waking the event loop. The calling thread makes sure that it is processed soon. */
    @Override
    public void postQuietly(Event event) {
        node.loop().postQuietly(new Happened(this, event));
    }

    @Override
    public boolean send(NodeId to, Message message) {
        if (site != null && to.equals(NodeId.OTHER_SITE)) {
            return site.sentToLeader(message);
        }
        Envelope envelope = new Envelope(group, self, message);
        if (message instanceof Message.Append append) { // on the event loop
            Runnable copied = calls.requests().sending(append.entries());
            if (copied != null) {
                return node.transport().send(to, envelope, copied);
            }
        }
        return node.transport().send(to, envelope);
    }

    @Override
    public void reply(NodeId to, List<Message.Reply> answers) {
        calls.replies().send(to, answers);
    }

    @Override
    public long nextTag() {
        return calls.nextTag();
    }

    @Override
    public long nowNanos() {
        return node.loop().nowNanos();
    }

    @Override
    public void step(Event event) {
        driver.step(event);
    }

    @Override
    public void touch() {
        driver.touch();
    }

    // ---- the end

    /** Refuses all requests from now on, see {@code ReplicaShutdown.refuseAll}. Needs no memory. Any thread. */
    public void refuseAll(String reason) {
        board.lost(reason);
        shutdown.refuseAll();
    }

    /** Returns why requests are refused; null while they are accepted. */
    @Override
    @Nullable
    public HandoverException endReason() {
        return shutdown.reason;
    }

    @Override
    public HandoverException closed() {
        return new ReplicaClosedException(label + " was closed; join the group again, or use another node");
    }

    @Override
    public void flush() {
        driver.flush();
    }

    @Override
    public CompletableFuture<Void> endParts(HandoverException reason) {
        CompletableFuture<Void> noted = storeClient.commitNotes().note(driver.committed());
        calls.payloads().close();
        if (site != null) {
            site.end();
        }
        calls.end(reason);
        board.end(reason);
        storeClient.close();
        node.applier().run(() -> applied.stop(reason));
        if (hosted != null) {
            hosted.detach();
        }
        return noted;
    }
}
