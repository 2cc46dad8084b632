package dev.handover.replication.storage.internal;

import java.util.List;

/**
 * The part of one log that is in a journal, in the order in which it was written. The log's segments may already
 * contain some of it.
 */
record HeldBack(List<Part> parts) {
    static final HeldBack NOTHING = new HeldBack(List.of());

    /** Bytes of the log from {@code offset} on. */
    record Part(long offset, byte[] bytes) {
        long end() {
            return offset + bytes.length;
        }
    }

    HeldBack {
        parts = List.copyOf(parts);
    }

    /** Returns the offset at which it begins, or {@link Long#MAX_VALUE} if it is empty. */
    long begin() {
        return parts.isEmpty() ? Long.MAX_VALUE : parts.get(0).offset;
    }

    /**
     * Replaces bytes that were read from the segments, at this offset of the log, by what the journal has for that
     * place.
     */
    void putOver(long offset, byte[] bytes, int at, int length) {
        if (parts.isEmpty() || offset + length <= begin()) {
            return;
        }
        for (Part part : parts) {
            long from = Math.max(offset, part.offset);
            long to = Math.min(offset + length, part.end());
            if (from < to) {
                System.arraycopy(
                        part.bytes, (int) (from - part.offset), bytes, at + (int) (from - offset), (int) (to - from));
            }
        }
    }
}
