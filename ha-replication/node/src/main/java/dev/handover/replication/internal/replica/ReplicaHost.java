package dev.handover.replication.internal.replica;

import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.internal.context.NodeContext;
import dev.handover.replication.internal.history.SitePeers;
import dev.handover.replication.internal.releases.CheckHost;
import dev.handover.replication.internal.runs.NodeRuns;
import dev.handover.replication.protocol.internal.PreferredMoves;
import dev.handover.replication.transport.Transport;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** What a {@code Replica} needs of its node to create and connect its parts. Any thread. */
public interface ReplicaHost extends NodeContext, CheckHost {
    NodeId self();

    Transport transport();

    /** Notes whether the configuration store has an older state of that group. */
    void storeRolledBack(GroupId group, boolean back);

    /** Returns the connections to the other site; null if there is none. */
    @Nullable
    SitePeers sitePeers();

    /** Returns the planned transfers to preferred nodes. Belongs to the event loop. */
    PreferredMoves preferredMoves();

    /** Returns the running jobs of each election. */
    NodeRuns runs();

    /** Returns whether the leadership may be transferred to a preferred node now. */
    boolean transfersToPreferred();

    /**
     * Returns the ranks of the nodes as leaders of that group.
     *
     * @param leader keeps its rank even if it is slow. Otherwise preferences and balancing would move its leadership,
     *     without the limits of {@code SlowTransfers}
     */
    SortedMap<NodeId, Integer> ranks(GroupId group, Set<NodeId> favoured, @Nullable NodeId leader);
}
