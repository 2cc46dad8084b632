package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import java.util.UUID;

/**
 * Records in the configuration of an election that no leader can serve without a store lease (E2). It uses ids that are
 * otherwise random, so the record is part of each compare-and-set. Previews 1 to 7 stored elections without it. No
 * stored sample has one; see {@code ElectionTest} and {@code ElectionsTest}.
 *
 * <pre>
 * log id   u32 random, u32 TAG, u64 random   this replica is in memory, and needs the lease whenever it leads
 * nonce    u32 random, u32 TAG, u64 random   this leader and every earlier one that can still serve need it
 * </pre>
 */
public final class ElectionIds {

    /** Gives an id the version 8. Random ones have the version 4. */
    private static final int TAG = 0x656c_8001;

    private ElectionIds() {}

    /** Returns a log id or a nonce with the tag. */
    public static UUID tagged(UUID random) {
        long high = random.getMostSignificantBits() >>> Integer.SIZE << Integer.SIZE;
        return new UUID(high | TAG, random.getLeastSignificantBits());
    }

    /** Returns whether the replica has no log outside the memory of its process. */
    public static boolean isInMemory(ReplicaId replica) {
        return isTagged(replica.logId());
    }

    /** Returns whether a replica outside the in-sync set may replace the members after the store lease. */
    public static boolean isLeased(Configuration configuration) {
        return isTagged(configuration.nonce());
    }

    /**
     * Returns whether the configuration after this one is leased. Its previous leader counts, too, because that one
     * serves until a member learns of the change. With a spare member, even earlier ones can.
     *
     * @param self the proposer, which needs the lease
     */
    public static boolean isLeasedAfter(Configuration base, ReplicaId leader, ReplicaId self) {
        boolean nextNeedsLease = leader.equals(self) || isInMemory(leader);
        boolean lastNeedsLease = isLeased(base) || base.leader().equals(self) || isInMemory(base.leader());
        return nextNeedsLease && lastNeedsLease && base.spare() == 0;
    }

    private static boolean isTagged(UUID id) {
        return (int) id.getMostSignificantBits() == TAG;
    }
}
