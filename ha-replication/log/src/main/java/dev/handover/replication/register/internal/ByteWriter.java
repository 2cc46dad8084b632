package dev.handover.replication.register.internal;

import java.util.Arrays;
import java.util.UUID;

/** Bytes in the order of the network, as {@link ByteReader} reads them. */
final class ByteWriter {
    private byte[] bytes = new byte[256];
    private int length;

    byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }

    private int room(int more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more));
        }
        int at = length;
        length += more;
        return at;
    }

    ByteWriter u8(int value) {
        int at = room(1);
        bytes[at] = (byte) value;
        return this;
    }

    ByteWriter bool(boolean value) {
        return u8(value ? 1 : 0);
    }

    ByteWriter i32(int value) {
        int at = room(4);
        for (int i = 0; i < 4; i++) {
            bytes[at + i] = (byte) (value >>> (24 - 8 * i));
        }
        return this;
    }

    ByteWriter i64(long value) {
        int at = room(8);
        for (int i = 0; i < 8; i++) {
            bytes[at + i] = (byte) (value >>> (56 - 8 * i));
        }
        return this;
    }

    ByteWriter uuid(UUID value) {
        return i64(value.getMostSignificantBits()).i64(value.getLeastSignificantBits());
    }

    ByteWriter bytes(byte[] value) {
        i32(value.length);
        int at = room(value.length);
        System.arraycopy(value, 0, bytes, at, value.length);
        return this;
    }

    /** Texts of people may have any character. */
    ByteWriter wide(String value) {
        i32(value.length());
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            u8(c >>> 8).u8(c);
        }
        return this;
    }

    /** Names have ASCII characters only. */
    ByteWriter text(String value) {
        i32(value.length());
        int at = room(value.length());
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c >= 128) {
                throw new IllegalArgumentException("'" + value + "' has the character '" + c + "', which is not ASCII");
            }
            bytes[at + i] = (byte) c;
        }
        return this;
    }
}
