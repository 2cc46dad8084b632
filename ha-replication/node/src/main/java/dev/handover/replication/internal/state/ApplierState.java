package dev.handover.replication.internal.state;

import dev.handover.HandoverException;
import org.jspecify.annotations.Nullable;

/**
 * Whether a {@link GroupApplier} still applies entries, and why not.
 *
 * @param contradiction how the state machine contradicts a record of outcomes, with the remedy; null if it does not
 * @param stopReason why nothing is applied or answered any longer, even after a snapshot; null before the stop
 */
record ApplierState(Health health, @Nullable String contradiction, @Nullable HandoverException stopReason) {
    /** What is known about the state machine. */
    enum Health {
        SOUND,
        /** It has thrown an exception, or could not be restored. */
        FAILED,
        /** It has another outcome than a record. A snapshot may still replace it (O4). */
        CONTRADICTED,
        /** A ruling has found it to be wrong. It still gets the callbacks of its stop, and is then dismissed. */
        OUTVOTED,
        /** It differs from the other replicas for good. */
        DISMISSED
    }

    static final ApplierState APPLYING = new ApplierState(Health.SOUND, null, null);

    ApplierState failed() {
        Health next = health == Health.SOUND ? Health.FAILED : health == Health.OUTVOTED ? Health.DISMISSED : health;
        return new ApplierState(next, contradiction, stopReason);
    }

    ApplierState contradicted(String how) {
        return new ApplierState(Health.CONTRADICTED, how, stopReason);
    }

    ApplierState dismissed() {
        return new ApplierState(hasFailed() ? Health.DISMISSED : Health.OUTVOTED, contradiction, stopReason);
    }

    ApplierState restored() {
        return new ApplierState(Health.SOUND, null, stopReason);
    }

    ApplierState stopped(HandoverException reason) {
        return new ApplierState(health, contradiction, reason);
    }

    /** Returns whether the state machine must not be called. */
    boolean hasFailed() {
        return health != Health.SOUND && health != Health.OUTVOTED;
    }

    boolean hasEnded() {
        return hasFailed() || stopReason != null;
    }

    /** Returns whether the state contradicts the log, and waits for a snapshot. */
    boolean isWrong() {
        return health == Health.CONTRADICTED && stopReason == null;
    }

    boolean isDismissed() {
        return health == Health.OUTVOTED || health == Health.DISMISSED;
    }
}
