package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.ReplicaId;
import dev.handover.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** State that the classes of one replica share. */
final class ReplicaState {
    final ProtocolOptions options;
    final ReplicaId self;
    final Supplier<UUID> ids;
    final List<Effect> effects = new ArrayList<>();
    final ReplicaLog log;
    final ApplyFlow apply;
    final SnapshotKeeping snapshots;
    final Grants grants;
    final Leases leases;
    final LentLeases lent = new LentLeases(effects);
    final Pledges pledges;
    final Preference preference;
    final OwnDisk disk;
    final PeerContact contact;
    final OwnApplier applier;
    final ReadinessReports readiness;
    final SpareSetting spare = new SpareSetting();
    final StoreLease storeLease = new StoreLease();
    final ReplicaLimit limit = new ReplicaLimit();
    /** Nodes to which a connection is established. */
    final Set<NodeId> connected = new TreeSet<>();
    /** The replica that was last heard from each node, on its current connection. */
    final Map<NodeId, ReplicaId> heard = new TreeMap<>();

    /** Nodes whose host has refused a connection since the last one was established. */
    final Set<NodeId> refused = new TreeSet<>();

    /** R7: when this replica has left those of these nodes out of the in-sync set, without proof of their end. */
    final Map<NodeId, Long> lostNanos = new TreeMap<>();

    /** R31: members that cannot use the configuration store. */
    Set<NodeId> withoutStore = Set.of();

    Durability durability = Durability.DISK;

    /** E1: the log has only barriers, and a leader needs the store lease. */
    boolean isElection;

    long now;
    long wallMillis;
    /**
     * R21: how long there must be nothing to do before a group rests. It never rests unless the shell vouches for its
     * node.
     */
    long restAfterNanos = Long.MAX_VALUE;

    /** R23: limits the moves of all groups of the node. */
    PreferredMoves preferredMoves = new PreferredMoves();

    /** R34: judges the silence of other nodes for all groups of this one. */
    FailureDetector detector;

    Event.RecordsOutcomes outcomes = new Event.RecordsOutcomes(0, Set.of());

    /** R20: the feature level must not rise while this is set. */
    boolean featureLevelHeld;

    boolean longLeaseHeld;
    /** R20: the highest level that all nodes can read which have announced a replica. */
    int announcedLevel = FeatureLevels.HIGHEST;
    /** R20, W4: a node of the other site cannot read that level, or has not been heard yet. */
    boolean otherSiteIsOlder;

    /** L6: whether a leader could not write through. */
    boolean tableIsAway;
    /** L7: this leader gets nothing into the archive's table. */
    boolean cannotStore;

    /** R12: disk and configuration were compared. Nothing is answered before. */
    boolean started;
    /** The replica ends as soon as no other one waits for it. */
    boolean stopping;
    /** The replica does nothing any more. */
    boolean ended;

    @Nullable
    UUID lineage;
    /** R2: the highest adopted epoch. Lower ones are never acknowledged again. */
    long highestEpoch;

    Role role = Role.RECOVERING;
    String reason = "start";
    long commitIndex;

    ReplicaState(ProtocolOptions options, ReplicaId self, RecoveredReplica recovered, Supplier<UUID> ids) {
        this.options = options;
        this.self = self;
        this.ids = ids;
        detector = new FailureDetector(options.failureTimeoutNanos(), options.failureTimeoutNanos());
        log = new ReplicaLog(recovered, options.tailBytes(), effects);
        apply = new ApplyFlow(this, recovered.snapshot().index());
        grants = new Grants(recovered);
        leases = new Leases(this);
        pledges = new Pledges(() -> now, this::send);
        preference = new Preference(this);
        disk = new OwnDisk(log, () -> options.maxStallNanos() + detector.ownGraceNanos(now), () -> now);
        contact = new PeerContact(this);
        applier = new OwnApplier(this, recovered);
        readiness = new ReadinessReports(this);
        lineage = recovered.lineage();
        highestEpoch = recovered.highestEpoch();
        commitIndex = recovered.snapshot().index(); // a snapshot contains only what was committed
        snapshots = new SnapshotKeeping(this, recovered.snapshot());
    }

    /** Returns whether a stop has begun or is about to begin (R18). */
    boolean isStopping() {
        return stopping || readiness.isStopping();
    }

