package dev.handover.spring.internal.cachetypes;

import dev.handover.logging.internal.Loggers;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Compares a decoded value and its parts with their declared types. Serialization does not know type arguments, and so
 * reads a {@code List<Long>} of one release as the {@code List<String>} of the next. Any thread.
 */
public final class ValueTypes {
    private static final Logger LOG = Loggers.of(ValueTypes.class);

    private record Part(@Nullable Object value, DeclaredType type) {}

    private record Use(Class<?> actual, DeclaredType declared) {}

    /**
     * The types of an object's parts.
     *
     * @param elements of one of the JDK's collections, or its keys; otherwise null. Other collections may load lazily,
     *     so only their fields are read
     */
    private record Layout(Map<Field, DeclaredType> fields, @Nullable DeclaredType elements, DeclaredType values) {}

    private final Map<Use, Layout> layouts = new ConcurrentHashMap<>();

    /** Throws an {@link IOException} that names the first part with another type. */
    public void check(@Nullable Object value, DeclaredType type) throws IOException {
        if (value == null && type.raw().isPrimitive() && type.raw() != void.class) {
            throw misfit("null", type);
        }
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>(4));
        Deque<Part> open = new ArrayDeque<>();
        for (Part part = new Part(value, type); part != null; part = open.pollLast()) {
            Object object = part.value;
            if (object == null) {
                continue;
            } else if (!ClassUtils.isAssignableValue(part.type.raw(), object)) {
                throw misfit("a " + object.getClass().getTypeName(), part.type);
            }
            if (!(object instanceof String || object instanceof Number || object instanceof Enum)
                    && visited.add(object)) {
                addParts(object, part.type, open);
            }
        }
    }

    private static IOException misfit(String found, DeclaredType type) {
        return new IOException(
                "it has " + found + " where this release declares " + type.raw().getTypeName()
                        + ". If this continues after a deploy, give methods with different results different caches");
    }

    private void addParts(Object object, DeclaredType type, Deque<Part> open) {
        if (object instanceof Object[] array) {
            Stream.of(array).forEach(element -> open.add(new Part(element, DeclaredType.ANY)));
            return;
        }
        Layout layout = layouts.computeIfAbsent(new Use(object.getClass(), type), ValueTypes::layout);
        layout.fields.forEach(
                (field, declared) -> open.add(new Part(ReflectionUtils.getField(field, object), declared)));
        DeclaredType elements = layout.elements;
        try {
            if (elements != null && object instanceof Collection<?> collection) {
                collection.forEach(element -> open.add(new Part(element, elements)));
            } else if (elements != null && object instanceof Map<?, ?> map) {
                map.forEach((key, value) ->
                        Collections.addAll(open, new Part(key, elements), new Part(value, layout.values)));
            }
        } catch (RuntimeException e) {
            LOG.debug("A cached collection has no elements to check, as with a view of one that is not loaded", e);
        }
    }

    private static Layout layout(Use use) {
        Map<Type, DeclaredType> variables = use.declared.variablesOf(use.actual);
        Map<Field, DeclaredType> fields = new HashMap<>();
        Class<?> type = use.actual;
        for (; !type.getName().startsWith("java."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                        && !field.getType().isPrimitive()
                        && field.trySetAccessible()) {
                    fields.put(field, DeclaredType.of(field.getGenericType(), variables));
                }
            }
        }
        Class<?> kind = Map.class.isAssignableFrom(type) ? Map.class : Collection.class;
        return new Layout(
                fields,
                kind.isAssignableFrom(type) ? DeclaredType.of(kind.getTypeParameters()[0], variables) : null,
                DeclaredType.of(Map.class.getTypeParameters()[1], variables));
    }
}
