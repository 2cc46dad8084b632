package dev.handover.archive.internal.store;

import java.io.IOException;

/** Thrown if the store has not answered for so long that the operation was given up. */
public final class StoreTimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    StoreTimeoutException(String message) {
        super(message);
    }
}
