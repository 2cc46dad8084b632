package dev.handover.replication.internal.recover;

import java.io.IOException;

/** The command has changed nothing, for a reason that the message names with its remedy. */
public final class RefusalException extends IOException {
    private static final long serialVersionUID = 1;

    RefusalException(String message) {
        super(message);
    }
}
