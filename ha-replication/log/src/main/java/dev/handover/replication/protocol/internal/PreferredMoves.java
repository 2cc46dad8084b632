package dev.handover.replication.protocol.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Limits how many groups of one node are transferred to a preferred leader at a time (R23), so that a node that leads
 * hundreds of groups does not give all of them away at once. Transfers that a caller requests are not limited. A
 * transfer that takes too long loses its place, but continues.
 *
 * <p>All groups of a node share one instance. Not thread-safe: only one thread at a time may use it.
 */
public final class PreferredMoves {
    /** Maximum number of groups that move at a time. */
    public static final int AT_MOST = 4;

    private record Place(BooleanSupplier underWay, long untilNanos) {}

    private final List<Place> taken;
    private final BooleanSupplier waits;

    /** Creates the limit of a node. */
    public PreferredMoves() {
        this(new ArrayList<>(AT_MOST), () -> false);
    }

    private PreferredMoves(List<Place> taken, BooleanSupplier waits) {
        this.taken = taken;
        this.waits = waits;
    }

    /** Returns the same limit for a group that gets no place while the condition holds. */
    public PreferredMoves unless(BooleanSupplier condition) {
        return new PreferredMoves(taken, condition);
    }

    /**
     * Takes a place if one is free, and returns whether it did. The place is free again when the move has ended, or the
     * time is over.
     *
     * @param underWay whether the move that is about to begin is still in progress
     * @param now time on the cores' clock, in nanoseconds
     * @param timeoutNanos for how long the place is kept at most
     */
    boolean begin(BooleanSupplier underWay, long now, long timeoutNanos) {
        taken.removeIf(place -> now - place.untilNanos >= 0 || !place.underWay.getAsBoolean());
        if (taken.size() >= AT_MOST || waits.getAsBoolean()) {
            return false;
        }
        taken.add(new Place(underWay, now + timeoutNanos));
        return true;
    }
}
