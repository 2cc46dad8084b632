package dev.handover.replication.protocol.internal;

import dev.handover.NodeId;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The number of members that this replica wants in the in-sync set (R29), and what the nodes of its group have
 * announced. There is no limit unless it is set.
 */
public final class ReplicaLimit {
    /** The value of a replica that wants all replicas in the in-sync set. */
    public static final int NONE = Integer.MAX_VALUE;

    /** A leader that is being stopped waits at most this number of drain timeouts for a replica that can lead. */
    public static final int HAND_OVER_DRAIN_TIMEOUTS = 10;

    /**
     * What a node has announced.
     *
     * @param replicas its own limit; {@link #NONE} if it has none
     * @param zone empty if it is unknown
     * @param machine equal for containers on one machine, which may have different hosts
     * @param host empty if it is unknown
     */
    public record Announced(int replicas, String zone, String machine, String host) {}

    /** The announcement of a node may arrive after its connection. Until then, the node asks for no further member. */
    private static final Announced UNKNOWN = new Announced(1, "", "", "");

    final MemberExchange exchange = new MemberExchange();

    private int replicas = NONE;
    private final SortedMap<NodeId, Announced> nodes = new TreeMap<>();

    private Set<NodeId> shunned = Set.of();

    ReplicaLimit() {}

    /** Sets the limit, before the replica starts. */
    public void set(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("replicas " + value + " is below 1");
        }
        replicas = value;
    }

    /** Sets the nodes that have announced a replica of the group. May be called at any time. */
    public void announced(Map<NodeId, Announced> all) {
        nodes.clear();
        nodes.putAll(all);
    }

    /** Sets the nodes for which no member is exchanged, because they are slow or drain. May be called at any time. */
    public void shun(Set<NodeId> all) {
        shunned = new TreeSet<>(all);
    }

    boolean isShunned(NodeId node) {
        return shunned.contains(node);
    }

    boolean isSet() {
        return replicas != NONE;
    }

    /** Returns this replica's own limit, for a group with that {@code minInSync}. */
    int own(int minInSync) {
        return Math.max(replicas, minInSync);
    }

    Announced of(NodeId node) {
        return nodes.getOrDefault(node, UNKNOWN);
    }

    boolean isAnnounced(NodeId node) {
        return nodes.containsKey(node);
    }
}
