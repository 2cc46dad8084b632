package dev.handover.shared;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.handover.replication.typed.Codec;
import dev.handover.replication.typed.Codec.Revision;
import dev.handover.shared.SharedContent.Entry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the keys, values and times to live of one map to their stored forms and back. Never blocks. Any thread.
 *
 * <p>Keys are stored as text. The bytes of a key codec are read as UTF-8, so that a key such as 42 is the same as "42"
 * in a map with text keys. Each byte that is not part of valid UTF-8 becomes an unpaired surrogate from U+DC80 to
 * U+DCFF. Valid UTF-8 never yields those, so different bytes give different text.
 */
final class MapCodec<K, V> {
    /** The codec of maps that were given none. */
    static final Codec<String> TEXT = Codec.text(text -> text, text -> text);

    /** A longer time to live has no end. */
    private static final Duration LONGEST = Duration.ofDays(365 * 1000L);

    private static final int ESCAPE = 0xDC00;

    private final String name;
    private final @Nullable Codec<K> keys;
    private final Codec<V> values;

    private MapCodec(String name, @Nullable Codec<K> keys, Codec<V> values) {
        this.name = Objects.requireNonNull(name, "name");
        this.keys = keys;
        this.values = Objects.requireNonNull(values, "codec");
    }

    /** Returns the codec of a map with text keys. */
    static <V> MapCodec<String, V> of(String name, Codec<V> values) {
        return new MapCodec<>(name, null, values);
    }

    static <K, V> MapCodec<K, V> of(String name, Codec<K> keys, Codec<V> values) {
        return new MapCodec<>(name, Objects.requireNonNull(keys, "keyCodec"), values);
    }

    /** Returns the name of the map. */
    String name() {
        return name;
    }

    Codec<V> values() {
        return values;
    }

    // ---- keys

