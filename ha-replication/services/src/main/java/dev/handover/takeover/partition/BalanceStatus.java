package dev.handover.takeover.partition;

import dev.handover.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The progress of the balancing, as one instance sees it.
 *
 * @param underWay moves of this instance that are in progress
 * @param left number of further moves of all instances, as far as this one can tell
 * @param awaited instances that are expected to return, or have started and are not in sync everywhere. While there are
 *     any, only urgent moves are made. When nothing else is to move, also slow instances that get their share once
 *     they have recovered
 * @param draining instances that are being drained, see {@link Partitions#drain}
 * @param led number of partitions that this instance leads
 * @param imbalance how far the most loaded instance is above its share, among those that can get partitions: 0 is even,
 *     0.5 is half as much again. It stays above 0 if partitions cannot be divided evenly
 * @param moved number of partitions that this instance has transferred since its start
 * @param refused number of moves of this instance that were refused or failed since its start; they are planned again
 */
public record BalanceStatus(
        List<PartitionPlan.Move> underWay,
        int left,
        SortedSet<NodeId> awaited,
        SortedSet<NodeId> draining,
        int led,
        double imbalance,
        long moved,
        long refused) {
    /** The status before the first look. */
    static final BalanceStatus NONE = new BalanceStatus(List.of(), 0, new TreeSet<>(), new TreeSet<>(), 0, 0, 0, 0);

    /** Copies the collections. */
    public BalanceStatus {
        underWay = List.copyOf(underWay);
        awaited = Collections.unmodifiableSortedSet(new TreeSet<>(awaited));
        draining = Collections.unmodifiableSortedSet(new TreeSet<>(draining));
    }

    /** Returns whether there is nothing to move and no instance is awaited. */
    public boolean settled() {
        return underWay.isEmpty() && left == 0 && awaited.isEmpty();
    }
}
