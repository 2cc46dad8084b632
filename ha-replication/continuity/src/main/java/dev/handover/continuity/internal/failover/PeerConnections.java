package dev.handover.continuity.internal.failover;

import dev.handover.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The nodes with which this process has been connected, and when it last lost the connection to each. Any thread. */
public final class PeerConnections {
    /** Number of nodes without a connection that are remembered. A failover needs only the latest ones. */
    private static final int MAX_LOST = 16;

    private final Map<NodeId, Long> lostNanos = new ConcurrentHashMap<>();
    /** All known nodes, and whether they are connected now. */
    private final Map<NodeId, Boolean> met = new ConcurrentHashMap<>();

    public void connected(NodeId peer) {
        met.put(peer, true);
        forgetOldest();
    }

    private synchronized void forgetOldest() {
        List<NodeId> lost = new ArrayList<>(lostNanos.keySet());
        lost.removeIf(this::isConnected);
        if (lost.size() > MAX_LOST) {
            lost.sort((one, other) -> Long.signum(lostNanos.getOrDefault(one, 0L) - lostNanos.getOrDefault(other, 0L)));
            for (NodeId node : lost.subList(0, lost.size() - MAX_LOST)) {
                lostNanos.remove(node);
                met.remove(node, false);
            }
        }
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

    public boolean hasMet(NodeId peer) {
        return met.containsKey(peer);
    }

    @Nullable
    Long lostNanos(NodeId peer) {
        return lostNanos.get(peer);
    }
}
