package dev.handover.spring.internal.methods;

import dev.handover.guard.Guard;
import dev.handover.guard.internal.GuardInternals;
import dev.handover.spring.Guarded;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** The fallbacks of one guarded method, by the exception that each handles. Follows Resilience4j's convention. */
final class FallbackMethods {
    private final Map<Class<?>, Method> byException = new HashMap<>();

    /** @throws IllegalArgumentException if no method fits, or two handle the same exception */
    FallbackMethods(Class<?> type, Method guarded, String name) {
        Method[] methods = ReflectionUtils.getAllDeclaredMethods(ClassUtils.getUserClass(type));
        // A function that takes a value class comes before one that takes its content.
        Arrays.sort(methods, Comparator.comparing(method -> method.getName().equals(name)));
        for (Method method : methods) {
            if (method.getName().startsWith(name)
                    && !method.equals(guarded)
                    && fits(method, guarded)
                    && (method.getName().equals(name)
                            || (isKotlin(method) && KotlinFunctions.isFallback(method, name, guarded)))) {
                Class<?> handled = parameters(method)[parameters(method).length - 1];
                Method other = byException.putIfAbsent(handled, method);
                if (other != null && other.getParameterCount() != method.getParameterCount()) {
                    throw new IllegalArgumentException(
                            "two fallback methods '" + name + "' handle " + handled.getSimpleName());
                }
            }
        }
        if (byException.isEmpty()) {
            throw new IllegalArgumentException("there is no fallback method '" + name + "' with a matching signature");
        }
    }

    private static boolean isKotlin(Method method) {
        return KotlinDetector.isKotlinReflectPresent()
                && KotlinDetector.isKotlinType(method.getDeclaringClass())
                && !method.isSynthetic();
    }

    /** Returns the types of the parameters, without the continuation of a suspending function. */
    private static Class<?>[] parameters(Method method) {
        int count = method.getParameterCount() - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
        return Arrays.copyOf(method.getParameterTypes(), count);
    }

    /** Returns the type of the result. That of a suspending function is not in its signature. */
    private static Class<?> result(Method method) {
        return KotlinDetector.isSuspendingFunction(method)
                ? ClassUtils.resolvePrimitiveIfNecessary(new MethodParameter(method, -1).getParameterType())
                : method.getReturnType();
    }

    private static boolean fits(Method fallback, Method guarded) {
        Class<?>[] parameters = parameters(fallback);
        int last = parameters.length - 1;
        return last >= 0
                && Throwable.class.isAssignableFrom(parameters[last])
                && KotlinDetector.isSuspendingFunction(fallback) == KotlinDetector.isSuspendingFunction(guarded)
                && result(guarded).isAssignableFrom(result(fallback))
                && (last == 0 || Arrays.equals(Arrays.copyOf(parameters, last), parameters(guarded)));
    }

    /** Refuses the start if the fallback that the annotation names cannot be called. */
    static void check(Protection.On on, String bean, Class<?> type, BeanFactory beans) {
        Guarded rule = AnnotatedElementUtils.findMergedAnnotation(on.method(), Guarded.class);
        if (rule == null || rule.fallbackMethod().isEmpty()) {
            return;
        }
        String name = GuardedMethods.resolve(beans, rule.fallbackMethod(), on, bean);
        try {
            new FallbackMethods(type, on.method(), name);
        } catch (IllegalArgumentException e) {
            Stream<String> types = isKotlin(on.method())
                    ? KotlinFunctions.parameterNames(on.method()).stream()
                    : Stream.of(parameters(on.method())).map(Class::getSimpleName);
            String parameters = types.map(each -> each + ", ").collect(Collectors.joining());
            throw UnprotectedMethods.refusal(
                    on,
                    bean,
                    String.valueOf(e.getMessage()),
                    "Declare one for each type of exception in the same class, such as "
                            + (KotlinDetector.isSuspendingFunction(on.method())
                                    ? "suspend fun"
                                    : isKotlin(on.method())
                                            ? "fun"
                                            : on.method().getReturnType().getSimpleName())
                            + " " + name + "(" + parameters
                            + "Exception).");
        }
    }

    /** Calls the fallback for the closest type of exception, or throws the failure if there is none. */
    @Nullable
    Object call(Guard guard, MethodInvocation invocation, Throwable failure) throws Throwable {
        if (!GuardInternals.allowsFallback(failure)) {
            throw failure;
        }
        Throwable conventional = guard.internals().conventional(failure);
        Throwable given =
                !byException.containsKey(failure.getClass()) && byException.containsKey(conventional.getClass())
                        ? conventional
                        : failure;
        for (Class<?> type = given.getClass(); type != null; type = type.getSuperclass()) {
            Method fallback = byException.get(type);
            if (fallback != null) {
                @Nullable Object[] original = invocation.getArguments();
                @Nullable Object[] arguments = Arrays.copyOf(original, fallback.getParameterCount(), Object[].class);
                if (KotlinDetector.isSuspendingFunction(fallback)) {
                    arguments[arguments.length - 1] = original[original.length - 1]; // has the caller's context
                }
                arguments[parameters(fallback).length - 1] = given;
                guard.internals().countFallback(failure);
                Object receiver = receiver(fallback, invocation);
                return ReturnKind.suspendsForFlow(fallback)
                        ? KotlinFlows.call(receiver, fallback, arguments)
                        : AopUtils.invokeJoinpointUsingReflection(receiver, fallback, arguments);
            }
        }
        throw failure;
    }

    /** Returns the proxy if it intercepts the fallback, so that the fallback's own annotations apply. */
    private static @Nullable Object receiver(Method fallback, MethodInvocation invocation) {
        return (fallback.getModifiers() & (Modifier.PRIVATE | Modifier.FINAL)) == 0
                        && invocation instanceof ProxyMethodInvocation call
                        && fallback.getDeclaringClass().isInstance(call.getProxy())
                ? call.getProxy()
                : invocation.getThis();
    }
}
