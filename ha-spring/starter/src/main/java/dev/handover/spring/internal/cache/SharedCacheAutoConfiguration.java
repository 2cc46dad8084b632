package dev.handover.spring.internal.cache;

import dev.handover.logging.internal.Loggers;
import dev.handover.shared.SharedState;
import dev.handover.spring.cache.SharedCacheManager;
import dev.handover.spring.internal.cachetypes.ResolverInstaller;
import dev.handover.spring.internal.properties.CacheProperties;
import dev.handover.spring.internal.properties.ConditionalOnSetting;
import dev.handover.spring.internal.properties.FixedSettings;
import dev.handover.spring.internal.properties.Settings;
import dev.handover.spring.internal.serialization.FilteredSerialization;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.StringUtils;
import org.springframework.util.unit.DataSize;

/**
 * Provides a {@link SharedCacheManager}. It needs a property, because an application with a cache in its own memory
 * relies on what a shared one lacks: values of any class, and an empty cache after each start.
 */
@AutoConfiguration(
        afterName = {
            "dev.handover.spring.HandoverSharedStateAutoConfiguration",
            "dev.handover.spring.internal.serialization.SerializationAutoConfiguration"
        },
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@ConditionalOnSetting(value = "handover.enabled", whenNotSet = true)
public final class SharedCacheAutoConfiguration {
    private static final Logger LOG = Loggers.of(SharedCacheAutoConfiguration.class);
    private static final String TYPE = "spring.cache.type";

    /** Matches unless the application names a provider, or turns caching off as tests do. */
    static final class NoOtherProvider implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return !FixedSettings.read(context, TYPE, FixedSettings.Question.HAS_TEXT, true);
        }
    }

    @Bean
    @ConditionalOnSetting(CacheProperties.ENABLED)
    @Conditional(NoOtherProvider.class)
    @ConditionalOnBean({CacheAspectSupport.class, SharedState.class, FilteredSerialization.class})
    @ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
    SharedCacheManager cacheManager(
            SharedState shared, FilteredSerialization codec, Environment environment, ListableBeanFactory beans) {
        CacheProperties properties = CacheProperties.of(environment);
        SharedCacheManager manager = new SharedCacheManager(shared, codec);
        DataSize size = Objects.requireNonNullElse(
                properties.maxSize(), DataSize.ofBytes(SharedCacheManager.DEFAULT_MAX_BYTES));
        Duration time = Objects.requireNonNullElseGet(
                properties.timeToLive(),
                () -> FormerExpiry.of(environment, beans, Customizers.ofOtherProviders(beans)));
        manager.setDefaults(size.toBytes(), unlessNever(time));
        properties
                .caches()
                .forEach((name, own) -> manager.configure(
                        name,
                        Objects.requireNonNullElse(own.maxSize(), size).toBytes(),
                        unlessNever(Objects.requireNonNullElse(own.timeToLive(), time))));
        Customizers.apply(beans, manager);
        List<String> names = Binder.get(environment)
                .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                .orElseGet(List::of);
        if (!names.isEmpty()) {
            manager.setCacheNames(names);
            properties.caches().keySet().stream()
                    .filter(name -> !names.contains(name))
                    .forEach(name -> LOG.warn(
                            "handover.cache.caches.{} has no effect: spring.cache.cache-names has only {}; correct the"
                                    + " name, or leave it out",
                            name,
                            names));
        }
        return manager;
    }

    private static @Nullable Duration unlessNever(Duration time) {
        return time.isZero() ? null : time;
    }

    /** Also serves a manager that the application declares. */
    @Bean
    @ConditionalOnBean(CacheAspectSupport.class)
    static ResolverInstaller handoverCacheTypes(ListableBeanFactory beans) {
        return new ResolverInstaller(beans, () -> has(beans, SharedCacheManager.class));
    }

    @Bean
    static CacheBeans handoverCacheBeans(ConfigurableListableBeanFactory beans, Environment environment) {
        return new CacheBeans(beans, environment);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.cache.CacheMeterBinder")
    static class Metrics {
        @Bean
        CacheMeters handoverCacheMeters(ListableBeanFactory beans) {
            return new CacheMeters(beans);
        }
    }

    /** Otherwise each instance would have a cache of its own, although the property promises a shared one. */
    @Bean
    @ConditionalOnSetting(CacheProperties.ENABLED)
    SmartInitializingSingleton handoverCacheCheck(ListableBeanFactory beans, Environment environment) {
        return () -> {
            String type = Settings.text(environment, TYPE);
            if (!has(beans, SharedCacheManager.class) && !"none".equalsIgnoreCase(type)) {
                String remedy;
                if (StringUtils.hasText(type)) {
                    remedy = "Remove " + TYPE + "=" + type;
                } else if (!has(beans, CacheAspectSupport.class)) {
                    remedy = "Add @EnableCaching";
                } else if (!has(beans, SharedState.class)) {
                    remedy = "Set handover.store or handover.voters";
                } else {
                    LOG.warn(
                            "{} has no effect, because the application has its own CacheManager or CacheResolver."
                                    + " Unless that wraps a SharedCacheManager, remove it to share the caches",
                            CacheProperties.ENABLED);
                    return;
                }
                LOG.warn("{} is set, but no cache is shared. {}", CacheProperties.ENABLED, remedy);
            }
        };
    }

    private static boolean has(ListableBeanFactory beans, Class<?> type) {
        return beans.getBeanNamesForType(type, true, false).length > 0;
    }
}
