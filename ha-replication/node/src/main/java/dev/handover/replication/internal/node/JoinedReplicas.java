package dev.handover.replication.internal.node;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.internal.replica.Replica;
import dev.handover.replication.internal.replica.ReplicaDriver;
import dev.handover.replication.recovery.internal.CommittedPosition;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The replicas of one node. Any thread may read them; {@code NodeMembership} changes them under its lock. */
final class JoinedReplicas {
    private final Map<GroupId, Replica> byGroup = new ConcurrentHashMap<>();
    /** The same replicas, as an array that can be read without allocating memory. */
    private volatile Replica[] array = {};

    void add(Replica replica) {
        byGroup.put(replica.group(), replica);
        array = byGroup.values().toArray(new Replica[0]);
    }

    /** Returns false if the replica was removed before. */
    boolean remove(Replica replica) {
        boolean removed = byGroup.remove(replica.group(), replica);
        array = byGroup.values().toArray(new Replica[0]);
        return removed;
    }

    /** Returns a live view. */
    Collection<Replica> all() {
        return byGroup.values();
    }

    @Nullable
    Replica of(GroupId group) {
        return byGroup.get(group);
    }

    @Nullable
    ReplicaDriver driver(GroupId group) {
        Replica replica = of(group);
        return replica == null ? null : replica.driver();
    }

    /** Returns the last entry that this node has committed as the group's leader, or null. On the event loop. */
    @Nullable
    CommittedPosition committed(GroupId group) {
        ReplicaDriver driver = driver(group);
        return driver == null ? null : driver.committed();
    }

    /** Returns whether any group has the node in its in-sync set. */
    boolean countsOn(NodeId peer) {
        for (Replica replica : all()) {
            Configuration configuration = replica.standing().configuration();
            if (configuration != null
                    && configuration.inSync().stream().anyMatch(id -> id.node().equals(peer))) {
                return true;
            }
        }
        return false;
    }

    /** Begins the snapshots that are due. On the applier thread. */
    void beginDueSnapshots() {
        all().forEach(replica -> replica.appliedState().snapshots().beginIfDue());
    }

    /** Continues the transfers of snapshots, on their thread. Returns whether there are any. */
    boolean advanceTransfers() {
        boolean any = false;
        for (Replica replica : all()) {
            any |= replica.snapshots().transfer().retryOrAbandon();
        }
        return any;
    }

    /** Has all replicas refuse requests. Needs no memory. */
    void refuseAll(String reason) {
        for (Replica replica : array) {
            replica.refuseAll(reason);
        }
    }
}
