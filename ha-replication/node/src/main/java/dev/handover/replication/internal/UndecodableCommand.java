package dev.handover.replication.internal;

import dev.handover.CommandRejectedException;

/**
 * The cause of a rejection that may depend on the release of the application, and not on the command alone.
 *
 * <p>A node that decodes its commands before it submits them numbers them from {@link #FIRST_CHECKED_SEQUENCE}. Some
 * release can therefore apply such a command, and a replica that cannot decode it stops. Lower numbers come from
 * previews and from state machines without a check, which let malformed commands into the log; those stay rejected.
 * Previews 1 to 5 stored such commands. No stored sample has one; see {@code TwoReleasesTest}.
 */
public final class UndecodableCommand extends Exception {
    public static final long FIRST_CHECKED_SEQUENCE = 1_000_000_000_000_001L;

    private static final long serialVersionUID = 1;

    private UndecodableCommand(String message) {
        super(message, null, false, false);
    }

    public static CommandRejectedException rejection(String message) {
        CommandRejectedException rejection = new CommandRejectedException(message);
        rejection.initCause(new UndecodableCommand(message));
        return rejection;
    }
}
