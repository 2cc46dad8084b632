package dev.handover.replication.internal.recover;

import dev.handover.GroupId;
import dev.handover.ReplicaId;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What a log, or an archive, has of a group.
 *
 * @param replica null for the archive
 * @param lastMillis log time of the last entry
 * @param boot how often the replica has started
 * @param featureLevel that its snapshots need
 * @param isCopy whether it was copied while its node was running
 */
record Copy(
        GroupId group,
        @Nullable ReplicaId replica,
        UUID lineage,
        long highestEpoch,
        long lastEpoch,
        long lastIndex,
        long lastMillis,
        long boot,
        int featureLevel,
        boolean isCopy) {
    /**
     * Orders copies by their last entries (R3). This also holds across recoveries, because a new history writes in
     * higher epochs, and one that has written nothing is as good as the copy that it began with.
     */
    static final Comparator<Copy> BY_TAIL =
            Comparator.comparingLong(Copy::lastEpoch).thenComparingLong(Copy::lastIndex);

    boolean isArchive() {
        return replica == null;
    }

    ReplicaId owner() {
        return Objects.requireNonNull(replica, "replica");
    }

    /** Returns where the copy is, in words. */
    String place() {
        return replica == null ? "the archive" : "node " + replica.node();
    }

    @Override
    public String toString() {
        return place() + " (entry " + lastIndex + " of " + Instant.ofEpochMilli(lastMillis) + ")";
    }
}
