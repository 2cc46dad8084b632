package dev.handover.replication.internal.disposable;

import dev.handover.replication.register.internal.RestartRules.State;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Gives a group whose members are gone to this replica, when {@link GroupRestart} says so. */
interface Restarter {

    /** When an attempt gives this replica the leadership. */
    enum Begins {
        /** It only takes what the archive has. */
        NOT_YET,
        /** Only the short lease has ended (L4). */
        IF_SHORT_LEASE,
        /** The store lease has ended, but holders of locks may still act. So nothing may be lost (L5). */
        IF_COMPLETE,
        ALWAYS,
        /** The same, but the database has lost changes. So even rows without a gap may lack entries (D7). */
        AFTER_ROLLBACK;

        /** Returns whether the attempt may give up entries, because the whole wait of D4 has passed. */
        boolean mayLose() {
            return this == ALWAYS || this == AFTER_ROLLBACK;
        }
    }

    /** Returns whether the stored configuration can have a mark of the short lease (L4). */
    boolean mayHaveShortLease(State seen);

    /** Returns whether the database should have all entries that were acknowledged (L1). */
    default boolean isWrittenThrough(State seen) {
        return false;
    }

    /**
     * Begins one attempt.
     *
     * @param since when this replica last knew a leader
     * @param isWanted whether the register is still as it was seen
     * @param worker runs what blocks
     * @return completes with false if it was to begin with a mark, and has found none or not all entries
     */
    CompletableFuture<Boolean> start(
            State seen, Begins begins, Instant since, BooleanSupplier isWanted, Executor worker);
}
