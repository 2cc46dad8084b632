package dev.handover.replication.internal.replica;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.replication.internal.HostedStateMachine;
import dev.handover.replication.internal.context.GroupExtension.Intake;
import dev.handover.replication.internal.releases.CommandChecks;
import dev.handover.replication.internal.requests.Batching;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.requests.DiskRoom;
import dev.handover.replication.internal.requests.LeasedCopy;
import dev.handover.replication.internal.requests.ReplySender;
import dev.handover.replication.internal.requests.Requests;
import dev.handover.replication.internal.site.ReplicaSite;
import dev.handover.replication.internal.slowness.SlownessMonitor;
import dev.handover.replication.internal.state.GroupApplier;
import dev.handover.replication.internal.status.StatusBoard;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.internal.transfer.SnapshotExchange;
import dev.handover.replication.protocol.internal.Beats;
import dev.handover.replication.protocol.internal.Effect;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import dev.handover.replication.recovery.internal.CommittedPosition;
import dev.handover.replication.site.internal.SiteLink;
import dev.handover.replication.transport.Envelope;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of one group to its protocol core, and has the core's effects executed. On the event loop, except
 * where noted.
 *
 * <p>The event loop takes all waiting tasks from its mailbox at once. Their events are passed to the core one by one,
 * but all commands as one {@link Event.Propose} and all reads as one {@link Event.Read}. Then the effects are executed.
 */
public final class ReplicaDriver implements NodeLoop.Member, SlownessMonitor.Watched {
    /** Interval at which commands that an extension holds back are offered again. */
    private static final long HELD_NANOS = 5_000_000;

    /** An election that does not rest after this time has another reason than its start. */
    private static final long START_NANOS = 3_000_000_000L;

    private final ReplicaHost node;
    private final Replica replica;
    private final ReplicaStatus core;
    private final CoreSteps steps;
    private final EffectExecutor effects;
    private final RecordFlow records;
    private final StopSequence stopping;
    private final ReplicaShutdown shutdown;
    // Parts of the replica that most events need.
    private final ReplicaCalls calls;
    private final Requests requests;
    private final ReplySender replies;
    private final DiskRoom room;
    private final GroupApplier applied;
    private final SnapshotExchange snapshots;
    private final StatusBoard board;

    /** Nodes on which a caller waits for the node's own copy; null unless the state machine is the library's. */
    private final @Nullable List<NodeId> awaiting;

    /** Instead of those, nodes that have forwarded commands and should commit them directly (R33). */
    private final Set<NodeId> distant = new LinkedHashSet<>();

    private final boolean hasLeases;
    private final boolean hasPatience;
    private final @Nullable LeasedCopy leasedCopy;

    /** Whether commands wait for a later batch. */
    private boolean gathers;

    /** When this replica was created, and so before it has joined any leader. */
    private final long createdNanos;

    private boolean hasStarted;
    private volatile boolean hasRested;
    private boolean touched;
    /** Size of the appended commands whose commit the extensions have not been told, which only an effect does. */
    private long unreportedBytes;

    private volatile boolean ticked;
    private boolean toldOfRest;
    private long renewedPeriod;

    /** Creates the driver, after the other parts of the replica. */
    ReplicaDriver(ReplicaHost node, Replica replica, ReplicaStatus core, CoreSteps steps, StopSequence stopping) {
        this.node = node;
        this.replica = replica;
        this.core = core;
        this.steps = steps;
        this.stopping = stopping;
        createdNanos = node.environment().nanoTime();
        shutdown = replica.shutdown();
        awaiting = replica.hosted() != null ? new ArrayList<>() : null;
        hasLeases = replica.leases().periodNanos() > 0;
        hasPatience = !shutdown.leaderWork().lease().patience().isZero();
        calls = replica.calls();
        requests = calls.requests();
        replies = calls.replies();
        room = calls.room();
        applied = replica.appliedState();
        leasedCopy = requests.reads().newLeasedCopy(applied);
        snapshots = replica.snapshots();
        board = replica.board();
        records = new RecordFlow(replica, core, steps);
        effects = new EffectExecutor(
                replica,
                core,
                requests,
                applied,
                snapshots,
                replica.storeClient(),
                board,
                replica.news(),
                calls.leadershipTransfers(),
                calls.memberChanges(),
                shutdown);
    }

