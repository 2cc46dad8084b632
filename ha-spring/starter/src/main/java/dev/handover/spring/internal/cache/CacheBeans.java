package dev.handover.spring.internal.cache;

import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cachecalls.CallInterceptor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.core.PriorityOrdered;

/** Connects each {@link SharedCacheManager} bean to its application, also one that the application declares. */
final class CacheBeans implements BeanPostProcessor, PriorityOrdered {
    private final Map<String, SharedCacheManager> managers = new ConcurrentHashMap<>();
    private volatile boolean hasManager;

    /** Any priority precedes the ordinary post-processors, whose creation can create the advisor. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof BeanFactoryCacheOperationSourceAdvisor advisor) {
            CallInterceptor.install(advisor, () -> hasManager);
        } else if (bean instanceof SharedCacheManager manager) {
            managers.put(name, manager);
            hasManager = true;
        }
        return bean;
    }
}
