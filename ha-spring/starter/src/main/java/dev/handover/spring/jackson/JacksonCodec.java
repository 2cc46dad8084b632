package dev.handover.spring.jackson;

import dev.handover.replication.typed.Codec;
import dev.handover.spring.jackson.JsonFormats.Format;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * Encodes values as JSON with Jackson 3, which is part of Spring Boot 4. With Spring Boot 3.5, add {@code
 * tools.jackson.core:jackson-databind} beside Jackson 2. Stored values then keep their bytes and their meaning when the
 * application moves to Spring Boot 4.
 *
 * <pre>{@code
 * @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
 * sealed interface OrderCommand {
 *     @JsonTypeName("place")
 *     record Place(String article, int count) implements OrderCommand {}
 *
 *     @JsonTypeName("ship")
 *     record Ship(long order) implements OrderCommand {}
 * }
 *
 * Codec<OrderCommand> codec = JacksonCodec.of(OrderCommand.class);
 * }</pre>
 *
 * <p>A value is read as it was written, or it is refused: {@link #encode} reads its JSON again and compares the result
 * with the value, field by field. Fields that are {@code transient} or have {@code @JsonIgnore} are left out. A
 * collection may come back in another implementation, and a set or map in another order.
 *
 * <p>Releases that add or remove fields can read each other's values as follows:
 *
 * <ul>
 *   <li>A field that this release does not know is skipped in decoding. A shared map keeps it when it changes
 *       the value, or throws, see {@link #revise}. A command is refused while this release runs, unless its sender
 *       reads it the same without the field. Neither applies to a field that {@code @JsonIgnoreProperties} names.
 *   <li>A missing field is null, 0 or false, so a new release reads the commands of an older one. In Kotlin, it gets
 *       its default argument, unless the codec has the application's own mapper.
 *   <li>A subtype or an enum constant that this release does not know cannot be decoded.
 * </ul>
 *
 * <p>Maps are written in the order of their keys, so that equal results have equal bytes on every replica. Sets are
 * written in their own iteration order, so use sorted sets.
 *
 * <p>With Spring Boot 3.5, the codec reads the annotations of {@code com.fasterxml.jackson.annotation}. It ignores
 * those of {@code com.fasterxml.jackson.databind.annotation}, such as {@code @JsonNaming}, and logs a warning. If it
 * refuses the result of a state machine, the caller gets an {@code UnreadableResultException}.
 *
 * @param <T> the type of the values
 */
public final class JacksonCodec<T> implements Codec<T> {
    private static final String MISSING =
            "JacksonCodec needs Jackson 3, which is missing or cannot be loaded. With Spring"
                    + " Boot 4, add the dependency tools.jackson.core:jackson-databind. With Spring Boot 3.5, add"
                    + " tools.jackson.core:jackson-databind:3.1.7 and"
                    + " com.fasterxml.jackson.core:jackson-annotations:2.21."
                    + " The application continues to use Jackson 2 for everything else";

    private final JsonFormats formats;
    private final JavaType type;
    private final Format plain;
    private volatile @Nullable Format exact;

    private JacksonCodec(JsonFormats formats, Type declared) {
        this.formats = formats;
        type = formats.resolve(declared);
        plain = formats.plain(type);
    }

    /**
     * Returns a codec with Jackson's defaults. They do not depend on {@code spring.jackson} properties, so that a
     * change of the application's web interface does not change what is in the log.
     *
     * @throws IllegalStateException if Jackson 3 is missing; the message names the dependencies
     */
    public static <T> JacksonCodec<T> of(Class<T> type) {
        return withDefaults(type);
    }

    /** Returns a codec with Jackson's defaults for a generic type, such as {@code List<Order>}. */
    public static <T> JacksonCodec<T> of(TypeReference<T> type) {
        return withDefaults(type.getType());
    }

    private static <T> JacksonCodec<T> withDefaults(Type type) {
        JsonFormats formats;
        try {
            formats = Defaults.FORMATS;
        } catch (LinkageError e) {
            throw new IllegalStateException(MISSING, e);
        }
        return new JacksonCodec<>(formats, type);
    }

    /** Loaded at the first use, so that a missing Jackson can be reported. */
    private static final class Defaults {
        static final JsonFormats FORMATS = new JsonFormats(
                JsonMapper.builder().addModule(KotlinClasses.module()).build());
    }

    /**
     * Returns a codec that uses the application's own mapper, for instance because of its modules. The mapper's
     * settings then become part of the log's format. They must be the same on every node, and every later change of
     * them must be able to read the existing log. Create such a codec once and keep it.
     */
    public static <T> JacksonCodec<T> of(Class<T> type, ObjectMapper mapper) {
        return new JacksonCodec<>(new JsonFormats(mapper), type);
    }

    /**
     * Returns the JSON of a value.
     *
     * @throws IllegalArgumentException if the JSON would be read as another value, or could not be read. The message
     *     names the field and the remedy
     */
    @Override
    public byte[] encode(T value) {
        return encode(value, plain, format -> format.write(value));
    }

    private byte[] encode(T value, Format first, Function<Format, byte[]> write) {
        byte[] bytes = write.apply(first);
        if (first.preserves(value, bytes)) {
            return bytes;
        }
        Format last = formats.hasExact() ? exact() : plain;
        bytes = write.apply(last);
        last.check(value, bytes);
        return bytes;
    }

    @Override
    public T decode(byte[] bytes) {
        return formatOf(bytes).reader().readValue(bytes);
    }

    /**
     * Decodes a value whose successor keeps the JSON fields that this release does not know. A nested object keeps
     * them if it is the same instance, or replaces one of the same class under the same property or map key. An element
     * of a list or set keeps them if it is the same instance, or the only one with its unchanged content. They end with
     * an object that is only removed. In all other cases, the encoder throws an {@link IllegalArgumentException} that
     * names them.
     *
     * <ul>
     *   <li>A shared map calls this in {@code compute}, {@code merge}, {@code computeIfPresent}, {@code replaceAll} and
     *       {@code replace} with an expected value. A transaction calls it for a {@code put} after {@code get}, or with
     *       {@code ifEquals} on the same codec, but not after its {@code remove}. With {@code replace} and {@code
     *       ifEquals}, pass on the objects of the expected value.
     *   <li>One call cannot remove an object with such fields and add a new one, which may be its changed copy.
     *   <li>Such fields cannot be kept beside {@code @JsonUnwrapped}, in a class with its own deserializer, or in a
     *       binary format.
     *   <li>A renamed field is not kept. If the newer release reads the old name with {@code @JsonAlias}, it gets what
     *       the older release wrote under that name, even null.
     * </ul>
     */
    @Override
    public Revision<T> revise(byte[] bytes, @Nullable T expected) {
        Format stored = formatOf(bytes);
        T plainValue = decode(bytes);
        byte[] written = stored.writeOrNull(plainValue);
        if (Arrays.equals(written, bytes)) {
            return new Revision<>(plainValue, null);
        }
        UnknownFields.Found found = new UnknownFields.Found();
        T value = formats.collecting(stored)
                .withAttribute(UnknownFields.Found.class, found)
                .readValue(bytes);
        if (written == null || found.names.isEmpty() || !formats.hasExact()) {
            Set<String> lost =
                    written == null || !found.names.isEmpty() ? found.names : formats.unread(stored, bytes, written);
            return lost.isEmpty() ? new Revision<>(plainValue, null) : unchangeable(plainValue, lost);
        }
        KeptFields decoded = KeptFields.of(stored.writer(), value, found);
        Set<String> lost = formats.unread(stored, bytes, decoded.write(stored.writer(), value));
        if (!lost.isEmpty()) {
            return unchangeable(plainValue, lost);
        }
        KeptFields kept = expected == null ? decoded : decoded.movedTo(stored.writer(), expected);
        // A marked value stays marked, because an unknown field may need the exact format.
        return new Revision<>(
                value,
                next -> encode(next, stored, format -> format.marked(kept.write(format.writer(), next))),
                found.names);
    }

    /** Compares the two values field by field, and the elements of sets in any order. */
    @Override
    public boolean readsAlike(byte[] first, byte[] second) {
        return formatOf(second).preserves(decode(first), second);
    }

    private Revision<T> unchangeable(T value, Set<String> lost) {
        return new Revision<>(
                value,
                next -> {
                    throw KeptFields.refusal(
                            lost, "Jackson cannot keep them in this class or format. Change the value");
                },
                lost);
    }

    private Format formatOf(byte[] bytes) {
        return formats.isExact(bytes) ? exact() : plain;
    }

    private Format exact() {
        Format known = exact;
        if (known == null) {
            exact = known = formats.exact(type);
        }
        return known;
    }

    @Override
    public String toString() {
        return "JacksonCodec[" + type + "]";
    }
}
