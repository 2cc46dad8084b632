package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.methods.MessageScope;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Function;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Surrounds each call of a listener, including the conversion of the message, for containers without a hook for that.
 *
 * @param identity recognizes one of the library's messages
 * @param acknowledgements returns one for each message of a call; none if the container acknowledges them
 */
record DeliveryAdvice(
        Deliveries deliveries,
        Function<Object, Deliveries.Id> identity,
        Function<MethodInvocation, List<Acknowledgement>> acknowledgements)
        implements MethodInterceptor {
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
        List<Acknowledgement> manual = acknowledgements.apply(invocation);
        long beganNanos = System.nanoTime();
        boolean outer = MessageScope.set(true);
        try {
            Object result = invocation.proceed();
            long nanos = System.nanoTime() - beganNanos;
            for (int i = 0; i < messages.size(); i++) {
                if (manual.isEmpty() || manual.get(i).returned(nanos / messages.size())) {
                    deliveries.succeeded(messages.get(i), nanos / messages.size());
                }
            }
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

    /** Returns a proxy with the target's interfaces. It also passes on methods that later versions of them add. */
    static Object proxy(Object target, Advice... advices) {
        ProxyFactory proxy = new ProxyFactory(target);
        List.of(advices).forEach(proxy::addAdvice);
        return proxy.getProxy(target.getClass().getClassLoader());
    }
}
