package dev.handover.spring.internal.methods;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/** When the work of a method ends, which depends on its return type. */
enum ReturnKind {
    /** The work ends when the method returns. */
    NOW,
    /** The work ends when the returned {@link CompletionStage} completes. */
    STAGE,
    /** The work ends when the returned {@link Future} is done. */
    FUTURE,
    /** The work begins when the returned publisher is subscribed to, and again at each further subscription. */
    PUBLISHER;

    private static final boolean REACTOR = isPresent("reactor.core.publisher.Flux");
    private static final String FLOW = "kotlinx.coroutines.flow.Flow";

    /** Whether Spring can intercept suspending functions. */
    static final boolean COROUTINES =
            isPresent("kotlinx.coroutines.reactor.MonoKt") && isPresent("kotlin.reflect.full.KClasses");

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, ReturnKind.class.getClassLoader());
    }

    /** Spring passes the call of a suspending function through its interceptors as a publisher. */
    static ReturnKind of(Method method) {
        Class<?> type = method.getReturnType();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return PUBLISHER;
        }
        if (CompletionStage.class.isAssignableFrom(type)) {
            return STAGE;
        }
        if (Future.class.isAssignableFrom(type)) {
            return FUTURE;
        }
        return adapter(type) == null ? NOW : PUBLISHER;
    }

    /** Returns whether the method returns Kotlin's {@code Flow}, and does not suspend. */
    static boolean returnsFlow(Method method) {
        return method.getReturnType().getName().equals(FLOW);
    }

    /** Returns whether the method is a suspending function whose result is a {@code Flow}. */
    static boolean suspendsForFlow(Method method) {
        return KotlinDetector.isSuspendingFunction(method)
                && new MethodParameter(method, -1).getParameterType().getName().equals(FLOW);
    }

    /** Returns the adapter for a reactive type; null if the type is not reactive. */
    static @Nullable ReactiveAdapter adapter(Class<?> type) {
        return type == Object.class || type == void.class
                ? null
                : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
    }

    /**
     * Returns why the end of the method's work cannot be observed, as the end of a sentence about the method.
     *
     * @param maySuspend whether the annotation supports Kotlin's suspending functions
     * @return null if it can be observed
     */
    static @Nullable String obstacle(Method method, boolean maySuspend) {
        Class<?> type = method.getReturnType();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return maySuspend && COROUTINES ? null : "is a suspending function, whose end is not seen";
        }
        switch (of(method)) {
            case STAGE, FUTURE -> {
                if (!type.isAssignableFrom(CompletableFuture.class)) {
                    return "returns a " + type.getName() + ", in whose place nothing else can be returned";
                }
            }
            case PUBLISHER -> {
                if (!REACTOR) {
                    return "returns a " + type.getName() + ", which needs reactor-core on the class path";
                }
                ReactiveAdapter adapter = adapter(type);
                if (adapter != null
                        && !type.isAssignableFrom(adapter.getDescriptor().getReactiveType())) {
                    return "returns a " + type.getName() + ", in whose place nothing else can be returned";
                }
            }
            case NOW -> {
                if (returnsFlow(method)) {
                    return "returns a Flow, which needs org.jetbrains.kotlinx:kotlinx-coroutines-reactor on the class path";
                }
            }
        }
        return null;
    }
}
