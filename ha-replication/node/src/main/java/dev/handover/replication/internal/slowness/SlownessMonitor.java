package dev.handover.replication.internal.slowness;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import dev.handover.event.HaEvent;
import dev.handover.internal.Environment;
import dev.handover.logging.internal.Loggers;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.NodeScore;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.disk.SyncTimes;
import dev.handover.replication.internal.requests.Transfers;
import dev.handover.replication.internal.slowness.SlownessJudge.Finding;
import dev.handover.replication.internal.threads.NodeLoop;
import dev.handover.replication.internal.threads.Worker;
import dev.handover.replication.protocol.internal.Message;
import dev.handover.replication.transport.Envelope;
import dev.handover.replication.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Lets a slow node give its leaderships away. Five times a second it passes the node's measurements to the {@link
 * SlownessJudge}, reports them to the other nodes, and begins the transfers that {@link SlowTransfers} allows. A node
 * whose groups all rest reports nothing unless it is slow. On the event loop, except where noted.
 */
public final class SlownessMonitor implements NodeLoop.Observer {
    /** The node that is watched. */
    public interface Host extends NodeContext {
        NodeId self();

        Transport transport();

        /** Returns the connected nodes that have a group in common with this one. */
        List<NodeId> partners();

        /** Returns false while a person has stopped automatic actions. */
        boolean allowsAutomaticTransfers();

        /** Returns a future that completes when the node's start is over. */
        CompletableFuture<?> started();
    }

    /** A member of the event loop that has a {@link Group}. */
    public interface Watched {
        Group watched();
    }

    /** A replica on that node. */
    public interface Group {
        GroupId group();

        boolean leads();

        GroupStatus status();

        /** Returns whether the disk had enough space for the log at the last check. */
        boolean hasRoom();

        /** Returns whether the group only elects the leader of a job that a slow node should not interrupt. */
        boolean isPatient();

        Transfers leadershipTransfers();

        /** Returns the ranks of the nodes, in which all slow nodes are lowered. */
        Map<NodeId, Integer> loweredRanks();

        /** Passes the present ranks to the core. */
        void updateRanks();
    }

    private static final Logger LOG = Loggers.of("dev.handover.replication");

    /** Group in the envelopes of reports. */
    private static final GroupId NO_GROUP = GroupId.of("dev.handover.timings");

    private static final UUID NO_LOG = new UUID(0, 0);
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Time after its last transfer for which other slow nodes wait, so that they see its effect first. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Host node;
    private final Environment environment;
    private final PeerTimings peers = new PeerTimings();
    private final RoundTrips roundTrips = new RoundTrips();
    private final SlownessJudge judge;
    private final SlowTransfers transfers = new SlowTransfers();
    private final CollectorTime collector;
    /** The groups whose cores were last given ranks in which this node is not lowered, although it is slow. */
    private final Set<GroupId> ledWhileSlow = new HashSet<>();

    private long lookedNanos;
    private long reportedNanos;
    private long turnUntilNanos;
    private boolean reportedHandingOver;
    private boolean failed;
    private long skippedNanos;

    private volatile NodeScore score = NodeScore.WELL;
    private volatile Set<NodeId> slowNodes = Set.of();

    public SlownessMonitor(Host node) {
        this.node = node;
        environment = node.environment();
        collector = new CollectorTime(environment);
        lookedNanos = environment.nanoTime();
        reportedNanos = lookedNanos;
        turnUntilNanos = lookedNanos;
        judge = new SlownessJudge(peers, lookedNanos);
    }

    /** Returns this node's score. Any thread. */
    public NodeScore score() {
        return score;
    }

    /** Returns the nodes that rank after the others because they are slow. Any thread. */
    public Set<NodeId> slowNodes() {
        return slowNodes;
    }

    /** For tests: lets this much time pass at once. */
    public void skip(Duration time) {
        node.loop().run(() -> skippedNanos += time.toNanos());
    }

    private long now() {
        return environment.nanoTime() + skippedNanos;
    }

    /** Takes the report of another node. On the transport's thread, which helps the event loop afterwards. */
    public void received(NodeId from, Message.Timings message) {
        long arrivedNanos = environment.nanoTime();
        TimingReport report = TimingReport.decode(message.content());
        if (report == null) {
            LOG.debug("[{}] the timings of node {} have only {} bytes", node.self(), from, message.content().length);
            return;
        }
        node.loop().postQuietly(new Worker.RunnableTask(() -> {
            roundTrips.received(from, report.echo(), arrivedNanos);
            peers.received(from, report, arrivedNanos + skippedNanos);
            if (report.slow() != slowNodes.contains(from)) {
                rank(); // before the sender's transfers arrive, or the balancing of partitions would undo them
            }
        }));
    }

    /** Notes that a connection was established or lost. A slow node is not well because of that. */
    public void connectionChanged(NodeId peer) {
        roundTrips.forget(peer);
    }

    /** Notes the transfers that slow leaders have made. Any thread. */
    public void happened(HaEvent event) {
        if (event instanceof HaEvent.ConfigurationChanged changed
                && Slowness.caused(changed.configuration().reason())) {
            node.loop().run(() -> transfers.configured(event.group(), changed.configuration(), now()));
        }
    }

