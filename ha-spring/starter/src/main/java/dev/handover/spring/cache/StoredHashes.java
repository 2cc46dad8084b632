package dev.handover.spring.cache;

import dev.handover.logging.internal.Loggers;
import dev.handover.replication.typed.Codec;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.ReflectionUtils;

/**
 * Recognizes keys that bring their hash code along from another process, where it may have been a different one. A hash
 * table cannot find these. Each class is tried once: it stores its hash code if a copy with one changed number is still
 * equal, but has another hash code. One thread at a time.
 */
final class StoredHashes {
    private static final Logger LOG = Loggers.of(StoredHashes.class);
    private static final Set<Class<?>> NUMBERS = Set.of(int.class, long.class, Integer.class, Long.class);
    private static final int MAX_PARTS = 10_000;

    /** The fields from which a class may compute its hash code, except those that the JDK declares. */
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            Class<?> hasher = Objects.requireNonNull(ReflectionUtils.findMethod(type, "hashCode"))
                    .getDeclaringClass();
            if (hasher != Object.class && hasher != Enum.class) {
                ReflectionUtils.doWithFields(
                        type,
                        fields::add,
                        field -> !Modifier.isStatic(field.getModifiers())
                                && !CacheKeys.isOfJdk(field.getDeclaringClass()));
            }
            fields.forEach(Field::trySetAccessible);
            return fields;
        }
    };

    private final Codec<Object> codec;
    private final Map<Class<?>, Boolean> tried = new HashMap<>();

    StoredHashes(Codec<Object> codec) {
        this.codec = codec;
    }

    /** Returns whether a decoded key, or a part of it, stores its hash code. Returns true in any doubt. */
    boolean occurIn(Object key) {
        Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>(4));
        List<@Nullable Object> parts = new ArrayList<>();
        parts.add(key);
        try {
            for (int i = 0; i < parts.size(); i++) {
                Object part = parts.get(i);
                if (part != null && visited.add(part)) {
                    if (i > MAX_PARTS || storesHash(part)) {
                        return true;
                    }
                    addParts(part, parts);
                }
            }
            return false;
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            LOG.debug(
                    "A {} cannot be examined, so each write compares it",
                    key.getClass().getName(),
                    e);
            return true;
        }
    }

    private static void addParts(Object whole, List<@Nullable Object> parts) throws IllegalAccessException {
        for (Field field : FIELDS.get(whole.getClass())) {
            if (!field.getType().isPrimitive()) {
                parts.add(field.get(whole));
            }
        }
        Class<?> base = whole.getClass();
        while (!CacheKeys.isOfJdk(base)) { // a lazy collection of an entity must not be iterated
            base = base.getSuperclass();
        }
        if (whole instanceof Object[] array) {
            parts.addAll(Arrays.asList(array));
        } else if (whole instanceof Optional<?> optional) {
            optional.ifPresent(parts::add);
        } else if (whole instanceof Map.Entry<?, ?> entry) {
            parts.add(entry.getKey());
            parts.add(entry.getValue());
        } else if (Collection.class.isAssignableFrom(base)) {
            parts.addAll((Collection<?>) whole);
        } else if (Map.class.isAssignableFrom(base)) {
            parts.addAll(((Map<?, ?>) whole).entrySet());
        }
    }

    private boolean storesHash(Object part) throws IOException, ReflectiveOperationException {
        Boolean known = tried.get(part.getClass());
        if (known != null) {
            return known;
        }
        boolean stores = false;
        for (Field field : FIELDS.get(part.getClass())) {
            if (NUMBERS.contains(field.getType())) {
                Object copy = copyOf(part);
                if (copy == copyOf(part) || !copy.equals(part)) {
                    return false; // a constant of this process, which must not change, or a part that is not compared
                }
                stores |= changesOnlyHash(field, copy, part);
            }
        }
        tried.put(part.getClass(), stores);
        return stores;
    }

    private boolean changesOnlyHash(Field field, Object copy, Object original) throws ReflectiveOperationException {
        long next = field.get(copy) instanceof Number present && present.longValue() == 1 ? 2 : 1;
        Object number = field.getType() == Long.class ? (Object) next : (Object) (int) next;
        try {
            Object changed = copyOf(with(copy, field, number));
            return changed.equals(original) && changed.hashCode() != original.hashCode();
        } catch (IOException | InvocationTargetException | RuntimeException e) {
            LOG.debug("{} is validated, so it cannot have the hash code of another process", field, e);
            return false;
        }
    }

    private static Object with(Object copy, Field field, Object number) throws ReflectiveOperationException {
        Class<?> type = copy.getClass();
        if (!type.isRecord()) {
            field.set(copy, number);
            return copy;
        }
        List<Class<?>> types = new ArrayList<>();
        List<Object> values = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Field own = type.getDeclaredField(component.getName());
            own.setAccessible(true);
            types.add(own.getType());
            values.add(own.equals(field) ? number : own.get(copy));
        }
        return ReflectionUtils.accessibleConstructor(type, types.toArray(Class<?>[]::new))
                .newInstance(values.toArray());
    }

    private Object copyOf(Object part) throws IOException {
        return codec.decode(codec.encode(part).clone());
    }
}
