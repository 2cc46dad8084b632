package dev.handover.spring.internal.cache;

import dev.handover.spring.cache.SharedCacheManager;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.util.ReflectionUtils;

/**
 * Opens the caches that the annotations of the beans name. So they have meters from the start, and can be cleared
 * before this instance has used them, also if no instance has recorded their names.
 */
final class DeclaredCaches {
    private DeclaredCaches() {}

    static void open(ConfigurableListableBeanFactory beans) {
        CacheOperationSource source =
                beans.getBeanProvider(CacheOperationSource.class).getIfUnique();
        CacheManager usual = beans.getBeanProvider(CacheManager.class).getIfUnique();
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (source == null || bean == null || !AopUtils.isAopProxy(bean)) {
                continue;
            }
            Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
            for (Method method :
                    ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
                Collection<CacheOperation> operations = source.getCacheOperations(method, type);
                for (CacheOperation operation : Objects.requireNonNullElse(operations, List.<CacheOperation>of())) {
                    String named = operation.getCacheManager();
                    Object manager = named.isEmpty() ? usual : beans.getSingleton(named);
                    if (manager instanceof SharedCacheManager shared
                            && operation.getCacheResolver().isEmpty()) {
                        shared.internals().open(operation.getCacheNames());
                    }
                }
            }
        }
    }
}
