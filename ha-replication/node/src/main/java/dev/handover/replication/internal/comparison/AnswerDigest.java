package dev.handover.replication.internal.comparison;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * Computes a digest of answers in their order, in a few nanoseconds for each. It detects accidental differences, not
 * intended ones. One thread.
 */
final class AnswerDigest {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0x9E3779B97F4A7C15L;
    private static final long REJECTED = 0x5bd1e9955bd1e995L;
    /** Length from which a checksum in hardware is faster. */
    private static final int LONG_ANSWER = 32;

    private final CRC32C checksum = new CRC32C();
    private long value;

    void begin() {
        value = 0;
    }

    void add(byte[] answer) {
        int length = answer.length;
        long sum = (value + length) * FACTOR;
        if (length >= LONG_ANSWER) {
            checksum.reset();
            checksum.update(answer, 0, length);
            value = mixed(sum ^ checksum.getValue() << 8);
            return;
        }
        int at = 0;
        for (; at + Long.BYTES <= length; at += Long.BYTES) {
            sum = mixed(sum ^ (long) LONGS.get(answer, at));
        }
        if (at < length && at > 0) {
            sum = mixed(sum ^ (long) LONGS.get(answer, length - Long.BYTES)); // some bytes are included twice
        } else if (at < length) {
            long rest = 0;
            for (; at < length; at++) {
                rest = rest << 8 | answer[at] & 0xff;
            }
            sum = mixed(sum ^ rest);
        }
        value = sum;
    }

    void add(long number) {
        value = mixed(value * FACTOR ^ number);
    }

    void addRejection() {
        value = mixed(value * FACTOR ^ REJECTED);
    }

    long value() {
        return value;
    }

    private static long mixed(long sum) {
        long product = (sum + 1) * FACTOR;
        return product
                ^ product >>> 29; // not a multiple of 8, so that a difference in repeated bytes cannot cancel itself
    }
}
