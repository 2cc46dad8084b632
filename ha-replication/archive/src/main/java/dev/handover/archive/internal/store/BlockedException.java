package dev.handover.archive.internal.store;

import java.io.IOException;

/** Thrown if this node can archive nothing until an operator has done what the message says. */
public final class BlockedException extends IOException {
    private static final long serialVersionUID = 1;

    public BlockedException(String message) {
        super(message);
    }
}
