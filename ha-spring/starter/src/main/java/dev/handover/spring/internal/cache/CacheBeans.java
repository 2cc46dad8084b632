package dev.handover.spring.internal.cache;

import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cachecalls.CallInterceptor;
import dev.handover.spring.internal.properties.Settings;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.cache.interceptor.BeanFactoryCacheOperationSourceAdvisor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;

/** Connects each {@link SharedCacheManager} bean to its application, also one that the application declares. */
final class CacheBeans implements DestructionAwareBeanPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    /** DevTools loads the application's classes with this, at the first start and again after each change. */
    private static final String DEV_TOOLS_LOADER =
            "org.springframework.boot.devtools.restart.classloader.RestartClassLoader";

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private volatile boolean hasManager;

    CacheBeans(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Any priority precedes the ordinary post-processors, whose creation can create the advisor. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof BeanFactoryCacheOperationSourceAdvisor advisor) {
            CallInterceptor.install(advisor, () -> hasManager);
        } else if (bean instanceof SharedCacheManager manager
                && !Settings.isOn(environment, "handover.archive.rehearse", false)) {
            hasManager = true;
            ClassLoader loader = beans.getBeanClassLoader();
            manager.internals()
                    .start(name, loader != null && loader.getClass().getName().equals(DEV_TOOLS_LOADER));
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (hasManager) {
            DeclaredCaches.open(beans);
            RejectedVersions.watch(beans);
        }
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return bean instanceof SharedCacheManager;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        if (bean instanceof SharedCacheManager manager) {
            manager.internals().close();
        }
    }
}
