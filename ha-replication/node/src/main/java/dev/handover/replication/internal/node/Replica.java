package dev.handover.replication.internal.node;

import dev.handover.GroupId;
import dev.handover.HandoverException;
import dev.handover.NodeId;
import dev.handover.NotLeaderException;
import dev.handover.ReplicaClosedException;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.archive.NewestEntries;
import dev.handover.event.HaEvent;
import dev.handover.logging.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.StateMachine;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.calls.Admission;
import dev.handover.replication.internal.calls.Completions;
import dev.handover.replication.internal.calls.MarkedAnswer;
import dev.handover.replication.internal.calls.PayloadPool;
import dev.handover.replication.internal.calls.Submission;
import dev.handover.replication.internal.context.SnapshotBoard;
import dev.handover.replication.internal.disk.LogWrites;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.replica.ArchivedReplica;
import dev.handover.replication.internal.replica.EffectExecutor;
import dev.handover.replication.internal.replica.ReplicaShutdown;
import dev.handover.replication.internal.replica.StopSequence;
import dev.handover.replication.internal.requests.Commands;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.requests.DiskRoom;
import dev.handover.replication.internal.requests.MemberChanges;
import dev.handover.replication.internal.requests.Reads;
import dev.handover.replication.internal.requests.Refusals;
import dev.handover.replication.internal.requests.ReplySender;
import dev.handover.replication.internal.requests.Requests;
import dev.handover.replication.internal.requests.Transfers;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.site.ReplicaSiteHost;
import dev.handover.replication.internal.slowness.SlownessMonitor;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.status.StatusBoard;
import dev.handover.replication.internal.status.StatusListeners;
import dev.handover.replication.internal.store.ConfigurationStoreClient;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Task;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.internal.transfer.SnapshotExchange;
import dev.handover.replication.internal.transfer.SnapshotTransfer;
import dev.handover.replication.internal.values.SpareSupport;
import dev.handover.replication.internal.values.Standing;
import dev.handover.replication.internal.values.StoreProblem;
import dev.handover.replication.protocol.Beats;
import dev.handover.replication.protocol.Event;
import dev.handover.replication.protocol.LogEntry;
import dev.handover.replication.protocol.Message;
import dev.handover.replication.protocol.ReplicaProtocol;
import dev.handover.replication.recovery.CommittedPosition;
import dev.handover.replication.recovery.SkippedEntries;
import dev.handover.replication.site.SiteLink;
import dev.handover.replication.storage.LogStore;
import dev.handover.replication.transport.Envelope;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One group on one node. It creates the parts, passes events to the protocol core, and has the core's effects executed.
 * On the event loop, except where noted.
 *
 * <p>The event loop takes all waiting tasks from its mailbox at once. Their events are passed to the core one by one,
 * but all commands as one {@link Event.Propose} and all reads as one {@link Event.Read}. Then the effects are executed.
 */
