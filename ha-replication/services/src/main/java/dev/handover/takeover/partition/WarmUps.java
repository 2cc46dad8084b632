package dev.handover.takeover.partition;

import dev.handover.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Gives an instance that has joined slowly some time before it gets its share.
 *
 * <p>A cold JVM with little processor time is still starting when it has joined its last partition. As a follower it
 * delays few requests, but as a leader it would delay all of them by seconds. The time that it needed to join shows how
 * slow it is. Time is a parameter, and no clock is read.
 */
final class WarmUps {
    /** Joining can take this long on a fast instance, because announcements in a database are polled. */
    private static final long QUICK_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A warm-up lasts this multiple of the time for joining. */
    private static final int MULTIPLE = 3;

    private final long longestNanos;
    private final Map<NodeId, Long> joiningSinceNanos = new HashMap<>();
    private final Map<NodeId, Long> warmAtNanos = new HashMap<>();

    WarmUps(long longestNanos) {
        this.longestNanos = longestNanos;
    }

    /**
     * Follows the present state.
     *
     * @param announced the nodes that announce at least one of the partitions
     * @param inSync in how many partitions each node is in sync
     */
    void update(long nowNanos, Set<NodeId> announced, Map<NodeId, Integer> inSync, int partitions) {
        joiningSinceNanos.keySet().retainAll(announced);
        warmAtNanos.keySet().retainAll(announced);
        for (NodeId node : announced) {
            long joiningNanos = nowNanos - joiningSinceNanos.computeIfAbsent(node, first -> nowNanos);
            if (inSync.getOrDefault(node, 0) == partitions) {
                long warmUpNanos = joiningNanos <= QUICK_NANOS ? 0 : Math.min(longestNanos, MULTIPLE * joiningNanos);
                warmAtNanos.putIfAbsent(node, nowNanos + warmUpNanos);
            }
        }
    }

    boolean isWarmingUp(NodeId node, long nowNanos) {
        return nowNanos - warmAtNanos.getOrDefault(node, nowNanos) < 0;
    }
}
