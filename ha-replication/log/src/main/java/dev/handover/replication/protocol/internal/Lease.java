package dev.handover.replication.protocol.internal;

/**
 * The right of a replica to answer a read without asking others (R16, R30). It is checked <em>after</em> the read was
 * executed, with a clock that is read at that moment. A pause at any earlier point therefore makes the read wait for a
 * confirmation round, but never stale.
 *
 * @param term number of the replica's lease, from 1; {@link Effect.LeaseDropped} ends it and all earlier ones
 * @param untilNanos end of the lease on the clock of {@link Event.Tick}; from then on another leader may have
 *     committed something
 */
public record Lease(long term, long untilNanos) {
    /**
     * Returns whether no other leader can have committed anything up to now.
     *
     * @param droppedTerm term of the newest {@link Effect.LeaseDropped}; 0 before the first
     * @param nowNanos time that was read after the read was executed
     */
    public boolean holds(long droppedTerm, long nowNanos) {
        return term > droppedTerm && nowNanos - untilNanos < 0; // R16: a lease ends with its term or its time
    }
}
