package dev.handover.spring.internal.consumers;

import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;

/** Shows {@link Consumers} each container of a registry, and each binding, before it starts. These are no beans. */
public final class RegistryAdvice extends AbstractBeanFactoryAwareAdvisingPostProcessor {
    private static final long serialVersionUID = 1L;

    public RegistryAdvice(Supplier<Consumers> consumers) {
        MethodInterceptor interceptor = invocation -> intercept(invocation, consumers.get());
        NameMatchMethodPointcutAdvisor calls = new NameMatchMethodPointcutAdvisor(interceptor);
        calls.setMappedNames(
                "registerListenerContainer", "unregisterListenerContainer", "stop", "bindConsumer", "unbindConsumers");
        calls.setClassFilter(type -> (Brokers.ofRegistry(type).isPresent() || Brokers.isBindingService(type))
                && !Modifier.isFinal(type.getModifiers()));
        advisor = calls;
        setProxyTargetClass(true);
    }

    private static @Nullable Object intercept(MethodInvocation invocation, Consumers consumers) throws Throwable {
        Object registry = Objects.requireNonNull(invocation.getThis());
        @Nullable Object[] arguments = invocation.getArguments();
        switch (invocation.getMethod().getName()) {
            case "stop" -> consumers.stoppedAll(registry);
            case "unregisterListenerContainer" -> consumers.remove(registry, String.valueOf(arguments[0]));
            case "unbindConsumers" -> consumers.unbind(registry, String.valueOf(arguments[0]));
            case "bindConsumer" -> {
                return consumers.bind(
                        registry, Objects.requireNonNull(arguments[0]), String.valueOf(arguments[1]), invocation);
            }
            default -> {
                boolean startsNow = arguments.length == 3 && Boolean.TRUE.equals(arguments[2]);
                if (startsNow) {
                    arguments[2] = false;
                }
                Object result = invocation.proceed();
                consumers.registered(registry, Objects.requireNonNull(arguments[0]), startsNow);
                return result;
            }
        }
        return invocation.proceed();
    }
}
