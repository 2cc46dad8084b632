package dev.handover.replication.protocol.internal;

import dev.handover.Configuration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Whether this replica wants commits that do not wait for the slowest member (R28). It does not, unless it is set.
 *
 * <p>The default of a node depends on the age of the group: groups of early previews keep their behaviour. The lineage
 * records the age: those previews drew UUIDs of version 4, and new groups get one of version 8. Needed for
 * preview-1/stored-closed.zip.
 */
public final class SpareSetting {
    /** The values of the setting. */
    public enum Wish {
        /** Commits wait for all members. */
        NEVER,
        /** Commits do not wait for the slowest member, unless preview 1 or 2 has created the group. */
        IN_NEW_GROUPS,
        /** Commits do not wait for the slowest member. */
        ALWAYS
    }

    private static final int NEW_VERSION = 8;
    private static final int VERSION_SHIFT = 12;

    private Wish wish = Wish.NEVER;
    private long reportedEpoch;
    private long reportedNanos;

    SpareSetting() {}

    /** Sets the value, before the replica starts. */
    public void set(Wish value) {
        wish = value;
    }

    /** Returns a lineage for a new history of a group, which keeps the default that the group had. */
    public static UUID lineageAfter(@Nullable UUID before, UUID random) {
        return before != null && before.version() == NEW_VERSION ? marked(random) : random;
    }

    UUID lineageOfNewGroup(UUID random) {
        return wish == Wish.NEVER ? random : marked(random);
    }

    private static UUID marked(UUID random) {
        long bits = random.getMostSignificantBits() & ~(0xFL << VERSION_SHIFT) | (long) NEW_VERSION << VERSION_SHIFT;
        return new UUID(bits, random.getLeastSignificantBits());
    }

    boolean isWanted(UUID lineage) {
        return wish == Wish.ALWAYS || wish == Wish.IN_NEW_GROUPS && lineage.version() == NEW_VERSION;
    }

    /**
     * Returns whether a follower reports its wish now: once for each epoch and connection, and with each heartbeat
     * while the group could have a spare member and has none.
     */
    boolean isReportDue(long now, long heartbeatNanos, long epoch, @Nullable Configuration configuration) {
        if (configuration == null || configuration.spare() > 0 || !isWanted(configuration.lineage())) {
            return false;
        }
        if (reportedEpoch == epoch && (configuration.inSync().size() <= 2 || now - reportedNanos < heartbeatNanos)) {
            return false;
        }
        reportedEpoch = epoch;
        reportedNanos = now;
        return true;
    }

    /** There is a new connection, whose other end knows nothing of earlier reports. */
    void reportAgain() {
        reportedEpoch = 0;
    }
}
