package dev.handover.ops;

import dev.handover.NodeId;
import dev.handover.Redundancy;
import dev.handover.Role;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * This node's replica of a group.
 *
 * @param leader null if it is unknown or not connected; in-sync set and redundancy are then the last known ones
 * @param redundancy null before the first configuration
 * @param lag number of entries. On a leader: how far the slowest in-sync follower is behind its log; otherwise:
 *     committed entries that are not applied here
 * @param followers the other replicas, as a leader knows them; otherwise empty
 * @param commitsPerSecond rate between the last two samples
 * @param commitRates rates of at most the last two minutes, one for each second, newest last
 * @param lags the same for {@code lag}
 * @param storeReachable whether the configuration store has answered the last request
 * @param fault why the replica has stopped itself; null if it has not
 * @param stalled why this leader can commit nothing, and what has to come back; null if it can commit or does not lead
 */
public record OpsGroup(
        String group,
        Role role,
        long epoch,
        @Nullable String leader,
        List<String> inSync,
        List<String> missing,
        int minInSync,
        Redundancy.@Nullable Level redundancy,
        long lastIndex,
        long commitIndex,
        long appliedIndex,
        long lag,
        List<Follower> followers,
        double commitsPerSecond,
        List<Double> commitRates,
        List<Double> lags,
        boolean storeReachable,
        @Nullable String fault,
        @Nullable String stalled) {

    /**
     * Another replica, as the leader knows it.
     *
     * @param lag number of entries of the leader's log that are not durable there
     * @param standby whether it is up to date, and not in sync only because the in-sync set is limited
     */
    public record Follower(String node, boolean inSync, boolean reachable, long lag, boolean standby) {}

    /** Returns how urgently the group needs attention. */
    public OpsLevel level() {
        if (fault != null || stalled != null || leader == null || redundancy == Redundancy.Level.REFUSING) {
            return OpsLevel.BAD;
        }
        boolean isWhole = redundancy == Redundancy.Level.FULL || leader.equals(NodeId.OTHER_SITE.value());
        return !isWhole || !storeReachable ? OpsLevel.WARN : OpsLevel.OK;
    }
}
