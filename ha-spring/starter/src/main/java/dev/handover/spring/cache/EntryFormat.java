package dev.handover.spring.cache;

import dev.handover.replication.typed.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The name and the bytes of an entry in the shared map.
 *
 * <pre>
 * name  = text of the key | "~" SHA-256 of an encoded key
 * entry = value | u8 2, length i32, encoded key, value
 * value = nothing, for null | u8 1, encoded value
 * </pre>
 *
 * Previews 4 and 5 stored only the first form. A text that they {@linkplain CacheKeys#mayBeGuessed may have guessed}
 * gets the second form with an empty key, so that their entries are recognized. No stored sample has such an entry, or
 * one of their stamps; see {@code SharedCacheTest}.
 */
final class EntryFormat {
    static final String OPAQUE = "~";

    /** The end of an anchor's name among the stamps of evictions. */
    static final String ANCHOR = OPAQUE + "anchor";

    /** Values are encoded before they reach the map, so that a present one need not be readable. */
    static final Codec<byte[]> BYTES = new Codec<>() {
        @Override
        public byte[] encode(byte[] value) {
            return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    };

    private static final byte VALUE = 1;
    private static final byte WITH_KEY = 2;
    private static final int HEAD = 1 + Integer.BYTES;

    private EntryFormat() {}

    static byte[] encode(@Nullable Object value, Codec<Object> codec) {
        if (value == null) {
            return new byte[0];
        }
        try {
            byte[] encoded = codec.encode(value);
            return ByteBuffer.allocate(1 + encoded.length)
                    .put(VALUE)
                    .put(encoded)
                    .array();
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    static @Nullable Object decode(byte[] value, Codec<Object> codec) throws IOException {
        if (value.length > 0 && value[0] != VALUE) {
            throw new IOException("no SharedCacheManager has written it; give the other cache another name");
        }
        return value.length == 0 ? null : codec.decode(Arrays.copyOfRange(value, 1, value.length));
    }

    static byte[] entry(Key key, byte[] value) {
        if (key instanceof Key.Text known && !CacheKeys.mayBeGuessed(known.text())) {
            return value;
        }
        byte[] encoded = key instanceof Key.Opaque opaque ? Objects.requireNonNull(opaque.encoded()) : new byte[0];
        return ByteBuffer.allocate(HEAD + encoded.length + value.length)
                .put(WITH_KEY)
                .putInt(encoded.length)
                .put(encoded)
                .put(value)
                .array();
    }

    /** Returns whether the entry may belong to another key than its name says. */
    static boolean isGuessed(String name, byte[] entry) {
        return valueOffset(entry) == 0 && CacheKeys.mayBeGuessed(name);
    }

    /** The stamps that previews 4 and 5 have stored are one byte shorter. */
    static boolean isStampOfPreview(byte[] stamp) {
        return stamp.length == Long.BYTES;
    }

    static byte[] key(byte[] entry) {
        return Arrays.copyOfRange(entry, HEAD, valueOffset(entry));
    }

    /** Returns null if there is no entry that may be used. */
    static byte @Nullable [] value(String name, byte @Nullable [] entry) {
        if (entry == null || isGuessed(name, entry)) {
            return null;
        }
        int offset = valueOffset(entry);
        return offset == 0 ? entry : Arrays.copyOfRange(entry, offset, entry.length);
    }

    private static int valueOffset(byte[] entry) {
        int length = entry.length >= HEAD && entry[0] == WITH_KEY
                ? ByteBuffer.wrap(entry).getInt(1)
                : -1;
        return length < 0 || length > entry.length - HEAD ? 0 : HEAD + length;
    }
}
