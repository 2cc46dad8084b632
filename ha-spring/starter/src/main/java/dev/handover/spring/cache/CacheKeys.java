package dev.handover.spring.cache;

import dev.handover.spring.internal.fields.SpringField;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ReflectionUtils;

/**
 * Turns keys into text that is the same for equal keys, in every process, and differs for others. Only exact classes
 * whose {@code equals} is specified get one: the JDK's values and collections, Spring's keys, and records that declare
 * none. An instance serves one key.
 *
 * <pre>
 * key = "null" | type ":" length ":" text | type "(" (key ",")* ")" | "#" hash
 * </pre>
 *
 * Instances of different releases must agree on this text, or their evictions miss each other's entries.
 */
final class CacheKeys {
    /** Longer text is replaced by its SHA-256. */
    private static final int LONGEST = 200;

    private static final int DEEPEST = 32;
    private static final Pattern ESCAPE = Pattern.compile("%[0-9a-fA-F]{2}");

    /** Classes whose objects are equal if they print the same, besides those of {@code java.time}. */
    private static final Set<Class<?>> PRINTED = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            Locale.class,
            Currency.class);

    /** Their {@code equals} compares all fields that are not transient. */
    private static final Set<String> OF_SPRING = Set.of(
            SimpleKey.class.getName(),
            "org.springframework.data.domain.PageRequest",
            "org.springframework.data.domain.Sort",
            "org.springframework.data.domain.Sort$Order",
            "org.springframework.data.domain.Unpaged");

    private static final Pattern KNOWN_COMPOSITE = Pattern.compile(
            "(?<![^(,])(List|Set|Map|Entry|Optional|URI|\\w+\\[]|" + Pattern.quote(SimpleKey.class.getName()) + ")\\(");

    /**
     * What is known about a class.
     *
     * @param base the class or superclass that is printed, or whose fields are compared; null if there is none
     * @param comparer the class that declares its {@code equals}
     */
    private record Shape(@Nullable Class<?> base, List<Field> fields, Class<?> comparer) {}

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            return shape(type);
        }
    };

    private boolean isOpaque;
    private @Nullable Class<?> subclass;

    private CacheKeys() {}

    /**
     * Returns the key for an object of the application.
     *
     * @throws IllegalArgumentException if it cannot equal any stored key
     */
    static Key of(Object key) {
        CacheKeys walk = new CacheKeys();
        String text = walk.text(key, 0);
        return walk.isOpaque
                ? new Key.Opaque(key)
                : new Key.Text(text.length() <= LONGEST ? text : hashed(text), walk.subclass);
    }

    /** Returns whether a preview may have derived this text from the fields of a class with its own {@code equals}. */
    static boolean mayBeGuessed(String text) {
        return text.startsWith("#")
                || text.endsWith(")")
                        && KNOWN_COMPOSITE.matcher(text).replaceAll("").contains("(");
    }

    static IllegalArgumentException refusal(Class<?> type, String problem) {
        return new IllegalArgumentException("a " + type.getTypeName() + " cannot be part of a key, because " + problem
                + ". Use a record, or name the key, as in @Cacheable(key = \"#order.id\")");
    }

    private static String hashed(String text) {
        ByteBuffer chars = ByteBuffer.allocate(Character.BYTES * text.length());
        chars.asCharBuffer().put(text); // a charset would replace unpaired surrogates
        return "#" + digest(chars.array());
    }

    static String digest(byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            return Base64.getEncoder().withoutPadding().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK must have SHA-256", e);
        }
    }

    private String text(@Nullable Object key, int depth) {
        if (key == null) {
            return "null";
        }
        Class<?> type = key.getClass();
        if (key instanceof Enum<?> constant) {
            return atom(constant.getDeclaringClass().getName(), constant.name());
        } else if (PRINTED.contains(type) || type.getPackageName().equals("java.time")) {
            return atom(type.getSimpleName(), key.toString());
        } else if (key instanceof Double || key instanceof Float) { // newer JDKs print other digits
            return atom(type.getSimpleName(), Double.toHexString(((Number) key).doubleValue()));
        } else if (key instanceof Class<?> named) {
            return atom("Class", named.getName());
        } else if (key instanceof Date date) {
            noteSubclass(type, !isOfJdk(type));
            return SHAPES.get(type).comparer.getName().equals("java.sql.Timestamp")
                    ? atom("Timestamp", date.toInstant().toString())
                    : atom("Date", String.valueOf(date.getTime()));
        } else if (depth > DEEPEST) {
            throw refusal(type, "it is nested too deeply, or contains itself");
        }
        return composite(key, depth + 1);
    }

    private static String atom(String type, String text) {
        return type + ":" + text.length() + ":" + text;
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    private void noteSubclass(Class<?> type, boolean mayDiffer) {
        if (mayDiffer) {
            subclass = type;
        }
    }

    private String composite(Object key, int depth) {
        if (key instanceof List<?> list) {
            return collection(key, parts("List", list, false, depth), new ArrayList<>(list));
        } else if (key instanceof Set<?> set) {
            return collection(key, parts("Set", set, true, depth), new HashSet<>(set));
        } else if (key instanceof Map<?, ?> map) {
            return collection(key, parts("Map", map.entrySet(), true, depth), new HashMap<>(map));
        } else if (key instanceof Map.Entry<?, ?> entry) {
            String text = parts("Entry", Arrays.asList(entry.getKey(), entry.getValue()), false, depth);
            return collection(key, text, new AbstractMap.SimpleEntry<>(entry));
        } else if (key instanceof Optional<?> optional) {
            return parts("Optional", optional.stream().toList(), false, depth);
        } else if (key instanceof URI uri) {
            return parts("URI", compared(uri), false, depth);
        }
        return fieldsOf(key, depth);
    }

    /** Some of the JDK's collections compare identities, or wrap one of the application. */
    private String collection(Object key, String text, Object plain) {
        Class<?> type = key.getClass();
        noteSubclass(
                type, !isOfJdk(SHAPES.get(type).comparer) || key.hashCode() != plain.hashCode() || !key.equals(plain));
        return text;
    }

    private String fieldsOf(Object key, int depth) {
        Class<?> type = key.getClass();
        Shape shape = SHAPES.get(type);
        Class<?> base = shape.base;
        if (base == null && shape.comparer == Object.class) {
            throw refusal(type, "it has no equals method");
        } else if (base == null) {
            isOpaque = true;
            return "";
        }
        noteSubclass(type, base != type);
        if (PRINTED.contains(base)) {
            return atom(base.getSimpleName(), key.toString());
        }
        StringBuilder all = new StringBuilder(base.getTypeName()).append('(');
        for (Field field : shape.fields) {
            Object part = ReflectionUtils.getField(field, key);
            all.append(base == SimpleKey.class ? deeply(part, depth) : text(part, depth))
                    .append(',');
        }
        return all.append(')').toString();
    }

    /** Only a {@link SimpleKey} compares arrays by their content. */
    private String deeply(@Nullable Object part, int depth) {
        if (part == null || !part.getClass().isArray() || depth > DEEPEST) {
            return text(part, depth);
        }
        StringBuilder all = new StringBuilder(
                part instanceof Object[] ? "Object[]" : part.getClass().getTypeName());
        all.append('(');
        for (int i = 0; i < Array.getLength(part); i++) {
            all.append(deeply(Array.get(part, i), depth + 1)).append(',');
        }
        return all.append(')').toString();
    }

    private String parts(String type, Collection<?> parts, boolean unordered, int depth) {
        List<String> texts = new ArrayList<>(parts.size());
        parts.forEach(part -> texts.add(text(part, depth)));
        if (unordered) {
            texts.sort(null);
        }
        StringBuilder all = new StringBuilder(type).append('(');
        texts.forEach(text -> all.append(text).append(','));
        return all.append(')').toString();
    }

    /** Returns what {@link URI#equals} compares. It ignores the case of the scheme, the host and escapes. */
    private static List<?> compared(URI uri) {
        String host = uri.getHost();
        return Arrays.asList(
                Objects.toString(uri.getScheme(), "").toLowerCase(Locale.ROOT),
                host == null ? escaped(uri.getRawAuthority()) : host.toLowerCase(Locale.ROOT),
                escaped(uri.getRawUserInfo()),
                uri.getPort(),
                escaped(uri.isOpaque() ? uri.getRawSchemeSpecificPart() : uri.getRawPath()),
                escaped(uri.getRawQuery()),
                escaped(uri.getRawFragment()));
    }

    private static @Nullable String escaped(@Nullable String part) {
        return part == null
                ? null
                : ESCAPE.matcher(part).replaceAll(escape -> escape.group().toUpperCase(Locale.ROOT));
    }

    private static Shape shape(Class<?> type) {
        Class<?> comparer = Objects.requireNonNull(ReflectionUtils.findMethod(type, "equals", Object.class))
                .getDeclaringClass();
        Class<?> base = type;
        if (!type.isRecord() || !RecordEquality.isImplicit(type)) {
            while (base != null && !PRINTED.contains(base) && !OF_SPRING.contains(base.getName())) {
                base = base.getSuperclass();
            }
        }
        List<Field> fields = new ArrayList<>();
        if (base != null && OF_SPRING.contains(base.getName())) {
            fields.addAll(SpringField.ofCacheKey(base));
            if (fields.isEmpty()) { // all keys of this class would have the same text
                return new Shape(null, fields, comparer);
            }
        } else if (base != null && !PRINTED.contains(base)) {
            ReflectionUtils.doWithFields(
                    base, fields::add, field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0);
        }
        // Every JVM has this order.
        fields.sort(Comparator.comparing(Field::getName)
                .thenComparing(field -> field.getDeclaringClass().getName()));
        return new Shape(fields.stream().allMatch(Field::trySetAccessible) ? base : null, fields, comparer);
    }
}
