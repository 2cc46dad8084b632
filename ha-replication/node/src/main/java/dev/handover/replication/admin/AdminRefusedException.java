package dev.handover.replication.admin;

import java.io.IOException;

/** Thrown when a node refuses an operator's request. Nothing was changed; the message has the reason. */
public final class AdminRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    public AdminRefusedException(String message) {
        super(message);
    }
}
