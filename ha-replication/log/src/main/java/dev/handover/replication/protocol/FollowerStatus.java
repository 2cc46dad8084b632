package dev.handover.replication.protocol;

import dev.handover.ReplicaId;

/**
 * State of another replica, as its leader sees it.
 *
 * @param id identity of the replica
 * @param inSync whether the replica is in sync, so that commits wait for it
 * @param reachable whether the replica can be reached, as far as is known
 * @param durableIndex everything up to this index is on the replica's disk, as acknowledged in the leader's epoch
 * @param silentNanos time since the replica was last heard, in nanoseconds
 * @param standby whether the replica is up to date, and outside the in-sync set only because its size is limited
 */
public record FollowerStatus(
        ReplicaId id, boolean inSync, boolean reachable, long durableIndex, long silentNanos, boolean standby) {}