    /** Returns the stored form of a key. */
    String text(K key) {
        Objects.requireNonNull(key, "key");
        if (keys == null) {
            return (String) key;
        }
        try {
            return toText(keys.encode(key));
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "map '" + name + "': the key '" + key + "' cannot be encoded, and nothing has changed: " + e, e);
        }
    }

    /**
     * Returns the stored form of the argument of a query such as {@link java.util.Map#get}; null if it cannot be a key
     * of this map. A codec may accept an object of another type, such as "7" for 7, so the result is decoded again.
     */
    @SuppressWarnings("unchecked") // checked by the round trip
    @Nullable
    String textOfQuery(@Nullable Object key) {
        if (keys == null || key == null) {
            return key instanceof String text ? text : null;
        }
        byte[] bytes;
        try {
            bytes = keys.encode((K) key);
        } catch (ClassCastException anotherType) {
            return null;
        } catch (Exception e) {
            throw new IllegalArgumentException("map '" + name + "': the key '" + key + "' cannot be encoded: " + e, e);
        }
        String text = toText(bytes);
        try {
            K decoded = keys.decode(bytes);
            return decoded.getClass().isInstance(key) || decoded.equals(key) ? text : null;
        } catch (IOException | RuntimeException noKey) {
            return null;
        }
    }

    /** Returns the key with this stored form. */
    @SuppressWarnings("unchecked") // without a codec, K is String
    K key(String text) {
        if (keys == null) {
            return (K) text;
        }
        try {
            return Objects.requireNonNull(keys.decode(toBytes(text)), "the codec has returned null");
        } catch (Exception e) {
            throw new IllegalStateException(
                    "map '" + name + "': the key '" + text + "' cannot be decoded: " + e
                            + ". Use the same key codec on all instances, or remove the entry through a map with"
                            + " text keys",
                    e);
        }
    }

    static String toText(byte[] bytes) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
        }
        return out.flip().toString();
    }

    /** Reverses {@link #toText}, and refuses text that it never returns. */
    static byte[] toBytes(String text) throws IOException {
        if (text.chars().noneMatch(c -> Character.isSurrogate((char) c))) {
            return text.getBytes(UTF_8);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        text.codePoints().forEach(point -> {
            if ((point & ~0xff) == ESCAPE) {
                out.write(point);
            } else {
                out.writeBytes(Character.toString(point).getBytes(UTF_8));
            }
        });
        byte[] bytes = out.toByteArray();
        if (!toText(bytes).equals(text)) {
            throw new IOException("it has half of a surrogate pair, and was not written with a key codec");
        }
        return bytes;
    }

    // ---- values

    byte[] encode(String key, V value) {
        return encode(key, value, null);
    }

    /** Encodes a value as the successor of another one, if there is one. */
    byte[] encode(String key, V value, @Nullable Revision<V> before) {
        Objects.requireNonNull(value, "value");
        Function<V, byte[]> encoder = before == null ? null : before.encoder();
        try {
            return encoder == null ? values.encode(value) : encoder.apply(value);
        } catch (Exception e) {
            throw new IllegalArgumentException(
                    "map '" + name + "': the value for '" + key + "' cannot be encoded, and nothing has changed: " + e,
                    e);
        }
    }

    V decode(String key, byte[] value) {
        try {
            return values.decode(own(value));
        } catch (Exception e) {
            throw unreadable(key, e);
        }
    }

    Revision<V> revise(String key, byte[] value) {
        return revise(key, value, null);
    }

    /** Decodes a value that is about to be changed, see {@link Codec#revise}. */
    Revision<V> revise(String key, byte[] value, @Nullable V expected) {
        try {
            return values.revise(own(value), expected);
        } catch (Exception e) {
            throw unreadable(key, e);
        }
    }

    private byte[] own(byte[] value) {
        return TEXT.equals(values) ? value : value.clone(); // another codec may keep the array
    }

    private IllegalStateException unreadable(String key, Exception cause) {
        return new IllegalStateException(
                "map '" + name + "': the value of '" + key + "' cannot be decoded: " + cause
                        + ". Use the same codec on all instances, and one that still reads older values",
                cause);
    }

    /**
     * Returns the bytes of a value as the successor of another one.
     *
     * @param encoded the value as it was given; this counts if the application has modified the value since
     */
    byte[] succeeding(String key, V value, byte[] encoded, Revision<V> before) {
        if (before.encoder() == null) {
            return encoded;
        }
        V given = Arrays.equals(encoded, encode(key, value)) ? value : decode(key, encoded);
        return encode(key, given, before).clone();
    }

    @Nullable
    V decodeOrNull(String key, @Nullable Entry entry) {
        return entry == null ? null : decode(key, entry.value());
    }

    /**
     * Returns whether the entry's decoded value equals the expected one or is encoded as the same bytes.
     *
     * @throws IllegalArgumentException if values cannot be compared in either way
     */
    boolean matches(String key, V expected, V present, Entry entry) {
        if (Objects.deepEquals(expected, present)) {
            return true;
        }
        byte[] encoded = encode(key, present); // the stored bytes may have an older format
        if (Arrays.equals(encoded, encode(key, expected))) {
            return true;
        }
        V again = decode(key, entry.value());
        if (!Objects.deepEquals(present, again) && !Arrays.equals(encoded, encode(key, again))) {
            throw new IllegalArgumentException("map '" + name + "': a comparison can never succeed, because "
                    + expected.getClass().getName() + " has no equals method and the codec gives other bytes each"
                    + " time. Add equals, or use compute");
        }
        return false;
    }

    /** Does the same as {@link #matches} for the argument of a query, which may have another type. */
    @SuppressWarnings("unchecked") // has the class of a value
    boolean matchesQuery(String key, Object expected, Entry entry) {
        V present = decode(key, entry.value());
        return expected.equals(present)
                || present.getClass().isInstance(expected) && matches(key, (V) expected, present, entry);
    }

    // ---- times

    /** Returns a time to live as requests have it. */
    long millis(Duration timeToLive) {
        if (timeToLive.isNegative() || timeToLive.isZero()) {
            throw new IllegalArgumentException("map '" + name + "': a time to live of " + timeToLive
                    + " is not above zero; to remove an entry, call remove");
        }
        return timeToLive.compareTo(LONGEST) >= 0
                ? Batch.ENDLESS
                : timeToLive.plusNanos(999_999).toMillis(); // never shorter
    }
}
