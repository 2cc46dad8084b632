package dev.handover.replication.internal.slowness;

import dev.handover.Configuration;
import dev.handover.GroupId;
import dev.handover.NodeId;
import dev.handover.replication.TransferResult;
import dev.handover.replication.internal.slowness.SlownessJudge.Finding;
import dev.handover.replication.protocol.FollowerStatus;
import dev.handover.replication.protocol.internal.PreferredMoves;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which groups a slow node gives away, when, and to which node. It has no clock and is not thread-safe.
 */
final class SlowTransfers {
    /** Least time between two transfers of a group that were caused by slowness, whichever nodes made them. */
    static final long APART_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** Time after which a transfer that has failed is tried again. */
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A follower is caught up if it lacks at most this many entries of the most advanced one. */
    private static final long MAX_LAG = 4096;

    private record Seen(long epoch, long nanos) {}

    private final Map<GroupId, Seen> transferred = new HashMap<>();
    private final Map<GroupId, Long> failedNanos = new HashMap<>();
    private final Set<GroupId> underWay = new HashSet<>();
    private int turn;

    /** Notes a configuration of a group. Its reason shows all replicas that a slow leader has handed over. */
    void configured(GroupId group, Configuration configuration, long nowNanos) {
        Seen known = transferred.get(group);
        if (Slowness.caused(configuration.reason()) && (known == null || known.epoch != configuration.epoch())) {
            transferred.put(group, new Seen(configuration.epoch(), nowNanos));
        }
    }

    /** Forgets what has no effect any more. */
    void age(long nowNanos) {
        transferred.values().removeIf(seen -> nowNanos - seen.nanos >= APART_NANOS);
        failedNanos.values().removeIf(nanos -> nowNanos - nanos >= AGAIN_NANOS);
    }

    /** Returns whether another transfer may begin beside those in progress. */
    boolean hasPlace() {
        return underWay.size() < PreferredMoves.AT_MOST;
    }

    boolean isUnderWay() {
        return !underWay.isEmpty();
    }

    /** Returns whether neither a present nor an earlier transfer keeps the group here. */
    boolean mayMove(GroupId group) {
        return !underWay.contains(group) && !transferred.containsKey(group) && !failedNanos.containsKey(group);
    }

    /**
     * Returns the node that should lead a group instead of this slow one; null if there is none. Nodes of equal rank
     * take turns.
     *
     * @param unfit nodes that are slow themselves, or whose disks are nearly full
     * @param ranks ranks in the group, in which this node is lowered as a slow one. Draining nodes and those of a
     *     colour that is not live rank even lower
     */
    @Nullable
    NodeId target(
            NodeId self,
            Finding finding,
            List<FollowerStatus> followers,
            Set<NodeId> unfit,
            Map<NodeId, Integer> ranks) {
        List<FollowerStatus> members =
                followers.stream().filter(FollowerStatus::inSync).toList();
        if (members.size() < 2 && finding.part() != Slowness.Part.DISK) {
            return null;
        }
        NodeId member = best(self, finding, members, unfit, ranks);
        return member != null
                ? member
                : best(
                        self,
                        finding,
                        followers.stream().filter(FollowerStatus::standby).toList(),
                        unfit,
                        ranks);
    }

    private @Nullable NodeId best(
            NodeId self, Finding finding, List<FollowerStatus> members, Set<NodeId> unfit, Map<NodeId, Integer> ranks) {
        long furthest =
                members.stream().mapToLong(FollowerStatus::durableIndex).max().orElse(0);
        int highest = ranks.getOrDefault(self, 0) + 1;
        List<NodeId> best = new ArrayList<>();
        for (FollowerStatus member : members) {
            NodeId node = member.id().node();
            int rank = ranks.getOrDefault(node, 0);
            boolean fit = member.reachable()
                    && furthest - member.durableIndex() <= MAX_LAG
                    && finding.faster().contains(node)
                    && !unfit.contains(node);
            if (fit && rank >= highest) {
                if (rank > highest) {
                    best.clear();
                }
                highest = rank;
                best.add(node);
            }
        }
        return best.isEmpty() ? null : best.get(Math.floorMod(turn, best.size()));
    }

    void begun(GroupId group) {
        underWay.add(group);
        turn++;
    }

    /** Notes the end of a transfer; {@code result} is null if it was refused or its outcome is unknown. */
    void ended(GroupId group, @Nullable TransferResult result, long nowNanos) {
        underWay.remove(group);
        if (result != null && result.transferred()) {
            transferred.put(group, new Seen(result.epoch(), nowNanos));
        } else {
            failedNanos.put(group, nowNanos);
        }
    }

    /**
     * Returns whether it is this node's turn, so that one node hands over at a time. A node that has begun goes on; of
     * two that began at the same moment, the one with the lower id does.
     *
     * @param begun whether this node has reported that it hands over
     * @param others the other nodes that have reported it
     */
    static boolean hasTurn(NodeId self, boolean begun, Set<NodeId> others) {
        return others.stream().allMatch(other -> begun && self.compareTo(other) < 0);
    }
}
