package dev.handover.archive;

/**
 * Thrown when a requested restore is not possible or not allowed. Nothing was changed. The message contains the reason
 * and what to do instead.
 */
public final class RestoreRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    public RestoreRefusedException(String message) {
        super(message);
    }

    public RestoreRefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
