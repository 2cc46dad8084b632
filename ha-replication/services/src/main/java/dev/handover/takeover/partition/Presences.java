package dev.handover.takeover.partition;

import dev.handover.NodeId;
import dev.handover.takeover.partition.PartitionHost.Presence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which hosts count as present. A host that is announced and in sync in every partition is
 * {@link Presence#READY}. One that was lost, is coming back or has just started is {@link Presence#AWAY} for the delay.
 * This avoids moves that would have to be undone when it is back. After the delay, an announced host gets the
 * partitions that it holds in sync, and one that is no longer announced gets nothing. A disposable host never returns,
 * so it is awaited only while it is announced. Time is a parameter, and no clock is read.
 */
final class Presences {
    private final long delayNanos;
    private final boolean areDisposable;
    /** Since when each known host has been incomplete. Complete hosts are absent. */
    private final TreeMap<NodeId, Long> incompleteSince = new TreeMap<>();

    private final TreeSet<NodeId> known = new TreeSet<>();

    Presences(long delayNanos, boolean areDisposable) {
        this.areDisposable = areDisposable;
        this.delayNanos = delayNanos;
    }

    /** The zone and the capacity of an instance. */
    record Traits(String zone, int weight) {}

    /**
     * Returns the hosts and their presence, from the current state.
     *
     * @param announced the nodes that announce at least one of the partitions, and this node
     * @param inSync in how many partitions each node is in sync
     */
    List<PartitionHost> hosts(
            long nowNanos, SortedMap<NodeId, Traits> announced, Map<NodeId, Integer> inSync, int partitions) {
        known.addAll(announced.keySet());
        known.addAll(inSync.keySet());
        List<PartitionHost> hosts = new ArrayList<>();
        for (NodeId node : List.copyOf(known)) {
            Traits traits = announced.get(node);
            int count = inSync.getOrDefault(node, 0);
            Presence presence = Presence.READY;
            if (traits != null && count == partitions) {
                incompleteSince.remove(node);
            } else if ((traits != null || !areDisposable)
                    && nowNanos - incompleteSince.computeIfAbsent(node, first -> nowNanos) < delayNanos) {
                presence = Presence.AWAY;
            } else if (traits == null && count == 0) {
                known.remove(node);
                incompleteSince.remove(node);
                continue;
            } else if (traits == null) {
                presence = Presence.DRAINING;
            }
            hosts.add(new PartitionHost(
                    node, traits == null ? "" : traits.zone(), traits == null ? 1 : traits.weight(), presence));
        }
        return hosts;
    }
}
