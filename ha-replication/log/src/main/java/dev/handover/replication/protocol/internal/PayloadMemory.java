package dev.handover.replication.protocol.internal;

import java.util.Arrays;

/**
 * Memory that the payloads of many entries share, as the protocol core sees it. The core passes it on with its entries,
 * but does not read it, and does not know when it is free. A part of the memory is described by a single number,
 * because every entry contains one.
 */
public abstract class PayloadMemory {
    /** Maximum size of one memory in bytes. It allows the place of a part to fit into an int. */
    public static final int MAX_BYTES = 256 << 10;

    /** Maximum length of a part, in bytes. */
    public static final int MAX_PART = 32 << 10;

    /** Parts begin at multiples of this number of bytes. */
    public static final int ALIGNMENT = 8;

    private static final int LENGTH_BITS = 16;

    /** For subclasses. This class has no state. */
    protected PayloadMemory() {}

    /**
     * Returns the array. It must not be modified, and only those may read it that are known as readers of this memory.
     */
    public abstract byte[] bytes();

    /** Returns the place of a part, which combines its offset and length. */
    public static int place(int offset, int length) {
        if (offset < 0 || offset >= MAX_BYTES || offset % ALIGNMENT != 0 || length < 0 || length > MAX_PART) {
            throw new IllegalArgumentException("no part: " + length + " bytes from " + offset + " on");
        }
        return offset / ALIGNMENT << LENGTH_BITS | length;
    }

    /** Returns the offset in {@link #bytes} at which a part begins. */
    public static int offset(int place) {
        return (place >>> LENGTH_BITS) * ALIGNMENT;
    }

    /** Returns the length of a part in bytes. */
    public static int length(int place) {
        return place & (1 << LENGTH_BITS) - 1;
    }

    /** Returns a copy of a part. */
    public final byte[] copy(int place) {
        return Arrays.copyOfRange(bytes(), offset(place), offset(place) + length(place));
    }
}
