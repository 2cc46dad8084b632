package dev.handover.archive.internal.reader;

/**
 * Thrown when a requested restore is not possible or not allowed. Nothing was changed. The message contains the reason
 * and what to do instead.
 */
public final class RestoreRefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RestoreRefusedException(String message) {
        super(message);
    }

    RestoreRefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