    @Override
    public void observeLoop(long pausedNanos, boolean active) {
        try {
            SyncTimes.Period syncs = node.disk().syncTimes().take();
            boolean changed = judge(syncs, pausedNanos);
            rank();
            peers.age(now());
            transfers.age(now());
            handOver(); // the transfers begin after this turn of the event loop, and so after the report
            boolean repeats = score.slow() && now() - reportedNanos >= REPEAT_NANOS;
            if (active || syncs.count() > 0 || changed || repeats || handsOver() != reportedHandingOver) {
                report(syncs);
            }
        } catch (RuntimeException e) { // must not end the event loop, and with it all groups
            Level level = failed ? Level.DEBUG : Level.ERROR;
            Loggers.failure(LOG, level, "[{}] defect: the speed of this node is not judged", node.self(), e);
            failed = true;
        }
    }

    /** Updates the score, and returns whether the node has become slow or well. */
    private boolean judge(SyncTimes.Period syncs, long pausedNanos) {
        if (pausedNanos > 0 && node.started().isDone()) { // every start has pauses
            collector.begin();
        }
        boolean snapshots = node.snapshotThread().hasWorkedSince(lookedNanos)
                || node.transferThread().hasWorkedSince(lookedNanos);
        lookedNanos = environment.nanoTime();
        judge.judge(new SlownessJudge.Measured(syncs, pausedNanos, collector.takeNanos(), snapshots), now());
        NodeScore before = score;
        NodeScore next = judge.score();
        score = next;
        if (before.slow() != next.slow()) {
            node.events().execute(() -> log(next)); // a logger may block
        }
        return before.slow() != next.slow();
    }

    private void log(NodeScore next) {
        if (!next.slow()) {
            LOG.info("[{}] this node is no longer slow", node.self());
        } else if (!node.options().transferWhenSlow()) {
            LOG.warn("[{}] {}. It keeps its leaderships, because transferWhenSlow is off", node.self(), next.reason());
        } else if (!node.allowsAutomaticTransfers()) {
            LOG.warn("[{}] {}. It keeps its leaderships until 'ha-admin drills allow'", node.self(), next.reason());
        } else {
            LOG.warn("[{}] {}. Faster nodes lead instead of this one where they can", node.self(), next.reason());
        }
    }

    private boolean stepsBack() {
        return score.slow() && node.options().transferWhenSlow();
    }

    /** Passes new ranks to the cores if the set of slow nodes has changed, or what this slow node leads. */
    private void rank() {
        Set<NodeId> slow = peers.saying(TimingReport::slow, now());
        if (stepsBack()) {
            slow.add(node.self());
        }
        boolean changed = !slow.equals(slowNodes);
        if (!changed && !stepsBack()) {
            return;
        }
        slowNodes = Set.copyOf(slow);
        for (Group replica : groups()) {
            boolean roleChanged = stepsBack() && replica.leads()
                    ? ledWhileSlow.add(replica.group())
                    : ledWhileSlow.remove(replica.group());
            if (changed || roleChanged) {
                replica.updateRanks();
            }
        }
    }

    /** Returns the replicas that were started. */
    private List<Group> groups() {
        List<Group> groups = new ArrayList<>();
        for (NodeLoop.Member member : node.loop().replicas()) {
            if (member instanceof Watched watched) {
                groups.add(watched.watched());
            }
        }
        return groups;
    }

    private boolean handsOver() {
        return transfers.isUnderWay() || now() - turnUntilNanos < 0;
    }

    private void handOver() {
        Finding finding = judge.finding();
        if (finding == null || !stepsBack() || !node.allowsAutomaticTransfers()) {
            return;
        }
        if (!SlowTransfers.hasTurn(node.self(), handsOver(), peers.saying(TimingReport::handsOver, now()))) {
            return;
        }
        Set<NodeId> unfit = peers.saying(report -> report.slow() || report.lacksRoom(), now());
        for (Group replica : groups()) {
            if (transfers.hasPlace()
                    && !replica.isPatient()
                    && transfers.mayMove(replica.group())
                    && replica.status().role() == Role.LEADER) {
                NodeId target = transfers.target(
                        node.self(), finding, replica.status().followers(), unfit, replica.loweredRanks());
                if (target != null) {
                    begin(replica, target, finding);
                }
            }
        }
    }

    private void begin(Group replica, NodeId target, Finding finding) {
        GroupId group = replica.group();
        transfers.begun(group);
        // The events of the transfer report why it has failed.
        replica.leadershipTransfers()
                .ask(target, "the own " + finding.reason())
                .whenComplete((result, failure) -> node.loop().run(() -> ended(group, result)));
    }

    private void ended(GroupId group, @Nullable TransferResult result) {
        transfers.ended(group, result, now());
        if (result != null && result.transferred()) {
            judge.handedOver();
            turnUntilNanos = now() + TURN_NANOS;
        }
        handOver();
    }

    private void report(SyncTimes.Period syncs) {
        reportedNanos = now();
        reportedHandingOver = handsOver();
        if (node.options().protocol().learner()) {
            return; // it never leads, so its speed is no measure for a leader
        }
        boolean lacksRoom = false;
        for (Group replica : groups()) {
            lacksRoom |= !replica.hasRoom();
        }
        ReplicaId from = new ReplicaId(node.self(), NO_LOG);
        for (NodeId peer : node.partners()) {
            TimingReport report = new TimingReport(
                    stepsBack(),
                    reportedHandingOver,
                    lacksRoom,
                    syncs.medianMicros(),
                    syncs.loadPercent(),
                    judge.pausedPermille(),
                    roundTrips.echo(peer, environment.nanoTime()));
            node.transport().send(peer, new Envelope(NO_GROUP, from, new Message.Timings(report.encode())));
        }
    }
}
