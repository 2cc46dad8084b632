package dev.handover.replication.internal.threads;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A number that one thread writes for every command and others read occasionally. It has its own cache lines. If
 * another thread wrote to fields in the same line, each write would have to wait for the other processor's copy of the
 * line.
 */
public final class ProgressCounter {
    /** Elements before and after the number: two lines of 64 bytes, because processors fetch lines in pairs. */
    private static final int PADDING = 128 / Long.BYTES;

    private final AtomicLongArray padded = new AtomicLongArray(2 * PADDING + 1);

    /** Sets the value. Only the one writing thread may call it. */
    public void set(long value) {
        padded.setRelease(PADDING, value);
    }

    /** Adds one. Only the one writing thread may call it. */
    void increment() {
        set(padded.getPlain(PADDING) + 1);
    }

    public long get() {
        return padded.getAcquire(PADDING);
    }
}
