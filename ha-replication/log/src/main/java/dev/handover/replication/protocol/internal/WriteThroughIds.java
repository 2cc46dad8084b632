package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import dev.handover.ReplicaId;
import java.util.UUID;

/**
 * Records in a configuration which leaders write through beside other members (L5). It uses ids that are otherwise
 * random, so the record is part of each compare-and-set. Ids without a tag are needed for
 * preview-4/stored-database.zip.
 *
 * <pre>
 * log id   u32 lease,  u32 TAG, u64 random   this replica writes through whenever it leads
 * nonce    u32 count,  u32 TAG, u64 random   the leaders of this many epochs before this one did
 * </pre>
 *
 * <p>The lease is {@code LONG_LEASE} for a replica that wants the long store lease, and otherwise any number.
 */
public final class WriteThroughIds {
    /** Gives an id the version 8. Random ones have the version 4. */
    private static final int TAG = 0x7774_8001;

    private static final int LONG_LEASE = 0x6c6f_6e67;
    private static final long MAX_EPOCHS = 0xffff_ffffL;

    private WriteThroughIds() {}

    /** Returns the log id of a replica that always writes through. */
    public static UUID logId(UUID random, boolean wantsLongLease) {
        return tagged(wantsLongLease ? LONG_LEASE : 0, random);
    }

    /** Returns whether the replica writes through whenever it leads. */
    public static boolean always(ReplicaId replica) {
        return isTagged(replica.logId());
    }

    /** Returns whether the leader writes through in this configuration, provided that its archive is the table. */
    public static boolean appliesTo(Configuration configuration) {
        return configuration.inSync().size() == 1 || always(configuration.leader());
    }

    static boolean wantsLongLease(ReplicaId replica) {
        return always(replica) && replica.logId().getMostSignificantBits() >>> Integer.SIZE == LONG_LEASE;
    }

    /** Returns whether a leader that knows this configuration, and sets marks, has the short store lease. */
    public static boolean hasShortLease(Configuration configuration) {
        boolean keepsLong =
                wantsLongLease(configuration.leader()) && configuration.featureLevel() >= FeatureLevels.LONG_LEASE;
        return configuration.inSync().size() == 1 || always(configuration.leader()) && !keepsLong;
    }

    /** Returns the nonce of the configuration that directly follows this one. */
    public static UUID nonceAfter(Configuration base, long nextEpoch, UUID random) {
        return always(base.leader()) ? tagged(Math.min(MAX_EPOCHS, nextEpoch - unbrokenSince(base)), random) : random;
    }

    /** Returns the first epoch from which all earlier leaders have always written through; at most the present one. */
    public static long unbrokenSince(Configuration configuration) {
        UUID nonce = configuration.nonce();
        return configuration.epoch() - (isTagged(nonce) ? nonce.getMostSignificantBits() >>> Integer.SIZE : 0);
    }

    private static UUID tagged(long number, UUID random) {
        return new UUID(number << Integer.SIZE | TAG, random.getLeastSignificantBits());
    }

    private static boolean isTagged(UUID id) {
        return (int) id.getMostSignificantBits() == TAG;
    }
}
