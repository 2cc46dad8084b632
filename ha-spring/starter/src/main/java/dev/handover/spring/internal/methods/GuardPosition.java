package dev.handover.spring.internal.methods;

import org.springframework.aop.Advisor;
import org.springframework.aop.aspectj.AbstractAspectJAdvice;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.util.ClassUtils;

/**
 * Puts a guard inside Resilience4j's aspects, so that their fallbacks see its refusals. It is also inside method
 * security, so that a denied call gets no fallback and does not count in the breaker.
 */
final class GuardPosition {
    private static final boolean HAS_ASPECTJ =
            ClassUtils.isPresent("org.aspectj.weaver.Advice", GuardPosition.class.getClassLoader());

    private GuardPosition() {}

    /** Moves the advisor at this index, and returns its new index. All other advisors keep their order. */
    static int move(Advised proxy, int index) {
        Advisor[] chain = proxy.getAdvisors();
        int last = chain.length - 1;
        while (last > index && !staysOutside(chain[last])) {
            last--;
        }
        if (last > index) {
            proxy.removeAdvisor(index);
            proxy.addAdvisor(last, chain[index]);
            proxy.addAdvisor(last + 1, ExposeInvocationInterceptor.ADVISOR); // for inner aspects on a retry's thread
        }
        return last;
    }

    private static boolean staysOutside(Advisor other) {
        return other.getClass().getName().startsWith("org.springframework.security.")
                || (HAS_ASPECTJ
                        && other.getAdvice() instanceof AbstractAspectJAdvice aspect
                        && aspect.getAspectJAdviceMethod()
                                .getDeclaringClass()
                                .getName()
                                .startsWith("io.github.resilience4j."));
    }
}
