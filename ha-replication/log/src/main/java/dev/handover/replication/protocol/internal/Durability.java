package dev.handover.replication.protocol.internal;

/** What outlives a replica's process. Later releases may add cases. */
public enum Durability {
    /** Its log. */
    DISK,
    /** Only the archive. The replica leads only with a store lease (D1), and needs {@link Event.OfDisposable}. */
    ARCHIVE,
    /** The same for a group without state, whose only member reports {@link Effect.LeadsAlone}. */
    MARK,
    /** The same, and the only member commits only what {@link Effect.WriteThrough} has stored. */
    WRITE_THROUGH;

    /** Returns whether a leader that is the only member has the short store lease, and a mark that says so. */
    public boolean setsMark() {
        return this == MARK || this == WRITE_THROUGH;
    }

    /**
     * Returns the store lease of a leader that is the only member (L1); {@link Long#MAX_VALUE} if it sets no mark.
     * Without state, it lasts as long as a job with the default patience may run (R32).
     */
    public long loneLeaseNanos() {
        return switch (this) {
            case WRITE_THROUGH -> 2_000_000_000L;
            case MARK -> 8_000_000_000L;
            case DISK, ARCHIVE -> Long.MAX_VALUE;
        };
    }
}