public final class Replica
        implements NodeLoop.Member,
                LogWrites.Owner,
                GroupApplier.Owner,
                Commands.Owner,
                ConfigurationStoreClient.Owner,
                StopSequence.Owner,
                SlownessMonitor.Group,
                ReplicaSiteHost.Owner,
                ReplicaShutdown.Owner {
    private static final Logger LOG = Loggers.of(Replica.class);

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

    private final NodeRuntime node;
    private final GroupId group;
    private final ReplicaId self;
    private final String label;
    private final LogStore store;
    private final ReplicaProtocol core;
    private final @Nullable HostedStateMachine hosted;
    private final CoreSteps steps;
    private final EffectExecutor effects;
    private final ConfigurationStoreClient storeClient;
    private final LogWrites logWrites;
    private final GroupApplier applied;
    private final SnapshotExchange snapshots;
    private final StatusBoard board;
    private final StatusListeners news;

    private final Admission admission;
    private final Completions completions = new Completions();
    private final Requests requests;
    private final ReplySender replies;
    private final DiskRoom room;
    private final Refusals refusals;
    private final PayloadPool payloads = new PayloadPool();
    private final NewestEntries forArchive = new NewestEntries();
    private final Transfers leadershipTransfers;
    private final MemberChanges memberChanges;
    private final StopSequence stopping;
    private final ReplicaShutdown shutdown;
    private final @Nullable ReplicaSite site;

    /**
     * Last tag of a command between nodes. It begins at a random number, so that an answer to an earlier process of
     * this node does not match a present command.
     */
    private long lastTag;

    private boolean touched;
    private boolean ticked;
    private boolean toldOfRest;

    private volatile Set<NodeId> favoured = Set.of();

    Replica(NodeRuntime node, GroupId group, LogStore store, StateMachine stateMachine) {
        this.node = node;
        this.group = group;
        this.store = store;
        lastTag = node.environment().randomUuid().getMostSignificantBits() >>> 3 | MarkedAnswer.UNDERSTOOD;
        self = new ReplicaId(node.self(), store.logId());
        label = "[" + group + " " + node.self() + "]";
        core = new ReplicaProtocol(node.options().protocol(), self, store.recovered(), node.environment()::randomUuid);
        core.mayRestAfter(node.options().failureTimeout().toNanos());
        core.movesAmong(node.preferredMoves());
        core.watchesApplier();
        core.spare().set(SpareSupport.wish(node.options().spare(), node.configurationStore(), node.transport()));
        core.spare().hold(SpareSupport.anyOlder(node.members()));
        hosted = stateMachine.unwrap() instanceof HostedStateMachine own ? own : null;
        steps = new CoreSteps(core, node, hosted);
        storeClient = new ConfigurationStoreClient(this, node.configurationStore());
        logWrites = new LogWrites(this, store);
        applied = new GroupApplier(this, stateMachine);
        snapshots = new SnapshotExchange(this, core);
        board = new StatusBoard(
                this, completions, (needsState, deadlineNanos) -> reads().ask(needsState, deadlineNanos));
        news = new StatusListeners(this, board);
        store.snapshots().list().stream().findFirst().ifPresent(board.snapshots()::found);
        admission = new Admission(node.options().maxPending(), node.options().maxPendingBytes());
        replies = new ReplySender(this, node.maxMessageBytes());
        room = new DiskRoom(this, steps::step);
        refusals = new Refusals(this, storeClient);
        requests = new Requests(this, applied, forArchive);
        leadershipTransfers = new Transfers(this, node.options(), completions);
        memberChanges = new MemberChanges(this, node.options(), completions);
        stopping = new StopSequence(this, node.options());
        shutdown = new ReplicaShutdown(this, news, stopping);
        effects = new EffectExecutor(
                this,
                core,
                requests,
                applied,
                snapshots,
                storeClient,
                board,
                news,
                leadershipTransfers,
                memberChanges,
                shutdown);
        SitePeers others = node.sitePeers();
        site = others == null
                ? null
                : ReplicaSite.of(this, core, others, node.configurationStore(), node.maxMessageBytes());
    }

    // ---- any thread

    /** Returns the nodes that should lead before all others, regardless of their ranks. Any thread. */
    Set<NodeId> favoured() {
        return favoured;
    }

    void favour(Set<NodeId> nodes) {
        favoured = Set.copyOf(nodes);
    }

    @Override
    public GroupId group() {
        return group;
    }

    @Override
    public ReplicaId self() {
        return self;
    }

    /** Returns the prefix of each log line and message about this replica. */
    @Override
    public String label() {
        return label;
    }

    @Override
    @Nullable
    public UUID lineage() {
        return effects.lineage();
    }

    @Override
    public Admission admission() {
        return admission;
    }

    /** Returns the state machine if it is one of the library. */
    public @Nullable HostedStateMachine hosted() {
        return hosted;
    }

    public PayloadPool payloads() {
        return payloads;
    }

    /** Returns the newest entries, for the archive. Any thread. */
    NewestEntries forArchive() {
        return forArchive;
    }

    public StatusBoard board() {
        return board;
    }

    /** Returns the part that notifies listeners of changes. Any thread. */
    public StatusListeners news() {
        return news;
    }

    @Override
    public NodeRuntime node() {
        return node;
    }

    /** Refuses all requests from now on, see {@code ReplicaShutdown.refuseAll}. Needs no memory. Any thread. */
    void refuseAll(String reason) {
        board.lost(reason);
        shutdown.refuseAll();
    }

    /** Returns the part that ends this replica. On the event loop, except where noted. */
    public ReplicaShutdown shutdown() {
        return shutdown;
    }

    /** Returns why requests are refused; null while they are accepted. */
    @Override
    @Nullable
    public HandoverException endReason() {
        return shutdown.reason;
    }

    /**
     * Returns the exception for callers if this node was removed from the group, see {@code Refusals.removal}. Any
     * thread.
     */
    public @Nullable HandoverException removal() {
        return refusals.removal();
    }

    ConfigurationStoreClient storeClient() {
        return storeClient;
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
    public void skip(SkippedEntries entries) {
        applied.skip(entries);
        if (site != null) {
            site.skips(entries.list());
        }
    }

    @Override
    public void storeRolledBack(boolean back) {
        node.storeWatch().rolledBack(group, back);
    }

    @Override
    public void isOnlyNode() {
        board.redundancy().isOnlyNode();
    }

    public GroupApplier appliedState() {
        return applied;
    }

    SnapshotTransfer snapshotTransfer() {
        return snapshots.transfer();
    }

    @Override
    public String situation() {
        return refusals.situation();
    }

    @Override
    public String awaited() {
        return site != null && standing().followsOtherSite() ? site.awaited() : board.awaited();
    }

    @Override
    public @Nullable StoreProblem storeProblem() {
        return refusals.storeProblem();
    }

    @Override
    public NotLeaderException notLeader(String message) {
        return refusals.notLeader(message);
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
            Runnable copied = requests.sending(append.entries());
            if (copied != null) {
                return node.transport().send(to, envelope, copied);
            }
        }
        return node.transport().send(to, envelope);
    }

    @Override
    public void reply(NodeId to, List<Message.Reply> answers) {
        replies.send(to, answers);
    }

    /**
     * Notes that the applier has applied everything up to the index, with this many bytes since the last call, and has
     * answered these callers on the node where their command was applied. If no caller waits for it, the core is
     * notified with the next event, which may be a tick.
     */
    @Override
    public void applied(long index, long bytes, GroupApplier.Answers answers) {
        if (!steps.applied(index, bytes, !answers.isEmpty())) {
            return;
        }
        node.loop()
                .postQuietly(new Worker.RunnableTask(
                        () -> { // the applier helps the event loop when it has nothing more to apply
                            guarded(() -> requests.answered(answers));
                            stepApplied();
                        }));
    }

    /** Notes that the applier begins with this entry. */
    @Override
    public void appliesNow(long index) {
        steps.appliesNow(index);
    }

    @Override
    public void applicationFailed(String reason, Throwable cause) {
        LOG.warn("{} {}", label, reason, cause);
        post(new Event.ApplicationFailed(reason));
    }

    // ---- the event loop

    @Override
    public long nextTag() {
        return ++lastTag;
    }

    @Override
    public long nowNanos() {
        return node.loop().nowNanos();
    }

    public Commands commands() {
        return requests.commands();
    }

    public Reads reads() {
        return requests.reads();
    }

    @Override
    public Transfers leadershipTransfers() {
        return leadershipTransfers;
    }

    @Override
    public boolean leads() {
        return core.role().leads();
    }

    /** Returns whether the leadership is being transferred because of a stop, or may still have to be. */
    @Override
    public boolean isHandingOver() {
        return core.isHandingOver();
    }

    @Override
    public long commitIndex() {
        return board.commitIndex();
    }

    @Override
    public @Nullable CommittedPosition committed() {
        return effects.committed();
    }

    public MemberChanges memberChanges() {
        return memberChanges;
    }

    @Override
    public Completions completions() {
        return completions;
    }

    void start(List<NodeId> connected) {
        node.applier().run(() -> applied.start(store.recovered()));
        node.loop().readClock();
        steps.step(new Event.Tick(nowNanos(), steps.timeMillis()));
        for (NodeId peer : connected) {
            step(new Event.PeerConnected(peer));
        }
        step(new Event.Start());
        storeClient.watch();
    }

    @Override
    public void arrived(Submission submission) {
        requests.arrived(submission);
        touch();
    }

    /** Has the log note that messages of the outbox were delivered, if this replica leads. Any thread. */
    public void delivered(long upTo) {
        node.loop().run(() -> {
            requests.delivered(upTo);
            touch();
        });
    }

    @Override
    public void prove(Runnable ended) {
        requests.reads().prove(ended);
    }

    /** Has the event loop continue its ticks, because a read waits on the applier (R21). Any thread. */
    @Override
    public void watchTime() {
        node.loop().run(this::touch);
    }

    void received(Envelope envelope) {
        Message message = envelope.message();
        NodeId from = envelope.from().node();
        if (site != null && !site.passes(from, message)) {
            return;
        }
        if (message instanceof Message.OfCore forCore) {
            step(new Event.Received(envelope.from(), forCore));
        } else if (message instanceof Message.SnapshotChunk chunk) {
            snapshots.received(envelope.from(), chunk);
        } else if (message instanceof Message.SnapshotAck ack) {
            snapshots.answered(envelope.from(), ack);
        } else if (message instanceof Message.SnapshotOffer offer) {
            if (!shutdown.ended) {
                snapshots.offered(envelope.from(), offer);
            }
        } else {
            try { // no lambda, because a new leader runs this for the first time
                requests.received(from, message, core.role().leads());
            } catch (RuntimeException | Error e) {
                shutdown.defect(e);
            }
            touch();
        }
    }

    @Override
    public void nodesChanged() {
        node.peers().tellRanks(this);
        core.spare().hold(SpareSupport.anyOlder(node.members()));
        board.lookForLostCopies();
    }

    @Override
    public void connected(NodeId peer) {
        step(new Event.PeerConnected(peer));
        requests.situationChanged();
        publish(new HaEvent.PeerConnection(node.environment().now(), self.node(), group, peer, null));
    }

    @Override
    public void disconnected(NodeId peer, String reason) {
        step(new Event.PeerDisconnected(peer));
        try {
            requests.commands().disconnected(peer);
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
        replies.disconnected(peer);
        snapshots.disconnected(peer);
        publish(new HaEvent.PeerConnection(node.environment().now(), self.node(), group, peer, reason));
    }

    /** Passes the applied index to the core, and then the event. */
    @Override
    public void step(Event event) {
        if (!shutdown.ended) {
            take(event);
            touch();
        }
    }

    /** Passes the applied index to the core. */
    private void stepApplied() {
        if (!shutdown.ended) {
            try {
                steps.takeApplied(!touched);
            } catch (RuntimeException | Error e) {
                shutdown.defect(e);
            }
            touch();
        }
    }

    private void take(Event event) {
        try {
            steps.take(event, !touched);
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
    }

    private void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
    }

    @Override
    public void touch() {
        if (!touched) {
            touched = true;
            node.loop().touched(this);
        }
    }

    /** Limits the bytes of entries that are kept in memory. */
    @Override
    public void keepInMemory(long bytes) {
        guarded(() -> core.keepInMemory(bytes));
    }

    /** Returns the index up to which entries are no longer used, see {@link ReplicaProtocol#settledIndex()}. */
    public long settledIndex() {
        return core.settledIndex();
    }

    @Override
    public void tick() {
        boolean busy = core.role().leads() || !isQuiet();
        if (!shutdown.ended) {
            room.look(core.role().leads());
            take(steps.tickNow());
        }
        if (busy || steps.hasEffects()) {
            touch();
        }
        guarded(() -> {
            if (site != null && !shutdown.ended) {
                site.tick();
                commands().refuseUnsent();
                touch();
            }
            requests.tick(nowNanos());
            leadershipTransfers.tick();
            if (board.followers(core, nowNanos(), node.options().protocol().heartbeatNanos())) {
                news.tellListeners();
            }
            applied.localReads().tick();
            applied.comparison()
                    .tick(nowNanos(), steps.appliedIndex(), core.role().leads());
        });
        replies.tick();
    }

    /** Returns whether this replica gets ticks. Used by the event loop. */
    @Override
    public boolean isTicked() {
        return ticked;
    }

    @Override
    public void ticked(boolean value) {
        ticked = value;
    }

    /** Returns whether the group is idle and needs no ticks until something happens (R21). */
    @Override
    public boolean rests() {
        return shutdown.ended && replies.isEmpty()
                || core.rests() && isQuiet() && !applied.localReads().anybodyWaits() && replies.isEmpty();
    }

    /** Returns whether no caller on this node waits for the event loop. */
    private boolean isQuiet() {
        return site == null // the link needs ticks
                && requests.isEmpty()
                && leadershipTransfers.isEmpty()
                && board.isEmpty()
                && !stopping.isUnderWay();
    }

    /** Tells the node's heartbeats which heartbeats of this group they replace while it is idle. */
    @Override
    public void tell(Beats beats) {
        List<NodeId> with = shutdown.ended ? List.of() : core.restsWith();
        NodeId under = shutdown.ended ? null : core.restsUnder();
        boolean any = !with.isEmpty() || under != null;
        if (any || toldOfRest) {
            toldOfRest = any;
            beats.rests(group, core.epoch(), with, under, nowNanos());
        }
    }

    /** Proposes waiting commands, requests reads, and executes effects. Called after all waiting tasks were run. */
    @Override
    public void flush() {
        touched = false;
        try {
            board.check(nowNanos());
            do {
                propose();
                steps.announceCommit();
                if (steps.hasEffects()) {
                    effects.execute(steps.takeEffects());
                }
                requests.proposed();
            } while (steps.hasEffects());
            if (!shutdown.ended) {
                requests.settled(settledIndex());
            }
            board.indexes(core.lastIndex(), core.commitIndex());
            stopping.advance();
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
        requests.flush();
        completions.flush(node.applier());
    }

    private void propose() {
        SiteLink.Gate gate = site == null ? SiteLink.Gate.OPEN : site.gate();
        if (shutdown.ended || gate == SiteLink.Gate.SEALED) {
            return;
        }
        boolean gathers = logWrites.isInRound() && core.role().leads() || core.asksToWait(); // R24
        if (!gathers && core.role() != Role.FAULTED) {
            // Commands that wait after a fault were never sent, and fail with that information.
            requests.propose(nowNanos(), core.role().leads(), gate == SiteLink.Gate.DRAINING, room, steps);
        }
        for (Event ask : requests.reads().flush(nowNanos())) {
            steps.ask(ask);
        }
    }

    /** Returns why this leader accepts no commands, if its disk is nearly full; empty otherwise. */
    @Override
    public String lacksRoom() {
        return core.role().leads() ? room.problem() : "";
    }

    @Override
    public boolean hasRoom() {
        return room.hadRoom();
    }

    @Override
    public Map<NodeId, Integer> loweredRanks() {
        return node.peers().ranks(this, null);
    }

    @Override
    public void tellRanks() {
        node.peers().tellRanks(this);
    }

    // ---- the other site

    /** Returns the link to the other site; null if there is none. Any thread. */
    public @Nullable ReplicaSite site() {
        return site;
    }

    @Override
    public @Nullable HandoverException siteRefusal() {
        return site == null ? null : site.refusal();
    }

    @Override
    public @Nullable HandoverException siteRefusal(Message.Reply reply) {
        return site == null ? null : site.refusal(reply);
    }

    @Override
    public void fromOtherSite(Message message) {
        received(
                new Envelope(group, Objects.requireNonNull(core.configuration()).leader(), message));
    }

    @Override
    public void release(NodeId from, Message.Forward forward) {
        requests.received(from, forward, core.role().leads());
    }

    @Override
    public long appliedIndex() {
        return steps.appliedIndex();
    }

    @Override
    public CompletableFuture<?> confirm() {
        touch();
        return reads().ask(false, nowNanos() + node.options().commandTimeout().toNanos()).future;
    }

    @Override
    public List<LogEntry> readCommitted(long fromIndex, int maxBytes) throws IOException {
        return new ArchivedReplica(this, forArchive, this::commitIndex, board::lastIndex).read(fromIndex, maxBytes);
    }

    // ---- the end

    @Override
    public HandoverException closed() {
        return new ReplicaClosedException(label + " was closed; join the group again, or use another node");
    }

    @Override
    public void end(String why) {
        shutdown.stopNow(why);
    }

    @Override
    public CompletableFuture<Void> endParts(HandoverException reason) {
        CompletableFuture<Void> noted = storeClient.commitNotes().note(committed());
        payloads.close();
        if (site != null) {
            site.end();
        }
        requests.end(reason);
        leadershipTransfers.end(reason);
        memberChanges.end(reason);
        board.end(reason);
        storeClient.close();
        node.applier().run(() -> applied.stop(reason));
        if (hosted != null) {
            hosted.detach();
        }
        return noted;
    }

    @Override
    public LogStore store() {
        return store;
    }

    @Override
    public LogWrites logWrites() {
        return logWrites;
    }
}
