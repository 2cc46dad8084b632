package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.methods.MessageScope;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Surrounds each call of a listener, including the conversion of the message, for containers without a hook for that.
 *
 * @param identity recognizes one of the library's messages
 */
record DeliveryAdvice(Deliveries deliveries, Function<Object, Deliveries.Id> identity) implements MethodInterceptor {
    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        if (!invocation.getMethod().getName().startsWith("onMessage")
                || invocation.getArguments().length == 0
                || invocation.getArguments()[0] == null) {
            return invocation.proceed();
        }
        Object data = invocation.getArguments()[0];
        List<?> batch = data instanceof List<?> several ? several : List.of(data);
        List<Deliveries.Id> messages =
                deliveries.counts() ? batch.stream().map(identity).toList() : List.of();
        long beganNanos = System.nanoTime();
        boolean outer = MessageScope.set(true);
        try {
            Object result = invocation.proceed();
            long nanos = System.nanoTime() - beganNanos;
            messages.forEach(id -> deliveries.succeeded(id, nanos / messages.size()));
            return result;
        } catch (Throwable e) {
            messages.forEach(deliveries::failed);
            throw e;
        } finally {
            MessageScope.set(outer);
        }
    }

    /** Returns a proxy. Spring's own adapters keep their class, because the containers check for it. */
    Object around(Object target) {
        Class<?> type = target.getClass();
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.setProxyTargetClass(type.getName().startsWith("org.springframework.")
                && Modifier.isPublic(type.getModifiers())
                && !Modifier.isFinal(type.getModifiers()));
        proxy.addAdvice(this);
        return proxy.getProxy(type.getClassLoader());
    }
}
