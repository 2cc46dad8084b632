package dev.handover;

/**
 * Thrown by the application's state machine to reject a command that has changed nothing. Every replica records the
 * rejection as the command's answer, and the caller gets this exception with the same message, on any node. The same
 * command will most likely be rejected again: correct what the message names.
 *
 * <p>The log records the rejection, and a replica that replays the command does not pass it to the state machine. If a
 * caller repeats it after a failover, the new leader may therefore give a general message.
 *
 * <p>A command that a running release of the application cannot read is rejected before it enters the log.
 *
 * <p>It has no stack trace, because a rejection is an ordinary answer and can be frequent.
 */
public final class CommandRejectedException extends HandoverException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates a rejection.
     *
     * @param message tells the caller what is wrong with the command. It is replicated, so it must depend only on the
     *     command and the state. The caller gets at most the first 4,096 characters
     */
    public CommandRejectedException(String message) {
        super(Retry.NEVER, message);
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
