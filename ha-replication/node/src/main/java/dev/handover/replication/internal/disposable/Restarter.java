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
        IF_MARKED,
        ALWAYS
    }

    /** Returns whether the stored configuration can have a mark (L4). */
    boolean mayBeMarked(State seen);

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
