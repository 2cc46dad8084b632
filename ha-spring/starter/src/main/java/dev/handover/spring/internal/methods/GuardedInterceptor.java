package dev.handover.spring.internal.methods;

import dev.handover.guard.Guard;
import dev.handover.spring.Guarded;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Runs a {@link Guarded} method through its guard. */
public final class GuardedInterceptor implements MethodInterceptor {
    private final Supplier<GuardBeans> guards;
    private final Map<MethodClassKey, FallbackMethods> fallbacks = new ConcurrentHashMap<>();

    public GuardedInterceptor(Supplier<GuardBeans> guards) {
        this.guards = guards;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Method method = Invocations.method(invocation);
        Guarded rule = AnnotatedElementUtils.findMergedAnnotation(method, Guarded.class);
        if (rule == null) {
            return invocation.proceed();
        }
        Guard named = guards.get().get(rule.value());
        Guard repeated = rule.idempotent() ? named.idempotent() : named;
        Guard guard = rule.control() ? repeated.control() : repeated;
        FallbackMethods fallback = fallbacks(rule, method, invocation);
        return switch (ReturnKind.of(method)) {
            case PUBLISHER -> GuardedPublishers.of(method, guard, invocation, fallback);
            case STAGE, FUTURE -> later(method, guard, invocation, fallback);
            case NOW -> now(method, guard, invocation, fallback);
        };
    }

    private @Nullable FallbackMethods fallbacks(Guarded rule, Method method, MethodInvocation invocation) {
        if (rule.fallbackMethod().isEmpty()) {
            return null;
        }
        Object target = invocation.getThis();
        Class<?> type = target == null ? method.getDeclaringClass() : target.getClass();
        return fallbacks.computeIfAbsent(
                new MethodClassKey(method, type),
                key -> new FallbackMethods(type, method, guards.get().resolve(rule.fallbackMethod())));
    }

    private static @Nullable Object now(
            Method method, Guard guard, MethodInvocation invocation, @Nullable FallbackMethods fallback)
            throws Throwable {
        try {
            return guard.<@Nullable Object>call(() -> {
                try {
                    return Invocations.copy(invocation).proceed();
                } catch (Exception | Error e) {
                    throw e;
                } catch (Throwable e) {
                    throw new IllegalStateException(method + " threw what is neither Exception nor Error", e);
                }
            });
        } catch (Exception e) {
            if (fallback == null) {
                throw e;
            }
            return fallback.call(guard, invocation, e);
        }
    }

    private static Object later(
            Method method, Guard guard, MethodInvocation invocation, @Nullable FallbackMethods fallback)
            throws InterruptedException {
        Supplier<CompletionStage<@Nullable Object>> attempt =
                () -> stage(() -> Invocations.copy(invocation).proceed());
        UnaryOperator<CompletableFuture<@Nullable Object>> recovery = result -> fallback == null
                ? result
                : guard.internals()
                        .<@Nullable Object>recover(
                                result, failure -> stage(() -> fallback.call(guard, invocation, failure)));
        return AsyncThread.runs(invocation, method)
                ? AsyncThread.call(guard, attempt, recovery, AsyncCallers.of(invocation))
                : recovery.apply(guard.<@Nullable Object>stage(attempt));
    }

    private static CompletionStage<@Nullable Object> stage(ReactiveMethods.Call call) {
        try {
            Object later = Objects.requireNonNull(call.proceed(), "no stage");
            @SuppressWarnings("unchecked")
            CompletionStage<@Nullable Object> stage = later instanceof Future<?> future
                    ? Futures.completable(future)
                    : (CompletionStage<@Nullable Object>) later;
            return stage;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new CompletionException(e);
        }
    }
}
