package dev.handover.replication.recovery.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

/**
 * Ids that show which earlier ids they replace. {@code ha-admin recover} gives them to the lineages of groups and to
 * the store of voters, so that a node with an old directory recognises that its history was replaced. Stored formats
 * see ordinary UUIDs. Ids without a predecessor are needed for preview-1/stored-closed.zip.
 *
 * <pre>
 * 64 bits  family: the first half of the id that is replaced
 *  4 bits  0101, which no random UUID has
 * 30 bits  generation: seconds since 2026, and above that of every id that the command has found
 * 30 bits  random
 * </pre>
 */
public final class Succession {
    /** Name of the record that a database or ZooKeeper has from its first recovery on. */
    public static final String RECORD = "recovered";

    private static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");
    private static final long MARK = 0b0101;
    private static final int BITS = 30;
    private static final long MASK = (1L << BITS) - 1;

    private Succession() {}

    /** Returns the generation of an id; 0 if no recovery has made it. */
    public static long generation(UUID id) {
        long low = id.getLeastSignificantBits();
        return low >>> 2 * BITS == MARK ? low >>> BITS & MASK : 0;
    }

    /**
     * Returns the generation of a recovery at this time. A clock far in the future is ignored, so that room is left.
     */
    public static long nextGeneration(long highestKnown, Instant now) {
        long seconds = Duration.between(ORIGIN, now).toSeconds();
        return Math.min(MASK, Math.max(highestKnown + 1, seconds < MASK - 1_000_000 ? seconds : 0));
    }

    /** Returns an id of this generation in the family of {@code before}. */
    public static UUID after(UUID before, long generation, UUID random) {
        return new UUID(
                before.getMostSignificantBits(),
                MARK << 2 * BITS | generation << BITS | random.getLeastSignificantBits() & MASK);
    }

    /** Returns whether both ids come from the same one. */
    public static boolean isRelated(UUID one, UUID other) {
        return one.getMostSignificantBits() == other.getMostSignificantBits();
    }

    /** Returns whether a recovery has put {@code newer} in the place of {@code older}. */
    public static boolean replaces(UUID newer, UUID older) {
        return isRelated(newer, older) && generation(newer) > generation(older);
    }
}
