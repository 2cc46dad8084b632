package dev.handover.spring.jackson;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;

/**
 * The two formats in which the values of one mapper are stored.
 *
 * <ul>
 *   <li>The <em>plain</em> format has the mapper's own settings. It is used for every value that it preserves.
 *   <li>The <em>exact</em> format also preserves time zones, offsets and final fields. Its JSON is followed by a tab,
 *       which other readers skip.
 * </ul>
 *
 * <p>JSON without the tab is never read in the exact format. A command in an existing log would otherwise change its
 * meaning, and a replica that replays it would differ from one that has a snapshot.
 *
 * <p>Previews 2 and 3 stored all values in the plain format. No stored sample has JSON; see {@code JsonValuesTest}.
 */
final class JsonFormats {
    private static final byte EXACT = '\t';

    private final ObjectMapper plain;
    private final ValueShapes shapes;
    private final Set<String> unknownFields = ConcurrentHashMap.newKeySet();
    private final Set<String> excluded = ConcurrentHashMap.newKeySet();
    private final Map<ObjectMapper, ObjectMapper> collecting = new ConcurrentHashMap<>();
    private volatile @Nullable ObjectMapper exact;

    JsonFormats(ObjectMapper mapper) {
        plain = mapper;
        shapes = new ValueShapes(mapper);
    }

    /** Reads and writes one type in one format. */
    record Format(
            ObjectReader reader, ObjectWriter writer, boolean isMarked, ValueShapes shapes, UnknownFields unknown) {
        byte[] write(Object value) {
            return marked(writer.writeValueAsBytes(value));
        }

        /** Returns null if a getter fails, for example on a field that an older release has not stored. */
        byte @Nullable [] writeOrNull(Object value) {
            try {
                return write(value);
            } catch (JacksonException e) {
                return null; // encode reports the reason, if the application does not correct the value
            }
        }

        byte[] marked(byte[] json) {
            if (!isMarked) {
                return json;
            }
            byte[] marked = Arrays.copyOf(json, json.length + 1);
            marked[json.length] = EXACT;
            return marked;
        }

        /** Returns whether the bytes would be read as this value. */
        boolean preserves(Object value, byte[] bytes) {
            try {
                return new ValueComparison(shapes).between(value, reader.readValue(bytes)) == null;
            } catch (JacksonException e) {
                return false; // check reports the reason
            }
        }

        /** Throws an {@link IllegalArgumentException} unless the bytes would be read as this value. */
        void check(Object value, byte[] bytes) {
            Object read;
            try {
                read = reader.readValue(bytes);
            } catch (JacksonException e) {
                throw new IllegalArgumentException(
                        "Jackson can write this " + value.getClass().getName() + ", but cannot read it again: "
                                + e.getOriginalMessage()
                                + ". Use a record, or give the class a constructor with @JsonCreator. An interface or"
                                + " abstract class needs @JsonTypeInfo"
                                + (KotlinClasses.isKotlin(value.getClass())
                                        ? ". Kotlin must be compiled with -java-parameters"
                                        : ""),
                        e);
            }
            ValueComparison.Difference difference = new ValueComparison(shapes).between(value, read);
            if (difference != null) {
                throw new IllegalArgumentException(difference.describe(value));
            }
        }
    }

    JavaType resolve(Type declared) {
        return plain.constructType(declared);
    }

    Format plain(JavaType type) {
        return format(plain, type, false);
    }

    /** Returns whether the mapper writes JSON. Binary formats, such as CBOR, allow no mark. */
    boolean hasExact() {
        return plain.tokenStreamFactory() instanceof JsonFactory;
    }

    boolean isExact(byte[] bytes) {
        return bytes.length > 0 && bytes[bytes.length - 1] == EXACT && hasExact();
    }

    /** Returns the exact format. Its mapper is created at the first call, because most applications never need it. */
    Format exact(JavaType type) {
        if (exact == null) {
            exact = plain.rebuild()
                    .annotationIntrospector(AnnotationIntrospector.pair(
                            plain.serializationConfig().getAnnotationIntrospector(), new IsFields()))
                    .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                    .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                    .disable(
                            DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE,
                            DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                    .build();
        }
        return format(Objects.requireNonNull(exact), type, true);
    }

    /** Returns a reader of the format that fills the {@link UnknownFields.Found} in its attributes. */
    ObjectReader collecting(Format format) {
        ObjectMapper mapper = collecting.computeIfAbsent(
                format.isMarked() ? Objects.requireNonNull(exact) : plain,
                usual -> UnknownFields.collecting(usual, excluded));
        return reader(mapper, format.reader().getValueType(), format.unknown());
    }

    /** Returns the stored fields that the written bytes lack. Read the stored ones with {@link #collecting} first. */
    Set<String> unread(Format format, byte[] stored, byte[] written) {
        return new UnreadFields(plain, format, excluded).between(stored, written);
    }

    private Format format(ObjectMapper mapper, JavaType type, boolean isMarked) {
        UnknownFields unknown = new UnknownFields(mapper, unknownFields, excluded);
        ObjectWriter writer = mapper.writerFor(type).with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);
        return new Format(reader(mapper, type, unknown), writer, isMarked, shapes, unknown);
    }

    private static ObjectReader reader(ObjectMapper mapper, JavaType type, UnknownFields unknown) {
        return mapper.readerFor(type)
                .withHandler(unknown)
                .without(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    }
}
