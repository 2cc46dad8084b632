package dev.handover.spring.jackson;

import dev.handover.logging.internal.Loggers;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.jsonFormatVisitors.JsonFormatVisitorWrapper;
import tools.jackson.databind.jsonFormatVisitors.JsonObjectFormatVisitor;

/** Determines once for each class what the state of its objects consists of. */
final class ValueShapes {
    private static final Logger LOG = Loggers.of(ValueShapes.class);

    /** Which part of an object's state is not in fields that can be read. */
    enum Rest {
        NONE,
        /** The elements of a collection, or the entries of a map. */
        CONTENT,
        /** State that {@code equals} compares. */
        EQUALS,
        /** State that only {@code toString} shows, such as that of an {@code AtomicLong}. */
        TEXT,
        UNKNOWN
    }

    /**
     * The state of the objects of one class.
     *
     * @param fields the readable fields, without those that the application excludes
     * @param trustsEquals whether equal objects count as the same, whatever their fields hold. This applies to classes
     *     with a serializer of their own, whose fields may be caches. The {@code equals} of other classes often
     *     compares only an id
     */
    record Shape(List<Field> fields, Rest rest, boolean trustsEquals) {}

    private final ObjectMapper mapper;
    private final Map<Class<?>, Shape> shapes = new ConcurrentHashMap<>();

    ValueShapes(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    Shape of(Class<?> type) {
        Shape known = shapes.get(type);
        return known != null ? known : shapes.computeIfAbsent(type, this::inspect);
    }

    private Shape inspect(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        Set<String> ignored = isOfJdk(type) ? Set.of() : ignored(type);
        boolean hasHiddenFields = false;
        Class<?> jdkBase = type;
        for (; !isOfJdk(jdkBase); jdkBase = jdkBase.getSuperclass()) {
            warnOfJackson2(jdkBase);
            for (Field field : jdkBase.getDeclaredFields()) {
                if (isState(field) && !ignored.contains(field.getName())) {
                    if (field.trySetAccessible()) {
                        fields.add(field);
                    } else {
                        hasHiddenFields = true;
                    }
                }
            }
        }
        boolean hasJdkState = jdkBase != Object.class && jdkBase != Record.class && jdkBase != Number.class;
        if ((Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) && !type.isRecord()) {
            // Fields are additional state in a subclass of ArrayList. In other collections, they hold the content.
            boolean addsFields = hasJdkState && !Modifier.isAbstract(jdkBase.getModifiers());
            return new Shape(addsFields ? List.copyOf(fields) : List.of(), Rest.CONTENT, false);
        }
        boolean hasEquals = overrides(type, "equals", Object.class);
        Rest rest = Rest.NONE;
        if (hasHiddenFields || hasJdkState) {
            rest = hasEquals ? Rest.EQUALS : overrides(type, "toString") ? Rest.TEXT : Rest.UNKNOWN;
        }
        boolean trustsEquals = hasEquals
                && !type.isRecord()
                && (isOfJdk(type) || properties(mapper, type).isEmpty());
        return new Shape(List.copyOf(fields), rest, trustsEquals);
    }

    /** Such an annotation would take effect, and change the format, when its import is changed for Spring Boot 4. */
    private static void warnOfJackson2(Class<?> type) {
        Stream.concat(Stream.of(type), Stream.of(type.getDeclaredFields()))
                .flatMap(element -> Stream.of(element.getDeclaredAnnotations()))
                .map(annotation -> annotation.annotationType().getName())
                .filter(name -> name.startsWith("com.fasterxml.jackson.databind."))
                .distinct()
                .forEach(name -> LOG.warn(
                        "JacksonCodec uses Jackson 3 and ignores @{} in {}. Add the same annotation of"
                                + " tools.jackson.databind.annotation before values are stored. Later, it would change"
                                + " how stored values are read",
                        name,
                        type.getName()));
    }

    private static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    private static boolean isState(Field field) {
        return !field.isSynthetic() && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
    }

    private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
        try {
            return type.getMethod(method, parameters).getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every class has the methods of Object", e);
        }
    }

    /** Returns the names that {@code @JsonIgnore} and {@code @JsonIgnoreProperties} exclude, also in mix-ins. */
    private Set<String> ignored(Class<?> type) {
        SerializationConfig config = mapper.serializationConfig();
        AnnotatedClass annotated =
                config.classIntrospectorInstance().introspectClassAnnotations(mapper.constructType(type));
        Set<String> names = new HashSet<>();
        var listed = config.getDefaultPropertyIgnorals(type, annotated);
        if (listed != null) {
            names.addAll(listed.findIgnoredForSerialization());
        }
        for (AnnotatedField field : annotated.fields()) {
            if (config.getAnnotationIntrospector().hasIgnoreMarker(config, field)) {
                names.add(field.getName());
            }
        }
        for (AnnotatedMethod method : annotated.memberMethods()) {
            if (config.getAnnotationIntrospector().hasIgnoreMarker(config, method)) {
                String name = method.getName().replaceFirst("^(get|set|is)(?=\\p{Lu})", "");
                names.add(Character.toLowerCase(name.charAt(0)) + name.substring(1));
            }
        }
        return names;
    }

    /** Returns the properties that Jackson writes; none if it writes the class in another way. */
    static Set<String> properties(ObjectMapper mapper, Class<?> type) {
        Set<String> found = new HashSet<>();
        JsonObjectFormatVisitor properties = new JsonObjectFormatVisitor.Base(null) {
            @Override
            public void property(BeanProperty property) {
                found.add(property.getName());
            }

            @Override
            public void optionalProperty(BeanProperty property) {
                found.add(property.getName());
            }
        };
        try {
            mapper.acceptJsonFormatVisitor(type, new JsonFormatVisitorWrapper.Base() {
                @Override
                public JsonObjectFormatVisitor expectObjectFormat(JavaType visited) {
                    return properties;
                }
            });
        } catch (JacksonException e) { // the value was written, so the property that holds it has a serializer
            LOG.debug("Jackson cannot write a {} by itself", type.getName(), e);
        }
        return found;
    }
}
