package dev.handover.replication.register.internal;

import java.util.Arrays;
import java.util.UUID;

/**
 * Reads what {@link ByteWriter} has written. Everything else is refused with an {@link IllegalArgumentException}, whose
 * message names the field.
 */
final class ByteReader {
    private final byte[] bytes;
    private int at;

    ByteReader(byte[] bytes) {
        this.bytes = bytes;
    }

    private int take(int length, String field) {
        if (length < 0 || length > bytes.length - at) {
            throw new IllegalArgumentException(
                    field + " needs " + length + " bytes at " + at + ", and there are " + (bytes.length - at));
        }
        int from = at;
        at += length;
        return from;
    }

    boolean hasMore() {
        return at < bytes.length;
    }

    void end() {
        if (hasMore()) {
            throw new IllegalArgumentException((bytes.length - at) + " bytes are left at " + at);
        }
    }

    int u8(String field) {
        return bytes[take(1, field)] & 0xff;
    }

    boolean bool(String field) {
        int value = u8(field);
        if (value > 1) {
            throw new IllegalArgumentException(field + " is " + value + ", not 0 or 1");
        }
        return value == 1;
    }

    int i32(String field) {
        int from = take(4, field);
        int value = 0;
        for (int i = 0; i < 4; i++) {
            value = value << 8 | bytes[from + i] & 0xff;
        }
        return value;
    }

    long i64(String field) {
        int from = take(8, field);
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = value << 8 | bytes[from + i] & 0xff;
        }
        return value;
    }

    UUID uuid(String field) {
        return new UUID(i64(field), i64(field));
    }

    /** Returns a count of things of at least this size, so that a damaged one cannot ask for much memory. */
    int count(String field, int size) {
        int count = i32(field);
        if (count < 0 || count > (bytes.length - at) / size) {
            throw new IllegalArgumentException(
                    field + " is " + count + ", and there are " + (bytes.length - at) + " bytes");
        }
        return count;
    }

    byte[] bytes(String field) {
        int length = i32(field);
        int from = take(length, field);
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    String wide(String field) {
        int length = count(field, 2);
        char[] text = new char[length];
        for (int i = 0; i < length; i++) {
            text[i] = (char) (u8(field) << 8 | u8(field));
        }
        return new String(text);
    }

    String text(String field) {
        int length = i32(field);
        int from = take(length, field);
        char[] text = new char[length];
        for (int i = 0; i < length; i++) {
            byte one = bytes[from + i];
            if (one < 0) {
                throw new IllegalArgumentException(field + " has the byte " + (one & 0xff) + ", which is not ASCII");
            }
            text[i] = (char) one;
        }
        return new String(text);
    }
}
