package dev.handover.continuity.internal.failover;

import dev.handover.NodeId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The nodes with which this process has been connected, and when it last lost the connection to each. Any thread. */
public final class PeerConnections {
    private final Map<NodeId, Long> lostNanos = new ConcurrentHashMap<>();
    /** All known nodes, and whether they are connected now. */
    private final Map<NodeId, Boolean> met = new ConcurrentHashMap<>();

    public void connected(NodeId peer) {
        met.put(peer, true);
    }

    public void lost(NodeId peer, long nanos) {
        lostNanos.put(peer, nanos);
        met.replace(peer, false);
    }

    public boolean isConnected(NodeId peer) {
        return met.getOrDefault(peer, false);
    }

    /** Returns the nodes that are connected now. */
    public Set<NodeId> connected() {
        Set<NodeId> nodes = new HashSet<>();
        met.forEach((node, isConnected) -> {
            if (isConnected) {
                nodes.add(node);
            }
        });
        return nodes;
    }

    boolean hasMet(NodeId peer) {
        return met.containsKey(peer);
    }

    @Nullable
    Long lostNanos(NodeId peer) {
        return lostNanos.get(peer);
    }
}
