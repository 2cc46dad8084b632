package dev.handover.spring.internal.cachetypes;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.core.PriorityOrdered;

/**
 * Installs the {@code TypedCacheResolver} once all singletons exist, or at an earlier call of a cached method, because
 * a method keeps the resolver of its first call. Installing it with the aspect would create the cache manager too soon.
 */
public final class ResolverInstaller implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final BooleanSupplier hasTypedCaches;
    private volatile boolean isDone;

    public ResolverInstaller(ListableBeanFactory beans, BooleanSupplier hasTypedCaches) {
        this.beans = beans;
        this.hasTypedCaches = hasTypedCaches;
    }

    /** Any priority precedes the ordinary post-processors, whose creation can create the aspect. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!isDone && bean instanceof CacheAspectSupport aspect) {
            CacheOperationSource source = aspect.getCacheOperationSource();
            if (source != null) {
                aspect.setCacheOperationSource(new EarlyCalls(source, () -> {
                    if (!isDone && hasTypedCaches.getAsBoolean()) {
                        TypedCacheResolver.install(aspect);
                    }
                }));
            }
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (CacheAspectSupport aspect :
                beans.getBeansOfType(CacheAspectSupport.class, false, false).values()) {
            if (hasTypedCaches.getAsBoolean()) {
                aspect.afterSingletonsInstantiated();
                TypedCacheResolver.install(aspect);
            }
            if (aspect.getCacheOperationSource() instanceof EarlyCalls early) {
                aspect.setCacheOperationSource(early.source());
            }
        }
        isDone = true;
    }

    /** The aspect asks for the operations of a call before it chooses their resolver. */
    private record EarlyCalls(CacheOperationSource source, Runnable beforeCall) implements CacheOperationSource {
        @Override
        public boolean isCandidateClass(Class<?> target) {
            return source.isCandidateClass(target);
        }

        @Override
        public boolean hasCacheOperations(Method method, @Nullable Class<?> target) {
            return source.hasCacheOperations(method, target);
        }

        @Override
        public @Nullable Collection<CacheOperation> getCacheOperations(Method method, @Nullable Class<?> target) {
            beforeCall.run();
            return source.getCacheOperations(method, target);
        }
    }
}