    /** Returns the history to which the log belongs; null while it is unknown. Any thread. */
    @Nullable
    UUID lineage() {
        return effects.lineage();
    }

    /** Returns null unless callers may read the state by a lease on their own threads. Any thread. */
    public @Nullable LeasedCopy leasedCopy() {
        return leasedCopy;
    }

    /** Returns the last entry that this leader has committed; null if it does not serve. */
    public @Nullable CommittedPosition committed() {
        return effects.committed();
    }

    /** Returns the last entry that may be acknowledged, if this replica has led until it ended; 0 otherwise. */
    public long servedIndexAtEnd() {
        return shutdown.ended ? core.servedIndex() : 0; // D5: only after the end
    }

    ReplicaStatus core() {
        return core;
    }

    public long commitIndex() {
        return core.commitIndex();
    }

    public long lastIndex() {
        return core.lastIndex();
    }

    /** See {@link ReplicaStatus#epochAt}. */
    public long epochAt(long index) {
        return core.epochAt(index);
    }

    /** Returns the index up to which entries are no longer used, see {@link ReplicaStatus#settledIndex()}. */
    public long settledIndex() {
        return core.settledIndex();
    }

    @Override
    public SlownessMonitor.Group watched() {
        return replica.ranks();
    }

    private long nowNanos() {
        return node.loop().nowNanos();
    }

    /** Returns whether the start still takes processor time, because the group has not come to rest. Any thread. */
    public boolean isStarting() {
        boolean willRest = hasPatience && node.environment().nanoTime() - createdNanos < START_NANOS;
        return replica.endReason() == null && (board.standing().role() == Role.RECOVERING || willRest && !hasRested);
    }

    /** Returns whether the group rests (R21). Any thread. */
    public boolean isResting() {
        return hasRested && !ticked;
    }

    public boolean hasStarted() {
        return hasStarted;
    }

    public void start(List<NodeId> connected) {
        hasStarted = true;
        applied.restores().add(() -> applied.loader().start(replica.store().recovered()));
        node.loop().readClock();
        steps.step(new Event.Tick(nowNanos(), steps.timeMillis()));
        for (NodeId peer : connected) {
            step(new Event.PeerConnected(peer));
        }
        calls.checks().start();
        step(new Event.Start());
        replica.storeClient().watch();
    }

