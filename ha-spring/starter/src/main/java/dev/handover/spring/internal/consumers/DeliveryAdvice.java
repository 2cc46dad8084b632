package dev.handover.spring.internal.consumers;

import dev.handover.spring.internal.lifecycle.InstanceColour;
import dev.handover.spring.internal.methods.MessageScope;
import java.lang.reflect.Modifier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;

/**
 * Surrounds each call of a container's listener, including the conversion of the message, and reports its outcome.
 */
record DeliveryAdvice(String listener, InstanceColour colour) implements MethodInterceptor {
    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        if (!invocation.getMethod().getName().startsWith("onMessage")) {
            return invocation.proceed();
        }
        long beganNanos = System.nanoTime();
        boolean failed = true;
        try {
            Object result = MessageScope.proceed(invocation);
            failed = false;
            return result;
        } finally {
            colour.recordMessage(listener, System.nanoTime() - beganNanos, failed);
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
