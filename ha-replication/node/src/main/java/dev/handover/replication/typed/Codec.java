package dev.handover.replication.typed;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns values into bytes and back. Used for commands, for results, and wherever a state machine writes its snapshots.
 *
 * <pre>{@code
 * final class OrderCodec implements Codec<PlaceOrder> {
 *     public byte[] encode(PlaceOrder order) {
 *         return (order.count() + " " + order.article()).getBytes(UTF_8);
 *     }
 *
 *     public PlaceOrder decode(byte[] bytes) {
 *         String[] parts = new String(bytes, UTF_8).split(" ", 2);
 *         return new PlaceOrder(parts[1], Integer.parseInt(parts[0]));
 *     }
 * }
 * }</pre>
 *
 * <p>Every replica decodes the same bytes, so the outcome must not depend on anything else, such as the locale, the
 * time or the settings of one process. The log keeps commands across releases, so a new release must decode the
 * commands that earlier ones encoded, with the same meaning. {@code docs/guides/state-machines.md} explains how to
 * change a format.
 *
 * <p>Both methods are called from several threads at the same time.
 *
 * @param <T> the type of the values
 */
public interface Codec<T extends @Nullable Object> {
    /**
     * Returns a codec that stores values as text in UTF-8, for example {@code Codec.text(BigDecimal::toString,
     * BigDecimal::new)} or {@code Codec.text(String::valueOf, Long::valueOf)}. It refuses text with half of a surrogate
     * pair, which UTF-8 cannot represent. {@code parse} must restore what {@code print} was given; that is not checked.
     */
    static <T> Codec<T> text(Function<? super T, String> print, Function<String, T> parse) {
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                String text = print.apply(value);
                int index = 0;
                while (index < text.length()) {
                    int codePoint = text.codePointAt(index);
                    if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                        throw new IllegalArgumentException("the text has half of a surrogate pair at index " + index
                                + ", which UTF-8 would store as '?'. Cut text only between code points, and store"
                                + " binary data as Base64");
                    }
                    index += Character.charCount(codePoint);
                }
                return text.getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public T decode(byte[] bytes) {
                return parse.apply(new String(bytes, StandardCharsets.UTF_8));
            }
        };
    }

    /**
     * Returns the bytes of a value. A value that {@link #decode} would not restore should be refused.
     *
     * @param value never null, because a null result of a state machine needs no codec
     * @throws IOException if the value cannot be encoded; any {@link RuntimeException} means the same
     */
    byte[] encode(T value) throws IOException;

    /**
     * Returns the value that the bytes represent, never null.
     *
     * @param bytes a new array, which may be changed and kept
     * @throws IOException if the bytes do not represent a value; any {@link RuntimeException} means the same. A command
     *     that a running release cannot decode is rejected, see {@link TypedStateMachine}
     */
    T decode(byte[] bytes) throws IOException;

    /**
     * Decodes a value that is about to be changed, for example by a shared map's {@code compute}. Override it if {@link
     * #decode} skips what only another release can read. The encoder must then keep that, or throw.
     *
     * <p>While builds differ, it also gets the commands of other nodes. A command with an encoder is refused, unless
     * its sender reads it the same after this release has decoded and encoded it.
     *
     * @param expected the caller's own copy of the value, whose parts the new value may contain; null if there is none.
     *     The encoder is used only if this copy matches the decoded value
     */
    default Revision<T> revise(byte[] bytes, @Nullable T expected) throws IOException {
        return new Revision<>(decode(bytes), null);
    }

    /**
     * Returns whether two encodings mean the same to this release. A node asks this about its command and the part that
     * another release knows, see {@link #revise}. By default, both are decoded and encoded, and the bytes are compared,
     * because {@code equals} may ignore fields. Override it if the bytes can differ, as by the order of a set.
     */
    default boolean readsAlike(byte[] first, byte[] second) throws IOException {
        return Arrays.equals(encode(decode(first)).clone(), encode(decode(second)));
    }

    /**
     * A value that is about to be changed.
     *
     * @param encoder encodes the new value with what the old bytes had besides; null if they had nothing else
     * @param unknown the names of what they had besides, for messages; may be empty
     */
    record Revision<T extends @Nullable Object>(T value, @Nullable Function<T, byte[]> encoder, Set<String> unknown) {
        /** Creates a revision without names. */
        public Revision(T value, @Nullable Function<T, byte[]> encoder) {
            this(value, encoder, Set.of());
        }
    }
}
