package dev.handover.spring.internal.methods;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Lets a guard answer the caller of an {@code @Async} method whose thread ignores its interrupt. Spring completes the
 * caller's future only when that thread returns. This has no order, so it runs after the proxies are complete.
 */
public final class AsyncCallers implements BeanPostProcessor {
    private static final String ATTRIBUTE = AsyncCallers.class.getName();

    /** Is passed to the executor's thread with the invocation. */
    private record Caller(CompletableFuture<@Nullable Object> answer) {}

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            List<Advisor> chain = List.of(proxy.getAdvisors());
            int async = -1;
            for (int i = 0; i < chain.size(); i++) {
                if (chain.get(i) instanceof AsyncAnnotationAdvisor) {
                    async = i;
                } else if (async >= 0 && chain.get(i).getAdvice() instanceof GuardedInterceptor) {
                    proxy.addAdvisor(
                            async,
                            new DefaultPointcutAdvisor(
                                    new DirectlyGuarded(chain.subList(async, i + 1)),
                                    (MethodInterceptor) AsyncCallers::call));
                    break;
                }
            }
        }
        return bean;
    }

    private static @Nullable Object call(MethodInvocation invocation) throws Throwable {
        Caller caller = new Caller(new CompletableFuture<>());
        ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, caller);
        @SuppressWarnings("unchecked") // the method's return type
        CompletableFuture<@Nullable Object> returned =
                (CompletableFuture<@Nullable Object>) Objects.requireNonNull(invocation.proceed());
        AsyncThread.forward(caller.answer, returned);
        return returned;
    }

    /** Returns the future that answers the caller at once; null if the answer has to pass other advice. */
    static @Nullable CompletableFuture<@Nullable Object> of(MethodInvocation invocation) {
        return invocation instanceof ProxyMethodInvocation call
                        && call.getUserAttribute(ATTRIBUTE) instanceof Caller caller
                ? caller.answer
                : null;
    }

    /** The methods with nothing between {@code @Async} and the guard, such as a check of their result. */
    private static final class DirectlyGuarded extends StaticMethodMatcherPointcut {
        private final List<Advisor> fromAsyncToGuard;

        DirectlyGuarded(List<Advisor> fromAsyncToGuard) {
            this.fromAsyncToGuard = fromAsyncToGuard;
        }

        @Override
        public boolean matches(Method method, Class<?> type) {
            return method.getReturnType() == CompletableFuture.class
                    && fromAsyncToGuard.stream()
                            .filter(advisor -> !(advisor.getAdvice() instanceof ExposeInvocationInterceptor))
                            .filter(advisor -> !(advisor instanceof PointcutAdvisor some)
                                    || some.getPointcut().getMethodMatcher().matches(method, type)
                                            && some.getPointcut()
                                                    .getClassFilter()
                                                    .matches(type))
                            .toList()
                            .equals(List.of(
                                    fromAsyncToGuard.get(0), fromAsyncToGuard.get(fromAsyncToGuard.size() - 1)));
        }
    }
}
