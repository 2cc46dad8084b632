package dev.handover.spring.internal.methods;

import java.lang.reflect.Method;
import java.util.List;
import kotlin.reflect.KClass;
import kotlin.reflect.KFunction;
import kotlin.reflect.KParameter;
import kotlin.reflect.jvm.KTypesJvm;
import kotlin.reflect.jvm.ReflectJvmMapping;

/**
 * Reads functions as they are written in Kotlin. The compiler renames those that are {@code internal} or use a value
 * class, and replaces a value class by its content. Needs {@code kotlin-reflect}.
 */
final class KotlinFunctions {
    private KotlinFunctions() {}

    /** Returns whether the method has this name in its source, and the same value classes as the guarded one. */
    static boolean isFallback(Method method, String name, Method guarded) {
        KFunction<?> fallback = ReflectJvmMapping.getKotlinFunction(method);
        if (fallback == null || !fallback.getName().equals(name)) {
            return false;
        }
        KFunction<?> original = ReflectJvmMapping.getKotlinFunction(guarded);
        if (original == null) {
            return true;
        }
        List<KClass<?>> parameters = parameters(fallback);
        KClass<?> expected = KTypesJvm.getJvmErasure(original.getReturnType());
        KClass<?> result = KTypesJvm.getJvmErasure(fallback.getReturnType());
        // Spring boxes the result of a suspending function, so there the JVM's types decide.
        return (fallback.isSuspend() || result.equals(expected) || !(result.isValue() || expected.isValue()))
                && (parameters.size() == 1
                        || parameters.subList(0, parameters.size() - 1).equals(parameters(original)));
    }

    private static List<KClass<?>> parameters(KFunction<?> function) {
        return function.getParameters().stream()
                .filter(parameter -> parameter.getKind() != KParameter.Kind.INSTANCE)
                .<KClass<?>>map(parameter -> KTypesJvm.getJvmErasure(parameter.getType()))
                .toList();
    }

    /** Returns the simple names of the types of the parameters. */
    static List<String> parameterNames(Method method) {
        KFunction<?> function = ReflectJvmMapping.getKotlinFunction(method);
        return function == null
                ? List.of()
                : parameters(function).stream()
                        .map(type -> String.valueOf(type.getSimpleName()))
                        .toList();
    }
}
