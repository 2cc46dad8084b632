package dev.handover.spring.jackson;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.PropertyMetadata;
import tools.jackson.databind.deser.CreatorProperty;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/**
 * Gives a property of a Kotlin class its default argument if the JSON is older than the property.
 *
 * <p>A property can also be missing because it is never written, or because {@code @JsonInclude} has left out its null
 * or 0. It then stays null or 0, unless the constructor refuses that.
 */
final class DefaultArguments extends StdValueInstantiator {
    /** Takes the arguments, then a bit for each one that is left out, and then a marker. */
    private final Constructor<?> withDefaults;

    private final int count;
    /** The parameters, and then the other names under which some are written, such as {@code net} for {@code isNet}. */
    private final List<SettableBeanProperty> properties;
    /** For each parameter, the position of the property under which it is written. */
    private final int[] writtenAs;

    private final BitSet alwaysWritten = new BitSet();
    /** The value classes that only the constructor with defaults takes boxed, by their position. */
    private final Map<Integer, Method> boxed = new HashMap<>();

    static final class Finder extends ValueInstantiators.Base {
        @Override
        public ValueInstantiator modifyValueInstantiator(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator found) {
            if (!KotlinClasses.isKotlin(bean.getBeanClass())
                    || !(found instanceof StdValueInstantiator standard)
                    || !found.canCreateFromObjectWith()
                    || !(found.getWithArgsCreator().getMember() instanceof Constructor<?> constructor)) {
                return found;
            }
            List<Class<?>> types = new ArrayList<>(List.of(constructor.getParameterTypes()));
            types.addAll(Collections.nCopies(masks(types.size()), int.class));
            boolean isOfAnother = Stream.of(bean.getBeanClass().getDeclaredConstructors())
                    .anyMatch(other -> List.of(other.getParameterTypes()).equals(types));
            return KotlinClasses.generated(bean.getBeanClass(), types)
                    .filter(any -> !isOfAnother)
                    .<ValueInstantiator>map(generated -> new DefaultArguments(standard, generated, config, bean.get()))
                    .orElse(found);
        }
    }

    private static int masks(int parameters) {
        return (parameters + Integer.SIZE - 1) / Integer.SIZE;
    }

    private DefaultArguments(
            StdValueInstantiator standard,
            Constructor<?> withDefaults,
            DeserializationConfig config,
            BeanDescription bean) {
        super(standard);
        this.withDefaults = withDefaults;
        properties = new ArrayList<>(List.of(standard.getFromObjectArguments(config)));
        count = properties.size();
        writtenAs = new int[count];
        for (int index = 0; index < count; index++) {
            SettableBeanProperty parameter = properties.get(index);
            Class<?> taken = withDefaults.getParameterTypes()[index];
            if (taken != standard.getWithArgsCreator().getRawParameterType(index)) {
                boxed.put(index, KotlinClasses.boxing(taken).orElseThrow());
            }
            BeanPropertyDefinition written = bean.findProperties().stream()
                    .filter(one -> one.couldSerialize()
                            && (one.getName().equals(parameter.getName())
                                    || one.getAccessor().getName().equals(parameter.getName())))
                    .findFirst()
                    .orElse(null);
            writtenAs[index] = index;
            if (written != null) {
                Include include = bean.findPropertyInclusion(JsonInclude.Value.empty())
                        .withOverrides(written.findInclusion())
                        .getValueInclusion();
                alwaysWritten.set(
                        index,
                        include == Include.ALWAYS
                                || include == Include.USE_DEFAULTS
                                || (parameter.getType().isPrimitive()
                                        && include != Include.NON_DEFAULT
                                        && include != Include.CUSTOM));
                if (!written.hasConstructorParameter() && !written.hasSetter()) {
                    writtenAs[index] = properties.size();
                    properties.add(CreatorProperty.construct(
                            written.getFullName(),
                            parameter.getType(),
                            null,
                            null,
                            bean.getClassAnnotations(),
                            null,
                            properties.size(),
                            null,
                            PropertyMetadata.STD_OPTIONAL));
                }
            }
        }
    }

    @Override
    public SettableBeanProperty[] getFromObjectArguments(DeserializationConfig config) {
        return properties.toArray(SettableBeanProperty[]::new);
    }

    @Override
    public Object createFromObjectWith(
            DeserializationContext context, SettableBeanProperty[] all, PropertyValueBuffer buffer) {
        BitSet missing = new BitSet();
        for (int index = 0; index < count; index++) {
            missing.set(index, !buffer.hasParameter(all[index]) && !buffer.hasParameter(all[writtenAs[index]]));
        }
        @Nullable Object[] arguments = Arrays.copyOf(buffer.getParameters(context, all), count);
        if (missing.isEmpty()) {
            return createFromObjectWith(context, arguments);
        }
        try {
            return create(arguments, missing);
        } catch (ReflectiveOperationException e) {
            return context.handleInstantiationProblem(getValueClass(), arguments, rewrapCtorProblem(context, e));
        }
    }

    /** Uses as few defaults of properties that are not always written as the constructor accepts. */
    private Object create(@Nullable Object[] arguments, BitSet missing) throws ReflectiveOperationException {
        BitSet added = (BitSet) missing.clone();
        added.and(alwaysWritten);
        try {
            return call(arguments, added);
        } catch (InvocationTargetException refused) {
            Object value = call(arguments, missing);
            for (int index : missing.stream().filter(one -> !added.get(one)).toArray()) {
                missing.clear(index);
                try {
                    value = call(arguments, missing);
                } catch (InvocationTargetException needed) {
                    missing.set(index);
                }
            }
            return value;
        }
    }

    /** Kotlin ignores the bit of a parameter that has no default. */
    private Object call(@Nullable Object[] arguments, BitSet defaults) throws ReflectiveOperationException {
        @Nullable Object[] all = Arrays.copyOf(arguments, withDefaults.getParameterCount());
        for (Map.Entry<Integer, Method> box : boxed.entrySet()) {
            all[box.getKey()] = box.getValue().invoke(null, all[box.getKey()]);
        }
        for (int mask = 0; mask < masks(count); mask++) {
            all[count + mask] = defaults.get(mask * Integer.SIZE, (mask + 1) * Integer.SIZE).stream()
                    .map(bit -> 1 << bit)
                    .sum();
        }
        return withDefaults.newInstance(all);
    }
}
