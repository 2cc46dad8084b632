package dev.handover.guard;

/** The order in which a group tries its endpoints. Ejected endpoints are always left out. */
public enum Selection {
    /** The order in which they were given: for a primary and its replacements. */
    FAIL_OVER,
    /** In turn. */
    ROUND_ROBIN,
    /** Those with the fewest calls of this group in progress first; in turn if they have equally many. */
    LEAST_LOADED,
    /** The leader first, as far as it is known, then the others in turn. */
    LEADER_FIRST
}
