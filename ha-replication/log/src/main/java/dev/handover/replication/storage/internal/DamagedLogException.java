package dev.handover.replication.storage.internal;

import java.io.IOException;

/** Thrown when data that was synced to disk is missing or has changed. The message says what and where. */
final class DamagedLogException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String what;

    DamagedLogException(String what) {
        super(what);
        this.what = what;
    }

    String what() {
        return what;
    }
}
