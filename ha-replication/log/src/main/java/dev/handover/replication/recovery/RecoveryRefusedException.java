package dev.handover.replication.recovery;

/**
 * Thrown when a forced recovery is not necessary or could do harm. Nothing was changed. The message has the reason and
 * what to do instead.
 */
public final class RecoveryRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    public RecoveryRefusedException(String message) {
        super(message);
    }
}
