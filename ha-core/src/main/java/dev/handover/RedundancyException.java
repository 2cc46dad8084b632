package dev.handover;

import java.time.Duration;

/**
 * Thrown when fewer replicas are in sync than {@code minInSync} requires, or when replicas of another release do not
 * answer whether they can read a command. The write was refused and not applied.
 */
public final class RedundancyException extends HandoverException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names the group and the remedy. */
    public RedundancyException(String message) {
        super(Retry.SAFE, Duration.ofSeconds(1), message);
    }
}
