package dev.handover.replication.internal.replica;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.GroupStatus;
import dev.handover.replication.internal.requests.CoreSteps;
import dev.handover.replication.internal.requests.Transfers;
import dev.handover.replication.internal.settings.LeaderRanks;
import dev.handover.replication.internal.settings.ReplicaLimits;
import dev.handover.replication.internal.slowness.SlownessMonitor;
import dev.handover.replication.protocol.internal.Event;
import dev.handover.replication.protocol.internal.ReplicaStatus;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Tells the protocol core which nodes should lead one group (R23), and how many should be in sync (R29). On the event
 * loop, except where noted.
 */
public final class ReplicaRanks implements SlownessMonitor.Group {
    private final ReplicaHost node;
    private final Replica replica;
    private final ReplicaStatus core;
    private final CoreSteps steps;
    private volatile Set<NodeId> favoured = Set.of();
    private volatile Set<NodeId> liveColour = Set.of();

    ReplicaRanks(ReplicaHost node, Replica replica, ReplicaStatus core, CoreSteps steps) {
        this.node = node;
        this.replica = replica;
        this.core = core;
        this.steps = steps;
    }

    /**
     * Sets the nodes that should lead before all others, regardless of their ranks. Any thread.
     *
     * @param oneColour whether they have the live colour, and can therefore fail together
     */
    public void favour(Set<NodeId> nodes, boolean oneColour) {
        liveColour = oneColour ? Set.copyOf(nodes) : Set.of();
        favoured = Set.copyOf(nodes);
        node.loop().run(() -> {
            if (node.loop().replicas().contains(replica.driver())) {
                updateRanks();
            }
        });
    }

    /** Returns the nodes of the live colour; empty without colours. Any thread. */
    public Set<NodeId> liveColour() {
        return liveColour;
    }

    /** Returns the known ranks of the nodes. Any thread. */
    public SortedMap<NodeId, Integer> known() {
        return node.ranks(group(), favoured, replica.standing().leader());
    }

    @Override
    public Map<NodeId, Integer> loweredRanks() {
        return node.ranks(group(), favoured, null);
    }

    @Override
    public void updateRanks() {
        if (node.options().topology().copies().hasStandbys()) {
            steps.step(new Event.Placement(
                    ReplicaLimits.byColour(ReplicaLimits.of(node.members(), group()), liveColour),
                    LeaderRanks.lowered(node.ranks(group(), Set.of(), null))));
        }
        boolean transfers = node.transfersToPreferred();
        replica.step(new Event.Ranks(node.ranks(group(), favoured, leads() ? node.self() : null), transfers));
    }

    @Override
    public GroupId group() {
        return replica.group();
    }

    @Override
    public boolean leads() {
        return core.role().leads();
    }

    @Override
    public GroupStatus status() {
        return replica.status();
    }

    @Override
    public boolean hasRoom() {
        return replica.calls().room().hadRoom();
    }

    @Override
    public boolean isPatient() {
        return !replica.shutdown().leaderWork().lease().patience().isZero()
                || !node.runs().of(group()).awaitedByOthers().isEmpty();
    }

    @Override
    public Transfers leadershipTransfers() {
        return replica.calls().leadershipTransfers();
    }
}
