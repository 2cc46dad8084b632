package dev.handover.spring.jackson;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.introspect.PotentialCreator;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.util.Converter;

/**
 * Teaches Jackson Kotlin's value classes and objects, and with {@link DefaultArguments} its default arguments.
 *
 * <p>Jackson's Kotlin module would rename properties such as {@code isNet}, and so change stored values and keys. The
 * meaning of a log would also depend on the class path. This class uses only the members that Kotlin's compiler
 * generates for callers in other libraries, and changes no JSON that Jackson alone can write and read.
 */
final class KotlinClasses extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    /** The accessor of a property whose type is a value class has a hash after its name. */
    private static final Pattern ACCESSOR = Pattern.compile("(?:get|set|(?=is))([^-])([^-]*)-.+");

    private static final String MARKER = "kotlin.jvm.internal.DefaultConstructorMarker";

    static JacksonModule module() {
        return new SimpleModule(KotlinClasses.class.getName()) {
            private static final long serialVersionUID = 1;

            @Override
            public void setupModule(SetupContext context) {
                context.appendAnnotationIntrospector(new KotlinClasses());
                context.addValueInstantiators(new DefaultArguments.Finder());
            }
        };
    }

    static boolean isKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    /**
     * Returns the constructor that the compiler has added to one with these parameters. It ends with a marker, and may
     * take a value class in place of its content.
     */
    static Optional<Constructor<?>> generated(Class<?> type, List<Class<?>> parameters) {
        int count = parameters.size();
        return Stream.of(type.getDeclaredConstructors())
                .filter(one -> one.isSynthetic() && one.getParameterCount() == count + 1)
                .filter(one -> one.getParameterTypes()[count].getName().equals(MARKER))
                .filter(one -> IntStream.range(0, count).allMatch(index -> {
                    Class<?> own = one.getParameterTypes()[index];
                    return own == parameters.get(index)
                            || boxing(own)
                                    .filter(box -> box.getParameterTypes()[0] == parameters.get(index))
                                    .isPresent();
                }))
                .filter(Constructor::trySetAccessible)
                .findFirst();
    }

    /** Returns the method that wraps the content of a value class; empty for other classes. */
    static Optional<Method> boxing(Class<?> type) {
        return Stream.of(isKotlin(type) ? type.getDeclaredMethods() : new Method[0])
                .filter(one -> one.getName().equals("box-impl") && one.trySetAccessible())
                .findFirst();
    }

    @Override
    public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
        Matcher name = ACCESSOR.matcher(member instanceof AnnotatedMethod ? member.getName() : "");
        if (!name.matches() || !isKotlin(member.getDeclaringClass())) {
            return null;
        }
        String property = Character.toLowerCase(name.group(1).charAt(0)) + name.group(2);
        return state(member.getDeclaringClass())
                        .anyMatch(field -> field.getName().equals(property) && isAssignable(field))
                ? property
                : null;
    }

    /** Returns false for a property that the class computes itself. Jackson alone stores that, with the hash. */
    private static boolean isAssignable(Field field) {
        return !Modifier.isFinal(field.getModifiers())
                || Stream.of(field.getDeclaringClass().getDeclaredConstructors())
                        .flatMap(constructor -> Stream.of(constructor.getParameters()))
                        .anyMatch(parameter -> parameter.getName().equals(field.getName()));
    }

    /** Finds a constructor that takes a value class, which the compiler makes private. */
    @Override
    public @Nullable PotentialCreator findPreferredCreator(
            MapperConfig<?> config,
            AnnotatedClass annotated,
            List<PotentialCreator> constructors,
            List<PotentialCreator> factories,
            Optional<PotentialCreator> withoutParameters) {
        Class<?> type = annotated.getRawType();
        if (!isKotlin(type)) {
            return null;
        }
        List<String> properties = Stream.of(type.getMethods())
                .map(method -> ACCESSOR.matcher(method.getName()))
                .filter(Matcher::matches)
                .map(name -> name.group(1) + name.group(2))
                .toList();
        return constructors.stream()
                .filter(one -> one.creator().getMember() instanceof Constructor<?> hidden
                        && generated(type, List.of(hidden.getParameterTypes())).isPresent()
                        && Stream.of(hidden.getParameters())
                                .map(Parameter::getName)
                                .anyMatch(name -> properties.stream().anyMatch(name::equalsIgnoreCase)))
                .max(Comparator.comparingInt(PotentialCreator::paramCount))
                .map(one -> one.overrideMode(JsonCreator.Mode.PROPERTIES))
                .orElse(null);
    }

    /** A value class is written as its content, also where it is boxed, such as in a list. */
    @Override
    public @Nullable Boolean hasAsValue(MapperConfig<?> config, Annotated member) {
        return member instanceof AnnotatedField field && box(config, field.getDeclaringClass()) != null ? true : null;
    }

    /** Returns the same as {@link #boxing}, but null if the class has its own creator, serializer or deserializer. */
    private static @Nullable Method box(MapperConfig<?> config, Class<?> type) {
        return boxing(type)
                .filter(any -> Stream.of(type.getDeclaredMethods())
                        .noneMatch(one -> one.isAnnotationPresent(JsonCreator.class)))
                .filter(any -> {
                    AnnotatedClass own =
                            config.classIntrospectorInstance().introspectClassAnnotations(config.constructType(type));
                    return !own.hasAnnotation(JsonSerialize.class) && !own.hasAnnotation(JsonDeserialize.class);
                })
                .orElse(null);
    }

    private static Stream<Field> state(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    @Override
    public @Nullable Conversion findDeserializationConverter(MapperConfig<?> config, Annotated annotated) {
        Class<?> type = annotated.getRawType();
        if (!(annotated instanceof AnnotatedClass) || !isKotlin(type)) {
            return null;
        }
        JavaType whole = annotated.getType();
        Method box = box(config, type);
        if (box != null) {
            JavaType content = config.getTypeFactory()
                    .resolveMemberType(state(type).findFirst().orElseThrow().getGenericType(), whole.getBindings());
            return new Conversion(content, whole, value -> call(() -> box.invoke(null, value)));
        }
        // A class whose companion has a property INSTANCE has further constructors, or one that is not private.
        boolean isObject = Modifier.isFinal(type.getModifiers())
                && Stream.of(type.getDeclaredConstructors())
                        .allMatch(one -> Modifier.isPrivate(one.getModifiers()) && one.getParameterCount() == 0);
        return Stream.of(type.getDeclaredFields())
                .filter(field -> isObject && field.getName().equals("INSTANCE") && field.getType() == type)
                .filter(Field::trySetAccessible)
                .map(field -> new Conversion(whole, whole, copy -> call(() -> field.get(null))))
                .findFirst()
                .orElse(null);
    }

    @Override
    public @Nullable KeyDeserializer findKeyDeserializer(MapperConfig<?> config, Annotated annotated) {
        Conversion boxing =
                box(config, annotated.getRawType()) == null ? null : findDeserializationConverter(config, annotated);
        return boxing == null
                ? null
                : new KeyDeserializer() {
                    @Override
                    public Object deserializeKey(String key, DeserializationContext context) {
                        return boxing.convert(
                                context,
                                context.findKeyDeserializer(boxing.from(), null).deserializeKey(key, context));
                    }
                };
    }

    private interface Access {
        Object get() throws ReflectiveOperationException;
    }

    private static Object call(Access access) {
        try {
            return access.get();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("a member that Kotlin has generated cannot be used", e);
        }
    }

    /** Replaces what Jackson has read: the content of a value class, or the copy of an object. */
    record Conversion(JavaType from, JavaType to, UnaryOperator<Object> step) implements Converter<Object, Object> {
        @Override
        public Object convert(DeserializationContext context, Object value) {
            return step.apply(value);
        }

        @Override
        public Object convert(SerializationContext context, Object value) {
            return step.apply(value);
        }

        @Override
        public JavaType getInputType(TypeFactory types) {
            return from;
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return to;
        }
    }
}
