package dev.handover.replication.protocol.internal;

/** An invariant of the protocol is violated. The replica stops itself. */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InvariantViolation(String message) {
        super(message);
    }
}
