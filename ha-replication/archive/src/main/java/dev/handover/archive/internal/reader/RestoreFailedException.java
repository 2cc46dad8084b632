package dev.handover.archive.internal.reader;

import java.io.IOException;

/** Thrown if something in the archive cannot be read and another attempt would not help. */
public final class RestoreFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    public RestoreFailedException(String message) {
        super(message);
    }

    public RestoreFailedException(String message, Throwable cause) {
        super(message, cause);
    }
}