    /**
     * O2: returns whether this replica records outcomes as the leader. One with a wrong state does not, but it still
     * marks its barrier, so that its successor records the commands of that leadership.
     */
    boolean records() {
        return outcomes.mark() != 0 && !applier.isWrong();
    }

    /** R34: returns how much longer than usual this replica waits for that node, because one of the two is slow. */
    long graceNanos(NodeId peer) {
        return withinPledge(detector.graceNanos(peer, now));
    }

    private long withinPledge(long grace) {
        // R32: a silent member must be removed long before its pledge ends, or the job would be interrupted
        return pledges.patienceNanos() > 0 ? Math.min(grace, pledges.patienceNanos() / 10) : grace;
    }

    /** R34: returns after how much silence that node has missed a heartbeat without an explanation. */
    long quietNanos(NodeId peer) {
        long explainedNanos = detector.isLinkBusy(peer, now) ? Long.MAX_VALUE : detector.explainedNanos(peer, now);
        return Math.max(options.quietNanos(), Math.min(explainedNanos, maxStallNanos(peer)));
    }

    /**
     * R7: returns how long a member on that node may be silent, or make no progress. It gets less grace than a leader,
     * because a removal costs little, and the leader's tasks end when nothing confirms them for four failure timeouts.
     */
    long maxStallNanos(NodeId peer) {
        long grace = detector.isLinkBusy(peer, now) ? withinPledge(Long.MAX_VALUE) : graceNanos(peer); // R35
        return options.maxStallNanos() + Math.min(grace, 2 * options.failureTimeoutNanos());
    }

    /** R34: returns the time between two heartbeats or repeated questions. More of them make a slow node slower. */
    long intervalNanos(NodeId peer) {
        return options.heartbeatNanos() + Math.min(graceNanos(peer), 2 * options.failureTimeoutNanos()) / 10;
    }

    void become(Role next, String why) {
        role = next;
        reason = why;
    }

    /** R2: adopts an epoch and writes it to disk. Nothing is sent in it before it is durable. */
    void rememberEpoch(long epoch, UUID lineageOfEpoch) {
        highestEpoch = epoch;
        lineage = lineageOfEpoch;
        log.writeState(lineageOfEpoch, epoch);
    }

    /** R2: returns whether answers and messages of the adopted epoch may be sent. */
    boolean epochIsDurable() {
        return log.durableEpoch() >= highestEpoch;
    }

    void send(NodeId to, Message.OfCore message) {
        effects.add(new Effect.Send(to, message));
    }

    void advanceCommit(long index) {
        if (index > commitIndex) {
            commitIndex = index;
            apply.advance();
        }
    }

    /**
     * R12: returns whether this replica can be reached, as far as is known. Another log on the same node is another
     * replica.
     */
    boolean reachable(ReplicaId id) {
        ReplicaId present = heard.get(id.node());
        return connected.contains(id.node()) && (present == null || present.equals(id));
    }

    private UUID nonceAfter(Configuration base, ReplicaId leader) {
        return isElection && ElectionIds.isLeasedAfter(base, leader, self)
                ? ElectionIds.tagged(ids.get()) // E2: no leader can serve without a lease
                : WriteThroughIds.nonceAfter(base, base.epoch() + 1, ids.get()); // L5: counts epochs of write-through
    }

    /** E3: gives up committed barriers, because the leader has begun without them. */
    void forgetCommitsFrom(long index) {
        commitIndex = index - 1;
        apply.continueAfter(commitIndex);
    }

    /** R20: returns the next configuration of a leader, with a higher feature level. */
    Configuration raised(Configuration base, int featureLevel) {
        return new Configuration(
                base.lineage(),
                base.epoch() + 1,
                base.leader(),
                base.inSync(),
                base.minInSync(),
                featureLevel,
                nonceAfter(base, base.leader()),
                "feature level " + base.featureLevel() + " to " + featureLevel,
                base.leaseNanos(),
                base.removed(),
                base.spare());
    }

    /** Returns the next configuration of a leader or candidate, in which the leader and the in-sync set may differ. */
    Configuration successor(Configuration base, ReplicaId leader, List<ReplicaId> inSync, String why) {
        return new Configuration(
                base.lineage(),
                base.epoch() + 1,
                leader,
                inSync,
                base.minInSync(),
                base.featureLevel(),
                nonceAfter(base, leader),
                why,
                base.leaseNanos(),
                base.removed(),
                base.spare());
    }
}