    public void received(Envelope envelope) {
        Message message = envelope.message();
        NodeId from = envelope.from().node();
        ReplicaSite site = replica.site();
        if (site != null && !site.passes(from, message)) {
            return;
        }
        HostedStateMachine hosted = replica.hosted();
        if (hosted != null && exchangesTime(hosted, from, message)) {
            return;
        }
        if (message instanceof Message.OfCore forCore) {
            if (isRestingJob()
                    && (message instanceof Message.LeaseRequest || message instanceof Message.LeaseGranted)) {
                stepAtRest(new Event.Received(envelope.from(), forCore));
                return;
            } else if (message instanceof Message.Readiness readiness
                    && readiness.state() == Message.ReadinessState.STOPPING) {
                stops(from);
            } else if (message instanceof Message.Ack && !core.role().leads()) {
                requests.commitsDirectly();
            }
            if (message instanceof Message.LeaseRequest
                    || hasLeases
                            && (message instanceof Message.ReadIndexRequest
                                    || message instanceof Message.LeaseWanted)) {
                updateLeaseClock();
            }
            step(new Event.Received(envelope.from(), forCore));
        } else if (message instanceof Message.SnapshotChunk chunk && CommandChecks.isIn(chunk)) {
            checkReceived(from, chunk);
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
                if (awaiting != null && message instanceof Message.Forward) {
                    (leasedCopy != null && requests.batching().isFar() ? distant : awaiting).add(from);
                }
            } catch (RuntimeException | Error e) {
                shutdown.defect(e);
            }
            touch();
        }
    }

    private void checkReceived(NodeId from, Message.SnapshotChunk chunk) {
        guarded(() -> calls.checks().received(from, chunk));
    }

    /** Sends the log's time to a replica that joins, or takes it from a leader. Returns true if it was taken. */
    private boolean exchangesTime(HostedStateMachine hosted, NodeId from, Message message) {
        if (message instanceof Message.Join && core.role().leads() && !shutdown.ended) {
            replica.send(from, LeaderTime.message(Math.max(steps.timeMillis(), core.lastTimestamp())));
        }
        OptionalLong time = LeaderTime.in(message);
        if (time.isPresent()) {
            hosted.leaderTime(time.getAsLong(), node.environment().nanoTime() - createdNanos);
        }
        return time.isPresent();
    }

    /** R16: a lease is counted from a time after its message has arrived, also if the process has just paused. */
    private void updateLeaseClock() {
        try {
            if (!shutdown.ended) {
                steps.passPresentTime();
                steps.takeApplied();
                steps.step(new Event.ClockTrusted(requests.reads().trustsClock()));
            }
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
    }

    /** Has this leader send that node at once what it holds back. On the applier, which then helps the loop. */
    public void awaitedOn(NodeId other) {
        List<NodeId> nodes = awaiting;
        if (nodes != null && board.standing().role().leads()) {
            node.loop().postQuietly(new Worker.RunnableTask(() -> {
                nodes.add(other);
                touch();
            }));
        }
    }

    /** Requests the feature level of shared state. Returns whether this node holds the level. */
    boolean requestLevel() {
        if (!shutdown.ended) {
            guarded(steps::requestLevel);
            touch();
        }
        return core.holdsFeatureLevel();
    }

    /** Runs after all other effects, so that the members get the entries first. */
    private void serveAwaiting(List<NodeId> nodes) {
        if (!distant.isEmpty() && !gathers && !shutdown.ended) {
            steps.step(new Event.AcknowledgeTo(List.copyOf(distant)));
            distant.clear();
            effects.execute(steps.takeEffects());
        }
        for (int i = 0; i < nodes.size() && !shutdown.ended; i++) {
            steps.step(new Event.AwaitedOn(nodes.get(i)));
            if (steps.hasEffects()) {
                effects.execute(steps.takeEffects());
            }
        }
        if (!gathers) { // otherwise, their commands are not in the log yet
            nodes.clear();
        }
    }

    /** Notes that a node, which may be this one, stops in order. */
    void stops(NodeId peer) {
        if (!replica.news().departures().isStopping(peer)) {
            boolean voter = node.configurationStore()
                    .voterStatus()
                    .filter(status -> status.voters().contains(peer))
                    .isPresent();
            replica.news().stops(peer, voter);
        }
    }

    /** Forgets the nodes that have been gone for long enough. */
    public void forgetGoneNodes() {
        guarded(replica.news()::forgetGoneNodes);
    }

    @Override
    public void nodesChanged() {
        replica.ranks().updateRanks();
        reportOlderNodes();
        board.checkForLostCopies();
        calls.checks().nodesChanged();
    }

    void reportOlderNodes() {
        steps.step(new Event.AnnouncedLevel(replica.levelRequests().announcedLevel()));
    }

    @Override
    public void connected(NodeId peer) {
        replica.news().departures().connected(peer);
        calls.checks().connected(peer);
        step(new Event.PeerConnected(peer));
        requests.situationChanged();
        replica.publish(new HaEvent.PeerConnection(node.environment().now(), node.self(), replica.group(), peer, null));
    }

    @Override
    public void admitted(NodeId peer) {
        try {
            requests.commands().sendAgainTo(peer); // until now, either side may have dropped messages of the other
            calls.checks().responder().greet(peer);
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
        touch();
    }

    @Override
    public void disconnected(NodeId peer, String reason) {
        step(new Event.PeerDisconnected(peer));
        try {
            requests.commands().sendAgainTo(peer);
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
        replies.disconnected(peer);
        snapshots.disconnected(peer);
        replica.publish(
                new HaEvent.PeerConnection(node.environment().now(), node.self(), replica.group(), peer, reason));
    }

    /** Passes the applied index to the core, and then the event. */
    @Override
    public void step(Event event) {
        if (isRestingJob() && event instanceof Event.StoreConfirmed read && read.periodNanos() > 0) {
            stepAtRest(event);
        } else if (isRestingJob() && event instanceof Event.Unvouched) {
            stepAtRest(event);
            if (!core.rests()) {
                touch();
            }
        } else if (!shutdown.ended && !records.takes(event)) {
            if (event instanceof Event.AnnounceStop
                    || event instanceof Event.PrepareStop
                    || event instanceof Event.Stop) {
                stops(node.self());
            }
            take(event);
            if (event instanceof Event.Inherited) {
                // O3: a restart may continue before the flush, and must see that records can follow the archive's end.
                board.indexes(core.lastIndex(), board.commitIndex());
            }
            touch();
        }
    }

    private boolean isRestingJob() {
        return hasPatience && isResting() && !touched && !hasLeases && !shutdown.ended;
    }

    /**
     * Passes an event to the core without a tick and a flush, which would be most of the cost of idle jobs. The
     * leader still gets both for its next request of pledges.
     */
    private void stepAtRest(Event event) {
        try {
            steps.passTimeAtRest();
            steps.step(event);
            if (!steps.onlySends()) {
                touch();
                return;
            }
            if (core.role().leads()) {
                updateJob();
            }
            if (steps.hasEffects()) {
                effects.execute(steps.takeEffects());
            }
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
    }

    /** Notes that the applier has answered these callers, and passes the applied index to the core. */
    void applied(GroupApplier.Answers answers) {
        try {
            requests.answered(answers);
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
        if (!shutdown.ended) {
            try {
                steps.takeApplied();
            } catch (RuntimeException | Error e) {
                shutdown.defect(e);
            }
            touch();
        }
    }

    private void take(Event event) {
        try {
            steps.take(event);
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

    @Override
    public void keepInMemory(long bytes) {
        guarded(() -> steps.step(new Event.MemoryLimit(bytes)));
    }

    @Override
    public void tick() {
        boolean busy = core.role().leads() || !isQuiet() || core.awaitsEndOfJob();
        if (!shutdown.ended) {
            room.checkFreeSpace(core.role().leads());
            take(steps.tickNow());
            if (leasedCopy != null && leasedCopy.takeUse()) {
                steps.step(new Event.LeaseUsed());
            }
        }
        if (busy || steps.hasEffects()) {
            touch();
        }
        guarded(() -> {
            ReplicaSite site = replica.site();
            if (site != null && !shutdown.ended) {
                site.tick();
                requests.commands().refuseUnsent();
                touch();
            }
            calls.tick(nowNanos());
            if (board.followers(core, nowNanos(), node.options().protocol().heartbeatNanos())) {
                replica.news().notifyListeners();
            }
            applied.localReads().tick();
            applied.comparison().tick(nowNanos(), applied.appliedIndex());
        });
        replies.tick();
    }

    @Override
    public boolean renewsAtRest() {
        return (hasPatience || hasLeases) && core.role().leads() && !shutdown.ended;
    }

    /** R32: a tenth of the patience is often enough, because four fifths of each pledge can be used. */
    @Override
    public boolean isRenewalDue(long nowNanos) {
        // All elections renew in the same turn, so that they share packets.
        long period = Math.floorDiv(
                nowNanos, Math.max(1, shutdown.leaderWork().lease().patience().toNanos() / 10));
        boolean isDue = hasLeases || period != renewedPeriod;
        renewedPeriod = period;
        return isDue;
    }

    @Override
    public boolean isTicked() {
        return ticked;
    }

    @Override
    public void ticked(boolean value) {
        if (!value) {
            hasRested = true;
        }
        ticked = value;
    }

    @Override
    public boolean rests() {
        return shutdown.ended && replies.isEmpty()
                || core.rests()
                        && isQuiet()
                        && !applied.localReads().hasWaiters()
                        && replies.isEmpty()
                        && applied.comparison().isSettled(applied.appliedIndex());
    }

    /** Returns whether no caller on this node waits for the event loop. */
    private boolean isQuiet() {
        return replica.site() == null // the link needs ticks
                && records.isQuiet()
                && calls.isEmpty()
                && board.isEmpty()
                && !stopping.isUnderWay();
    }

    @Override
    public void reportRest(Beats beats) {
        List<NodeId> with = shutdown.ended ? List.of() : core.restsWith();
        NodeId under = shutdown.ended ? null : core.restsUnder();
        boolean any = !with.isEmpty() || under != null;
        if (any || toldOfRest) {
            toldOfRest = any;
            beats.rests(replica.group(), core.epoch(), with, under, nowNanos());
        }
    }

    @Override
    public void flush() {
        touched = false;
        try {
            board.check(nowNanos());
            do {
                propose();

                steps.announceCommit();
                if (steps.hasEffects()) {
                    if (stopping.hasTakenOver()) {
                        shutdown.leaderWork().onlyHandOver();
                    }
                    execute(steps.takeEffects());
                }
                unreportedBytes = core.uncommittedBytes();
                requests.proposed();
                askForReads(); // those that have waited for the answer to the previous ones
            } while (steps.hasEffects());
            if (hasPatience) {
                updateJob();
            }
            if (awaiting != null) {
                serveAwaiting(awaiting);
            }
            if (!shutdown.ended) {
                requests.settled(settledIndex());
                records.flushed(effects);
            }
            if (leasedCopy != null) {
                leasedCopy.publish(shutdown.ended ? null : core.lease());
            }
            board.indexes(core.lastIndex(), core.commitIndex());
            if (!ticked) {
                board.followersAtRest(core);
            }
            stopping.advance();
        } catch (RuntimeException | Error e) {
            shutdown.defect(e);
        }
        calls.flush();
    }

    /** R32: looks at the job after the status is visible, so that a job which begins later sees that status. */
    private void updateJob() {
        LeaderWork work = shutdown.leaderWork();
        work.lease().publish(core.jobUntilNanos());
        if (!shutdown.ended && core.awaitsEndOfJob() && !work.isAtWork()) {
            steps.step(new Event.JobEnded());
            execute(steps.takeEffects());
        }
    }

    private void execute(List<Effect> requested) {
        if (leasedCopy != null) {
            leasedCopy.note(requested);
        }
        if (hasPatience) { // before a mark lets a successor rely on the short lease (L2)
            shutdown.leaderWork().lease().shorten(core.jobUntilNanos());
        }
        effects.execute(requested);
        long completed = effects.takeCompletedWrite();
        if (completed != 0 && !shutdown.ended) {
            steps.step(new Event.Persisted(completed));
        }
    }

    private void propose() {
        ReplicaSite site = replica.site();
        SiteLink.Gate gate = site == null ? SiteLink.Gate.OPEN : site.gate();
        if (shutdown.ended || gate == SiteLink.Gate.SEALED) {
            return;
        }
        // D6: no commands while the archive is too far behind
        Intake intake = core.role().leads() ? replica.extensions().intake(nowNanos()) : Intake.OPEN;
        long roomBytes = core.role().leads() && intake == Intake.OPEN
                ? replica.extensions().roomBytes() - unreportedBytes
                : Long.MAX_VALUE;
        boolean isHeld = intake == Intake.HELD || roomBytes <= 0;
        if (isHeld) {
            requests.refuseOverdue(nowNanos());
            node.loop().touchAt(this, nowNanos() + HELD_NANOS);
        }
        boolean batches = core.role().leads() && (replica.logWrites().isInRound() || waitsForMore());
        gathers = isHeld || batches || core.asksToWait(); // R24: the leader slows down for a replica that catches up
        if (!gathers && core.role() != Role.FAULTED) {
            // Commands that wait after a fault were never sent, and fail with that information.
            boolean drains = gate == SiteLink.Gate.DRAINING;
            requests.propose(
                    nowNanos(), core.role().leads(), drains, intake == Intake.CLOSED, roomBytes, room, records);
        }
        if (!batches) {
            records.proposeAlone();
        }
        askForReads();
    }

    private boolean waitsForMore() {
        Batching batching = requests.batching();
        Configuration known = board.standing().configuration();
        boolean syncs =
                known == null || replica.guarantees().syncs(known.inSync().size());
        boolean waits = batching.waits(nowNanos(), core.commitIndex(), syncs)
                && !(core.writesTwoBatches() && batching.hasFewCallers(core.commitIndex()));
        if (waits && batching.waitsForCallers()) {
            node.loop().touchAt(this, batching.untilNanos());
        }
        return waits;
    }

    private void askForReads() {
        ReplicaSite site = replica.site();
        if (!shutdown.ended && (site == null || site.gate() != SiteLink.Gate.SEALED)) {
            for (Event ask : requests.reads().flush(nowNanos())) {
                steps.ask(ask);
            }
        }
    }

    @Override
    public boolean send(NodeId to, Message message) {
        return replica.send(to, message);
    }

    @Override
    public void end(String why) {
        shutdown.stopNow(why);
    }
}
