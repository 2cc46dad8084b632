package dev.handover.spring.internal.cachecalls;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;

/** Surrounds Spring's cache interceptor, and makes a {@link CachedCall} of each call of an asynchronous method. */
public final class CallInterceptor implements MethodInterceptor {
    private final CacheInterceptor caching;
    private final BooleanSupplier hasSharedCaches;
    private final Map<Method, Boolean> asynchronous = new ConcurrentHashMap<>();

    private CallInterceptor(CacheInterceptor caching, BooleanSupplier hasSharedCaches) {
        this.caching = caching;
        this.hasSharedCaches = hasSharedCaches;
    }

    /** Does nothing without Reactor. */
    public static void install(BeanFactoryCacheOperationSourceAdvisor advisor, BooleanSupplier hasSharedCaches) {
        if (EventLoops.EXIST && advisor.getAdvice() instanceof CacheInterceptor caching) {
            advisor.setAdvice(new CallInterceptor(caching, hasSharedCaches));
        }
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        return hasSharedCaches.getAsBoolean() && isAsynchronous(invocation.getMethod())
                ? new CachedCall(invocation, caching).run()
                : caching.invoke(invocation);
    }

    private boolean isAsynchronous(Method method) {
        Boolean known = asynchronous.get(method);
        if (known == null) {
            known = KotlinDetector.isSuspendingFunction(method)
                    || ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null;
            asynchronous.put(method, known);
        }
        return known;
    }
}
