package dev.handover.replication.simulator;

import dev.handover.Configuration;
import dev.handover.NodeId;
import dev.handover.replication.protocol.internal.ReplicaLimit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The limit for the in-sync set of a world (R29). In a fifth of the worlds that have one, the first node has none, so
 * that the set grows and shrinks as that node comes and goes. It has dice of its own, so that the other worlds stay the
 * same.
 */
final class SimLimit {
    private final int replicas;
    private final boolean mixed;

    SimLimit(long seed, boolean wanted) {
        Dice dice = new Dice(seed ^ 0x6c696d6974L);
        replicas = wanted ? dice.pick(List.of(1, 2, 2, 3)) : ReplicaLimit.NONE;
        mixed = dice.chance(0.2);
    }

    /** A quarter of the seeds, or all or none with {@code -Dsim.limit=1} or {@code 0}. */
    static boolean decide(long seed) {
        Integer all = Integer.getInteger("sim.limit");
        return all != null ? all > 0 : new Dice(~seed * 137).chance(0.25);
    }

    void set(ReplicaLimit limit, SimReplica self, List<SimReplica> all) {
        Map<NodeId, ReplicaLimit.Announced> announced = new TreeMap<>();
        for (SimReplica replica : all) {
            announced.put(
                    replica.node(), new ReplicaLimit.Announced(of(replica), "zone " + replica.index() % 2, "", ""));
        }
        limit.set(of(self));
        limit.announced(announced);
    }

    private int of(SimReplica replica) {
        return mixed && replica.index() == 0 ? ReplicaLimit.NONE : replicas;
    }

    /** Returns the size of the in-sync set when this many nodes run that may be in it. */
    int members(int nodes, Configuration configuration) {
        return mixed ? nodes : Math.min(nodes, Math.max(replicas, configuration.minInSync()));
    }

    @Override
    public String toString() {
        return replicas == ReplicaLimit.NONE ? "no limit" : "a limit of " + replicas + (mixed ? " for some" : "");
    }
}
