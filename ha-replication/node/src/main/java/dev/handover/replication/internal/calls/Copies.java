package dev.handover.replication.internal.calls;

import dev.handover.replication.protocol.internal.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Copies arrays that are passed between the library and the application. Each side may then reuse its own array.
 * Changes to a shared one could make replicas differ without notice.
 */
public final class Copies {
    private static final byte[] NOTHING = {};

    private Copies() {}

    public static byte[] of(byte[] bytes) {
        return bytes.length == 0 ? NOTHING : bytes.clone();
    }

    /** Copies the answer to a query, which may be null. */
    public static byte @Nullable [] ofAnswer(byte @Nullable [] bytes) {
        return bytes == null ? null : of(bytes);
    }

    /**
     * Returns the payload for a state machine. An entry whose payload is part of a larger memory block creates a new
     * array anyway.
     */
    public static byte[] payloadOf(LogEntry entry) {
        return entry.memory() == null ? of(entry.payload()) : entry.payload();
    }
}
