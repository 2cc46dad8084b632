package dev.handover.spring.internal.methods;

import java.lang.annotation.Annotation;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.core.KotlinDetector;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Applies an interceptor to methods with an annotation. The interceptor runs either before all others (if several ask
 * for that, the last one registered is the outermost) or after all others, inside a transaction.
 *
 * <p>Some advisors stay outside of it in either case. {@code @Async}, {@code @Retryable} and {@code @ConcurrencyLimit}
 * delay a call, and what this interceptor checks must be true when the method begins. {@code @Cacheable} can answer
 * from the cache, and a guard must not refuse such an answer.
 */
public final class AnnotationAdvice extends AbstractBeanFactoryAwareAdvisingPostProcessor {
    private static final long serialVersionUID = 1L;

    /** Packages of the advisors that delay calls: Spring's own since version 7, and Spring Retry. */
    private static final List<String> WAITING =
            List.of("org.springframework.resilience.", "org.springframework.retry.");

    /** Package of the caching advisors, for Spring's annotations and those of JCache. */
    private static final String CACHING = "org.springframework.cache.";

    private final boolean outside;
    private final boolean behindCaches;

    private AnnotationAdvice(
            Class<? extends Annotation> annotation,
            MethodInterceptor interceptor,
            boolean outside,
            boolean behindCaches,
            int order) {
        this.outside = outside;
        this.behindCaches = behindCaches;
        advisor = new DefaultPointcutAdvisor(new AnnotationMatchingPointcut(null, annotation, true), interceptor);
        setBeforeExistingAdvisors(outside);
        setProxyTargetClass(true);
        setOrder(order);
    }

    /** Returns an advice that runs outside of everything else, such as transactions and caches. */
    public static AnnotationAdvice outside(
            Class<? extends Annotation> annotation, MethodInterceptor interceptor, int order) {
        return new AnnotationAdvice(annotation, interceptor, true, false, order);
    }

    /** Returns an advice that runs outside of everything else except caches. */
    public static AnnotationAdvice behindCaches(
            Class<? extends Annotation> annotation, MethodInterceptor interceptor, int order) {
        return new AnnotationAdvice(annotation, interceptor, true, true, order);
    }

    /** Returns an advice that runs directly around the method, inside all others. */
    public static AnnotationAdvice inside(
            Class<? extends Annotation> annotation, MethodInterceptor interceptor, int order) {
        return new AnnotationAdvice(annotation, interceptor, false, false, order);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Object proxy = super.postProcessAfterInitialization(bean, beanName);
        if (outside && proxy instanceof Advised advised && !advised.isFrozen()) {
            int own = advised.indexOf(Objects.requireNonNull(advisor));
            if (behindCaches && own >= 0) {
                own = GuardPosition.move(advised, own);
                if (ReturnKind.COROUTINES && KotlinDetector.isKotlinType(AopProxyUtils.ultimateTargetClass(proxy))) {
                    KotlinFlows.keepContexts(advised, advisor);
                }
            }
            Advisor[] chain = advised.getAdvisors();
            for (int i = own + 1; own >= 0 && i < chain.length; i++) {
                if (staysOutside(chain[i])) { // moved in front, in their present order
                    advised.removeAdvisor(i);
                    advised.addAdvisor(own++, chain[i]);
                }
            }
        }
        return proxy;
    }

    private boolean staysOutside(Advisor other) {
        if (other instanceof AsyncAnnotationAdvisor) {
            return true;
        }
        String type = other.getClass().getName();
        return behindCaches && type.startsWith(CACHING)
                || WAITING.stream()
                        .anyMatch(name -> type.startsWith(name)
                                || other instanceof DefaultPointcutAdvisor known
                                        && known.getAdvice()
                                                .getClass()
                                                .getName()
                                                .startsWith(name));
    }

    /**
     * Proxies a client that is itself a JDK proxy, such as a declarative HTTP interface, by its interfaces, because it
     * has no class of its own to extend.
     */
    @Override
    protected void customizeProxyFactory(ProxyFactory factory) {
        Class<?> target = factory.getTargetClass();
        if (target != null && Proxy.isProxyClass(target)) {
            factory.setProxyTargetClass(false);
            evaluateProxyInterfaces(target, factory);
        }
    }
}
