package dev.handover.archive.internal.maintenance;

import java.io.IOException;

/** Thrown if another node has merged the same objects. This node's list is out of date and must be read again. */
final class ConcurrentMergeException extends IOException {
    private static final long serialVersionUID = 1;

    ConcurrentMergeException(String name, Throwable cause) {
        super(name + " is gone; perhaps another node has merged it", cause);
    }
}
