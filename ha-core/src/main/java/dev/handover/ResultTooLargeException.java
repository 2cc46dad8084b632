package dev.handover;

/**
 * Thrown when a command was applied, but its result does not fit into a message from the leader to the caller's node.
 * Submitting the command again applies it a second time. Fetch large data with a read, which the caller's own node
 * answers, or raise {@code maxFrameBytes} of the transport on all nodes.
 */
public final class ResultTooLargeException extends HandoverException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception with a message that names the size, the limit and the remedy. */
    public ResultTooLargeException(String message) {
        super(Retry.MAY_APPLY_TWICE, message);
    }
}
